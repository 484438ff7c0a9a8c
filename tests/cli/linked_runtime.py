"""Tests the generated runtime, which has one file for each folder of its sources."""
import os
import shutil
import subprocess

from herdc import ROOT, Case, main


class LinkedRuntime(Case):
    def setUp(self):
        super().setUp()
        self.temporary = self.directory / "tmp"
        self.temporary.mkdir()

    def build(self, example):
        project = self.directory / example
        shutil.copytree(ROOT / "examples" / example, project, ignore=shutil.ignore_patterns("generated", "README.md"))
        self.assert_code(self.herdc("build", example), 0)
        self.tree = next((project / "generated").glob("*/runtime")).parent
        return project

    def bash(self, code):
        return subprocess.run(["bash", "-euc", f"source runtime/import.sh; {code}"], cwd=self.tree, text=True,
                              capture_output=True, env={**os.environ, "TMPDIR": str(self.temporary), "LC_ALL": "C"})

    def test_a_project_with_one_service_has_at_most_57_files(self):
        project = self.build("one-machine")
        self.assertLessEqual(sum(path.is_file() for path in project.rglob("*")), 57)

    def test_each_file_is_loaded_unchanged_and_has_a_heading(self):
        self.build("factual")
        for linked in set(self.tree.glob("runtime/*")) - {self.tree / "runtime/import.sh"}:
            folder = linked.stem
            directories = (ROOT / f"compiler/runtime/{folder}", ROOT / f"compiler/backend/{folder}/runtime")
            sources = {f"{folder}/{path.relative_to(directory)}": path.read_text()
                       for directory in directories for path in directory.rglob("*") if path.is_file()}
            self.assertTrue(sources, folder)
            words = " ".join(f'"${{runtime_files[{name}]}}"' for name in sources)
            loaded = self.bash(f"load_folder {folder}; printf '%s\\n' {words}")
            self.assertEqual(loaded.stdout, "".join(sources.values()), loaded.stderr)
            for name in sources:
                self.assertIn(f"\n# ==== {name} =", linked.read_text())

    def test_an_error_names_the_module_and_its_line(self):
        self.build("one-machine")
        lines = (ROOT / "compiler/runtime/common/files.sh").read_text().splitlines()
        line_after_head = lines.index("write_durably() {") + 2
        result = self.bash("import service/main; write_durably")
        self.assertIn(f"/common/files.sh: line {line_after_head}: $1: unbound variable", result.stderr)
        result = self.bash("import service/main; compare_descriptions")
        self.assertIn("/service/container/changes.sh: line ", result.stderr)

    def test_the_copies_are_deleted_after_an_import_even_if_it_fails(self):
        self.build("one-machine")
        result = self.bash('import service/main; ls "$TMPDIR"; trap "echo kept" EXIT; import job/main; ls "$TMPDIR"')
        self.assertEqual(result.stdout, "kept\n")
        self.assertNotEqual(self.bash("import service/missing").returncode, 0)
        self.assertEqual(list(self.temporary.iterdir()), [])

    def test_scripts_need_no_temporary_directory(self):
        self.build("one-machine")
        self.temporary.rmdir()
        result = self.bash("core/zookeeper.sh --help")
        self.assertEqual((result.returncode, result.stderr), (0, ""))
        self.assertIn("--dry-run", result.stdout)


if __name__ == "__main__":
    main()
