"""Checks inputs.toml and evidence.toml against the tests of the build directory in the first argument."""
import fnmatch
import re
import sys
import unittest
from pathlib import Path

import ctest
import evidence
import record
from inputs import Inputs
from main import RECORD, ROOT, SETS, STALE_SETS, recorded

TESTS = recorded(ctest.list_tests(sys.argv.pop(1)))
INPUTS = Inputs(ROOT)
STALE_INPUTS = {test.name: INPUTS.of(test.name) for test in TESTS if test.set in STALE_SETS}

# The directories that the harness has variables for.
DIRECTORIES = {"root": "", **{name: f"tests/{name}/" for name in ("fakes", "harness", "integration", "scenarios")}}
SHELL_PATH = re.compile(rf"\$({'|'.join(DIRECTORIES)})\"?/([\w./-]+)")
PYTHON_PATH = re.compile(r'ROOT / "([\w./-]+)"')
MODULE = re.compile(r"\bstd\.([a-z]+)")


def named_files(path):
    """Returns the files of the repository that a test's file names literally."""
    text = (ROOT / path).read_text(errors="replace")
    paths = {DIRECTORIES[variable] + rest for variable, rest in SHELL_PATH.findall(text)}
    paths.update(PYTHON_PATH.findall(text))
    return {path for path in paths if path in INPUTS.files and not path.endswith(".md")}


def stale_after(*patterns):
    """Returns the tests of `--stale` that have one of these files among their inputs."""
    edited = set().union(*map(INPUTS.matches, patterns))
    return {name for name, inputs in STALE_INPUTS.items() if inputs & edited}


class Declarations(unittest.TestCase):
    def test_each_entry_belongs_to_a_test(self):
        for pattern in INPUTS.declarations["tests"]:
            self.assertTrue(fnmatch.filter([test.name for test in TESTS], pattern), pattern)

    def test_each_pattern_matches_a_file(self):
        for table in "groups", "tests":
            for name, patterns in INPUTS.declarations[table].items():
                unmatched = [pattern for pattern in patterns if not INPUTS.matches(pattern.removeprefix("!"))]
                self.assertEqual(unmatched, [], name)

    def test_each_set_is_known_to_the_runner(self):
        in_cmake = re.search(r"set\(HERDC_TEST_SETS (.*)\)", (ROOT / "cmake/test.cmake").read_text())[1]
        self.assertEqual(in_cmake.split(), list(SETS))

    def test_the_files_that_a_test_names_are_declared(self):
        for test in TESTS:
            declared = INPUTS.of(test.name)
            scripts = INPUTS.own_files(test.name) | (declared & INPUTS.matches("@deployment"))
            named = set().union(*(named_files(path) for path in scripts if path.startswith("tests/")))
            with self.subTest(test.name):
                self.assertEqual(named - declared - self.loaded_on_demand(test), set())

    def loaded_on_demand(self, test):
        return set() if test.name.startswith("scenarios/deploy-") else {"tests/harness/deploy.sh"}

    def test_the_library_modules_that_a_test_runs_are_declared(self):
        for test in TESTS:
            if test.set == "sweep":  # these only compile them
                continue
            own = "".join((ROOT / path).read_text(errors="replace") for path in INPUTS.own_files(test.name))
            declared = {Path(path).parts[1] for path in INPUTS.of(test.name) if path.startswith("stdlib/")}
            with self.subTest(test.name):
                self.assertEqual(set(MODULE.findall(own)) - declared - {"debian"}, set())


class Evidence(unittest.TestCase):
    names = [test.name for test in TESTS]

    def test_each_pattern_matches_a_test(self):
        for row in evidence.read_rows(ROOT):
            self.assertEqual([pattern for pattern in row["tests"] if not fnmatch.filter(self.names, pattern)], [])

    def test_each_test_is_in_a_row(self):
        listed = {name for row in evidence.read_rows(ROOT) for name in evidence.tests_of(row, self.names)}
        self.assertEqual({test.name for test in TESTS if test.set != "soak"} - listed, set())

    def test_the_table_agrees_with_the_record(self):
        self.assertEqual((ROOT / evidence.PAGE).read_text(),
                         evidence.updated_page(ROOT, self.names, record.read(RECORD)), evidence.__doc__)


class Reach(unittest.TestCase):
    def test_prose_is_no_input(self):
        for test in TESTS:
            pages = [source for source in INPUTS.of(test.name) if source.startswith("docs/") or source.endswith(".md")]
            self.assertEqual([source for source in pages if "#" not in source], [], test.name)

    def test_an_edit_of_a_backend_reaches_only_its_tests(self):
        self.assertEqual(stale_after("runtime/kubernetes"), {
            "integration/deploy_kubernetes", "integration/kubernetes", "integration/kubernetes_launch",
            "integration/scripts", "scenarios/deploy-conformance-kubernetes", "scenarios/deploy-move"})
        self.assertEqual(stale_after("tests/golden/dns/*/expected/*/dns"), {
            "blame/dns/zones", "integration/dns", "integration/dns_engine", "integration/pull_engine",
            "integration/scripts", "scenarios/deploy-factual"})

    def test_the_scripts_of_gates_and_proxies_reach_their_tests(self):
        self.assertIn("scenarios/deploy-gate", stale_after("tests/golden/clusters/one-machine/expected/*/core"))
        self.assertIn("integration/haproxy_engine", stale_after("tests/golden/haproxy/*/expected/*/core"))

    def test_an_edit_of_a_feature_reaches_few_tests(self):
        # Most projects with a database have a migration and a backup, and many scenarios read a log.
        limits = {"jobs": 45, "backups": 30, "logs": 20, "moves": 20}
        for feature in INPUTS.declarations["features"]["docker"]:
            for module in INPUTS.matches(f"@{feature}") & INPUTS.matches("runtime"):
                with self.subTest(module):
                    self.assertLess(len(stale_after(module)), limits.get(feature, 15))

    def test_an_edit_of_a_feature_reaches_its_tests_and_a_deployment_without_it(self):
        for module, tests in {
            "deploy/transfer.sh": {"light/move", "light/intent", "scenarios/deploy-journey"},
            "encryption/tunnel.sh": {"light/encryption", "scenarios/deploy-encryption", "scenarios/deploy-journey"},
            "host/adoptions.sh": {"light/lifecycle", "scenarios/deploy-import"},
            "host/isolation.sh": {"light/isolation", "scenarios/deploy-encryption"},
            "job/guard.sh": {"light/generations", "light/volume-backups", "scenarios/deploy-backups"},
            "job/run.sh": {"light/jobs", "scenarios/deploy-jobs", "scenarios/deploy-starter"},
        }.items():
            with self.subTest(module):
                self.assertLessEqual(tests | {"light/deploy"}, stale_after(f"runtime/{module}"))

    def test_each_runtime_module_reaches_a_test_with_real_programs(self):
        modules = INPUTS.matches("runtime/*/*")
        # light/deploy has all features, but uses none.
        tests = [test.name for test in TESTS if test.set in ("integration", "e2e") and test.name != "light/deploy"]
        self.assertEqual(modules.difference(*(STALE_INPUTS[name] for name in tests)), set())

    def test_an_edit_of_the_executor_reaches_every_deployment(self):
        deployments = {test.name for test in TESTS if test.set == "e2e" and "/deploy-" in test.name}
        self.assertLessEqual(deployments, stale_after("tools/deploy/executor"))


if __name__ == "__main__":
    unittest.main()
