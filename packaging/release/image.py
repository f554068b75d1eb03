"""The container image, as an OCI layout in a tar archive. It has one layer and no base image.

The archive also has the manifest.json of `docker save`, which names the same blobs. Docker's classic image store reads
only that file.
"""
import datetime
import hashlib
import json
from typing import Any

from .archive import Entries, File, Folder, Link, below, compressed, tar
from .commands import ROOT, ReleaseError, output_of
from .contents import Contents
from .licenses import Package, unpacked

CONTAINER = ROOT / "packaging/container"
BUSYBOX = ROOT / "build/busybox-static"
# The id is fixed, so that every later image can open the same volume.
USER = 7400
MEDIA_TYPE = "application/vnd.oci.image."


def busybox_package() -> Package:
    if not BUSYBOX.exists():
        raise ReleaseError(f"{BUSYBOX} is missing; run tools/install-packages release")
    return unpacked(BUSYBOX)


def shell() -> Entries:
    program = next(path for path in (BUSYBOX / "bin/busybox", BUSYBOX / "usr/bin/busybox") if path.exists())
    applets: Entries = {name: Link("busybox") for name in output_of(program, "--list").split()}
    return applets | {"busybox": File(program.read_bytes(), 0o755)}


def root_files(contents: Contents) -> Entries:
    licenses = contents.licenses(busybox_package())
    programs = contents.stripped_programs() | {"start-node": File((CONTAINER / "start-node").read_bytes(), 0o755)}
    users = f"root:x:0:0::/:/bin/sh\nringkv:x:{USER}:{USER}::/var/lib/ringkv:/bin/nologin\n"
    return below("bin", shell()) | below("usr/local/bin", programs) | below("usr/share/doc/ringkv", licenses) | {
        "etc/passwd": File(users.encode()),
        "etc/group": File(f"root:x:0:\nringkv:x:{USER}:\n".encode()),
        "tmp": Folder(0o1777),
        # Docker gives a new volume the owner and the mode of this folder.
        "var/lib/ringkv": Folder(0o700, USER)}


def digest_of(content: bytes) -> str:
    return "sha256:" + hashlib.sha256(content).hexdigest()


def path_of(blob: bytes) -> str:
    return "blobs/" + digest_of(blob).replace(":", "/")


def descriptor(blob: bytes, kind: str) -> dict[str, Any]:
    return {"mediaType": MEDIA_TYPE + kind, "digest": digest_of(blob), "size": len(blob)}


def encoded(document: object) -> bytes:
    return json.dumps(document, sort_keys=True, separators=(",", ":")).encode()


def configuration(contents: Contents, architecture: str, plain_layer: bytes) -> bytes:
    created = datetime.datetime.fromtimestamp(contents.time, datetime.timezone.utc).strftime("%Y-%m-%dT%H:%M:%SZ")
    settings = json.loads((CONTAINER / "image.json").read_text())
    settings["Labels"]["org.opencontainers.image.version"] = contents.version
    return encoded({"architecture": architecture, "os": "linux", "created": created,
                    "config": settings | {"User": f"{USER}:{USER}"},
                    "rootfs": {"type": "layers", "diff_ids": [digest_of(plain_layer)]},
                    "history": [{"created": created, "created_by": "tools/release"}]})


def image(contents: Contents, architecture: str) -> bytes:
    tags = (contents.version.partition("-")[0], "latest")
    plain_layer = tar(root_files(contents), contents.time)
    layer = compressed(plain_layer)
    config = configuration(contents, architecture, plain_layer)
    manifest = encoded({"schemaVersion": 2, "mediaType": MEDIA_TYPE + "manifest.v1+json",
                        "config": descriptor(config, "config.v1+json"),
                        "layers": [descriptor(layer, "layer.v1.tar+gzip")]})
    tagged = [descriptor(manifest, "manifest.v1+json") | {
        "platform": {"architecture": architecture, "os": "linux"},
        "annotations": {"org.opencontainers.image.ref.name": tag,
                        "io.containerd.image.name": f"docker.io/library/ringkv:{tag}"}} for tag in tags]
    files = {path_of(blob): blob for blob in (layer, config, manifest)} | {
        "oci-layout": encoded({"imageLayoutVersion": "1.0.0"}),
        "index.json": encoded({"schemaVersion": 2, "mediaType": MEDIA_TYPE + "index.v1+json", "manifests": tagged}),
        "manifest.json": encoded([{"Config": path_of(config), "Layers": [path_of(layer)],
                                   "RepoTags": [f"ringkv:{tag}" for tag in tags]}])}
    return tar({name: File(content) for name, content in files.items()}, contents.time)
