#!/usr/bin/env python3
"""Replaces the contents of each block `console recorded NAME` in the Markdown files of DOCS with TRANSCRIPTS/NAME.

Usage: insert_transcripts.py TRANSCRIPTS DOCS
"""
import re
import sys
from pathlib import Path

BLOCK = re.compile(r"^(?P<fence>```console recorded (?P<name>\S+)\n).*?^```$", re.DOTALL | re.MULTILINE)

transcripts, docs = map(Path, sys.argv[1:])
for page in sorted(docs.rglob("*.md")):
    text = page.read_text()
    page.write_text(BLOCK.sub(lambda block: f"{block['fence']}{(transcripts / block['name']).read_text()}```", text))
