"""Runs the benchmarks of the commands for run.sh, and prints their results as Markdown tables."""
import argparse
import os
import platform
import re
import sys
import time
from pathlib import Path

import commands
import launcher
import peers
from measure import HERDC, Failed, run, work_directory
from shapes import SHAPES

PARTS = {
    "peers": "A build from nothing against Pkl and `cp -r`, for 10 to 10,000 apps",
    **{name: shape.description for name, shape in SHAPES.items()},
    "launcher": "The launcher of Marathon, for up to 1,000 unchanged apps",
}
DEFAULT_PARTS = [name for name in PARTS if name not in SHAPES or SHAPES[name].is_default]


def parse_options():
    parts = "".join(f"  {name:<14}{text}{'' if name in DEFAULT_PARTS else ' (not by default)'}\n"
                    for name, text in PARTS.items())
    parser = argparse.ArgumentParser(
        prog="tests/bench/run.sh", formatter_class=argparse.RawDescriptionHelpFormatter,
        description="Times the commands of $HERDC, or of the optimized build.",
        epilog=f"parts:\n{parts}\nThe comment at the top of run.sh lists the other benchmarks.")
    parser.add_argument("parts", nargs="*", metavar="PART", default=DEFAULT_PARTS, help="run only these parts")
    parser.add_argument("--runs", type=int, metavar="N", help="repeat everything N times, instead of 3 to 15")
    parser.add_argument("--small", action="store_true", help="leave out the large inputs")
    options = parser.parse_intermixed_args()
    if unknown := [name for name in options.parts if name not in PARTS]:
        parser.error(f"unknown part {unknown[0]}; choose from {', '.join(PARTS)}")
    if options.runs is not None and options.runs < 1:
        parser.error("the number of runs must be positive")
    return options


def describe_machine(work, load):
    model = re.search(r"^model name\s*: (.*)", Path("/proc/cpuinfo").read_text(), re.MULTILINE)
    memory = os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE") / 2**30
    file_system = run(["df", "--output=fstype", work]).output.split()[-1]
    return (f"{len(os.sched_getaffinity(0))} CPUs ({model[1] if model else platform.machine()}), {memory:.0f} GiB, "
            f"{file_system}, Linux {platform.release()}, load {load:.1f} at the start")


def run_part(work, name, options):
    if name == "peers":
        peers.benchmark(work, options)
    elif name == "launcher":
        launcher.benchmark(work, options)
    else:
        commands.benchmark(work, name, SHAPES[name], options)


def main():
    options, begin, failed = parse_options(), time.monotonic(), []
    with work_directory() as work:
        print(f"Program: {HERDC}, {run([HERDC, '--version']).output.strip()}")
        print(f"Machine: {describe_machine(work, os.getloadavg()[0])}")
        print("Times are medians in milliseconds. Each cell has the wall time, and the CPU time in parentheses.")
        for name in options.parts:
            try:
                run_part(work, name, options)
            except Failed as failure:
                print(f"\nFAIL: {name}: {failure}", flush=True)
                failed.append(name)
    print(f"\nThe benchmarks took {time.monotonic() - begin:.0f} s.")
    if failed:
        sys.exit(f"FAIL: {', '.join(failed)}")


if __name__ == "__main__":
    main()
