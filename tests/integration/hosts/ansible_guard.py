#!/usr/bin/env python3
"""Runs the role's guard.yml, which contacts no host, on the reports of many situations.

Each case is one host of a single run of Ansible. `light/playbook` covers the reports of real hosts.
"""
import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]


def service(name, hosts, **members):
    return {"kind": "service", "name": name, "hosts": list(hosts), **members}


def db(hosts, name="db", **members):
    return service(name, hosts, volumes=["data"], **(members or {"keeps_data": True}))


def previous(action, location):
    return {"kind": "previous", "name": "data", "at": [location], "data": action, "intent": "the block"}


def report(kind, resource="web", **members):
    return {"kind": kind, "resource": resource, **members}


def host(*reports, data_on=None, serial=1, used=()):
    """A host with a record, unless `data_on` is None."""
    if data_on is None:
        return {"reports": reports}
    data = [{"service": "db", "host": name, "volumes": ["data"]} for name in data_on]
    return {"reports": reports, "record": {"serial": serial, "data": data, "used_intent": used}}


def app_data(site, app="db", volume="data"):
    return {"kind": "app_data", "name": app, "volume": volume, "site": site, "location": f"{site}:{app}/{volume}"}


def knows_apps(*entries):
    """A host whose record has these results of `app_data`."""
    examined = host(data_on="")
    examined["record"]["app_data"] = [
        {"app": entry["name"], "volume": entry["volume"], "site": entry["site"], "location": entry["location"]}
        for entry in entries
    ]
    return examined


def knows_secrets(**names_by_host):
    """A host whose record has these secrets."""
    examined = host(data_on="")
    examined["record"]["secrets"] = [{"host": name, "names": names} for name, names in names_by_host.items()]
    return examined


def case(refusal, resources, variables=None, **hosts):
    """`refusal` is a part of the message, or None if the deployment is accepted."""
    return {"refusal": refusal, "resources": resources, "hosts": hosts, "variables": variables or {}}


RUNS_DB = (report("container", "db", service="db", volumes=["data"]),
           report("mount", "data", service="db", storage="/old"))
NEW_PATH = report("service", "db", action="replace", abandons=["data"])
LEAVES_DATA = report("app", action="remove", scheduler="old", needed_volumes=["files"])
LOSES_ROUTE = report("route_table", "edge", losers=["web"], gainers=["media"])
RUNS_EXPORTER = report("container", "node", service="node")


def with_alerts(evaluator_host, **hosts):
    resources = [service("node", "abc"), service("prometheus", evaluator_host)]
    cluster = {"resources": resources, "alerts": {"exporter": "node", "evaluator": "prometheus"}}
    return case(None, resources, {"herd_cluster": cluster}, **hosts)


def failed_run(resources, launched, recorded):
    """A run that may leave the data of the app db behind, and fails. `recorded` are the locations afterwards."""
    variables = {"herd_allow_data_change": "data", "herd_launched": launched, "recorded": recorded}
    return case("stopped because of the error", resources, variables, a=knows_apps(app_data("old")))


CASES = {
    "failure before a launch": failed_run([app_data("new")], launched=[], recorded=["old:db/data"]),
    "failure after a launch": failed_run([app_data("new")], launched=["db"], recorded=["new:db/data"]),
    "failure before a service": failed_run([db("a")], launched=[], recorded=["old:db/data"]),
    "failure of a new app": failed_run([app_data("new", "web", "files")], launched=[],
                                       recorded=["old:db/data", "new:web/files"]),
    "alerts excluded": with_alerts("a", b=host(RUNS_EXPORTER), c=host()),
    "alerts selected": with_alerts("a", a=host(RUNS_EXPORTER), b=host()),
    "first deployment": case(None, [db("a")], a=host()),
    "eviction": case(None, [{"kind": "retired", "name": "r"}, app_data("new")],
                     a=knows_secrets(a=["old"], gone=["x"], r=["z"]), b=knows_secrets(gone=["y"]), c=host()),
    "no change": case(None, [db("a")], a=host(*RUNS_DB, data_on="a")),
    "old host is deleted": case("which is on a", [db("b")], b=host(data_on="a")),
    "no record": case("which is on a", [db("b")], a=host(*RUNS_DB), b=host()),
    "renamed too": case("store would run without", [db("b", "store")], b=host(data_on="a")),
    "renamed in place": case("belongs to db on a", [db("a", "store")], a=host(*RUNS_DB, data_on="a")),
    "successor": case("belongs to db on a", [db("b", "web")], b=host(report("container", service="web"), data_on="a")),
    "outdated replica": case("which is on b", [db("a", replicated=True)], a=host(*RUNS_DB, data_on="b")),
    "in two steps": case("which is on a", [db("b")], b=host(*RUNS_DB, data_on="ab")),
    "only a client is selected": case("which is on a", [db("b")], c=host(data_on="a")),
    "a newer record hides it": case("which is on a", [db("b")], b=host(data_on="", serial=9), c=host(data_on="a")),
    "an outdated record": case(None, [db("b")], b=host(*RUNS_DB, data_on="b", serial=2), c=host(data_on="a")),
    "reinstalled": case("earlier installation of a", [db("a")], a=host(), b=host(data_on="a")),
    "unreachable": case("unexamined host a", [db("b")], {"herd_unreachable": ["a"]}, b=host(data_on="")),
    "retired": case("unexamined host a", [db("b"), {"kind": "retired", "name": "a"}], b=host()),
    "renamed host": case(None, [db("b")], {"herd_take_over": "b"}, b=host(*RUNS_DB, data_on="a")),
    "one replica stays": case(None, [db("bc", replicated=True)], b=host(*RUNS_DB, data_on="ab"), c=host()),
    "no replica stays": case("which is on b", [db("c", replicated=True)], c=host(data_on="ab")),
    "allowed": case(None, [db("b")], {"herd_allow_data_change": "data"}, b=host(data_on="a")),
    "left": case(None, [db("b"), previous("leave", "a:/old")], b=host(data_on="a")),
    "left before": case("is on a", [db("b"), previous("leave", "a:/old")], b=host(data_on="a", used=["the block"])),
    "path is left": case(None, [db("a"), previous("leave", "a:/old")], a=host(*RUNS_DB, NEW_PATH)),
    "other path is left": case("another path", [db("a"), previous("leave", "a:/x")], a=host(*RUNS_DB, NEW_PATH)),
    "app moves": case("data of files, which is on old", [], a=host(LEAVES_DATA), b=host(report("app", action="add"))),
    "app has moved": case(None, [], a=host(LEAVES_DATA), b=host(report("app", action="keep"))),
    "app stays": case(None, [app_data("old")], a=knows_apps(app_data("old"))),
    "app is removed": case(None, [app_data("new", "web", "files")], a=knows_apps(app_data("old"))),
    "one of two apps is removed": case(None, [app_data("new", "web")],
                                       a=knows_apps(app_data("old"), app_data("new", "web"))),
    "other site": case("db would run without the data of the volume data, which is at old:db/data", [app_data("new")],
                       a=knows_apps(app_data("old"))),
    "other site and name": case("store would run", [app_data("new", "store")], a=knows_apps(app_data("old"))),
    "other site and volume": case("at old:db/data", [app_data("new", volume="rows")], a=knows_apps(app_data("old"))),
    "site is left": case(None, [app_data("new"), previous("leave", "old:db/data")], a=knows_apps(app_data("old"))),
    "site is allowed": case(None, [app_data("new")], {"herd_allow_data_change": "data"}, a=knows_apps(app_data("old"))),
    "app becomes a service": case("at old:db/data", [db("a")], a=knows_apps(app_data("old"))),
    "service becomes an app": case("which is on a", [app_data("new")], a=host(data_on="a")),
    "service is left": case(None, [app_data("new"), previous("leave", "a:/old")], a=host(data_on="a")),
    "move": case("declares a move", [db("b"), previous("move", "a:/old")], b=host()),
    "restore": case("declares a restore", [db("a"), previous("restore", "a:/old")], a=host()),
    "finished move": case(None, [db("b"), previous("move", "a:/old")], b=host(*RUNS_DB, data_on="b")),
    "lost host returns": case("a was lost", [], a=host(), b=host(report("volume", state="restored", peers=["a"]))),
    "the host says so": case("web on a: because", [], a=host(report("service", needs_planner="because"))),
    "unknown kind": case("`novelty: keep`", [], a=host(report("novelty"))),
    "unknown action": case("`service: swap`", [], a=host(report("service", action="swap"))),
    "only a route moves": case(None, [service("media", "a")], a=host(LOSES_ROUTE, report("service", action="keep"))),
    "loser is updated": case("loses a route", [], a=host(LOSES_ROUTE), b=host(report("app", action="update"))),
    "gainer is excluded": case("media gains a route", [service("media", "b")], a=host(LOSES_ROUTE)),
    "drained host": case("host a", [service("edge", "a", proxy=True)], a=host(report("files", is_drained=True))),
}

# What the playbook does about each type of step in compiler/deploy/planner/steps.h.
SUPPORTED = {"TakeOver", "DeliverFiles", "SetUpHost", "Encrypt", "Decrypt", "DeliverImages", "RestoreServers",
             "UpdateService", "ProvisionAgent", "Launch", "RemoveOldImages"}
REFUSED = {  # with the case that shows it
    "ChangeMembers": "the host says so",
    "StopService": "the host says so",
    "HoldRoutes": "loser is updated",
    "ConfirmRoutes": "loser is updated",
    "ExcludeHosts": "drained host",
    "PrepareMove": "move",
    "SwitchData": "restore",
    "FenceData": "lost host returns",
}
NOT_APPLICABLE = {
    # The playbook removes nothing, and lists what is left.
    "RemoveService", "StopWorkloads", "PruneAgent", "RemoveAdopted", "DeleteCopy", "Retire", "RevokeKeys",
    # These belong to other commands than `herdc deploy`, or to a retirement.
    "AwaitService", "KeepStopped", "MarkHost", "RestartApp", "MarkAgent", "AwaitApps", "Reboot", "FetchOs", "Reinstall",
    "Redeploy",
}

PLAYBOOK = """
- hosts: cases
  gather_facts: false
  tasks:
    - import_role: { name: herd, tasks_from: guard }

- hosts: eviction,alerts_*
  gather_facts: false
  vars: &finished
    herd_updated: false
    herd_inventory: { record_keepers: [a, b] }
    herd_targets: []
    herd_steps: []
    herd_done: []
    herd_failures: []
  tasks:
    - import_role: { name: herd, tasks_from: finish }
      vars: { herd_has_failed: false, herd_is_first: false }
    - assert:
        that:
          - herd_next_record.hosts | sort == ['a', 'b']
          - (herd_next_record.body | from_json).secrets | items2dict('host', 'names') == expected
          - (herd_next_record.body | from_json).app_data | map(attribute='location') | list == ['new:db/data']
      when: inventory_hostname == 'eviction'
      vars:
        expected: { a: [new, old], b: [new], c: [new], r: [z] }

- hosts: failure_*
  gather_facts: false
  vars: *finished
  tasks:
    - block:
        - import_role: { name: herd, tasks_from: finish }
          vars: { herd_has_failed: true, herd_is_first: false }
      always:
        - assert:
            that: (herd_next_record.body | from_json).app_data | map(attribute='location') | list == recorded
"""


def check_steps():
    header = (ROOT / "compiler/deploy/planner/steps.h").read_text()
    steps = set(re.findall(r"\w+", re.search(r"using Work =\s+std::variant<(.*?)>", header, re.DOTALL)[1]))
    unlisted = steps ^ (SUPPORTED | set(REFUSED) | NOT_APPLICABLE)
    assert not unlisted, f"decide whether the playbook supports or refuses {unlisted}"
    assert all(CASES[name]["refusal"] for name in REFUSED.values())


def inventory():
    """The hosts a, b and c are shared, so each case reports for them, as the first host does with --limit."""
    cases = {}
    for name, one in CASES.items():
        key = name.replace(" ", "_")
        cases[key] = {
            "herd_cluster": {"resources": one["resources"]},
            "herd_examined": one["hosts"],
            "herd_selected": [key, *one["hosts"]],
            "herd_connected": list(one["hosts"]),
            "herd_unreachable": [],
            "herd_launched": [],
            **one["variables"],
        }
    shared = {name: {"herd_examined": {}, "herd_secret_names": ["new"]} for name in "abc"}
    return {"cases": {"hosts": cases}, "herd_hosts": {"hosts": shared}}


def check_cases(program):
    with tempfile.TemporaryDirectory() as directory:
        Path(directory, "inventory.json").write_text(json.dumps(inventory()))
        Path(directory, "site.yml").write_text(PLAYBOOK)
        environment = os.environ | {
            "HOME": directory,
            "LC_ALL": "C.UTF-8",
            "ANSIBLE_ROLES_PATH": str(ROOT / "compiler/backend/ansible/scripts/roles"),
        }
        run = subprocess.run([program, "-i", "inventory.json", "site.yml"], cwd=directory, env=environment, text=True,
                             stdin=subprocess.DEVNULL, capture_output=True, check=False)
    refusals = dict(re.findall(r"^fatal: \[(\w+)\]: (.*)", run.stdout, re.MULTILINE))
    assert refusals, run.stdout + run.stderr
    wrong = []
    for name, one in CASES.items():
        found = refusals.get(name.replace(" ", "_"))
        is_right = found is None if one["refusal"] is None else one["refusal"] in (found or "")
        if not is_right or "{%" in (found or ""):  # an error in a template quotes all of its messages
            wrong.append(f"{name}: expected {one['refusal']}, found {found}")
    assert not wrong, "\n".join(wrong)
    assert re.findall(r'"(\w+): it has left the source.*: (.*)"', run.stdout) == [("gone", "x, y")], run.stdout
    warnings = re.findall(r"warning: (\w+) is not monitored until you also deploy node and prometheus", run.stdout)
    assert warnings == ["c"], run.stdout


if __name__ == "__main__":
    check_steps()
    ansible = shutil.which("ansible-playbook")
    if ansible is None:
        print("SKIP: ansible-playbook is not installed")
        sys.exit(77)
    check_cases(ansible)
