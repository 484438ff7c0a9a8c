#!/usr/bin/env python3
"""Usage: client.py ADDRESS...

Sends numbered rows to add.sh on each address in turn, and prints those that were acknowledged. So it writes to any copy
of the data that a client can reach, whether that is the valid one or not.
"""
import itertools
import sys
import time
import urllib.request

for number, address in enumerate(itertools.cycle(sys.argv[1:])):
    try:
        with urllib.request.urlopen(f"http://{address}:8080/cgi-bin/add?{number}", timeout=1) as response:
            if response.read() == b"stored":
                print(number, flush=True)
    except Exception:  # the service is down, or is on another host
        pass
    time.sleep(0.03)
