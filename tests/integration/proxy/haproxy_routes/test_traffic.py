"""Tests that take more than one request."""
import itertools
import json
import posixpath
import re
import socket
import subprocess
import threading
import time
from collections import Counter
from pathlib import Path
from urllib.parse import unquote

import grpc_echo
from client import PROXY, ask, get, status, until, up
from host import POSTGRES_PORT


def seen(host, path="/", **options):
    answer = get(host, path, 80, **options)
    assert answer.status == 200, f"{host}{path}: {answer.status}"
    return json.loads(answer.body)


def count(host, requests, key, **options):
    return Counter(seen(host, **options)[key] for _ in range(requests))


def replace_in(file, old, new):
    text = file.read_text()
    assert old in text, f"{file.name} has no {old!r}"
    file.write_text(text.replace(old, new))


def edit(proxy, old, new, in_table=None):
    """Replaces a string in the proxy's configuration, and a pair of strings in its route table, and reloads."""
    replace_in(proxy.file, old, new)
    if in_table:
        replace_in(proxy.file.with_suffix(".routes"), *in_table)
    assert proxy.reload() == 0, "the reload failed"


def readings(path):
    """Returns what servers could make of a path: the results of up to four normalization steps, in any order."""
    steps = (unquote, str.lower, posixpath.normpath, lambda text: re.sub("/+", "/", text),
             lambda text: text.replace("\\", "/"), lambda text: re.sub(";[^/]*", "", text),
             lambda text: text.partition("\0")[0])
    found = {path}
    for _ in range(4):
        found |= {step(text) for text in found for step in steps}
    return found


def is_below(path, prefix):
    return (path + "/").startswith(prefix + "/")


def test_access(start_proxy):
    """No combination of tricks reaches a server with a path that it could read as a protected one."""
    start_proxy("access")
    separators = ("/", "//", "/./", "/../", "/x/../", "/%2e%2E/", "/%252e%252e/", "/..;/", "%2f", "/..%2F", "\\", "%5C",
                  ";x/", "/;x%2fy/", "%00/")
    cases = (("a.example.com", 80, ("admin", "ADMIN", "%61dmin", "%2561dmin"), ("open", "OPEN", "x"),
              lambda path: is_below(path, "/admin") and not is_below(path, "/admin/open")),
             ("b.example.com", 443, ("public", "PUBLIC", "%70ublic"), ("x",),
              lambda path: not is_below(path, "/public")))
    for host, port, firsts, seconds, is_protected in cases:
        forwarded = 0
        for parts in itertools.product([s for s in separators if s[0] == "/"], firsts, separators, seconds):
            answer = get(host, "".join(parts), port, tls="any" if port == 443 else None)
            assert answer.status in (200, 400, 401, 403), f"{parts}: {answer.status}"
            if answer.status == 200:
                forwarded += 1
                path = json.loads(answer.body)["path"]
                assert not any(map(is_protected, readings(path))), f"{host}{path} was forwarded"
        assert forwarded > 0, f"{host}: no path was forwarded"


def test_balancing(start_proxy, marathon):
    proxy = start_proxy("balancing")
    shares = count("canary.example.com", 200, "server")
    assert 18 <= shares["green"] <= 22, f"90 to 10, with 3 tasks and 1: {shares}"
    shares = count("mixed.example.com", 60, "server")
    assert all(18 <= shares[name] <= 22 for name in ("web", "green", "nginx")), f"equal weights: {shares}"
    assert set(count("standby.example.com", 10, "server")) == {"green"}, "a target with weight 0 got requests"
    assert len(count("source.example.com", 10, "address")) == 1, "one client reached several servers"
    by_path = [{seen("uri.example.com", f"/{n}")["address"] for _ in range(3)} for n in range(20)]
    assert all(len(found) == 1 for found in by_path) and len(set.union(*by_path)) > 1, f"by URI: {by_path}"
    held = threading.Thread(target=seen, args=("least.example.com", "/wait?2"))
    held.start()
    time.sleep(0.3)
    assert len(count("least.example.com", 6, "address")) == 1, "the busy server got requests"
    held.join()

    assert len(count("sticky.example.com", 6, "address")) == 3, "clients without a cookie are not balanced"
    first = get("sticky.example.com", port=80)
    cookie, address = {"Cookie": first.headers["Set-Cookie"].partition(";")[0]}, json.loads(first.body)["address"]
    assert set(count("sticky.example.com", 6, "address", headers=cookie)) == {address}, "the cookie is ignored"

    # From here on, only the saved state can fill the slots.
    marathon.raw = b"{}"
    try:
        edit(proxy, "weight 0", "weight 1", ("weight=0", "weight=1"))
        assert set(count("sticky.example.com", 6, "address", headers=cookie)) == {address}, "a reload lost the session"
        assert count("standby.example.com", 8, "server") == {"blue": 6, "green": 2}, "a reload kept the old weights"
        edit(proxy, "blue.http.task 1-8 task.invalid:9 check disabled",
             "new.http.task 1-8 task.invalid:9 check disabled", ("blue.http.task count=8\n", "new.http.task count=8\n"))
        assert len(count("sticky.example.com", 6, "address")) == 3, "a route to another app lost its servers"
    finally:
        marathon.raw = None


def test_drain(start_proxy):
    """Runs the operations of `herdc deploy` on a real proxy. This machine takes the place of its container."""
    proxy = start_proxy("drain")
    tree = proxy.tree.parent
    Path("/var/lib/herd/config").mkdir(parents=True)
    Path("/var/lib/herd/config/drain").symlink_to(proxy.config)

    def call(command):
        subprocess.run(["bash", "-euc", f"""source {tree}/runtime/import.sh; import proxy/drain; locate_drain_files
            find_main_process() {{ REPLY=/proc/$$; }}
            socket_directory={proxy.run.relative_to("/")}
            {command}"""], check=True)

    prefixes = [entry["prefix"] for entry in json.loads((tree / "ansible/cluster.d/web.json").read_text())["resources"]
                if entry.get("prefix", "").startswith("drain/") and entry["name"] == "web"]
    check_weighted_server(call, next(prefix for prefix in prefixes if "a.example" in prefix))
    check_versioned_assets(call)
    check_long_request(call, proxy)


def check_weighted_server(call, prefix):
    """A drained server gets no requests, even from sticky clients, and returns."""
    first = next(answer for answer in (get("a.example.com", "/x", 80) for _ in range(8)) if "127.0.4.1" in answer.body)
    cookie = {"Cookie": first.headers["Set-Cookie"].partition(";")[0]}
    call(f"drain_servers /none web1,web2 {prefix}web1")
    assert "127.0.4.1" not in count("a.example.com", 8, "address", path="/x", headers=cookie), "it still gets requests"
    call("recheck_servers; resume_servers 15")
    assert set(count("a.example.com", 4, "address", path="/x", headers=cookie)) == {"127.0.4.1"}, "it is not enabled"


def check_versioned_assets(call):
    """Each server stands for a version, which has only the assets of its own page and responds to others with 404."""
    def count_missing_assets(host, jar):
        page = get(host, "/", 80, headers=jar)
        if cookie := page.headers.get("Set-Cookie"):
            jar["Cookie"] = cookie.partition(";")[0]
        return 4 - count(host, 4, "address", path="/app.js", headers=jar)[json.loads(page.body)["address"]]

    assert count_missing_assets("plain.example.com", {}) > 0, "the test cannot detect a missing asset"
    jars = []
    for host in ("web1", "web2"):
        for operations in (f"drain_servers /none web1,web2 drain/sticky.example.com/{host}",
                           "recheck_servers; resume_servers 15"):
            call(operations)
            jars += [{}, {}]  # new clients join the earlier ones
            assert sum(count_missing_assets("sticky.example.com", jar) for jar in jars) == 0, f"404 after {operations}"


def check_long_request(call, proxy):
    """Draining waits for a request from before a reload, and the server then returns without HAProxy's next check."""
    server = "drain/sticky.example.com/web1"
    first = next(answer for answer in (get("sticky.example.com", "/", 80) for _ in range(8))
                 if "127.0.4.1" in answer.body)
    with socket.create_connection((PROXY, 80), 30) as client:
        client.sendall(b"GET /wait?6 HTTP/1.1\r\nHost: sticky.example.com\r\nCookie: %s\r\n\r\n"
                       % first.headers["Set-Cookie"].partition(";")[0].encode())
        edit(proxy, "inter 10s", "inter 1h")
        call(f"find_drain_seconds {server}; ((REPLY == 120)); drain_servers /none web1,web2 {server}")
        client.setblocking(False)
        assert client.recv(12) == b"HTTP/1.1 200", "the request has failed"  # raises if it has not finished
    call("recheck_servers; resume_servers 15; confirm_routes drain sticky.example.com plain.example.com")


def test_limits(start_proxy):
    start_proxy("limits")

    def statuses(port=80, source=PROXY, client="192.0.2.1"):
        found = []
        for _ in range(5):
            try:
                found.append(get("limited.example.com", "/", port, source, {"X-Forwarded-For": client}).status)
            except ConnectionError:
                found.append("closed")
        return found

    limited = [200, 200, 200, 429, 429]
    assert statuses() == limited, "the limit"
    assert statuses(client="192.0.2.2") == [429] * 5, "a client evades the limit with a header"
    for client in ("192.0.2.1", "192.0.2.2"):
        assert statuses(source="10.89.0.1", client=client) == limited, f"{client} behind a trusted proxy"
    assert statuses(7000) == [200, 200, 200, "closed", "closed"], "the limit on connections"
    with socket.create_connection((PROXY, 7001), 5, ("10.89.0.1", 0)) as idle:
        assert idle.recv(1) == b"", "an idle connection stays open"


def test_checks(start_proxy):
    proxy = start_proxy("checks")

    def failing():
        rows = [line.split(",") for line in ask("show stat -1 4 -1", proxy.run).splitlines()[1:] if line]
        return {row[0] for row in rows if not row[17].startswith("MAINT") and row[36] not in ("L7OK", "L6OK")}

    expected = {"wrong.example.com", "name.example.com", "untrusted.example.com"}
    until(15, "each server is checked", lambda: failing() == expected)
    for host in expected:
        until(5, f"{host} has no servers", lambda: get(host, port=80).status == 503)
    # The saved state must not bring back the old check port or turn off TLS.
    edit(proxy, " port 18001", "", (" check_port=18001", ""))
    until(15, "the new check port", lambda: up(proxy.run, "wrong.example.com") == ["web1", "web2"])
    assert seen("tls.example.com")["server"] == "web", "TLS after a reload"
    until(15, "the app's check port after a reload", lambda: "app.example.com" not in failing())
    assert up(proxy.run, "app.example.com"), status(proxy.run)


def test_grpc(start_proxy):
    proxy = start_proxy("grpc")

    def has_passed_checks():
        rows = [line.split(",") for line in ask("show stat -1 4 -1", proxy.run).splitlines()[1:] if line]
        return [row[36] for row in rows if row[0] == "checked.example.com"] == ["L7OK", "L7OK"]

    until(15, "the checks of the other port, which speaks HTTP/1.1", has_passed_checks)
    certificate = Path("/run/secrets/certificate")
    for port, host, authority in [(80, "a.example.com", None), (443, "a.example.com", certificate),
                                  (80, "checked.example.com", None), (80, "tls.example.com", None),
                                  (8050, "any", None)]:
        answers = grpc_echo.call(f"{PROXY}:{port}", host, authority)
        assert answers == [b"one", b"two", "the end"], f"a call of {host} on port {port}: {answers}"


def test_service_ports(start_proxy):
    """A client reaches PostgreSQL through its service port, and keeps its transaction across a reload."""
    proxy = start_proxy("service-ports")
    programs = max(Path("/usr/lib/postgresql").glob("*/bin"))
    as_postgres = {"user": "postgres", "cwd": "/", "check": True, "stdout": subprocess.DEVNULL}
    data = "/tmp/postgres"
    subprocess.run([programs / "initdb", "--no-sync", "--auth=trust", "--locale=C", data], **as_postgres)
    Path(data, "pg_hba.conf").write_text("host all all all trust\n")
    subprocess.run([programs / "pg_ctl", "start", "-D", data, "-l", data + "/log", "-o",
                    f"-h 127.0.3.9 -p {POSTGRES_PORT} -k {data}"], **as_postgres)
    until(15, "PostgreSQL is up", lambda: up(proxy.run, "port:15432"))
    psql = [programs / "psql", "-XAtq", "-h", PROXY, "-p", "15432", "-U", "postgres"]
    with subprocess.Popen(psql, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as session:
        def query(sql):
            print(sql, file=session.stdin, flush=True)
            return session.stdout.readline().strip()

        backend = query("begin; create table t as select 42 as n; select pg_backend_pid();")
        worker = re.search(r"\nPid: \d+", ask("show info", proxy.run))[0]
        edit(proxy, "\nfrontend routes", "\n# changed\nfrontend routes")
        assert worker + "\n" not in ask("show info", proxy.run), "the worker was not replaced"
        assert backend.isdigit() and query("commit; select pg_backend_pid();") == backend, "the connection was lost"
    assert subprocess.check_output([*psql, "-c", "select n from t"], text=True) == "42\n", "a new connection"
    subprocess.run([programs / "pg_ctl", "stop", "-D", data, "-m", "immediate"], **as_postgres)
