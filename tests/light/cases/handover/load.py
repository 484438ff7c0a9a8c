#!/usr/bin/env python3
"""Usage: load.py LOG ADDRESS

Requests a page and makes an upload, in turn, until it is killed. Keeps its connection open for as long as the server
allows. Appends "TIME ADDRESS PATH STATUS BODY" to LOG for each request, with the status 0 if there was no response.
"""
import http.client
import itertools
import sys
import time

log, address = sys.argv[1:]
connection = http.client.HTTPConnection(address, timeout=10)
with open(log, "a", buffering=1) as lines:
    for number in itertools.count():
        for path in ("/", f"/media/{address}-{number}"):
            try:
                connection.request("GET", path, headers={"Host": "www.test.example.com"})
                response = connection.getresponse()
                result = f"{response.status} {response.read().decode().split()[0]}"
            except (OSError, http.client.HTTPException):
                connection.close()
                result = "0 none"
            lines.write(f"{time.monotonic():.1f} {address} {path} {result}\n")
        time.sleep(0.2)
