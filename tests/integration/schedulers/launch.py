#!/usr/bin/python3
"""Test cases for marathon/launch.sh, run by launch.sh. Each function whose name starts with `case_` is one case."""
import concurrent.futures
import os
import pathlib
import shutil
import subprocess
import sys
import time

import launch_records
from launch_fixture import CLUSTER, Failed, FixedResponse, Fixture, check


def case_first_and_second(fixture):
    """The first run deploys in dependency order, and a second run sends no PUT."""
    output = fixture.launch()
    puts = fixture.changes()
    check([p["path"].split("?")[0] for p in puts] == ["/v2/apps/db", "/v2/apps/web"], puts)
    check(all("partialUpdate=false" in p["path"] and "force=false" in p["path"] for p in puts), puts)
    check("/db: add" in output and "/web: healthy" in output, output)
    check("/web: keep" in fixture.launch() and not fixture.changes(), "a second run changed something")
    check("keep" in fixture.launch("--dry-run") and not fixture.changes(), "--dry-run changed something")
    fixture.launch("--status")
    check(not fixture.changes(), "--status changed something")


def case_first_and_second_old(fixture):
    """The same with Marathon 1.4, which has no `networks`."""
    case_first_and_second(fixture)
    mapping = fixture.app("web")["container"]["docker"]["portMappings"][0]
    check(mapping["containerPort"] == 80 and mapping["servicePort"] == 10080, mapping)


def case_removed_field_oldest(fixture):
    """Marathon 1.3 keeps the fields that an update omits, which must not count as success."""
    fixture.compile(db='args = ["one"]')
    fixture.launch()
    fixture.compile()
    check("older than 1.4" in fixture.launch(code=1), "the field that was kept is not reported")


def case_rollback_takes_the_newest(fixture):
    """The order in which Marathon lists the versions does not matter."""
    for edition in "abc":
        fixture.compile(db=f'args = ["{edition}"]')
        fixture.launch("db")
    fixture.launch("--rollback", "db")
    check(fixture.app("db")["args"] == ["b"], fixture.app("db"))


def case_plan_of_nothing(fixture):
    output = fixture.launch("--dry-run")
    check("/db: add" in output and "/web: add" in output and not fixture.changes(), output)
    check("absent" in fixture.launch("--status", code=1), "absent apps have status 0")


def case_called_from_elsewhere(fixture):
    """The script works with CDPATH set, which makes `cd` print the directory."""
    tree = fixture.script.parent.parent
    run = subprocess.run(["bash", "marathon/launch.sh", "--dry-run"], cwd=tree, capture_output=True, text=True,
                         env={**os.environ, "CDPATH": str(tree)}, check=False)
    check(run.returncode == 0 and "/db: add" in run.stdout, run.stdout + run.stderr)


def case_change_is_named(fixture):
    fixture.launch()
    fixture.requests()
    fixture.compile(web='marathon { backoff_seconds = 5 }', db="disk = 1GiB")
    plan = fixture.launch("--dry-run")
    check("/db: replace" in plan and "disk: 0 -> 1024" in plan and "backoffSeconds: 1 -> 5" in plan, plan)
    fixture.launch("web")
    puts = fixture.changes()
    check([p["path"].split("?")[0] for p in puts] == ["/v2/apps/web"], "the named app and no other one")
    check(fixture.app("web")["backoffSeconds"] == 5, "the field did not arrive")
    # A field that is removed from the JSON returns to its default.
    fixture.compile()
    check("backoffSeconds: 5 -> none" in fixture.launch("--dry-run"), "a dropped field is not seen")
    fixture.launch()
    check(fixture.app("web")["backoffSeconds"] == 1, "the dropped field is still there")
    fixture.requests()
    fixture.launch()
    check(not fixture.changes(), "a second run changed something")


def case_variables_are_not_shown(fixture):
    fixture.launch()
    app = fixture.app("web")
    app["env"]["PASSWORD"] = "sesame"
    fixture.control(
        apps={"/web": {k: v for k, v in app.items() if k not in ("version", "versionInfo", "deployments", "tasks")}})
    output = fixture.launch("--dry-run")
    check("env.PASSWORD changed" in output and "sesame" not in output, output)
    fixture.launch()
    check("PASSWORD" not in fixture.app("web")["env"], "a manually added variable was not removed")


def case_manually_scaled(fixture):
    """A manually scaled instance count survives a run, even one that changes other fields."""
    fixture.launch()
    fixture.control(scale={"/web": 7})
    fixture.requests()
    output = fixture.launch()
    check("7 live, 3 declared; keeping the live count" in output and not fixture.changes(), output)
    fixture.compile(web='labels { tier = "1" }')
    fixture.launch()
    check(fixture.app("web")["instances"] == 7, "an unrelated change reset the instance count")
    check("instances: 7 -> 3" in fixture.launch("--dry-run", "--instances=set"), "--instances=set is not planned")
    check("update in place" in fixture.launch("--instances=set"), "scaling must not be a replacement")
    check(fixture.app("web")["instances"] == 3, "--instances=set did nothing")


def case_locked(fixture):
    """Another client's deployment is reported and waited for, and is overridden only with --force."""
    fixture.launch()
    fixture.control(hang=True)
    fixture.call("/v2/apps/web/restart", {})
    fixture.compile(web='labels { tier = "2" }')
    fixture.requests()
    output = fixture.launch("--wait", "2", "web", code=3)
    check("locked by deployment" in output and "of /web" in output, output)
    check(not any("force=true" in c["path"] for c in fixture.changes()), "it was forced")
    process = fixture.start("--wait", "20", "web")
    time.sleep(2)
    fixture.control(hang=False)
    output, _ = process.communicate(timeout=60)
    check(process.returncode == 0 and "/web: healthy" in output, output)
    fixture.control(hang=True)
    fixture.compile(web='labels { tier = "3" }')
    fixture.launch("--wait", "1", "--no-rollback=web", "web", code=3)
    fixture.compile(web='labels { tier = "4" }')
    fixture.requests()
    fixture.control(hang=False)
    fixture.launch("--force=web", "web")
    check(any("force=true" in c["path"] for c in fixture.changes()), "--force does not force")


def case_never_healthy(fixture):
    """On a timeout, the script reports the unhealthy tasks and the last failure. --rollback restores the app."""
    fixture.launch()
    fixture.control(fail=True, scale={"/web": 5})
    fixture.compile(web='env { LOG = "debug", BROKEN = "yes" }'.replace('LOG = "debug", ', ""))
    output = fixture.launch("--wait", "2", "--no-rollback=web", code=1)
    for words in ("is not healthy after 2 seconds", "unhealthy: connection refused", "Command exited with status 137"):
        check(words in output, f"{words!r} is not in\n{output}")
    fixture.control(fail=False)
    output = fixture.launch("--rollback", "web", "--dry-run")
    check("env.BROKEN changed" in output, output)
    check("BROKEN" in fixture.app("web")["env"], "--dry-run rolled back")
    fixture.launch("--rollback", "web")
    app = fixture.app("web")
    check("BROKEN" not in app["env"] and app["instances"] == 5,
          "the previous version or the instance count was not kept")
    check("which" not in fixture.launch("--rollback", code=2), "--rollback without names")


def case_stops_before_dependents(fixture):
    fixture.control(fail=True)
    fixture.launch("--wait", "1", code=1)
    check([c["path"].split("?")[0] for c in fixture.changes()] == ["/v2/apps/db"],
          "an app was deployed before its dependency")


def case_rolled_back(fixture):
    """A broken app is rolled back. It holds up neither an unrelated app nor, later, its own fix. Nothing is pruned."""
    fixture.compile(more='app old { cmd = "sleep 1", cpus = 1, memory = 64MiB }')
    fixture.launch()
    fixture.control(fail=True)
    fixture.compile(db="env { BROKEN = 1 }", web="labels { new = 1 }",
                    more='app zebra { cmd = "sleep 1", cpus = 1, memory = 64MiB }')
    output = fixture.launch("--wait=1", "--prune", code=1)
    check("env" not in fixture.app("db") and "/db was rolled back" in output, output)
    check("new" not in fixture.app("web")["labels"] and "because it depends on db" in output, output)
    check({"/zebra", "/old"} <= fixture.ids(), output)
    fixture.control(fail=False)
    fixture.compile(web="labels { new = 1 }")
    check("/db: keep" in fixture.launch() and "new" in fixture.app("web")["labels"],
          "the dependent app is still held up")


def case_unchanged_app_is_waited_for_last(fixture):
    fixture.launch()
    fixture.control(hang=True)
    fixture.call("/v2/apps/db/restart", {})
    fixture.compile(more='app zebra { cmd = "sleep 1", cpus = 1, memory = 64MiB }')
    output = fixture.launch("--wait=1", code=3)
    check(output.index("/zebra: add") < output.index("/db: keep") and "roll back" not in output, output)


def case_undeclared(fixture):
    """Undeclared apps of this cluster are reported, and removed with --prune. Other apps are never changed."""
    fixture.compile(more='app old { image = std.debian.image, cpus = 1, memory = 64MiB }')
    fixture.launch()
    fixture.control(apps={"/stranger": {"id": "/stranger", "cmd": "sleep 1"},
                        "/other": {"id": "/other", "cmd": "sleep 1", "labels": {"org.herdc.cluster": "demo2"}}})
    fixture.compile()
    fixture.requests()
    output = fixture.launch()
    check("/old: remove: no longer declared (--prune removes it)" in output and not fixture.changes(), output)
    check("/old: remove" in fixture.launch("--dry-run", "--prune") and not fixture.changes(),
          "--dry-run --prune removed something")
    fixture.launch("--prune")
    check([c["path"].split("?")[0] for c in fixture.changes()] == ["/v2/apps/old"], "the wrong apps were removed")
    check(fixture.ids() == {"/db", "/web", "/stranger", "/other"}, "others")
    check("/old" not in str(fixture.call("/v2/apps")), "the record remains")


def case_undeclared_with_data(fixture):
    """--prune removes an app with a persistent volume only if --destroy names it."""
    volume = {"containerPath": "data", "mode": "RW", "persistent": {"size": 100}}
    fixture.launch()
    fixture.control(apps={f"/{name}": {"id": f"/{name}", "cmd": "sleep 1", "labels": {"org.herdc.cluster": "demo"},
                                       "container": {"type": "MESOS", "volumes": [volume]}}
                          for name in ("old", "older")})
    fixture.requests()
    for options in (["--dry-run"], ["--prune"]):
        output = fixture.launch(*options)
        check("/old: keep: " in output and "--destroy=/old " in output and not fixture.changes(), output)
    fixture.launch("--destroy=/older")
    check(not fixture.changes(), "--destroy removed an app without --prune")
    fixture.launch("--prune", "--destroy=/older")
    check([c["path"].split("?")[0] for c in fixture.changes()] == ["/v2/apps/older"], "the wrong apps were removed")


def case_unmanaged(fixture):
    """An unmanaged app with the same ID is overwritten only with --adopt."""
    fixture.control(apps={"/db": {"id": "/db", "cmd": "sleep 1"}})
    output = fixture.launch(code=2)
    check("--adopt" in output and not fixture.changes(), output)
    fixture.launch("--adopt=db")
    check("cmd" not in fixture.app("db"), "not taken over")
    fixture.control(apps={"/web": {"id": "/web", "cmd": "sleep 1", "labels": {"org.herdc.cluster": "shop"}}})
    check("belongs to cluster shop" in fixture.launch("--adopt=web", code=2), "another cluster's app is taken over")


def case_electing(fixture):
    """The script retries after a 500 or a 502 during a leader election."""
    fixture.control(electing=4)
    fixture.launch()
    fixture.control(electing=1)
    fixture.compile(web='labels { tier = "1" }')
    output = fixture.launch()
    check(fixture.app("web")["labels"]["tier"] == "1", output)


def case_one_of_three(fixture):
    """Only the second of three addresses is reachable."""
    fixture.launch()
    check("keep" in fixture.launch(), "a second run changed something")


def case_unreachable(fixture):
    fixture.close()
    fixture.script.write_text(fixture.script.read_text().replace("\nlaunch_main ", "\nretry_seconds=1\nlaunch_main "))
    check("Marathon is unreachable" in fixture.launch(code=2), "the outage is not reported")


def case_answer_lost(fixture):
    """A PUT that was applied but whose response was lost is not repeated."""
    fixture.control(drop=1)
    output = fixture.launch()
    paths = [c["path"].split("?")[0] for c in fixture.changes()]
    check(paths == ["/v2/apps/db", "/v2/apps/web"] and "checking its state" in output, f"{paths}\n{output}")


def case_credentials(fixture):
    secret = fixture.work / "secret"
    secret.write_text('herd:p"a\\ss\n')
    secret.chmod(0o644)
    fixture.control(user='herd:p"a\\ss')
    check("--credentials" in fixture.launch(code=2), "the error has no hint")
    check("chmod 600" in fixture.launch("--credentials", str(secret), code=2), "a world-readable file is accepted")
    secret.chmod(0o600)
    fixture.control(user='herd:p"a\\ss', delay=1)
    process = fixture.start("--credentials", str(secret))
    seen = b""
    while process.poll() is None:
        for entry in pathlib.Path("/proc").glob("[0-9]*/cmdline"):
            try:
                seen += entry.read_bytes()
            except OSError:
                pass
    output = process.stdout.read()
    check(process.returncode == 0, output)
    check(b'p"a' not in seen and b"p\\\"a" not in seen, "the password appears in a command line")
    check("p\"a" not in output, "the password is shown")


def case_killed(fixture):
    """After being killed at any point, another run converges without deploying anything twice."""
    fixture.control(delay=0.6)
    for pause in (0.1, 0.3, 0.5, 0.8, 1.2, 1.8):
        process = fixture.start()
        time.sleep(pause)
        os.killpg(process.pid, 9)
        process.communicate()
    fixture.launch()
    paths = [c["path"].split("?")[0] for c in fixture.changes()]
    check(sorted(paths) == ["/v2/apps/db", "/v2/apps/web"], paths)


def case_not_marathon(fixture):
    """Responses from a server that is not Marathon cause a clear error, without changes or raw jq errors."""
    for status, body in ((200, "<html>login</html>"), (200, "null"), (200, "[]"), (200, '"x"'), (200, '{"app": 5}'),
                         (200, '{"app": null}'), (200, '{"app": {"id": 7}}'), (200, ""), (200, '{"app": {"id": "/db"'),
                         (200, "{} {}"), (422, '{"message": "\\u001b[31m no"}'), (302, ""),
                         (200, '{"app": {"id": "/db"}, "x": ["' + "a" * 3_000_000 + '"]}')):
        with FixedResponse(status, body.encode()) as other:
            for words in ["--dry-run"], []:
                output = fixture.start(*words, "--marathon", other.url).communicate(timeout=60)[0]
                strange = "not managed by this script" in output and '"/db"}' in body
                told = any(words in output for words in ("which may not be Marathon", " rejected ", "with a redirect"))
                check((told or strange) and "jq:" not in output and "\x1b" not in output,
                      f"{status} {body[:40]}: {output}")
    check(fixture.changes() == [], "something was sent")


def case_refused(fixture):
    """Marathon's validation errors are shown."""
    fixture.compile(source=CLUSTER.format(
        version=fixture.version, port=fixture.port, db="", web="", more="").replace("instances = 3", "instances = 100"))
    output = fixture.launch(code=1)
    check("/instances: too many" in output, output)


def case_given_address(fixture):
    """--marathon and HERD_MARATHON override the declared addresses. Without any address, the error has a hint."""
    source = CLUSTER.format(version=fixture.version, port=fixture.port, db="", web="", more="").replace(
        '  provides = "marathon"\n', "")
    fixture.compile(source=source)
    check("--marathon" in fixture.launch(code=2), "the error has no hint")
    fixture.launch("--marathon", fixture.base)
    check("keep" in fixture.launch(HERD_MARATHON=fixture.base), "HERD_MARATHON is not read")
    check("--credentials" in fixture.launch("--marathon", "http://me:secret@localhost:1", code=2),
          "a password in an argument")


def case_given_address_of_one(fixture):
    """--marathon applies to the apps' Marathon, and --prune does not apply another Marathon's app list to it."""
    other = f"""service batch {{
  image    = std.debian.image
  on       = ops
  memory   = 1GiB
  cpus     = 1
  network  = "host"
  provides = "marathon"
  ports {{ http = {fixture.port + 1} }}
  allow HERD4110 because "a test"
}}"""
    fixture.compile(db="on = marathon", web="on = marathon", more=other)
    fixture.launch("--marathon", fixture.base, "--prune")
    fixture.launch("--marathon", fixture.base, "--prune")
    check(fixture.ids() == {"/db", "/web"}, "--prune removed what it had launched")


def case_remove_one(fixture):
    """--remove launches nothing, and leaves the other undeclared apps alone."""
    ours = {"labels": {"org.herdc.cluster": "demo"}, "cmd": "true"}
    fixture.control(apps={name: {"id": name, **ours} for name in ("/moved", "/old")})
    fixture.launch("--remove=/moved", "--remove=/absent")
    check(fixture.ids() == {"/old"}, "--remove changed another app")
    fixture.launch("--remove=/old", "web", code=2)
    fixture.launch("--scheduler=nosuch", code=2)


def case_usage(fixture):
    for words in (["--wat"], ["nosuch"], ["--wait", "soon"], ["--wait"], ["--status", "--rollback", "web"]):
        fixture.launch(*words, code=2)
    check("--rollback" in fixture.launch("--help"), "help")
    tools = fixture.work / "tools"
    tools.mkdir()
    for tool in ("bash", "env", "dirname", "curl", "cat"):
        (tools / tool).symlink_to(shutil.which(tool))
    check("jq is not installed" in fixture.launch(PATH=str(tools), code=2), "jq is missing")


def case_drift(fixture):
    """Manual changes in Marathon are detected and reverted."""
    fixture.launch()
    app = fixture.app("db")
    for gone in ("version", "versionInfo", "deployments", "tasks"):
        app.pop(gone)
    app["container"]["docker"]["privileged"] = True
    app["killSelection"] = "OLDEST_FIRST"
    fixture.control(apps={"/db": app})
    output = fixture.launch("--dry-run")
    check("container.docker.privileged: true -> none" in output and "killSelection" in output, output)
    fixture.launch()
    check(fixture.app("db")["container"]["docker"]["privileged"] is False, "still privileged")


def run(work, name, case):
    """Runs one case, and returns its result line."""
    directory = work / name
    directory.mkdir()
    shutil.copy(work / "herd.lock", directory)
    fixture = None
    try:
        fixture = Fixture(directory, {"old": "1.4", "oldest": "1.3"}.get(name.rpartition("_")[2], "1.11"),
                      ["127.0.0.2"] if name == "one_of_three" else None)
        case(fixture)
        return f"ok: {name}"
    except (Failed, subprocess.TimeoutExpired, OSError) as error:
        return f"FAIL: {name}: {error}"
    finally:
        if fixture is not None:
            fixture.close()


def main(work, *wanted):
    cases = {name[5:]: case for name, case in {**globals(), **vars(launch_records)}.items() if name.startswith("case_")}
    with concurrent.futures.ThreadPoolExecutor(4) as pool:
        output = list(pool.map(lambda name: run(pathlib.Path(work), name, cases[name]), wanted or cases))
    wrong = [line for line in output if line.startswith("FAIL")]
    print("\n".join(output))
    print(f"{len(output)} cases, {len(wrong)} failed")
    return 1 if wrong else 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
