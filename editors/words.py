#!/usr/bin/env python3
"""Writes the words of the language into the syntax files for Vim and VS Code.

  editors/words.py HERDC          takes them from `HERDC reference --json`
  editors/words.py HERDC --check  writes nothing; exit code 1 when a file is not current
"""
import json
import re
import subprocess
import sys
from pathlib import Path

HERE = Path(__file__).resolve().parent
VIM = HERE / "vim/syntax/herd.vim"
TEXTMATE = HERE / "vscode/syntaxes/herd.tmLanguage.json"

CONSTANTS = {"true", "false", "none"}
KIND_ALIASES = {"agents"}
CONDITIONAL = {"if", "then", "else", "for", "in", "and", "or", "not"}


def word_lists(reference):
    shapes = [*reference["kinds"].values(), *reference["records"].values()]
    keywords = set(reference["keywords"])
    return {
        "keyword": sorted(keywords - CONSTANTS - CONDITIONAL),
        "conditional": sorted(keywords & CONDITIONAL),
        "constant": sorted(keywords & CONSTANTS),
        "field": sorted({field for shape in shapes for field in shape["fields"]}),
        "kind": sorted({*reference["kinds"], *KIND_ALIASES}),
        "function": sorted(reference["functions"]),
        "root": sorted(reference["roots"]),
        "unit": reference["units"],
    }


def no_heads(words):
    """What stands behind a name in an expression. `for` is none of them: `route for name in names {`."""
    return sorted({*words["keyword"], *words["conditional"], *words["constant"]} - {"for"})


def vim(text, words):
    for group in words.keys() - {"unit"}:
        listed = " ".join(word for word in words[group] if word != "contains")  # an option of Vim's
        text = re.sub(rf"^(syntax keyword herd{group.title()}(?: contained)?) .*$",
                      lambda line, listed=listed: f"{line[1]} {listed}", text, flags=re.MULTILINE)
    for group, before, listed in (("Number", r"\)\?", words["unit"]), ("Declared", r"\%(", no_heads(words))):
        text = re.sub(rf"^(syntax match herd{group} .*?{re.escape(before)}\\%\().*?(\\\))",
                      lambda line, listed=listed: line[1] + r"\|".join(listed) + line[2], text, flags=re.MULTILINE)
    return text


def textmate(text, words):
    """Longer alternatives need no order: each pattern ends at the end of a word."""
    behind = {
        "field": r'(?=\s*(?:\+?=(?!=)|\{|")|\s+for\b)',
        "kind": r'(?=\s*\{|\s+(?!(?:' + "|".join(no_heads(words)) + r')\b)["A-Za-z_])',
        "function": r"(?=\s*\()",
    }
    matches = {group: rf"(?<![\w-])(?:{'|'.join(listed)})(?![\w-]){behind.get(group, '')}"
               for group, listed in words.items() if group != "unit"}
    matches["number"] = rf"(?<![\w-])\d+(?:\.\d+)?(?:{'|'.join(words['unit'])})?(?!\w)"
    for group, match in matches.items():
        text = re.sub(rf'^(    "{group}": .*"match": )".*"( \}},?)$',
                      lambda line, match=match: line[1] + json.dumps(match) + line[2], text, flags=re.MULTILINE)
    return text


def main():
    herdc, check = sys.argv[1], "--check" in sys.argv[2:]
    reference = json.loads(subprocess.run([herdc, "reference", "--json"], check=True, capture_output=True).stdout)
    words = word_lists(reference)
    stale = False
    for path, write in ((VIM, vim), (TEXTMATE, textmate)):
        before = path.read_text()
        after = write(before, words)
        stale |= before != after
        if before != after and check:
            print(f"{path} is not current: editors/words.py HERDC writes it")
        elif before != after:
            path.write_text(after)
    sys.exit(stale and check)


if __name__ == "__main__":
    main()
