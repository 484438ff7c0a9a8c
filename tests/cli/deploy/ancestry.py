"""Tests that an earlier version neither undoes a later one nor reaches an evicted host.

runtime/ancestry has the rules that compare two checkouts.
"""
import base64
import json
import re
import shutil
import sys
from pathlib import Path

from fake_hosts import IMAGES, History
from herdc import ROOT, main

sys.path.insert(0, str(ROOT / "runtime/playbook/roles/herd/module_utils"))
from herd import control


class Checkouts(History):
    more = 'secret token { command = ["echo", "hunter2"] }\n' \
           'service safe { image = debian, on = ops, memory = 32MiB, cpus = 0.1, args = ["a"], secrets = [token] }\n'

    def setUp(self):
        super().setUp()
        self.git("init")
        self.source(more=self.more)
        self.first = self.commit("first")

    def commit_migration(self):
        self.replace("64MiB", "65MiB")
        return self.commit("Migrate the schema")

    def assert_outdated(self, *words):
        error = self.run_command(*words, "--yes", code=1).err
        self.assertIn("this checkout lacks commit", error)
        self.assertLessEqual({call["operation"] for call in self.calls()}, {"identify", "lock", "revision", "unlock"})
        return error


class Ancestry(Checkouts):
    def test_a_repeated_ci_run_is_refused_before_it_sends_a_secret(self):
        self.commit_migration()
        self.deploy()
        self.use_clone(self.first)
        self.assert_outdated("deploy", "--dry-run")
        self.assert_outdated("rollback", "--to", "HEAD")
        override = re.search(r"`(--replace \w+)`", self.assert_outdated("deploy"))[1]
        self.assertRegex(self.deploy(*override.split()).out, r"  - \w{12} Migrate the schema")

    def test_a_killed_deployment_counts_and_a_refused_one_builds_nothing(self):
        self.commit_migration()
        self.answer("unlock", status=255)
        self.deploy()
        for address in "10.0.0.2", "10.0.1.1":
            shutil.rmtree(self.state / "hosts" / address)
        self.use_clone(self.first)
        self.source("web", IMAGES)
        self.assert_outdated("deploy")
        self.assertEqual(self.docker("build"), [])

    def test_the_checkout_of_a_rollback_stays_the_one_to_descend_from(self):
        second = self.commit_migration()
        self.rollback("--to", self.first)
        self.assertIn(f"Commit: {self.first[:12]} -> {second[:12]}\n  + {second[:12]} Migrate the schema",
                      self.deploy("--dry-run").out)
        self.use_clone(self.first)
        self.assert_outdated("deploy")
        shutil.rmtree(self.directory / ".git")
        self.assert_outdated("deploy")

    def test_a_vault_is_an_input_and_other_files_are_not(self):
        self.source(more='secret unused { vault = "vault" }\n')
        self.write("vault", "$ANSIBLE_VAULT;1.1;AES256\n00\n")
        before = self.commit("Add a secret")
        rotated = self.write("vault", "$ANSIBLE_VAULT;1.1;AES256\n11\n").read_text()
        self.write("README", "notes\n")
        self.commit("Rotate it")
        self.deploy()
        self.use_clone(before)
        self.assert_outdated("deploy")
        self.write("vault", rotated)
        self.commit("Squash")
        self.commit_migration()
        self.deploy("--dry-run")

    def test_an_older_branch_sends_no_password_to_a_registry(self):
        self.source(more=self.more, registry=', login "ghcr.io" { username = "ci", password = token }')
        self.write(f"{self.state}/bin/skopeo", '#!/bin/sh\ncat >>"$STATE/passwords"\n')
        older = self.commit("Log in")
        self.commit_migration()
        self.deploy()
        passwords = self.state / "passwords"
        self.assertEqual(passwords.read_text(), "hunter2")

        passwords.unlink()
        self.git("switch", "--create", "older", older)
        self.replace("64MiB", "66MiB")
        self.commit("Work on something else")
        for words in ["deploy", "--dry-run"], ["deploy"], ["rollback", "--to", "HEAD"]:
            self.assert_outdated(*words)
        self.assertFalse(passwords.exists())

    def test_an_environment_turns_the_check_off(self):
        self.source(more="environment staging { change demo { check_ancestry = false } }\n")
        before = self.commit("Add an environment")
        self.commit_migration()
        self.deploy("--env", "staging")
        self.use_clone(before)
        self.deploy("--env", "staging", "--dry-run")


class Eviction(Checkouts):
    def test_a_host_that_refuses_to_retire_is_evicted_without_contact(self):
        self.deploy()
        self.replace('"ops[1..2]"', '"ops[1..2]", retired = ["ops1"]')
        self.answer("run", status=1)
        self.assertIn("To evict ops1 without its help", self.deploy(code=1).err)

        self.replace('"ops[1..2]", retired = ["ops1"]', '"ops2"')
        self.assertIn("rotate its secrets: token", self.run_command("plan").err)
        self.assertIn("its eviction is complete only after", self.deploy("--limit", "edge").out)
        self.assertRegex(self.deploy().out, "ops1: .* the secrets that it had: token")
        self.assertNotIn("ops1", {call["host"] for call in self.calls()})
        self.assertNotIn("ops1", self.deploy("--dry-run").out)

        self.write("cluster.herd", "service {")  # HEAD, which a rollback then uses, still has the host
        self.assert_refused("HEAD has a host", "rollback", "--yes")

    def test_an_outdated_checkout_cannot_select_only_the_evicted_host(self):
        edge = 'machines edge { hosts = "edge1.example.org", address = "10.0.1.1" }\n'
        self.replace(edge, "")  # so that the evicted host is also the one that each deployment locks
        before = self.commit("Remove the edge")
        self.deploy()
        self.replace('"ops[1..2]"', '"ops2"')
        self.commit("Evict ops1")
        self.deploy()
        self.use_clone(before)
        self.assert_outdated("deploy", "--limit", "ops1")

    def test_a_dry_run_sends_no_secret_to_a_host_that_the_last_deployment_lacked(self):
        def receivers(*words):
            self.deploy("--dry-run", *words)
            return {call["host"] for call in self.calls() if b"hunter2".hex() in call["secrets"].values()}

        shutil.rmtree(self.directory / ".git")  # so that no check of the ancestry refuses the earlier source
        self.assertEqual(receivers(), set())
        self.deploy()
        self.assertEqual(receivers(), {"ops1", "ops2"})
        self.replace('"ops[1..2]"', '"ops2"')
        self.deploy()
        self.source(more=self.more)
        record = self.state / "hosts/10.0.0.1/record"
        record.write_text("99" + record.read_text())  # the evicted host claims to have the latest one
        self.assertEqual(receivers(), {"ops2"})
        self.assertEqual(receivers("--limit", "ops1"), set())
        self.assertIn("ops1 is not in the record of the last deployment", self.deploy("--dry-run").err)

    def test_a_rollback_contacts_a_former_host_only_by_name(self):
        for old, new in (("ops[1..2]", "ops2"), ('"ops[1..2]"', '"ops[1..2]", retired = ["ops1"]'),
                         ("host.number", "if host.number == 1 then 9 else 2")):
            self.source(more=self.more)
            self.replace(old, new)
            for words in ["--dry-run"], ["--yes", "--allow-host", "ops"]:
                self.assert_refused("--allow-host ops1", "rollback", "--to", "HEAD", *words)
        self.rollback("--to", "HEAD", "--dry-run", "--allow-host", "ops1")
        self.assertIn("ops1", self.hosts("probe"))


class Playbook(Checkouts):
    def admit(self, is_dry_run=True, **lines):
        """Runs the playbook's operations up to the first secret. `lines` is what arrive.sh prints on each host.

        Returns the hosts that receive the secret, and the report.
        """
        hosts = ["ops1", "ops2", "edge1.example.org"]
        settings = control.Settings(str(self.directory / "generated/demo"), hosts, given_secrets=[["token"]] * 3,
                                    is_dry_run=is_dry_run)
        directory = Path(control.begin(settings)["directory"])
        control.advance(directory, "admit", [{"item": host, "rc": 0, "stdout": lines.get(host, "")} for host in hosts])
        plans = [json.loads((directory / f"{host}.json").read_text()) for host in hosts]
        receivers = {plan["host"] for plan in plans if plan["given_secrets"] and plan["calls"]["check"]}
        finished = [{"item": host, "operation": "finish"} for host in hosts]
        return receivers, "\n".join(control.advance(directory, "end", finished)["lines"])

    def test_an_older_branch_is_refused_before_it_sends_a_secret(self):
        self.commit_migration()
        self.deploy()
        revision = base64.b64encode((self.state / "hosts/10.0.0.2/revision").read_bytes()).decode()
        self.assertEqual(self.admit(False, ops2=f"herd:revision {revision}")[0], {"ops1", "ops2"})

        self.git("checkout", "--force", "-b", "older", self.first)
        self.replace("64MiB", "66MiB")
        self.run_command("build")
        self.commit("Work on something else")
        receivers, report = self.admit(False, ops2=f"herd:revision {revision}")
        self.assertEqual(receivers, set())
        self.assertIn("this checkout lacks commit", report)

    def test_a_dry_run_sends_no_secret_to_a_host_that_the_last_deployment_lacked(self):
        self.run_command("build")
        self.assertEqual(self.admit()[0], set())
        before, after = "herd:deployed 99 edge1 ops1 ops2\r\n", "herd:deployed 2 edge1 ops2\r\n"
        self.assertEqual(self.admit(ops1=before, ops2=before)[0], {"ops1", "ops2"})
        self.assertEqual(self.admit(False, ops1=before, ops2=after)[0], {"ops1", "ops2"})
        receivers, report = self.admit(ops1=before, ops2=after)
        self.assertEqual(receivers, {"ops2"})
        self.assertIn("ops1 is not in the record of the last deployment", report)


main()
