#!/usr/bin/python3
"""An ssh that holds back the end of the first command that matches ~/pattern, for as long as ~/paused exists.

The command is either that of ssh, or one in a session, whose frames tools/ssh/session.h describes.
"""
import os
import re
import subprocess
import sys
import threading
import time
from pathlib import Path

PATTERN, PAUSED = Path.home() / "pattern", Path.home() / "paused"


def pause_after(command):
    try:
        if not re.search(PATTERN.read_text().removesuffix("\n"), command):
            return
        PATTERN.rename(PAUSED)
    except FileNotFoundError:
        return
    while PAUSED.exists():
        time.sleep(0.1)


def frames(stream):
    while header := stream.readline():
        kind, number, size = header.split()
        yield kind, number, header + stream.read(int(size))


def pass_on(data, stream):
    stream.write(data)
    stream.flush()


def pass_requests(ssh, commands):
    with ssh.stdin, open(0, "rb") as requests:
        for kind, number, frame in frames(requests):
            if kind == b"run":
                commands[number] = frame.replace(b"\0", b" ").decode()
            pass_on(frame, ssh.stdin)


def relay_session(ssh):
    commands = {}
    pass_on(ssh.stdout.readline(), sys.stdout.buffer)  # the marker
    for kind, number, frame in frames(ssh.stdout):
        if kind == b"exit":
            pause_after(commands[number])
        pass_on(frame, sys.stdout.buffer)
        if kind == b"missing":
            archive_size = int(re.search(r"size=(\d+)", sys.argv[-1])[1])
            with open(0, "rb", closefd=False) as archive:
                pass_on(archive.read(archive_size), ssh.stdin)
        elif kind == b"ready":
            threading.Thread(target=pass_requests, args=(ssh, commands), daemon=True).start()
    return ssh.wait()


def main():
    words = ["real-ssh", *sys.argv[1:]]
    if "session.pl" in sys.argv[-1]:
        return relay_session(subprocess.Popen(words, stdin=subprocess.PIPE, stdout=subprocess.PIPE))
    status = subprocess.call(words)
    pause_after(sys.argv[-1])
    return status


os._exit(main() & 255)  # the other thread may still be reading
