#!/usr/bin/python3 -S
"""A fake ssh whose hosts imitate machines/deploy.sh, as docs/reference/host-reports.md describes it, and can misbehave.

Each session is appended to $STATE/sessions, and each call to $STATE/calls. A host's state is in
$STATE/hosts/ADDRESS, where OPERATION.json adds to the answer of an operation. A service is up to date if its script has
not changed since its last update. A host with the file `down` does not answer.
"""
import hashlib
import io
import json
import os
import re
import select
import signal
import sys
import time
from pathlib import Path


state = Path(os.environ["STATE"])
disk = state / "hosts" / sys.argv[-2]
session = os.getpid()
MAX_PAYLOAD = 4000


# --- The session, as tools/ssh/session.h describes it ---

def send(kind, number, payload=b""):
    """Several processes can send at once, because a pipe does not split a short write."""
    os.write(1, f"{kind} {number} {len(payload)}\n".encode() + payload)


def receive_shared_files():
    kept = state / f"shared-{sys.argv[-2]}"
    size, digest = re.search(r"size=(\d+) digest=(\w+);", sys.argv[-1]).groups()
    archive = kept.read_bytes() if kept.exists() else b""
    is_missing = hashlib.sha256(archive).hexdigest() != digest
    if is_missing:
        send("missing", 0)
        archive = sys.stdin.buffer.read(int(size))
        kept.write_bytes(archive)
    with open(state / "sessions", "a") as sessions:
        sessions.write(json.dumps({"address": sys.argv[-2], "has_received_shared": is_missing}) + "\n")
    return archive


def unpack(archive):
    import tarfile  # few sessions need it, and the tests start thousands
    with tarfile.open(fileobj=io.BytesIO(archive)) as members:
        return {entry.name: members.extractfile(entry).read() for entry in members}


def relay(number, pid, streams):
    while streams:
        for pipe in select.select(list(streams), [], [])[0]:
            if data := os.read(pipe, MAX_PAYLOAD):
                send(streams[pipe], number, data)
            else:
                del streams[pipe]
    send("exit", number, str(os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1])).encode())


def start_command(number):
    """Returns True in a new process, whose output becomes that of the command."""
    if os.fork() != 0:
        return False
    output, errors = os.pipe(), os.pipe()
    if (pid := os.fork()) == 0:
        os.dup2(output[1], 1)
        os.dup2(errors[1], 2)
        os.close(output[0])
        os.close(errors[0])
        return True
    try:
        os.close(output[1])
        os.close(errors[1])
        relay(number, pid, {output[0]: "output", errors[0]: "errors"})
    finally:
        os._exit(0)


def run_in_session(number, command):
    """Calls `command` without the cost of a process. It must neither wait nor print much."""
    sys.stdout, sys.stderr = (io.TextIOWrapper(io.BytesIO(), write_through=True) for _ in range(2))
    try:
        status = command()
    except Exception:
        sys.excepthook(*sys.exc_info())
        status = 1
    printed = {"output": sys.stdout.buffer.getvalue(), "errors": sys.stderr.buffer.getvalue()}
    sys.stdout, sys.stderr = sys.__stdout__, sys.__stderr__
    for kind, data in printed.items():
        for start in range(0, len(data), MAX_PAYLOAD):
            send(kind, number, data[start:start + MAX_PAYLOAD])
    send("exit", number, str(status).encode())


def run(number, words, files):
    _, _, host, _, operation, *arguments = words
    extra = json.loads(read(f"{operation}.json") or "{}")
    if not extra:
        run_in_session(number, lambda: operate(host, operation, arguments, files, extra))
    elif start_command(number):
        sys.exit(operate(host, operation, arguments, files, extra))


def serve():
    for stream in sys.stdout, sys.stderr:
        print("a login banner\nherd:started", file=stream, flush=True)
    shared, paths = receive_shared_files(), {}
    send("ready", 0)
    while header := sys.stdin.buffer.readline():
        kind, number, size = header.decode().split()
        payload = sys.stdin.buffer.read(int(size))
        if kind == "ping":
            send("pong", number)
        elif kind == "file":
            path, _, contents = payload.split(b"\0", 2)
            paths[path.decode()] = contents
        elif kind == "link":
            existing, path = payload.decode().split("\0")
            if existing not in paths:
                paths.update(unpack(shared))
            paths[path] = paths[existing]
        elif kind == "run":
            prefix = f"{number}/"
            own = {path.removeprefix(prefix): contents for path, contents in paths.items() if path.startswith(prefix)}
            run(number, payload.decode().split("\0")[:-1], own)


# --- The operations ---

def read(name):
    return (disk / name).read_text() if (disk / name).exists() else ""


def write(name, text):
    (disk / name).parent.mkdir(parents=True, exist_ok=True)
    (disk / name).write_text(text)


def report(kind, **members):
    print(json.dumps({"kind": kind, **members}))


def probe(arguments, files):
    for name in (name for name in files if name.startswith("tree/core/")):
        write(name, files[name].decode(errors="replace"))
    running = [path.name for path in disk.glob("running/*")]
    report("files", action="keep" if read("release") == arguments[2] else "update", linked=running)
    report("setup")
    for name in running:
        volumes = re.findall(r" volume=(\S+)", read(f"running/{name}"))
        report("container", resource=name, service=name, health="exited" if read(f"stopped/{name}") else "running",
               volumes=volumes)
    for name in (entry.split("=")[0].removeprefix("service:") for entry in arguments if entry.startswith("service:")):
        write(f"probed/{name}", files[f"tree/core/{name}.sh"].decode())
        if name in running and read(f"stopped/{name}"):
            report("service", resource=name, action="restart", health="exited", image="sha256:1")
        elif name in running:
            action = "keep" if read(f"running/{name}") == read(f"probed/{name}") else "replace"
            report("service", resource=name, action=action, running=True, health="healthy", image="sha256:1")
        else:
            report("service", resource=name, action="add", health="absent")


def operate(host, operation, arguments, files, extra):
    """Returns the exit status. `extra` is the contents of OPERATION.json."""
    with open(state / "calls", "a") as calls:
        secrets = {name.removeprefix("secrets/"): value.hex()
                   for name, value in files.items() if name.startswith("secrets/") and value}
        calls.write(json.dumps({"host": host, "operation": operation, "arguments": arguments, "files": list(files),
                                "secrets": secrets, "ssh": sys.argv[1:-1]}) + "\n")
    time.sleep(extra.get("seconds", 0))
    if "builds" in files:
        write("builds", read("builds") + files["builds"].decode())
    match None if "status" in extra else operation:
        case "identify":
            report("host", record=read("record") and hashlib.sha256(read("record").encode()).hexdigest(),
                   revision=read("revision")[3:15])
        case "builds" | "record" | "revision" | "volumes": print(read(operation), end="")
        case "store_revision": write("revision", files["revision"].decode())
        case "store_record": write("record", files["record"].decode())
        case "find_unstarted":
            print(*(mount for mount in arguments if not read("running/" + mount.partition(":")[0])), sep="\n")
        case "read_log": print(read("commands/log"), end="")
        case "unlock" | "log_command":
            for name in files.keys() & {"record", "revision"}:
                write(name, files[name].decode())
            write("commands/log", read("commands/log") + files.get("entry", b"").decode())
        case "probe": probe(arguments, files)
        case "deliver": write("release", arguments[0])
        case "update":
            write(f"running/{arguments[1]}", read(f"probed/{arguments[1]}"))
            write(f"stopped/{arguments[1]}", "")
        case "stop": write(f"stopped/{arguments[2]}", "yes")
        case "run_deployed" if "--status" not in arguments: write(f"stopped/{arguments[1]}", "")
        case "remove": (disk / "running" / arguments[2]).unlink()
    if "shell" in extra:
        sys.stdout.flush()
        signal.signal(signal.SIGPIPE, signal.SIG_DFL)
        os.execvpe("sh", ["sh", "-c", extra["shell"]], {**os.environ, "SESSION": str(session)})
    for line in extra.get("reports", []):
        report(**line)
    sys.stderr.buffer.write(extra.get("log", "").encode())
    return extra.get("status", 0)


if (disk / "down").exists():
    print(f"ssh: connect to host {sys.argv[-2]} port 22: No route to host", file=sys.stderr)
    sys.exit(255)
serve()
