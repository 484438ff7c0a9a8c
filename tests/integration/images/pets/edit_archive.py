#!/usr/bin/python3
"""Edits an archive from `docker save` as a forger would.

  edit_archive.py EDIT INPUT OUTPUT     EDIT is replace-layer, append-layer, or drop-history
"""
import hashlib
import io
import json
import sys
import tarfile


def pack(files):
    """Returns a tar archive. A directory has the content None."""
    data = io.BytesIO()
    with tarfile.open(fileobj=data, mode="w") as archive:
        for name, content in files.items():
            entry = tarfile.TarInfo(name)
            if content is None:
                entry.type, entry.mode = tarfile.DIRTYPE, 0o755
            else:
                entry.size = len(content)
            archive.addfile(entry, io.BytesIO(content or b""))
    return data.getvalue()


def main(edit, source, target):
    with tarfile.open(source) as archive:
        manifest = json.load(archive.extractfile("manifest.json"))[0]
        config = json.load(archive.extractfile(manifest["Config"]))
        layers = [archive.extractfile(name).read() for name in manifest["Layers"]]

    patch = pack({"srv": None, "srv/app.txt": b"patched\n"})
    if edit == "replace-layer":
        layers[-1] = patch
    elif edit == "append-layer":
        layers.append(patch)
    elif edit == "drop-history":
        for key in "history", "container", "container_config":
            config.pop(key, None)
    else:
        sys.exit(f"unknown edit: {edit}")

    digests = [hashlib.sha256(layer).hexdigest() for layer in layers]
    config["rootfs"]["diff_ids"] = [f"sha256:{digest}" for digest in digests]
    encoded = json.dumps(config).encode()
    manifest.update(Config=hashlib.sha256(encoded).hexdigest() + ".json", Layers=[f"{d}/layer.tar" for d in digests])
    files = {"manifest.json": json.dumps([manifest]).encode(), manifest["Config"]: encoded}
    with open(target, "wb") as output:
        output.write(pack(files | dict(zip(manifest["Layers"], layers))))


if __name__ == "__main__":
    main(*sys.argv[1:])
