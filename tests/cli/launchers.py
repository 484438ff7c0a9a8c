"""Tests how a deployment calls the launchers, from cluster.json and from what the launchers print.

tests/scenarios/cases/deploy-move.sh runs the same code with real schedulers.
"""
import importlib
import sys

from herdc import Case, main
from plan_moves import CLUSTER

SECRETS = """\
secret token { from_env = "TOKEN" }
secret key { from_env = "KEY" }
app api { on = [marathon, k8s], allow HERD6223 because "no agents", image = std.debian.base, cpus = 1, memory = 64MiB, secrets = [key], env { TOKEN = token } }
"""
UNDECLARED = ": remove: no longer declared (--prune removes it)"


class Launchers(Case):
    def load(self, text):
        """Builds a cluster, and imports the modules from its generated directory."""
        self.lock_stack()
        self.write("cluster.herd", text)
        self.assert_code(self.herdc("build"), 0)
        sys.path.insert(0, str(self.directory / "generated/demo/ansible/lib"))
        self.addCleanup(sys.path.pop, 0)
        for name in "project", "plan", "launchers":
            sys.modules.pop(f"herd_{name}", None)
            setattr(self, f"herd_{name}", importlib.import_module(f"herd_{name}"))
        self.cluster = self.herd_project.Cluster()
        self.launchers = {launcher["name"]: launcher for launcher in self.cluster.launchers}

    def find(self, plans, status=None, prune=False, limited=False):
        """Returns the findings for the output of --plan by scheduler. `status` is that of a failed --status."""
        findings = self.herd_plan.Findings([], [], [])
        self.moves = []
        for name, lines in plans.items():
            report = {f"launcher {name} plan": self.herd_plan.Section(0, lines)}
            if status:
                report[f"launcher {name} status"] = self.herd_plan.Section(1, status)
            self.moves += self.herd_launchers.find_changes(self.cluster, self.launchers[name], "ops1", report,
                                                           {"prune": prune, "limited": limited}, findings)
        return findings

    def calls(self, *arguments, **options):
        return [(change["kind"], *change["arguments"]) for change in self.find(*arguments, **options).changes]

    def test_agents_are_pruned_after_the_apps_have_stopped(self):
        self.load(CLUSTER)
        section = self.herd_plan.Section
        report = {"prepare": section(0, []), "containers": section(0, []), "drained": section(0, []),
                  "release": section(0, ["current"]), "agent": section(0, ["cow1: restart: nomad"]),
                  "agent prune": section(0, ["cow1: remove: a secret", "cow1: restart: nomad"])}
        changes = self.herd_plan.find_changes(self.cluster, "cow1", "cattle", report, {"only": []}).changes
        changes += self.find({"nomad": ["/old" + UNDECLARED]}, prune=True).changes
        ordered = self.herd_plan.order_changes(self.cluster, changes, True).changes
        self.assertEqual([change["kind"] for change in ordered], ["agent", "stop", "prune"])
        self.assertEqual(ordered[-1]["details"], ["remove: a secret"])

    def test_each_scheduler_has_a_launcher(self):
        self.load(CLUSTER + SECRETS + 'kubernetes ops1 { context = "test", namespace = "shop" }\n')
        self.assertEqual([(name, one["hosts"], one.get("arguments")) for name, one in self.launchers.items()],
                         [("marathon", ["ops1"], None), ("nomad", ["ops1"], None),
                          ("k8s", ["k8s"], ["--scheduler=k8s"]), ("ops1", ["ops1_"], ["--scheduler=ops1"])])
        self.assertEqual(self.launchers["k8s"]["apps"], {"api": {"secrets": ["key", "token"]}})
        self.assertEqual(self.launchers["marathon"]["apps"], {"api": {}, "blog": {}})  # the agents receive its secrets

    def test_a_move_stops_last_and_needs_no_prune(self):
        self.load(CLUSTER)
        findings = self.find({"marathon": ["/blog: keep", "/shop" + UNDECLARED, "/old" + UNDECLARED], "nomad": ["/shop: add"]})
        proxy = {"kind": "service", "name": "edge", "host": "ops1", "urgent": False}
        ordered = self.herd_plan.order_changes(self.cluster, [proxy, *findings.changes], False).changes
        self.assertEqual([(change["stage"], change.get("arguments")) for change in ordered],
                         [("the launch on nomad", []), ("proxy edge", None), ("the removals on marathon", ["--remove=/shop"])])
        self.assertEqual(findings.notes, ["/old on marathon is no longer declared; --prune removes it"])

    def test_a_limited_deployment_does_not_finish_a_move(self):
        self.load(CLUSTER)
        plans = {"marathon": ["/shop" + UNDECLARED, "/old" + UNDECLARED]}
        self.assertEqual(self.calls(plans, prune=True), [("stop", "--prune")])
        self.assertEqual(self.calls(plans, prune=True, limited=True), [("stop", "--remove=/old")])
        self.assertEqual(self.calls(plans, limited=True), [])

    def guarded(self, plans, accepted=()):
        changes = self.find(plans).changes
        self.herd_launchers.guard_moves(self.cluster, changes, self.moves, lambda _: "ops1", accepted)
        return sorted((change["kind"], change["launcher"]) for change in changes)

    def test_a_repeated_move_waits_for_the_new_tasks(self):
        self.load(CLUSTER)
        self.assertEqual(self.guarded({"marathon": ["/shop" + UNDECLARED], "nomad": ["/shop: keep"]}),
                         [("launch", "nomad"), ("stop", "marathon")])

    def test_a_move_with_data_needs_a_confirmation(self):
        self.load(CLUSTER.replace("app shop {", 'volume files { host_path = "/srv/files" }\napp shop { mounts { "/files" = files },'))
        kept = "/shop: keep: no longer declared, but has persistent volumes"
        for old, new in ("/shop" + UNDECLARED, "/shop: keep"), (kept, "/shop: add"):
            with self.assertRaisesRegex(self.herd_project.DeployError, "herd_move_without_data=shop"):
                self.guarded({"marathon": [old], "nomad": [new]})
            self.assertIn(("launch", "nomad"), self.guarded({"marathon": [old], "nomad": [new]}, ["shop"]))
        self.assertEqual(self.guarded({"marathon": [kept], "nomad": ["/shop: keep"]}), [])

    def test_persistent_volumes_are_kept(self):
        self.load(CLUSTER)
        findings = self.find({"k8s": ["k8s/shop: keep: no longer declared, but has persistent volumes"]}, prune=True)
        self.assertEqual(findings.changes, [])
        self.assertRegex(findings.notes[0], "has moved to nomad.*herd_kubernetes_options=--destroy=k8s/shop")

    def test_an_unhealthy_app_is_awaited_but_a_failed_job_is_not(self):
        self.load(CLUSTER)
        plans = {"nomad": ["/shop: keep", "/report: keep"]}
        self.assertEqual(self.calls(plans, ["/shop: 0 of 1 running, up to date", "/report: scheduled, up to date"]), [("launch",)])
        self.assertEqual(self.calls(plans, ["/shop: 0 of 1 running, up to date", "/report: failed, up to date"]), [("launch",)])
        self.assertEqual(self.calls(plans, ["/shop: 1 of 1 running, up to date", "/report: failed, up to date"]), [])


if __name__ == "__main__":
    main()
