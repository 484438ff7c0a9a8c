"""The test of the proxy `names`, whose servers have DNS names. A real BIND is the host's resolver."""
import contextlib
import signal
import socket
import socketserver
import ssl
import subprocess
import threading
import time
from pathlib import Path

from client import Load, get, status, until
from host import configure_resolver
from proxy_backends import Server

ZONE = Path("/run/names/example.net")
CONFIG = f"""
options {{ directory "{ZONE.parent}"; pid-file none; session-keyfile none; recursion no;
           listen-on port 5353 {{ 127.0.0.1; }}; listen-on-v6 {{ none; }}; }};
controls {{ }};
zone "example.net" {{ type primary; file "{ZONE}"; }};
"""


class Delay(socketserver.BaseRequestHandler):
    """Forwards a query to BIND. On loopback, the answer would otherwise arrive before any request that needs it."""

    def handle(self):
        query, listener = self.request
        time.sleep(0.3)
        with socket.socket(type=socket.SOCK_DGRAM) as upstream, contextlib.suppress(TimeoutError):
            upstream.settimeout(1)
            upstream.sendto(query, ("127.0.0.1", 5353))
            listener.sendto(upstream.recv(8192), self.client_address)


class Resolver:
    def __init__(self):
        ZONE.parent.mkdir()
        (ZONE.parent / "named.conf").write_text(CONFIG)
        self.process = None
        self.relay = socketserver.ThreadingUDPServer(("127.0.0.1", 53), Delay)
        threading.Thread(target=self.relay.serve_forever, daemon=True).start()

    def serve(self, **records):
        """Restarts BIND with an A record for each keyword."""
        self.stop()
        ZONE.write_text("$TTL 1\n@ SOA ns admin 1 60 60 60 1\n@ NS ns\nns A 127.0.0.1\n"
                        + "".join(f"{name} A {address}\n" for name, address in records.items()))
        self.process = subprocess.Popen(["named", "-f", "-n", "1", "-c", ZONE.parent / "named.conf"])
        until(10, "BIND answers", lambda: subprocess.run(["timeout", "1", "getent", "ahostsv4", "ns.example.net"],
                                                         capture_output=True).returncode == 0)

    def stop(self):
        if self.process:
            self.process.kill()
            self.process.wait()

    def close(self):
        self.stop()
        self.relay.shutdown()
        self.relay.server_close()


def start_servers():
    """Each server responds with its address. Returns the list that receives the SNI names."""
    names = []
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain("/run/secrets/external")  # for api.example.net only
    context.sni_callback = lambda _, name, __: names.append(name)
    for address in "127.0.5.1", "127.0.5.2":
        for port, tls in (18000, None), (18443, context):
            Server(address, port, lambda handler: handler.reply(200, handler.server.server_address[0]), tls)
    return names


def answer(route):
    response = get(route + ".example.com", "/", 80)
    return response.body if response.status == 200 else response.status


def await_answers(address):
    until(10, f"the routes lead to {address}", lambda: answer("plain") == answer("tls") == address)


def without_failures(what, action):
    load = Load("plain.example.com", 80)
    action()
    good, bad = load.stop()
    assert good and not bad, f"{what}: {good} requests succeeded, and these failed: {bad[:5]}"


def test_names(start_proxy, request):
    proxy = start_proxy("names")  # without a DNS server
    resolver, sni_names = Resolver(), start_servers()
    request.addfinalizer(resolver.close)
    assert answer("plain") == 503, "a name without an address has a server"
    proxy.stop()
    for unusable in "", "nameserver 192.0.2.53\n":  # as in a container without a network
        configure_resolver(unusable)
        assert proxy.command("check")[0] == 0, f"the configuration is invalid with the resolver {unusable!r}"
        proxy.start()
        proxy.stop()
    configure_resolver()
    resolver.serve()
    proxy.start()
    assert answer("plain") == 503, "a name that does not exist has a server"

    resolver.serve(api="127.0.5.1", other="127.0.5.1")
    await_answers("127.0.5.1")
    until(10, "the wrong certificate is refused", lambda: "DOWN" in status(proxy.run)[
        "wrong.example.com", "other.example.net:18443"])
    assert answer("wrong") == 503, "a server with the certificate of another name receives requests"
    assert set(sni_names) == {"api.example.net", "other.example.net"}, f"the SNI names are {set(sni_names)}"

    def move():
        resolver.serve(api="127.0.5.2")
        await_answers("127.0.5.2")
    without_failures("a changed record", move)

    def switch_to_new_name():
        for file in proxy.file, proxy.file.with_suffix(".routes"):
            file.write_text(file.read_text().replace("api.example.net:18000", "next.example.net:18000"))
        assert proxy.reload() == 0, "the reload failed"
        assert answer("plain") == "127.0.5.1", "the new name is not used"
    resolver.serve(api="127.0.5.2", next="127.0.5.1")
    without_failures("a reload with a new name", switch_to_new_name)

    def outlast_resolver():
        resolver.process.send_signal(signal.SIGSTOP)
        assert proxy.reload() == 0, "the reload failed"
        time.sleep(35)  # HAProxy's default is to keep an address for 30 seconds
    without_failures("a DNS server that does not answer", outlast_resolver)

    resolver.serve(api="127.0.5.1")
    until(20, "a name that was removed has no server", lambda: answer("plain") == 503)
    assert answer("tls") == "127.0.5.1", "the proxy no longer follows a name after the outage"
