"""Prepares the virtual host of haproxy_routes.sh. The backends run throughout, and each test starts its own proxy."""
import json
import ssl
import subprocess
import time
from contextlib import ExitStack, closing
from pathlib import Path

import pytest

import grpc_echo
from client import status, until
from host import POSTGRES_PORT, configure_resolver
from proxy import Proxy, install_scripts
from proxy_backends import VERSION, Marathon, Server

# The last octets of the addresses of each app's tasks.
TASKS = {"nginx": [1], "apache": [2], "blue": [3, 4, 5], "green": [6]}


def echo(name):
    """Responds with the server's name and the request. `/go?URL` redirects, and `/wait?SECONDS` responds late."""
    def answer(handler):
        path, _, query = handler.path.partition("?")
        if path == "/go":
            return handler.reply(302, Location=query)
        if path == "/wait":
            time.sleep(float(query))
        # `handler.path` has lost any leading double slash.
        return handler.reply(200, json.dumps({"server": name, "address": handler.server.server_address[0],
                                              "path": handler.requestline.split()[1],
                                              "headers": {k.lower(): v for k, v in handler.headers.items()}}))
    return answer


def certificate(file, name):
    key = file.with_suffix(".key")
    subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes",
                    "-subj", f"/CN={name}", "-addext", f"subjectAltName=DNS:{name}", "-keyout", key, "-out", file],
                   check=True, capture_output=True)
    file.write_text(file.read_text() + key.read_text())
    key.unlink()


@pytest.fixture(scope="session", autouse=True)
def virtual_host(work):
    install_scripts(work)
    subprocess.run(["ip", "addr", "add", "10.89.0.1/24", "dev", "herd0"], check=True)
    configure_resolver()


@pytest.fixture(scope="session")
def secrets():
    secrets = Path("/run/secrets")
    secrets.mkdir(exist_ok=True)
    for file, name in (("certificate", "a.example.com"), ("second", "b.example.com"), ("authority", "web.internal"),
                       ("external", "api.example.net")):
        certificate(secrets / file, name)
    hashed = subprocess.check_output(["openssl", "passwd", "-6", "secret"], text=True)
    (secrets / "people").write_text("alice:" + hashed)
    return secrets


@pytest.fixture(scope="session")
def marathon(secrets):
    """The fake Marathon, whose tasks and the other backends are running."""
    marathon = Marathon("127.0.2.1", 18080)
    places = [(app, f"127.0.3.{n}") for app, numbers in TASKS.items() for n in numbers]
    for name, address in places + [("web", f"127.0.4.{n}") for n in (1, 2)]:
        Server(address, 18000, echo(name))
        Server(address, 18001, lambda handler: handler.reply(204))
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(secrets / "authority")
    for n in (1, 2):
        Server(f"127.0.4.{n}", 18443, echo("web"), context)
        grpc_echo.serve(f"127.0.4.{n}", secrets / "authority")
    marathon.apps = [{"id": f"/{app}", "version": VERSION, "portDefinitions": [{"name": "http"}, {"name": "admin"}]}
                     for app in TASKS]
    marathon.apps.append({"id": "/db", "version": VERSION, "portDefinitions": [{"name": "sql"}]})
    marathon.tasks = [Marathon.task(f"/{app}", address, [18000, 18001]) for app, address in places]
    marathon.tasks.append(Marathon.task("/db", "127.0.3.9", [POSTGRES_PORT]))
    return marathon


def has_tasks(proxy):
    """Returns whether each app of the proxy has all of its tasks in slots."""
    filled = {}
    for (backend, server), state in status(proxy.run).items():
        if ".task" in server:
            filled.setdefault((backend, server.partition(".")[0]), []).append(not state.startswith("MAINT"))
    return all(sum(slots) == len(TASKS.get(app, [0])) for (_, app), slots in filled.items())


@pytest.fixture
def start_proxy(work, marathon):
    """A function that validates and starts a proxy by name, and returns it once it has found its tasks."""
    def start(name):
        proxy = stack.enter_context(closing(Proxy(name, work)))
        code, output = proxy.command("check")
        assert code == 0 and "WARNING" not in output, f"haproxy -c: {output}"
        proxy.start()
        until(10, "the slots are filled", lambda: has_tasks(proxy))
        return proxy

    with ExitStack() as stack:
        yield start
