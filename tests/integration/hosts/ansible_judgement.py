#!/usr/bin/env python3
"""Runs the role's judgement, and its refusal of outdated secrets, on the reports of many situations.

Each case is one host of a single run of Ansible, which contacts none. `light/playbook` covers real hosts.
"""
import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

ROLES = Path(__file__).resolve().parents[3] / "compiler/backend/ansible/scripts/roles"

# The run selects the host a, and excludes b.
CLUSTER = {
    "dependencies": ["db", "restore", "edge", "web db", "worker web", "wiki"],
    "resources": [
        {"kind": "service", "name": "db", "hosts": ["a", "b"], "peer_checks": ["replication"]},
        {"kind": "service", "name": "restore", "hosts": ["a"], "job": "manual"},
        {"kind": "service", "name": "edge", "hosts": ["a"]},
        {"kind": "service", "name": "web", "hosts": ["b"]},
        {"kind": "service", "name": "worker", "hosts": ["b"]},
        {"kind": "service", "name": "wiki", "hosts": ["b"]},
        {"kind": "route", "name": "db", "prefix": "edge/sql/"},
        {"kind": "route", "name": "wiki", "prefix": "edge/wiki/"},
        {"kind": "launcher", "name": "grid", "engine": "nomad", "hosts": ["b"], "secrets": ["password"]},
    ],
}


def report(kind, resource, **members):
    return {"kind": kind, "resource": resource, **members}


def check(resource, name, **members):
    return report("check", resource, name=name, failed=True, summary="why", **members)


def case(verdict, *reports, host="a", status=0):
    """`verdict` is failure, recoverable, warning, refusal or nothing."""
    return {"verdict": verdict, "reports": reports, "host": host, "status": status}


CASES = {
    "healthy": case("nothing", report("service", "db", action="keep", health="healthy"),
                    report("files", "a", action="keep"), report("check", "db", name="data")),
    "emptied_volume": case("failure", check("db", "data")),
    "forecast": case("warning", check("db", "space", is_forecast=True)),
    "excluded_member": case("warning", check("db", "replication")),
    "narrow_path": case("failure", check("", "mtu", subject="a")),
    "path_to_excluded_host": case("warning", check("", "mtu", subject="b")),
    "crash_loop": case("recoverable", report("service", "db", action="keep", health="crash loop")),
    "restart_during_update": case("nothing", report("service", "edge", health="healthy", restart_count="1")),
    "crash_after_update": case("failure", report("service", "edge", health="healthy", restart_count="2")),
    "drift": case("failure", report("service", "db", action="replace", health="healthy", changes=["image"])),
    "failed_job": case("failure", report("job", "export", action="keep", health="failed")),
    "failed_manual_job": case("warning", report("service", "restore", action="keep", health="failed")),
    "scheduler_is_down": case("failure", report("launcher", "grid", error="no leader")),
    "probe_fails": case("failure", status=2),
    "dead_route": case("recoverable", check("edge", "route", subject="sql")),
    "dead_server": case("recoverable", check("edge", "server", subject="sql/a")),
    "excluded_server": case("nothing", check("edge", "server", subject="sql/b")),
    "route_to_others": case("warning", check("edge", "route", subject="wiki")),
    "indirect_dependent": case("failure", check("worker", "queue"), host="b"),
    "outdated_dependent": case("nothing", report("service", "web", action="replace", health="healthy"), host="b"),
    "stopped_dependent": case("nothing", report("service", "web", action="restart", health="stopped"), host="b"),
    "unrelated_service": case("nothing", check("wiki", "queue"), check("", "space"), host="b"),
    "secret_of_excluded_app": case("refusal", report("app", "shop", health="healthy", changed_secrets=["password"])),
    "other_secret": case("nothing", report("app", "shop", health="healthy", changed_secrets=["token"])),
}

PLAYBOOK = """
- hosts: cases
  gather_facts: false
  tasks:
    - include_vars: {roles}/herd/vars/main.yml
    - set_fact: {{ herd_host: "{{{{ case_host }}}}" }}
    - import_tasks: role_tasks.yml
    - debug:
        msg: "{{{{ inventory_hostname }}}} is {{{{ verdicts | join(' ') or 'nothing' }}}}."
      vars:
        herd_judged: "{{{{ herd_services | selectattr('name', 'in', herd_coverage.dependents) | list }}}}"
        verdicts: >-
          {{%- set found = [] -%}}
          {{%- for one in herd_findings -%}}
            {{%- set failure = 'recoverable' if one.may_recover else 'failure' -%}}
            {{%- set _ = found.append('warning' if one.is_warning else failure) -%}}
          {{%- endfor -%}}
          {{{{ found }}}}
"""


def role_task(file, name):
    """Returns the text of a task."""
    text = (ROLES / "herd/tasks" / file).read_text()
    return re.search(rf"^- name: {name}.*\n(?:(?: .*)?\n)*", text, re.MULTILINE)[0]


def inventory():
    cases = {}
    for name, one in CASES.items():
        cases[name] = {
            "case_host": one["host"],
            "herd_reports": one["reports"],
            "herd_answer": {"rc": one["status"], "stdout_lines": [json.dumps(line) for line in one["reports"]]},
        }
    shared = {"herd_cluster": CLUSTER, "herd_selected": ["a"], "herd_outdated_secrets": [],
              "herd_changes_tunnel": False, "herd_coordinator": "a"}
    coordinator = {"herd_monitored": [{"name": "edge", "host": "a", "restart_count": "1"}]}
    return {"cases": {"hosts": cases, "vars": shared}, "herd_hosts": {"hosts": {"a": coordinator, "b": {}}}}


def check_cases(program):
    with tempfile.TemporaryDirectory() as directory:
        Path(directory, "inventory.json").write_text(json.dumps(inventory()))
        Path(directory, "site.yml").write_text(PLAYBOOK.format(roles=ROLES))
        Path(directory, "role_tasks.yml").write_text(role_task("compare.yml", "Refuse unsafe changes") +
                                                     role_task("judge.yml", "Find the selected services"))
        run = subprocess.run([program, "-i", "inventory.json", "site.yml"], cwd=directory, text=True, check=False,
                             env=os.environ | {"HOME": directory, "LC_ALL": "C.UTF-8"}, stdin=subprocess.DEVNULL,
                             capture_output=True)
    found = dict(re.findall(r'"msg": "(\w+) is ([a-z ]+)\."', run.stdout))
    refusal = r'^fatal: \[(\w+)\]: .*"msg": "The secret password has changed, .* add b to --limit'
    found |= {name: "refusal" for name in re.findall(refusal, run.stdout, re.MULTILINE)}
    wrong = [f"{name}: expected {one['verdict']}, found {found.get(name)}"
             for name, one in CASES.items() if found.get(name) != one["verdict"]]
    assert not wrong, run.stdout[-3000:] + run.stderr + "\n".join(wrong)


if __name__ == "__main__":
    ansible = shutil.which("ansible-playbook")
    if ansible is None:
        print("SKIP: ansible-playbook is not installed")
        sys.exit(77)
    check_cases(ansible)
