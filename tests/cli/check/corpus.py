"""Injects each error of tests/cli/check/mistakes.txt into an example and checks that it is reported once, in place."""
import json
import os
import re
import shutil
from collections import Counter
from pathlib import Path

from herdc import ROOT, Case, edited, main

ENVIRONMENTS = {"apps": "production", "environments": "production"}
EXAMPLES = ("apps", "environments", "factual", "one-machine", "two-datacentres")
# The minimum share of errors that must meet each criterion.
LEAST = {"found": 1, "the cause's line": 0.98, "exactly one diagnostic": 0.95, "a fix": 0.6}


def stands_at(finding, file, line):
    place = finding["location"]
    return place and Path(place["path"]).name == Path(file).name and place["begin"]["line"] == line


def decoded(text):
    """Expands `¶`, `\\xE9`, `\\u{7f}` and `N*{text}` as the table defines them; `\\u\\{…}` is literal."""
    text = re.sub(r"(\d+)\*\{(.*?)\}", lambda m: m[2] * int(m[1]), text.replace("¶", "\n"))
    text = re.sub(r"\\u\{([0-9a-f]+)\}", lambda m: chr(int(m[1], 16)), text)
    text = text.replace("\\u\\{", "\\u{").encode()
    return re.sub(rb"\\x([0-9A-F]{2})", lambda m: bytes([int(m[1], 16)]), text)


class Mistake:
    def __init__(self, row):
        self.row = row
        self.code, where, edit = row.split(" ", 2)
        example, _, file = where.partition("/")
        self.example, _, environment = example.partition("+")
        self.environment = environment or ENVIRONMENTS.get(self.example)
        self.file = file or "cluster.herd"
        find, replacement = edit.split(" => ", 1)
        replacement, _, cause = replacement.partition(" @@ ")
        self.find, self.replacement, self.cause = decoded(find), decoded(replacement), decoded(cause)

    def apply(self, text):
        """Returns the source with the error injected, and the line number of the error."""
        if self.find == b"END":
            start, text = len(text) + 1, text + b"\n" + self.replacement + b"\n"
        else:
            start = text.index(self.find)
            text = text[:start] + self.replacement + text[start + len(self.find):]
        if self.cause:
            start = text.index(self.cause) + len(self.cause) - len(self.cause.lstrip(b"\n"))
        else:  # skip the prefix that the replacement shares with the original
            same = len(os.path.commonprefix([self.replacement, self.find])) if self.find != b"END" else 0
            start += same + (same == len(self.find) and self.replacement[same:same + 1] == b"\n")
        return text, text.count(b"\n", 0, start) + 1


def mistakes():
    rows = (ROOT / "tests/cli/check/mistakes.txt").read_text().splitlines()
    return [Mistake(row) for row in rows if row and not row.startswith("#")]


class Corpus(Case):
    def findings(self, example, environment):
        words = ["--env", environment] if environment else []
        result = self.herdc("check", "--format=json", *words, f"{example}/cluster.herd")
        self.assertIn(result.code, (0, 1, 2), str(result))
        findings = json.loads(result.out)["findings"] if result.out else []
        # The examples have no pins for Mesos and Marathon.
        return [one for one in findings if (one["code"], one["severity"]) != ("HERD7001", "warning")]

    def copy_examples(self):
        for example in EXAMPLES:
            shutil.copytree(ROOT / "examples" / example, self.directory / example,
                            ignore=shutil.ignore_patterns("generated"))

    def test_examples_are_left_in_peace(self):
        self.copy_examples()
        for example in EXAMPLES:
            self.assertEqual(self.findings(example, ENVIRONMENTS.get(example)), [], example)

    def look_at(self, mistake):
        """Returns the criteria that one error meets and a description of the failures."""
        path = self.directory / mistake.example / mistake.file
        before = path.read_bytes()
        text, line = mistake.apply(before)
        path.write_bytes(text)
        found = self.findings(mistake.example, mistake.environment)
        right = [one for one in found if one["code"] == mistake.code]
        fixes = [fix for one in right for fix in one["fixes"]]
        well = {"found": bool(right), "the cause's line": any(stands_at(one, mistake.file, line) for one in right),
                "exactly one diagnostic": len(found) == 1, "a fix": bool(fixes)}
        wrong = [] if all(well.values()) else [f"no {word}" for word, is_so in well.items() if not is_so]
        for fix in fixes:
            path.write_bytes(
                edited(text.decode(errors="surrogateescape"), fix["edits"]).encode(errors="surrogateescape"))
            left = self.findings(mistake.example, mistake.environment)
            if any(one["code"] == mistake.code or one["severity"] == "error" for one in left):
                wrong.append(f"BAD FIX {fix['title']!r} leaves {[one['message'] for one in left]}")
        path.write_bytes(before)
        if wrong:
            wrong.append(f"line {line}, found {[(one['code'], (one['location'] or {}).get('begin')) for one in found]}")
        return well, wrong

    def test_mistakes(self):
        self.copy_examples()
        every, sums, bad = mistakes(), Counter(), []
        for mistake in every:
            well, wrong = self.look_at(mistake)
            sums.update(well)
            bad += [mistake.row for line in wrong if line.startswith("BAD FIX")]
            if wrong:
                print(f"{mistake.row[:150]}\n    " + "\n    ".join(wrong))
        print(f"MEASURED: {len(every)} mistakes: "
              + ", ".join(f"{word} {100 * n / len(every):.1f} %" for word, n in sums.items()))
        self.assertGreaterEqual(len(every), 200)
        self.assertEqual(bad, [], "each fix that is offered has to work")
        for word, least in LEAST.items():
            self.assertGreaterEqual(sums[word], least * len(every), word)


if __name__ == "__main__":
    main()
