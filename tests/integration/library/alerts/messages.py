#!/usr/bin/python3
"""Runs the real Prometheus and Alertmanager with the generated configuration, and checks the messages that arrive.

The hosts are addresses of the loopback interface, and their exporters are fakes. The cases mostly wait, so they run at
once, each with servers of its own. Arguments select cases. Exits with status 77 if a program is missing.
"""
import base64
import contextlib
import http.server
import json
import os
import random
import re
import resource
import shutil
import subprocess
import sys
import tempfile
import threading
import time
import traceback
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

ROOT = Path(__file__).resolve().parents[4]
INTERVAL = 5  # seconds; all other times are in intervals
SERVICES = ["db", "web", "edge", "alerts-node", "alerts-prometheus", "alerts-alertmanager"]
SOURCE = r"""
cluster demo {}
machines ops { hosts = "ops[1..HOSTS]", address = "10.0.0.\(host.number)" }
secret key for name in ["webhook", "heartbeat"] { from_env = "URL" }
component service small {
  image = std.debian.base, on = ops, memory = 64MiB, cpus = 0.1, args = ["sleep", "infinity"], replication = "stateless"
}
service db from small { ports { sql = 5432, metrics = 9187 } }
service web from small { env { DB = db.ports.sql.endpoint }, ports { http = 8080 } }
proxy edge { on = ops, route "www.example.com" { to = web.ports.http } }
group alerts from std.prometheus.alerts {
  on = ops, webhook = key["webhook"], heartbeat = key["heartbeat"], interval = 5s, targets = [db]
  allow HERD4110 because "a test"
}
"""


class Cluster(contextlib.ExitStack):
    """A healthy cluster. A case changes the attributes from which the exporters answer."""

    def __init__(self, hosts=1):
        super().__init__()
        self.network = f"127.{random.randrange(1, 255)}.{random.randrange(255)}."
        self.addresses = [f"{self.network}{number + 1}" for number in range(hosts)]
        self.unhealthy = set()  # services on the first host
        self.stale_view = None  # if set, the second Prometheus gets this instead of `unhealthy`
        self.checks = ""  # further lines of the report of the first host
        self.db_metrics = "db_up 1\n"
        self.messages, self.heartbeats, self.servers = [], [], []

    def __enter__(self):
        self.directory = Path(self.enter_context(tempfile.TemporaryDirectory()))
        try:
            self.start()
        except BaseException:
            self.close()
            raise
        return self

    def start(self):
        (self.directory / "cluster.herd").write_text(SOURCE.replace("HOSTS", str(len(self.addresses))))
        shutil.copy(ROOT / "tests/support/herd.lock", self.directory)
        built = subprocess.run([os.environ["HERDC"], "build"], cwd=self.directory, capture_output=True, text=True)
        assert built.returncode == 0, built.stderr
        for name in "alerts-login", "alerts-node-login", "login":
            (self.directory / name).write_text("Unused: yes")

        self.serve(self.addresses[0], 8025)
        for number, address in enumerate(self.addresses):
            self.serve(address, 9100)
            self.serve(address, 9187)
            peers = [f"--cluster.listen-address={address}:9094", "--cluster.peer-timeout=5s",
                     *(f"--cluster.peer={other}:9094" for other in self.addresses if other != address)]
            self.run("alertmanager", number, "prometheus-alertmanager", f"--web.listen-address={address}:9093",
                     "--storage.path=data", *(peers if len(self.addresses) > 1 else ["--cluster.listen-address="]))
            script = (self.directory / "generated/demo/core/alerts-alertmanager.sh").read_text()
            for interval in set(re.findall(r"HOLD_INTERVAL\W+(\d+)", script)):  # as alertmanager.sh does
                self.spawn(self.notify_command(number, "hold", interval))
            self.servers.append(self.start_prometheus(number))
        self.wait_for(12, "a heartbeat", lambda: self.heartbeats)

    def start_prometheus(self, number=0):
        script = (self.directory / "generated/demo/core/alerts-prometheus.sh").read_text()
        return self.run("prometheus", number, "prometheus", f"--web.listen-address={self.addresses[number]}:9090",
                        "--storage.tsdb.path=data",
                        *set(re.findall(r"--(?:rules\.|query\.|enable-feature)[\w.=-]+", script)))

    def stop_prometheus(self, number=0):
        self.servers[number].kill()
        self.servers[number].wait()

    def limit_files(self, size, number=0):
        """A size of 0 has the effect of a full disk."""
        resource.prlimit(self.servers[number].pid, resource.RLIMIT_FSIZE, (size, resource.RLIM_INFINITY))

    def alerts(self):
        """Returns the pending and the firing alerts of the first Prometheus, as JSON."""
        url = f"http://{self.addresses[0]}:9090/api/v1/alerts"
        return subprocess.run(["curl", "--silent", url], capture_output=True, text=True).stdout

    def relocate(self, text, number):
        """Adapts a file of a container to a plain process. The Alertmanager of Debian 12 has no `url_file`."""
        text = re.sub(r'url_file: "?/run/secrets/key-(\w+)"?', rf"url: http://{self.addresses[0]}:8025/\1", text)
        text = re.sub("/run/secrets/|/tmp/", f"{self.directory}/", text).replace("127.0.0.1", self.addresses[number])
        # The exporters recognize the server by its user name.
        text = re.sub(r'username: "?prometheus"?', f"username: server{number}", text)
        return text.replace("10.0.0.", self.network)

    def run(self, name, number, *command):
        home = self.directory / f"{name}{number}"
        home.mkdir(exist_ok=True)
        for path in (self.directory / f"generated/demo/core/alerts-{name}/etc/{name}").iterdir():
            (home / path.name).write_text(self.relocate(path.read_text(), number))
        return self.spawn([*command, f"--config.file={name}.yml"], cwd=home)

    def spawn(self, command, **options):
        process = subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL, **options)
        self.callback(process.wait)
        self.callback(process.kill)
        return process

    def serve(self, address, port):
        cluster = self

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                is_second = base64.b64decode(self.headers.get("Authorization", "")[6:]).startswith(b"server1:")
                self.answer(cluster.report(address, is_second) if port == 9100 else cluster.db_metrics)

            def do_POST(self):
                message = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
                if self.path == "/heartbeat":
                    cluster.heartbeats.append(time.monotonic())
                else:
                    cluster.messages.append(f"{message['status']} {message['alerts'][0]['annotations']['summary']}")
                self.answer("")

            def answer(self, text):
                self.send_response(200)
                self.send_header("Content-Type", "text/plain; version=0.0.4")
                self.end_headers()
                with contextlib.suppress(ConnectionError):  # Prometheus does not read beyond its limit
                    self.wfile.write(text.encode())

            def log_message(self, *_):
                pass

        server = self.enter_context(http.server.ThreadingHTTPServer((address, port), Handler))
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.callback(server.shutdown)

    def report(self, address, is_for_second_server):
        is_first = address == self.addresses[0]
        unhealthy = self.stale_view if is_for_second_server and self.stale_view is not None else self.unhealthy
        lines = [f"node_time_seconds {time.time()}", f"herd_report_time_seconds {time.time()}"]
        for name in SERVICES:
            fails = is_first and name in unhealthy
            message = f"{name} is unhealthy" if fails else ""
            lines.append(f'herd_healthy{{service="{name}",message="{message}"}} {int(not fails)}')
        return "\n".join(lines) + "\n" + (self.checks if is_first else "")

    def notify_command(self, number, *arguments):
        script = self.relocate((ROOT / "stdlib/prometheus/notify.sh").read_text(), number)
        return ["bash", "-c", script, "notify", "demo", *arguments]

    def notify(self, *arguments):
        subprocess.run(self.notify_command(0, *arguments), check=True)

    def wait_for(self, intervals, subject, condition, each_interval=lambda: None):
        for _ in range(intervals):
            each_interval()
            time.sleep(INTERVAL)
            if condition():
                return
        raise AssertionError(f"{subject} has not arrived after {intervals} intervals: {self.messages}")

    def expect(self, *starts, within=20, each_interval=lambda: None):
        """Waits for messages that start with these strings, and for no others."""
        self.wait_for(within, starts, lambda: len(self.messages) >= len(starts), each_interval)
        messages, self.messages = sorted(self.messages), []
        assert len(messages) == len(starts) and all(map(str.startswith, messages, sorted(starts))), messages

    def expect_none(self, intervals):
        time.sleep(intervals * INTERVAL)
        assert not self.messages, self.messages


def full_disk():
    with Cluster() as cluster:
        cluster.unhealthy = {"web"}
        cluster.expect("firing web is unhealthy")
        cluster.limit_files(0)
        cluster.expect("firing Prometheus cannot store its samples")
        heartbeats = len(cluster.heartbeats)
        cluster.expect_none(6)
        assert len(cluster.heartbeats) == heartbeats, "the heartbeat goes on"
        cluster.limit_files(resource.RLIM_INFINITY)
        cluster.expect("resolved Prometheus cannot store its samples")
        cluster.expect_none(3)
        cluster.unhealthy = set()
        cluster.expect("resolved web is unhealthy", within=8)


def full_disk_of_one_of_two_servers():
    with Cluster(hosts=2) as cluster:
        cluster.unhealthy = {"web"}
        cluster.expect("firing web is unhealthy")
        cluster.limit_files(0, number=1)
        cluster.expect("firing Prometheus cannot store its samples")
        cluster.unhealthy = set()
        cluster.expect("resolved web is unhealthy", within=12)
        cluster.expect_none(6)


def crash_of_the_only_server():
    with Cluster() as cluster:
        cluster.checks = 'herd_check_failed{service="",check="firewall",subject="",message="rules are lost"} 1\n'
        cluster.unhealthy = {"db"}
        cluster.expect("firing db is unhealthy", "firing rules are lost")
        cluster.stop_prometheus()
        cluster.checks = ""
        cluster.expect_none(8)
        cluster.start_prometheus()
        cluster.expect("resolved rules are lost", within=26)
        cluster.expect_none(3)


def restart_during_an_outage():
    with Cluster() as cluster:
        cluster.unhealthy = {"db"}
        cluster.expect("firing db is unhealthy")
        cluster.stop_prometheus()
        cluster.unhealthy = {"web"}  # an outage of db hides that
        cluster.start_prometheus()
        cluster.expect("resolved db is unhealthy", "firing web is unhealthy", within=30)


def unhealthy_half_of_the_time():
    with Cluster() as cluster:
        start = time.monotonic()

        def alternate():
            cluster.unhealthy = set() if (time.monotonic() - start) // (3 * INTERVAL) % 2 else {"web"}

        cluster.expect("firing web is unhealthy (on ops1), repeatedly", within=40, each_interval=alternate)


def retries_of_a_failed_command():
    with Cluster() as cluster:
        def silence(comment):
            cluster.notify("silence", str(8 * INTERVAL), comment, "ops1/web")

        cluster.unhealthy = {"web"}
        for _ in range(14):
            silence("first")
            cluster.expect_none(1)
        cluster.notify("end-silences")
        cluster.expect("firing web is unhealthy", within=5, each_interval=lambda: silence("second"))


def route_without_a_server_during_a_command():
    with Cluster() as cluster:
        def silence():
            cluster.notify("silence", str(8 * INTERVAL), "command", "ops1/web", "/edge/www.example.com")

        cluster.unhealthy = {"web"}
        cluster.checks = 'herd_check_failed{service="edge",check="route",subject="www.example.com",message="dead"} 1\n'
        cluster.expect("firing web is unhealthy", within=22, each_interval=silence)


def repair_during_an_outage():
    with Cluster() as cluster:
        cluster.unhealthy = {"web"}
        cluster.expect("firing web is unhealthy")
        cluster.unhealthy = {"web", "db"}
        cluster.expect("firing db is unhealthy")
        cluster.unhealthy = {"db"}
        cluster.expect("resolved web is unhealthy", within=10)


def servers_that_see_a_recovery_at_different_times():
    with Cluster(hosts=2) as cluster:
        cluster.unhealthy = {"web"}
        cluster.expect("firing web is unhealthy")
        cluster.unhealthy, cluster.stale_view = set(), {"web"}
        cluster.expect_none(6)
        assert '"Failure"' in cluster.alerts(), "Alertmanager gets both a resolution and the failure"
        cluster.stale_view = None
        cluster.expect("resolved web is unhealthy", within=12)
        cluster.expect_none(5)


def oversized_targets():
    with Cluster() as cluster:
        cluster.db_metrics = "".join(f'rows{{id="{number}"}} 1\n' for number in range(20001))
        cluster.expect("firing db has more metrics than `sample_limit` allows")
        cluster.db_metrics = f"# {21_000_000 * 'x'}\n"
        cluster.expect_none(6)


def series_that_keep_changing():
    with Cluster() as cluster:
        def replace_series():
            cluster.db_metrics = "".join(f'rows{{id="{random.random()}"}} 1\n' for _ in range(15000))

        # Prometheus would reach its memory limit after 17 intervals.
        cluster.expect("firing the series of db keep changing", within=12, each_interval=replace_series)


def exporter_that_floods_the_rules():
    with Cluster() as cluster:
        cluster.checks = "".join(f'herd_check_failed{{service="edge",check="route",subject="{number}"}} 1\n'
                                 for number in range(5000))
        cluster.unhealthy = {"web"}
        cluster.expect("firing over 500 checks or services fail", "firing web is unhealthy")


CASES = [full_disk, full_disk_of_one_of_two_servers, crash_of_the_only_server, restart_during_an_outage,
         unhealthy_half_of_the_time, retries_of_a_failed_command, route_without_a_server_during_a_command,
         repair_during_an_outage, servers_that_see_a_recovery_at_different_times, oversized_targets,
         series_that_keep_changing, exporter_that_floods_the_rules]


def passes(case):
    try:
        case()
    except Exception:
        print(f"FAIL: {case.__name__}\n{traceback.format_exc()}", flush=True)
        return False
    print(f"passed: {case.__name__}", flush=True)
    return True


if __name__ == "__main__":
    for program in "prometheus", "prometheus-alertmanager", "curl", "jq":
        if shutil.which(program) is None:
            print(f"SKIP: {program} is not installed (tests/packages.sh integration)")
            sys.exit(77)
    selected = [case for case in CASES if case.__name__ in sys.argv[1:]] or CASES
    with ThreadPoolExecutor(len(selected)) as pool:
        sys.exit(0 if all(list(pool.map(passes, selected))) else 1)
