"""Usage: tables.py RESULTS DISKS LOAD

Prints the results of deploy-compose.sh as Markdown tables. Each line of RESULTS has a job, a tool and the fields of
a Run, separated by tabs. DISKS is the directory of the hosts' disks, and LOAD the load average before the benchmark.
"""
import collections
import statistics
import sys
from pathlib import Path
from typing import NamedTuple

from main import describe_machine
from measure import print_table

TOOL_NAMES = {"compose": "Docker Compose", "kamal": "Kamal", "herdc": "herdc"}


class Run(NamedTuple):
    """Times are in milliseconds. A job without a client has only the first two fields."""
    wall: int
    cpu: int
    serves: int = 0
    failed: int = 0
    sent: int = 0


def read_jobs(path):
    """Returns the runs of each tool in each job."""
    jobs = collections.defaultdict(dict)
    for line in Path(path).read_text().splitlines():
        job, tool, *numbers = line.rstrip("\t").split("\t")
        jobs[job].setdefault(tool, []).append(Run(*map(int, numbers)))
    return jobs


def seconds(runs, field):
    return statistics.median(getattr(run, field) for run in runs) / 1000


def time_cell(runs):
    return f"{seconds(runs, 'wall'):.1f} ({seconds(runs, 'cpu'):.1f})" if runs else ""


def ratio_cell(runs, reference):
    return f"{seconds(runs, 'wall') / seconds(reference, 'wall'):.2f}" if reference else ""


def client_cell(runs):
    if not runs:
        return ""
    return f"{seconds(runs, 'serves'):.1f} ({sum(run.failed for run in runs)} of {sum(run.sent for run in runs)})"


def main(results, disks, load):
    jobs = read_jobs(results)
    tools = [tool for tool in TOOL_NAMES if any(tool in runs for runs in jobs.values())]
    peers = [tool for tool in tools if tool != "herdc"]
    header = ["Job", *(TOOL_NAMES[tool] for tool in tools)]

    print(f"Machine: {describe_machine(disks, float(load))}. The workstation and all hosts share it.")
    print(f"Times are medians in seconds. Runs of each job: {max(len(runs['herdc']) for runs in jobs.values())}.")
    print_table("The wall time, and in parentheses the CPU time of the workstation, the registry and the hosts.", [
        [*header, *(f"herdc / {TOOL_NAMES[peer]}" for peer in peers)],
        *([job, *(time_cell(runs.get(tool)) for tool in tools),
           *(ratio_cell(runs["herdc"], runs.get(peer)) for peer in peers)] for job, runs in jobs.items())])

    rows = [[job, *(client_cell(runs.get(tool)) for tool in tools)]
            for job, runs in jobs.items() if runs["herdc"][0].sent]
    if rows:
        print_table("The time until the new version first serves, and in parentheses the failed requests of all runs.",
                    [header, *rows])


if __name__ == "__main__":
    main(*sys.argv[1:])
