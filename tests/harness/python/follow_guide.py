#!/usr/bin/python3
"""Usage: follow_guide.py PAGE STEP FILE

Applies the edits below the heading `## STEP. …` of a page in docs/ to FILE.
tests/cli/general/docs.py describes the tags.
"""
import re
import sys
from pathlib import Path

page, step, file = Path(sys.argv[1]), sys.argv[2], Path(sys.argv[3])
section = re.search(rf"^## {step}\. .*?(?=^## )", page.read_text(), re.DOTALL | re.MULTILINE)[0]
text = file.read_text()
for kind, body in re.findall(r"^```(diff|herd append) \S+\n(.*?)^```$", section, re.DOTALL | re.MULTILINE):
    if kind == "diff":
        before, after = ("\n".join(line[1:] for line in body.splitlines() if line[0] != sign) for sign in "+-")
        assert text.count(before) == 1, before
        text = text.replace(before, after)
    else:
        text += "\n" + body
file.write_text(text)
