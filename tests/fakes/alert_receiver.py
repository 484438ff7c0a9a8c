#!/usr/bin/python3
"""Receives the messages of Alertmanager over HTTP on port 8025 and over SMTP on port 2525.

Usage: alert_receiver.py ADDRESS DIRECTORY [--dns]

Appends each message as one line of JSON to DIRECTORY/NAME, where NAME is the path of the URL, or `email`. A path that
starts with /gone is answered with status 404. With --dns, it is also a DNS server that resolves every name to ADDRESS.
"""
import base64
import email
import email.policy
import http.server
import json
import socket
import socketserver
import struct
import sys
import threading
from pathlib import Path

ADDRESS, DIRECTORY = sys.argv[1], Path(sys.argv[2])


def record(name, message):
    with open(DIRECTORY / name, "a") as file:
        file.write(json.dumps(message) + "\n")


class Webhook(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        record(self.path[1:], json.loads(self.rfile.read(int(self.headers["Content-Length"]))))
        self.send_response(404 if self.path.startswith("/gone") else 200)
        self.end_headers()
        self.wfile.write(b"ok")


class Mail(socketserver.StreamRequestHandler):
    def ask(self, reply):
        self.wfile.write(reply + b"\r\n")
        return self.rfile.readline()

    def handle(self):
        reply, login = b"220 ready", []
        while line := self.ask(reply):
            reply = b"250-ready\r\n250 AUTH LOGIN" if line.startswith(b"EHLO") else b"250 ok"
            if line.startswith(b"AUTH"):
                for prompt in b"Username:", b"Password:":
                    login.append(base64.b64decode(self.ask(b"334 " + base64.b64encode(prompt))).decode())
                reply = b"235 ok"
            elif line.startswith(b"DATA"):
                text = self.ask(b"354 go on") + b"".join(iter(self.rfile.readline, b".\r\n"))
                mail = email.message_from_bytes(text, policy=email.policy.default)
                record("email", {"login": login, "to": mail["To"], "subject": mail["Subject"],
                                 "text": mail.get_body(["plain"]).get_content().replace("\r", "")})
            elif line.startswith(b"QUIT"):
                reply = b"221 bye"


class Names(socketserver.BaseRequestHandler):
    """Source: RFC 1035, section 4.1."""

    def handle(self):
        query, server = self.request
        question = query[12:query.index(0, 12) + 5]
        is_address = question.endswith(b"\0\1\0\1")
        answer = struct.pack("!HHHIH", 0xC00C, 1, 1, 0, 4) + socket.inet_aton(ADDRESS) if is_address else b""
        server.sendto(query[:2] + struct.pack("!5H", 0x8180, 1, is_address, 0, 0) + question + answer,
                      self.client_address)


if "--dns" in sys.argv:
    threading.Thread(target=socketserver.UDPServer((ADDRESS, 53), Names).serve_forever, daemon=True).start()
threading.Thread(target=socketserver.ThreadingTCPServer((ADDRESS, 2525), Mail).serve_forever, daemon=True).start()
http.server.ThreadingHTTPServer((ADDRESS, 8025), Webhook).serve_forever()
