"""Observes the server slots of the app in cluster.herd."""
import time

from client import servers, status

APP = "/retail/shop"
BACKEND = "shop.example.com"
ONE, TWO, THREE = (f"127.0.3.{n}:18200" for n in (1, 2, 3))


def filled(proxy):
    """Returns the addresses that receive requests, by slot."""
    states = status(proxy.run)
    return {server: address for (name, server), address in servers(proxy.run).items()
            if name == BACKEND and states[name, server].startswith(("UP", "no check"))}


def serving(proxy, *addresses):
    return lambda: sorted(filled(proxy).values()) == sorted(addresses)


def stay(proxy, what, *addresses):
    for _ in range(15):
        assert serving(proxy, *addresses)(), f"{what}: {filled(proxy)}"
        time.sleep(0.1)
