"""Prints the end of a test run. .ci/run reads its last line, and repeats the part from `failed:` on."""
from ctest import FAILED, PASSED, SKIPPED

LINES_OF_A_FAILURE = 15


def _marked(outcome, marker):
    return [line.partition(marker)[2] for line in outcome.output.splitlines() if marker in line]


def _section(title, lines):
    if lines:
        print(f"\n{title}:")
        print("\n".join(f"  {line}" for line in lines))


def _failure(outcome):
    return [outcome.name, *(f"  {line[:300]}" for line in outcome.output.splitlines()[-LINES_OF_A_FAILURE:])]


def print_summary(outcomes, skips_fail):
    """Prints the measurements, the skipped tests, the failures and the counts. Returns whether the run succeeded."""
    passed, failed, skipped = ([outcome for outcome in outcomes if outcome.result == result]
                               for result in (PASSED, FAILED, SKIPPED))
    _section("measured", [f"{outcome.name}: {text}" for outcome in outcomes for text in _marked(outcome, "MEASURED: ")])
    _section("skipped", [f"{outcome.name}: {(_marked(outcome, 'SKIP: ') or ['no reason given'])[-1]}"
                         for outcome in skipped])
    _section("failed", [line for outcome in failed for line in _failure(outcome)])
    if skipped and skips_fail:
        print("\nA skipped test is a failure with CI=true.")
    print(f"\n{len(passed)} passed, {len(failed)} failed, {len(skipped)} skipped")
    return not failed and not (skipped and skips_fail)
