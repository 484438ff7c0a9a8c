#!/usr/bin/python3
"""mesos_master.py ADDRESS ELECTED: a fake proxy backend that responds with its own address.

It acts as the leading Mesos master while the file ELECTED contains its address. After `Upgrade: echo`, a
connection echoes each line, which simulates a WebSocket.
"""
import json
import pathlib
import sys
import threading

from proxy_backends import Server

address, elected = sys.argv[1], pathlib.Path(sys.argv[2])


def state(handler):
    leader = elected.read_text().strip()
    if leader == address:
        handler.reply(200, json.dumps({"version": "1.11.0", "elected_time": 1.5}))
    else:
        handler.reply(307, Location=f"//{leader}/master/state")


def echo(handler):
    handler.send_response(101)
    handler.send_header("Connection", "Upgrade")
    handler.send_header("Upgrade", "echo")
    handler.end_headers()
    handler.close_connection = True
    for line in handler.rfile:
        handler.wfile.write(line)


def answer(handler):
    if "Upgrade" in handler.headers:
        echo(handler)
    elif handler.path == "/master/state":
        state(handler)
    else:
        handler.reply(200, address)


Server(address, 80, answer)
threading.Event().wait()
