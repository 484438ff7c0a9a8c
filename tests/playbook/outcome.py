"""Tests what the playbook says at the end of a run. `light/playbook-release` has real hosts."""
import json
import subprocess
import tempfile
import unittest
from pathlib import Path

from situation import Situation, conclude, control, host, ledger, report, service

from herd.earlier_commit import Overlap, advise_earlier_commit, handover, lost_route
from herd.host import select_cause

WEB = ledger("web workload service - web", "web host - a a", "web host - b b")


def accept_update(test):
    update = report("service", action="replace", health="healthy", running=True)
    return Situation({"a": host(update), "b": host(update)}, WEB).accept(test)


class Report(unittest.TestCase):
    def test_a_good_release_ends_with_its_changes_and_urls(self):
        run = accept_update(self)
        run.cluster.urls = ["https://shop.example.com/", "https://shop.example.com/"]
        lines = conclude(run, {"item": "a", "operation": "judge"}, {"item": "b", "operation": "judge"})
        self.assertEqual(lines[-3:], ["web: replace on a, b", "Routes:", "https://shop.example.com/"])

    def test_a_failure_belongs_to_its_host(self):
        for answer in {"msg": "it has failed"}, {"operation": "judge", "failures": ["b: web: it is unhealthy"]}:
            run = accept_update(self)
            lines = conclude(run, {"item": "a", "operation": "report"}, {"item": "b", **answer})
            self.assertIn("The release has failed on b.", lines)
            self.assertNotIn("Deployed:", lines)
            self.assertEqual(control.summarize(run)["reporter"], "b")

    def test_the_output_of_the_container_is_kept(self):
        cause = ["web is unhealthy", "last log lines:", "  | ImportError", *["  | frame"] * 29, *["rolling back"] * 9]
        self.assertEqual(select_cause(["progress"] * 20 + cause), cause)
        self.assertEqual(len(select_cause(["progress"] * 20)), 8)


def state(port_of="", route_to="admin", version=1):
    """Returns the generated files of a commit."""
    lines = ledger("admin workload service - any", *([f"{port_of} port 80/tcp a"] if port_of else []))
    return {"ledger/all.tsv": "# A comment\n" + "\n".join(lines) + "\n",
            "haproxy/edge.routes": f"pattern example.com backend=main targets={route_to}\n",
            "herd.manifest.json": json.dumps({"files": {"service admin": {"core/admin.sh": {"sha256": version}}}})}


def with_app(files, **members):
    """Returns `files` with a manifest that has only the app `shop`, whose entry gets `members`."""
    entry = {"sha256": 1, **members}
    return {**files, "herd.manifest.json": json.dumps({"files": {"app shop": {"marathon/shop.json": entry}}})}


PORT = Overlap("port", handover(("admin", "a"), ("web", "a"), "port 80/tcp"))
ROUTE = Overlap("route", lost_route("edge", "admin"))
APP_LINE = "shop\tworkload\tapp\t-\tany"


class EarlierCommit(unittest.TestCase):
    def advised(self, refusals, *states):
        """Returns the number of the commit to apply first, or None. The one with the number 0 is deployed."""
        run = Situation({name: host() for name in "abc"}, resources=[service("web", "a")]).accept(self)
        holder = tempfile.TemporaryDirectory()
        self.addCleanup(holder.cleanup)
        run.cluster.tree = Path(holder.name, "generated/demo")

        def git(*words):
            command = ["git", "-C", holder.name, "-c", "user.name=t", "-c", "user.email=t@example.com", *words]
            return subprocess.run(command, check=True, capture_output=True, text=True).stdout.strip()

        git("init")
        commits = []
        for number, files in enumerate(states):
            for path, text in {**files, "number": str(number)}.items():
                (run.cluster.tree / path).parent.mkdir(parents=True, exist_ok=True)
                (run.cluster.tree / path).write_text(text)
            git("add", "--all")
            git("commit", "--message=x")
            commits.append(git("rev-parse", "--short=12", "HEAD"))
        run.deployed_commit = commits[0]
        advice = "".join(advise_earlier_commit(run, refusals))
        return next((number for number, commit in enumerate(commits) if commit in advice), None)

    def test_a_port(self):
        self.assertEqual(self.advised([PORT], state("admin"), state("admin"), state(), state("web")), 2)
        self.assertIsNone(self.advised([PORT], state("admin"), state("admin"), state("web"), state("web")))

    def test_a_route(self):
        both = state(route_to="web", version=2)
        self.assertEqual(self.advised([ROUTE], state(), state(route_to="web"), both), 1)
        self.assertEqual(self.advised([ROUTE], state(), state(), state(version=2), both), 2)
        self.assertIsNone(self.advised([ROUTE], state(), state(), both, both))

    def test_a_commit_with_only_stateless_apps(self):
        apps = with_app({"ledger/all.tsv": ""}, ledger=APP_LINE)
        self.assertEqual(self.advised([PORT], state("admin"), apps, state("web")), 1)

    def test_a_line_that_moves_into_the_manifest_is_no_update(self):
        rerouted = state(route_to="web")
        states = with_app(state()), with_app(rerouted, ledger=APP_LINE), with_app(rerouted, ledger=APP_LINE, sha256=2)
        self.assertEqual(self.advised([Overlap("route", lost_route("edge", "shop"))], *states), 1)

    def test_each_refusal_must_be_split(self):
        self.assertIsNone(self.advised([PORT, ROUTE], state("admin"), state(), state("web", "web", 2)))
        self.assertIsNone(self.advised(["another refusal"], state("admin"), state(), state("web")))


if __name__ == "__main__":
    unittest.main()
