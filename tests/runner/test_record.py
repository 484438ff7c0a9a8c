"""Runs tests/run.sh in a small CMake project whose tests are shell scripts, and checks what it runs and records."""
import os
import re
import shutil
import signal
import subprocess
import tempfile
import time
import unittest
from pathlib import Path

import ctest
import frozen
import main
import record
import schedule

ROOT = Path(__file__).resolve().parents[2]
FILES = {
    ".gitignore": "/build/\n",
    "CMakePresets.json": """{ "version": 6, "configurePresets": [
        { "name": "quick", "generator": "Ninja", "binaryDir": "${sourceDir}/build/quick" }] }""",
    "CMakeLists.txt": """
        cmake_minimum_required(VERSION 3.25)
        project(small NONE)
        enable_testing()
        include(cmake/test.cmake)
        foreach(name one two)
          add_custom_target(${name} COMMAND touch built-${name})
          herdc_test(slow/${name} SET e2e NEEDS ${name} COMMAND sh ${CMAKE_SOURCE_DIR}/${name}.sh)
        endforeach()
        herdc_test(slow/random SET soak COMMAND true)
        herdc_test(fast/missing SET extended COMMAND no-such-program)""",
    "one.sh": "exit 0\n",
    "two.sh": "exit 0\n",
}


class Runner(unittest.TestCase):
    def setUp(self):
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory())).resolve()
        for name, text in FILES.items():
            self.write(name, text)
        for path in [ROOT / "cmake/test.cmake", *ROOT.glob("tests/*.sh"), *ROOT.glob("tests/runner/*.py")]:
            shutil.copy(path, self.write(path.relative_to(ROOT), ""))
        self.git("init")

    def git(self, *words):
        return subprocess.run(["git", "-C", self.root, *frozen.IDENTITY, *words], capture_output=True, text=True,
                              check=True).stdout.strip()

    def commit(self):
        self.git("add", "--all")
        self.git("commit", "--no-gpg-sign", "--message", "Edit")
        return self.git("rev-parse", "--short=12", "HEAD")

    def write(self, name, text):
        path = self.root / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
        return path

    def start(self, *options, **variables):
        environment = {name: value for name, value in os.environ.items() if not name.startswith(("CI", "HERDC"))}
        return subprocess.Popen([self.root / "tests/run.sh", "--no-packages", "-j", "1", *options],
                                env={**environment, **variables}, stdout=subprocess.PIPE, stderr=subprocess.PIPE,
                                text=True)

    def run_tests(self, *options, status=0, **variables):
        process = self.start(*options, **variables)
        output, errors = process.communicate()
        self.assertEqual(process.returncode, status, output + errors)
        return output

    def run_oldest(self, minutes=5, status=0):
        """Returns the names of the tests that were started, in order."""
        output = self.run_tests("--oldest", "--minutes", str(minutes), status=status)
        return [line.split()[1] for line in output.splitlines() if line.startswith("starting")]

    def oldest(self, *options):
        return [line.split()[0] for line in self.run_tests("--oldest", *options).splitlines()]

    def entries(self):
        return record.read(self.root / "tests/passed.tsv")

    def results(self):
        return {name: entry.result for name, entry in self.entries().items()}

    def recorded_commit(self, name, *options):
        """Runs one test, and returns the commit of its entry."""
        self.run_tests("-R", name, *options)
        return self.entries()[name].commit

    def write_record(self, *entries):
        self.write("tests/passed.tsv", "".join("\t".join(entry) + "\n" for entry in entries))

    def wait_for(self, name):
        limit = time.monotonic() + 120
        while not (self.root / name).exists():
            self.assertLess(time.monotonic(), limit, f"{name} did not appear")
            time.sleep(0.05)

    def test_the_runner_knows_the_sets_and_the_record_of_this_repository(self):
        in_cmake = re.search(r"set\(HERDC_TEST_SETS (.*)\)", (ROOT / "cmake/test.cmake").read_text())[1]
        self.assertEqual(in_cmake.split(), list(main.SETS))
        self.assertTrue(record.read(main.RECORD))

    def test_a_run_records_its_commit_and_changes_only_the_record(self):
        commit = self.commit()
        self.assertEqual(self.recorded_commit("slow/one"), commit)
        self.assertEqual(self.git("status", "--porcelain"), "?? tests/passed.tsv")
        self.assertEqual(self.recorded_commit("slow/two", "--oldest", "--minutes", "5"), commit)

    def test_uncommitted_changes_are_marked(self):
        self.assertEqual(self.recorded_commit("slow/random"), "unknown")
        commit = self.commit()
        self.write("new.sh", "")
        self.assertEqual(self.recorded_commit("slow/one"), f"{commit}-dirty")
        commit = self.commit()
        self.write("new.sh", "edited")
        self.assertEqual(self.recorded_commit("slow/two", "--oldest", "--minutes", "5"), f"{commit}-dirty")

    def test_an_edit_during_the_build_is_marked(self):
        self.write("CMakeLists.txt", FILES["CMakeLists.txt"].replace("touch built-${name}", "touch ../../new"))
        commit = self.commit()
        self.assertEqual(self.recorded_commit("slow/two"), f"{commit}-dirty")

    def test_a_commit_during_a_test_is_not_recorded_as_tested(self):
        self.write("one.sh", f"cd {self.root}; echo >>two.sh\n"
                             f"git {' '.join(frozen.IDENTITY)} commit --no-gpg-sign --all --message Later\n")
        commit = self.commit()
        self.assertEqual(self.recorded_commit("slow/one"), f"{commit}-dirty")

    def test_a_failure_is_recorded_until_the_test_passes(self):
        self.write("two.sh", "exit 1\n")
        self.assertEqual(self.run_oldest(status=1), ["slow/one", "slow/two"])
        self.assertEqual(self.results(), {"slow/one": "passed", "slow/two": "failed"})
        self.write("two.sh", "exit 0\n")
        self.assertEqual(self.run_oldest(), ["slow/two", "slow/one"])
        self.assertEqual(self.results(), {"slow/one": "passed", "slow/two": "passed"})

    def test_failures_go_first_then_new_tests_and_then_the_oldest_whatever_git_knows(self):
        self.write_record(("slow/one", "passed", "rebased", "2026-01-01", "1"),
                          ("slow/two", "failed", "rebased", "2026-02-01", "1"))
        self.assertEqual(self.oldest("-L", "slow"), ["slow/two", "slow/random", "slow/one"])
        self.write_record(("slow/one", "passed", self.commit(), "2026-02-01", "1"),
                          ("slow/two", "passed", "rebased", "2026-01-01", "9"))
        self.assertEqual(self.oldest(), ["slow/two", "slow/one"])
        self.assertEqual(self.run_oldest(), ["slow/two", "slow/one"])

    def test_a_test_that_does_not_fit_is_left_out(self):
        self.write_record(("slow/one", "failed", "old", "2026-01-01", "600"))
        self.assertEqual(self.run_oldest(minutes=5), ["slow/two"])

    def test_a_test_that_hung_runs_again(self):
        self.write_record(("slow/one", "failed", "old", "2026-01-01", "1200"))
        self.assertEqual(self.run_oldest(minutes=10), ["slow/one", "slow/two"])

    def test_the_entries_of_other_builds_and_of_later_runs_stay(self):
        self.write_record(("slow/static", "passed", "old", "2026-01-01", "1"),
                          ("slow/two", "failed", "newer", "2999-01-01", "1"))
        self.run_tests("-R", "two")
        self.assertEqual(self.results(), {"slow/static": "passed", "slow/two": "failed"})

    def test_a_malformed_record_is_refused(self):
        for row in ("slow/one", "passed"), ("slow/one", "old", "passed", "2026-01-01", "1"):
            self.write_record(row)
            self.run_tests("--oldest", status=2)

    def test_the_variables_of_a_git_hook_do_not_expose_the_repository(self):
        def repository():
            return {path: path.read_bytes() for path in self.root.glob(".git/**/*") if path.is_file()}

        before = repository()
        self.run_tests("--oldest", "--minutes", "5",
                       GIT_DIR=f"{self.root}/.git", GIT_INDEX_FILE=f"{self.root}/.git/index")
        self.assertEqual(repository(), before)

    def test_edits_during_a_run_do_not_reach_it(self):
        self.write("one.sh", f"touch {self.root}/started; until [ -e {self.root}/edited ]; do sleep 0.05; done\n")
        commit = self.commit()
        process = self.start("--oldest", "--minutes", "5")
        self.wait_for("started")
        self.write("two.sh", "exit 1\n")
        self.write("edited", "")
        process.communicate()
        self.assertEqual(self.results(), {"slow/one": "passed", "slow/two": "passed"})
        self.assertEqual(self.entries()["slow/two"].commit, commit)

    def test_the_log_shows_the_progress_of_a_running_test(self):
        self.write("one.sh", "echo first step\n"
                   f"until grep -q 'first step' {self.root}/build/logs/slow/one.log; do sleep 0.05; done\n")
        self.assertIn("progress in", self.run_tests("-R", "one"))

    def test_variants_and_ci_are_not_recorded(self):
        self.run_tests("-R", "two", HERDC_GUARANTEES="some")
        self.run_tests("-R", "two", CI="true")
        self.assertEqual(self.results(), {})

    def test_a_selected_test_builds_only_its_own_targets(self):
        self.run_tests("-R", "two")
        self.assertEqual([path.name for path in self.root.glob("build/quick/built-*")], ["built-two"])
        self.assertEqual(self.results(), {"slow/two": "passed"})

    def test_a_skip_is_no_pass_and_a_missing_program_is_no_skip(self):
        self.write("one.sh", "echo SKIP: no daemon; exit 77\n")
        self.assertIn("slow/one: no daemon", self.run_tests("-R", "one"))
        self.assertEqual(self.results(), {"slow/one": "skipped"})
        self.run_tests("-R", "one", status=1, CI="true")
        self.assertIn("0 passed, 1 failed, 0 skipped", self.run_tests("--extended", status=1))

    def test_the_output_has_the_progress_and_the_failures_and_the_log_has_the_rest(self):
        self.write("CMakeLists.txt", FILES["CMakeLists.txt"] + """
            foreach(number RANGE 1 49)
              add_custom_target(step${number} COMMAND true step${number})
              herdc_test(fast/pass${number} NEEDS step${number} COMMAND true)
            endforeach()
            herdc_test(fast/count COMMAND sh -c "seq -f line%g 100 && false")""")
        output = self.run_tests(status=1)
        self.assertLess(len(output.splitlines()), 40, output)
        self.assertRegex(output, r"(?s)build/logs/quick.log\n.*49 of 49 build steps\n.*\n50 of 50 tests\n")
        self.assertRegex(output, r"fast/count \.+\*\*\*Failed")
        self.assertRegex(output, r"(?s)\nfailed:\n  fast/count\n.*line100\n\n49 passed, 1 failed, 0 skipped\n$")
        for detail in "step17", "fast/pass17", "line17":
            self.assertNotIn(detail, output)
            self.assertIn(detail, (self.root / "build/logs/quick.log").read_text())
        self.assertIn("line17", self.run_tests(status=1, CI="true"))

    def test_the_errors_of_a_build_are_printed(self):
        self.write("CMakeLists.txt", FILES["CMakeLists.txt"].replace("touch built-${name}", "cat absent"))
        self.assertIn("cat: absent", self.run_tests("-R", "two", status=2))

    def test_an_interrupted_test_cleans_up(self):
        self.write("one.sh", f"trap 'sleep 0.3; touch {self.root}/cleaned' TERM\n"
                             f"touch {self.root}/started; sleep 99 & wait\n")
        process = self.start("-R", "one")
        self.wait_for("started")
        process.send_signal(signal.SIGTERM)
        process.communicate()
        self.assertTrue((self.root / "cleaned").exists())
        self.assertEqual(self.results(), {})

    def test_the_deadline_stops_a_test(self):
        self.write("one.sh", "sleep 999\n")
        self.run_tests("-R", "two")
        build = self.root / "build/quick"
        [test] = [test for test in ctest.list_tests(build) if test.name == "slow/one"]
        outcomes = []
        schedule.run(build, [test], {}, jobs=1, deadline=time.monotonic() + 1, on_outcome=outcomes.append,
                     logs=self.root / "build/logs")
        self.assertEqual([outcome.result for outcome in outcomes], ["unfinished"])

        failed = record.Entry("slow/one", "failed", "old", "2026-01-01", 0)
        self.assertEqual(record.updated(failed, outcomes[0], "new").result, "failed")


if __name__ == "__main__":
    unittest.main()
