"""Tests the plays and the gates of the playbook's steps. `light/playbook` covers real hosts."""
import unittest

from situation import Situation, host, report, service


def outdated(name="web", health="healthy", **members):
    return report("service", name, **{"action": "replace", "running": True, "image": "1", "health": health, **members})


class Steps(unittest.TestCase):
    def accept(self, resource, *reports):
        """Each host of the service has one of the reports."""
        hosts = {name: host(*reports[index:index + 1]) for index, name in enumerate("abc")}
        run = Situation(hosts, resources=[resource]).accept(self)
        self.assertEqual(run.errors, [])
        return run

    def step_on_a(self, *reports):
        run = self.accept(service("web", "abc", ensemble=True, gate=True), *reports)
        return run.plans["a"]["steps"]["service"]["web"]

    def test_a_member_in_its_first_start_waits_for_the_others(self):
        self.assertEqual(self.step_on_a(outdated(health="starting"), outdated(), outdated())["members"], ["b", "c"])

    def test_a_broken_member_does_not(self):
        step = self.step_on_a(outdated(health="crash loop"), outdated(), outdated())
        self.assertEqual(step["members"], [])
        self.assertNotIn("--lacks-quorum", step["arguments"])

    def test_a_repair_may_lack_a_quorum(self):
        broken = outdated(health="unhealthy", broken=True)
        self.assertIn("--lacks-quorum", self.step_on_a(broken, broken, broken)["arguments"])
        self.assertNotIn("--lacks-quorum", self.step_on_a(broken, broken, outdated())["arguments"])

    def test_a_running_proxy_gets_a_new_password_in_a_step_of_its_own(self):
        proxy = service("edge", "a", proxy=True, marathon_login="login")
        for secret, change, kinds in (("login", "the password differs", ["service", "login"]),
                                      ("other", "secret login: unchanged, but another is new", ["service"])):
            run = self.accept(proxy, outdated("edge", action="reload", changes=[change], changed_secrets=[secret]))
            self.assertEqual([step.resource.kind for step in run.steps if step.name == "edge"], kinds)


if __name__ == "__main__":
    unittest.main()
