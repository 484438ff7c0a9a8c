"""Writes the table "What has been tested" in docs/limitations.md, from tests/runner/evidence.toml and the record.

After an edit of the rows, run `python3 -B tests/runner/evidence.py BUILD_DIRECTORY`.
"""
import fnmatch
import sys
import tomllib

import ctest
import record

ROWS = "tests/runner/evidence.toml"
PAGE = "docs/limitations.md"
BEGIN = "<!-- Generated from tests/runner/evidence.toml and tests/passed.tsv. -->\n"
END = "<!-- End of the generated table. -->\n"


def read_rows(root):
    return tomllib.loads((root / ROWS).read_text())["row"]


def tests_of(row, names):
    """Returns those of the test names that belong to a row, sorted."""
    return sorted({name for pattern in row["tests"] for name in fnmatch.filter(names, pattern)})


def describe_results(names, entries):
    """Returns the number and the dates of the passes, and the name of each test whose last result is no pass."""
    def having(result):
        return [name for name in names if name in entries and entries[name].result == result]

    passed, failed = having(ctest.PASSED), having(ctest.FAILED)
    text = f"{len(passed)} of {len(names)}"
    if passed:
        text += f", since {min(entries[name].date for name in passed)[:10]}"
    not_run = [name for name in names if name not in passed + failed]
    for label, listed in ("Failed", failed), ("Not run", not_run):
        if listed:
            text += f". **{label}:** " + ", ".join(f"`{name}`" for name in listed)
    return text


def updated_page(root, names, entries):
    """Returns the text of the page with a new table. `names` are the recorded tests, and `entries` their results."""
    table = "| Subject | Real programs | Tests that passed |\n|---|---|---|\n"
    for row in read_rows(root):
        table += f"| {row['subject']} | {row['programs']} | {describe_results(tests_of(row, names), entries)} |\n"
    before, rest = (root / PAGE).read_text().split(BEGIN)
    _, after = rest.split(END)
    return f"{before}{BEGIN}\n{table}\n{END}{after}"


def write(root, names, entries):
    (root / PAGE).write_text(updated_page(root, names, entries))


if __name__ == "__main__":
    from main import RECORD, ROOT, recorded

    write(ROOT, [test.name for test in recorded(ctest.list_tests(sys.argv[1]))], record.read(RECORD))
