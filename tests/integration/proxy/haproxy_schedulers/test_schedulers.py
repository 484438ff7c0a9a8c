"""Tests a route to the tasks of Nomad and the nodes of Kubernetes. Each test continues from the last one."""
import json
import shutil
import ssl
import subprocess
from collections import Counter
from contextlib import contextmanager
from pathlib import Path

import pytest

from client import Load, get, servers, status, until
from proxy import Proxy, install_scripts
from proxy_backends import Server

SHOP = "shop.example.com"
PATIENCE = 60


class Task(Server):
    """Responds with its name. Unless it is ready, it accepts connections but answers with 503."""

    def __init__(self, name, address, port, ready=True):
        self.name, self.ready = name, ready
        super().__init__(address, port, lambda handler: handler.reply(200 if self.ready else 503, name))

    def count(self, path):
        return sum(seen == path for _, seen, _ in self.seen)


class Nomad:
    """Lists `tasks` for every service, or responds with `error`. Source: Nomad 1.11, the Services API."""

    def __init__(self, work):
        self.tasks, self.error = [], None
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(work / "authority")
        context.load_verify_locations(work / "reader")
        context.verify_mode = ssl.CERT_REQUIRED
        self.server = Server("127.0.2.2", 4646, self.answer, context)  # the first server is down

    def answer(self, handler):
        handler.reply(*self.error or (200, json.dumps([
            {"ServiceName": handler.path.removeprefix("/v1/service/"), "AllocID": task.name,
             "Address": task.server_address[0], "Port": task.server_address[1]} for task in self.tasks])))

    def await_polls(self):
        """Returns once the refresher has acted on the current response."""
        count = len(self.server.seen)
        until(PATIENCE, "three polls", lambda: len(self.server.seen) >= count + 3)


def certificate(work, name, subject):
    subprocess.run(
        ["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj",
         f"/CN={subject}", "-addext", f"subjectAltName=DNS:{subject}", "-keyout", work / "key",
         "-out", work / "crt"], check=True, capture_output=True)
    (work / name).write_text((work / "crt").read_text() + (work / "key").read_text())
    (work / name).chmod(0o600)
    return work / name


class Edge(Proxy):
    """The proxy, which can load each generated directory of haproxy_schedulers.sh."""

    def serves(self, *tasks):
        states = status(self.run)
        found = [address for key, address in servers(self.run).items()
                 if key[0] == SHOP and states[key].startswith("UP")]
        return sorted(found) == sorted("%s:%d" % task.server_address for task in tasks)

    def switch_to(self, tree):
        for file in self.config.iterdir():
            if not (self.work / tree / "haproxy" / file.name).exists():
                file.unlink()
        shutil.copytree(self.work / tree / "haproxy", self.config, dirs_exist_ok=True)
        assert self.reload() == 0, f"the reload of {tree} failed"

    def before_reload(self, tree):
        """Runs the check with which `herdc deploy` precedes a reload, and returns its exit status and output."""
        result = subprocess.run(["bash", "-euo", "pipefail", "-c", f"""
            source {self.work}/tree/runtime/import.sh
            import proxy/health
            find_main_process() {{ REPLY=/proc/$$; }}
            socket_directory={self.run.relative_to("/")}
            require_new_servers edge {self.work}/{tree}/haproxy/edge.routes"""],
                                check=False, capture_output=True, text=True)
        return result.returncode, result.stdout + result.stderr


@pytest.fixture(scope="module")
def secrets(work):
    return {"authority": certificate(work, "authority", "server.global.nomad"),
            "reader": certificate(work, "reader", "cli.global.nomad")}


@pytest.fixture(scope="module")
def nomad(work, secrets):
    return Nomad(work)


@pytest.fixture(scope="module")
def tasks():
    return [Task(f"task {n}", "127.0.3.1", 18200 + n) for n in (1, 2, 3)]


@pytest.fixture(scope="module")
def nodes():
    return [Task(f"node {n}", f"127.0.4.{n}", 30080) for n in (1, 2, 3)]


@pytest.fixture(scope="module")
def edge(work, secrets, nomad, nodes):
    install_scripts(work)
    Path("/run/secrets").mkdir(exist_ok=True)
    edge = Edge("edge", work, secrets)
    edge.start()
    return edge


def answers(count=12):
    return Counter(get(SHOP).body for _ in range(count))


@contextmanager
def no_failed_request():
    load = Load(SHOP)
    try:
        until(PATIENCE, "the first requests", lambda: load.good > 0)
        yield
    finally:
        good, bad = load.stop()
    assert not bad, f"{len(bad)} of {good + len(bad)} requests failed: {bad[:5]}"


def test_a_task_gets_requests_only_after_its_check(edge, nomad, tasks):
    one, two, _ = tasks
    nomad.tasks = [one]
    until(PATIENCE, "the first task", lambda: edge.serves(one))
    two.ready = False
    with no_failed_request():
        nomad.tasks = [one, two]
        until(PATIENCE, "two checks", lambda: two.count("/ready") >= 2)
        assert two.count("/") == 0, "a task that fails its check received requests"
        two.ready = True
        until(PATIENCE, "both tasks", lambda: edge.serves(one, two))


def test_old_tasks_serve_until_a_new_one_is_ready(edge, nomad, tasks):
    _, _, three = tasks
    three.ready = False
    with no_failed_request():
        nomad.tasks = [three]
        until(PATIENCE, "two checks", lambda: three.count("/ready") >= 2)
        three.ready = True
        until(PATIENCE, "only the new task", lambda: edge.serves(three))


def test_errors_of_nomad_change_nothing(edge, nomad, tasks):
    one, two, three = tasks
    for nomad.error in (500, "No cluster leader"), (403, "Permission denied"), (200, ""), (200, "null"), (200, "[{"):
        nomad.await_polls()
        assert edge.serves(three), f"after {nomad.error}: {status(edge.run)}"
    nomad.error = None
    nomad.tasks = []
    until(PATIENCE, "no task", edge.serves)
    nomad.tasks = [one, two]
    until(PATIENCE, "both tasks", lambda: edge.serves(one, two))


def test_a_route_moves_between_the_schedulers(edge):
    with no_failed_request():
        for tree in ("kubernetes", "tree", "both", "only-kubernetes", "only-nomad", "kubernetes", "only-nomad",
                     "kubernetes"):
            edge.switch_to(tree)
            assert edge.command("handover", str(PATIENCE))[0] == 0, f"the handover to {tree} did not finish"
            expected = {"node"} if "kubernetes" in tree else {"node", "task"} if tree == "both" else {"task"}
            found = {body.split()[0] for body in answers(24)}
            assert found == expected, f"{tree}: responses came from {found}"


def test_the_nodes_serve_while_nomad_is_unreachable(edge, nomad, nodes, tasks):
    one, two, _ = tasks
    nomad.error = (403, "Permission denied")
    with no_failed_request():
        edge.switch_to("tree")
        code, output = edge.command("handover", "0")
        assert code == 1 and SHOP in output, f"handover: {code} {output}"
        assert edge.serves(*nodes), status(edge.run)
        nomad.error = None
        assert edge.command("handover", str(PATIENCE))[0] == 0, "the handover did not finish"
        until(PATIENCE, "only the tasks", lambda: edge.serves(one, two))


def test_a_deployment_refuses_only_to_depend_on_unreachable_nodes(edge, nodes):
    for node in nodes[1:]:
        node.close()
    assert edge.before_reload("kubernetes") == (0, ""), "one node is not enough"
    nodes[0].close()
    for tree in "tree", "both", "weighted", "only-nomad":
        assert edge.before_reload(tree) == (0, ""), f"{tree} keeps the tasks, but was refused"
    for tree in "kubernetes", "only-kubernetes":
        code, output = edge.before_reload(tree)
        assert code == 3 and SHOP in output and "127.0.4.3:30080" in output, f"{tree}: {code} {output}"


def test_a_move_to_failing_nodes_does_not_finish(edge, nodes):
    edge.switch_to("kubernetes")
    code, output = edge.command("handover", "0")
    assert code == 1 and SHOP in output, f"handover: {code} {output}"
    nodes[:] = [Task(node.name, *node.server_address) for node in nodes]
    assert edge.command("handover", str(PATIENCE))[0] == 0, "the handover did not finish"


def test_weights_apply_to_schedulers_and_not_to_servers(edge, nodes, tasks):
    one, two, _ = tasks
    for tree, share in ("both", 60), ("weighted", 90):
        edge.switch_to(tree)
        until(PATIENCE, "all servers", lambda: edge.serves(one, two, *nodes))
        found = answers(120)
        assert abs(found["task 1"] + found["task 2"] - share) <= 4, f"{tree}: {found}"


def test_connections_to_nodes_are_not_reused(edge, nodes):
    edge.switch_to("kubernetes")
    answers()
    assert all(headers.get("connection") == "close" for node in nodes for _, _, headers in node.seen[-2:]), \
        nodes[0].seen[-2:]
    assert not list(edge.run.glob("secret.*")), "the copies of Nomad's secrets remain"
