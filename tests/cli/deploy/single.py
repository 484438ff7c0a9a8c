"""Tests that neither `herdc deploy` nor the playbook lets a single service run twice, with one table for both."""
import shutil
from typing import NamedTuple

from fake_hosts import Remote
from fake_playbook import HOSTS, Playbook, read
from herdc import main

BILLING = 'service billing { image = debian, memory = 64MiB, cpus = 0.1, replication = "single", on = "ops1" }\n'
MOVE = ('on = "ops1" }', 'on = "ops2" }')
RENAME = ("service billing", "service invoices")
RETIRE = ('hosts = "ops[1..2]"', 'hosts = "ops[1..2]", retired = ["ops1"]')
ORDINARY = ('replication = "single", ', "")


class Row(NamedTuple):
    edits: list
    expected: str  # the events in their order, or "refused"
    interrupted: list = []  # edits that were deployed up to the last update, and then reverted
    excluded: bool = False  # --limit leaves out ops1
    down: bool = False  # ops1 does not answer
    removed: bool = False  # somebody has removed the container from ops1


TABLE = {
    "move": Row([MOVE], "stop billing ops1, update billing ops2, remove billing ops1"),
    "rename": Row([RENAME], "stop billing ops1, update invoices ops1, remove billing ops1"),
    "move and rename": Row([MOVE, RENAME], "stop billing ops1, update invoices ops2, remove billing ops1"),
    "an ordinary service": Row([MOVE, ORDINARY], "update billing ops2, remove billing ops1"),
    "excluded": Row([MOVE], "refused", excluded=True),
    "excluded and renamed": Row([MOVE, RENAME], "refused", excluded=True),
    "excluded, without the container": Row([MOVE], "update billing ops2", excluded=True, removed=True),
    "silent": Row([MOVE], "refused", excluded=True, down=True),
    "silent and renamed": Row([MOVE, RENAME], "refused", excluded=True, down=True),
    "silent and retired": Row([MOVE, RETIRE], "update billing ops2", excluded=True, down=True),
    "silent, with an ordinary service": Row([MOVE, ORDINARY], "update billing ops2", excluded=True, down=True),
    "interrupted rename": Row([], "stop invoices ops1, update billing ops1, remove invoices ops1", [RENAME]),
    "interrupted move": Row([], "stop billing ops2, update billing ops1, remove billing ops2", [MOVE]),
    "interrupted rename, and silent": Row([MOVE], "refused", [RENAME], excluded=True, down=True),
}


class Single(Remote):
    def disk(self, name):
        return self.state / "hosts" / HOSTS[name]

    def edit(self, edits):
        self.source(more=BILLING)
        for old, new in edits:
            self.replace(old, new)
        self.run_command("build", "--quiet")

    def restore(self, snapshot):
        shutil.rmtree(self.state / "hosts")
        shutil.copytree(self.state / snapshot, self.state / "hosts")

    def logged_events(self):
        positions = {"stop": 2, "remove": 2, "update": 1, "run_deployed": 1, "withdraw": 0}
        return [(call["operation"], call["arguments"][positions[call["operation"]]], call["host"])
                for call in self.calls(*positions) if "--status" not in call["arguments"]]

    def with_herdc(self, row):
        """Returns the events, or the error."""
        (self.state / "calls").write_text("")
        limit = ["--limit", "!ops1"] if row.excluded else []
        result = self.herdc("deploy", "--yes", "--prune", *limit, **self.variables)
        return result.err if result.code else self.logged_events()

    def interrupt_herdc(self):
        """Keeps the hosts as they were when the successor had started."""
        copy = '{"shell": "rm -rf $STATE/killed; cp -r $STATE/hosts $STATE/killed; rm $STATE/killed/*/update.json"}'
        for name in "ops1", "ops2":
            (self.disk(name) / "update.json").write_text(copy)
        self.deploy("--prune")
        self.restore("killed")

    def with_playbook(self, row):
        playbook = Playbook(self, selected_hosts=[name for name in HOSTS if name != "ops1" or not row.excluded])
        return playbook.run() or playbook.events

    def interrupt_playbook(self):
        self.assertEqual(Playbook(self).run(is_interrupted=True), "")

    def play(self, row, deploy, interrupt):
        self.restore("deployed")
        if row.interrupted:
            self.edit(row.interrupted)
            interrupt()
        self.edit(row.edits)
        if row.removed:
            (self.disk("ops1") / "running/billing").unlink()
        if row.down:
            (self.disk("ops1") / "down").touch()
        events = deploy(row)
        if isinstance(events, str):
            self.assertRegex(events, "may run only once|must stop before")
            return "refused"
        return ", ".join(" ".join(event) for event in events if event[1] != "site")

    def setUp(self):
        super().setUp()
        self.edit([])
        self.deploy()
        shutil.copytree(self.state / "hosts", self.state / "deployed")

    def test_table(self):
        tools = {"herdc": (self.with_herdc, self.interrupt_herdc),
                 "playbook": (self.with_playbook, self.interrupt_playbook)}
        for name, row in TABLE.items():
            for tool, functions in tools.items():
                with self.subTest(name, tool=tool):
                    self.assertEqual(self.play(row, *functions), row.expected)

    def test_herdc_needs_prune(self):
        self.edit([MOVE])
        self.assertIn("billing would keep running on ops1; pass --prune", self.deploy(code=1).err)
        self.assert_no_change()

        self.edit([RENAME])
        self.interrupt_playbook()
        self.edit([])
        self.assertIn("billing may run only once, but invoices would keep running on ops1", self.deploy(code=1).err)

    def test_the_predecessor_returns_after_a_failure(self):
        self.edit([MOVE])
        (self.disk("ops2") / "update.json").write_text('{"status": 1}')
        self.deploy("--prune", code=1)
        self.assertEqual([event[0] for event in self.logged_events()], ["stop", "update", "withdraw", "run_deployed"])
        self.assertEqual(read(self.disk("ops1") / "stopped/billing"), "")

    def test_a_host_that_has_been_pruned_may_be_silent(self):
        self.edit([MOVE])
        self.deploy("--prune")
        (self.disk("ops1") / "down").touch()
        (self.disk("ops2") / "stopped/billing").write_text("yes")
        self.deploy("--limit", "!ops1")
        self.assertEqual(self.logged_events(), [("update", "billing", "ops2")])


if __name__ == "__main__":
    main()
