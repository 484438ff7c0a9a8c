"""The JSON lines that the scripts on a host print. See "Host reports" in herdc's reference."""
import json

HEALTHY = ("healthy", "running", "completed")


class Members(dict):
    """A JSON object. A member of NAMES that is missing is empty, and therefore false. Any other name is an error."""

    NAMES = frozenset()

    def __init__(self, items=(), /, **members):
        super().__init__(items, **{self.known(name): value for name, value in members.items()})

    def __missing__(self, name):
        return self.get(name, ())

    def get(self, name, default=None):
        return super().get(self.known(name), default)

    def known(self, name):
        if name not in self.NAMES:
            raise KeyError(f"{type(self).__name__} has no member {name!r}")
        return name


class Report(Members):
    """One line, of any kind."""

    NAMES = frozenset("""
        abandons action addresses admits adopts architecture blockers broken bytes changed_secrets changes claimable
        drained drift emptied endpoints error failed gainers generation has_data health held hosts id image is_drained
        is_expected_back is_forecast is_hidden is_kept_stopped is_new is_open is_writable joining keeps_images key kind
        last_backup last_run last_success leader leaving limit linked losers machine method missing_images name
        needed_volumes needs_docker needs_image needs_planner next_run notes peer_storage peers pid port record removals
        resource restart_count restarts revision routes running scheduler service silent since stage state storage
        subject summary target token transient unfinished unverified uptime_seconds used user volumes waiting
    """.split())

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
