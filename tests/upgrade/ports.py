"""Tests that a rollback closes no port that a release has left open, and restores the clients of the others.

The hosts are fakes.
"""
import json

from fake_hosts import History
from herdc import main

PORT = 'service shop { image = debian, on = ops, memory = 64MiB, cpus = 0.1, ports { http = 8080 } }\n'
CONSOLE = PORT.replace("shop", "console").replace("8080 }", '8081 }, provides = "marathon"')


class OpenPorts(History):
    def setUp(self):
        super().setUp()
        self.git("init")
        self.source(more=PORT)

    def commit_as_released(self):
        self.write("herd.lock", json.dumps({**self.locked(), "version": 1}))
        self.assertIn("error[HERD4234]", self.deploy(code=2).err)
        return self.commit("Released")

    def upgrade(self):
        self.run_command("check", "--fix")
        self.run_command("build")
        self.assertEqual(self.locked()["version"], 2)
        self.commit("Upgrade herdc")
        self.deploy()

    def is_restricted(self):
        return "restrict " in (self.state / "hosts/10.0.0.2/probed/shop").read_text()

    def test_the_port_returns_as_it_ran(self):
        released = self.commit_as_released()
        self.upgrade()
        self.assertFalse(self.is_restricted())
        self.rollback("--to", released)
        self.assertFalse(self.is_restricted())

        self.replace('"0.0.0.0/0"', '"cluster"')
        self.deploy()
        self.assertTrue(self.is_restricted())
        self.rollback("--to", released)
        self.assertFalse(self.is_restricted())

    def test_a_rollback_undoes_the_opening_of_a_port(self):
        self.deploy()
        self.replace("http = 8080", 'http = { listen = 8080, allow_from = "0.0.0.0/0" }')
        self.deploy()
        self.assertFalse(self.is_restricted())
        self.rollback()
        self.assertTrue(self.is_restricted())

    def test_an_unauthenticated_port_needs_no_reference(self):
        self.source(more=PORT + CONSOLE)
        released = self.commit_as_released()
        self.upgrade()
        probed = self.state / "hosts/10.0.0.2/probed/console"
        self.assertIn("is_isolated=yes", probed.read_text())
        self.rollback("--to", released)
        self.assertNotIn("is_isolated=yes", probed.read_text())

    def test_a_commit_from_before_the_first_lock(self):
        self.git("add", "cluster.herd")
        self.git("commit", "-m", "The source")
        first = self.git("rev-parse", "HEAD")
        self.commit_as_released()
        self.upgrade()
        self.rollback("--to", first)
        self.assertFalse(self.is_restricted())


if __name__ == "__main__":
    main()
