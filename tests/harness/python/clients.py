#!/usr/bin/python3
"""Generates load on the proxy and records the results.

  clients.py ask FILE ADDRESS NAME    Requests the virtual host NAME until killed, on new and keep-alive connections.
                                      Writes `start end new|kept response` per request, with `-reason` on failure.
  clients.py browse FILE ADDRESS NAME Like `ask` with fewer requests, but some are for /slow, with the kind `slow`.
  clients.py poll FILE ADDRESS NAME   Like `ask` with ten new connections per second. After SIGTERM, it waits for those
                                      in progress.
  clients.py talk FILE ADDRESS NAME   Sends ten lines per second on one connection, and exits if one is not echoed.
  clients.py holders FILE ADDRESS     Writes `time count` whenever the number of hosts with ADDRESS changes.
"""
import concurrent.futures
import http.client
import itertools
import signal
import socket
import struct
import sys
import threading
import time

ARP, ETHERNET, IPV4, REQUEST, REPLY = 0x0806, 1, 0x0800, 1, 2
# Like a browser, `browse` waits for the kernel to send its SYN again. `ask` measures outages, so it gives up early.
CONNECT_SECONDS = 10 if sys.argv[1:2] == ["browse"] else 1


def record(file, *words):
    print(*words, file=file, flush=True)


def get(connection, name, path, headers):
    if not connection.sock:
        connection.timeout = CONNECT_SECONDS
        connection.connect()
        connection.sock.settimeout(10)
    connection.request("GET", path, headers={"Host": name, **headers})
    answer = connection.getresponse()
    text = answer.read().decode()
    return text if answer.status == 200 else f"-{answer.status}"


def ask_once(file, connection, name, kind, headers):
    began = time.time()
    try:
        answer = get(connection, name, "/slow" if kind == "slow" else "/", headers)
    except (OSError, http.client.HTTPException) as reason:
        connection.close()
        answer = f"-{type(reason).__name__}"
    record(file, f"{began:.3f} {time.time():.3f} {kind} {answer}")


def ask_again(file, address, name, kind="kept"):
    """Uses a keep-alive connection that is mostly idle, like a browser's."""
    connection = http.client.HTTPConnection(address)
    while True:
        ask_once(file, connection, name, kind, {})
        time.sleep(0.2)


def ask(file, address, name):
    """Sends new requests without waiting for earlier responses."""
    for _ in range(5):
        threading.Thread(target=ask_again, args=(file, address, name), daemon=True).start()
    while True:
        connection = http.client.HTTPConnection(address)
        threading.Thread(target=ask_once, args=(file, connection, name, "new", {"Connection": "close"})).start()
        time.sleep(0.02)


def browse(file, address, name):
    for kind in ("kept", "kept", "slow", "slow", "slow"):
        threading.Thread(target=ask_again, args=(file, address, name, kind), daemon=True).start()
    while True:
        ask_once(file, http.client.HTTPConnection(address), name, "new", {"Connection": "close"})
        time.sleep(0.1)


def poll(file, address, name):
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGTERM])
    with concurrent.futures.ThreadPoolExecutor(max_workers=200) as pool:
        while True:
            pool.submit(ask_once, file, http.client.HTTPConnection(address), name, "new", {"Connection": "close"})
            if signal.sigtimedwait([signal.SIGTERM], 0.1):
                return


def talk(file, address, name):
    with socket.create_connection((address, 80), timeout=10) as connection:
        connection.sendall(f"GET / HTTP/1.1\r\nHost: {name}\r\nConnection: Upgrade\r\nUpgrade: echo\r\n\r\n".encode())
        answers = connection.makefile("rb")
        while answers.readline().strip():
            pass  # skip the response headers
        for number in itertools.count():
            connection.sendall(b"%d\n" % number)
            if answers.readline() != b"%d\n" % number:
                sys.exit(f"line {number} was not echoed")
            record(file, number)
            time.sleep(0.1)


def who_has(wire, address):
    """Returns the MAC addresses that answer an ARP request within 0.1 s."""
    own, found, deadline = wire.getsockname()[4], set(), time.monotonic() + 0.1
    wire.send(struct.pack(">6s6sHHHBBH6s4s6s4s", b"\xff" * 6, own, ARP, ETHERNET, IPV4, 6, 4, REQUEST, own, bytes(4),
                          bytes(6), socket.inet_aton(address)))
    while (left := deadline - time.monotonic()) > 0:
        wire.settimeout(left)
        try:
            frame = wire.recv(64)
        except socket.timeout:
            break
        if frame[20:22] == struct.pack(">H", REPLY) and frame[28:32] == socket.inet_aton(address):
            found.add(frame[22:28])
    return found


def holders(file, address):
    wire = socket.socket(socket.AF_PACKET, socket.SOCK_RAW, socket.htons(ARP))
    wire.bind(("switch", ARP))
    before = None
    while True:
        now = len(who_has(wire, address))
        if now != before:
            record(file, f"{time.time():.3f} {now}")
        before = now


if __name__ == "__main__":
    what, where, *rest = sys.argv[1:]
    with open(where, "a") as lines:
        {"ask": ask, "browse": browse, "poll": poll, "talk": talk, "holders": holders}[what](lines, *rest)
