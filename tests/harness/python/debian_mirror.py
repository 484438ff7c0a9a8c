"""Gives a test network access to Debian's mirror, and to nothing else:  debian_mirror.py NETNS ADDRESS [NAME=ADDRESS…]

Listens on ADDRESS in the network namespace NETNS. Its name server resolves deb.debian.org to ADDRESS, and each NAME.
Its web server forwards requests through the real host's network.
"""
import ctypes
import http.server
import os
import shutil
import socket
import sys
import threading
import urllib.error
import urllib.request

namespace, address, *pairs = sys.argv[1:]
addresses = dict(pair.split("=") for pair in [f"deb.debian.org={address}", *pairs])


def enter(descriptor):
    if ctypes.CDLL(None, use_errno=True).setns(descriptor, 0) != 0:
        raise OSError(ctypes.get_errno(), "setns")


def question_for(name):
    return b"".join(bytes([len(label)]) + label for label in name.encode().split(b".")) + b"\0\0\1\0\1"


def answer_queries(server):
    """Source of the message format: RFC 1035, section 4.1."""
    while True:
        query, client = server.recvfrom(512)
        question = query[12:query.index(0, 12) + 5]
        found = [known for name, known in addresses.items() if question.lower() == question_for(name)]
        records = b"".join(b"\xc0\x0c\0\1\0\1\0\0\0\x3c\0\4" + socket.inet_aton(known) for known in found)
        server.sendto(query[:2] + b"\x81\x80\0\1\0" + bytes([len(found), 0, 0, 0, 0]) + question + records, client)


class Mirror(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        try:
            response = urllib.request.urlopen("http://deb.debian.org/" + self.path.lstrip("/"), timeout=60)
        except urllib.error.HTTPError as error:
            response = error
        self.send_response(response.status)
        if length := response.headers["Content-Length"]:
            self.send_header("Content-Length", length)
        self.end_headers()
        shutil.copyfileobj(response, self.wfile)


own = os.open("/proc/self/ns/net", os.O_RDONLY)
enter(os.open(namespace, os.O_RDONLY))
names = socket.socket(type=socket.SOCK_DGRAM)
names.bind((address, 53))
web = http.server.socketserver.ThreadingTCPServer((address, 80), Mirror)
enter(own)
threading.Thread(target=answer_queries, args=(names,), daemon=True).start()
web.serve_forever()
