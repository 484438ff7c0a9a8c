"""An HTTP client for the proxy, and helpers that query HAProxy's admin socket."""
import http.client
import socket
import ssl
import threading
import time

PROXY = "10.88.0.1"


def until(seconds, what, probe):
    """Waits until `probe()` is true, and returns the elapsed time. `seconds` is enough on an idle machine."""
    seconds *= 3  # other tests and builds may run at the same time
    start = time.monotonic()
    while True:
        try:
            if probe():
                return time.monotonic() - start
        except OSError:
            pass
        assert time.monotonic() - start <= seconds, f"timed out after {seconds} s: {what}"
        time.sleep(0.05)


class Answer:
    def __init__(self, response, body):
        self.status = response.status
        self.headers = response.headers
        self.body = body.decode(errors="replace")


def get(host, path="/", port=18001, source=PROXY, headers=None, tls=None, timeout=15):
    """Sends one request for a virtual host on a new connection. `tls` is the SNI name."""
    connection = http.client.HTTPConnection(PROXY, port, timeout=timeout, source_address=(source, 0))
    connection.connect()
    if tls is not None:
        context = ssl.create_default_context()
        context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
        connection.sock = context.wrap_socket(connection.sock, server_hostname=tls)
        certificate = connection.sock.getpeercert(binary_form=True)
    connection.request("GET", path, headers={"Host": host, **(headers or {})})
    response = connection.getresponse()
    answer = Answer(response, response.read())
    answer.certificate = certificate if tls is not None else None
    connection.close()
    return answer


class Load:
    """Sends requests continuously. `stop` returns the number of successes and the list of failures."""

    def __init__(self, host, port=18001):
        self.good, self.bad, self.running = 0, [], True

        def run():
            while self.running:
                try:
                    answer = get(host, "/", port)
                    if answer.status == 200:
                        self.good += 1
                    else:
                        self.bad.append(answer.status)
                except Exception as error:
                    self.bad.append(repr(error))

        self.threads = [threading.Thread(target=run, daemon=True) for _ in range(4)]
        for thread in self.threads:
            thread.start()

    def stop(self):
        self.running = False
        for thread in self.threads:
            thread.join()
        return self.good, self.bad


def ask(command, run):
    with socket.socket(socket.AF_UNIX) as connection:
        connection.settimeout(5)
        connection.connect(f"{run}/admin.sock")
        connection.sendall(command.encode() + b"\n")
        text = b""
        while part := connection.recv(65536):
            text += part
    return text.decode()


def servers(run):
    """Returns {(backend, server): "address:port"} from the running process."""
    rows = [line.split() for line in ask("show servers state", run).splitlines()[2:] if line]
    return {(row[1], row[3]): f"{row[4]}:{row[18]}" for row in rows}


def status(run):
    """Returns {(backend, server): state}, without frontends and totals."""
    lines = ask("show stat", run).splitlines()
    names = lines[0].lstrip("# ").split(",")
    rows = [dict(zip(names, line.split(","))) for line in lines[1:] if line]
    return {(row["pxname"], row["svname"]): row["status"] for row in rows
            if row["svname"] not in ("FRONTEND", "BACKEND")}


def up(run, backend):
    """Returns the servers of the backend that receive requests."""
    return sorted(server for (name, server), state in status(run).items()
                  if name == backend and (state.startswith("UP") or state == "no check"))
