"""Measures the proxy, and exits with status 1 if it misses a target.

  proxy_speed.py WORK HERDC [routes] [refresher]

routes      With 5,000 routes, the last one serves at least 0.9 times the requests per second of a single route.
refresher   A change among 2,000 tasks is applied within two polling intervals.
"""
import re
import shutil
import statistics
import subprocess
import sys
import time
from pathlib import Path

from client import PROXY, ask, until
from proxy import Proxy
from proxy_backends import VERSION, Marathon

PROXY_RIG = Path(__file__).parent.parent / "integration/proxy/rig"
WORK, HERDC = Path(sys.argv[1]), sys.argv[2]
ROUTES, TASKS, INTERVAL = 5000, 2000, 2

HEADER = """cluster bench { domain = "example.com", registry = "registry.example.com" }
base debian { repository = "docker.io/library/debian", tag = "bookworm-20260824-slim" }
machines edges { hosts = "edge1", address = "10.88.0.1" }
service marathon { image = debian, on = edges, memory = 64MiB, cpus = 1, provides = "marathon", ports { http = 18080 } }
"""
ORIGIN = """defaults
  mode http
  timeout client 1m
frontend origin
  bind 127.0.0.1:18000
  http-request return status 200 content-type text/plain string ok
"""


class DefaultProxy(Proxy):
    """A proxy with the default polling interval."""

    @property
    def environment(self):
        return {**super().environment, "HAPROXY_REFRESH_SECONDS": str(INTERVAL)}


def build(source):
    project = WORK / "project"
    for directory in (project, WORK / "tree"):
        shutil.rmtree(directory, ignore_errors=True)
    project.mkdir()
    shutil.copy(PROXY_RIG / "herd.lock", project)
    (project / "cluster.herd").write_text(HEADER + source)
    built = subprocess.run([HERDC, "build", project / "cluster.herd"], capture_output=True, text=True)
    assert built.returncode == 0, built.stderr
    shutil.copytree(project / "generated/bench", WORK / "tree")
    subprocess.run([PROXY_RIG / "install.sh", WORK / "tree"], check=True)


def requests_per_second(port, host, path):
    output = subprocess.check_output(["wrk", "-t1", "-c32", "-d2s", "-H", f"Host: {host}",
                                      f"http://{PROXY}:{port}{path}"], text=True)
    assert "Non-2xx" not in output, output
    return float(re.search(r"Requests/sec: *([\d.]+)", output)[1])


def measure_routes():
    (WORK / "origin.cfg").write_text(ORIGIN)
    origin = subprocess.Popen(["haproxy", "-db", "-f", WORK / "origin.cfg"])
    passed = True
    for kind, label in (("hosts", "site-{}.example.com"), ("paths", "example.com/site-{}")):
        sizes = {8001: range(ROUTES, ROUTES + 1), 8002: range(1, ROUTES + 1)}
        build("".join(f"proxy {kind}-{port} {{\n  on = edges\n  port = {port}\n"
                      + "".join(f'  route "{label.format(n)}" {{ servers = ["127.0.0.1:18000"] }}\n' for n in numbers)
                      + "}\n" for port, numbers in sizes.items()))
        proxies = [Proxy(f"{kind}-{port}", WORK) for port in sizes]
        for proxy in proxies:
            proxy.log = Path("/dev/null")
            proxy.start()
        host, _, path = label.format(ROUTES).partition("/")
        # The runs alternate, so that other load on the machine affects both alike.
        runs = [[requests_per_second(port, host, "/" + path) for port in sizes] for _ in range(9)]
        one, many = (statistics.median(column) for column in zip(*runs))
        ratio = statistics.median(second / first for first, second in runs)
        print(f"{kind}: {one:.0f} requests/s with 1 route, {many:.0f} with {ROUTES}; median ratio {ratio:.2f}",
              flush=True)
        passed &= ratio >= 0.9
        for proxy in proxies:
            proxy.stop()
    origin.terminate()
    return passed


def measure_refresher():
    marathon = Marathon(PROXY, 18080)
    passed = True
    for apps in (1, 200):
        build("".join(f"app a{n} {{ image = debian, cpus = 1, memory = 64MiB, instances = {TASKS // apps}, "
                      "ports { http = {} } }\n" for n in range(apps))
              + f"proxy apps-{apps} {{\n  on = edges\n"
              + "".join(f'  route "a{n}.example.com" {{ to = a{n}.ports.http }}\n' for n in range(apps)) + "}\n")
        marathon.apps = [
            {"id": f"/a{n}", "version": VERSION, "portDefinitions": [{"name": "http"}], "healthChecks": [{}]}
            for n in range(apps)]
        marathon.tasks = [Marathon.task(f"/a{n % apps}", f"127.1.{n // 200}.{n % 200 + 1}", [31000])
                          for n in range(TASKS)]
        proxy = DefaultProxy(f"apps-{apps}", WORK)
        proxy.start()
        fill = until(60, "all tasks", lambda: proxy.log.read_text().count(" is enabled") >= TASKS)
        delays = []
        for port in range(32000, 32005):
            # The worst case is a change right after a poll has fetched the tasks.
            marathon.server.seen.clear()
            until(10, "a poll", lambda: any(path == "/v2/tasks" for _, path, _ in marathon.server.seen))
            time.sleep(0.1)
            marathon.tasks[-1] = {**marathon.tasks[-1], "ports": [port]}
            start = time.monotonic()
            while f" {port} " not in ask(f"show servers state a{apps - 1}.example.com", proxy.run):
                assert time.monotonic() - start < 60, "the change was not applied"
                time.sleep(0.1)
            delays.append(time.monotonic() - start)
        print(f"refresher, {TASKS} tasks of {apps} apps: a change takes at most {max(delays):.1f} s "
              f"(target: {2 * INTERVAL} s); filling all slots took {fill:.1f} s", flush=True)
        passed &= max(delays) <= 2 * INTERVAL
        proxy.stop()
    return passed


results = [{"routes": measure_routes, "refresher": measure_refresher}[name]()
           for name in sys.argv[3:] or ("routes", "refresher")]
sys.exit(0 if all(results) else 1)
