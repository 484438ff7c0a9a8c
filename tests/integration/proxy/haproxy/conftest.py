"""The fakes and the proxies of cluster.herd. Each file gets new ones, and its tests continue from one another."""
import shutil
import subprocess
from contextlib import ExitStack, closing

import pytest

from client import until, up
from proxy import Proxy
from proxy_backends import Marathon, Masters, Server, named


def users(work):
    """Writes a user list in the format of htpasswd and mkpasswd."""
    def openssl(form):
        return subprocess.run(["openssl", "passwd", form, "open sesame"], stdout=subprocess.PIPE, text=True,
                              check=True).stdout.strip()

    lines = ["# people who may read the wiki", f"sha512:{openssl('-6')}", f"sha256:{openssl('-5')}",
             # Made by `htpasswd -nbB bcrypt 'open sesame'`.
             "bcrypt:$2y$05$cp6yvb.ZefwCgZARerrF8eiE8IswjeK6rKn4BLkb6hDQG92EV9he2"]
    file = work / "people"
    file.write_text("\n".join(lines) + "\n")
    return file


@pytest.fixture(scope="session", autouse=True)
def host(work):
    """Gives the virtual host the addresses of the clients, and the secrets."""
    for address in ("192.168.7.2/24", "192.168.7.5/24", "10.89.0.1/24"):
        subprocess.run(["ip", "addr", "add", address, "dev", "herd0"], check=True)
    for file in (work / "first.pem", work / "second.pem", users(work)):
        shutil.copy(file, f"/run/secrets/{file.stem}")


@pytest.fixture(scope="module")
def close_later():
    """A function that returns its argument, and closes it after the last test of the file."""
    with ExitStack() as stack:
        yield lambda resource: stack.enter_context(closing(resource))


@pytest.fixture(scope="module")
def masters(close_later):
    masters = Masters(15050)
    for server in masters.servers:
        close_later(server)
    return masters


@pytest.fixture(scope="module")
def marathons(close_later):
    marathons = [Marathon(f"127.0.2.{n}", 18080) for n in (1, 2)]
    for marathon in marathons:
        close_later(marathon.server)
    return marathons


@pytest.fixture(scope="module")
def wide(close_later):
    return [close_later(Server(f"127.0.4.{n}", 18090, named(f"wide {n}"))) for n in (1, 2, 3)]


@pytest.fixture(scope="module")
def wiki(close_later):
    return [close_later(Server(f"127.0.5.{n}", 18100, named(f"wiki {n}"))) for n in (1, 2)]


@pytest.fixture(scope="module")
def task_servers(close_later):
    """One task on each of three agents, and five more on the first."""
    for n in (1, 2, 3):
        close_later(Server(f"127.0.3.{n}", 18200, named(f"task {n}")))
    for port in range(18201, 18206):
        close_later(Server("127.0.3.1", port, named("task 1")))


@pytest.fixture(scope="module")
def start_proxy(work, close_later, masters, marathons, wide, wiki, task_servers):
    """A function that starts a proxy by name. Its backends are up by then."""
    def start(name):
        proxy = close_later(Proxy(name, work))
        proxy.start()
        return proxy
    return start


def await_leader(proxy):
    """Masters are down until their first check, so only the leader ever receives a request."""
    until(5, "the leader is up", lambda: up(proxy.run, "mesos.example.com") == ["m1"])
    return proxy


@pytest.fixture(scope="module", autouse=True)
def edge(start_proxy):
    return await_leader(start_proxy("edge"))


@pytest.fixture(scope="module", autouse=True)
def plain(start_proxy):
    return await_leader(start_proxy("plain"))
