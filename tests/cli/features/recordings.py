"""Holds the fakes of Marathon and Chronos, marathon/launch.sh and the proxy's task selection to recorded exchanges with
Marathon 1.11.24 and Chronos 3.0.2."""
import datetime
import importlib.util
import json
import re
import shutil
import subprocess
import sys

from herdc import ROOT, Case, main

sys.path.append(str(ROOT / "tests/integration/schedulers/launch"))
from launch_fixture import CLUSTER, Fixture  # noqa: E402


def load_fake(name):
    spec = importlib.util.spec_from_file_location(f"fake_{name}", ROOT / f"tests/fakes/{name}.py")
    spec.loader.exec_module(module := importlib.util.module_from_spec(spec))
    return module


def exchanges(engine):
    return [json.loads(line) for line in (ROOT / f"tests/fakes/{engine}_recordings.jsonl").read_text().splitlines()]


def recorded(case, path=""):
    return next(one["response"]
                for one in exchanges("marathon") if one["case"] == case and one["path"].startswith(path))


def accepted_definitions():
    """Yields the name, the request and Marathon's copy of each definition."""
    for one in exchanges("marathon"):
        if one["method"] == "PUT":
            request = one["request"]
        elif one["case"].startswith("definition/"):
            yield one["case"].partition("/")[2], request, one["response"]["app"]


class Fakes(Case):
    # The fake predicts neither these definitions nor their fields. It answers them by replaying the recordings.
    REPLAYED = re.compile(
        r"after-five|check-.*|constraints|executor-resources|health-raw.*|linux|network-.*|ready.*|residency|settings"
        r"|unreachable-part|uris|vol-(ext.*|mount|path|size.*)")

    def test_marathon_stores_definitions_alike(self):
        def comparable(app):
            app = {key: value for key, value in app.items() if not key.startswith(("version", "task", "deployments"))}
            for port in app.get("portDefinitions", []) + app.get("container", {}).get("portMappings", []):
                port.update(port=0, servicePort=0)
            return app

        fake = load_fake("marathon").Marathon("1.11")
        different = {name for name, request, stored in accepted_definitions()
                     if comparable(fake.predicted(request, None)) != comparable(stored)}
        self.assertEqual({name for name in different if not self.REPLAYED.fullmatch(name)}, set())

    def test_chronos_responds_alike(self):
        volatile = ("schedule", "successCount", "errorCount", "lastSuccess", "lastError", "errorsSinceLastSuccess")
        fake = load_fake("chronos").Chronos()
        for one in exchanges("chronos"):
            # The launcher uses none of these, and checks zones itself.
            if one["case"].startswith(("ping", "leader", "zone")):
                continue
            with self.subTest(one["case"], path=one["path"]):
                status, response = fake.respond(one["method"], one["path"], one["request"])
                fake.main_loop()
                self.assertEqual(status, one["status"])
                if status == 200 and "/job/" in one["path"]:
                    self.assertEqual(
                        *({k: sorted(v) if k == "parents" else v for k, v in job.items() if k not in volatile}
                          for job in (response, one["response"])))


class Launcher(Case):
    def setUp(self):
        super().setUp()
        self.fixture = Fixture(self.directory)
        self.addCleanup(self.fixture.close)

    def declare(self, *names):
        """Compiles apps with these names, and returns the files of their definitions."""
        head = CLUSTER.format(version="1.11", port=self.fixture.port, db="", web="", more="").partition("\napp ")[0]
        shutil.rmtree(self.directory / "generated")  # the tests edit its files
        self.fixture.compile(
            source=head + "".join(f'\napp {name} {{ cmd = "sleep 1", cpus = 1, memory = 64MiB }}' for name in names))
        return [self.fixture.script.with_name(f"{name}.json") for name in names]

    def replay(self, app, **changes):
        """Serves a snapshot, and declares the app that it shows, with `changes`."""
        app["labels"]["org.herdc.cluster"] = "demo"
        [file] = self.declare(app["id"][1:])
        file.write_text(json.dumps(app | changes))
        self.fixture.control(
            replay={f"/v2/apps{app['id']}": {"app": app}, "/v2/queue": recorded("never-scheduled", "/v2/queue")})

    def test_normalization_is_not_drift(self):
        cases = list(accepted_definitions())
        names = [f"t{number}" for number in range(len(cases))]
        for file, name, (_, request, _) in zip(self.declare(*names), names, cases):
            file.write_text(json.dumps(request | {"id": f"/{name}"}))
        self.fixture.control(replay={f"/v2/apps/{name}": {"app": stored | {"id": f"/{name}"}}
                                     for name, (_, _, stored) in zip(names, cases)})
        report = self.fixture.report("--status")
        self.assertEqual({case: report[name].get("changes")
                          for name, (case, _, _) in zip(names, cases) if report[name]["action"] != "keep"}, {})

    def test_a_crash_loop_is_unhealthy(self):
        app = recorded("crash-loop")["app"]
        self.replay(app)
        self.fixture.launch("--status")  # its tasks have been running since the recording
        for task in app["tasks"]:
            task["startedAt"] = datetime.datetime.now(datetime.timezone.utc).strftime("%FT%T.000Z")
        self.replay(app)
        self.assertIn("Command exited with status 1", self.fixture.launch("--status", code=3))

    def test_declined_offers_are_explained(self):
        self.replay(recorded("never-scheduled", "/v2/apps")["app"])
        self.assertIn("InsufficientPorts (2 of 2)", self.fixture.launch("--status", code=3))

    def test_declined_offers_are_not_mentioned_while_a_task_starts(self):
        queue = recorded("never-scheduled", "/v2/queue")["queue"]

        def causes(*tasks):
            self.write("live", json.dumps({"app": {"version": "1", "tasks": tasks}}))
            directory = ROOT / "runtime/marathon"
            program = "".join(path.read_text() for path in (
                ROOT / "runtime/launcher/common.jq", directory / "tasks.jq", directory / "causes.jq"))
            return subprocess.run(["jq", "-r", "--slurpfile", "live", self.directory / "live", program],
                                  input=json.dumps(queue), capture_output=True, text=True, check=True).stdout

        self.assertIn("declines", causes())
        self.assertEqual(causes({"id": "a", "host": "cow1", "version": "1", "state": "TASK_STAGING"}),
                         "task a is being pulled or started on cow1\n")
        for entry in queue:  # one offer fits
            for reason in entry["processedOffersSummary"]["rejectSummaryLastOffers"]:
                reason["declined"] = min(reason["declined"], 1)
        self.assertEqual(causes(), "")

    def test_the_results_of_earlier_tasks_are_ignored(self):
        [app] = (app for app in recorded("stale-health", "/v2/apps")["apps"] if app["id"] == "/postgis")
        self.replay(app | {"tasks": recorded("stale-health", "/v2/tasks")["tasks"][:1]})
        self.fixture.launch("--status")

    def test_an_update_does_not_choose_among_volumes(self):
        self.replay(recorded("resident-scaled-down")["app"], cmd="other")
        output = self.fixture.launch(code=1)
        self.assertIn(
            "--destroy=84ee516b-01d1-11f2-ad1d-8ad5793e3bc2 --destroy=84ee516c-01d1-11f2-ad1d-8ad5793e3bc2`", output)
        self.assertEqual(self.fixture.changes(), [])
        self.fixture.launch("--dry-run", "--allow-data-change=data")

    def test_a_lost_agent_is_named(self):
        app = recorded("resident-scaled-down")["app"]
        self.replay(app | {"tasks": [app["tasks"][0] | {"state": "TASK_UNREACHABLE"}]}, cmd="other")
        self.assertIn("cow1 is unreachable, and its task has the volume data there", self.fixture.launch(code=1))
        self.assertEqual(self.fixture.changes(), [])


class Proxy(Case):
    def ready_ports(self, apps, tasks, name):
        """Returns the ports of the tasks that tasks.jq adds to the proxy."""
        output = subprocess.run(
            ["jq", "-rn", "--arg", "marathon", "m", "--arg", "table", f"app group m {name} @0 4", "--argjson",
             "versions", "[]", "--argjson", "apps", json.dumps([apps]), "--argjson", "tasks",
             json.dumps([{"tasks": tasks}]),
             "-f", ROOT / "stdlib/haproxy/tasks.jq"], capture_output=True, text=True, check=True).stdout
        return [int(line.split()[3]) for line in output.splitlines() if line.endswith(" ready")]

    def test_a_repaired_task_is_added(self):
        self.assertEqual(self.ready_ports(recorded("stale-health", "/v2/apps"),
                                          recorded("stale-health", "/v2/tasks")["tasks"], "/postgis"), [31643])

    def test_a_task_is_added_only_when_it_is_ready(self):
        apps = recorded("not-ready", "/v2/apps?id=r-web&embed")
        [app] = apps["apps"]
        self.assertEqual(self.ready_ports(apps, app["tasks"], "/r-web"), [])
        app["readinessCheckResults"][0]["ready"] = True
        self.assertEqual(self.ready_ports(apps, app["tasks"], "/r-web"), [31808])


main()
