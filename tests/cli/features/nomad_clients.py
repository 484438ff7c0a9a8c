"""Tests nomad/keys.sh, and what `herdc plan` shows for Nomad clients. The real programs run in the scenario
deploy-nomad."""
import os
import re
import subprocess
from pathlib import Path

from herdc import HERDC, ROOT, main
from plan.changes import Plan

KEYS = ["ca", "ca-key", "client-tls", "gossip-key", "reader-tls", "server-tls"]  # the token has another source


class Nomad(Plan):
    def source(self):
        return (ROOT / "tests/golden/nomad/clients/cluster.herd").read_text()

    def run_here(self, *words):
        variables = {**os.environ, "PATH": f"{Path(HERDC).parent}:{os.environ['PATH']}"}
        return subprocess.run(words, cwd=self.directory, env=variables, capture_output=True, text=True)

    def keys(self, *options, status=0):
        """Runs the script, and returns the version of each value."""
        done = self.run_here("generated/farm/nomad/keys.sh", *options, "nomad")
        self.assertEqual(done.returncode, status, done.stderr)
        return dict(re.findall(r"nomad-(\S+) +version (\w+)", self.herdc("secret", "list").out))

    def verifies(self, name, *options):
        files = [self.write(key, self.herdc("secret", "get", f"nomad-{key}").out) for key in ("ca", name)]
        return self.run_here("openssl", "verify", *options, "-CAfile", *files).returncode == 0

    def check_expiry(self):
        certificate = self.write("server.pem", self.herdc("secret", "get", "nomad-server-tls").out)
        return self.run_here("env", f"CERTIFICATE_FILE={certificate}", "bash", f"{ROOT}/stdlib/nomad/expiry.sh")

    def test_the_servers_announce_the_expiry_of_their_certificate(self):
        self.keys("--days", "59")
        expiring = self.check_expiry()
        self.assertEqual(expiring.returncode, 1)
        self.assertRegex(expiring.stdout, r"^warning: .* expire on \w+ +\d+ .*--renew")
        self.keys("--renew", "--days", "61")
        self.assertEqual(self.check_expiry().returncode, 0)

    def test_keys_are_created_once(self):
        self.assertIn("nomad/keys.sh", self.herdc("check").err)
        first = self.keys()
        self.assertEqual(sorted(first), KEYS)
        self.assertEqual(self.run_here("git", "ls-files", "--others").stdout, "herd.secrets.yml\n")
        self.assertEqual(self.keys(), first)

        as_server = ("-purpose", "sslserver", "-verify_hostname", "server.global.nomad")
        for name in ("server-tls", "client-tls", "reader-tls"):
            self.assertTrue(self.verifies(name, "-purpose", "sslclient"), name)
            self.assertEqual(self.verifies(name, *as_server), name == "server-tls", name)

    def test_renewal_keeps_the_authority(self):
        self.keys("--renew", status=2)
        first = self.keys()
        self.git("add", "herd.secrets.yml")
        self.git("commit", "--message=keys")
        second = self.keys("--renew")
        self.assertEqual([name for name in KEYS if first[name] != second[name]],
                         ["client-tls", "reader-tls", "server-tls"])
        self.assertIn(("restart", "worker1"), self.clients())
        self.assertTrue(self.verifies("server-tls"))
        file = self.directory / "herd.secrets.yml"
        file.write_text(file.read_text().replace("nomad-ca:", "lost:"))
        self.assertNotIn("ca", self.keys(status=2))

    def clients(self):
        return [(step["action"], step["host"])
                for step in self.steps() if step["kind"] == "slaves" and step["action"] != "keep"]

    def test_an_app_changes_the_clients(self):
        self.assertIn("client.max_kill_timeout: 120000ms -> 180000ms",
                      self.plan(("stop_timeout = 2min", "stop_timeout = 3min")))
        self.assertEqual(self.clients(), [("restart", "worker1"), ("restart", "worker2")])

    def test_an_attribute_changes_one_client(self):
        self.edit(("shelf = host.number", "shelf = 1"))
        self.assertEqual(self.clients(), [("restart", "worker2")])

    def test_a_removed_client_must_be_stopped(self):
        self.assertIn("systemctl disable --now nomad", self.plan(("worker[1..2]", "worker1")))


if __name__ == "__main__":
    main()
