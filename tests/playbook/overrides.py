"""Tests that the playbook names its overrides as Ansible takes them. `light/playbook-advice` follows that advice."""
import re
import unittest

from refusals import RUNS_DB, db, previous
from situation import ROLE, Settings, Situation, conclude, control, host, report

from herd import overrides

FAILURE = {"item": "b", "msg": "it has failed"}


class Sources(unittest.TestCase):
    def test_only_a_discarded_value_is_reported(self):
        names = ["allow_data_change", "take_over", "launch_options"]
        settings = Settings("", [], set_overrides=names, take_over=["a"])
        self.assertEqual([line.split()[1] for line in overrides.list_ignored(settings)], ["herd_allow_data_change"])
        self.assertEqual([line.split()[0] for line in overrides.list_refused(settings)], ["herd_launch_options"])

    def test_the_role_discards_and_reports_each_override(self):
        defaults = (ROLE / "defaults/main.yml").read_text().partition("# These override a safeguard")[2]
        tasks = (ROLE / "tasks/compare.yml").read_text()
        found = re.findall(r"^herd_(\w+): (\S+)", defaults, re.MULTILINE)
        self.assertGreaterEqual(len(found), 7)
        for name, empty in found:
            self.assertIn(f"\n    herd_{name}: {empty}\n", tasks)
            self.assertEqual(tasks.count(f'\n      {name}: "{{{{ herd_{name} '), 2, name)


class Advice(unittest.TestCase):
    def refusal(self, error, **settings):
        run = Situation({"a": host(report("service", error=error))}, settings=settings).accept(self)
        return "\n".join(control.summarize(run)["lines"])

    def test_the_option_of_a_script_becomes_the_variable(self):
        self.assertIn("use -e herd_allow_data_change=rows,/a.b/c. Or not",
                      self.refusal("use --allow-data-change=rows --allow-data-change=/a.b/c. Or not"))

    def test_it_keeps_the_volumes_that_were_passed(self):
        self.assertIn("-e herd_allow_data_change=logs,rows",
                      self.refusal("use --allow-data-change=rows", allow_data_change=["logs"]))

    def test_one_variable_takes_over_all_hosts(self):
        run = Situation({"c": host()}, settings={"selected_hosts": list("abc"), "take_over": ["c"]}).accept(self)
        refusal = {"rc": 1, "stdout": '{"kind": "host", "claimable": true}\nit is another host'}
        control.admit(run, [control.TaskResult({**refusal, "item": name}) for name in "ab"])
        self.assertEqual(re.findall(r"herd_take_over=[\w,]+", "\n".join(run.errors)), ["herd_take_over=a,b,c"])

    def test_other_options(self):
        self.assertIn("""-e '{"herd_service_options": {"web": ["--init-volume=a:rows"]}}'""",
                      self.refusal("Mount it, or use --init-volume=a:rows to start web"))


class WayBack(unittest.TestCase):
    """The database moves from a to b as the guide describes, and the run fails."""

    def advice(self, *answers, entries=db("b") + previous("leave", "a:/old")):
        run = Situation({"a": host(*RUNS_DB, knows=db("a")), "b": host(knows=db("a"))}, entries).accept(self)
        return conclude(run, *answers)[-1]

    def test_the_new_container_has_failed(self):
        self.assertIn("To go back, revert the commit and run the playbook with `-e herd_allow_data_change=data`",
                      self.advice(FAILURE))

    def test_it_has_not_been_created(self):
        self.assertRegex(self.advice({**FAILURE, "item": "a"}), "revert the commit and run the playbook.$")

    def test_it_has_served(self):
        served = {"item": "b", "operation": "report", "done": ["db"]}
        self.assertIn("The new data is in use", self.advice(FAILURE, served))

    def test_no_data_has_moved(self):
        self.assertRegex(self.advice(FAILURE, entries=db("a")), "revert the commit and run the playbook.$")


if __name__ == "__main__":
    unittest.main()
