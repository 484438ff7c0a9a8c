"""list_surface.py HERDC: prints the commands, options, choices of arguments and fields of any version of herdc."""
import json
import re
import subprocess
import sys


def output_of(*words):
    return subprocess.run(words, stdout=subprocess.PIPE, text=True, check=True).stdout


def read_command(herdc, command):
    """Yields lines such as "check", "check --format", "check --format json" and "import compose"."""
    yield command
    page = output_of(herdc, command, "--help")
    for entry in re.findall(r"(?m)^  (?:-|[A-Z]{2}).*(?:\n   .*)*", page):
        options = re.findall(r"--?[\w-]+", re.match(r"  ((?:-[\w-]+(?:, ?)?)*)", entry)[1])
        yield from (f"{command} {option}" for option in options)
        if choices := re.search(r"(?:\{|\[values:)([a-z,\s-]+)[]}]", entry):
            for choice in re.findall(r"[a-z-]+", choices[1]):
                yield " ".join([command, *options[-1:], choice])


def read_surface(herdc):
    commands = re.findall(r"(?m)^  ([a-z]+)  +[A-Z]", output_of(herdc, "--help"))
    lines = {f"herdc {line}" for command in commands for line in read_command(herdc, command)}
    reference = json.loads(output_of(herdc, "reference", "--format=json"))
    for owner, description in [*reference["kinds"].items(), *reference["records"].items()]:
        lines.update(f"field {owner} {field}" for field in description["fields"])
    return lines


if __name__ == "__main__":
    print(*sorted(read_surface(sys.argv[1])), sep="\n")
