#!/usr/bin/env python3
"""Usage: scan.py ADDRESS. Prints the TCP ports that accept a connection, on one line."""
import selectors
import socket
import sys
import time

BATCH = 900  # below the usual limit of open files


def scan(address, ports):
    found = []
    with selectors.DefaultSelector() as pending:
        for port in ports:
            client = socket.socket()
            client.setblocking(False)
            client.connect_ex((address, port))
            pending.register(client, selectors.EVENT_WRITE, port)
        deadline = time.monotonic() + 1.5  # a firewall does not answer
        while pending.get_map() and time.monotonic() < deadline:
            for key, _ in pending.select(0.1):
                if key.fileobj.getsockopt(socket.SOL_SOCKET, socket.SO_ERROR) == 0:
                    found.append(key.data)
                pending.unregister(key.fileobj).fileobj.close()
        for key in pending.get_map().values():
            key.fileobj.close()
    return sorted(found)


everything = range(1, 65536)
print(*(port for first in range(0, len(everything), BATCH)
        for port in scan(sys.argv[1], everything[first:first + BATCH])))
