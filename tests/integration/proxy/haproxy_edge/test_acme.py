"""Tests of automatic certificates. The proxies `one` and `two` stand for two hosts of one proxy."""
import http.client
import json
import os
import socket
import ssl
import subprocess
import threading
import time
import urllib.request

import pytest

from client import PROXY, ask, get, until
from files import SECRETS, certificate, certificates, deliver, run
from proxy import Proxy

HTTP, HTTPS = {"one": 18001, "two": 18002}, {"one": 18444, "two": 18445}
CHALLENGE = "/.well-known/acme-challenge/"
DAY = 86400


class Authority:
    """Runs pebble. All names resolve to one address, which `point_at` forwards to a proxy like a virtual IP."""

    def __init__(self, work):
        self.work, self.pebble, self.forwarder = work, None, None
        self.log = work / "pebble.log"
        self.trust = ssl.create_default_context()  # the roots of all runs of pebble
        self.spawn("pebble-challtestsrv", "-defaultIPv4", "127.0.0.1", "-defaultIPv6", "", "-http01", "",
                   "-https01", "", "-tlsalpn01", "")

    def spawn(self, *words):
        environment = {**os.environ, "PEBBLE_VA_NOSLEEP": "1", "PEBBLE_WFE_NONCEREJECT": "0", "PEBBLE_AUTHZREUSE": "0"}
        with self.log.open("a") as log:
            return subprocess.Popen(words, env=environment, stdout=log, stderr=log)

    def start(self, lifetime):
        self.stop()
        own = str(SECRETS / "pebble")
        (self.work / "pebble.json").write_text(json.dumps({"pebble": {
            "listenAddress": "127.0.0.1:14000", "managementListenAddress": "127.0.0.1:15000", "certificate": own,
            "privateKey": own, "httpPort": 80, "tlsPort": 443, "certificateValidityPeriod": lifetime}}))
        self.pebble = self.spawn("pebble", "-config", str(self.work / "pebble.json"), "-dnsserver", "127.0.0.1:8053")

        def trust_root():
            root = urllib.request.urlopen("https://localhost:15000/roots/0",
                                          context=ssl.create_default_context(cafile=own))
            self.trust.load_verify_locations(cadata=root.read().decode())
            return True
        until(60, "pebble starts", trust_root)

    def stop(self):
        end(self.pebble)

    def point_at(self, name):
        end(self.forwarder)
        self.forwarder = self.spawn("socat", "TCP-LISTEN:80,fork,reuseaddr", f"TCP:{PROXY}:{HTTP[name]},bind=127.0.0.1")
        until(10, "the forwarder starts", lambda: socket.create_connection(("127.0.0.1", 80)))

    def issued(self):
        return self.log.read_text().count("Issued certificate serial")

    def connect(self, proxy, name):
        """Returns a connection whose certificate has been verified."""
        connection = http.client.HTTPConnection(name)
        connection.sock = self.trust.wrap_socket(socket.create_connection((PROXY, HTTPS[proxy.name]), 10),
                                                 server_hostname=name)
        return connection

    def serial(self, proxy, name):
        connection = self.connect(proxy, name)
        serial = connection.sock.getpeercert()["serialNumber"]
        assert fetch(connection) == b"origin", "the route does not respond"
        return serial


def end(process):
    if process:
        process.kill()
        process.wait()


def fetch(connection):
    connection.request("GET", "/")
    return connection.getresponse().read()


def worker(proxy):
    return next(line for line in ask("show info", proxy.run).splitlines() if line.startswith("Pid:"))


@pytest.fixture(scope="module", autouse=True)
def authority(work):
    deliver("supplied", certificate("*.example.com"))
    deliver("pebble", certificate("localhost"))
    deliver("account", run("openssl", "ecparam", "-name", "prime256v1", "-genkey"))
    authority = Authority(work)
    authority.start(lifetime=DAY)
    return authority


@pytest.fixture(scope="module")
def one(work):
    return Proxy("one", work)


@pytest.fixture(scope="module")
def two(work):
    return Proxy("two", work)


def test_the_account_key_is_validated(one):
    code, output = one.command("check")
    assert code == 0 and "WARNING" not in output, output
    key = (SECRETS / "account").read_text()
    deliver("account", run("openssl", "genpkey", "-algorithm", "ed25519"))
    code, output = one.command("check")
    assert code == 1 and "secret account is not" in output, output
    deliver("account", key)


def test_the_first_start_needs_no_certificate(one):
    one.start()  # nothing answers the challenges yet
    assert get("a.test", port=HTTPS["one"], tls="a.test").body == "origin", "HTTPS is not served"
    found = certificates(one, "report", "60")
    assert len(found) == 2 and found[0].startswith("a.test has no certificate yet; the order failed"), found
    assert "connection refused" in found[0], found


def test_a_restart_does_not_repeat_a_failed_order(one, authority):
    orders = authority.log.read_text().count("Added order")
    one.stop()
    one.start()
    time.sleep(3)
    assert authority.log.read_text().count("Added order") == orders == 2, "the failed orders were repeated at once"


def test_certificates_are_loaded_without_a_reload(one, authority):
    before = worker(one)
    authority.point_at("one")  # the server's address is not in `allow_from` of a.test
    certificates(one, "retry")
    for name in ("a.test", "b.test"):
        until(60, f"{name} has a certificate", lambda: authority.serial(one, name))
    assert worker(one) == before, "HAProxy was reloaded"
    assert certificates(one, "report") == []


def test_only_challenges_are_answered():
    assert get("b.test", CHALLENGE + "a-Z_9", HTTP["one"]).body.startswith("a-Z_9."), "a challenge is not answered"
    for path in (CHALLENGE + "<script>", CHALLENGE + "a/b", "/"):
        assert get("b.test", path, HTTP["one"]).status == 308, f"{path} is not redirected"
    assert get("c.test", CHALLENGE + "a", HTTP["one"]).status == 404, "the challenge of an unknown name is answered"


def test_another_host_answers_the_challenge(one, two, authority):
    two.start()
    assert certificates(two, "report", "60") == [], certificates(two, "report")
    until(10, "the certificate is loaded", lambda: authority.serial(two, "a.test") != authority.serial(one, "a.test"))
    assert authority.issued() == 3, "a name with a supplied certificate was ordered too"
    served = get("www.example.com", port=HTTPS["two"], tls="www.example.com").certificate
    assert ssl.DER_cert_to_PEM_cert(served) in (SECRETS / "supplied").read_text(), \
        "the supplied certificate is not served"


def test_certificates_outlast_reloads_restarts_and_outages(one, two, authority):
    serial = authority.serial(two, "a.test")
    one.stop()
    assert two.reload() == 0 and authority.serial(two, "a.test") == serial, "the reload lost the certificate"
    time.sleep(3)
    assert authority.issued() == 3, "the reload ordered a certificate"
    authority.stop()
    two.stop()
    two.start()
    assert authority.serial(two, "a.test") == serial, "the restart lost the certificate"
    two.stop()


def test_renewal_drops_no_connection(two, authority):
    for file in two.data.glob("acme/*/*.pem"):
        file.unlink()
    deliver("account", run("openssl", "genpkey", "-algorithm", "rsa"))  # PKCS #8, and the other kind of thumbprint
    authority.start(lifetime=36)
    authority.point_at("two")
    two.start()
    until(60, "the first certificate", lambda: authority.serial(two, "a.test"))
    before, first, held = worker(two), authority.serial(two, "a.test"), authority.connect(two, "a.test")
    serials, errors = {first}, []

    def load():
        try:
            while len(serials) < 2:
                serials.add(authority.serial(two, "a.test"))
                time.sleep(0.01)
        except Exception as error:  # including an expired certificate
            errors.append(error)
    thread = threading.Thread(target=load)
    thread.start()
    while thread.is_alive():
        assert fetch(held) == b"origin", "the held connection failed"
        thread.join(1)
    assert not errors and fetch(held) == b"origin" and worker(two) == before, errors


def test_a_failing_renewal_is_reported(two, authority):
    authority.stop()
    for state in ("expires on", "expired on"):
        until(60, f"the report says `{state}`", lambda: time.sleep(1) or any(
            line.startswith(f"the certificate for a.test {state}") and "the order failed" in line
            for line in certificates(two, "report")))
    assert get("a.test", port=HTTPS["two"], tls="a.test").body == "origin", "the proxy stopped serving"
    two.stop()
