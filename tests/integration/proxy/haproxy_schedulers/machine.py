"""Runs on the virtual host of haproxy_schedulers.sh. The tests run in order, and each continues from the last one.

  machine.py WORK
"""
import json
import shutil
import ssl
import subprocess
import sys
from collections import Counter
from contextlib import contextmanager
from pathlib import Path

from client import Load, check, get, servers, status, until
from proxy import Proxy
from proxy_backends import Server

WORK = Path(sys.argv[1])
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

    def __init__(self):
        self.tasks, self.error = [], None
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(WORK / "authority")
        context.load_verify_locations(WORK / "reader")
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


def certificate(name, subject):
    subprocess.run(
        ["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj",
         f"/CN={subject}", "-addext", f"subjectAltName=DNS:{subject}", "-keyout", WORK / "key",
         "-out", WORK / "crt"], check=True, capture_output=True)
    (WORK / name).write_text((WORK / "crt").read_text() + (WORK / "key").read_text())
    (WORK / name).chmod(0o600)
    return WORK / name


def serves(*tasks):
    states = status(edge.run)
    found = [address for key, address in servers(edge.run).items() if key[0] == SHOP and states[key].startswith("UP")]
    return sorted(found) == sorted("%s:%d" % task.server_address for task in tasks)


def reload(tree):
    for file in edge.config.iterdir():
        if not (WORK / tree / "haproxy" / file.name).exists():
            file.unlink()
    shutil.copytree(WORK / tree / "haproxy", edge.config, dirs_exist_ok=True)
    check(edge.reload() == 0, f"the reload of {tree} failed")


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
    check(not bad, f"{len(bad)} of {good + len(bad)} requests failed: {bad[:5]}")


def a_task_gets_requests_only_after_its_check():
    nomad.tasks = [one]
    until(PATIENCE, "the first task", lambda: serves(one))
    two.ready = False
    with no_failed_request():
        nomad.tasks = [one, two]
        until(PATIENCE, "two checks", lambda: two.count("/ready") >= 2)
        check(two.count("/") == 0, "a task that fails its check received requests")
        two.ready = True
        until(PATIENCE, "both tasks", lambda: serves(one, two))


def old_tasks_serve_until_a_new_one_is_ready():
    three.ready = False
    with no_failed_request():
        nomad.tasks = [three]
        until(PATIENCE, "two checks", lambda: three.count("/ready") >= 2)
        three.ready = True
        until(PATIENCE, "only the new task", lambda: serves(three))


def errors_of_nomad_change_nothing():
    for nomad.error in (500, "No cluster leader"), (403, "Permission denied"), (200, ""), (200, "null"), (200, "[{"):
        nomad.await_polls()
        check(serves(three), f"after {nomad.error}: {status(edge.run)}")
    nomad.error = None
    nomad.tasks = []
    until(PATIENCE, "no task", serves)
    nomad.tasks = [one, two]
    until(PATIENCE, "both tasks", lambda: serves(one, two))


def a_route_moves_between_the_schedulers():
    with no_failed_request():
        for tree in ("kubernetes", "tree", "both", "only-kubernetes", "only-nomad", "kubernetes", "only-nomad",
                     "kubernetes"):
            reload(tree)
            check(edge.command("handover", str(PATIENCE))[0] == 0, f"the handover to {tree} did not finish")
            expected = {"node"} if "kubernetes" in tree else {"node", "task"} if tree == "both" else {"task"}
            found = {body.split()[0] for body in answers(24)}
            check(found == expected, f"{tree}: responses came from {found}")


def the_nodes_serve_while_nomad_is_unreachable():
    nomad.error = (403, "Permission denied")
    with no_failed_request():
        reload("tree")
        code, output = edge.command("handover", "0")
        check(code == 1 and SHOP in output, f"handover: {code} {output}")
        check(serves(*nodes), f"{status(edge.run)}")
        nomad.error = None
        check(edge.command("handover", str(PATIENCE))[0] == 0, "the handover did not finish")
        until(PATIENCE, "only the tasks", lambda: serves(one, two))


def before_reload(tree):
    """Runs the check with which `herdc deploy` precedes a reload, and returns its exit status and output."""
    result = subprocess.run(["bash", "-euo", "pipefail", "-c", f"""
        source {WORK}/tree/runtime/import.sh
        import proxy/health
        find_main_process() {{ REPLY=/proc/$$; }}
        socket_directory={edge.run.relative_to("/")}
        require_new_servers edge {WORK}/{tree}/haproxy/edge.routes"""], check=False, capture_output=True, text=True)
    return result.returncode, result.stdout + result.stderr


def a_deployment_refuses_only_to_depend_on_unreachable_nodes():
    for node in nodes[1:]:
        node.close()
    check(before_reload("kubernetes") == (0, ""), "one node is not enough")
    nodes[0].close()
    for tree in "tree", "both", "weighted", "only-nomad":
        check(before_reload(tree) == (0, ""), f"{tree} keeps the tasks, but was refused")
    for tree in "kubernetes", "only-kubernetes":
        code, output = before_reload(tree)
        check(code == 3 and SHOP in output and "127.0.4.3:30080" in output, f"{tree}: {code} {output}")


def a_move_to_failing_nodes_does_not_finish():
    reload("kubernetes")
    code, output = edge.command("handover", "0")
    check(code == 1 and SHOP in output, f"handover: {code} {output}")
    nodes[:] = [Task(node.name, *node.server_address) for node in nodes]
    check(edge.command("handover", str(PATIENCE))[0] == 0, "the handover did not finish")


def weights_apply_to_schedulers_and_not_to_servers():
    for tree, share in ("both", 60), ("weighted", 90):
        reload(tree)
        until(PATIENCE, "all servers", lambda: serves(one, two, *nodes))
        found = answers(120)
        check(abs(found["task 1"] + found["task 2"] - share) <= 4, f"{tree}: {found}")


def connections_to_nodes_are_not_reused():
    reload("kubernetes")
    answers()
    check(all(headers.get("connection") == "close" for node in nodes for _, _, headers in node.seen[-2:]),
          f"{nodes[0].seen[-2:]}")
    check(not list(edge.run.glob("secret.*")), "the copies of Nomad's secrets remain")


subprocess.run([Path(__file__).parent.parent / "haproxy/install.sh", WORK / "tree"], check=True)
Path("/run/secrets").mkdir(exist_ok=True)
edge = Proxy("edge", WORK, {"authority": certificate("authority", "server.global.nomad"),
                            "reader": certificate("reader", "cli.global.nomad")})
nomad = Nomad()
one, two, three = (Task(f"task {n}", "127.0.3.1", 18200 + n) for n in (1, 2, 3))
nodes = [Task(f"node {n}", f"127.0.4.{n}", 30080) for n in (1, 2, 3)]
try:
    edge.start()
    for test in (a_task_gets_requests_only_after_its_check, old_tasks_serve_until_a_new_one_is_ready,
                 errors_of_nomad_change_nothing, a_route_moves_between_the_schedulers,
                 the_nodes_serve_while_nomad_is_unreachable, a_deployment_refuses_only_to_depend_on_unreachable_nodes,
                 a_move_to_failing_nodes_does_not_finish, weights_apply_to_schedulers_and_not_to_servers,
                 connections_to_nodes_are_not_reused):
        test()
        print("ok  ", test.__name__, flush=True)
except BaseException:
    print("".join([line for line in edge.log.open() if " 200 " not in line][-40:]))
    raise
