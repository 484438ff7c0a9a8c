#!/usr/bin/env python3
"""Updates the keyword lists in the syntax files for Vim and VS Code.

  editors/words.py HERDC          reads the lists from `HERDC reference --format=json`
  editors/words.py HERDC --check  writes nothing; exits with status 1 if a file is out of date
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


def expression_keywords(words):
    """Returns the keywords that can follow a name in an expression. `for` is excluded: `route for name in names {`."""
    return sorted({*words["keyword"], *words["conditional"], *words["constant"]} - {"for"})


def vim(text, words):
    for group in words.keys() - {"unit"}:
        listed = " ".join(word for word in words[group] if word != "contains")  # a Vim option
        text = re.sub(rf"^(syntax keyword herd{group.title()}(?: contained)?) .*$",
                      lambda line, listed=listed: f"{line[1]} {listed}", text, flags=re.MULTILINE)
    for group, before, listed in (("Number", r"\)\?", words["unit"]), ("Declared", r"\%(", expression_keywords(words))):
        text = re.sub(rf"^(syntax match herd{group} .*?{re.escape(before)}\\%\().*?(\\\))",
                      lambda line, listed=listed: line[1] + r"\|".join(listed) + line[2], text, flags=re.MULTILINE)
    return text


def textmate(text, words):
    """Updates the TextMate grammar. The order of alternatives is irrelevant, because each ends at a word boundary."""
    lookahead = {
        "field": r'(?=\s*(?:\+?=(?!=)|\{|")|\s+for\b)',
        "kind": r'(?=\s*\{|\s+(?!(?:' + "|".join(expression_keywords(words)) + r')\b)["A-Za-z_])',
        "function": r"(?=\s*\()",
    }
    matches = {group: rf"(?<![\w-])(?:{'|'.join(listed)})(?![\w-]){lookahead.get(group, '')}"
               for group, listed in words.items() if group != "unit"}
    matches["number"] = rf"(?<![\w-])\d+(?:\.\d+)?(?:{'|'.join(words['unit'])})?(?!\w)"
    for group, match in matches.items():
        text = re.sub(rf'^(    "{group}": .*"match": )".*"( \}},?)$',
                      lambda line, match=match: line[1] + json.dumps(match) + line[2], text, flags=re.MULTILINE)
    return text


def main():
    herdc, check = sys.argv[1], "--check" in sys.argv[2:]
    result = subprocess.run([herdc, "reference", "--format=json"], check=True, capture_output=True)
    reference = json.loads(result.stdout)
    words = word_lists(reference)
    stale = False
    for path, write in ((VIM, vim), (TEXTMATE, textmate)):
        before = path.read_text()
        after = write(before, words)
        stale |= before != after
        if before != after and check:
            print(f"{path} is out of date: run editors/words.py HERDC")
        elif before != after:
            path.write_text(after)
    sys.exit(stale and check)


if __name__ == "__main__":
    main()
