"""Tests nomad/keys.sh, and what `herdc plan` shows for Nomad clients. The real programs run in the scenario
deploy-nomad."""
import json
import re
import subprocess

from herdc import ROOT, main
from plan import Plan

KEYS = ["ca-key.pem", "ca.pem", "client.pem", "gossip-key", "reader.pem", "server.pem", "token"]


class Nomad(Plan):
    def source(self):
        return (ROOT / "tests/golden/nomad/clients/cluster.herd").read_text()

    def run_here(self, *words):
        return subprocess.run(words, cwd=self.directory, capture_output=True, text=True)

    def keys(self, *options, status=0):
        done = self.run_here("generated/farm/nomad/keys.sh", *options, "secrets/nomad")
        self.assertEqual(done.returncode, status, done.stderr)
        return {path.name: path.read_bytes() for path in self.directory.glob("secrets/nomad/[!.]*")}

    def verifies(self, file, *options):
        return self.run_here("openssl", "verify", "-CAfile", "secrets/nomad/ca.pem", *options,
                             f"secrets/nomad/{file}").returncode == 0

    def test_keys_are_created_once(self):
        model = self.herdc("build", "--print=model").out
        command = json.loads(re.search(r'command = (\[.*/ca\.pem"\])', model)[1])
        self.assertIn("nomad/keys.sh secrets/nomad", self.run_here(*command).stderr)
        first = self.keys()
        self.assertEqual(sorted(first), KEYS)
        self.assertEqual(self.run_here(*command).stdout.encode(), first["ca.pem"])
        self.assertEqual({(self.directory / "secrets/nomad" / name).stat().st_mode & 0o777 for name in KEYS}, {0o600})
        untracked = self.run_here("git", "ls-files", "--others", "--exclude-standard").stdout
        self.assertEqual(untracked, "secrets/nomad/.gitignore\n")
        self.assertEqual(self.keys(), first)

    def test_only_the_servers_certificate_identifies_a_server(self):
        self.keys()
        as_server = ("-purpose", "sslserver", "-verify_hostname", "server.global.nomad")
        for file in ("server.pem", "client.pem", "reader.pem"):
            self.assertTrue(self.verifies(file, "-purpose", "sslclient"), file)
            self.assertEqual(self.verifies(file, *as_server), file == "server.pem", file)

    def test_renewal_keeps_the_authority(self):
        self.keys("--renew", status=2)
        first, second = self.keys(), self.keys("--renew")
        self.assertEqual([name for name in KEYS if first[name] != second[name]],
                         ["client.pem", "reader.pem", "server.pem"])
        self.assertTrue(self.verifies("server.pem"))
        (self.directory / "secrets/nomad/ca.pem").unlink()
        self.assertNotIn("ca.pem", self.keys(status=2))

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
