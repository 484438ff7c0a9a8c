"""Finds the commit to apply first, if the playbook refuses several commits only because it meets them together."""
import functools
import json
import subprocess
from collections.abc import Callable, Iterable
from pathlib import Path

from .ledger import Entry, Ledger
from .run import Run

MAX_COMMITS = 100


def read_git(tree: Path, *words: str) -> str:
    """Returns the output, or "" after a failure."""
    result = subprocess.run(["git", "-C", tree, *words], capture_output=True, check=False)
    return result.stdout.decode(errors="replace") if result.returncode == 0 else ""


class Commit:
    """The generated directory `tree` as a commit has it."""

    def __init__(self, tree: Path, name: str) -> None:
        self.tree, self.name = tree, name

    def read(self, path: str) -> str:
        return read_git(self.tree, "cat-file", "blob", f"{self.name}:./{path}")

    @functools.cached_property
    def owners(self) -> dict[str, dict[str, dict[str, str]]]:
        """The entries of the manifest by owner and path, or none if it cannot be read."""
        try:
            owners = json.loads(self.read("herd.manifest.json"))["files"]
            return {owner: {path: dict(entry) for path, entry in files.items()} for owner, files in owners.items()}
        except (ValueError, LookupError, AttributeError, TypeError):
            return {}

    @functools.cached_property
    def ledger(self) -> Ledger:
        text = read_git(self.tree, "grep", "-h", "--no-color", "--no-line-number", "--no-column", "^[^#]", self.name,
                        "--", "ledger")
        stateless_apps = [entry.get("ledger") for files in self.owners.values() for entry in files.values()]
        return Ledger(Entry.parse(line) for line in [*text.split("\n"), *stateless_apps] if line)

    def holds(self, workload: str, host: str, resource: str) -> bool:
        """`resource` is "port 80/tcp" or "volume NAME". Without one, it is enough that the workload is on the host."""
        entries = self.ledger.of_kind("host", "port", "data")
        return any(not resource or resource == (f"volume {one.name}" if one.is_data else f"{one.kind} {one.subject}")
                   for one in entries if (one.workload, one.host) == (workload, host))

    def routes_of(self, proxy: str) -> list[str]:
        return [line for line in self.read(f"haproxy/{proxy}.routes").split("\n") if line.startswith("pattern ")]

    def files_of(self, workload: str) -> object:
        """Returns a value that changes with the generated files of a service or an app."""
        return {path: (entry.get("sha256"), entry.get("mode")) for kind in ("service", "app")
                for path, entry in self.owners.get(f"{kind} {workload}", {}).items()}


# Tests whether the second commit, which lies between the two others, has exactly one half of a change.
Separates = Callable[[Commit, Commit, Commit], bool]


class Overlap(str):
    """The refusal of a change whose two halves the playbook can apply one after the other."""

    separates: Separates

    def __new__(cls, text: str, separates: Separates) -> "Overlap":
        refusal = super().__new__(cls, text)
        refusal.separates = separates
        return refusal


def handover(giver: tuple[str, str], taker: tuple[str, str], resource: str = "") -> Separates:
    """Each side is a workload and its host. `Commit.holds` describes `resource`."""
    return lambda deployed, commit, head: not commit.holds(*giver, resource) and not commit.holds(*taker, resource)


def lost_route(proxy: str, loser: str) -> Separates:
    def separates(deployed: Commit, commit: Commit, head: Commit) -> bool:
        (old_routes, routes, new_routes), (old_files, files, new_files) = zip(
            *((one.routes_of(proxy), one.files_of(loser)) for one in (deployed, commit, head)))
        has_both_halves = old_routes != new_routes and old_files != new_files
        return bool(has_both_halves and (routes, files) in [(new_routes, old_files), (old_routes, new_files)])
    return separates


def advise_earlier_commit(run: Run, refusals: Iterable[str]) -> list[str]:
    """Returns the advice, or nothing unless the commits since the last deployment split each `Overlap`."""
    overlaps = [refusal for refusal in refusals if isinstance(refusal, Overlap)]
    if not overlaps or not run.deployed_commit or not run.is_complete or run.unreachable:
        return []
    tree = run.cluster.tree
    names = read_git(tree, "rev-list", "--ancestry-path", "--topo-order", "--reverse", f"--max-count={MAX_COMMITS}",
                     f"{run.deployed_commit}..HEAD", "--", ".").split()
    deployed, head = Commit(tree, run.deployed_commit), Commit(tree, "HEAD")
    commits = [Commit(tree, name) for name in names]

    positions = []
    for overlap in overlaps:
        found = (position for position, commit in enumerate(commits)
                 if commit.ledger.entries and overlap.separates(deployed, commit, head))
        if (position := next(found, None)) is None:
            return []
        positions.append(position)
    first = names[min(positions)]
    subject = read_git(tree, "log", "--max-count=1", "--no-show-signature", "--format=%s", first).strip()
    return [f"The commits since the last deployment are refused only together. Apply the earlier one first "
            f"({subject}): run `git checkout {first[:12]}` and the playbook, and then `git checkout -` and the "
            "playbook again."]
