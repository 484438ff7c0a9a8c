"""Tests which changes the playbook refuses, and which record it writes.

`cli/deploy/ledger_ways` gives real sources to the same code, and `light/playbook` covers the reports of
real hosts.
"""
import base64
import re
import unittest

from situation import ROOT, Situation, conclude, host, ledger, record_of, report, resource, service


def db(hosts, name="db", path="/old", survivors=None):
    """The ledger of a service with the volume `data`."""
    lines = [f"{name} workload service - pg"] + ([f"{name} survivors {survivors}"] if survivors else [])
    for one in hosts:
        lines += [f"{name} host - {one} {one}.example.com", f"{name} data /data {one} {path} data"]
    return ledger(*lines)


def app(site, name="db", volume="data"):
    return ledger(f"{name} workload app - any", f"{name} data /data {site} {name}/{volume} {volume} {site}")


def previous(action, location):
    return ledger(f"data previous {action} {location.replace(':', ' ')}")


def case(refusal, entries=(), resources=(), settings=(), unreachable=(), **hosts):
    """`refusal` is a part of the message, or None if the deployment is accepted. `entries` are the new ledger."""
    return refusal, Situation(hosts, entries, resources, settings=dict(settings), unreachable=unreachable)


def forged(line):
    """The latest record has this line, and nothing else."""
    return case("b: the record of the last deployment is damaged",
                a=host(knows=[]), b=host(knows=ledger(line), serial=9))


RUNS_DB = (report("container", "db", service="db", volumes=["data"]),
           report("mount", "data", service="db", target="/data", storage="/old"))
NEW_PATH = report("service", "db", action="replace", abandons=["data"])
LEAVES_DATA = report("app", action="remove", scheduler="old", needed_volumes=["files"])
LOSES_ROUTE = report("route_table", "edge", losers=["web"], gainers=["media"])
EDGE = service("edge", "a", proxy=True)
ALLOWED = {"allow_data_change": ["data"]}
UNCONFIRMED = ledger("db unconfirmed /data a /old data")
LEFTOVER = ledger("db host - b - - possible")
TAKEN_OVER = report("host", action="take over")
MIGRATED = ledger("db workload service", "db data data a data data")

CASES = {
    "first deployment": case(None, db("a"), a=host()),
    "no change": case(None, db("a"), a=host(*RUNS_DB, knows=db("a"))),
    "old host is deleted": case("which is in /old on a", db("b"), b=host(knows=db("a"))),
    "no record": case("which is in /old on a", db("b"), a=host(*RUNS_DB), b=host()),
    "no record and renamed": case("store would run without", db("b", "store"), a=host(*RUNS_DB), b=host()),
    "started by a script": case("in /old on b", db("a"), a=host(knows=db("a")), b=host(*RUNS_DB, knows=db("a"))),
    "not yet removed": case(None, db("a"), a=host(*RUNS_DB, knows=db("a") + LEFTOVER),
                            b=host(*RUNS_DB, knows=db("a") + LEFTOVER)),
    "renamed host": case(None, [line.replace("b.example", "a.example") for line in db("b")],
                         b=host(*RUNS_DB, TAKEN_OVER, knows=db("a")), c=host(knows=db("a"))),
    "another machine has the name": case("earlier installation of a", db("a"), a=host(TAKEN_OVER, knows=db("a"))),
    "only a client is selected": case("in /old on a", db("b"), c=host(knows=db("a"))),
    "a newer record hides it": case("in /old on a", db("b"), b=host(knows=[], serial=9), c=host(knows=db("a"))),
    "an outdated record": case(None, db("b"), a=host(knows=db("b"), serial=2),
                               b=host(*RUNS_DB, knows=db("b"), serial=2), c=host(knows=db("a"))),
    "invalid kind": forged("db novelty"),
    "invalid name": forged("--db workload"),
    "invalid secret": forged("b secrets $(x)"),
    "invalid character": forged("db workload service - \u202e"),
    "other characters": case("would run without", db("a"), a=host(*RUNS_DB, knows=db("a", path="/ö€😀"))),
    "a report forges a fact": case("in /old on a", db("b"),
                                   b=host(report("container", service="x\nallow\tdata"), knows=db("a"))),
    "never started": case(None, db("b"), a=host(knows=UNCONFIRMED, unstarted=["db:/old"]), b=host()),
    "perhaps started": case("in /old on a", db("b"), a=host(knows=UNCONFIRMED), b=host()),
    "migrated without a path": case(None, db("a"), a=host(knows=MIGRATED)),
    "migrated and moved": case("in /old on a", db("b"), a=host(knows=MIGRATED), b=host()),
    "reinstalled": case("earlier installation of a", db("a"), a=host(), b=host(knows=db("a"))),
    "unreachable": case("unexamined host a", db("b"), unreachable=["a"], b=host(knows=[])),
    "retired": case("unexamined host a", db("b"), [resource("retired", "a", "a")], b=host()),
    "one replica stays": case(None, db("bc", survivors="one"), b=host(*RUNS_DB, knows=db("ab")), c=host()),
    "only a blank replica stays": case("in /old on a", db("b", survivors="one"), b=host(), c=host(knows=db("ab"))),
    "allowed": case(None, db("b"), settings=ALLOWED, b=host(knows=db("a"))),
    "left": case(None, db("b") + previous("leave", "a:/old"), b=host(knows=db("a"))),
    "left before": case("earlier change; delete it", db("b") + previous("leave", "a:/old"),
                        b=host(knows=db("a") + previous("leave", "a:/old"))),
    "path is left": case(None, db("a", path="/new") + previous("leave", "a:/old"), a=host(*RUNS_DB, NEW_PATH)),
    "other path is left": case("another path", db("a") + previous("leave", "a:/x"), a=host(*RUNS_DB, NEW_PATH)),
    "app moves": case("volume files, which is on old", a=host(LEAVES_DATA), b=host(report("app", action="add"))),
    "app has moved": case(None, a=host(LEAVES_DATA), b=host(report("app", action="keep"))),
    "app becomes a service": case("in db/data on the old", db("a"), a=host(knows=app("old"))),
    "move": case("declares a move", db("b") + previous("move", "a:/old"), b=host(knows=db("a"))),
    "restore": case("declares a restore", db("b") + previous("restore", "a:/old"), b=host(knows=db("a"))),
    "finished move": case(None, db("b") + previous("move", "a:/old"), b=host(*RUNS_DB, knows=db("b"))),
    "lost host returns": case("a was lost", a=host(), b=host(report("volume", state="restored", peers=["a"]))),
    "the host says so": case("web on a: because", a=host(report("service", needs_planner="because"))),
    "unknown kind": case("`novelty: keep`", a=host(report("novelty"))),
    "unknown action": case("`service: swap`", a=host(report("service", action="swap"))),
    "only a route moves": case(None, [], [EDGE, service("media", "a")],
                               a=host(LOSES_ROUTE, report("service", action="keep"))),
    "loser is updated": case("loses a route", a=host(LOSES_ROUTE), b=host(report("app", action="update"))),
    "gainer is excluded": case("media gains a route", [], [EDGE, service("media", "b")], a=host(LOSES_ROUTE)),
    "a port passes on": case("it takes port 80/tcp from edge", [], [EDGE],
                             a=host(report("service", blockers=["edge port 80/tcp"]))),
    "a volume passes on": case("it takes volume files from wiki", [], [service("wiki", "a")],
                               a=host(report("service", blockers=["wiki volume files"]))),
    "drained host": case("host a", [], [EDGE], a=host(report("files", is_drained=True))),
}

# What the playbook does about each type of step in tools/deploy/planner/steps.h.
SUPPORTED = {"TakeOver", "DeliverFiles", "SetUpHost", "Encrypt", "Decrypt", "DeliverImages", "RestoreServers",
             "UpdateService", "ProvisionAgent", "Launch", "RemoveOldImages", "RemoveService", "StopWorkloads",
             "PruneAgent", "GiveLogin"}
REFUSED = {  # with the case that shows it
    "ChangeMembers": "the host says so",
    "StopService": "a port passes on",
    "HoldRoutes": "loser is updated",
    "ConfirmRoutes": "loser is updated",
    "ExcludeHosts": "drained host",
    "PrepareMove": "move",
    "SwitchData": "restore",
    "FenceData": "lost host returns",
}
NOT_APPLICABLE = {
    # The playbook deletes no data, and removes only the containers that herdc has created.
    "RemoveAdopted", "DeleteCopy", "Retire", "RevokeKeys",
    # These belong to other commands than `herdc deploy`, or to a retirement.
    "AwaitService", "KeepStopped", "MarkHost", "RestartApp", "MarkAgent", "AwaitApps", "Reboot", "FetchOs", "Reinstall",
    "Redeploy",
}


class Refusals(unittest.TestCase):
    def test_cases(self):
        for name, (refusal, situation) in CASES.items():
            with self.subTest(name):
                errors = situation.accept(self).errors
                if refusal is None:
                    self.assertEqual(errors, [])
                else:
                    self.assertIn(refusal, "\n".join(errors))

    def test_each_type_of_step_is_supported_or_refused(self):
        header = (ROOT / "tools/deploy/planner/steps.h").read_text()
        steps = set(re.findall(r"\w+", re.search(r"using Work =\s+std::variant<(.*?)>", header, re.DOTALL)[1]))
        self.assertEqual(steps, SUPPORTED | set(REFUSED) | NOT_APPLICABLE)
        for name in REFUSED.values():
            self.assertIsNotNone(CASES[name][0], name)

    def test_an_excluded_scheduler_must_not_keep_an_old_secret(self):
        grid = resource("launcher", "grid", "b", engine="nomad", secrets=["password"])
        for secret, is_refused in ("password", True), ("token", False):
            run = Situation({"a": host(report("app", changed_secrets=[secret]))}, resources=[grid]).accept(self)
            self.assertEqual("add b to --limit" in "".join(run.errors), is_refused)

    def test_a_new_host_without_its_exporter_gets_a_warning(self):
        def warnings(**hosts):
            situation = Situation(hosts, resources=[service("node", "abc"), service("prometheus", "a")],
                                  facts={"alerts": {"exporter": "node", "evaluator": "prometheus"}})
            return situation.accept(self).notes

        runs_exporter = report("container", "node", service="node")
        self.assertEqual(warnings(a=host(runs_exporter), b=host()), [])
        self.assertEqual(warnings(b=host(runs_exporter), c=host()),
                         ["warning: c is not monitored until you also deploy node and prometheus"])


class Records(unittest.TestCase):
    def assert_record(self, run, expected):
        self.assertEqual(base64.b64decode(run.plans["a"]["record"]).decode().splitlines()[1:], sorted(expected))

    def fail_run(self, entries, done):
        """The run may leave the data of the app db behind."""
        run = Situation({"a": host(knows=app("old"))}, entries, settings=ALLOWED).accept(self)
        conclude(run, {"item": "a", "msg": "it has failed"}, {"item": "a", "operation": "report", "done": done})
        return run

    def test_failure_before_a_launch(self):
        unconfirmed = ledger("db unconfirmed /data new db/data data new")
        self.assert_record(self.fail_run(app("new"), []), app("old") + unconfirmed + ledger("a secrets new"))

    def test_failure_after_a_launch(self):
        self.assert_record(self.fail_run(app("new"), ["db"]), app("new") + ledger("a secrets new"))

    def test_failure_before_a_service(self):
        possible = ledger("db workload service - pg - possible", "db host - a - - possible")
        self.assert_record(self.fail_run(db("a"), []), app("old") + UNCONFIRMED + possible + ledger("a secrets new"))

    def test_eviction(self):
        hosts = {"a": host(knows=ledger("a secrets old", "gone secrets x", "r secrets z")),
                 "b": host(knows=ledger("gone secrets y")), "c": host()}
        run = Situation(hosts, db("a"), [resource("retired", "r", "r")]).accept(self)
        lines = conclude(run, {"item": "a", "operation": "judge", "done": ["db"]})
        self.assertRegex("\n".join(lines), "gone: it has left the source.*: x, y")
        self.assert_record(run, db("a") + ledger("a secrets new old", "b secrets new", "c secrets new", "r secrets z"))


class Versions(unittest.TestCase):
    BODY = "".join(f"{line}\n" for line in sorted(db("a")))
    UNREADABLE = {
        "is from an earlier herdc. Run `herdc deploy` once": record_of('{"data": []}', "1"),
        "is from a later herdc": record_of(BODY, "1 v2"),
        "is damaged. Set it aside with `sudo mv /var/lib/herd/owners/demo/record": record_of(BODY)[:-4],
    }

    def test_the_record_of_72a00f17b_is_read_and_gets_a_version(self):
        hosts = {"a": host(*RUNS_DB, record=record_of(self.BODY, "7")), "b": host()}
        self.assertIn("in /old on a", "".join(Situation(hosts, db("b")).accept(self).errors))
        run = Situation(hosts, db("a")).accept(self)
        conclude(run, {"item": "a", "operation": "judge", "done": ["db"]})
        self.assertRegex(base64.b64decode(run.plans["a"]["record"]).decode(), "^9 v1 ")

    def test_an_unreadable_record_is_refused_even_with_a_take_over(self):
        for refusal, record in self.UNREADABLE.items():
            run = Situation({"a": host(knows=[]), "b": host(record=record)}, settings={"take_over": ["b"]}).accept(self)
            self.assertIn(f"b: the record of the last deployment {refusal}", "".join(run.errors))

    def test_that_of_an_excluded_host_stays_if_another_one_is_readable(self):
        for record in self.UNREADABLE.values():
            situation = Situation({"a": host(), "b": host(record=record)}, db("a"), settings={"selected_hosts": ["a"]})
            self.assertNotEqual(situation.accept(self).errors, [])
            situation.hosts["a"] = host(knows=[])
            run = situation.accept(self)
            self.assertEqual([bool(run.plans[name]["record"]) for name in "ab"], [True, False])
            lines = conclude(run, {"item": "a", "operation": "judge", "done": ["db"]})
            self.assertEqual([bool(run.plans[name]["record"]) for name in "ab"], [True, False])
            self.assertRegex("\n".join(lines), "warning: b: the record .* so it is ignored")


if __name__ == "__main__":
    unittest.main()
