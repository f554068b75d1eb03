"""What the security tests and `tools/demo secure` share: a PKI, a recording relay, raw frames and a background load."""
import collections
import contextlib
import dataclasses
import http.client
import itertools
import pathlib
import secrets
import select
import socket
import ssl
import struct
import subprocess
import tempfile
import threading
import time

from processes import DONE, WAIT_S, kvctl, wait_until

HOUR, DAY = 3600, 86400


def endpoint(address):
    """Turns HOST:PORT, or a URL, into what `socket` takes."""
    host, port = address.split("//")[-1].rsplit(":", 1)
    return host, int(port)


# ---- A PKI, made with the openssl program


def openssl(*words, cwd=None):
    answer = subprocess.run(["openssl", *map(str, words)], cwd=cwd, capture_output=True, text=True, timeout=WAIT_S)
    assert answer.returncode == 0, answer.stderr
    return answer.stdout


@dataclasses.dataclass
class Certificate:
    file: pathlib.Path  # the certificate, followed by its intermediate CAs
    key: pathlib.Path
    root: pathlib.Path = None

    def flags(self, domain, ca=None):
        """kvnode's four flags for the operator's PKI."""
        return ("--tls-cert", str(self.file), "--tls-key", str(self.key), "--tls-ca", str(ca or self.root),
                "--tls-domain", domain)


def own_certificate(node):
    """The certificate that a node has issued to itself."""
    return Certificate(node.data / "tls/node.crt", node.data / "tls/node.key", node.data / "tls/ca.crt")


class Pki:
    """Issues certificates into a temporary directory; a context manager. `starts` and `ends` are seconds from now."""

    CONFIG = ("[ca]\ndefault_ca = own\n[own]\ndatabase = index\nnew_certs_dir = .\nserial = serial\n"
              "default_md = sha256\npolicy = anything\n[anything]\ncommonName = supplied\n"
              "[extensions]\nsubjectKeyIdentifier = hash\nauthorityKeyIdentifier = keyid\n")
    AUTHORITY = ("basicConstraints = critical, CA:TRUE", "keyUsage = critical, keyCertSign, cRLSign")

    def __init__(self):
        self.scratch = tempfile.TemporaryDirectory(prefix="ringkv-pki-")
        self.directory = pathlib.Path(self.scratch.name)
        self.numbers = itertools.count(1)

    def root(self, name="root", starts=-30 * DAY, ends=365 * DAY):
        return self.sign(name, None, self.AUTHORITY, starts, ends)

    def intermediate(self, issuer, name="intermediate", starts=-30 * DAY, ends=365 * DAY):
        return self.sign(name, issuer, self.AUTHORITY, starts, ends)

    def issue(self, issuer, *names, starts=-HOUR, ends=30 * DAY, purposes=("serverAuth", "clientAuth"),
              addresses=("127.0.0.1",), key=None):
        """A certificate for these DNS names. It is self-signed if `issuer` is None. `key` is a key file to reuse."""
        alternatives = [*(f"DNS:{name}" for name in names), *(f"IP:{address}" for address in addresses)]
        extensions = ("basicConstraints = critical, CA:FALSE", "keyUsage = critical, digitalSignature",
                      f"extendedKeyUsage = {', '.join(purposes)}", f"subjectAltName = {', '.join(alternatives)}")
        return self.sign(names[0], issuer, extensions, starts, ends, key)

    def sign(self, name, issuer, extensions, starts, ends, key=None):
        folder = self.directory / str(next(self.numbers))
        folder.mkdir()
        (folder / "config").write_text(self.CONFIG + "\n".join(extensions) + "\n")
        (folder / "index").touch()
        (folder / "serial").write_text("01" + secrets.token_hex(8))
        file = folder / "certificate.pem"
        made = Certificate(file, key or folder / "key.pem", issuer.root if issuer else file)
        new_key = ("-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-keyout")
        openssl("req", "-new", "-subj", f"/CN={name}", *(("-key",) if key else new_key), made.key, "-out", "request",
                cwd=folder)
        signer = ("-cert", issuer.file, "-keyfile", issuer.key) if issuer else ("-selfsign", "-keyfile", made.key)
        start, end = (time.strftime("%Y%m%d%H%M%SZ", time.gmtime(time.time() + offset)) for offset in (starts, ends))
        openssl("ca", "-batch", "-notext", "-config", "config", "-extensions", "extensions", "-in", "request",
                "-startdate", start, "-enddate", end, *signer, "-out", file, cwd=folder)
        if issuer and issuer.file != issuer.root:
            file.write_text(file.read_text() + issuer.file.read_text())
        return made

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.scratch.cleanup()


# ---- A relay


class Relay:
    """Forwards TCP connections from a loopback port to `target` and records their bytes; a context manager."""

    def __init__(self, target, port=0):
        self.target = target
        self.listener = socket.create_server(("127.0.0.1", port))
        self.address = "%s:%d" % self.listener.getsockname()
        self.streams = []  # one for each direction of each connection
        self.ending = threading.Event()
        self.threads = [threading.Thread(target=self.accept)]

    def saw(self, text):
        return any(text in stream for stream in self.streams)

    def bytes_seen(self):
        return sum(map(len, self.streams))

    def readable(self, *sockets):
        """Yields each socket that has input, until the relay ends."""
        while not self.ending.is_set():
            yield from select.select(sockets, [], [], 0.05)[0]

    def accept(self):
        for listener in self.readable(self.listener):
            self.threads.append(threading.Thread(target=self.forward, args=(listener.accept()[0],)))
            self.threads[-1].start()

    def forward(self, near):
        with near, contextlib.suppress(OSError), socket.create_connection(endpoint(self.target), WAIT_S) as far:
            ways = {near: (far, bytearray()), far: (near, bytearray())}
            for sink, stream in ways.values():
                sink.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
                self.streams.append(stream)
            for source in self.readable(near, far):
                data = source.recv(1 << 16)
                if not data:
                    return
                sink, stream = ways[source]
                stream += data
                sink.sendall(data)

    def __enter__(self):
        self.threads[0].start()
        return self

    def __exit__(self, *_):
        self.ending.set()
        for thread in self.threads:
            thread.join(WAIT_S)
        self.listener.close()


# ---- Frames (wire/frame.h) and their Protobuf messages

HELLO, WELCOME, REFUSED, REQUEST, REPLY = 1, 2, 3, 16, 17
PEER_HELLO, PEER_WELCOME, PEER_REFUSED = 32, 33, 34
PEER_FEATURES = ("atomic-writes", "bucket-drop", "bucket-limits", "first-owner", "indexes", "ordered-buckets",
                 "retired-boots", "runs", "tls", "typed-values", "watch")
STATE_DELTAS, RING_WANTED, RING_CHOSEN, PREPARE, PROMISE = 52, 53, 54, 55, 56
Frame = collections.namedtuple("Frame", "kind epoch message values")


def crc_of_byte(crc):
    for _ in range(8):
        crc = crc >> 1 ^ (0x82F63B78 if crc & 1 else 0)
    return crc


CRC_TABLE = [crc_of_byte(byte) for byte in range(256)]


def frame(kind, message=b"", values=b"", epoch=0):
    rest = struct.pack("<IIQQ", kind, len(message), 1, epoch) + message + values
    crc = 0xFFFFFFFF
    for byte in rest:
        crc = CRC_TABLE[(crc ^ byte) & 0xFF] ^ crc >> 8
    return struct.pack("<II", 4 + len(rest), crc ^ 0xFFFFFFFF) + rest


def varint(number):
    return bytes([number]) if number < 0x80 else bytes([number & 0x7F | 0x80]) + varint(number >> 7)


def field(number, content):
    """A field that holds an unsigned number, text, bytes or a message."""
    if isinstance(content, int):
        return varint(number << 3) + varint(content)
    content = content.encode() if isinstance(content, str) else content
    return varint(number << 3 | 2) + varint(len(content)) + content


def fixed64(number, value):
    return varint(number << 3 | 1) + struct.pack("<Q", value)


def fields_of(message):
    """Returns field number -> the last value of that field, which is a number or bytes."""
    rest = iter(message)

    def take_varint(first):
        return first if first < 0x80 else first & 0x7F | take_varint(next(rest)) << 7

    found = {}
    for first in rest:
        number, kind = divmod(take_varint(first), 8)
        if kind == 1:
            found[number] = int.from_bytes(bytes(itertools.islice(rest, 8)), "little")
        else:
            value = take_varint(next(rest))
            found[number] = bytes(itertools.islice(rest, value)) if kind == 2 else value
    return found


def tls_context(certificate=None, ca=None):
    """Presents `certificate`, if there is one. It checks the server only if `ca` names a file."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    if ca:
        context.load_verify_locations(ca)
        context.verify_flags |= ssl.VERIFY_X509_STRICT
    else:
        context.check_hostname = False
        context.verify_mode = ssl.CERT_NONE
    if certificate:
        context.load_cert_chain(certificate.file, certificate.key)
    return context


class Connection:
    """Sends and receives frames; a context manager. `certificate` and `ca` imply `tls`."""

    def __init__(self, address, tls=False, certificate=None, ca=None):
        host, port = endpoint(address)
        self.socket = socket.create_connection((host, port), WAIT_S)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        if tls or certificate or ca:
            self.socket = tls_context(certificate, ca).wrap_socket(self.socket, server_hostname=host)
        self.input = self.socket.makefile("rb")

    def send(self, *parts, **settings):
        self.socket.sendall(frame(*parts, **settings))

    def receive(self, *kinds):
        """Returns the next frame of one of these types, or None when the node has closed the connection."""
        with contextlib.suppress(ConnectionError, ssl.SSLError):
            while len(header := self.input.read(32)) == 32:
                length, _, kind, message_bytes, _, epoch = struct.unpack("<IIIIQQ", header)
                rest = self.input.read(length - 28)
                if kind in kinds:
                    return Frame(kind, epoch, rest[:message_bytes], rest[message_bytes:])
        return None

    def greet(self, token=None, client=0):
        """Greets as a client. Returns None if the node welcomes it, and otherwise the reason."""
        self.send(HELLO, field(1, 2) + fixed64(2, client) + (field(3, token) if token else b"") + field(4, b"0.9.0"))
        return refusal_in(self.receive(WELCOME, REFUSED), WELCOME)

    def greet_as_peer(self, identity, to, channel=0, boot=1, generation=1000, peer_address="127.0.0.1:1", epoch=1):
        """Greets as the node with this `Node.identity()`. `to` is the identity of the node that listens."""
        cluster, node, disk = (int(identity[name], 16) for name in ("cluster", "node", "disk"))
        self.send(PEER_HELLO, b"".join((
            field(1, 2), field(2, 1), fixed64(3, cluster), fixed64(4, node), fixed64(5, disk), fixed64(6, boot),
            field(7, generation), field(8, identity["name"]), field(9, peer_address), fixed64(11, int(to["node"], 16)),
            field(12, channel), *(field(13, feature) for feature in PEER_FEATURES), field(14, to["name"]),
            field(15, 1))), epoch=epoch)
        return refusal_in(self.receive(PEER_WELCOME, PEER_REFUSED), PEER_WELCOME)

    def ask(self, body, values=b""):
        """Sends a ClientRequest with this field. Returns the reply, or the refusal that ended the connection."""
        self.send(REQUEST, field(1, 10_000_000) + body, values)
        return self.receive(REPLY, REFUSED)

    def put(self, key, value):
        """Returns None if the put succeeded, and otherwise the reason."""
        return error_in(self.ask(field(2, field(2, key) + field(12, 1)), value))

    def close(self):
        self.input.close()
        self.socket.close()

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.close()


def refusal_in(answer, expected):
    if answer is None:
        return "the connection was closed"
    return None if answer.kind == expected else fields_of(answer.message)[2].decode()


def error_in(reply):
    """Returns None if `Connection.ask` has succeeded, and otherwise the reason."""
    if reply is None or reply.kind != REPLY:
        return refusal_in(reply, REPLY)
    status = fields_of(reply.message).get(1)
    return fields_of(status)[2].decode() if status else None


def http_request(url, method, target, body=None, token=None, context=None):
    """Returns the status and the body. It speaks TLS if it is given a `tls_context`."""
    host, port = endpoint(url)
    connection = (http.client.HTTPSConnection(host, port, timeout=WAIT_S, context=context) if context else
                  http.client.HTTPConnection(host, port, timeout=WAIT_S))
    with contextlib.closing(connection):
        connection.request(method, target, body, {"Authorization": f"Bearer {token}"} if token else {})
        response = connection.getresponse()
        return response.status, response.read()


# ---- A background load


class Load:
    """Calls each of `turns` again and again on a thread of its own; a context manager.

    A turn gets a number that counts up. It returns None if its requests succeeded, and otherwise what went wrong.
    """

    def __init__(self, *turns, pause=0.01):
        self.pause = pause
        self.succeeded = [0] * len(turns)
        self.failures = []
        self.ending = threading.Event()
        self.threads = [threading.Thread(target=self.work, args=each) for each in enumerate(turns)]

    def work(self, position, turn):
        for number in itertools.count():
            try:
                failure = turn(number)
            except Exception as error:
                failure = repr(error)
            if failure is None:
                self.succeeded[position] += 1
            else:
                self.failures.append(failure)
            if self.ending.wait(self.pause):
                return

    def wait_for_more(self, turns=5):
        """Waits until each thread has had this many more successes. Raises if any request has failed."""
        before = list(self.succeeded)
        wait_until(lambda: self.failures or all(now >= then + turns for now, then in zip(self.succeeded, before)),
                   "the load to go on")
        assert not self.failures, (len(self.failures), self.failures[:5])

    def __enter__(self):
        for thread in self.threads:
            thread.start()
        return self

    def __exit__(self, *_):
        self.ending.set()
        for thread in self.threads:
            thread.join(2 * WAIT_S)


def kvctl_turn(*flags):
    """A turn that puts a new key with `kvctl FLAGS` and reads it back, each time over new connections."""
    prefix = secrets.token_hex(4)

    def turn(number):
        key = f"load:{prefix}:{number}"
        for words, printed in ((("put", key, key), b""), (("get", key), key.encode())):
            answer = kvctl(*flags, *words)
            if answer.returncode != DONE or printed not in answer.stdout:
                return f"{words[0]} {key}: exit code {answer.returncode}: {answer.stderr.decode()}"
        return None

    return turn


def connection_turn(connection):
    """A turn that puts a key over one connection that has greeted. It never retries, so it shows every failure."""
    prefix = secrets.token_hex(4)
    return lambda number: connection.put(f"load:{prefix}:{number}", b"value")
