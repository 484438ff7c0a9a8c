"""The JSON lines that the scripts on a host print. See "Host reports" in herdc's reference."""
import json

HEALTHY = ("healthy", "running", "completed")


class Report(dict):
    """One line. A member that is missing is empty, and therefore false."""

    def __missing__(self, name):
        return ()

    @property
    def action(self):
        return self.get("action", "keep")


def parse_reports(text):
    return [Report(json.loads(line)) for line in text.split("\n") if line.startswith("{")]


def of_kind(reports, *kinds):
    return [report for report in reports if report["kind"] in kinds]


def printable(text):
    """Replaces the characters with which a host could control the terminal, or forge a line."""
    return "".join(character if character.isprintable() else "?" for character in str(text))
