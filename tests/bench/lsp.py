#!/usr/bin/python3
"""Measures the language server on examples/factual against `herdc check`, and its memory over 1,000 edits.

Usage: HERDC=PATH tests/bench/lsp.py. Prints the ratios of the median times, and fails if one exceeds its limit.
"""
import re
import sys
import time
from pathlib import Path
from statistics import median

from measure import HERDC, HERE, run

sys.path += [str(HERE.parent / "cli/helpers"), str(HERE.parent / "lsp")]
from client import Client  # noqa: E402

SOURCE = HERE.parents[1] / "examples/factual/cluster.herd"
RUNS, EDITS = 25, 1000


def seconds(work):
    start = time.perf_counter()
    work()
    return time.perf_counter() - start


def main():
    client, text = Client(), SOURCE.read_text()
    name = re.search(r"\w+\.ports\.", text)
    requests = {
        "diagnostics after an edit": (1.5, lambda: client.check(SOURCE, f"{text}# {client.count}\n")),
        "hover": (0.1, lambda: client.ask("hover", SOURCE, name.end() + 1)),
        "definition": (0.1, lambda: client.ask("definition", SOURCE, name.end() + 1)),
        "completion": (1.5, lambda: client.ask("completion", SOURCE, name.end())),
    }
    rounds = [[run([HERDC, "check", "--quiet", str(SOURCE)]).wall, *(seconds(work) for _, work in requests.values())]
              for _ in range(RUNS)]
    check, *times = (median(column) for column in zip(*rounds))
    print(f"herdc check: {check * 1000:.1f} ms")
    failed = False
    for (title, (limit, _)), taken in zip(requests.items(), times):
        print(f"{title}: {taken * 1000:.1f} ms, {taken / check:.2f} x (limit {limit})")
        failed |= taken / check > limit
    sizes = []
    for edit in range(1, EDITS + 1):
        for _, work in requests.values():
            work()
        if edit in (EDITS // 10, EDITS):
            sizes.append(
                int(re.search(r"VmRSS:\s+(\d+)", Path(f"/proc/{client.process.pid}/status").read_text())[1]) / 1024)
    print(f"memory: {sizes[0]:.0f} MiB after {EDITS // 10} edits, {sizes[1]:.0f} MiB after {EDITS}")
    client.close()
    if failed or sizes[1] > 1.2 * sizes[0]:
        sys.exit("FAIL: a ratio exceeds its limit, or the memory grows")


if __name__ == "__main__":
    main()
