"""Tests what the commands that contact hosts print. tests/runtime/wording.bats covers the messages of the scripts."""
import json
import re
import subprocess

from fake_hosts import Remote
from herdc import HERDC, main

PROXY = """\
service shop { image = debian, on = ops, memory = 64MiB, cpus = 0.1, ports { http = 8080 } }
proxy lb { image = debian, on = ops, route "*" { to = shop.ports.http }, route "*/media" { to = shop.ports.http } }
"""
JOB = 'job nightly-backup { image = debian, on = "ops1", schedule = "0 3 * * *", args = ["true"] }\n'
TIME = "2030-01-01 03:00:00 UTC"


class Output(Remote):
    def fake(self, program, script):
        self.write(f"{self.state}/bin/{program}", f"#!/bin/bash\n{script}\n").chmod(0o755)

    def wrap_ssh(self, script):
        """Replaces ssh. The script can pass its arguments on to the fake `host`."""
        (self.state / "bin/ssh").rename(self.state / "bin/host")
        self.fake("ssh", script)


class Lists(Output):
    def setUp(self):
        super().setUp()
        self.replace("ops[1..2]", "ops[1..5]")

    def report_setup(self, **members):
        """Makes each host of `ops` report these lists, with its number in place of `{}`."""
        for number in range(1, 6):
            line = {key: [text.format(number) for text in texts] for key, texts in members.items()}
            report = {"kind": "setup", "action": "update" if "changes" in line else "keep", **line}
            self.write(f"{self.state}/hosts/10.0.0.{number}/probe.json", json.dumps({"reports": [report]}))

    def test_hosts_with_the_same_changes_are_listed_once(self):
        self.report_setup(changes=["add: --ip 10.0.0.{}", "add: --port 5051"])
        self.assertIn("~ host setup: update on ops1, ops2, ops3, ops4, ops5\n"
                      "    add: --ip 10.0.0.1 (on ops1; --verbose shows 4 other values)\n"
                      "    add: --port 5051\n", self.deploy("--dry-run").out)
        self.assertIn("    add: --ip 10.0.0.5 (on ops5)\n    add: --port", self.deploy("--dry-run", "--verbose").out)

    def test_hosts_with_the_same_manual_step_are_listed_once(self):
        self.report_setup(notes=["reboot", "mount disk {}"])
        text = self.deploy("--dry-run").out
        self.assertIn("\n  ops1, ops2, ops3, ops4, ops5: reboot\n", text)
        self.assertIn("\n  ops2: mount disk 2\n", text)


class Status(Output):
    def test_it_fits_in_120_columns(self):
        self.source(more=JOB)
        self.deploy()
        drift = "env URL: " + "long " * 40 + "end"
        self.answer("probe",
                    {"kind": "service", "resource": "site", "action": "replace", "changes": [drift],
                     "summary": "2 of 2 running, 2 healthy, crashed recently, all on ops1", "restart_count": "3"},
                    {"kind": "service", "resource": "nightly-backup", "health": "failed", "next_run": TIME,
                     "last_run": f"{TIME} (timed out after 3600 s)", "last_success": f"{TIME} (100 days ago)"},
                    {"kind": "container", "resource": "stranger-" * 5, "image": "registry.example.com/" * 4})
        text = self.run_command("status", code=1).out
        self.assertLessEqual(max(map(len, text.splitlines())), 120, text)
        self.assertIn(drift, " ".join(text.split()))
        self.assertRegex(text, rf"\nops1 +nightly-backup +{TIME} .* {TIME}\n")


class Checks(Output):
    MESSAGE = "the archive is " + "far " * 40 + "behind \033[2J"
    FAILED = {"kind": "check", "resource": "site", "name": "archive", "failed": True, "summary": MESSAGE}

    def status_of(self, service, *words, code):
        rows = json.loads(self.run_command("status", "--format=json", *words, code=code).out)["services"]
        return next(row for row in rows if row["service"] == service)

    def test_a_failed_check_fails_the_status(self):
        self.deploy()
        self.answer("probe", {"kind": "check", "resource": "site", "name": "archive"})
        self.assertNotIn("failed_checks", self.status_of("site", code=0))

        self.answer("probe", self.FAILED, {**self.FAILED, "resource": "", "name": "space", "subject": "/docker"})
        text = self.run_command("status", code=1).out
        self.assertLessEqual(max(map(len, text.splitlines())), 120, text)
        self.assertIn("ops1 site archive the archive is far", " ".join(text.split()))
        self.assertNotIn("\033", text)
        self.assertEqual(self.status_of("(host)", code=1)["failed_checks"],
                         [{"name": "space", "subject": "/docker", "message": self.MESSAGE}])

    def test_a_check_that_passes_with_a_message_is_a_warning(self):
        self.answer("probe", {"kind": "check", "resource": "site", "name": "data", "summary": "it has shrunk"})
        self.assertEqual(self.deploy().err.count("warning: ops1: site: it has shrunk"), 1)
        self.assertIn("ops1 site it has shrunk", " ".join(self.run_command("status").out.split()))
        self.assertEqual(self.status_of("site", code=0)["warnings"],
                         [{"name": "data", "subject": "", "message": "it has shrunk"}])

    def history(self):
        return json.loads(self.run_command("history", "--format=json").out)["entries"]

    def test_a_retry_fails_like_its_deployment(self):
        self.answer("probe", self.FAILED, {**self.FAILED, "resource": "other"})
        result = self.deploy(code=1)
        self.assertEqual(result.err.count("check `archive` failed"), 1, result.err)
        self.assertIn("ops1: site: check `archive` failed: the archive is", result.err)
        self.assertEqual(self.calls("revert"), [])

        self.assertIn("these failures were there before", self.deploy(code=1).err)
        self.assertEqual(self.hosts("probe"), ["edge1.example.org", "ops1", "ops2"])
        self.answer("probe", {**self.FAILED, "is_forecast": True})
        self.assertIn("warning: ops1: site: check `archive` failed", self.deploy().err)
        self.run_command("status", code=1)
        self.assertEqual([entry["health"] for entry in self.history()], ["unhealthy", "unhealthy", "healthy"])

    def test_an_unhealthy_version_is_a_target_of_a_rollback(self):
        self.answer("probe", self.FAILED)
        self.deploy(code=1)
        self.replace("infinity", "12345")
        for _ in range(2):
            self.deploy(code=1)
        self.assertIn("The working tree was not changed", self.run_command("rollback", "--yes", code=1).out)
        self.assertEqual(self.history()[-1]["restores"], self.history()[0]["id"])

    def test_a_dependent_on_an_excluded_host_is_judged(self):
        self.source(more='service db { image = debian, on = edge, memory = 64MiB, cpus = 0.1 }\n')
        self.replace("on = ops", "on = ops, after = [db]")
        self.deploy()
        self.answer("probe", self.FAILED)
        self.assertIn("ops1: site: check `archive` failed", self.deploy("--limit=edge", code=1).err)
        self.answer("identify", status=255)
        self.deploy("--limit=edge")

    def test_usage(self):
        self.deploy()
        usage = {"kind": "usage", "resource": "site"}
        self.answer("measure", {**usage, "name": "cpu", "used": "250"},
                    {**usage, "name": "memory", "used": str(48 << 20), "limit": str(64 << 20)},
                    {**usage, "name": "disk", "subject": "/data", "used": str(3 << 29), "limit": str(3 << 30)})
        self.assertNotIn("MEMORY", self.run_command("status").out)
        self.assertIn("ops1 site 0.25 (no limit) 48MiB of 64MiB (75%) /data: 1.5GiB of 3GiB (50%)",
                      " ".join(self.run_command("status", "--usage").out.split()))
        self.assertEqual(self.status_of("site", "--usage", code=0)["usage"][0],
                         {"name": "cpu", "subject": "", "used": 250, "limit": None})


class Routes(Output):
    def setUp(self):
        super().setUp()
        self.source(more=PROXY)
        self.deploy("--skip-route-check=lb")  # the fake hosts do not answer for their proxies

    def test_routes_have_the_names_of_the_source(self):
        self.answer("probe", {"kind": "routes", "resource": "lb", "notes": ["path:_:media"]},
                    {"kind": "files", "drained": ["lb/_/shop-2.http:local"]})
        for words, code in (["status"], 1), (["status", "--format=json"], 1), (["deploy", "--dry-run"], 0):
            text = self.run_command(*words, code=code).out
            self.assertIn("shop-2 on ops1 in route * of proxy lb", text)
        self.assertIn("route */media has no healthy server", text)

    def test_an_unreachable_host_can_be_left_out(self):
        self.wrap_ssh('[[ ${*: -2:1} == 10.0.0.2 ]] || exec host "$@"; echo "No route to host" >&2; exit 255')
        self.assertIn("--limit '!ops2'", self.deploy(code=1).err)
        self.assertNotIn("--limit", self.run_command("drain", "ops2", code=1).err)  # it has no such option
        self.assertIn("Routes:\n  http://10.0.0.1/\n  http://10.0.0.1/media/\n", self.deploy("--limit", "!ops2").out)
        self.assertNotIn("10.0.0.2", self.deploy("--limit", "!ops2").out)


class Waits(Output):
    """Each command is held up until it has printed a line about that."""
    WAIT = 'until [ -e "$STATE/continue" ]; do sleep 0.05; done'

    def assert_line(self, pattern, *words):
        """Returns the standard output."""
        with subprocess.Popen(["timeout", "120", HERDC, *words], cwd=self.directory, env=self.variables, text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.PIPE) as process:
            was_printed = any(re.fullmatch(rf"  {pattern} \(\d+ s\)\.\.\.\n", line) for line in process.stderr)
            (self.state / "continue").touch()
            output = process.communicate()[0]
        self.assertTrue(was_printed)
        return output

    def test_a_host(self):
        self.answer("probe", shell=self.WAIT)
        self.assert_line("ops1: examining the host and its services", "status", "--format=json")

    def test_a_busy_package_manager(self):
        self.answer("deliver", shell=f"echo herd:activity waiting for dpkg >&2; {self.WAIT}")
        self.assert_line("ops1: waiting for dpkg", "deploy", "--yes")

    def test_this_machine(self):
        self.fake("slow", f"{self.WAIT}; echo value")
        self.source(more='secret token { command = ["slow"] }\n')
        self.replace("on = ops", "on = ops, secrets = [token]")
        self.assert_line("running the `command` of secret token", "deploy", "--dry-run")

    def test_the_progress_of_a_script_is_shown_but_not_logged(self):
        self.answer("update", shell=f"echo herd:activity downloading >&2; echo herd:bytes 2500000 >&2; {self.WAIT}")
        self.assertNotIn("herd:", self.assert_line("ops1: downloading: 2.5 MB", "deploy", "--yes", "--verbose"))

    def test_a_build_is_shown_and_counts_for_the_total(self):
        self.source("tool", 'image tool { base = debian, labels { purpose = "tool" } }\n')
        (self.state / "bin/docker").rename(self.state / "bin/engine")
        self.fake("docker", f'if [[ $1 == build ]]; then echo "Step 1/2 : FROM"; echo private; {self.WAIT}; fi\n'
                            'exec engine "$@"')
        output = self.assert_line("building image tool: Step 1/2 : FROM", "deploy", "--yes")
        built, total = re.search(r"(?s)tool: ready \([^)]*, ([\d.]+) s\).*Deployed to .* in (\d+) s", output).groups()
        self.assertGreaterEqual(int(total), int(float(built)))


class Causes(Output):
    DOWN = "Docker is not responding: Cannot connect to the Docker daemon"

    def stop_docker(self, address):
        reports = [{"kind": "service", "resource": name, "error": f"{name}: {self.DOWN}"} for name in ("site", "db")]
        reports += [{"kind": "container", "resource": "docker", "error": f"{self.DOWN} for `ps`"},
                    {"kind": "setup"}, {"kind": "files"}]
        self.write(f"{self.state}/hosts/{address}/probe.json", json.dumps({"reports": reports, "status": 0}))

    def test_docker_is_down(self):
        self.source(more='service db { image = debian, on = ops, memory = 64MiB, cpus = 0.1 }\n')
        self.stop_docker("10.0.0.1")
        self.stop_docker("10.0.0.2")
        for words in ["status"], ["deploy", "--yes"], ["deploy", "--dry-run"]:
            result = self.run_command(*words, code=1)
            self.assertEqual((result.out + result.err).count("not responding"), 1, result.out + result.err)
            self.assertRegex(result.out + result.err, r"ops2\b.* same as")
        self.assertEqual(self.run_command("status", "--format=json", code=1).out.count("not responding"), 6)

    def test_hosts_are_unreachable(self):
        self.wrap_ssh('echo "ssh: connect to host ${*: -2:1} port 22: No route to host" >&2; exit 255')
        for words in ["status"], ["deploy", "--yes"]:
            result = self.run_command(*words, code=1)
            self.assertEqual((result.out + result.err).count("No route"), 1, result.out + result.err)
        self.assertIn("error: ops1, ops2: same as on edge1.example.org\n", result.err)


class Login(Output):
    """The login prints to both streams. Commands without files then really run, with a fake `bash` or `docker`."""

    def setUp(self):
        super().setUp()
        self.source(more=JOB)
        self.wrap_ssh('printf "welcome\\nwelcome"; printf "welcome\\nwelcome" >&2\n'
                      '[[ $* != *deploy.sh* ]] || exec host "$@"; exec sh -c "${*: -1}"')
        self.fake("sudo", 'exec "${@:2}"')
        self.fake("docker", "echo a line")
        script = self.write(f"{self.state}/var/lib/herd/releases/demo/services/site/core/site.sh",
                            '#!/bin/sh\nprintf "$HERD_CALLER\\0\\r\\nend"; echo an error >&2; exit 7\n')
        script.chmod(0o755)
        self.variables["HERD_ROOT"] = str(self.state)

    def test_exec(self):
        result = self.run_command("exec", "site", "--host=ops1", "--", "true", code=7)
        self.assertEqual(result.out, "herdc\0\r\nend")
        self.assertEqual(re.sub(r" .*\.\.\.\n", "", result.err), "an error\n")

    def test_exec_on_a_terminal(self):
        """A remote terminal joins both streams."""
        remote = "import os, pty, sys; sys.exit(os.waitstatus_to_exitcode(pty.spawn(sys.argv[1:])))"
        self.fake("ssh", '[[ $* != *deploy.sh* ]] || exec host "$@"; [[ $* == *" -tt "* ]] || exit 1\n'
                         f'exec python3 -c "{remote}" sh -c "echo welcome; ${{*: -1}}"')
        result = self.herdc("exec", "site", "--host=ops1", shell='script --quiet --return --command "$*" /dev/null',
                            **self.variables)
        self.assert_code(result, 7)
        self.assertIn("an error", result.out)
        self.assertNotRegex(result.out, "welcome|herd:started")

    def test_other_commands(self):
        self.answer("run_job", log="a line")
        self.answer("update", status=1, log="a line")
        for words, code in (["logs", "site"], 0), (["run", "nightly-backup"], 0), (["deploy", "--yes", "-v"], 1):
            result = self.run_command(*words, code=code)
            self.assertIn("a line", result.out + result.err)
            self.assertNotRegex(result.out + result.err, "welcome|banner|herd:started")


if __name__ == "__main__":
    main()
