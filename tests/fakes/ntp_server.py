#!/usr/bin/python3
"""ntp_server.py ADDRESS PORT SECONDS: a fake NTP server whose clock is SECONDS ahead."""
import socket, struct, sys, time

port, ahead = int(sys.argv[2]), float(sys.argv[3])
server = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
server.bind((sys.argv[1], port))


def stamp():  # seconds since 1900, with 32 bits of fraction
    return int((time.time() + ahead + 2208988800) * 2**32)


while True:
    asked, client = server.recvfrom(512)
    now = stamp()
    # Version 4, server mode, stratum 1, precision 2^-20 s
    head = struct.pack("!BBBbII4s", 0x24, 1, asked[2], -20, 0, 0, b"TEST")
    server.sendto(head + struct.pack("!Q", now) + asked[40:48] + struct.pack("!QQ", now, stamp()), client)
