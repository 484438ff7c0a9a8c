"""Only the leading master receives requests, and a new leader is found within the time that the configuration
states.
"""
import re
import time

from client import get, status, until, up

# The stated limits leave out the time that the checks themselves take, which grows with the load of the machine.
TOLERANCE = 1.5


def stated_bound(proxy, backend):
    text = proxy.file.read_text().split(f"backend {backend}\n")[1].split("\nbackend ")[0]
    return int(re.search(r"leader within (\d+)s", text)[1])


def elect(masters, number):
    masters.leader = number
    return time.monotonic()


def test_election(edge, plain, masters):
    """Tests both check styles: the default on `plain`, and the one from Factual's blog post on `edge`."""
    until(35, "the posted form has its leader", lambda: up(edge.run, "posted.example.com") == ["m1"])
    elected = elect(masters, 2)
    until(30, "the new leader gets requests", lambda: get("mesos.example.com").body == "master 2")
    serves = time.monotonic() - elected
    until(30, "no other master gets requests", lambda: up(plain.run, "mesos.example.com") == ["m2"])
    alone = time.monotonic() - elected
    until(60, "the posted form follows", lambda: up(edge.run, "posted.example.com") == ["m2"])
    posted = time.monotonic() - elected
    bound, posted_bound = stated_bound(plain, "mesos.example.com"), stated_bound(edge, "posted.example.com")
    print(f"       new leader: serves after {serves:.1f} s, alone after {alone:.1f} s (limit {bound} s); "
          f"posted form {posted:.1f} s (limit {posted_bound} s)")
    assert alone <= bound * TOLERANCE, f"alone after {alone:.1f} s, but the limit is {bound} s"
    assert posted <= posted_bound * TOLERANCE, f"posted form after {posted:.1f} s, but the limit is {posted_bound} s"
    assert bound == 10 and posted_bound == 30, f"limits {bound} and {posted_bound}"
    for _ in range(20):
        assert get("mesos.example.com").body == "master 2", "a request went to another master"


def test_leader_gone(plain, masters):
    """After the leader's host dies, requests get 503 until another master is elected."""
    masters.servers[1].close()
    until(12, "the dead leader is out", lambda: up(plain.run, "mesos.example.com") == [])
    assert get("mesos.example.com").status == 503, "a request succeeded without a leader"
    elected = elect(masters, 3)
    until(5, "the next leader", lambda: up(plain.run, "mesos.example.com") == ["m3"])
    took = time.monotonic() - elected
    assert took <= stated_bound(plain, "mesos.example.com"), f"the next leader was found after {took:.1f} s"
    assert get("mesos.example.com").body == "master 3", "the wrong master responds"


def test_reload_keeps_the_leader(plain):
    """Immediately after a reload, only the leader is up."""
    assert plain.reload() == 0, f"reload; {plain.log}"
    states = {server: state for (name, server), state in status(plain.run).items() if name == "mesos.example.com"}
    assert [server for server, state in states.items() if state.startswith("UP")] == ["m3"], states
