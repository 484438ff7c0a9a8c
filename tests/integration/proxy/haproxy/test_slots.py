"""Tests an app's server slots: filled from Marathon, drained gracefully, and kept across reloads and Marathon
outages.
"""
import signal
import subprocess
import threading
import time
from pathlib import Path

from client import Load, ask, get, servers, status, until
from proxy import STOP_SECONDS
from proxy_backends import Marathon, is_holding, may_finish
from slots import APP, BACKEND, ONE, THREE, TWO, filled, serving, stay

FAILURES = Path(__file__).parents[4] / "runtime/proxy/failures.awk"


class Held:
    """A request whose response has begun. `finish` lets it end, and returns its body."""

    def __init__(self):
        self.result = None
        self.error = None

        def run():
            try:
                self.result = get(BACKEND, "/held", timeout=300)
            except Exception as error:  # any error means that the connection was lost
                self.error = error

        is_holding.clear()
        may_finish.clear()
        self.thread = threading.Thread(target=run, daemon=True)
        self.thread.start()
        until(10, "the held request reaches a task", is_holding.is_set)

    def finish(self):
        may_finish.set()
        self.thread.join()
        assert self.error is None, f"a held connection was closed: {self.error}"
        return self.result.body


def tasks(*rows):
    """Returns tasks for (host, alive) rows. The route uses the app's second port."""
    return [Marathon.task(APP, host, [1, 18200], alive) for host, alive in rows]


def set_tasks(marathons, *rows):
    for marathon in marathons:
        marathon.app(APP, len(rows))
        marathon.tasks = tasks(*rows) + [Marathon.task("/other", "cow4", [1, 18200], True)]


def test_filled(plain, marathons):
    set_tasks(marathons, ("cow1", True), ("127.0.3.2", True), ("cow3", False), ("cow4", None))
    until(10, "two tasks that are healthy", serving(plain, ONE, TWO))
    assert {get(BACKEND).body for _ in range(10)} == {"task 1", "task 2"}, "requests do not reach both tasks"


def test_strange_tasks(plain, marathons):
    """Tasks with an invalid host or port are ignored, and do not affect the valid ones."""
    hosts = ["127.0.3.3\n", "127.0.3.3 18200 ready\n" + BACKEND + " task 127.0.3.3",
             "127.0.3.3;disable frontend routes", "$(reboot)", "127.0.3.3/../x", "-x", "", None, 7, ["127.0.3.3"],
             "a" * 300, "caf\u00e9", "\x1b[31m"]
    ports = [[1, "18200"], [1, 70000], [1, -1], [1, 1.5], [1, [18200]], [1], [], None, "18200", [1, None]]
    listed = [Marathon.task(APP, host, [1, 18200], True) for host in hosts]
    listed += [Marathon.task(APP, "127.0.3.3", port, True) for port in ports]
    listed += [None, 7, "task", {"appId": APP}, *tasks(("cow1", True), ("cow2", True))]
    for marathon in marathons:
        marathon.app(APP, 2)
        marathon.tasks = listed
    until(10, "the two valid tasks", serving(plain, ONE, TWO))
    stay(plain, "strange tasks", ONE, TWO)


def test_held_connection(plain, marathons):
    """When a task disappears, its open request completes and new requests go to other tasks."""
    set_tasks(marathons, ("cow1", True))
    until(10, "one task", serving(plain, ONE))
    held = Held()
    set_tasks(marathons, ("cow2", True), ("cow3", True))
    until(10, "the others", serving(plain, TWO, THREE))
    slot = next(server for (name, server), address in servers(plain.run).items()
                if name == BACKEND and address == ONE)
    assert status(plain.run)[BACKEND, slot] == "DRAIN", status(plain.run)
    for _ in range(10):
        assert get(BACKEND).body in ("task 2", "task 3"), "a new request went to the draining task"
    assert held.finish() == "task 1task 1", "the held response is incomplete"
    until(5, "the slot is free", lambda: status(plain.run)[BACKEND, slot].startswith("MAINT"))


def failures(proxy):
    """Returns the dead routes and the failed servers that `herdc status` would report."""
    responses = ask("show servers state;show stat -1 4 -1", proxy.run)
    return subprocess.run(["awk", "-f", FAILURES], input=responses, text=True, capture_output=True,
                          check=True).stdout.split()


def test_held_connection_of_a_lost_task(plain, marathons):
    """A task that is gone is no failure, and cannot keep its route alive, although it still has a connection."""
    set_tasks(marathons, ("cow1", True))
    until(10, "one task", serving(plain, ONE))
    [slot] = filled(plain)
    held = Held()
    set_tasks(marathons, ("cow1", False))
    until(10, "a route without a server", lambda: BACKEND in failures(plain))

    set_tasks(marathons, ("cow1", True), ("cow2", True))
    until(10, "both tasks", serving(plain, ONE, TWO))
    ask(f"set server {BACKEND}/{slot} check-port 1", plain.run)
    until(10, "a failed server", lambda: f"{BACKEND}/{slot}" in failures(plain))
    set_tasks(marathons, ("cow2", True))
    until(10, "no failure", lambda: not {BACKEND, f"{BACKEND}/{slot}"} & set(failures(plain)))
    assert status(plain.run)[BACKEND, slot] == "DOWN", status(plain.run)
    ask(f"set server {BACKEND}/{slot} check-port 0", plain.run)
    held.finish()


def test_slot_used_again(plain, marathons):
    """No request fails while all tasks are replaced, and none reaches the previous task of a slot."""
    load = None
    for first, second in ((ONE, TWO), (TWO, THREE), (THREE, ONE)):
        set_tasks(marathons, (first.partition(":")[0], True))
        until(10, first, serving(plain, first))
        load = load or Load(BACKEND)
        set_tasks(marathons, (second.partition(":")[0], True))
        until(10, second, serving(plain, second))
        bodies = {get(BACKEND).body for _ in range(10)}
        assert bodies == {f"task {second[8]}"}, f"after {first} came {second}: {bodies}"
    good, bad = load.stop()
    assert not bad, f"{len(bad)} of {good} requests while tasks changed: {bad[:5]}"


def test_more_tasks_than_slots(plain, marathons):
    for marathon in marathons:
        marathon.app(APP, 6)
        marathon.tasks = [Marathon.task(APP, "cow1", [1, port], True) for port in range(18200, 18206)]
    until(10, "all slots", lambda: len(filled(plain)) == 4)
    until(5, "a log message about missing slots", lambda: "no free slot" in plain.log.read_text())


def test_marathon_away(plain, marathons):
    """Servers are unchanged if Marathon is down, returns invalid or empty data, or has no health results yet."""
    set_tasks(marathons, ("cow1", True), ("cow2", True))
    until(10, "two tasks", serving(plain, ONE, TWO))
    for raw in (b"<html>Bad gateway</html>", b"{}", b'{"apps": null, "tasks": 7}', b'{"apps": [', b"[]",
                b'{"apps": [], "tasks": []}'):
        for marathon in marathons:
            marathon.raw = raw
        stay(plain, f"Marathon answers {raw!r}", ONE, TWO)
    for marathon in marathons:
        marathon.raw, marathon.tasks = None, []
    stay(plain, "Marathon reports running tasks but lists none", ONE, TWO)
    set_tasks(marathons, ("cow1", None), ("cow2", None), ("cow3", None))
    stay(plain, "no health check has run yet", ONE, TWO)
    marathons[0].server.close()
    set_tasks(marathons, ("cow2", True), ("cow3", True))
    until(20, "a failover to the other Marathon", serving(plain, TWO, THREE))
    marathons[1].server.close()
    stay(plain, "both are down", TWO, THREE)


def test_reload_under_load(plain):
    """While Marathon is down, reloads lose no request or connection, and keep all servers."""
    held, load = Held(), Load(BACKEND)
    for round_number in range(3):
        with plain.file.open("a") as file:
            file.write(f"  # change {round_number}\n")
        assert plain.reload() == 0, f"reload {round_number}; {plain.log}"
        assert serving(plain, TWO, THREE)(), f"after reload {round_number}: {filled(plain)}"
        time.sleep(0.5)
    until(10, "enough requests", lambda: load.good > 50)
    good, bad = load.stop()
    assert not bad, f"{good} good requests, and {bad[:5]}"
    assert held.finish() in ("task 2task 2", "task 3task 3"), "the held response is incomplete"
    print(f"       {good} requests over three reloads")


def test_signals_during_a_reload(plain):
    """Bash 5.2 exits if a trap runs while it parses a command substitution."""
    deadline = time.monotonic() + 3
    while time.monotonic() < deadline:
        plain.process.send_signal(signal.SIGUSR2)
        time.sleep(0.0001)
    assert plain.process.poll() is None, plain.log.read_text()
    with plain.file.open("a") as file:
        file.write("  # after the signals\n")
    assert plain.reload() == 0, plain.log.read_text()
    until(10, "the servers", serving(plain, TWO, THREE))


def test_invalid_file(plain):
    """An invalid file changes nothing, even if it is retried, and the next valid one is loaded."""
    good = plain.file.read_text()
    plain.file.write_text(good + "bogus\n")
    code, output = plain.command("check")
    assert code != 0 and "bogus" in output, f"check: {code} {output}"
    for _ in range(2):
        assert plain.reload() != 0, "reloading an invalid file reported success"
    assert get(BACKEND).status == 200 and serving(plain, TWO, THREE)(), "the previous configuration is no longer served"
    plain.file.write_text(good)
    assert plain.reload() == 0, "the good file"


def test_restart(plain):
    """A restart while Marathon is down restores the saved servers."""
    took = plain.stop()
    assert took < STOP_SECONDS, f"stopping without connections took {took:.1f} s"
    plain.start()
    until(2, "the last tasks", serving(plain, TWO, THREE))
    assert get(BACKEND).status == 200, "requests fail after the restart"


def test_stop_lets_finish(plain):
    held = Held()
    threading.Timer(2, may_finish.set).start()
    plain.stop()
    assert held.finish()[:5] == "task ", "stopping closed a connection"


def test_stop_while_reloading(plain):
    for delay in (0, 0.02, 0.05, 0.1, 0.2, 0.4):
        plain.start()
        plain.process.send_signal(signal.SIGUSR2)
        time.sleep(delay)
        took = plain.stop()
        assert took < STOP_SECONDS, f"a stop {delay} s into a reload took {took:.1f} s"
