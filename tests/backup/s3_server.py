"""A real S3 server on loopback, and a link to it that can stall."""
import contextlib
import json
import pathlib
import select
import socket
import socketserver
import subprocess
import threading

from restoring import processes

PROGRAMS = processes.ROOT / "build/s3/bin"  # SeaweedFS and a current restic
# Without both keys, restic would ask a cloud's metadata service for credentials.
CREDENTIALS = {"AWS_ACCESS_KEY_ID": "test-access-key", "AWS_SECRET_ACCESS_KEY": "test-secret-key",
               "AWS_DEFAULT_REGION": "us-east-1"}


@contextlib.contextmanager
def s3_server(folder):
    """Yields the server's port."""
    folder.mkdir()
    keys = {"accessKey": CREDENTIALS["AWS_ACCESS_KEY_ID"], "secretKey": CREDENTIALS["AWS_SECRET_ACCESS_KEY"]}
    (folder / "s3.json").write_text(json.dumps({"identities": [
        {"name": "test", "credentials": [keys], "actions": ["Admin", "Read", "Write", "List"]}]}))
    names = [f"{part}.{port}" for part in ("s3", "master", "volume", "filer") for port in ("port", "port.grpc")]
    ports = dict(zip(names, processes.free_ports(len(names))))
    command = [PROGRAMS / "weed", "-logtostderr", "server", f"-dir={folder}", "-ip=127.0.0.1", "-ip.bind=127.0.0.1",
               "-master.telemetry=false", "-master.volumeSizeLimitMB=64", "-volume.max=100", "-volume.minFreeSpace=0",
               "-s3", "-s3.config=s3.json", "-s3.port.iceberg=0", f"-s3.localSocket={folder}/s3.sock",
               f"-filer.localSocket={folder}/filer.sock", *(f"-{name}={port}" for name, port in ports.items())]

    def listens():
        assert server.poll() is None, (folder / "log").read_text()[-2000:]
        with socket.socket() as probe:
            return probe.connect_ex(("127.0.0.1", ports["s3.port"])) == 0

    with (open(folder / "log", "wb") as log,
          subprocess.Popen(command, cwd=folder, env={"HOME": str(folder)}, stdout=log, stderr=log) as server):
        try:
            processes.wait_until(listens, "the S3 server", 3 * processes.WAIT_S)
            yield ports["s3.port"]
        finally:
            server.kill()
            for name, port in ports.items():  # No flag moves these sockets.
                pathlib.Path(f"/tmp/seaweedfs-{name.split('.')[0]}-grpc-{port}.sock").unlink(missing_ok=True)


class Link(socketserver.ThreadingTCPServer):
    """Relays `bytes_left` bytes, and then drops all others without closing a connection."""

    daemon_threads = True
    request_queue_size = 64

    def __init__(self, port):
        super().__init__(("127.0.0.1", 0), None)
        self.target = ("127.0.0.1", port)
        self.heal()
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def heal(self):
        self.bytes_left = float("inf")

    def finish_request(self, client, _):
        with contextlib.suppress(OSError), socket.create_connection(self.target) as server:
            while data := (sender := select.select([client, server], [], [])[0][0]).recv(65536):
                if self.bytes_left > 0:
                    self.bytes_left -= len(data)
                    (server if sender is client else client).sendall(data)

    def __exit__(self, *_):
        self.shutdown()
        self.server_close()
