"""The container image, as an OCI layout in a tar archive. It has one layer and no base image.

An archive of one architecture also has the manifest.json of `docker save`, which names the same blobs. Docker's classic
image store reads only that file, which can't give one tag to several architectures.
"""
import dataclasses
import datetime
import hashlib
import json
from collections.abc import Sequence
from typing import Any

from .archive import Entries, File, compressed, tar
from .contents import Contents
from .image_files import CONTAINER, USER, root_files

MEDIA_TYPE = "application/vnd.oci.image."


def digest_of(content: bytes) -> str:
    return "sha256:" + hashlib.sha256(content).hexdigest()


def path_of(blob: bytes) -> str:
    return "blobs/" + digest_of(blob).replace(":", "/")


def descriptor(blob: bytes, kind: str) -> dict[str, Any]:
    return {"mediaType": MEDIA_TYPE + kind, "digest": digest_of(blob), "size": len(blob)}


def encoded(document: object) -> bytes:
    return json.dumps(document, sort_keys=True, separators=(",", ":")).encode()


def configuration(contents: Contents, plain_layer: bytes) -> bytes:
    created = datetime.datetime.fromtimestamp(contents.time, datetime.timezone.utc).strftime("%Y-%m-%dT%H:%M:%SZ")
    settings = json.loads((CONTAINER / "image.json").read_text())
    settings["Labels"]["org.opencontainers.image.version"] = contents.version
    return encoded({"architecture": contents.architecture.name, "os": "linux", "created": created,
                    "config": settings | {"User": f"{USER}:{USER}"},
                    "rootfs": {"type": "layers", "diff_ids": [digest_of(plain_layer)]},
                    "history": [{"created": created, "created_by": "tools/release"}]})


@dataclasses.dataclass(frozen=True)
class Image:
    contents: Contents
    layer: bytes
    config: bytes
    manifest: bytes

    def blobs(self) -> list[bytes]:
        return [self.layer, self.config, self.manifest]

    def index_entry(self) -> dict[str, Any]:
        platform = {"architecture": self.contents.architecture.name, "os": "linux"}
        return descriptor(self.manifest, "manifest.v1+json") | {"platform": platform}

    def tags(self) -> list[str]:
        return [self.contents.version.partition("-")[0], "latest"]


def image_of(contents: Contents) -> Image:
    plain_layer = tar(root_files(contents), contents.time)
    layer = compressed(plain_layer)
    config = configuration(contents, plain_layer)
    manifest = encoded({"schemaVersion": 2, "mediaType": MEDIA_TYPE + "manifest.v1+json",
                        "config": descriptor(config, "config.v1+json"),
                        "layers": [descriptor(layer, "layer.v1.tar+gzip")]})
    return Image(contents, layer, config, manifest)


def index_of(entries: list[dict[str, Any]]) -> bytes:
    return encoded({"schemaVersion": 2, "mediaType": MEDIA_TYPE + "index.v1+json", "manifests": entries})


def layout(top: dict[str, Any], tags: list[str], blobs: list[bytes]) -> Entries:
    tagged = [top | {"annotations": {"org.opencontainers.image.ref.name": tag,
                                     "io.containerd.image.name": f"docker.io/library/ringkv:{tag}"}} for tag in tags]
    return {"oci-layout": File(encoded({"imageLayoutVersion": "1.0.0"})), "index.json": File(index_of(tagged)),
            **{path_of(blob): File(blob) for blob in blobs}}


def image_archive(image: Image) -> bytes:
    files = layout(image.index_entry(), image.tags(), image.blobs())
    files["manifest.json"] = File(encoded([{"Config": path_of(image.config), "Layers": [path_of(image.layer)],
                                            "RepoTags": [f"ringkv:{tag}" for tag in image.tags()]}]))
    return tar(files, image.contents.time)


def multiarch_archive(images: Sequence[Image]) -> bytes:
    """Each tag names one index of all the images, so that a registry gives each machine its own."""
    index = index_of([image.index_entry() for image in images])
    blobs = [index, *(blob for image in images for blob in image.blobs())]
    return tar(layout(descriptor(index, "index.v1+json"), images[0].tags(), blobs), images[0].contents.time)
