#!/usr/bin/python3
"""graph.py DIRECTORY: checks how Graphviz draws hostile names. Run by graph.sh.

A collection's key can be any string, so each string in evil.tsv becomes the name of an app.
"""
import json
import os
import pathlib
import subprocess
import sys

sys.dont_write_bytecode = True
HARNESS = pathlib.Path(__file__).resolve().parents[2] / "harness"
sys.path.insert(0, str(HARNESS / "python"))
from hostile_strings import evil_rows, literal  # noqa: E402

SOURCE = """\
cluster demo {{ domain = "example.com", registry = "registry.example.com:5000", targets {{ marathon = "1.11" }} }}
app site for key, name in {{ {entries} }} {{ name = name, cmd = "true", cpus = 0.1, memory = 64MiB }}
"""
FEW = 8  # more would be folded into one box


def graph(directory, form):
    done = subprocess.run([os.environ["HERDC"], "graph", "--quiet", "--format", form, directory / "cluster.herd"],
                          capture_output=True, text=True, check=False)
    return done.stdout if done.returncode == 0 else sys.exit(done.stderr)


def drawn(directory):
    """Returns every line of text that dot draws."""
    done = subprocess.run(["dot", "-Tjson"], input=graph(directory, "dot"), capture_output=True, text=True, check=True)
    if done.stderr:
        sys.exit(done.stderr)
    return [step["text"] for node in json.loads(done.stdout)["objects"] for step in node.get("_ldraw_", [])
            if step["op"] == "T"]


def main():
    directory = pathlib.Path(sys.argv[1])
    texts = sorted({text for _, where, text, _, _ in evil_rows(HARNESS / "strings/evil.tsv")
                    if where == "value" and isinstance(text, str) and 0 < len(text) < 200})
    texts += ["&lt;b&gt;", "\\N\\G\\l", '"];x[label="', "<b>", "&#34;", "{a|b}"]
    wrong = 0
    for first in range(0, len(texts), FEW):
        entries = ", ".join(f'{literal(text).decode()} = "a{n}"' for n, text in enumerate(texts[first:first + FEW]))
        (directory / "cluster.herd").write_text(SOURCE.format(entries=entries), encoding="utf-8")
        lines = drawn(directory)
        for node in json.loads(graph(directory, "json"))["clusters"][0]["nodes"]:
            shown = "".join(c if c.isprintable() or c == "\xa0" else "\\u{%x}" % ord(c) for c in node["names"][0])
            if shown not in lines:
                print(f"{shown!r} is not among {lines}")
                wrong += 1
    print(f"{len(texts)} names, {wrong} drawn incorrectly")
    sys.exit(1 if wrong or not texts else 0)


main()
