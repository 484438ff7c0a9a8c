"""Upgrades each project of the corpus with the steps of the changelog, and tests that it keeps what it had."""
import os
import re
import shutil
import subprocess
from pathlib import Path

from changelog import RELEASES, read_steps
from facts import read_facts
from herdc import HERDC, Case, main

GIT = {"GIT_CONFIG_GLOBAL": os.devnull, "GIT_AUTHOR_NAME": "test", "GIT_AUTHOR_EMAIL": "test@example.com",
       "GIT_COMMITTER_NAME": "test", "GIT_COMMITTER_EMAIL": "test@example.com"}
STEPS = read_steps()


class Projects(Case):
    def test_each_project_keeps_its_data_and_each_step_is_used(self):
        self.used = set()
        root = self.directory
        for release in RELEASES:
            shutil.copytree(release / "keys", Path(os.environ["XDG_CONFIG_HOME"], "herdc/keys"), dirs_exist_ok=True)
            for project in sorted((release / "projects").iterdir()):
                with self.subTest(release=release.name, project=project.name):
                    self.directory = shutil.copytree(project, root / release.name / project.name)
                    self.upgrade(release, project)
        blocks = {(step.title, block) for step in STEPS for block in step.blocks() if block.tag != "host"}
        self.assertEqual(blocks - self.used, set(), "no project of the corpus needs these")

    def upgrade(self, release, project):
        self.assert_runs("git init --quiet && git add --all && git commit --quiet --message=released")
        changes = []
        for step in STEPS:
            if step.affects(release) and all(self.shell(test).returncode == 0 for test in step.comments("if")):
                self.take(step)
                changes += step.comments("changes")
        self.assert_runs("herdc build --check && test -z \"$(git status --porcelain)\"")

        before, after = read_facts(project), read_facts(self.directory)
        for kind in "--mount=", "--env=", "--publish=", "FROM docker.io/debian:":
            self.assertTrue(any(kind in fact for fact in before), f"facts.py has found no {kind}")
        differences = [f"{'-' if fact in before else '+'} {fact}" for fact in sorted(before ^ after)
                       if not any(re.search(pattern, fact) for pattern in changes)]
        self.assertEqual(differences, [])
        self.assert_secrets(release / "secrets" / f"{project.name}.tsv")

    def take(self, step):
        for command in step.comments("setup"):
            self.assert_runs(command)
        for block in step.blocks():
            if block.language == "diff":
                if self.edit(self.directory / block.tag, block.body):
                    self.used.add((step.title, block))
            elif block.tag != "host":
                self.assert_runs(block.body)
                self.used.add((step.title, block))

    def edit(self, path, diff):
        """Applies `diff` if the file has its old lines, and returns whether it has."""
        old, new = ("".join(f"{line[1:]}\n" for line in diff.splitlines() if line[:1] != sign) for sign in "+-")
        text = path.read_text()
        path.write_text(text.replace(old, new))
        return old in text

    def assert_secrets(self, table):
        for environment, name, value in (line.split("\t") for line in table.read_text().splitlines()):
            result = self.herdc("secret", "get", name, *([f"--env={environment}"] if environment else []))
            self.assertEqual((result.code, result.out), (0, value), f"{environment} {name}: {result}")

    def shell(self, script):
        return subprocess.run(["bash", "-ec", f'herdc() {{ "$HERDC" "$@"; }}\n{script}'], cwd=self.directory,
                              env={**os.environ, **GIT, "HERDC": str(Path(HERDC).resolve())}, text=True,
                              stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)

    def assert_runs(self, script):
        done = self.shell(script)
        self.assertEqual(done.returncode, 0, f"{script}\n{done.stdout}")


if __name__ == "__main__":
    main()
