"""Tests the generated runtime, which has one file of ordinary Bash for each folder of its sources."""
import os
import re
import shutil
import subprocess
from pathlib import Path

from herdc import ROOT, Case, main

BASH = shutil.which("bash")


def sources_of(folder):
    """Returns the text of each source file of a folder, by a path such as docker/flags.tsv."""
    runtime = ROOT / "runtime"
    return {str(path.relative_to(runtime)): path.read_text()
            for path in (runtime / folder).rglob("*") if path.is_file()}


def is_module(text):
    return text.startswith("# shellcheck shell=bash\n")


class LinkedRuntime(Case):
    def build(self, example):
        project = self.directory / example
        shutil.copytree(ROOT / "examples" / example, project, ignore=shutil.ignore_patterns("generated", "README.md"))
        self.assert_code(self.herdc("build", example), 0)
        self.tree = next((project / "generated").glob("*/runtime")).parent.resolve()
        return project

    def linked_files(self):
        return sorted(set(self.tree.glob("runtime/*")) - {self.tree / "runtime/import.sh"})

    def run_with_only(self, programs, *words):
        """Runs Bash in the generated directory, with no other programs in PATH."""
        directory = self.directory / "bin"
        directory.mkdir(exist_ok=True)
        for name in programs:
            (directory / name).symlink_to(shutil.which(name))
        return subprocess.run([BASH, *words], cwd=self.tree, text=True, capture_output=True,
                              env={**os.environ, "PATH": str(directory), "LC_ALL": "C"})

    def bash(self, code):
        return self.run_with_only([], "-euc", f"source runtime/import.sh; {code}")

    def test_an_error_in_a_generated_script_names_a_committed_file_and_its_line(self):
        project = self.build("one-machine")
        subprocess.run(["git", "init", "--quiet"], cwd=project, check=True)
        subprocess.run(["git", "add", "."], cwd=project, check=True)

        result = self.run_with_only(["dirname"], "core/zookeeper.sh", "--help")

        error = re.fullmatch(r"(.*): line (\d+): cat: command not found\n", result.stderr)
        self.assertTrue(error, result.stderr)
        file, line = Path(error[1]), int(error[2])
        self.assertEqual(file, self.tree / "runtime/service.sh")
        staged = subprocess.check_output(["git", "show", f":./{file.name}"], cwd=file.parent, text=True)
        self.assertEqual(staged.splitlines()[line - 2:line], ["service_usage() {", "  cat <<END"])

    def test_bash_knows_the_file_and_the_line_of_each_function(self):
        self.build("factual")
        for linked in self.linked_files():
            lines = linked.read_text().splitlines()
            names = [name for text in sources_of(linked.stem).values() if is_module(text)
                     for name in re.findall(r"^(\w+)\(\) ", text, re.MULTILINE)]
            result = self.bash(f"import {linked.stem}; shopt -s extdebug; declare -F {' '.join(names)}")
            self.assertEqual((result.returncode, result.stderr), (0, ""))
            for name, line, file in (row.split(" ", 2) for row in result.stdout.splitlines()):
                self.assertEqual(file, str(linked), name)
                self.assertTrue(lines[int(line) - 1].startswith(f"{name}() "), name)

    def test_each_source_file_follows_its_heading_unchanged(self):
        self.build("factual")
        for linked in self.linked_files():
            sources = sources_of(linked.stem)
            self.assertTrue(sources, linked)
            for path, text in sources.items():
                section = f"\n# {f'==== {path} ':=<118}\n"
                if is_module(text):
                    section += re.sub(r"^(# shellcheck shell=bash|import .*)\n", "", text, flags=re.MULTILINE)
                else:
                    loaded = self.bash(f"import {linked.stem}; printf '%s\\n' \"${{runtime_files[{path}]}}\"")
                    self.assertEqual(loaded.stdout, text, loaded.stderr)
                self.assertTrue(section in linked.read_text(), path)

    def test_an_import_starts_no_program_and_keeps_the_state_of_the_shell(self):
        self.build("factual")
        state = "trap; umask; set +o; shopt; pwd"
        folders = "deploy group images job prepare"
        result = self.bash(f"trap : EXIT; umask 077; {state}; echo ---; import {folders}; {state}")
        self.assertEqual((result.returncode, result.stderr), (0, ""))
        before, after = result.stdout.split("---\n")
        self.assertEqual(before, after)

    def test_a_later_import_does_not_follow_a_link_that_has_been_switched(self):
        self.build("one-machine")
        link = self.directory / "current"
        link.symlink_to(self.tree)
        code = f"source {link}/runtime/import.sh; ln -sfn missing {link}; import service/main; declare -F service_main"
        result = self.run_with_only(["ln"], "-euc", code)
        self.assertEqual((result.stdout, result.stderr), ("service_main\n", ""))

    def test_a_nomad_launcher_has_nothing_of_the_agent(self):
        self.build("nomad")
        result = self.bash("umask 077; import nomad/launch; umask; is_imported agent || echo separate")
        self.assertEqual((result.stdout, result.stderr), ("0077\nseparate\n", ""))


if __name__ == "__main__":
    main()
