#!/usr/bin/python3
"""Builds container images, and archives of them, in memory."""
import gzip
import hashlib
import json
import re
import sys
import tarfile

OCI = "application/vnd.oci.image."


def digest(data):
    return "sha256:" + hashlib.sha256(data).hexdigest()


def encoded(document):
    return json.dumps(document).encode()


def link(target, kind=tarfile.SYMTYPE):
    return {"type": kind, "linkname": target}


def tar(members, form=tarfile.PAX_FORMAT):
    """Returns an archive of `members`: a dictionary or pairs of a name and either bytes or TarInfo attributes."""
    blocks = []
    for name, contents in members.items() if isinstance(members, dict) else members:
        header = tarfile.TarInfo(name)
        attributes, data = (contents, b"") if isinstance(contents, dict) else ({"size": len(contents)}, contents)
        for key, value in attributes.items():
            setattr(header, key, value)
        blocks += [header.tobuf(form), data, bytes(-len(data) % 512)]
    return b"".join([*blocks, bytes(1024)])


def gzipped(data):
    return gzip.compress(data, mtime=0)


class Image:
    """An immutable image. Each step returns a new image with one more history entry."""

    def __init__(self, layers=(), history=(), settings=()):
        self.layers, self.history = list(layers), list(history)
        self.diff_ids = [digest(layer) for layer in self.layers]
        self.config = encoded({"architecture": "amd64", "os": "linux", "config": dict(settings),
                               "history": self.history, "rootfs": {"type": "layers", "diff_ids": self.diff_ids}})
        self.id = digest(self.config)

    def step(self, created_by, layer=None, **entry):
        entry = {"created_by": created_by, **entry, **({"empty_layer": True} if layer is None else {})}
        return Image(self.layers + ([] if layer is None else [layer]), self.history + [entry])

    def commit(self, files, command="/bin/bash"):
        """Adds what `docker commit` would for a container that ran `command`."""
        return self.step(command, tar(files))

    def build(self, dockerfile, contents=b"built"):
        """Adds what BuildKit would for a single-stage Dockerfile. `contents` determines the ID."""
        image = self
        for line in re.sub(r"\\\n", "", dockerfile).splitlines():
            keyword, _, arguments = line.partition(" ")
            entry = {"comment": "buildkit.dockerfile.v0", "author": contents.decode()}
            if keyword == "RUN":
                image = image.step(f"RUN /bin/sh -c {arguments} # buildkit", tar({"built": contents}), **entry)
            elif keyword.isupper() and keyword != "FROM":
                image = image.step(line.replace('"', "") if keyword in ("LABEL", "ENV") else line, **entry)
        return image


BASE = Image().step("ADD rootfs.tar / # buildkit", tar({"etc/os-release": b"ID=test\n"}),
                    comment="buildkit.dockerfile.v0")


def docker_files(image, *names):
    """Returns the members of `docker save` before Docker 25."""
    layers = {f"{number:064x}/layer.tar": layer for number, layer in enumerate(image.layers)}
    config = image.id[7:] + ".json"
    manifest = [{"Config": config, "RepoTags": list(names) or None, "Layers": list(layers)}]
    return {**layers, config: image.config, "manifest.json": encoded(manifest)}


def docker_archive(image, *names):
    return tar(docker_files(image, *names))


class Layout:
    """The files of an OCI layout."""

    def __init__(self):
        self.files = {"oci-layout": encoded({"imageLayoutVersion": "1.0.0"})}

    def blob(self, kind, data):
        self.files["blobs/" + digest(data).replace(":", "/")] = data
        return {"mediaType": kind if "/" in kind else OCI + kind, "digest": digest(data), "size": len(data)}

    def manifest(self, image, compress=gzipped, **fields):
        layers = [self.blob("layer.v1.tar+gzip", compress(layer)) for layer in image.layers]
        return self.blob("manifest.v1+json", encoded({
            "schemaVersion": 2, "mediaType": OCI + "manifest.v1+json",
            "config": self.blob("config.v1+json", image.config), "layers": layers, **fields}))

    def index(self, *manifests):
        return self.blob("index.v1+json", encoded({"schemaVersion": 2, "manifests": manifests}))

    def finish(self, *descriptors, name=None):
        named = {"annotations": {"org.opencontainers.image.ref.name": name}} if name else {}
        manifests = [{**descriptor, **named} for descriptor in descriptors]
        return {**self.files, "index.json": encoded({"schemaVersion": 2, "manifests": manifests})}


def oci_files(image, name=None, **options):
    layout = Layout()
    return layout.finish(layout.manifest(image, **options), name=name)


def docker25_files(image, *names):
    """Returns the members of `docker save` since Docker 25: an OCI layout that also has a manifest.json."""
    paths = ["blobs/" + name.replace(":", "/") for name in (image.id, *image.diff_ids)]
    manifest = [{"Config": paths[0], "RepoTags": list(names) or None, "Layers": paths[1:]}]
    return {**oci_files(image, compress=bytes), "manifest.json": encoded(manifest)}


if __name__ == "__main__":  # writes the example of docs/how-to/audit.md
    pet = BASE.build("RUN make install").commit(
        {"etc/shop.conf": b"debug\n", "root/.bash_history": b"vi /etc/shop.conf\n"})
    sys.stdout.buffer.write(docker_archive(pet, "shop:fixed"))
