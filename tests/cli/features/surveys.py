"""Checks that marathon/launch.sh prints, returns and changes the same with and without its survey of unchanged apps."""
import dataclasses
import json
import subprocess
from contextlib import closing

from herdc import Case, main
from launchers import Marathon, patch_launcher

CLOCK = 'definitions="def now: \\"2026-01-01T02:00:00Z\\" | fromdate; $definitions"'
JUST_NOW, EARLIER, LATEST_VERSION = "2026-01-01T01:59:50.000Z", "2026-01-01T01:50:00.000Z", "2026-01-01T01:00:00.000Z"
ALWAYS, READ_ONLY, NEVER = {"read", "launch"}, {"read"}, set()

VOLUMES = """
volume rows { size = 1GiB, allow HERD6372 because "a fake" }
volume spare { size = 1GiB, allow HERD6372 because "a fake" }
volume away { size = 1GiB, allow HERD6372 because "a fake" }
volume cache { host_path = "/srv/cache", transient = true }
volume scratch { host_path = "/srv/scratch", transient = true }
"""


def task(number=1, instance="a", **members):
    return {"id": f"x.instance-{instance}._app.{number}", "host": "cow1", "state": "TASK_RUNNING",
            "version": LATEST_VERSION, "startedAt": EARLIER} | members


def with_data(**members):
    return task(localVolumes=[{"containerPath": "data"}], **members)


def failure(time):
    return {"host": "cow1", "state": "TASK_FAILED", "message": "it's \"$(gone)\"\nfor good", "timestamp": time,
            "taskId": "x.instance-z._app.1"}


@dataclasses.dataclass
class State:
    surveyed: set  # the commands that need no request for this app
    fields: str = ""  # of its declaration
    record: dict | str = dataclasses.field(default_factory=dict)  # the members to change, or a damaged record
    shown: dict = dataclasses.field(default_factory=dict)  # the members that Marathon lists instead
    edit: dict = dataclasses.field(default_factory=dict)  # of the live definition
    source: dict = dataclasses.field(default_factory=dict)  # of the generated definition


STATES = {
    "unchanged": State(ALWAYS),
    "grouped": State(ALWAYS, 'group = "/shop", instances = 3, ports { http = 80 }, health { path = "/" }'),
    "stopped": State(ALWAYS, "instances = 0"),
    "onehost": State(ALWAYS, "instances = 2", shown={"tasks": [task(), task(instance="b")]}),
    "oddhost": State(ALWAYS, shown={"tasks": [task(host="a'b\"$(c)\\é")]}),
    "recovered": State(ALWAYS, shown={"lastTaskFailure": failure(EARLIER)}),
    "resident": State(ALWAYS, 'mounts { "/data" = rows }', shown={"tasks": [with_data()]}),
    "transient": State(ALWAYS, 'mounts { "/cache" = cache }', record={"excuses": "transient /cache"}),
    "afterchanged": State(ALWAYS, "after = [changed]"),
    "aftersick": State(ALWAYS, "after = [sick]"),

    "scaled": State(READ_ONLY, edit={"instances": 4}),
    "neverhealthy": State(READ_ONLY, record={"healthy": []}),

    "changed": State(NEVER, source={"mem": 128}),
    "recounted": State(NEVER, source={"instances": 2}),
    "edited": State(NEVER, edit={"env": {"DEBUG": "1"}}),
    "normalized": State(NEVER, record={"fingerprint": "of another Marathon", "healthy": []}),
    "unrecorded": State(NEVER, record="{"),
    "pending": State(NEVER, record={"instances": "pending"}),
    "unowned": State(NEVER, record={"owner": None}),
    "unexcused": State(NEVER, 'mounts { "/cache" = scratch }'),
    "restarted": State(NEVER),
    "staging": State(NEVER, record={"owner": "demo/staging/"}),
    "sick": State(NEVER, 'ports { http = 80 }, health { path = "/" }',
                  shown={"tasks": [task(healthCheckResults=[{"alive": False}])]}),
    "deploying": State(NEVER, shown={"deployments": [{"id": "d"}]}),
    "crashed": State(NEVER, shown={"lastTaskFailure": failure(JUST_NOW)}),
    "crashing": State(NEVER, shown={"tasks": [task(number=5)]}),
    "unused": State(NEVER, 'mounts { "/data" = spare }',
                    shown={"tasks": [with_data(), with_data(instance="b", state="TASK_KILLED")]}),
    "lost": State(NEVER, 'mounts { "/data" = away }',
                  shown={"tasks": [with_data(), with_data(instance="b", state="TASK_UNREACHABLE")]}),
}

# --status ignores these reasons for a launch.
ONLY_FOR_A_LAUNCH = {"pending", "unowned", "unexcused", "restarted"}

COMMANDS = (("--status",), ("--dry-run", "--json"), ("--json", "--take-over=demo/staging/"))


def prepare(marathon):
    marathon.fill()
    for name, definition in marathon.definitions.items():
        state = STATES[name.removeprefix("shop_")]
        if state.record:
            record = state.record if isinstance(state.record, str) else marathon.records[name] | state.record
            marathon.store_records({name: record})
        if state.edit:
            marathon.control(apps={definition["id"]: definition | state.edit})
        if state.source:
            marathon.script.with_name(f"{name}.json").write_text(json.dumps(definition | state.source))
    marathon.control(show={f"/{name}": state.shown for name, state in STATES.items()}, replay={"/v2/queue": {}})


def observe(directory, settings):
    """Returns the results of COMMANDS, and the names of the apps that each has not requested."""
    declarations = VOLUMES + "".join(
        f"app {name} {{ image = std.debian.image, cpus = 1, memory = 64MiB, {state.fields} }}\n"
        for name, state in STATES.items())
    results, surveyed = [], []
    with closing(Marathon(directory, declarations)) as marathon, patch_launcher(marathon.script, settings):
        prepare(marathon)
        for words in COMMANDS:
            marathon.requests()
            run = subprocess.run([marathon.script, "--monitor=0", "--wait=0", "--restart=restarted", *words],
                                 capture_output=True, text=True, check=False)
            requests = marathon.requests()
            results.append({"status": run.returncode, "out": run.stdout.splitlines(), "err": run.stderr.splitlines(),
                            "changes": [request for request in requests if request["method"] != "GET"]})
            surveyed.append(STATES.keys() - {request["path"].rpartition("/")[2] for request in requests})
    return results, surveyed


class Surveys(Case):
    def test_the_verdicts_are_the_same(self):
        results, surveyed = observe(self.directory / "surveyed", f"{CLOCK} smallest_survey=1")
        expected, none = observe(self.directory / "separate", f"{CLOCK} attempts_left=0")
        for words, result, wanted in zip(COMMANDS, results, expected):
            with self.subTest(words):
                self.assertEqual(result, wanted)

        read, launch = ({name for name, state in STATES.items() if use in state.surveyed} for use in ("read", "launch"))
        self.assertEqual(surveyed, [read | ONLY_FOR_A_LAUNCH, read, launch])
        self.assertEqual(none, [set()] * len(COMMANDS))


if __name__ == "__main__":
    main()
