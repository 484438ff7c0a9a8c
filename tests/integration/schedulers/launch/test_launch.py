"""Tests marathon/launch.sh: updates, rollbacks, pruning, elections, credentials and its command line."""
import os
import pathlib
import shutil
import subprocess
import time

import pytest

from launch_fixture import CLUSTER, FixedResponse


def test_first_and_second(fixture):
    """The first run deploys in dependency order, and a second run sends no PUT."""
    output = fixture.launch()
    puts = fixture.changes()
    assert [p["path"].split("?")[0] for p in puts] == ["/v2/apps/db", "/v2/apps/web"], puts
    assert all("partialUpdate=false" in p["path"] and "force=false" in p["path"] for p in puts), puts
    assert "/db: add" in output and "/web: healthy" in output, output
    assert "/web: keep" in fixture.launch() and not fixture.changes(), "a second run changed something"
    assert "keep" in fixture.launch("--dry-run") and not fixture.changes(), "--dry-run changed something"
    fixture.launch("--status")
    assert not fixture.changes(), "--status changed something"


@pytest.mark.marathon(version="1.4")
def test_first_and_second_old(fixture):
    """The same with Marathon 1.4, which has no `networks`."""
    test_first_and_second(fixture)
    mapping = fixture.app("web")["container"]["docker"]["portMappings"][0]
    assert mapping["containerPort"] == 80 and mapping["servicePort"] == 10080, mapping


@pytest.mark.marathon(version="1.3")
def test_removed_field_oldest(fixture):
    """Marathon 1.3 keeps the fields that an update omits, which must not count as success."""
    fixture.compile(db='args = ["one"]')
    fixture.launch()
    fixture.compile()
    assert "older than 1.4" in fixture.launch(code=1), "the field that was kept is not reported"


def test_rollback_takes_the_newest(fixture):
    """The order in which Marathon lists the versions does not matter."""
    for edition in "abc":
        fixture.compile(db=f'args = ["{edition}"]')
        fixture.launch("db")
    fixture.launch("--rollback", "db")
    assert fixture.app("db")["args"] == ["b"], fixture.app("db")


def test_plan_of_nothing(fixture):
    output = fixture.launch("--dry-run")
    assert "/db: add" in output and "/web: add" in output and not fixture.changes(), output
    assert "absent" in fixture.launch("--status", code=1), "absent apps have status 0"


def test_called_from_elsewhere(fixture):
    """The script works with CDPATH set, which makes `cd` print the directory."""
    tree = fixture.script.parent.parent
    run = subprocess.run(["bash", "marathon/launch.sh", "--dry-run"], cwd=tree, capture_output=True, text=True,
                         env={**os.environ, "CDPATH": str(tree)}, check=False)
    assert run.returncode == 0 and "/db: add" in run.stdout, run.stdout + run.stderr


def test_change_is_named(fixture):
    fixture.launch()
    fixture.requests()
    fixture.compile(web='marathon { backoff_seconds = 5 }', db="disk = 1GiB")
    plan = fixture.launch("--dry-run")
    assert "/db: replace" in plan and "disk: 0 -> 1024" in plan and "backoffSeconds: 1 -> 5" in plan, plan
    fixture.launch("web")
    puts = fixture.changes()
    assert [p["path"].split("?")[0] for p in puts] == ["/v2/apps/web"], "the named app and no other one"
    assert fixture.app("web")["backoffSeconds"] == 5, "the field did not arrive"
    # A field that is removed from the JSON returns to its default.
    fixture.compile()
    assert "backoffSeconds: 5 -> none" in fixture.launch("--dry-run"), "a dropped field is not seen"
    fixture.launch()
    assert fixture.app("web")["backoffSeconds"] == 1, "the dropped field is still there"
    fixture.requests()
    fixture.launch()
    assert not fixture.changes(), "a second run changed something"


def test_variables_are_not_shown(fixture):
    fixture.launch()
    app = fixture.app("web")
    app["env"]["PASSWORD"] = "sesame"
    fixture.control(
        apps={"/web": {k: v for k, v in app.items() if k not in ("version", "versionInfo", "deployments", "tasks")}})
    output = fixture.launch("--dry-run")
    assert "env.PASSWORD changed" in output and "sesame" not in output, output
    fixture.launch()
    assert "PASSWORD" not in fixture.app("web")["env"], "a manually added variable was not removed"


def test_manually_scaled(fixture):
    """A manually scaled instance count survives a run, even one that changes other fields."""
    fixture.launch()
    fixture.control(scale={"/web": 7})
    fixture.requests()
    output = fixture.launch()
    assert "7 live, 3 declared; keeping the live count" in output and not fixture.changes(), output
    fixture.compile(web='labels { tier = "1" }')
    fixture.launch()
    assert fixture.app("web")["instances"] == 7, "an unrelated change reset the instance count"
    assert "instances: 7 -> 3" in fixture.launch("--dry-run", "--instances=set"), "--instances=set is not planned"
    assert "update in place" in fixture.launch("--instances=set"), "scaling must not be a replacement"
    assert fixture.app("web")["instances"] == 3, "--instances=set did nothing"


def test_locked(fixture):
    """Another client's deployment is reported and waited for, and is overridden only with --force."""
    fixture.launch()
    fixture.control(hang=True)
    fixture.call("/v2/apps/web/restart", {})
    fixture.compile(web='labels { tier = "2" }')
    fixture.requests()
    output = fixture.launch("--wait", "2", "web", code=3)
    assert "locked by deployment" in output and "of /web" in output, output
    assert not any("force=true" in c["path"] for c in fixture.changes()), "it was forced"
    process = fixture.start("--wait", "20", "web")
    time.sleep(2)
    fixture.control(hang=False)
    output, _ = process.communicate(timeout=60)
    assert process.returncode == 0 and "/web: healthy" in output, output
    fixture.control(hang=True)
    fixture.compile(web='labels { tier = "3" }')
    fixture.launch("--wait", "1", "--no-rollback=web", "web", code=3)
    fixture.compile(web='labels { tier = "4" }')
    fixture.requests()
    fixture.control(hang=False)
    fixture.launch("--force=web", "web")
    assert any("force=true" in c["path"] for c in fixture.changes()), "--force does not force"


def test_never_healthy(fixture):
    """On a timeout, the script reports the unhealthy tasks and the last failure. --rollback restores the app."""
    fixture.launch()
    fixture.control(fail=True, scale={"/web": 5})
    fixture.compile(web='env { LOG = "debug", BROKEN = "yes" }'.replace('LOG = "debug", ', ""))
    output = fixture.launch("--wait", "2", "--no-rollback=web", code=1)
    for words in ("is not healthy after 2 seconds", "unhealthy: connection refused", "Command exited with status 137"):
        assert words in output, f"{words!r} is not in\n{output}"
    fixture.control(fail=False)
    output = fixture.launch("--rollback", "web", "--dry-run")
    assert "env.BROKEN changed" in output, output
    assert "BROKEN" in fixture.app("web")["env"], "--dry-run rolled back"
    fixture.launch("--rollback", "web")
    app = fixture.app("web")
    assert "BROKEN" not in app["env"], "the previous version or the instance count was not kept"
    assert app["instances"] == 5, "the previous version or the instance count was not kept"
    assert "which" not in fixture.launch("--rollback", code=2), "--rollback without names"


def test_stops_before_dependents(fixture):
    fixture.control(fail=True)
    fixture.launch("--wait", "1", code=1)
    assert [c["path"].split("?")[0] for c in fixture.changes()] == ["/v2/apps/db"], \
        "an app was deployed before its dependency"


def test_rolled_back(fixture):
    """A broken app is rolled back. It holds up neither an unrelated app nor, later, its own fix. Nothing is pruned."""
    fixture.compile(more='app old { cmd = "sleep 1", cpus = 1, memory = 64MiB }')
    fixture.launch()
    fixture.control(fail=True)
    fixture.compile(db="env { BROKEN = 1 }", web="labels { new = 1 }",
                    more='app zebra { cmd = "sleep 1", cpus = 1, memory = 64MiB }')
    output = fixture.launch("--wait=1", "--prune", code=1)
    assert "env" not in fixture.app("db") and "/db was rolled back" in output, output
    assert "new" not in fixture.app("web")["labels"] and "because it depends on db" in output, output
    assert {"/zebra", "/old"} <= fixture.ids(), output
    fixture.control(fail=False)
    fixture.compile(web="labels { new = 1 }")
    assert "/db: keep" in fixture.launch(), "the dependent app is still held up"
    assert "new" in fixture.app("web")["labels"], "the dependent app is still held up"


def test_unchanged_app_is_waited_for_last(fixture):
    fixture.launch()
    fixture.control(hang=True)
    fixture.call("/v2/apps/db/restart", {})
    fixture.compile(more='app zebra { cmd = "sleep 1", cpus = 1, memory = 64MiB }')
    output = fixture.launch("--wait=1", code=3)
    assert output.index("/zebra: add") < output.index("/db: keep") and "roll back" not in output, output


def test_undeclared(fixture):
    """Undeclared apps of this cluster are reported, and removed with --prune. Other apps are never changed."""
    fixture.compile(more='app old { image = std.debian.image, cpus = 1, memory = 64MiB }')
    fixture.launch()
    fixture.control(apps={"/stranger": {"id": "/stranger", "cmd": "sleep 1"},
                        "/other": {"id": "/other", "cmd": "sleep 1", "labels": {"org.herdc.cluster": "demo2"}}})
    fixture.compile()
    fixture.requests()
    output = fixture.launch()
    assert "/old: remove: no longer declared (--prune removes it)" in output and not fixture.changes(), output
    assert "/old: remove" in fixture.launch("--dry-run", "--prune"), "--dry-run --prune removed something"
    assert not fixture.changes(), "--dry-run --prune removed something"
    fixture.launch("--prune")
    assert [c["path"].split("?")[0] for c in fixture.changes()] == ["/v2/apps/old"], "the wrong apps were removed"
    assert fixture.ids() == {"/db", "/web", "/stranger", "/other"}, "others"
    assert "/old" not in str(fixture.call("/v2/apps")), "the record remains"


def test_undeclared_with_data(fixture):
    """--prune removes an app with a persistent volume only if --destroy names it."""
    volume = {"containerPath": "data", "mode": "RW", "persistent": {"size": 100}}
    fixture.launch()
    fixture.control(apps={f"/{name}": {"id": f"/{name}", "cmd": "sleep 1", "labels": {"org.herdc.cluster": "demo"},
                                       "container": {"type": "MESOS", "volumes": [volume]}}
                          for name in ("old", "older")})
    fixture.requests()
    for options in (["--dry-run"], ["--prune"]):
        output = fixture.launch(*options)
        assert "/old: keep: " in output and "--destroy=/old " in output and not fixture.changes(), output
    fixture.launch("--destroy=/older")
    assert not fixture.changes(), "--destroy removed an app without --prune"
    fixture.launch("--prune", "--destroy=/older")
    assert [c["path"].split("?")[0] for c in fixture.changes()] == ["/v2/apps/older"], "the wrong apps were removed"


def test_unmanaged(fixture):
    """An unmanaged app with the same ID is overwritten only with --adopt."""
    fixture.control(apps={"/db": {"id": "/db", "cmd": "sleep 1"}})
    output = fixture.launch(code=2)
    assert "--adopt" in output and not fixture.changes(), output
    fixture.launch("--adopt=db")
    assert "cmd" not in fixture.app("db"), "not taken over"
    fixture.control(apps={"/web": {"id": "/web", "cmd": "sleep 1", "labels": {"org.herdc.cluster": "shop"}}})
    assert "belongs to cluster shop" in fixture.launch("--adopt=web", code=2), "another cluster's app is taken over"


def test_electing(fixture):
    """The script retries after a 500 or a 502 during a leader election."""
    fixture.control(electing=4)
    fixture.launch()
    fixture.control(electing=1)
    fixture.compile(web='labels { tier = "1" }')
    output = fixture.launch()
    assert fixture.app("web")["labels"]["tier"] == "1", output


@pytest.mark.marathon(addresses=["127.0.0.2"])
def test_one_of_three(fixture):
    """Only the second of three addresses is reachable."""
    fixture.launch()
    assert "keep" in fixture.launch(), "a second run changed something"


def test_unreachable(fixture):
    fixture.close()
    fixture.script.write_text(fixture.script.read_text().replace("\nlaunch_main ", "\nretry_seconds=1\nlaunch_main "))
    assert "Marathon is unreachable" in fixture.launch(code=2), "the outage is not reported"


def test_answer_lost(fixture):
    """A PUT that was applied but whose response was lost is not repeated."""
    fixture.control(drop=1)
    output = fixture.launch()
    paths = [c["path"].split("?")[0] for c in fixture.changes()]
    assert paths == ["/v2/apps/db", "/v2/apps/web"] and "checking its state" in output, f"{paths}\n{output}"


def test_credentials(fixture):
    secret = fixture.work / "secret"
    secret.write_text('herd:p"a\\ss\n')
    secret.chmod(0o644)
    fixture.control(user='herd:p"a\\ss')
    assert "--credentials" in fixture.launch(code=2), "the error has no hint"
    assert "chmod 600" in fixture.launch("--credentials", str(secret), code=2), "a world-readable file is accepted"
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
    assert process.returncode == 0, output
    assert b'p"a' not in seen and b"p\\\"a" not in seen, "the password appears in a command line"
    assert "p\"a" not in output, "the password is shown"


def test_killed(fixture):
    """After being killed at any point, another run converges without deploying anything twice."""
    fixture.control(delay=0.6)
    for pause in (0.1, 0.3, 0.5, 0.8, 1.2, 1.8):
        process = fixture.start()
        time.sleep(pause)
        os.killpg(process.pid, 9)
        process.communicate()
    fixture.launch()
    paths = [c["path"].split("?")[0] for c in fixture.changes()]
    assert sorted(paths) == ["/v2/apps/db", "/v2/apps/web"], paths


def test_not_marathon(fixture):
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
                assert told or strange, f"{status} {body[:40]}: {output}"
                assert "jq:" not in output, f"{status} {body[:40]}: {output}"
                assert "\x1b" not in output, f"{status} {body[:40]}: {output}"
    assert fixture.changes() == [], "something was sent"


def test_refused(fixture):
    """Marathon's validation errors are shown."""
    fixture.compile(source=CLUSTER.format(
        version=fixture.version, port=fixture.port, db="", web="", more="").replace("instances = 3", "instances = 100"))
    output = fixture.launch(code=1)
    assert "/instances: too many" in output, output


def test_given_address(fixture):
    """--marathon and HERD_MARATHON override the declared addresses. Without any address, the error has a hint."""
    source = CLUSTER.format(version=fixture.version, port=fixture.port, db="", web="", more="").replace(
        '  provides = "marathon"\n', "")
    fixture.compile(source=source)
    assert "--marathon" in fixture.launch(code=2), "the error has no hint"
    fixture.launch("--marathon", fixture.base)
    assert "keep" in fixture.launch(HERD_MARATHON=fixture.base), "HERD_MARATHON is not read"
    assert "--credentials" in fixture.launch("--marathon", "http://me:secret@localhost:1", code=2), \
        "a password in an argument"


def test_given_address_of_one(fixture):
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
    assert fixture.ids() == {"/db", "/web"}, "--prune removed what it had launched"


def test_remove_one(fixture):
    """--remove launches nothing, and leaves the other undeclared apps alone."""
    ours = {"labels": {"org.herdc.cluster": "demo"}, "cmd": "true"}
    fixture.control(apps={name: {"id": name, **ours} for name in ("/moved", "/old")})
    fixture.launch("--remove=/moved", "--remove=/absent")
    assert fixture.ids() == {"/old"}, "--remove changed another app"
    fixture.launch("--remove=/old", "web", code=2)
    fixture.launch("--scheduler=nosuch", code=2)


def test_usage(fixture):
    for words in (["--wat"], ["nosuch"], ["--wait", "soon"], ["--wait"], ["--status", "--rollback", "web"]):
        fixture.launch(*words, code=2)
    assert "--rollback" in fixture.launch("--help"), "help"
    tools = fixture.work / "tools"
    tools.mkdir()
    for tool in ("bash", "env", "dirname", "curl", "cat"):
        (tools / tool).symlink_to(shutil.which(tool))
    assert "jq is not installed" in fixture.launch(PATH=str(tools), code=2), "jq is missing"


def test_drift(fixture):
    """Manual changes in Marathon are detected and reverted."""
    fixture.launch()
    app = fixture.app("db")
    for gone in ("version", "versionInfo", "deployments", "tasks"):
        app.pop(gone)
    app["container"]["docker"]["privileged"] = True
    app["killSelection"] = "OLDEST_FIRST"
    fixture.control(apps={"/db": app})
    output = fixture.launch("--dry-run")
    assert "container.docker.privileged: true -> none" in output and "killSelection" in output, output
    fixture.launch()
    assert fixture.app("db")["container"]["docker"]["privileged"] is False, "still privileged"
