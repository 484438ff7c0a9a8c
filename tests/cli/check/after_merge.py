"""Tests a project that builds after the merge: its setup, its hook, and ci/release.sh with a fake ansible-playbook.

tests/scenarios/cases/deploy-ci-ansible.sh runs the workflow with real hosts and images.
"""
import json

from herdc import main
from check.pre_commit import SCRIPT, Repository

# Records the commit that it would deploy, and the one that the forge has.
PLAYBOOK = '#!/bin/sh\necho $(git rev-parse HEAD) $(git -C ../forge rev-parse main) >>../played\n'


class AfterMerge(Repository):
    def setUp(self):
        super().setUp()
        self.top = self.directory.parent
        self.write("../bin/ansible-playbook", PLAYBOOK).chmod(0o755)
        self.run_in(self.top, "ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", "key")
        self.environment.update(HERD_SSH_KEY=(self.top / "key").read_text(), HERD_PUSH_TOKEN="token")

    def init(self):
        return self.run_in(self.directory, "herdc", "init", "--ci", "github-ansible", fine=False)

    def publish(self):
        self.assertEqual(self.init().returncode, 0)
        self.git("add", "--all")
        self.git("commit", "--message=first")
        self.run_in(self.top, "git", "clone", "--bare", "project", "forge")
        self.run_in(self.top, "git", "clone", "forge", "runner")
        self.git("remote", "add", "origin", "../forge")

    def release(self):
        return self.run_in(self.top / "runner", "bash", "ci/release.sh", str(self.top / "forge"), "main", fine=False)

    def assert_released(self):
        done = self.release()
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        deployed, pushed = (self.top / "played").read_text().splitlines()[-1].split()
        self.assertEqual(deployed, pushed)
        self.git("pull", "--ff-only", "origin", "main")
        self.assert_code(self.herdc("build", "--check"), 0)

    def commit_edit(self, old, new):
        self.edit(old, new)
        self.git("commit", "--all", "--message=edit")

    def check(self):
        self.git("add", "--all")
        return self.herdc("check", "--staged")

    def test_the_setup_needs_a_registry_and_no_signed_builds(self):
        signers = self.write("herd.signers", "")
        self.assertIn("cannot use signed builds", self.init().stderr)
        signers.unlink()
        self.edit(', registry = "registry.example.com:5000"', "")
        self.assertIn("needs a registry", self.init().stderr)
        self.assertFalse((self.directory / "ci").exists())

    def test_the_setup_keeps_existing_settings(self):
        settings = self.write("herd.toml", "[check]\n")
        self.assertIn("build-after-merge = true", self.init().stdout)
        self.assertEqual(settings.read_text(), "[check]\n")

    def test_the_hook_accepts_a_change_of_the_source_but_no_manual_edit(self):
        self.publish()
        self.assert_released()
        for old, new in ("64MiB", "96MiB"), ("ops[1..3]", "ops[1..4]"):
            self.edit(old, new)
            result = self.check()
            self.assert_code(result, 0)
            self.assertNotIn("generated", result.err)
            self.git("commit", "--message=edit")
        self.edit("set -euo", "set -eu", SCRIPT)
        self.assertIn("1 edited: core/web.sh", self.check().err)

    def test_new_code_is_planned_without_a_warning(self):
        self.write("app/Dockerfile", "FROM debian\nCOPY . /app\n")
        self.cluster(more='image app { dockerfile = "app/Dockerfile" }\n')
        self.edit("image  = debian", "image  = app")
        self.build()
        reference = (self.directory / "generated/demo/images/build.d/app.conf").read_text().split("'")[1].split()[1]
        lock = json.loads((self.directory / "herd.lock").read_text())
        build = {"reference": reference, "id": "sha256:" + "1" * 64, "context": "sha256:" + "2" * 64}
        self.write("herd.lock", json.dumps({**lock, "images": {"demo": {"app": build}}}))
        self.publish()
        self.write("app/main.py", "")
        checked, planned = self.check(), self.herdc("plan")
        self.assert_code(checked, 0)
        self.assertRegex(planned.out, "replace.*web")
        self.assertNotIn("HERD7047", f"{checked} {planned}")

    def test_a_merge_during_the_build_is_released_too(self):
        self.publish()
        self.commit_edit("64MiB", "96MiB")
        self.write("../runner/.git/hooks/pre-push",
                   '#!/bin/sh\nrm "$0"\nenv -u GIT_DIR git -C ../project push origin main\n').chmod(0o755)
        self.assert_released()
        self.assertIn("96m", (self.directory / SCRIPT).read_text())
        newest = self.git("rev-parse", "HEAD").stdout
        self.assert_released()  # the run of that merge
        self.assertEqual(self.git("rev-parse", "HEAD").stdout, newest)

    def test_nothing_is_deployed_if_the_push_is_rejected(self):
        self.publish()
        self.write("../forge/hooks/pre-receive", "#!/bin/sh\nexit 1\n").chmod(0o755)
        self.assertIn("HERD_PUSH_TOKEN cannot push to main", self.release().stderr)
        self.assertFalse((self.top / "played").exists())

    def test_all_merges_since_the_last_release_are_checked(self):
        self.edit("  env {", '  mounts { "/data" = data }\n  env {')
        self.edit("service web", 'volume data { host_path = "/srv/data" }\nservice web')
        self.publish()
        self.assert_released()
        self.commit_edit("/srv/data", "/srv/typo")
        self.commit_edit("64MiB", "96MiB")
        self.git("push", "origin", "main")
        done = self.release()
        self.assertEqual(done.returncode, 1, done.stderr)
        self.assertIn("/srv/typo", done.stderr)
        self.assertEqual(len((self.top / "played").read_text().splitlines()), 1)

    def test_merges_that_are_refused_only_together_are_released_one_by_one(self):
        self.cluster(on="ops\n  ports { http = 8001 }")
        self.publish()
        self.assert_released()
        self.commit_edit("8001", "8002")
        self.edit("service web", "service api { image = debian, on = ops, memory = 64MiB, cpus = 0.1, "
                                 "ports { http = 8001 } }\nservice web")
        self.assert_code(self.check(), 0)
        self.git("commit", "--message=Take the port")
        self.assert_code(self.herdc("check", "--staged", "--from", "HEAD~2"), 1)  # as one pull request

        self.git("push", "origin", "main")
        done = self.release()
        self.assertEqual(done.returncode, 1, done.stderr)
        self.assertRegex(done.stderr, r"(?s)HERD7057.*refused only together.*Take the port.*revert the later one")
        self.assertEqual(len((self.top / "played").read_text().splitlines()), 1)

        later = self.git("rev-parse", "HEAD").stdout.strip()
        for words in ("revert", "--no-edit"), ("cherry-pick",):
            self.git(*words, later)
            self.git("push", "origin", "main")
            self.assert_released()
        self.assertTrue((self.directory / "generated/demo/core/api.sh").exists())


if __name__ == "__main__":
    main()
