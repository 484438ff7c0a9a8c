"""Runs on the virtual host of haproxy_routes.sh. Starts each proxy in turn, checks its `#>` lines, and then runs the
function of traffic.py that has its name.

  machine.py WORK [PROXY…]
"""
import base64
import json
import re
import ssl
import subprocess
import sys
import time
from pathlib import Path

import grpc_echo
import names
import traffic
from client import PROXY, check, get, status, until
from proxy import Proxy
from proxy_backends import VERSION, Marathon, Server

HERE = Path(__file__).parent
# The last octets of the addresses of each app's tasks.
TASKS = {"nginx": [1], "apache": [2], "blue": [3, 4, 5], "green": [6]}


def echo(name):
    """Responds with the server's name and the request. `/go?URL` redirects, and `/wait?SECONDS` responds late."""
    def answer(handler):
        path, _, query = handler.path.partition("?")
        if path == "/go":
            return handler.reply(302, Location=query)
        if path == "/wait":
            time.sleep(float(query))
        # `handler.path` has lost any leading double slash.
        return handler.reply(200, json.dumps({"server": name, "address": handler.server.server_address[0],
                                              "path": handler.requestline.split()[1],
                                              "headers": {k.lower(): v for k, v in handler.headers.items()}}))
    return answer


def certificate(file, name):
    key = file.with_suffix(".key")
    subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes",
                    "-subj", f"/CN={name}", "-addext", f"subjectAltName=DNS:{name}", "-keyout", key, "-out", file],
                   check=True, capture_output=True)
    file.write_text(file.read_text() + key.read_text())
    key.unlink()


def write_secrets(secrets):
    secrets.mkdir(exist_ok=True)
    for file, name in (("certificate", "a.example.com"), ("second", "b.example.com"), ("authority", "web.internal"),
                       ("external", "api.example.net")):
        certificate(secrets / file, name)
    hashed = subprocess.check_output(["openssl", "passwd", "-6", "secret"], text=True)
    (secrets / "people").write_text("alice:" + hashed)


def start_servers(secrets):
    marathon = Marathon("127.0.2.1", 18080)
    places = [(app, f"127.0.3.{n}") for app, numbers in TASKS.items() for n in numbers]
    for name, address in places + [("web", f"127.0.4.{n}") for n in (1, 2)]:
        Server(address, 18000, echo(name))
        Server(address, 18001, lambda handler: handler.reply(204))
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(secrets / "authority")
    for n in (1, 2):
        Server(f"127.0.4.{n}", 18443, echo("web"), context)
        grpc_echo.serve(f"127.0.4.{n}", secrets / "authority")
    marathon.apps = [{"id": f"/{app}", "version": VERSION, "portDefinitions": [{"name": "http"}, {"name": "admin"}]}
                     for app in TASKS]
    marathon.apps.append({"id": "/db", "version": VERSION, "portDefinitions": [{"name": "sql"}]})
    marathon.tasks = [Marathon.task(f"/{app}", address, [18000, 18001]) for app, address in places]
    marathon.tasks.append(Marathon.task("/db", "127.0.3.9", [traffic.POSTGRES_PORT]))
    return marathon


def has_tasks(proxy):
    """Returns whether each app of the proxy has all of its tasks in slots."""
    filled = {}
    for (backend, server), state in status(proxy.run).items():
        if ".task" in server:
            filled.setdefault((backend, server.partition(".")[0]), []).append(not state.startswith("MAINT"))
    return all(sum(slots) == len(TASKS.get(app, [0])) for (_, app), slots in filled.items())


def probe(line):
    """Returns the observation in the notation of the right side of a `#>` line."""
    request, wanted = line.split(" -> ")
    scheme, host, port, path, source, user = re.fullmatch(
        r"(\w+)://([^/:]+)(?::(\d+))?(\S+)(?: from (\S+))?(?: as (\S+))?", request).groups()
    headers = {"X-Client": "test"}
    if user:
        headers["Authorization"] = "Basic " + base64.b64encode(f"{user}:secret".encode()).decode()
    try:
        answer = get(host, path, int(port or (443 if scheme == "https" else 80)), source or PROXY, headers,
                     tls="any" if scheme == "https" else None)
    except ConnectionError:
        return "closed"
    seen = json.loads(answer.body) if answer.status == 200 else {}
    found = f"{seen['server']} {seen['path']}" if seen else str(answer.status)
    for bars, name in re.findall(r" (\|+) ([\w-]+):", wanted):
        found += f" {bars} {name}: {answer.headers[name] if bars == '|' else seen.get('headers', {}).get(name.lower())}"
    return found


def run_case(proxy, lines, marathon):
    code, output = proxy.command("check")
    check(code == 0 and "WARNING" not in output, f"haproxy -c: {output}")
    proxy.start()
    until(10, "the slots are filled", lambda: has_tasks(proxy))
    wrong = [f"\n    {line}, but got {found}" for line in lines if (found := probe(line)) != line.split(" -> ")[1]]
    check(not wrong, "".join(wrong))
    if test := getattr(traffic, "test_" + proxy.name.replace("-", "_"), None):
        test(proxy, marathon)


def main():
    work = Path(sys.argv[1])
    subprocess.run([HERE.parent / "haproxy/install.sh", work / "tree"], check=True)
    subprocess.run(["ip", "addr", "add", "10.89.0.1/24", "dev", "herd0"], check=True)
    names.configure_resolver()
    write_secrets(Path("/run/secrets"))
    marathon = start_servers(Path("/run/secrets"))
    source = "".join(file.read_text() for file in sorted(HERE.glob("*.herd")))
    failed = 0
    for name, body in re.findall(r"^proxy (\S+) \{\n(.*?)^\}", source, re.M | re.S):
        if sys.argv[2:] and name not in sys.argv[2:]:
            continue
        proxy = Proxy(name, work)
        try:
            run_case(proxy, re.findall(r"#> (.*)", body), marathon)
            print(f"ok   {name}", flush=True)
        except Exception as error:  # any error fails the test
            failed += 1
            print(f"FAIL {name}: {type(error).__name__} {error}", flush=True)
            print("".join(proxy.log.read_text().splitlines(keepends=True)[-10:]) if proxy.log.exists() else "")
        if proxy.process and proxy.process.poll() is None:
            proxy.stop()
    sys.exit(1 if failed else 0)


main()
