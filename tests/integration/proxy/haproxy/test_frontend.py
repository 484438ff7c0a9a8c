"""The frontend of the proxy `guarded`: host validation, forwarding headers, threads and the connection limit."""
import contextlib
import socket
import ssl
import subprocess

import pytest

from client import PROXY, ask, get, until
from proxy_backends import Server

HTTP, HTTPS = 18002, 18444
SHOP, ADMIN = "shop.example.com", "admin.example.com"
OFFICE, CLOSED = "office.example.com", "closed.example.com"
TRUSTED, STRANGER = "192.168.7.2", "192.168.7.5"
UPGRADE = (f"GET / HTTP/1.1\r\nHost: {SHOP}\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n"
           "Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==")


def origin_answer(handler):
    """Accepts WebSockets and holds them, like a request for /hold, until the client closes the connection."""
    if handler.headers["Upgrade"] == "websocket":
        handler.wfile.write(b"HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n"
                            b"Sec-WebSocket-Accept: ICX+Yqv66kxgM0FcWaLWlFLwTAI=\r\n\r\n")
    elif handler.path == "/hold":
        handler.wfile.write(b"HTTP/1.1 200 OK\r\nContent-Length: 1\r\n\r\n")
    else:
        return handler.reply(200)
    handler.rfile.read()


@pytest.fixture(scope="module")
def origin(close_later):
    return close_later(Server("127.0.6.1", 18300, origin_answer))


@pytest.fixture(scope="module", autouse=True)
def guarded(start_proxy, origin):
    return start_proxy("guarded")


def send(head):
    """Sends a raw request head over TLS. Returns the status and the open connection."""
    context = ssl.create_default_context()
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    connection = context.wrap_socket(socket.create_connection((PROXY, HTTPS), timeout=5))
    connection.sendall(head.encode() + b"\r\n\r\n")
    return int(connection.recv(4096).split()[1]), connection


def status_of(head):
    status, connection = send(head)
    connection.close()
    return status


def status_over_http2(host):
    return int(subprocess.run(["curl", "-sk", "--noproxy", "*", "--http2", "-o", "/dev/null", "-w", "%{http_code}",
                               "-H", f"Host: {host}", f"https://{PROXY}:{HTTPS}/"], stdout=subprocess.PIPE).stdout)


def test_invalid_hosts(origin):
    origin.seen.clear()
    hosts = [f"{ADMIN}:80,{SHOP}", f"{ADMIN}, {SHOP}", f"{SHOP},", f",{SHOP}", f"{SHOP}:80,{ADMIN}",
             f"{SHOP}:80@{ADMIN}", f"{SHOP}:{ADMIN}", f"{SHOP}:80:80", f"{SHOP}:65536", f"{SHOP}:80/x",
             f"{SHOP}..", f".{SHOP}", f"{SHOP} {ADMIN}", f"{SHOP}\t{ADMIN}", f'"{SHOP}"', "shop%2eexample.com",
             "sh\u00f6p.example.com", "a" * 64 + ".com", "a." * 127 + "com", ""]
    heads = [f"GET / HTTP/1.1\r\nHost: {host}" for host in hosts] + [
        "GET / HTTP/1.0",
        f"GET / HTTP/1.1\r\nHost: {ADMIN}\r\nHost: {SHOP}",
        f"GET / HTTP/1.1\r\nHost: {SHOP}\r\nHost: {ADMIN}",
        f"GET / HTTP/1.1\r\nHost: {SHOP}\r\n {ADMIN}",
        f"GET https://{ADMIN}/ HTTP/1.1\r\nHost: {SHOP}",
        f"GET https://{SHOP}/ HTTP/1.1\r\nHost: {ADMIN}",
        f"GET {ADMIN}/ HTTP/1.1\r\nHost: {SHOP}",
        f"GET ftp://{SHOP}/ HTTP/1.1\r\nHost: {SHOP}",
        f"CONNECT {SHOP}:443 HTTP/1.1\r\nHost: {SHOP}:443"]
    wrong = {head: status for head in heads if (status := status_of(head)) != 400}
    assert not wrong, f"not rejected: {wrong}"
    assert status_over_http2(f"{ADMIN}:80,{SHOP}") in (0, 400), "not rejected over HTTP/2"
    assert status_of(f"GET / HTTP/1.1\r\nHost: {ADMIN.upper()}.:443") == 403, "`allow_from` was bypassed"
    assert not origin.seen, f"the server received {origin.seen}"


def test_server_sees_the_routed_host(origin):
    for line, host, expected in (
            ("GET /a?b", "SHOP.Example.com.", ("/a?b", SHOP)),
            ("GET /a/../%2e//b", f"{SHOP}.:65535", ("/a/../%2e//b", f"{SHOP}:65535")),
            ("GET https://SHOP.example.com./a?b", "SHOP.example.com.", ("/a?b", SHOP)),
            (f"GET HTTP://{ADMIN}@{SHOP}/a", SHOP, ("/a", SHOP)),
            (f"GET https://{SHOP}", SHOP, ("/", SHOP)),
            ("OPTIONS *", SHOP, ("*", SHOP))):
        status = status_of(f"{line} HTTP/1.1\r\nHost: {host}")
        assert status == 200, f"{line} for {host}: {status}"
        _, path, headers = origin.seen[-1]
        assert (path, headers["host"]) == expected, f"{line} for {host}: {origin.seen[-1]}"
    assert status_over_http2("SHOP.example.com.") == 200 and origin.seen[-1][2]["host"] == SHOP, origin.seen[-1]
    status = status_of(f"GET / HTTP/1.1\r\nHost: {SHOP}\r\nConnection: Upgrade\r\nUpgrade: x, H2c")
    assert status == 200 and "h2c" not in origin.seen[-1][2].get("upgrade", "").lower(), origin.seen[-1]


FORGED = dict.fromkeys(
    ("X-Forwarded-For", "X-Forwarded-Proto", "X-Forwarded-Host", "X-Forwarded-Port", "X-Forwarded-Prefix",
     "X-Forwarded-Ssl", "x_forwarded_for", "FORWARDED", "X-Real-IP", "X_Real_IP", "Client-IP", "True-Client-IP",
     "CF-Connecting-IP", "X-Original-Forwarded-For", "X-Original-URL", "X-Rewrite-URL", "X-Host"), "forged")


def test_untrusted_forwarding_headers(origin, masters):
    sent = {**FORGED, "X-Request-Id": "kept"}
    get(SHOP, port=HTTPS, source="192.168.7.5", tls=SHOP, headers=sent)
    get("mesos.example.com", "/forged", headers=sent)  # This proxy has no `trusted_proxies`.
    without_list = [headers for server in masters.servers for _, path, headers in server.seen if path == "/forged"]
    for headers, client, proto in ((origin.seen[-1][2], "192.168.7.5", "https"), (without_list[0], PROXY, "http")):
        assert "forged" not in str(headers) and headers["x-request-id"] == "kept", headers
        assert (headers["x-forwarded-for"], headers["x-forwarded-proto"]) == (client, proto), headers
    assert get(SHOP, port=HTTP, headers={"X-Forwarded-Proto": "https"}).status == 308, "the redirect was bypassed"


def test_trusted_forwarding_headers(origin):
    sent = {"X-Forwarded-For": "10.89.0.7", "X-Forwarded-Proto": "https", "X-Forwarded-Host": "www.example.com"}
    assert get(SHOP, port=HTTP, source=TRUSTED, headers=sent).status == 200, "a redirect loop behind a load balancer"
    headers = origin.seen[-1][2]
    assert [headers[name.lower()] for name in sent] == [f"10.89.0.7, {TRUSTED}", "https", "www.example.com"], headers
    assert get(SHOP, port=HTTP, source=TRUSTED).status == 308, "plain HTTP is not redirected"
    get(SHOP, port=HTTPS, source=TRUSTED, tls=SHOP)
    assert origin.seen[-1][2]["x-forwarded-proto"] == "https", origin.seen[-1]


def test_allow_from_behind_trusted_proxies():
    allowed, other, relay = "10.89.0.7", "198.51.100.1", "192.168.7.1"

    def answer(forwarded_for, source=TRUSTED, host=ADMIN):
        headers = {"X-Forwarded-For": forwarded_for} if forwarded_for else {}
        return get(host, port=HTTPS, tls=host, source=source, headers=headers).status

    for admitted in (allowed, f"{allowed}:4711", f"{other}, {allowed}", f"{allowed}, {relay}, {relay}"):
        assert answer(admitted) == 200, f"the client of {admitted!r} was refused"
    for refused in (other, f"{allowed}, {other}", f"{allowed}, unknown", f"{allowed}, {other}, {relay}", "2001:db8::1",
                    f"{other}, {relay}, {relay}, {relay}", "localhost"):
        assert answer(refused) == 403, f"the client of {refused!r} was admitted"
        assert answer(refused, host=OFFICE) == 403, f"the client of {refused!r} was taken for its load balancer"
    assert answer(allowed, source=PROXY) == 403, "a client has chosen its address"
    assert answer(None, host=OFFICE) == 200, "a request of the load balancer itself was refused"
    assert answer(allowed, host=CLOSED) == 200, "a maintainer behind the load balancer got the notice"
    assert answer(other, host=CLOSED) == 503, "another client was taken for a maintainer"


def test_idle_connections_of_one_client(guarded):
    """Without a limit, 84 connections that send nothing keep the proxy from accepting another one."""
    def hold(source, count):
        until(10, "no connections", lambda: "CurrConns: 0\n" in ask("show info", guarded.run))
        connections = []
        for _ in range(count):
            with contextlib.suppress(ConnectionResetError):
                connections.append(socket.create_connection((PROXY, HTTP), 5, (source, 0)))
        return connections

    def release(connections):
        for connection in connections:
            connection.close()

    held = hold(STRANGER, 100)
    assert get(SHOP, port=HTTPS, tls=SHOP, timeout=5).status == 200, "one client has stalled the proxy"
    until(5, "the client keeps 10", lambda: "CurrConns: 10\n" in ask("show info", guarded.run))
    release(held)
    for exempt in (PROXY, TRUSTED, "127.0.0.1"):
        held = hold(exempt, 15)
        until(5, f"{exempt} has no limit", lambda: "CurrConns: 15\n" in ask("show info", guarded.run))
        release(held)


def test_threads(guarded, start_proxy):
    for proxy, threads in ((guarded, 1), (start_proxy("threaded"), 3)):
        assert f"Nbthread: {threads}\n" in ask("show info", proxy.run), f"{proxy.name} does not have {threads} threads"


def test_connection_limit(guarded):
    """With `max_connections = 20`, 18 WebSockets leave room for two requests. More get a 503, which is logged."""
    def wait_for(count):
        until(10, f"{count} connections", lambda: f"CurrConns: {count}\n" in ask("show info", guarded.run))

    wait_for(0)
    held = [send(UPGRADE) for _ in range(18)]
    assert {status for status, _ in held} == {101}, f"WebSockets below the limit: {held}"
    status, refused = send(UPGRADE)
    assert status == 503, f"the 19th WebSocket: {status}"
    wait_for(18)  # The proxy closes a refused connection even if the client does not.
    held += [send(f"GET /hold HTTP/1.1\r\nHost: {SHOP}") for _ in range(2)]
    assert [status for status, _ in held[18:]] == [200, 200], "idle WebSockets block other requests"
    assert status_of(f"GET / HTTP/1.1\r\nHost: {SHOP}") == 503, "a request above the limit"
    until(5, "two log lines", lambda: guarded.log.read_text().count("limit:max_connections/") == 2)
    for _, connection in [*held, (503, refused)]:
        connection.close()
    until(10, "recovery", lambda: status_of(f"GET / HTTP/1.1\r\nHost: {SHOP}") == 200)
