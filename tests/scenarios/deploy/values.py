#!/usr/bin/python3
"""Passes the strings of evil.tsv that must arrive unchanged to a container, as environment variables.

  values.py write    Prints them as the fields of an `env` block
  values.py check    Compares them with the NUL-separated environment on standard input
"""
import pathlib
import sys

sys.dont_write_bytecode = True
INTEGRATION = pathlib.Path(__file__).resolve().parents[2] / "integration"
sys.path.insert(0, str(INTEGRATION))
from hostile import evil_rows, literal  # noqa: E402

VALUES = {name.upper().replace("-", "_"): text for name, where, text, outcome, _ in evil_rows(INTEGRATION / "evil.tsv")
          if (where, outcome) == ("value", "roundtrip")}


def write():
    for name, text in VALUES.items():
        print(f"    {name} = {literal(text).decode()}")


def check():
    found = dict(entry.partition("=")[::2] for entry in sys.stdin.buffer.read().decode().split("\0"))
    wrong = [f"{name} is {found.get(name)!r}, expected {text!r}"
             for name, text in VALUES.items() if found.get(name) != text]
    sys.exit("\n".join(wrong) or None)


if __name__ == "__main__":
    {"write": write, "check": check}[sys.argv[1]]()
