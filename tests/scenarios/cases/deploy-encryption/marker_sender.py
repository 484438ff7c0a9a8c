"""Usage: marker_sender.py MARKER VIRTUAL_ADDRESS "ADDRESS…"

Sends the marker to each address in a datagram, and to the virtual address in a request, whose result it prints.
"""
import contextlib
import socket
import sys
import time
import urllib.request

marker, virtual_address, addresses = sys.argv[1:]
while True:
    for address in addresses.split():
        with contextlib.suppress(OSError), socket.socket(type=socket.SOCK_DGRAM) as sender:
            sender.sendto(marker.encode(), (address, 9))
    request = urllib.request.Request("http://" + virtual_address + "/health",
                                     headers={"Host": "www.example.com", "Marker": marker})
    try:
        print("status", urllib.request.urlopen(request, timeout=20).status)
    except OSError as error:
        print(error)
    time.sleep(0.5)
