"""Tests jobs on Chronos: their schedules, errors and plans, and chronos/launch.sh against tests/fakes/chronos.py."""
import datetime
import json
import os
import shutil
import socket
import subprocess
import sys
import unittest.mock
import urllib.request

from herdc import ROOT, Case, main
from launchers import count_processes, patch_launcher
from plan.changes import Plan

CLUSTER = """\
cluster demo { domain = "example.com" }
machines ops { hosts = "ops1", address = "10.0.0.1" }
base debian { repository = "docker.io/library/debian", tag = "bookworm-20260824-slim" }
app chronos { cmd = "exec chronos", cpus = 1, memory = 1GiB, provides = "chronos", \
ports = { libprocess = {}, http = {} }, allow HERD4158 because "a test" }
"""


def job(name, fields):
    return f"job {name} {{ image = debian, on = chronos, {fields} }}\n"


# The children sort before their parents.
EXPORT = job("export", 'schedule = "0 4 * * *", time_zone = "Europe/Berlin", env = { FORMAT = "csv" }')
COMPRESS = job("compress", "after = [export]")
ARCHIVE = job("archive", 'after = [compress, export], allow HERD6907 because "a test"')
RESTORE = job("restore", 'schedule = "manual"')
CHAIN = EXPORT + COMPRESS + ARCHIVE


class Compiled(Case):
    def compile(self, jobs, command="build"):
        self.lock()
        self.write("cluster.herd", CLUSTER + jobs)
        return self.herdc(command, "--quiet")

    def build(self, jobs):
        self.assert_code(self.compile(jobs), 0)

    def definition(self, name):
        return json.loads((self.directory / f"generated/demo/chronos/{name}.json").read_text())


class Compiler(Compiled):
    def test_exact_schedules(self):
        expected = {
            "* * * * *": "01-01T00:00:00Z/PT1M", "5-59/20 * * * *": "01-01T00:05:00Z/PT20M",
            "30 1,9,17 * * *": "01-01T01:30:00Z/PT8H", "@daily": "01-01T00:00:00Z/P1D",
            "0 3 1-31 * mon": "01-01T03:00:00Z/P1D", "15 6 * * sun": "01-07T06:15:00Z/P7D",
            "0 0 28 * *": "01-28T00:00:00Z/P1M", "0 0 1 2-12/3 *": "02-01T00:00:00Z/P3M",
            "59 23 31 12 *": "12-31T23:59:00Z/P12M"}
        self.build("".join(job(f"j{i}", f'schedule = "{cron}"') for i, cron in enumerate(expected)))
        for i, (cron, interval) in enumerate(expected.items()):
            self.assertEqual(self.definition(f"j{i}")["schedule"], "R/2001-" + interval, cron)

    def test_inexact_schedules(self):
        crons = ["*/7 * * * *", "0 9-17 * * *", "0 3 * * mon-fri", "0 3 */2 * *", "0 3 31 * *", "0 3 29 2 *",
                 "0 3 1 * mon", "0 3 * jan *", "0 3 1 1,2 *", "0 3,15 1 * *", "0,30 3 * * *"]
        jobs = "".join(job(f"j{i}", f'schedule = "{cron}"') for i, cron in enumerate(crons))
        result = self.compile(jobs + job("dst", 'schedule = "0 */6 * * *", time_zone = "Europe/Berlin"'), "check")
        for name in [f"j{i}" for i in range(len(crons))] + ["dst"]:
            self.assertIn(f"cannot represent the schedule of job `{name}`", result.err)

    def test_errors(self):
        daily = 'schedule = "@daily", '
        for jobs, code in (
                (job("one", "after = [two]") + job("two", "after = [one]"), "HERD4001"),
                (job("one", "after = [one]"), "HERD4001"),
                (job("one", daily + "env = { WHERE = host.name }"), "HERD3017"),
                (job("one", daily + 'env = { DB_PASSWORD = "x7Kq9mW2pL" }'), "HERD4116"),
                (job("one", daily + 'env = { HOST = "db" }'), "HERD5103"),
                (job("one", daily + "env = { TOKEN = token }") + 'secret token { from_env = "TOKEN" }\n', "HERD5103"),
                (job("one", daily + 'network = "none"'), "HERD5103"),
                (job("one", daily + 'args = ["a", "b"]'), "HERD5103"),
                (job("one", daily + 'args = ["https://example.com"]'), "HERD5103"),
                (job("one", daily + 'mounts = { "/data" = data }') + "volume data { size = 1GiB }\n", "HERD5103"),
                (EXPORT + job("one", daily + "after = [export]"), "HERD6903"),
                (EXPORT + "job local { image = debian, on = ops, after = [export] }\n", "HERD6904"),
                (EXPORT + "job local { image = debian, on = ops, before = [export] }\n", "HERD6904")):
            with self.subTest(jobs):
                self.assert_one(self.compile(jobs, "check"), code)

    def test_arguments_arrive_once_and_unchanged(self):
        words = ["/a/b", "two words", "it's", "$HOME", "*", ""]
        self.build(job("one", f'schedule = "manual", entrypoint = ["printf", "<%s>"], args = {json.dumps(words)}'))
        definition = self.definition("one")
        self.assertEqual((definition["arguments"], definition["shell"]), ([], True))
        printed = subprocess.check_output(["sh", "-c", definition["command"]], text=True)
        self.assertEqual(printed, "".join(f"<{word}>" for word in words))

    def test_reading_a_value_does_not_make_a_parent(self):
        self.build(EXPORT + job("copy", 'schedule = "@daily", env = export.env'))
        self.assertNotIn("parents", self.definition("copy"))

    def test_graph(self):
        self.build(CHAIN)
        self.assertRegex(self.herdc("graph").out, r"archive +job\n +starts after chronos, compress and export\n")


class Plans(Plan):
    def source(self):
        return CLUSTER + EXPORT + COMPRESS

    def test_changes(self):
        self.write("cluster.herd", CLUSTER + EXPORT.replace("0 4", "0 5").replace("csv", "tsv") + RESTORE)
        shown = self.herdc("plan").out
        for pattern in (r"schedule.*0 4 \* \* \*.*0 5 \* \* \*", r"env FORMAT.*csv.*tsv", r"add +Chronos job +restore",
                        r"remove +Chronos job +compress", r"`herdc deploy --prune`"):
            self.assertRegex(shown, pattern)


class Launcher(Compiled):
    def setUp(self):
        super().setUp()
        self.port = int(self.start("chronos.py", "0").stdout.readline())
        self.url = f"http://127.0.0.1:{self.port}"

    def build(self, jobs):
        """Copies the launcher, without its wait for a new leader."""
        super().build(jobs)
        for folder in ("chronos", "runtime"):
            shutil.copytree(self.directory / "generated/demo" / folder, self.directory / "copy" / folder,
                            dirs_exist_ok=True)
        self.script = self.directory / "copy/chronos/launch.sh"
        self.script.write_text(
            self.script.read_text().replace("\nlaunch_main ", "\nloading_seconds=0 offer_seconds=1\nlaunch_main "))

    def start(self, fake, *words):
        process = self.enterContext(
            subprocess.Popen([sys.executable, ROOT / "tests/fakes" / fake, *words], stdout=subprocess.PIPE))
        self.addCleanup(process.kill)
        return process

    def api(self, path, body=None, url=None):
        data = None if body is None else json.dumps(body).encode()
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        with opener.open((url or self.url) + path, data) as response:
            return json.loads(response.read() or "null")

    def live(self, name):
        return self.api(f"/v1/scheduler/job/{name}")

    def launch(self, *words, code=0, chronos=True):
        result = subprocess.run([self.script, *words], capture_output=True, text=True,
                                env={"PATH": os.environ["PATH"], "TZ": "America/New_York",
                                     "HERD_CHRONOS": self.url * chronos})
        self.assertEqual(result.returncode, code, result.stdout + result.stderr)
        return result.stdout + result.stderr

    def happened(self, *events):
        self.assertEqual(self.api("/_log"), list(events))

    def deploy(self, jobs):
        self.build(jobs)
        self.launch()
        self.api("/_log")

    def test_remove_affects_only_the_named_job(self):
        self.deploy(CHAIN)
        self.build(RESTORE)
        self.launch("--remove=archive", "--scheduler=chronos")
        self.happened("DELETE archive")

    def test_launching_never_runs_a_job(self):
        self.build(CHAIN)
        self.assertEqual(self.launch("--dry-run"), "export: add\ncompress: add\narchive: add\n")
        self.launch()
        self.happened("POST export", "POST compress", "POST archive")
        self.api("/_control", {"due": ["export"]})
        self.happened("run export", "run compress", "run archive")
        before = self.live("export")
        self.assertEqual(self.launch(), "export: keep\ncompress: keep\narchive: keep\n")
        self.happened()

        self.build(CHAIN.replace("csv", "tsv"))
        self.assertIn('env FORMAT: "csv" -> "tsv"', self.launch())
        self.happened("POST export")
        after = self.live("export")  # Chronos' clock is ahead, and the run must not be repeated
        self.assertEqual((after["successCount"], after["schedule"][:21]), (1, before["schedule"][:21]))

    def test_the_start_is_the_next_matching_time(self):
        schedules = {"minutes": ("7-59/20 * * * *", 1 / 72, lambda t: t.minute % 20 == 7),
                     "weekly": ("15 6 * * sun", 7, lambda t: (t.isoweekday(), t.hour, t.minute) == (7, 6, 15)),
                     "quarterly": ("0 4 28 2-12/3 *", 92, lambda t: (t.month % 3, t.day, t.hour) == (2, 28, 4))}
        self.build("".join(job(name, f'schedule = "{cron}"') for name, (cron, _, _) in schedules.items()))
        earliest = datetime.datetime.now(datetime.timezone.utc)
        self.launch()
        for name, (_, days, matches) in schedules.items():
            start = datetime.datetime.fromisoformat(self.live(name)["schedule"].split("/")[1])
            self.assertTrue(matches(start) and earliest < start < earliest + datetime.timedelta(days, 120),
                            (name, start))
        self.api("/_control", {"due": list(schedules)})
        self.assertNotIn("update", self.launch("--dry-run"))

    def test_a_new_time_of_day_is_applied(self):
        self.deploy(EXPORT)
        self.build(EXPORT.replace("0 4", "0 5"))
        self.launch()
        self.happened("POST export")
        self.assertIn("T05:00:00", self.live("export")["schedule"])

    def test_a_time_that_the_zone_skips_is_refused(self):
        self.build(EXPORT.replace("0 4", "30 2"))
        self.assertIn("Europe/Berlin skips", self.launch(code=2))
        self.build(EXPORT.replace("Berlin", "Berln"))
        self.assertIn("unknown time zone", self.launch(code=2))
        self.happened()

    def test_reversing_a_dependency_creates_no_cycle(self):
        self.deploy(RESTORE + job("one", "after = [restore]") + job("two", "after = [one]"))
        self.build(RESTORE + job("one", "after = [two]") + job("two", "after = [restore]"))
        self.launch("one")
        self.happened("POST two", "POST one")

    def test_children_are_removed_first(self):
        self.deploy(CHAIN + RESTORE)
        self.build(RESTORE)
        self.assertIn("export: remove: no longer declared", self.launch())
        self.happened()
        self.api("/v1/scheduler/dependency", {"name": "foreign", "parents": ["export"]})
        self.happened("POST foreign")
        self.assertIn("cannot remove export", self.launch("--prune", code=1))
        self.happened("DELETE archive", "DELETE compress")

    def test_a_foreign_job_needs_adoption(self):
        self.api("/v1/scheduler/iso8601", {"name": "restore", "schedule": "R/2199-01-01T00:00:00Z/P1D"})
        self.happened("POST restore")
        self.build(RESTORE)
        self.assertIn("--adopt=restore", self.launch(code=2))
        self.launch("--adopt=restore")
        self.happened("POST restore")

    def test_run_and_status(self):
        self.deploy(RESTORE)
        self.assertEqual(self.launch("--status"), "restore: manual, up to date\n")
        self.launch("--run", "restore")
        self.happened("run restore")
        self.assertIn("restore: succeeded, up to date; last run 2", self.launch("--status"))
        self.api("/_control", {"fail": ["restore"]})
        self.launch("--run", "restore")
        self.assertIn("restore: failed", self.launch("--status", code=1))

    def test_a_run_that_stays_queued_has_failed(self):
        self.deploy(RESTORE)
        self.api("/_control", {"queued": ["restore"]})
        self.assertIn("it fits no agent", self.launch("--status", code=1))
        self.assertIn('"health":"failed"', self.launch("--dry-run", "--json"))  # a deployment without changes

    def test_a_lost_response_and_credentials(self):
        self.build(EXPORT)
        self.api("/_control", {"drop": 1, "user": "ops:secret"})
        self.assertIn("Chronos denied access", self.launch(code=2))
        self.write("login", "ops:secret\n")
        (self.directory / "login").chmod(0o600)
        self.launch("--credentials", self.directory / "login")
        self.assertEqual(set(self.api("/_log")), {"POST export"})

    def test_it_logs_in_with_the_secret_of_chronos(self):
        self.write("login", "ops:secret\n")
        source = CLUSTER.replace('cmd =', 'image = debian, env { SETTING_http_credentials = login }, cmd =')
        with unittest.mock.patch.dict(globals(), CLUSTER=source):
            self.build(EXPORT
                       + f'secret login {{ file = "{self.directory}/login" }}\nallow HERD6223 because "no agents"\n')
        self.api("/_control", {"user": "ops:secret"})
        self.launch()
        self.happened("POST export")

    def test_a_leader_change_keeps_the_counters(self):
        self.deploy(RESTORE)
        self.launch("--run", "restore")
        self.api("/_control", {"electing": 3})
        self.assertNotIn("<html>", self.launch())
        self.api("/_control", {"loading": 1})
        self.assertEqual(self.launch(), "restore: keep\n")
        self.happened("run restore")

    def test_an_unconfirmed_run_is_not_repeated(self):
        self.deploy(RESTORE)
        self.api("/_control", {"drop": 1})
        self.assertIn("may have been started", self.launch("--run", "restore", code=1))
        self.happened("run restore")

    def test_json(self):
        self.deploy(EXPORT + RESTORE)
        self.build(EXPORT.replace("csv", "tsv"))
        export, restore, launcher = map(json.loads, self.launch("--dry-run", "--json").splitlines())
        self.assertRegex(export.pop("next_run"), "T04:00:00 Europe/Berlin")
        self.assertEqual(
            export, {"kind": "job", "resource": "export", "id": "export", "scheduler": "chronos", "action": "update",
                     "method": "update in place", "health": "scheduled", "changes": ['env FORMAT: "csv" -> "tsv"'],
                     "keeps_images": True})
        self.assertEqual((restore["resource"], restore["action"], launcher["kind"]), ("restore", "remove", "launcher"))

    def test_the_jobs_of_another_environment_are_protected(self):
        self.deploy(EXPORT + RESTORE)
        for name in "export", "restore":
            live = self.live(name)
            self.api("/v1/scheduler/iso8601",
                     {**live, "description": live["description"].replace("demo//", "demo/staging/")})
        self.happened("POST export", "POST restore")
        self.build(RESTORE)
        self.assertIn("belongs to cluster demo, environment staging", self.launch("--prune", code=2))
        self.launch("--prune", "--take-over=demo/staging/")
        self.happened("POST restore")

    def start_marathon(self):
        with socket.socket() as free:
            free.bind(("127.0.0.1", 0))
            port = free.getsockname()[1]
        self.start("marathon.py", str(port), "127.0.0.1")
        return f"http://127.0.0.1:{port}"

    def test_unchanged_jobs_cost_no_processes(self):
        def cost(count):
            names = [f"j{i}" for i in range(count)]
            self.deploy("".join(job(name, 'schedule = "0 4 * * *"') for name in names))
            return [count_processes(self.script, self.launch, *words) for words in (["--status"], ["--json", *names])]

        self.assertEqual(cost(2), cost(4))

    def test_a_survey_changes_no_verdict(self):
        """The fake Marathon replays the responses of Chronos and Mesos, which the fake Chronos cannot produce."""
        marathon = self.start_marathon()
        edits = {"failed": {"errorsSinceLastSuccess": 1}, "edited": {"cpus": 7}, "foreign": {"ownerName": "ops"},
                 "overdue": {"schedule": "R/2020-01-01T04:00:00Z/P1D"}, "unrecorded": {"description": ""}}
        names = [*edits, "finished", "killed", "queued", "running"]
        jobs = "".join(job(name, 'schedule = "0 4 * * *"') for name in names) + RESTORE + COMPRESS
        self.deploy(jobs + EXPORT)
        self.build(jobs + EXPORT.replace("csv", "tsv") + job("absent", 'schedule = "manual"'))
        tasks = [{"name": f"ChronosTask:{name}", "id": f"ct:{time}:0:{name}:", "state": f"TASK_{state}"}
                 for name, time, state in (("finished", 1, "KILLED"), ("finished", 2, "FINISHED"),
                                           ("killed", 2, "KILLED"), ("killed", 1, "FINISHED"))]
        host, port = marathon.removeprefix("http://").split(":")
        self.api("/_control", {"replay": {
            "/v2/apps/chronos": {"app": {"id": "/chronos", "env": {"CHRONOS_MASTERS": f"{host}:{port}"},
                                         "tasks": [{"host": host, "ports": [1, int(port)]}]}},
            "/v1/scheduler/jobs": [one | edits.get(one["name"], {}) for one in self.api("/v1/scheduler/jobs")],
            "/v1/scheduler/jobs/summary": {"jobs": [{"name": "queued", "state": "queued"},
                                                    {"name": "running", "state": "1 running"}]},
            "/master/tasks": {"tasks": tasks}}}, marathon)

        def run(settings):
            self.api("/_requests", url=marathon)
            with patch_launcher(self.script, f"offer_seconds=0 {settings}"):
                output = self.launch("--status", "--json", "--marathon", marathon, chronos=False)
            return output, sum("summary" in one["path"] for one in self.api("/_requests", url=marathon))

        (surveyed, few), (separate, many) = run(""), run("attempts_left=0")
        self.assertEqual(surveyed, separate)
        self.assertEqual(many - few, len(["failed", "finished", "running", "restore", "compress", "unrecorded"]) - 1)
        for text in "ended as TASK_KILLED", "has not started", "stays queued", "cpus: 7 ->":
            self.assertEqual(surveyed.count(text), 1, text)

    def test_chronos_is_found_through_marathon(self):
        marathon = self.start_marathon()
        self.build(RESTORE)
        self.assertIn("runs no task of /chronos", self.launch("--marathon", marathon, code=2, chronos=False))
        tasks = [{"host": "127.0.0.1", "state": "TASK_KILLED", "ports": [1, self.port]}]
        self.api("/_control", {"apps": {"/chronos": {"id": "/chronos", "cmd": "chronos"}}, "tasks": tasks}, marathon)
        self.assertIn("runs no task of /chronos", self.launch("--marathon", marathon, code=2, chronos=False))
        tasks = [{"host": "127.0.0.1", "ports": [1, 1]}, {"host": "127.0.0.1", "ports": [1, self.port]}]
        self.api("/_control", {"apps": {"/chronos": {"id": "/chronos", "cmd": "chronos"}}, "tasks": tasks}, marathon)
        self.launch("--marathon", marathon, chronos=False)
        self.happened("POST restore")


if __name__ == "__main__":
    main()
