"""Finds out which files and which commit a git checkout has. It reads no history, so a shallow clone works."""
import os
import subprocess
from pathlib import Path

UNKNOWN = "unknown"
DIRTY = "-dirty"


def list_files(root: Path) -> list[str]:
    """Returns the sorted paths of the files that git does not ignore, including new ones."""
    listing = subprocess.run(["git", "-C", root, "ls-files", "-z", "--cached", "--others", "--exclude-standard"],
                             stdout=subprocess.PIPE, check=True)
    paths = {os.fsdecode(path) for path in listing.stdout.split(b"\0") if path}
    return sorted(path for path in paths if os.path.lexists(root / path))


def current_commit(root: Path, ignored: Path) -> str:
    """Returns the short hash of HEAD, marked as `recheck` does, or UNKNOWN outside a checkout with a commit."""
    if not (root / ".git").exists():
        return UNKNOWN
    head = subprocess.run(["git", "-C", root, "rev-parse", "--quiet", "--verify", "--short=12", "HEAD"],
                          stdout=subprocess.PIPE, text=True)
    return recheck(root, head.stdout.strip(), ignored) if head.returncode == 0 else UNKNOWN


def is_exact(commit: str) -> bool:
    """Returns whether a result of `current_commit` identifies the contents of the files."""
    return commit != UNKNOWN and not commit.endswith(DIRTY)


def recheck(root: Path, commit: str, ignored: Path) -> str:
    """Returns `commit`, with DIRTY appended if a file other than `ignored` is new or differs from that commit."""
    if not is_exact(commit):
        return commit
    paths = ["--", ".", f":(exclude){ignored.relative_to(root)}"]
    changed = subprocess.check_output(["git", "-C", root, "diff", "--name-only", commit, *paths])
    new = subprocess.check_output(["git", "-C", root, "ls-files", "--others", "--exclude-standard", *paths])
    return commit + DIRTY if changed or new else commit
