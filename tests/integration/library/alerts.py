#!/usr/bin/python3
"""Runs the rules of the alerts in promtool: the generated tests of each example that has alerts, and timelines of
failures. For those, further rules count the messages that Alertmanager would send.
alerts/messages.py, light/alerts and scenarios/deploy-alerts run it. Exits with status 77 without promtool.
"""
import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

import yaml

ROOT = Path(__file__).resolve().parents[3]
INTERVAL = 30  # seconds; all other times are in intervals
END = 50


def run(*words, **options):
    result = subprocess.run(words, text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, **options)
    if result.returncode != 0:
        raise AssertionError(result.stdout)
    return result.stdout


def load(path):
    return yaml.load(path.read_text(), yaml.CSafeLoader)


def selector(name, labels):
    return name + "{" + ", ".join(f"{key}={json.dumps(value)}" for key, value in labels.items()) + "}"


class Project:
    """A compiled copy of a project."""

    def __init__(self, source):
        directory = Path(tempfile.mkdtemp(dir=WORK.name)) / "project"
        shutil.copytree(source, directory, ignore=shutil.ignore_patterns("generated"))
        if not (directory / "herd.lock").exists():
            shutil.copy(ROOT / "tests/support/herd.lock", directory)
        run(os.environ["HERDC"], "build", cwd=directory)
        survival = run(os.environ["HERDC"], "check", "--survive", "2", "--format", "json", cwd=directory)
        self.losses = json.loads(survival)["clusters"][0]["losses"]
        self.tests = next(directory.glob("generated/*/alerts/tests.yml"))
        self.rule_files = [self.tests.parent / path for path in load(self.tests)["rule_files"]]
        self.members = [
            (host, rule["labels"]["service"]) for rule in load(self.rule_files[0])["groups"][0]["rules"]
            if rule["record"] == "herd:member" for host in re.search(r'instance=~"(.*)"', rule["expr"])[1].split("|")]

    def message_rules(self):
        """Returns rules for which `test:message` exists once for each message about a new cause."""
        rules = {
            "test:sent": 'group by (cause) (ALERTS{alertstate="firing", alertname="Failure"})',
            "test:message": f"test:sent unless test:sent offset {INTERVAL}s",
        }
        return {"groups": [{"name": "test", "rules": [{"record": name, "expr": rules[name]} for name in rules]}]}


class Timeline:
    """The metrics of a healthy cluster, to which a test adds failures. Each lasts for a range of intervals."""

    def __init__(self, project, end=END):
        self.project, self.end, self.series, self.outages = project, end, {}, []
        for host, service in project.members:
            self.put(host, "up", range(self.end))
            self.put(host, "node_time_seconds", range(self.end))
            self.put(host, "herd_report_time_seconds", range(self.end))
            self.put(host, "herd_host_drained", range(self.end), 0)
            self.put(host, "herd_healthy", range(self.end), service=service)

    def put(self, host, name, times, value=1, **labels):
        key = selector(name, {"job": "node", "instance": host, **labels})
        values = self.series.setdefault((host, key), [None] * self.end)
        values[times.start:times.stop] = [value] * len(times)
        return self

    def power_off(self, host, times):
        self.outages.append((host, times))
        return self.put(host, "up", times, 0)

    def fail(self, service, times, hosts=None, problem="is unhealthy"):
        for host, name in self.project.members:
            if name == service and host in (hosts or [host]):
                self.put(host, "herd_healthy", times, None, service=service)
                self.put(host, "herd_healthy", times, 0, service=service, message=f"{service} {problem}")
        return self

    def stop(self, host, service, times):
        self.put(host, "herd_healthy", times, None, service=service)
        return self.put(host, "herd_stopped", times, service=service)

    def fail_check(self, service, check, times, hosts=None, subject="", message="it fails"):
        for host in hosts or [host for host, name in self.project.members if name == service]:
            self.put(host, "herd_check_failed", times, service=service, check=check, subject=subject, message=message)
        return self

    def input_series(self):
        for (host, key), values in self.series.items():
            outages = [] if key.startswith("up{") else self.outages
            down = {time for name, times in outages if name == host for time in times}
            words = ["stale" if value is None or time in down else str(value) for time, value in enumerate(values)]
            yield {"series": key, "values": " ".join(words)}

    def check(self, **assertions):
        rules, file = self.project.tests.with_name("messages.yml"), self.project.tests.with_name("timeline.yml")
        rules.write_text(json.dumps(self.project.message_rules()))
        file.write_text(json.dumps({
            "rule_files": [str(path) for path in [*self.project.rule_files, rules]],
            "evaluation_interval": f"{INTERVAL}s",
            "group_eval_order": ["herd-cluster", "herd", "test"],
            "tests": [{"interval": f"{INTERVAL}s", "input_series": list(self.input_series()), **assertions}]}))
        run("promtool", "test", "rules", file)

    def assert_messages(self, *causes, still_firing=()):
        """Asserts that each cause has had one message, and that the others have been resolved."""
        def one_each(expression, names):
            return {"expr": expression, "eval_time": f"{(self.end - 1) * INTERVAL}s",
                    "exp_samples": [{"labels": selector("", {"cause": name}), "value": 1} for name in names]}

        self.check(promql_expr_test=[one_each("sum_over_time(test:message[1d])", [*causes, *still_firing]),
                                     one_each("1 * test:sent", still_firing)])

    def assert_alert(self, labels, **annotations):
        """Asserts the only failure that is firing in the end."""
        key = "/".join(labels.get(name, "") for name in ["instance", "service", "route", "kind", "check", "subject"])
        alert = {"exp_labels": {"id": key, **labels}, "exp_annotations": annotations}
        self.check(alert_rule_test=[{"alertname": "Failure", "eval_time": f"{(self.end - 1) * INTERVAL}s",
                                     "exp_alerts": [alert]}])

    def assert_fires(self, matchers, expected):
        """Asserts whether such an alert is firing, for each time in the dictionary `expected`."""
        self.check(promql_expr_test=[
            {"expr": f'group(ALERTS{{alertstate="firing", {matchers}}})', "eval_time": f"{time * INTERVAL}s",
             "exp_samples": [{"labels": "{}", "value": 1}] if fires else []} for time, fires in expected.items()])


# The effects of a cause can be seen before it, and take some time to recover after it.
CAUSE, EFFECT, LASTING = range(6, 22), range(3, 29), range(3, END)


class Alerts(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        examples = [path.parent for path in sorted(ROOT.glob("examples/*/cluster.herd"))
                    if "std.prometheus.alerts" in path.read_text()]
        cls.projects = {path.name: Project(path) for path in [*examples, ROOT / "tests/integration/library/alerts"]}

    def setUp(self):
        self.shop, self.demo = Timeline(self.projects["database"]), Timeline(self.projects["alerts"])

    def test_the_generated_tests_cover_each_loss_and_pass(self):
        for name, project in self.projects.items():
            with self.subTest(name):
                self.assertEqual(len(load(project.tests)["tests"]), len(project.losses))
                run("promtool", "test", "rules", project.tests)

    def test_each_loss_has_one_message_despite_its_effects(self):
        project = self.projects["database"]
        for loss in project.losses:
            timeline = Timeline(project)
            for service in loss["no_majority"] + loss["cut_off"]:
                timeline.fail(service, EFFECT)
            for host in loss["machines"]:
                timeline.power_off(host, CAUSE)
                timeline.fail("db", range(CAUSE.stop, EFFECT.stop), [host], "is starting")
            timeline.fail_check("db", "replication", EFFECT)
            timeline.fail_check("edge", "route", EFFECT, subject="www.example.com")
            with self.subTest(loss["machines"]):
                timeline.assert_messages("hosts")

    def test_a_crash_loop_on_several_hosts_has_one_message(self):
        for delay, host in enumerate(["ops100", "ops110", "ops120"]):
            self.shop.fail("db", range(CAUSE.start + delay, CAUSE.stop + 3 * delay), [host], "is in a crash loop")
        self.shop.fail("web", EFFECT).fail("db-backup", EFFECT).fail_check("db", "archive", range(4, EFFECT.stop))
        self.shop.fail_check("edge", "route", EFFECT, subject="port:5000")
        self.shop.assert_messages("service db")

    def test_a_lost_member_hides_only_the_checks_that_it_explains(self):
        self.shop.fail("db", CAUSE, ["ops110"]).fail_check("db", "replication", EFFECT, ["ops100"])
        self.shop.fail("web", CAUSE, ["ops110"]).fail_check("edge", "server", EFFECT, subject="www.example.com/ops110")
        self.shop.assert_messages("service db", "service web")
        self.shop.fail_check("db", "archive", CAUSE, ["ops100"])
        self.shop.assert_messages("service db", "service web", "checks of service db")

    def test_each_check_of_a_volume_has_a_message(self):
        causes = {"space": "disks of ops100", "mount": "disks of ops100", "data": "checks of service db",
                  "guard": "checks of service db", "unforeseen": "checks of service db"}
        for check, cause in causes.items():
            timeline = Timeline(self.projects["database"]).fail_check("db", check, CAUSE, ["ops100"], "/srv/db")
            with self.subTest(check):
                timeline.assert_messages(cause)

    def test_a_failover_has_a_message_only_if_it_does_not_end(self):
        self.shop.power_off("ops110", range(6, 40)).fail_check("edge", "route", range(5, 12), subject="port:5000")
        self.shop.assert_messages("hosts")
        self.shop.fail_check("edge", "route", range(5, 40), subject="port:5000").assert_messages("hosts", "routes")

    def test_the_failures_with_one_cause_fire_and_are_resolved_together(self):
        for delay, host in enumerate(["ops100", "ops110", "ops120"]):
            self.shop.fail_check("edge", "route", range(3 + 3 * delay, 30 + delay), [host], "port:5000")
        firing = 'count(ALERTS{alertname="Failure", alertstate="firing"})'
        seconds = (END - 1) * INTERVAL
        self.shop.check(promql_expr_test=[{
            "expr": f"min_over_time({firing}[{seconds}s:{INTERVAL}s])", "eval_time": f"{seconds}s",
            "exp_samples": [{"labels": "{}", "value": 3}]}])
        self.shop.assert_messages("routes")

    def test_an_effect_that_outlasts_its_cause_is_reported(self):
        self.shop.fail("cache", CAUSE).fail("web", LASTING)
        self.shop.assert_messages("service cache", still_firing=["service web"])

    def test_a_short_failure_has_no_message_and_a_flapping_one_has_one(self):
        self.shop.power_off("ops100", range(3, 8)).fail("web", range(20, 25))
        self.shop.fail("etcd", range(3, 14), ["ops110"]).fail("etcd", range(15, 30), ["ops110"])
        self.shop.assert_messages("service etcd")

    def test_a_failure_is_not_resolved_by_the_loss_of_its_host(self):
        self.shop.fail_check("", "space", LASTING, ["ops110"], "/var/lib/docker").power_off("ops110", range(15, 28))
        self.shop.assert_messages("hosts", still_firing=["disks of ops110"])

    def test_what_is_stopped_or_drained_on_request_has_no_message(self):
        self.shop.stop("ops100", "cache", LASTING).fail("web", LASTING)
        self.shop.fail_check("edge", "route", LASTING, subject="www.example.com")
        self.shop.put("ops120", "herd_host_drained", LASTING).power_off("ops120", range(5, END))
        self.shop.assert_messages()

    def test_a_drained_host_does_not_hide_the_failure_of_a_whole_service(self):
        self.shop.put("ops100", "herd_host_drained", range(END)).fail("cache", CAUSE).fail("etcd", CAUSE, ["ops100"])
        self.shop.fail("web", EFFECT).assert_messages("service cache")

    def test_a_service_that_is_missing_from_the_report_has_a_message(self):
        self.shop.put("ops100", "herd_healthy", CAUSE, None, service="cache").assert_messages("service cache")

    def test_a_service_that_is_rarely_healthy_has_a_message(self):
        for start in range(3, 23, 5):
            self.shop.fail("cache", range(start, start + 4))
        self.shop.assert_messages("service cache")

    def test_a_failure_that_keeps_pausing_has_one_message_and_one_resolution(self):
        for length in 3, 7:
            timeline = Timeline(self.projects["alerts"], 100)
            for start in range(3, 65, 2 * length):
                timeline.fail("pinned", range(start, start + length))
            with self.subTest(length):
                timeline.assert_messages("service pinned")

    def test_a_failure_with_long_pauses_has_one_message_after_its_fourth_time(self):
        timeline = Timeline(self.projects["alerts"], 160)
        for start in range(3, 160, 35):
            timeline.fail("pinned", range(start, start + 4))
        timeline.assert_fires('alertname="Failure"', {110: False, 125: True})
        timeline.assert_messages(still_firing=["recurrences of service pinned"])
        timeline.assert_alert(
            {"id": "ops5/pinned//service///again", "instance": "ops5", "service": "pinned", "kind": "service",
             "cause": "recurrences of service pinned"},
            summary="pinned is unhealthy (on ops5), repeatedly", next="herdc logs pinned --host ops5",
            source="service pinned")
        timeline.fail("pinned", range(130, 160))
        timeline.assert_messages(still_firing=["recurrences of service pinned", "service pinned"])

    def test_series_that_keep_changing_have_a_message_at_once_but_restarts_have_none(self):
        self.demo.put("ops1", "scrape_samples_post_metric_relabeling", range(END), 15000, job="db")
        self.demo.put("ops1", "scrape_series_added", range(END), 0, job="db")
        for time in range(0, 40, 8):
            self.demo.put("ops1", "scrape_series_added", range(time, time + 1), 15000, job="db")
            self.demo.put("ops1", "process_start_time_seconds", range(time, END), time, job="prometheus")
        self.demo.put("ops1", "scrape_series_added", range(40, END), 15000, job="db")
        self.demo.assert_fires('alertname="Failure", kind="churn", service="db"', {41: False, 42: True})

    def test_prometheus_has_a_message_before_its_memory_is_full(self):
        self.demo.put("ops1", "go_memstats_next_gc_bytes", range(END), 380 << 20, job="prometheus").assert_messages()
        self.demo.put("ops1", "go_memstats_next_gc_bytes", LASTING, 390 << 20, job="prometheus")
        self.demo.assert_messages(still_firing=["capacity"])

    def test_a_flood_of_failures_is_one_alert_and_resolves_nothing(self):
        self.demo.fail_check("", "firewall", LASTING, ["ops1"])
        for number in range(250):
            self.demo.fail_check("edge", "route", range(20, END), ["ops1"], str(number))
            self.demo.put("ops1", "herd_version", range(20, END), service=f"new{number}")
            self.demo.put("ops1", "herd_healthy", range(20, END), 0, service=f"new{number}")
        self.demo.assert_messages(still_firing=["firewall", "floods"])

    def test_frequent_deployments_are_no_recurring_failure(self):
        for start in range(3, 45, 6):
            self.demo.fail("pinned", range(start, start + 3)).put("ops5", "herd_deploying", range(start, start + 2))
        self.demo.assert_messages()

    def test_a_reported_failure_is_resolved_during_an_outage_that_would_hide_it(self):
        self.demo.fail("pinned", range(3, 30)).fail("store", range(20, END))
        self.demo.assert_fires('alertname="Failure", service="pinned"', {19: True, 28: True, 34: False})

    def test_a_failure_is_resolved_only_after_the_other_server_has_seen_its_end(self):
        self.demo.fail("pinned", range(3, 20))
        for time in range(3, 26):
            self.demo.put("ops1", "herd:peer_unresolved", range(time, time + 1), time * INTERVAL,
                          id="ops5/pinned//service//")
        self.demo.assert_fires('alertname="Failure"', {27: True, 28: False})

    def test_a_route_without_a_server_ends_the_silences_for_some_time(self):
        self.demo.fail_check("edge", "route", LASTING, subject="old.example.com")  # in maintenance
        self.demo.assert_fires('scope="route"', {20: False})
        self.demo.fail_check("edge", "route", LASTING, subject="www.example.com")
        self.demo.assert_fires('scope="route"', {12: False, 15: True, 36: True, 42: False})

    def test_so_does_a_proxy_that_is_unavailable(self):
        self.demo.fail("edge", LASTING).assert_fires('scope="route"', {12: False, 15: True})

    def test_a_deployed_service_that_the_rules_do_not_know_has_a_message(self):
        self.demo.put("ops2", "herd_healthy", LASTING, 0, service="new", message="new is absent").assert_messages()
        self.demo.put("ops2", "herd_version", LASTING, service="new")
        self.demo.assert_alert(
            {"instance": "ops2", "service": "new", "kind": "service", "cause": "new services of ops2"},
            summary="new is absent (on ops2)", source="", next="herdc status --limit ops2")

    def test_different_versions_have_a_message_after_an_hour(self):
        timeline = Timeline(self.projects["alerts"], 140)
        for host, service, version in ("ops3", "web", 1), ("ops4", "web", 2), ("ops1", "edge", 3), ("ops2", "edge", 3):
            timeline.put(host, "herd_version", range(140), version, service=service)
        timeline.check(promql_expr_test=[
            {"expr": 'group by (service, kind) (ALERTS{alertname="Failure"})', "eval_time": f"{time * INTERVAL}s",
             "exp_samples": samples}
            for time, samples in ((120, []), (139, [{"labels": '{service="web", kind="version"}', "value": 1}]))])

    def test_a_hanging_job_has_a_message_that_names_its_timeout(self):
        script = (ROOT / "runtime/job/outcomes.sh").read_text()
        lines = [
            "source runtime/common/messages.sh",
            "hours=25 service=nightly",
            *re.findall(r'^ +message\+?=".*', script, re.MULTILINE),
            'printf %s "$service: $message"']
        message = run("bash", "-ec", "\n".join(lines), cwd=ROOT)
        self.assertIn("`docker stop nightly`", message)
        self.assertIn("`timeout`", message)
        self.demo.fail_check("nightly", "duration", LASTING, message=message)
        self.demo.assert_alert(
            {"instance": "ops1", "service": "nightly", "kind": "check", "check": "duration",
             "cause": "checks of service nightly"},
            summary=f"{message} (on ops1)", source="job nightly",
            next="herdc status --limit ops1")

    def test_the_heartbeat_needs_a_report_that_is_not_old(self):
        for host in {host for host, _ in self.demo.project.members}:
            self.demo.put(host, "node_time_seconds", range(20, END), 1000)
        self.demo.assert_fires('alertname="Heartbeat"', {19: True, 21: False})

    def test_an_error_in_the_rules_stops_the_heartbeat_and_has_a_message(self):
        for time in range(END):
            self.demo.put("ops1", "prometheus_rule_evaluation_failures_total", range(time, time + 1), max(time - 10, 0),
                          job="prometheus", rule_group="/etc/prometheus/herd-alerts.yml;herd")
        self.demo.assert_fires('alertname="Heartbeat"', {9: True, 12: False})
        self.demo.assert_fires('alertname="MonitoringFailure"', {9: False, 18: True})

    def test_an_error_in_the_rules_resolves_no_failure(self):
        for time in range(END):
            self.demo.put("ops1", "prometheus_rule_evaluation_failures_total", range(time, time + 1), max(time - 20, 0),
                          job="prometheus", rule_group="/etc/prometheus/herd-alerts.yml;herd")
        self.demo.fail("pinned", range(3, 24)).assert_messages(still_firing=["service pinned"])

    def test_each_check_of_a_host_has_a_message(self):
        self.shop.fail_check("", "isolation", CAUSE, ["ops110"], "web")
        self.shop.fail_check("", "raid", CAUSE, ["ops120"], "arrays")
        self.shop.fail_check("", "firewall", CAUSE, ["ops100"]).fail_check("", "mtu", CAUSE, ["ops100"], "ops110")
        self.shop.assert_messages("isolation", "disks of ops120", "firewall", "encryption")

    def test_a_missing_handshake_has_a_message(self):
        self.shop.fail_check("", "encryption", CAUSE, ["ops100"], "ops120")
        self.shop.fail_check("", "encryption", CAUSE, ["ops120"], "ops100")
        self.shop.assert_messages("encryption")

    def test_a_host_that_is_down_explains_its_missing_handshakes(self):
        self.shop.power_off("ops120", CAUSE)
        self.shop.fail_check("", "encryption", range(CAUSE.start + 3, EFFECT.stop), ["ops100", "ops110"], "ops120")
        self.shop.assert_messages("hosts")

    def test_a_host_that_stops_publishing_has_one_message(self):
        self.shop.put("ops100", "node_time_seconds", LASTING, 1000)
        self.shop.assert_alert(
            {"instance": "ops100", "service": "alerts-node", "kind": "report", "cause": "reports"},
            summary="ops100 has stopped reporting", source="machines servers",
            next="herdc status --limit ops100")

    def test_a_message_has_the_cause_the_effects_the_source_and_the_next_command(self):
        self.shop.fail("etcd", LASTING, ["ops110"], "has exited")
        self.shop.assert_alert(
            {"instance": "ops110", "service": "etcd", "kind": "service", "cause": "service etcd"},
            summary="etcd has exited (on ops110): etcd tolerates no further failure", source="service etcd",
            next="herdc logs etcd --host ops110")

    def test_the_states_during_a_repair_do_not_replace_the_message(self):
        self.shop.fail("etcd", range(3, 30), ["ops110"], "has exited").put("ops110", "herd_deploying", range(30, 33))
        self.shop.fail("etcd", range(30, 33), ["ops110"], "is absent")
        self.shop.fail("etcd", range(33, END), ["ops110"], "is starting")
        self.shop.assert_alert(
            {"instance": "ops110", "service": "etcd", "kind": "service", "cause": "service etcd"},
            summary="etcd has exited (on ops110): etcd tolerates no further failure", source="service etcd",
            next="herdc logs etcd --host ops110")

    def test_a_host_cannot_speak_for_another_or_put_markup_into_a_message(self):
        self.shop.stop("ops110", "cache", LASTING).put("ops110", "herd_healthy", LASTING, 0, service="other")
        self.shop.put("ops110", "herd_report_time_seconds", LASTING, twice="yes")
        subject = 'a"}) or vector(1)'
        self.shop.fail_check("edge", "route", LASTING, ["ops110"], subject, "<!channel>\n{{ 1 }}" + 600 * "x")
        self.shop.assert_alert(
            {"instance": "ops110", "service": "edge", "kind": "route", "cause": "routes", "check": "route",
             "subject": subject, "route": subject},
            summary="‹!channel>?{{ 1 }}" + 482 * "x" + " (on ops110)", source="", next="herdc status --limit ops110")

    def test_services_in_a_cycle_do_not_hide_each_other(self):
        self.demo.fail("ping", CAUSE).fail("pong", CAUSE).assert_messages("service ping", "service pong")

    def test_replicas_share_a_message_and_a_route_in_maintenance_has_none(self):
        self.demo.fail("web", CAUSE, ["ops3"]).fail("web-2", CAUSE, ["ops3"])
        self.demo.fail_check("edge", "route", LASTING, subject="old.example.com")
        self.demo.assert_messages("service web")

    def test_an_app_is_covered_by_its_route(self):
        self.demo.fail_check("edge", "route", CAUSE, subject="shop.example.com").assert_messages("routes")
        self.demo.power_off("cow1", CAUSE).power_off("cow2", CAUSE).assert_messages("hosts")


if __name__ == "__main__":
    if shutil.which("promtool") is None:
        print("SKIP: promtool is not installed (tests/packages.sh integration)")
        sys.exit(77)
    WORK = tempfile.TemporaryDirectory()
    unittest.main()
