#!/usr/bin/python3
"""Checks that real YAML 1.1 and 1.2 parsers read back exactly the data that the YAML printer was given.

Usage: yaml_printer.py JSON_TO_YAML. Exits with status 77 if the parsers are not installed.
"""
import itertools
import json
import subprocess
import sys
import unittest

try:
    import ruamel.yaml
    import yaml
except ImportError:
    sys.exit(77)

PRINTER = sys.argv.pop(1)

WORDS = ["y", "n", "yes", "no", "on", "off", "true", "false", "null", "nan", "inf"]
STRINGS = [
    *(case(word) for word in WORDS for case in (str.lower, str.upper, str.title)),
    "", "~", "=", "<<", "1", "-1", "+1", "1.0", "1e3", "1E3", "e3", ".5", ".inf", "-.inf", ".nan", "0755", "0o755",
    "0x1F", "0b11", "1_000", "_1", "22:22", "1:30:00", "2001-12-14", "2001-12-14T21:59:43Z", "{{ x }}", "{% if %}",
    "${HOME}", " leading", "trailing ", "  ", "\t", "a\nb", "a\n", "\n", "\n a\n\n", "a\r\nb", "a: b", "a:", "a #b",
    "#a", "- a", "---", "...", "? a", "!!str", "&a", "*a", "|", ">", "%YAML", "@a", "`a", "'", '"', "\\", "\\n",
    "[a]", "a,b", "a \u2028 b", "a \x85 b", "é", "😀", "nginx:1.27@sha256:ab", "/srv/data", "x" * 999, "x " * 2000,
]


def read_1_2(text):
    return ruamel.yaml.YAML(typ="safe", pure=True).load("%YAML 1.2\n---\n" + text)


class RoundTrip(unittest.TestCase):
    def check(self, data):
        text = subprocess.run([PRINTER], input=json.dumps(data).encode(), capture_output=True,
                              check=True).stdout.decode()
        # Compare as JSON, because Python considers True equal to 1.
        for version, read in (("1.1", yaml.safe_load), ("1.2", read_1_2)):
            with self.subTest(version=version):
                self.assertEqual(json.dumps(read(text), sort_keys=True), json.dumps(data, sort_keys=True))

    def check_strings(self, strings):
        self.check({"items": strings, "members": {string: string for string in strings}})

    def test_ambiguous_strings(self):
        self.check_strings(STRINGS)

    def test_pairs_of_special_characters(self):
        self.check_strings(["".join(pair) for pair in itertools.product("a1 \n_-./:@#'\"\\~,?", repeat=2)])

    def test_control_characters_and_noncharacters(self):
        points = [*range(0x100), *range(0x2028, 0x202F), 0xFDD0, 0xFEFF, 0xFFFD, 0xFFFE, 0xFFFF, 0x1FFFE, 0x10FFFF]
        self.check_strings([f"a{chr(point)}b" for point in points])

    def test_structure(self):
        leaves = [None, True, False, 0, -7, "no", [], {}]
        nested = [leaves, [leaves, [leaves]], {"a": leaves, "b": {"c": {"d": 1}}, "k" * 2000: {"e": leaves}}]
        for data in [*leaves, *nested, nested, {"nested": nested}]:
            self.check(data)


if __name__ == "__main__":
    unittest.main()
