"""Tests recorded builds across branches, failed deployments and environments, with a fake Docker and fake hosts."""
import json
import shutil
import subprocess
import sys

from fake_hosts import COMMIT, History
from herdc import main

WEB = 'image web { dockerfile = "web/Dockerfile" }\n'
SMALL = "memory = 64MiB, cpus = 0.1"
ENVIRONMENTS = 'environment production {}\nenvironment staging {}\nallow HERD4208 because "a test"\n'
# Prints the bundles that the playbook offers to ops1 if `site` needs an image there.
PLAYBOOK_BUNDLES = """\
import sys
from types import SimpleNamespace
sys.path.insert(0, "ansible/roles/herd/module_utils")
from herd import cluster, plans, run
tree = cluster.Cluster(".")
step = SimpleNamespace(name="site", resource=tree.services["site"], report={"needs_image": True, "missing_images": []})
print(*plans.describe_images(run.Run(tree, run.Settings(".", ["ops1"])), "ops1", [step])["bundles"].values())
"""


class Project(History):
    more = WEB

    def setUp(self):
        super().setUp()
        self.write("web/Dockerfile", "FROM debian:bookworm-20260824-slim\nUSER 1000\n")
        self.write("web/page", "one")
        self.source("web", self.more)

    def builds(self, tree="demo"):
        """Returns the recorded IDs by image."""
        return {name: build["id"] for name, build in self.locked().get("images", {}).get(tree, {}).items()}

    def built(self):
        """Returns the images that the last command has built."""
        return sorted(line.split("--tag ")[1].split(":")[0].split("/")[-1] for line in self.docker("build"))

    def forget_images(self):
        shutil.rmtree(self.state / "images")


class Branches(Project):
    def setUp(self):
        super().setUp()
        self.git("init", "--initial-branch=main")
        self.record("base")

    def record(self, name):
        self.write("web/" + name, name)
        self.run_command("build", "--images")
        self.commit(name)

    def playbook_bundles(self):
        return subprocess.run([sys.executable, "-B", "-c", PLAYBOOK_BUNDLES], cwd=self.directory / "generated/demo",
                              check=True, stdout=subprocess.PIPE, text=True).stdout.split()

    def merge_two_builds(self):
        """Returns the files that conflict."""
        self.git("branch", "other")
        self.record("ours")
        self.git("checkout", "other")
        self.record("theirs")
        with self.assertRaises(subprocess.CalledProcessError):
            self.git("merge", "main")
        return self.git("diff", "--name-only", "--diff-filter=U").split()

    def test_a_merge_drops_both_builds(self):
        self.assertIn("herd.lock", self.merge_two_builds())
        self.run_command("build")
        self.assertEqual(self.builds(), {})
        self.commit("merge")
        self.assertIn("\nmissing_builds=(web)\n", (self.directory / "generated/demo/core/site.sh").read_text())
        self.assertEqual(self.playbook_bundles(), [])
        variables = (self.directory / "generated/demo/ansible").rglob("*.json")
        self.assertRegex("".join(path.read_text() for path in variables), r'"missing_builds": \[\s*"web"')
        self.assert_refused("no up-to-date build of web", "deploy", "--yes", "--locked")
        self.assertIn("would build image web", self.deploy("--dry-run").out)
        self.assertNotIn("missing_builds", self.script())
        self.deploy()
        self.assertEqual(self.built(), ["web"])
        self.assertNotIn("missing_builds", self.script())

    def test_a_merge_keeps_the_builds_that_do_not_conflict(self):
        self.source("web", WEB + 'image tool { base = debian, labels { purpose = "tool" } }\n')
        self.record("tool")
        tool = self.builds()["tool"]
        self.merge_two_builds()
        self.run_command("build")
        self.assertEqual(self.builds(), {"tool": tool})

    def test_a_launcher_refuses_an_image_of_the_checkout_without_a_build(self):
        for registry in "", ', registry = "registry.example.com"':
            self.source("web", WEB + f"image child {{ base = web }}\napp shop {{ image = child, {SMALL} }}\n", registry)
            self.run_command("build")
            launcher = (self.directory / "generated/demo/marathon/launch.sh").read_text()
            self.assertIn("missing_digests=(\n  [shop]=child\n)", launcher)

    def test_the_files_that_a_build_changes(self):
        self.record("next")
        self.assertEqual(self.git("show", "--name-only", "--format=").split(),
                         ["generated/demo/core/site.sh", "generated/demo/herd.manifest.json",
                          "generated/demo/images/build.d/web.conf", "herd.lock", "web/next"])

    def test_git_ignores_the_files_of_a_build_on_a_branch_without_their_environment(self):
        self.git("checkout", "-b", "environments")
        self.source("web", WEB + ENVIRONMENTS)
        self.record("environments")
        self.git("checkout", "main")
        self.assertTrue((self.directory / "generated/demo-staging/images/built.json").exists())
        self.assertEqual(self.git("status", "--short"), "")

    def test_one_commit_has_a_deployed_change_and_its_build(self):
        self.write("web/page", "two")
        self.deploy()
        self.commit("change")
        self.use_clone()
        self.deploy("--locked", "--dry-run")

    def test_a_revert_finds_its_bundle(self):
        self.source("web", WEB + 'image tool { base = debian, labels { purpose = "tool" } }\n')
        self.record("good")
        bundle = f"web-{self.builds()['web'][7:19]}.tar"
        self.record("bad")
        self.git("revert", "--no-edit", "HEAD")
        self.forget_images()
        self.assertIn("2 images: 2 recorded", self.run_command("audit").out)
        self.assertEqual(self.playbook_bundles(), [bundle])
        self.assertTrue((self.directory / "generated/demo/images/bundle" / bundle).is_file())

    def test_the_hook_can_refuse_an_outdated_build(self):
        self.write("herd.toml", '[check]\nerror-on = ["HERD7047"]\n')
        self.write("web/page", "two")
        self.git("add", "--all")
        result = self.run_command("check", "--staged", code=1)
        self.assertIn("HERD7047", result.out + result.err)
        self.record("more")
        self.run_command("check", "--staged")


class Unused(Project):
    more = WEB + f"""\
image tool {{ base = debian, labels {{ purpose = "tool" }} }}
image other {{ base = tool, labels {{ purpose = "other" }} }}
service idle {{ image = other, on = edge, {SMALL}, args = ["sleep", "infinity"] }}
"""

    def deploy_and_edit(self):
        self.deploy()
        self.write("web/page", "two")
        return self.builds()

    def test_a_rolled_back_build_changes_no_file_and_is_reused(self):
        before = self.deploy_and_edit()
        self.answer("update", status=1)
        self.assertNotIn(COMMIT, self.deploy(code=1).out)
        self.assertEqual((self.built(), self.builds()), (["web"], before))
        self.run_command("build", "--check")
        self.answer("update")
        self.deploy()
        self.assertEqual(self.built(), [])
        self.assertNotEqual(self.builds()["web"], before["web"])

    def test_a_deployment_that_stops_before_its_first_step(self):
        before = self.deploy_and_edit()
        self.answer("probe", status=1)
        self.assertNotIn(COMMIT, self.deploy(code=1).out)
        self.assertEqual((self.built(), self.builds()), (["web"], before))

    def test_a_build_that_one_host_runs_is_recorded(self):
        before = self.deploy_and_edit()
        self.write(f"{self.state}/hosts/10.0.0.2/update.json", json.dumps({"status": 1}))
        self.deploy(code=1)
        self.assertNotEqual(self.builds()["web"], before["web"])

    def test_a_build_that_may_be_running_is_recorded(self):
        before = self.deploy_and_edit()
        self.answer("update", status=3)
        self.deploy("--wait=1", code=1)
        self.assertNotEqual(self.builds()["web"], before["web"])

    def test_a_build_that_a_job_has_run_is_recorded(self):
        self.source("web", WEB + f'job migrate {{ image = web, on = "ops1", before = [site], {SMALL} }}\n')
        before = self.deploy_and_edit()
        self.answer("probe", {"kind": "service", "resource": "migrate", "action": "run"})
        self.answer("update", status=1)
        self.deploy(code=1)
        self.assertNotEqual(self.builds()["web"], before["web"])

    def test_a_partial_deployment_records_its_images_with_their_parents(self):
        self.deploy("--only", "idle")
        self.assertEqual(sorted(self.builds()), ["other", "tool"])
        self.deploy()
        self.assertEqual(sorted(self.builds()), ["other", "tool", "web"])
        self.assertEqual(self.built() + self.docker("save"), [])  # it is neither built nor audited again


class Environments(Project):
    more = WEB + "image child { base = web }\n" + ENVIRONMENTS

    def deploy_to(self, environment, **variables):
        shutil.rmtree(self.state / "hosts", ignore_errors=True)  # the environments have the same fake hosts
        return self.deploy("--env", environment, **variables)

    def assert_shared(self, *names):
        staging, production = self.builds("demo-staging"), self.builds("demo-production")
        self.assertEqual(staging.keys(), production.keys())
        self.assertEqual(sorted(name for name in staging if staging[name] == production[name]), sorted(names))

    def test_production_runs_the_build_of_staging(self):
        for page in "one", "two":
            self.write("web/page", page)
            self.deploy_to("staging")
            self.assertIn("uses the build of web that was made for demo-staging", self.deploy_to("production").err)
            self.assertEqual(self.built(), [])
            self.assert_shared("child", "web")

    def test_other_code_is_built(self):
        self.deploy_to("staging")
        self.write("web/page", "two")
        self.deploy_to("production")
        self.assert_shared()

    def test_build_images_builds_once_and_saves_for_each(self):
        self.run_command("build", "--images")
        self.assertEqual(self.built(), ["child", "web"])
        self.assert_shared("child", "web")
        self.assertEqual(len(list(self.directory.glob("generated/*/images/bundle/*.tar"))), 4)

    def test_a_build_that_this_machine_lacks_is_made_again(self):
        self.deploy_to("staging")
        self.forget_images()
        self.assertIn("web is built again, because this machine lacks", self.deploy_to("production").err)
        self.assert_shared()

    def test_build_secrets_exclude_an_image_and_its_children(self):
        self.write("web/Dockerfile", "FROM debian:bookworm-20260824-slim\nRUN --mount=type=secret,id=a true\n")
        self.replace('Dockerfile" }', 'Dockerfile", build_secrets { a = token } }\n'
                                      'secret token { command = ["echo", "x"] }\n'
                                      'image tool { base = debian, labels { purpose = "tool" } }')
        self.run_command("build", "--images")
        self.assert_shared("tool")

    def test_the_build_of_a_host_stays_in_its_environment(self):
        self.deploy_to("staging", DOCKER_HOST="ssh://ops1")
        self.write("cluster.herd", (self.directory / "cluster.herd").read_text() + "image late { base = web }\n")
        self.deploy_to("staging")  # it builds on that image here
        self.deploy_to("production")
        self.assert_shared()


class Upgrade(Project):
    def setUp(self):
        super().setUp()
        self.git("init")
        self.run_command("build")

    def commit_other_output(self, *paths):
        """Commits a manifest in which these files differ, as another version of herdc would have written it."""
        file = self.directory / "generated/demo/herd.manifest.json"
        manifest = json.loads(file.read_text())
        for files in manifest["files"].values():
            for path in files.keys() & set(paths):
                files[path]["sha256"] = "0" * 64
        original = file.read_text()
        file.write_text(json.dumps(manifest))
        self.commit("old")
        file.write_text(original)
        self.git("add", "--all")

    def test_the_plan_and_the_hook_name_what_differs(self):
        self.commit_other_output("core/site.sh", "images/web/Dockerfile")
        plan = self.run_command("plan", "--exit-code", code=1)
        self.assertNotIn("no changes", plan.out)
        for output in plan.err, self.run_command("check", "--staged").err:
            self.assertIn("may also change these: service site; image web\n", output)

    def test_another_environment_is_not_affected(self):
        self.source("web", WEB + ENVIRONMENTS.replace("production", "default"))
        self.run_command("build")
        self.commit_other_output("core/site.sh")
        self.assertEqual(self.run_command("plan").out.count("baseline are out of date"), 1)

    def test_the_same_output_is_no_change(self):
        self.commit_other_output()
        self.assertIn("no changes", self.run_command("plan", "--exit-code").out)
        self.assertNotIn("differs", self.run_command("check", "--staged").err)


if __name__ == "__main__":
    main()
