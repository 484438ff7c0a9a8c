#!/usr/bin/env python3
"""Sends a message that udhcpc cannot send, and prints "TYPE ADDRESS ROUTER" for the responses within a second.

  probe.py relay MAC GATEWAY SERVER...   DHCPDISCOVER, as forwarded by the relay at GATEWAY
  probe.py reboot MAC ADDRESS            DHCPREQUEST of a client that restarts and wants to keep ADDRESS

The format is that of RFC 2131, section 2.
"""
import socket
import sys

TYPES = {2: "OFFER", 5: "ACK", 6: "NAK"}


def options(data):
    while data and data[0] != 255:
        yield data[0], data[2:2 + data[1]]
        data = data[2 + data[1]:]


mode, mac, address, *servers = sys.argv[1:]
relayed = mode == "relay"
packed = socket.inet_aton(address)
header = bytes([1, 1, 6, relayed]) + b"herd\0\0\x80\0" + bytes(12) + (packed if relayed else bytes(4))
body = b"\x35\x01\x01" if relayed else b"\x35\x01\x03\x32\x04" + packed
message = (header + bytes.fromhex(mac.replace(":", ""))).ljust(236, b"\0") + b"\x63\x82\x53\x63" + body + b"\xff"

with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as channel:
    channel.setsockopt(socket.SOL_SOCKET, socket.SO_BROADCAST, 1)
    channel.setsockopt(socket.SOL_SOCKET, socket.SO_BINDTODEVICE, b"eth0")
    channel.bind(("", 67 if relayed else 68))
    channel.settimeout(1)
    for server in servers or ["255.255.255.255"]:
        channel.sendto(message, (server, 67))
    try:
        while response := channel.recv(1500):
            found = dict(options(response[240:]))
            print(TYPES[found[53][0]], socket.inet_ntoa(response[16:20]), socket.inet_ntoa(found.get(3, bytes(4))))
    except TimeoutError:
        pass
