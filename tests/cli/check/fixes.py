"""Applies each fix for the errors in tests/diagnostics from `--format json`, as an external tool would, and checks
that the diagnostic disappears and that no new error appears. Prints how many errors have a fix."""
import json
import os
import re
import shutil
import subprocess
import tempfile
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from herdc import HERDC, ROOT, edited

CASES = ROOT / "tests/diagnostics"
LOCK = (ROOT / "tests/support/herd.lock").read_text()

# The cases in which a suggested fix leads to another error, and why. A fix that `--fix` applies is never excused.
SECOND_ERRORS = {
    "HERD1021_unterminated_block_text.herd": "the fix is for the text of a comment",
    "HERD1040_unclosed_bracket.herd": "the end of the block is a guess",
    "HERD1064_compose_below.herd": "the lines are YAML",
    "HERD1070_bad_use.herd": "the file does not exist",
    "HERD3019_unused_machines.herd": "the most similar host is already in the list",
    "HERD4001_through_a_volume.herd": "there are two cycles",
    "HERD4115_every_path.herd": "another open route leads to the same server",
    "HERD6006_beside_other_errors.herd": "the first error hides the second",
    "HERD6102_unknown_fields.herd": "`privileged` needs a suppression",
    "capital_everywhere.txt": "the reference has the same error, and its own fix",
    "equals_in_comprehension.txt": "the condition omits members of the ensemble",
    "from_an_image.txt": "the cluster already has a ZooKeeper",
    "from_forgotten.txt": "the cluster already has a ZooKeeper",
    "index_out_of_range.txt": "the index is a guess",
    "misspelt_use.txt": "the file does not exist",
    "name_and_from_forgotten.txt": "the cluster already has a ZooKeeper",
    "unquoted_enum.txt": "host networking needs a suppression",
    "windows_escape.txt": "the string has a second invalid escape",
}


def mistake(path):
    """Builds a cluster with one edit, as tests/diagnostics/mistake_case.cpp does."""
    text = "\n" + (path.parent / "cluster.herd").read_text()
    groups = re.findall(r"((?:^-.*\n)+)((?:^\+.*\n)*)", path.read_text().split("\n\n")[0] + "\n", re.MULTILINE)
    for before, after in groups:
        before, after = (re.sub("^.", "", part, flags=re.MULTILINE) for part in (before, after))
        text = text.replace("\n" + before, "\n" + after, 1)
    return text[1:]


def findings(directory):
    done = subprocess.run([HERDC, "check", "--format=json"], cwd=directory, capture_output=True, timeout=60)
    assert done.returncode in (0, 1, 2), done
    return json.loads(done.stdout)["findings"] if done.stdout else []


def kinds(found):
    return Counter((finding["code"], finding["message"]) for finding in found)


def errors(found):
    return kinds(finding for finding in found if finding["severity"] == "error")


def look_at(case):
    """Returns the name of a case, its diagnostics, and any problems with their fixes."""
    with tempfile.TemporaryDirectory() as name:
        directory = Path(name)
        if case.is_dir():
            shutil.copytree(case, directory, dirs_exist_ok=True)
        else:
            text = mistake(case) if case.suffix == ".txt" else case.read_bytes().decode("utf-8", "surrogateescape")
            (directory / "cluster.herd").write_bytes(text.encode("utf-8", "surrogateescape"))
        if not (directory / "herd.lock").exists():
            (directory / "herd.lock").write_text(LOCK)
        if case.suffix == ".txt":
            (directory / "files").mkdir()
            (directory / "files/greet.sh").write_text("#!/bin/sh\necho hello\n")
        before, wrong, is_excused = findings(directory), [], False
        for finding in before:
            for fix in finding["fixes"]:
                path = directory / fix["edits"][0]["location"]["path"]
                is_new = not path.exists()
                original = b"" if is_new else path.read_bytes()
                path.write_bytes(edited(original.decode(), fix["edits"]).encode())
                kind = (finding["code"], finding["message"])
                after = findings(directory)
                if kinds(after)[kind] >= kinds(before)[kind]:
                    wrong.append(
                        f"{case.name}: {kind}: {fix['title']!r} {[e['text'] for e in fix['edits']]} changes nothing")
                new_errors = list(errors(after) - errors(before))
                if new_errors and case.name in SECOND_ERRORS and not fix["safe"]:
                    is_excused = True
                elif new_errors:
                    wrong.append(f"{case.name}: {kind}: {fix['title']!r} leads to {new_errors}")
                path.write_bytes(original)
                if is_new:
                    path.unlink()
        if case.name in SECOND_ERRORS and not is_excused:
            wrong.append(f"{case.name}: its fixes work, so remove it from SECOND_ERRORS")
        return case, before, wrong


def main():
    cases = sorted(CASES.glob("HERD*")) + sorted((CASES / "mistakes").glob("*.txt"))
    with ThreadPoolExecutor(2) as pool:
        results = list(pool.map(look_at, cases))
    wrong = [line for _, _, lines in results for line in lines]
    print("\n".join(wrong))
    seeded = [found for case, found, _ in results if case.suffix == ".txt"]
    fixed = sum(any(finding["fixes"] for finding in found) for found in seeded)
    if "HERDC_KEEP" in os.environ:  # lists the cases without a fix
        print("\n".join(f"{case.stem}: {', '.join(finding['message'] for finding in found)}"
                        for case, found, _ in results if case.suffix == ".txt" and not any(f["fixes"] for f in found)))
    print(f"MEASURED: {fixed} of {len(seeded)} mistakes have a fix")
    offered = {finding["code"] for _, found, _ in results for finding in found if finding["fixes"]}
    print(f"MEASURED: {len(offered)} codes offer fixes")
    if wrong:
        raise SystemExit(1)


main()
