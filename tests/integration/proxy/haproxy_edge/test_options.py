"""Tests of the proxy `options`: limits, listeners, credentials, raw lines and supplied certificates."""
import base64
import http.client
import socket
import ssl
import struct
import time

import pytest

from client import PROXY, get, until
from files import certificate, certificates, deliver, run
from proxy import Proxy
from proxy_backends import Marathon, Server, named

HTTP, HTTPS, STATS = 18000, 18443, 8404
BALANCER, TRUSTED, OUTSIDER = "192.168.7.2", "192.168.7.3", "192.168.7.4"
LOGIN = 'herd:pa"ss \\$%word'


class ProtectedMarathon(Marathon):
    """Requires a password on every path. Source: Marathon 90619da7, api/HttpModule.scala, `setPathSpec("/*")`."""

    login = LOGIN

    def answer(self, handler):
        if handler.headers["Authorization"] == "Basic " + base64.b64encode(self.login.encode()).decode():
            super().answer(handler)
        else:
            handler.reply(401)


@pytest.fixture(scope="module")
def marathon():
    marathon = ProtectedMarathon("127.0.2.1", 18080)
    marathon.app("/shop", 1, checks=0)
    marathon.tasks = [Marathon.task("/shop", "cow1", [1, 18201], alive=None)]
    Server("127.0.3.1", 18201, named("first"))
    Server("127.0.3.1", 18202, named("second"))
    return marathon


@pytest.fixture(scope="module", autouse=True)
def proxy(work, marathon):
    for address in (BALANCER, TRUSTED, OUTSIDER):
        run("ip", "addr", "add", address, "dev", "lo")
    deliver("supplied", certificate("*.example.com"))
    deliver("login", LOGIN + "\n")
    deliver("tokens", "origin s3cret\n")
    proxy = Proxy("options", work)
    proxy.start()
    return proxy


def connect(source=PROXY, preamble=b"", port=HTTP, address=PROXY):
    connection = socket.create_connection((address, port), timeout=10, source_address=(source, 0))
    connection.sendall(preamble)
    return connection


def secure(connection):
    context = ssl.create_default_context()
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    return context.wrap_socket(connection)


def status(connection, host="www.example.com", path="/"):
    """Sends a request on an open connection. Returns None if the proxy closes it instead of responding."""
    try:
        connection.sendall(f"GET {path} HTTP/1.1\r\nHost: {host}\r\n\r\n".encode())
        response = http.client.HTTPResponse(connection)
        response.begin()
        response.read()
        return response.status
    except ConnectionError:
        return None


def version_1(client):
    return f"PROXY TCP4 {client} {PROXY} 4000 80\r\n".encode()


def version_2(client):
    return b"\r\n\r\n\0\r\nQUIT\n\x21\x11" + struct.pack("!H4s4sHH", 12, socket.inet_aton(client),
                                                         socket.inet_aton(PROXY), 4000, 80)


def last_header(origin, name):
    return origin.seen[-1][2].get(name)


def test_configuration_has_no_warnings(proxy):
    code, output = proxy.command("check")
    assert code == 0 and "WARNING" not in output, output


def test_header_size_is_limited():
    for size, expected in ((32000, 200), (33000, 431), (80000, 400)):
        found = get("www.example.com", port=HTTP, headers={"Cookie": "x" * size}).status
        assert found == expected, f"{size} bytes of headers: {found}"


def test_proxy_protocol_supplies_the_address(origin):
    for header in (version_1, version_2):
        for connection in (connect(BALANCER, header("203.0.113.9")),
                           secure(connect(BALANCER, header("203.0.113.9"), HTTPS))):
            assert status(connection, "inside.example.com") == 200, "allow_from did not see the client's address"
            assert last_header(origin, "x-forwarded-for") == "203.0.113.9", origin.seen[-1]
            connection.close()
    assert status(connect(BALANCER, version_1("198.51.100.1")), "inside.example.com") == 403, \
        "another client was allowed"
    assert status(connect(BALANCER)) is None, "a load balancer was accepted without the header"
    assert status(connect(OUTSIDER, version_1("203.0.113.9")), "inside.example.com") == 400, \
        "an outsider chose its address"


def test_client_connections_are_limited():
    def accepted(count, *arguments):
        held = []
        try:
            while len(held) < count and status(connection := connect(*arguments)) == 200:
                held.append(connection)
        except ConnectionError:
            pass
        return held

    held = accepted(8, OUTSIDER)
    assert len(held) == 5, f"{len(held)} direct connections"
    relayed = accepted(8, BALANCER, version_1("198.51.100.2"))
    assert len(relayed) == 5, f"{len(relayed)} relayed connections"
    assert accepted(1, BALANCER, version_1("198.51.100.3")), "the clients of a load balancer share a limit"
    assert len(accepted(8, TRUSTED)) == 8, "a trusted proxy was limited"
    held.pop().close()
    until(5, "a closed connection frees its place", lambda: accepted(1, OUTSIDER))


def test_ipv6_clients_keep_their_address(origin):
    for connection in (connect("::1", address="::1"), secure(connect("::1", port=HTTPS, address="::1"))):
        assert status(connection) == 200 and last_header(origin, "x-forwarded-for") == "::1", origin.seen[-1]
        assert status(connection, "inside.example.com") == 403, "allow_from admitted an IPv6 client"
    assert status(connect()) == 200 and last_header(origin, "x-forwarded-for") == PROXY, origin.seen[-1]


def test_statistics_are_restricted():
    page, metrics = get("any", port=STATS), get("any", "/metrics", port=STATS)
    assert "Statistics Report" in page.body and "www.example.com" in page.body, page.body
    assert 'haproxy_backend_http_responses_total{proxy="www.example.com",code="2xx"}' in metrics.body, \
        metrics.body[:500]
    assert 'name="action"' not in page.body, "the page can change servers"
    for arguments in ({"source": OUTSIDER}, {"source": "::1", "address": "::1"}):
        try:
            assert status(connect(port=STATS, **arguments)) is None, f"{arguments} reached the statistics"
        except ConnectionError:
            pass
    assert get("www.example.com", "/metrics", port=HTTP).body == "origin", "the public port serves the metrics"


def test_marathon_receives_the_credentials(proxy, marathon):
    def is_up():
        return get("marathon.example.com", port=HTTP).status == 401  # the proxy does not log clients in

    until(10, "the task is discovered", lambda: get("shop.example.com", port=HTTP).body == "first")
    assert is_up(), "Marathon fails its health check"
    marathon.login = "herd:rotated"
    marathon.tasks[0]["ports"][1] = 18202
    time.sleep(1)  # five health checks
    assert is_up(), "a rotation of the password fails the health check"
    assert proxy.command("login", stdin=marathon.login)[0] == 0, "the password was not accepted"
    until(10, "the new password is used before the reload", lambda: get("shop.example.com", port=HTTP).body == "second")
    marathon.tasks[0]["ports"][1] = 18201
    marathon.login = "herd:rotated again"
    deliver("login", "no colon")
    assert proxy.command("check")[0] == 1, "a malformed secret passed validation"
    deliver("login", marathon.login)
    assert proxy.reload() == 0, "the reload failed"
    until(10, "the new password is used", lambda: is_up() and get("shop.example.com", port=HTTP).body == "first")
    assert "rotated" not in proxy.log.read_text(), "the password was logged"


def test_raw_lines_take_effect(origin):
    many = get("www.example.com", port=HTTP,
               headers={f"X-{n}": "1" for n in range(90)} | {f"Forwarded-{n}": "1" for n in range(60)})
    assert many.status == 200, f"global: {many.status}"
    assert last_header(origin, "x-frontend") == "http", f"frontend: {origin.seen[-1]}"
    assert get("down.example.com", port=HTTP).body == "Back soon", "defaults"
    before = len(origin.seen)
    for _ in range(3):
        assert get("cached.example.com", port=HTTP).body == "origin", "route"
    assert len(origin.seen) == before + 1, "the cache of `sections` is not used"
    assert last_header(origin, "x-api-key") == "s3cret", f"secrets: {origin.seen[-1]}"
    assert status(connect(BALANCER, version_1("203.0.113.9")), "inside.example.com", "/raw") == 204, "route"
    assert status(connect(), "inside.example.com", "/raw") == 403, "a raw line ran before the access rules"


def test_an_invalid_raw_line_is_rejected(proxy):
    text = proxy.file.read_text()
    proxy.file.write_text(text.replace("tune.http.maxhdr", "tune.http.maxheaders"))
    code, output = proxy.command("check")
    proxy.file.write_text(text)
    assert code == 1 and "tune.http.maxheaders" in output, output


def test_supplied_certificates_are_checked(proxy):
    assert certificates(proxy, "report") == []
    others = [f"{name}.example.com" for name in ("WWW", "down", "inside", "cached", "marathon")]
    deliver("supplied", certificate(*others, "*.com", "*.shop.example.com", expired=True))
    found = certificates(proxy, "report")
    assert len(found) == 2 and found[0].startswith("certificate supplied expired on 2"), found
    assert found[1] == "no certificate covers shop.example.com", found
    proxy.stop()
