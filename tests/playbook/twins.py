"""Tests that the playbook and herdc find the same conflicts and write the same record, in seeded random histories.

  twins.py NEXT_RECORD [HISTORIES]

Each history edits a source, and deploys it to some hosts, perhaps with a failure. next_record.cpp answers for herdc.
"""
import base64
import dataclasses
import json
import random
import re
import subprocess
import sys
import unittest

from situation import Situation, conclude, host, ledger, report

HOSTS = "abc"
NAMES = ["db", "store", "cache", "web"]
DEPLOYMENTS = 8  # in each history
CHOICES = {
    "hosts": ["a", "b", "c", "ab", "bc", "abc", ""],  # an app has none
    "image": ["pg", "kv"],
    "replication": ["single", "single", "", "one", "majority"],
    "volume": ["rows", "files", "logs", ""],
    "target": ["/data", "/var/data"],
    "path": ["/one", "/two", "/three"],
    "user": ["", "app", "shop"],
    "allow": ["", "", "first", "second"],
}


@dataclasses.dataclass
class Source:
    workloads: dict = dataclasses.field(default_factory=dict)  # a value of each of CHOICES, by name
    previous: dict = dataclasses.field(default_factory=dict)  # the columns of a line, by volume

    def edit(self, choose):
        name, other = choose(NAMES), choose(NAMES)
        action = choose(["change"] * 4 + ["remove", "rename", "forget"])
        if name not in self.workloads:
            self.workloads[name] = {field: choose(values) for field, values in CHOICES.items()}
        elif action == "remove":
            del self.workloads[name]
        elif action == "rename":
            self.workloads[other] = self.workloads.pop(name)
        elif action == "forget":
            self.previous.clear()
        else:
            workload, field = self.workloads[name], choose([*CHOICES, "hosts", "path"])
            if workload["volume"] and field in ("hosts", "path") and choose([True, False]):
                place = choose(workload["hosts"] or ["grid"])
                self.previous[workload["volume"]] = f"{choose(['leave', 'move'])} {place} {workload['path']}"
            workload[field] = choose(CHOICES[field])

    def ledger(self):
        lines = [f"{volume} previous {columns}" for volume, columns in self.previous.items()]
        for name, fields in self.workloads.items():
            lines += [f"{name} {columns}" for columns in describe(**fields)]
        return ledger(*lines)


def describe(hosts, image, replication, volume, target, path, user, allow):
    """Yields the entries of a workload, without its name."""
    if hosts:
        yield f"workload service - {image}" + (" single" if replication == "single" else "")
    else:
        yield f"workload app - {image}"
    for one in hosts:
        yield f"host - {one} {one}.example.com"
    if volume:
        yield from [f"data {target} {one} {path} {volume}" for one in hosts] or [
            f"data {target} grid {path} {volume} grid"]
    if hosts and replication in ("one", "majority"):
        yield f"survivors {replication}"
    if user:
        yield f"fixed USER - {user} HERD7053"
    if allow:
        yield f"allow HERD7053 - {allow}"


class Twins(unittest.TestCase):
    maxDiff = None

    def deploy(self, chance, source, records):
        """Runs the playbook, and updates `records`. Returns the question for herdc, the refusals and the record."""
        selected = sorted(chance.sample(HOSTS, chance.choice([1, 2, 3, 3, 3, 3])))
        # Each service has a container, so no host looks as if it had been reinstalled.
        hosts = {one: host(*(report("service", name, image="1", health="healthy",
                                    action=chance.choice(["keep", "replace"])) for name in source.workloads),
                           record=base64.b64encode(records.get(one, "").encode()).decode())
                 for one in HOSTS if one in selected or chance.random() < 0.7}
        run = Situation(hosts, source.ledger(), settings={"selected_hosts": selected}).accept(self)
        refusals, run.errors, run.is_accepted = run.errors, [], True  # as if the user had allowed everything
        # The playbook keeps the whole entry of a removed workload that still runs, and herdc only a `possible` one.
        run.removals = [copy for copy in run.copies if copy.name not in source.workloads]

        steps = [step for step in run.steps if step.resource.kind != "setup"]
        done = steps[:chance.choice([len(steps)] * 2 + [chance.randint(0, len(steps))])]
        answers = [{"item": step.host, "operation": "report", "done": step.resource.workloads or [step.name]}
                   for step in done]
        conclude(run, *answers, *([] if len(done) == len(steps) else [{"item": "a", "msg": "it has failed"}]))

        leftovers = [copy for copy in run.copies if len(done) < len(steps) or copy not in run.removals]
        question = {"ledger": source.ledger(), "selected": selected,
                    "leftovers": [{"name": copy.name, "host": copy.host} for copy in leftovers],
                    "records": [{"host": one, "text": records[one]} for one in hosts if one in records],
                    "steps": [{"name": step.name, "host": step.host, "is_done": step in done} for step in steps]}
        written = {one: base64.b64decode(plan["record"]).decode() for one, plan in run.plans.items() if plan["record"]}
        records.update(written)
        return question, refusals, next(iter(written.values()), None)

    def play(self, seed):
        chance, source, records = random.Random(seed), Source(), {}
        if seed % 2:  # the migration of a JSON record may leave the data of a removed service without its location
            line = "{0} data {1} {2} {1} {1}".format(*map(chance.choice, (NAMES, CHOICES["volume"][:-1], HOSTS)))
            records = dict.fromkeys(HOSTS, base64.b64decode(host(knows=ledger(line)).record).decode())
        for _ in range(DEPLOYMENTS):
            for _ in range(chance.randint(1, 3)):
                source.edit(chance.choice)
            yield seed, *self.deploy(chance, source, records)

    def test_random_histories(self):
        runs = [run for seed in range(HISTORIES) for run in self.play(seed)]
        questions = "".join(json.dumps(question) + "\n" for _, question, _, _ in runs)
        output = subprocess.run([PROGRAM], input=questions, stdout=subprocess.PIPE, text=True, check=True).stdout
        answers = [json.loads(line) for line in output.splitlines()]
        self.assertEqual(len(answers), len(runs))

        for (seed, question, refusals, record), answer in zip(runs, answers):
            context = f"seed {seed}: {json.dumps(question, indent=1)}"
            refused = re.findall(r"^(?:USER of )?(\w+) (?:changes from|would run without .* is in)",
                                 "\n".join(refusals), re.MULTILINE)
            self.assertEqual(set(refused), set(answer["conflicts"]), context)
            if record is not None:
                self.assertEqual(entries_of(record), entries_of(answer["record"]), context)
                self.assertEqual(record.split()[1], answer["record"].split()[1], "the version")
        self.assertGreater(sum(bool(answer["conflicts"]) for answer in answers), len(runs) / 10)
        self.assertGreater(sum("possible" in answer["record"] for answer in answers), len(runs) / 20)
        self.assertGreater(sum(record is not None for *_, record in runs), len(runs) / 2)


def entries_of(record):
    """Leaves out the line that herdc writes for a host that it has not selected, and that has no secrets."""
    return [line for line in record.splitlines()[1:] if not line.endswith("\tsecrets")]


if __name__ == "__main__":
    PROGRAM = sys.argv[1]
    HISTORIES = int(sys.argv[2]) if len(sys.argv) > 2 else 40
    unittest.main(argv=sys.argv[:1])
