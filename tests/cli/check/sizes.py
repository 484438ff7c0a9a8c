"""Findings do not depend on the size of a project, output is limited, and limits apply before memory is used."""
import json
import os
import subprocess
from pathlib import Path

from herdc import HERDC, Case, main

SMALL = "image = debian, memory = 8MiB, cpus = 0.01"
MEBIBYTE = 'join([for i in 1..1024: "' + "x" * 1024 + '"], "")'


class SameFindings(Case):
    def codes(self, source):
        self.cluster(more=source)
        return [finding["code"] for finding in json.loads(self.herdc("check", "--format=json").out)["findings"]]

    def test_service_name_used_as_a_host_name(self):
        for count in 3, 400:
            source = f'app user {{ {SMALL}, args = ["x"], env {{ DB_HOST = "web" }} }}\n' \
                     f'app other for i in 1..{count} {{ {SMALL}, args = ["x"] }}\n'
            self.assertEqual(self.codes(source), ["HERD4153"], count)

    def test_after_without_effect(self):
        """`late` waits for `early` anyway, so the order of `middle` and `early`, on different hosts, has no effect."""
        for count in 2, 25:
            source = f"""
                allow HERD4101 because "a test"
                service first for i in 1..{count} {{ {SMALL}, on = "ops1" }}
                service early {{ {SMALL}, on = ["ops1", "ops2"], after = values(first) }}
                service middle {{ {SMALL}, on = "ops3", after = [early] }}
                service late for i in 1..{count} {{ {SMALL}, on = ["ops1", "ops3"], after = [early, middle] }}
            """
            self.assertEqual(self.codes(source).count("HERD4169"), 1, count)

    def test_misspelled_comparison(self):
        findings = []
        for count in 3, 300:
            self.write("apps.json", json.dumps([{"team": f"team{i}"} for i in range(count)] + [{"team": "search"}]))
            findings.append(self.codes('require count([for a in json("apps.json") if a.team == "serach": a]) >= 0\n'))
        self.assertEqual(len(findings[0]), 1)
        self.assertEqual(findings[0], findings[1])


class LimitedOutput(Case):
    def test_many_errors(self):
        self.cluster(more="".join(f"service s{i} {{}}\n" for i in range(3000)) + "let x = 1 + true\n")
        for words in (["check"], ["build"], ["check", "--format=short"], ["check", "--format=json"],
                      ["check", "--format=sarif"]):
            with self.subTest(words):
                result = self.herdc(*words)
                self.assert_code(result, 1)
                self.assertLess(len(result.out + result.err), 500_000)
                self.assertIn("2800 more of HERD", result.err)
                self.assertIn("`+`", result.out + result.err)  # the only error with another code
        self.assertEqual(json.loads(self.herdc("check", "--format=json").out)["omitted"], 2800)
        self.assertNotIn("not shown", self.herdc("check", "--max=errors=3000").err)

    def test_a_long_cycle(self):
        self.cluster(
            more="".join(f"service s{i} {{ {SMALL}, on = ops, after = [s{(i + 1) % 500}] }}\n" for i in range(500)))
        result = self.herdc("check")
        self.assert_one(result, "HERD4001")
        self.assertLess(len(result.err), 20_000)


class LimitedMemory(Case):
    """Each source needs gigabytes if its limit is checked only at the end. Low limits keep the tests fast."""

    def assert_stops_early(self, source, limit, code):
        self.cluster(more=source)
        with subprocess.Popen([HERDC, "check", f"--max={limit}"], cwd=self.directory, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT, text=True) as process:
            output = process.stdout.read()
            _, status, usage = os.wait4(process.pid, 0)
        self.assertEqual(os.waitstatus_to_exitcode(status), 1, output[:2000])
        self.assertEqual(output.count("error["), 1, output[:2000])
        self.assertIn(f"error[{code}]", output)
        sanitized = b"__asan_init" in Path(HERDC).read_bytes()
        self.assertLess(usage.ru_maxrss >> 10, 1000 if sanitized else 200, "MiB")

    def test_edges(self):
        for kind, more in ("service", "on = ops"), ("app", 'args = ["x"]'):
            self.assert_stops_early(f"{kind} low for i in 1..1500 {{ {SMALL}, {more} }}\nlet all = values(low)\n"
                                    f"{kind} high for i in 1..1500 {{ {SMALL}, {more}, after = all }}\n",
                                    "edges=10000", "HERD4003")

    def test_copies_of_a_shared_list(self):
        for use in "args = words", "marathon { accepted_resource_roles = words }":
            self.assert_stops_early(f'let words = [{MEBIBYTE}]\napp copy for i in 1..500 {{ {SMALL}, {use} }}\n',
                                    "bytes=10000000", "HERD3024")

    def test_output(self):
        self.write("large.txt", "x" * (2 << 20))
        for source in ('image copy for i in 1..300 { base = debian, steps = [{ copy = "large.txt", to = "/x" }] }\n',
                       f'service copy for i in 1..300 {{ {SMALL}, on = ops, config {{ files = ["large.txt"], '
                       f'to = "/x" }} }}\n'):
            self.assert_stops_early(source, "output=10000000", "HERD5002")


class LimitedTime(Case):
    """Each source needs more than 20 seconds if a step is quadratic in the length of `after`."""

    def check_quickly(self, source, *words):
        self.cluster(more=source)
        before = os.times().children_user
        result = self.herdc("check", *words)
        sanitized = b"__asan_init" in Path(HERDC).read_bytes()
        self.assertLess(os.times().children_user - before, 100 if sanitized else 8)
        return result

    def test_apps_that_come_after_each_other(self):
        source = f'app all for i in 1..300 {{ {SMALL}, args = ["x"], after = values(all) }}\n'
        self.assert_one(self.check_quickly(source, "--max=edges=89500"), "HERD4003")

    def test_an_app_that_comes_after_many(self):
        source = f'app low for i in 1..5000 {{ {SMALL}, args = ["x"] }}\n' \
                 f'app high {{ {SMALL}, args = ["x"], after = values(low) }}\n'
        self.assert_code(self.check_quickly(source), 0)


main()
