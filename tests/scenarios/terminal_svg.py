#!/usr/bin/env python3
"""Draws standard input, which may have ANSI colors, as a terminal in SVG."""
import html
import re
import sys

STYLES = {"1": 'font-weight="bold"', "2": 'opacity="0.6"', "31": 'fill="#ff7b72"', "32": 'fill="#56d364"',
          "33": 'fill="#e3b341"', "36": 'fill="#39c5cf"'}
COLOR = re.compile(r"\x1b\[([0-9;]*)m")
COLUMN, ROW, MARGIN = 7.9, 18, 16  # in pixels, for a font of 13


def spans(line):
    style = STYLES["1"] if line.startswith("$ ") else ""
    for number, part in enumerate(COLOR.split(line)):
        if number % 2:
            style = " ".join(STYLES[code] for code in part.split(";") if code in STYLES)
        elif part:
            yield f"<tspan {style}>{html.escape(part)}</tspan>"


lines = sys.stdin.read().splitlines()
width = round(max(len(COLOR.sub("", line)) for line in lines) * COLUMN) + 2 * MARGIN
height = len(lines) * ROW + 2 * MARGIN
print(f'<svg xmlns="http://www.w3.org/2000/svg" width="{width}" height="{height}" '
      'font-family="DejaVu Sans Mono, Menlo, Consolas, monospace" font-size="13" fill="#e6edf3">')
print(f'<rect width="{width}" height="{height}" rx="6" fill="#0d1117"/>')
# Chromium does not pass xml:space from the root on to the text, so each line has its own.
for row, line in enumerate(lines, 1):
    print(f'<text x="{MARGIN}" y="{MARGIN + row * ROW - 5}" xml:space="preserve">{"".join(spans(line))}</text>')
print("</svg>")
