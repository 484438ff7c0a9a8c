#!/usr/bin/python3
"""Passes the strings of evil.tsv that must arrive unchanged to a container, as environment variables.

  values.py write    Prints them as the fields of an `env` block
  values.py check    Compares them with the NUL-separated environment on standard input
"""
import pathlib
import sys

sys.dont_write_bytecode = True
from hostile_strings import evil_rows, literal

EVIL = pathlib.Path(__file__).resolve().parents[1] / "strings/evil.tsv"
VALUES = {name.upper().replace("-", "_"): text for name, where, text, outcome, _ in evil_rows(EVIL)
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
