"""Tests what the playbook removes, in which order, and when it does not. `light/playbook-month` covers real hosts."""
import base64
import unittest

from situation import Situation, conclude, host, ledger, report, resource, service


def workload(name, hosts, single="-", image=None):
    places = [f"{name} host - {one} {one}" for one in hosts]
    return ledger(f"{name} workload service - {image or name} {single}", *places)


def container(name, running=True, volumes=()):
    return report("container", name, service=name, running=running, volumes=volumes)


BILLING = workload("billing", "a", "single")
MOVED = workload("billing", "b", "single")
RENAMED = workload("invoices", "b", "single")
ROUTE = report("route_table", "edge", routes=["example.com backend billing"])
GRID = resource("launcher", "grid", "a", engine="marathon", command=["marathon/launch.sh"])


def removed_app(**members):
    return report("app", "shop", id="/shop", scheduler="grid", action="remove", **members)


class Removals(unittest.TestCase):
    def accept(self, entries, *reports, knows=BILLING, **members):
        """The host a has these reports, and all hosts have deployed `knows`."""
        hosts = {"a": host(*reports, knows=knows), "b": host(knows=knows), "c": host(knows=knows)}
        for name in members.get("unreachable", ()):
            del hosts[name]
        return Situation(hosts, entries, **members).accept(self)

    def assert_removes(self, run, *operations):
        self.assertEqual(run.errors, [])
        self.assertEqual([(words[0], words[-1]) for words in run.plans["a"].get("removals", [])], list(operations))

    def assert_omits(self, run, reason):
        self.assert_removes(run)
        self.assertIn(reason, "\n".join(run.omissions))

    def assert_refuses(self, run, reason):
        self.assertRegex("\n".join(run.errors), f"billing on a must stop before .* starts on b, but {reason}")

    def predecessors(self, run):
        self.assertEqual(run.errors, [])
        return [f"{copy}, then {step.name}" for step in run.steps for copy in step.predecessors]

    # --- What is removed ---

    def test_an_undeclared_service_is_removed(self):
        run = self.accept([], container("billing"), report("container", "stranger"))
        self.assert_removes(run, ("remove", "billing"))
        self.assertEqual(run.omissions, [])

    def test_an_undeclared_app_is_removed(self):
        self.assert_removes(self.accept([], removed_app(), resources=[GRID]), ("launch", "--remove=/shop"))

    def test_an_app_that_stays_is_explained_once(self):
        run = self.accept([], removed_app(has_data=True), resources=[GRID])
        run.omissions = ["its data keeps it"]
        conclude(run, {"item": "a", "operation": "judge", "undeclared": ["shop", "blog"]})
        self.assertEqual([line.split()[0] for line in run.omissions], ["its", "blog"])

    def test_only_a_service_needs_docker_for_its_removal(self):
        no_docker = report("container", "docker", error="timeout")
        self.assert_omits(self.accept([], no_docker), "Docker does not answer")
        self.assert_removes(self.accept([], no_docker, removed_app(), resources=[GRID]), ("launch", "--remove=/shop"))

    def test_a_container_with_an_anonymous_volume_is_only_stopped(self):
        run = self.accept([], container("billing", volumes=["/var/lib/data"]))
        self.assert_removes(run, ("stop", "billing"))
        self.assertIn("anonymous volume", run.omissions[0])

    def test_an_app_with_data_stays(self):
        self.assert_omits(self.accept([], removed_app(has_data=True), resources=[GRID]), "--destroy=/shop")

    def test_nothing_is_removed_without_the_ancestry(self):
        self.assert_omits(self.accept([], container("billing"), has_checked_ancestry=False), "may be outdated")
        run = self.accept([], container("billing"), has_checked_ancestry=False, facts={"check_ancestry": False})
        self.assert_removes(run, ("remove", "billing"))

    def test_a_service_that_lacks_a_pin_stays(self):
        run = self.accept(BILLING, container("billing"), resources=[service("billing", "a", unpinned="debian")])
        self.assert_removes(run)
        run = self.accept(MOVED, container("billing"), resources=[service("billing", "b", unpinned="debian")])
        self.assert_omits(run, "missing pin")

    def test_the_old_copy_stays_while_the_new_host_is_excluded(self):
        run = self.accept(workload("web", "b"), container("web"), knows=workload("web", "a"),
                          settings={"selected_hosts": ["a"]})
        self.assert_omits(run, "does not deploy web on all of its hosts")

    def test_an_excluded_host_only_gets_a_note(self):
        run = self.accept([], container("billing"), settings={"selected_hosts": ["b"]})
        self.assert_removes(run)
        self.assertEqual(run.omissions, [])
        self.assertIn("billing on a is no longer declared", run.notes[0])

    def test_a_failure_is_reported_with_the_way_back(self):
        lines = conclude(self.accept([], container("billing")), {"item": "a", "msg": "it has failed"},
                         {"item": "a", "operation": "report", "stopped": ["billing"]})
        self.assertIn("billing is stopped on a.", lines)
        self.assertIn("revert the commit", lines[-1])

    # --- What stops first ---

    def test_a_single_service_stops_before_its_successor(self):
        self.assertEqual(self.predecessors(self.accept(MOVED, container("billing"))), ["billing on a, then billing"])
        self.assertEqual(self.predecessors(self.accept(RENAMED, container("billing"))), ["billing on a, then invoices"])

    def test_only_the_service_with_its_image_is_the_successor(self):
        entries = workload("cache", "b", "single") + workload("invoices", "b", "single", image="billing")
        self.assertEqual(self.predecessors(self.accept(entries, container("billing"))), ["billing on a, then invoices"])

    def test_the_record_keeps_a_service_that_was_not_removed(self):
        entries = workload("invoices", "b", "single", image="billing")
        run = self.accept(entries, container("billing"), resources=[service("invoices", "b", unpinned="debian")])
        conclude(run)
        recorded = base64.b64decode(run.plans["a"]["record"]).decode().splitlines()[1:]
        run = self.accept(entries, container("billing"), knows=recorded)
        self.assertEqual(self.predecessors(run), ["billing on a, then invoices"])

    def test_another_service_stops_last(self):
        run = self.accept(workload("web", "b"), container("web"), knows=workload("web", "a"))
        self.assertEqual(self.predecessors(run), [])
        self.assert_removes(run, ("remove", "web"))

    def test_a_service_stops_before_its_port_passes_on(self):
        taker = report("service", "docs", action="add", blockers=["wiki port 80/tcp"])
        run = self.accept(workload("docs", "a"), container("wiki"), taker, knows=workload("wiki", "a"))
        self.assertEqual(self.predecessors(run), ["wiki on a, then docs"])

    def test_a_service_stops_before_its_volume_passes_on(self):
        taker = report("service", "docs", action="add", blockers=["wiki volume pages"])
        run = self.accept(workload("docs", "a"), container("wiki"), taker, knows=workload("wiki", "a"))
        self.assertEqual(self.predecessors(run), ["wiki on a, then docs"])

    def test_a_predecessor_with_a_route_is_refused(self):
        self.assert_refuses(self.accept(MOVED, container("billing"), ROUTE), "it has a route")
        self.assertEqual(self.accept(MOVED, container("billing", running=False), ROUTE).errors, [])

    def test_no_second_copy_starts_if_the_first_cannot_be_stopped(self):
        self.assert_refuses(self.accept(MOVED, container("billing"), settings={"selected_hosts": ["b"]}), "--limit")
        self.assert_refuses(self.accept(RENAMED, container("billing"), settings={"tags": ["herd-invoices"]}), "--tags")
        self.assert_refuses(self.accept(MOVED, unreachable=["a"]), "a does not answer")
        self.assert_refuses(self.accept(MOVED, container("billing"), has_checked_ancestry=False), "this checkout")

    def test_a_stopped_copy_counts_because_a_reboot_starts_it(self):
        run = self.accept(MOVED, container("billing", running=False), settings={"selected_hosts": ["b"]})
        self.assert_refuses(run, "--limit")

    def test_a_copy_counts_while_its_docker_is_down(self):
        self.assert_refuses(self.accept(MOVED, report("container", "docker", error="timeout")), "Docker does not")

    def test_a_dead_retired_host_blocks_nothing(self):
        self.assertEqual(self.accept(MOVED, unreachable=["a"], resources=[resource("retired", "a", "a")]).errors, [])

    def test_a_host_that_has_left_the_source_blocks_nothing(self):
        run = self.accept(MOVED, knows=workload("billing", ["gone"], "single"))
        self.assertEqual(run.errors, [])
        self.assertNotIn("gone", run.plans)


if __name__ == "__main__":
    unittest.main()
