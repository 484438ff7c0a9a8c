#!/usr/bin/python3 -S
"""A fake ssh whose hosts imitate machines/deploy.sh, as docs/reference/host-reports.md describes it, and can misbehave.

Each call is appended to $STATE/calls. A host's state is in $STATE/hosts/ADDRESS, where OPERATION.json adds to the
answer of an operation. A service is up to date if its script has not changed since its last update.
"""
import hashlib
import io
import json
import os
import re
import shlex
import sys
import tarfile
import time
import zlib
from pathlib import Path


def unpack(data):
    archive = tarfile.open(fileobj=io.BytesIO(zlib.decompressobj(31).decompress(data)))
    return {entry.name: archive.extractfile(entry).read() for entry in archive}


words = shlex.split(sys.argv[-1])
host, _, operation, *arguments = words[words.index("tree/machines/deploy.sh") + 3:]
files = unpack(sys.stdin.buffer.read())
state = Path(os.environ["STATE"])
disk = state / "hosts" / sys.argv[-2]

# See compiler/remote/scripts/start.sh.
kept = state / f"shared-{sys.argv[-2]}"
has_shared = "shared.tar.gz" in files
if has_shared:
    received = state / f"received-{os.getpid()}"
    received.write_bytes(files.pop("shared.tar.gz"))
    received.rename(kept)
elif not kept.exists() or f"digest={hashlib.sha256(kept.read_bytes()).hexdigest()};" not in sys.argv[-1]:
    sys.exit(75)
files |= unpack(kept.read_bytes())


def read(name):
    return (disk / name).read_text() if (disk / name).exists() else ""


def write(name, text):
    (disk / name).parent.mkdir(parents=True, exist_ok=True)
    (disk / name).write_text(text)


def report(kind, **members):
    print(json.dumps({"kind": kind, **members}))


def probe():
    for name in (name for name in files if name.startswith("tree/core/")):
        write(name, files[name].decode(errors="replace"))
    running = [path.name for path in disk.glob("running/*")]
    report("files", action="keep" if read("release") == arguments[2] else "update", linked=running)
    report("setup")
    for name in running:
        report("container", resource=name, service=name, volumes=re.findall(r" volume=(\S+)", read(f"running/{name}")))
    for name in (entry.split("=")[0].removeprefix("service:") for entry in arguments if entry.startswith("service:")):
        write(f"probed/{name}", files[f"tree/core/{name}.sh"].decode())
        if name in running:
            action = "keep" if read(f"running/{name}") == read(f"probed/{name}") else "replace"
            report("service", resource=name, action=action, running=True, health="healthy", image="sha256:1")
        else:
            report("service", resource=name, action="add", health="absent")


with open(state / "calls", "a") as calls:
    secrets = {name.removeprefix("secrets/"): value.hex()
               for name, value in files.items() if name.startswith("secrets/") and value}
    calls.write(json.dumps({"host": host, "operation": operation, "arguments": arguments, "files": list(files),
                            "secrets": secrets, "has_shared": has_shared, "ssh": sys.argv[1:-1]}) + "\n")
extra = json.loads(read(f"{operation}.json") or "{}")
for stream in sys.stdout, sys.stderr:
    print("a login banner\nherd:started", file=stream, flush=True)
time.sleep(extra.get("seconds", 0))
match None if "status" in extra else operation:
    case "identify": report("host", record=read("record").partition("\n")[0], revision=read("revision")[3:15])
    case "record" | "revision": print(read(operation), end="")
    case "store_revision": write("revision", files["revision"].decode())
    case "read_log": print(read("commands/" + "".join(arguments or "log")), end="")
    case "unlock" | "log_command":
        for name in files.keys() & {"record", "revision"}:
            write(name, files[name].decode())
        if "sources" in files:
            write("commands/" + hashlib.sha256(files["sources"]).hexdigest(), files["sources"].decode())
        write("commands/log", read("commands/log") + files.get("entry", b"").decode())
    case "probe": probe()
    case "deliver": write("release", arguments[0])
    case "update": write(f"running/{arguments[1]}", read(f"probed/{arguments[1]}"))
    case "remove": (disk / "running" / arguments[2]).unlink()
if "shell" in extra:
    sys.stdout.flush()
    os.execvp("sh", ["sh", "-c", "trap '[ $? != 0 ] || echo herd:succeeded >&2' EXIT; " + extra["shell"]])
for line in extra.get("reports", []):
    report(**line)
sys.stderr.buffer.write(extra.get("log", "").encode())
if extra.get("status", 0) == 0:
    sys.stderr.buffer.write(b"herd:succeeded\n")
sys.exit(extra.get("status", 0))
