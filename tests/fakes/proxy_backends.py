"""Fake proxy backends: HTTP servers that act as Mesos masters, Marathon and tasks."""
import json
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

VERSION = "2024-06-01T00:00:00.000Z"


class Server(ThreadingHTTPServer):
    """An HTTP server. `answer(handler)` writes each response, and `seen` records each request's line and headers."""

    daemon_threads = True
    allow_reuse_address = True
    request_queue_size = 64

    def __init__(self, address, port, answer, tls=None):
        self.answer = answer
        self.seen = []
        super().__init__((address, port), Handler)
        if tls:
            self.socket = tls.wrap_socket(self.socket, server_side=True, do_handshake_on_connect=False)
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()

    def handle_error(self, *_):
        pass  # health checks may close their connections early

    def close(self):
        self.shutdown()
        self.server_close()


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def do_GET(self):
        headers = {name.lower(): ", ".join(self.headers.get_all(name)) for name in self.headers}
        self.server.seen.append((self.command, self.path, headers))
        self.server.answer(self)

    do_OPTIONS = do_GET

    def reply(self, status, body=b"", **headers):
        body = body if isinstance(body, bytes) else body.encode()
        self.send_response(status)
        for name, value in headers.items():
            self.send_header(name, value)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_):
        pass


def answer_as_master(handler, leader, is_leader, version=(1, 11)):
    """Answers a request for the state of a Mesos master. Returns False for any other path. `leader` is HOST:PORT.

    Source: apache/mesos, src/master/master.cpp for the routes, and src/master/http.cpp (readonly_handler.cpp at 1.8)
    for the responses. ClusterD abc0162 has the routes and responses of 1.11 (04bc7ee).
    """
    # /state was added in 0.25 (2dd7f7e). /state.json is there from 0.20 (f421ffd) to 1.7 (8419b87), not in 1.8
    # (acefa90).
    exists = {"/master/state": version >= (0, 25), "/master/state.json": version < (1, 8)}.get(handler.path)
    state = {"version": "%d.%d.0" % version}
    if exists is None:
        return False
    if not exists:
        handler.reply(404)
    elif is_leader:
        handler.reply(200, json.dumps({**state, "elected_time": 1.5}))
    elif version >= (1, 0):  # Followers redirect since 1.0 (c9b7058). In 0.28 (961edbd), they omit `elected_time`.
        handler.reply(307, Location=f"//{leader}{handler.path}")
    else:
        handler.reply(200, json.dumps(state))
    return True


class Masters:
    """Three Mesos masters of the release `version`."""

    def __init__(self, port):
        self.leader = 1
        self.version = (1, 11)
        self.servers = [Server(f"127.0.1.{n}", port, self.answers_of(n)) for n in (1, 2, 3)]

    def answers_of(self, number):
        def answer(handler):
            if not answer_as_master(handler, f"127.0.1.{self.leader}:5050", number == self.leader, self.version):
                handler.reply(200, f"master {number}")
        return answer


class Marathon:
    """Serves `apps`, `tasks` and `versions`, or the bytes in `raw` if that is set."""

    def __init__(self, address, port):
        self.apps, self.tasks = [], []
        self.versions = {}  # Earlier app definitions, by the path that AppVersionsResource serves them at.
        self.raw = None
        self.server = Server(address, port, self.answer)

    def answer(self, handler):
        if handler.path == "/ping":
            handler.reply(200, "pong\n")
        elif handler.path == "/v2/leader":
            handler.reply(200, '{"leader":"ops1:8080"}')
        elif self.raw is not None:
            handler.reply(200, self.raw)
        elif handler.path.partition("?")[0] == "/v2/apps":
            handler.reply(200, json.dumps({"apps": self.apps}))
        elif handler.path == "/v2/tasks":
            handler.reply(200, json.dumps({"tasks": self.tasks}))
        elif handler.path in self.versions:
            handler.reply(200, json.dumps(self.versions[handler.path]))
        else:
            handler.reply(404)

    def app(self, name, running, checks=1):
        self.apps = [{"id": name, "tasksRunning": running, "healthChecks": [{"protocol": "HTTP"}] * checks,
                      "version": VERSION, "portDefinitions": [{"name": "admin"}, {"name": "http"}]},
                     {"id": "/other", "tasksRunning": 1, "healthChecks": []}]

    @staticmethod
    def task(app, host, ports, alive=True, state="TASK_RUNNING"):
        results = [] if alive is None else [{"alive": alive}]
        return {"appId": app, "host": host, "ports": ports, "state": state, "healthCheckResults": results,
                "version": VERSION}


# A response to `/held` sets `is_holding` in the middle of its body, and continues once `may_finish` is set.
is_holding, may_finish = threading.Event(), threading.Event()


def named(text):
    """Returns a handler that responds with `text`, or twice with it for the path `/held`."""

    def answer(handler):
        if handler.path != "/held":
            handler.reply(200, text, Server=text)
            return
        handler.send_response(200)
        handler.send_header("Content-Length", str(2 * len(text)))
        handler.end_headers()
        handler.wfile.write(text.encode())
        handler.wfile.flush()
        is_holding.set()
        may_finish.wait()
        handler.wfile.write(text.encode())

    return answer
