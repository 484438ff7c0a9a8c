"""Tests that `herdc plan` covers all environments unless `--env` selects one."""
import json

from herdc import main
from plan.changes import CLUSTER, Plan

PRODUCTION = "environment production {}\n"
STAGING = 'environment staging { change ops { hosts = "try[1..3]", address = "10.0.9.\\(host.number)" } }\n'


class Environments(Plan):
    def source(self):
        return CLUSTER + PRODUCTION + STAGING

    def test_each_has_its_plan(self):
        self.assert_code(self.herdc("plan", "--exit-code"), 0)
        self.assertRegex(self.plan(("heap * 2", "heap * 3")),
                         r"(?s)\Acluster demo-production\n.* on ops1, .*\ncluster demo-staging\n.* on try1, ")
        self.assertNotIn("ops1", self.herdc("plan", "--env=staging").out)
        clusters = json.loads(self.herdc("plan", "--format=json").out)["clusters"]
        self.assertEqual([cluster["environment"] for cluster in clusters], ["production", "staging"])

    def test_a_change_in_the_last_one_sets_the_exit_status(self):
        self.edit(("environment staging {", "environment staging { change zookeeper { cpus = 2 },"))
        self.assert_code(self.herdc("plan", "--exit-code"), 1)
        self.assert_code(self.herdc("plan", "--exit-code", "--env=production"), 0)

    def test_changes_of_trust_are_shown_once(self):
        self.write("ci/known_hosts", "key\n")
        plan = self.plan(("try[1..3]", "try[1..5]"))
        self.assertTrue(plan.startswith("2 changes of trust:\n  ci/known_hosts: added\n    + key\n"
                                        "  hosts in staging: changed\n    + try4: "), plan)

    def test_an_error_is_reported_once(self):
        self.edit(("heap * 2", "haep * 2"))
        self.assert_one(self.herdc("plan"), "HERD2002")

    def test_an_unsafe_change_names_its_environment(self):
        self.edit(("environment staging {", 'environment staging { change data { host_path = "/srv/other" },'))
        result = self.herdc("plan")
        self.assert_one(result, "HERD7036")
        self.assertIn("only in environment `staging`", result.err)

    def test_a_removed_environment(self):
        self.edit((STAGING, ""))
        self.assertEqual(self.herdc("plan").err.count("note: environment `staging` was removed"), 1)
        self.assertNotIn("was removed", self.herdc("plan", "--env=production").err)

    def test_a_renamed_environment_is_not_removed(self):
        self.edit(("environment staging", "environment trial"))
        result = self.herdc("plan")
        self.assertIn("environment `trial` is compared with `staging`", result.err)
        self.assertNotIn("was removed", result.err)

    def test_the_last_environments_are_removed(self):
        self.edit((STAGING, ""), (PRODUCTION, ""))
        result = self.herdc("plan")
        self.assert_code(result, 0)
        self.assertIn("the project is compared with `production` in HEAD", result.err)


if __name__ == "__main__":
    main()
