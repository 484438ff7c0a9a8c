#!/usr/bin/python3
"""A minimal ZooKeeper client, so that tests can check that a server stores and returns data.

  zookeeper_client.py HOST PORT srvr
  zookeeper_client.py HOST PORT create PATH TEXT
  zookeeper_client.py HOST PORT get PATH
"""
import socket
import struct
import sys

CREATE, GET, CHILDREN, SYNC, CLOSE = 1, 4, 8, 9, -11
NODE_EXISTS = -110
ALL_PERMISSIONS = 31


def text(value):
    data = value.encode()
    return struct.pack(">i", len(data)) + data


class ZooKeeperError(SystemExit):
    def __init__(self, error):
        super().__init__(f"zookeeper error {error}")
        self.error = error


class Session:
    def __init__(self, host, port, timeout=10):
        self.connection = socket.create_connection((host, port), timeout)
        self.transaction = 0
        # protocol version, last transaction seen, session timeout in ms, no session yet, an empty password, not
        # read-only
        self.send(struct.pack(">iqiq", 0, 0, 10000, 0) + text("\0" * 16) + b"\0")
        answer = self.receive()
        if struct.unpack(">i", answer[4:8])[0] <= 0:
            raise SystemExit("zookeeper refused the session")

    def send(self, data):
        self.connection.sendall(struct.pack(">i", len(data)) + data)

    def exactly(self, size):
        data = b""
        while len(data) < size:
            piece = self.connection.recv(size - len(data))
            if not piece:
                raise SystemExit("zookeeper closed the connection")
            data += piece
        return data

    def receive(self):
        return self.exactly(struct.unpack(">i", self.exactly(4))[0])

    def call(self, kind, body):
        self.transaction += 1
        self.send(struct.pack(">ii", self.transaction, kind) + body)
        answer = self.receive()
        error = struct.unpack(">iqi", answer[:16])[2]
        if error:
            raise ZooKeeperError(error)
        return answer[16:]

    def create(self, path, value):
        world = struct.pack(">ii", 1, ALL_PERMISSIONS) + text("world") + text("anyone")
        self.call(CREATE, text(path) + text(value) + world + struct.pack(">i", 0))

    def get(self, path):
        answer = self.call(GET, text(path) + b"\0")
        size = struct.unpack(">i", answer[:4])[0]
        return answer[4:4 + size].decode()

    def children(self, path):
        """Returns a node's children, after syncing this member with the leader."""
        self.call(SYNC, text(path))
        answer = self.call(CHILDREN, text(path) + b"\0")
        names, place = [], 4
        for _ in range(struct.unpack(">i", answer[:4])[0]):
            size = struct.unpack(">i", answer[place:place + 4])[0]
            names.append(answer[place + 4:place + 4 + size].decode())
            place += 4 + size
        return names

    def close(self):
        self.call(CLOSE, b"")
        self.connection.close()


def four_letters(host, port, word, timeout=10):
    with socket.create_connection((host, port), timeout) as connection:
        connection.sendall(word.encode())
        answer = b""
        while piece := connection.recv(4096):
            answer += piece
    return answer.decode()


def main(host, port, command, *arguments):
    if command == "srvr":
        answer = four_letters(host, int(port), command)
        print(answer, end="")
        return 0 if "Mode:" in answer else 1
    session = Session(host, int(port))
    if command == "create":
        session.create(*arguments)
    elif command == "get":
        print(session.get(*arguments))
    else:
        raise SystemExit(f"unknown command {command}")
    session.close()
    return 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
