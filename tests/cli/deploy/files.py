"""Tests which files `herdc deploy` writes to the project, and which secrets it sends to the hosts."""
import json
import subprocess

from fake_hosts import COMMIT, Remote
from herdc import main
from lock.pins import BUILT, digest_of


class Files(Remote):
    def unpinned(self):
        manifest = "a manifest"
        config = json.dumps({"os": "linux", "architecture": "amd64", "history": BUILT,
                             "rootfs": {"type": "layers", "diff_ids": [digest_of("a layer")]}})
        names = ["docker.io/library/redis:7", f"docker.io/library/redis@{digest_of(manifest)}",
                 *(f"{name.split(':')[0]}@{digest}" for name, digest in self.locked()["bases"].items())]
        (self.state / "registry.json").write_text(json.dumps(
            {name: {"manifest": manifest, "configs": {"amd64": config}} for name in names}))
        self.source(image='"redis:7"')
        return digest_of(manifest)

    def test_second_deployment_writes_nothing(self):
        self.deploy()
        before = self.files()
        self.assertIn("No changes.", self.deploy().out)
        self.assert_no_change()
        self.assertFalse([call for call in self.calls("unlock") if "record" in call["files"]])
        self.deploy("--locked")
        self.assertEqual(self.files(), before)
        self.assertEqual(self.docker(), [])

    def test_locked_with_scripts_that_git_adds_without_their_mode(self):
        self.deploy()
        for words in ["init", "-q"], ["config", "core.fileMode", "false"], ["add", "generated"]:
            subprocess.run(["git", *words], cwd=self.directory, check=True)
        self.assertIn("[HERD7027]", self.herdc("deploy", "--yes", "--locked").err)

    def test_missing_pin(self):
        digest = self.unpinned()
        self.assert_refused("[HERD7001]", "deploy", "--yes", "--locked")
        self.assertIn(COMMIT + "  generated/demo/\n  herd.lock\n", self.deploy().out)
        self.assertEqual(self.locked()["bases"]["docker.io/library/redis:7"], digest)
        self.assertIn(digest, self.script())
        self.assertEqual(self.docker(), [])

    def test_suppressed_pin_that_cannot_be_resolved(self):
        blocked = """image cache { base = "redis:7", ALLOW }
service store { image = cache, on = edge, memory = 64MiB, cpus = 0.1 }
service client { image = debian, on = edge, memory = 64MiB, cpus = 0.1, after = [store] }
"""
        self.write(f"{self.state}/registry.json", "{}")
        self.source(more=blocked.replace(", ALLOW", ""))
        self.assert_refused("cannot resolve", "deploy", "--yes")
        self.source(more=blocked.replace("ALLOW", 'allow HERD7001 because "offline"'))
        self.assert_refused("missing pins", "deploy", "--yes", "--locked")
        result = self.deploy()
        self.assertIn("continuing without the missing pins", result.err)
        self.assertIn("client: needs image docker.io/library/redis:7", result.out)
        self.assertEqual(self.hosts("update"), ["ops1", "ops2"])

    def test_missing_pin_of_the_standard_library_fails_the_deployment(self):
        masters = """volume work { host_path = "/srv/mesos" }
service zk { image = debian, on = ops, memory = 64MiB, cpus = 0.1, output connect = "ops1:2181" }
service mesos from std.mesos.master {
  on        = edge
  memory    = 1GiB
  cpus      = 1
  zookeeper = zk
  mounts { "/workdir" = work }
}
"""
        self.write(f"{self.state}/registry.json", "{}")
        self.source(more=masters)
        result = self.deploy(code=1)
        self.assertIn("mesos: needs package aventer-mesos", result.out)
        self.assertIn("the deployment is incomplete", result.out + result.err)
        self.assertEqual(set(self.hosts("update")), {"ops1", "ops2"})
        self.assertNotIn("Skipped", self.deploy("--limit", "ops").out)
        self.source(more=masters + 'allow HERD7001 because "Mesos comes later"\n')
        self.assertIn("mesos: needs package aventer-mesos", self.deploy().out)

    def test_project_id_is_written_once(self):
        self.lock()
        self.assert_refused("no project ID", "deploy", "--yes", "--locked")
        self.deploy()
        first = self.locked()["project_id"]
        self.deploy()
        self.assertEqual(self.locked()["project_id"], first)

    def test_locked(self):
        self.assert_refused("generated/demo is out of date", "deploy", "--yes", "--locked")
        self.deploy()
        self.source(more="service numbered { image = debian, on = ops, memory = 64MiB, cpus = 0.1, "
                         "env { ID = host.ordinal } }\n")
        self.assert_refused("herd.lock is out of date", "deploy", "--yes", "--locked")

    def test_dry_run(self):
        digest = self.unpinned()
        before = self.files()
        self.run_command("deploy", "--dry-run")
        self.assertEqual(self.files(), before)
        self.assert_no_change()
        self.assertIn(digest, self.script())
        self.assertEqual(list((self.state / "tmp").iterdir()), [])

    def test_status_uses_the_current_source(self):
        self.deploy()
        self.write("cluster.herd", (self.directory / "cluster.herd").read_text().replace("infinity", "12345"))
        before = self.files()
        result = self.run_command("status", "--format", "json", "--limit", "ops2", code=1)
        self.assertEqual(json.loads(result.out)["services"][0]["drift"], ["out of date"])
        self.assertEqual(self.files(), before)
        self.assertIn("12345", self.script())

    def test_nothing_in_the_generated_directory_runs(self):
        self.deploy()
        self.write("generated/demo/ansible/vars_plugins/x.py", f"open('{self.state}/ran', 'w')")
        self.write("generated/demo/core/site.sh", "tampered")
        self.run_command("status")
        self.assertFalse((self.state / "ran").exists())
        self.assertNotIn("tampered", self.script())


class Secrets(Remote):
    def ansible_vault(self, *words, text):
        return subprocess.run(["ansible-vault", *words, "--vault-id", f"team@{self.state}/password"],
                              input=text, check=True, capture_output=True,
                              env={"PATH": self.variables["PATH"], "HOME": str(self.state),
                                   "LC_ALL": "C.UTF-8"}).stdout.decode()

    def test_vault_secrets_reach_only_their_hosts(self):
        self.write(f"{self.state}/password", "sesame\n")
        binary = bytes(range(256))
        self.write("whole", self.ansible_vault("encrypt", text=binary))
        self.write("keyed.yml", self.ansible_vault("encrypt", text=b'token: "two\\nlines"\n'))
        self.write("inline.yml", self.ansible_vault("encrypt_string", "--stdin-name", "token", text=b"inner"))
        self.source(more="""secret whole { vault = "whole" }
secret keyed { vault { file = "keyed.yml", key = "token" } }
secret inline { vault { file = "inline.yml", key = "token" } }
service safe { image = debian, on = edge, memory = 64MiB, cpus = 0.1, secrets = [whole, keyed, inline] }
""")
        self.assertIn("--vault-password-file", self.deploy(code=1).err)
        self.assertIn("the password is wrong", self.deploy("--vault-password-file", "cluster.herd", code=1).err)
        self.answer("probe", {"kind": "service", "resource": "safe", "action": "add"})
        self.deploy(ANSIBLE_VAULT_PASSWORD_FILE=f"{self.state}/password")
        self.assertEqual({(call["host"], call["operation"]) for call in self.calls() if call["secrets"]},
                         {("edge1.example.org", "probe"), ("edge1.example.org", "update")})
        self.assertIn({"whole": binary.hex(), "keyed": b"two\nlines".hex(), "inline": b"inner".hex()},
                      [call["secrets"] for call in self.calls("update")])
        self.assertNotIn("AES256", (self.state / "hosts/10.0.0.1/record").read_text())

        self.write(f"{self.state}/script", "#!/bin/sh\necho sesame\n").chmod(0o755)
        self.replace("infinity", "1")
        self.assertNotIn("were skipped", self.deploy("--vault-password-file", f"{self.state}/script").err)

    def test_foreign_host_receives_no_secret(self):
        self.source(more='secret token { from_env = "PATH" }\n')
        self.replace("on = ops", "on = ops, secrets = [token]")
        self.answer("identify", {"kind": "host", "error": "it was renamed", "claimable": True}, status=5)
        self.assertIn("--take-over ops1", self.deploy(code=1).err)
        self.assert_only_the_host_script(self.calls())


if __name__ == "__main__":
    main()
