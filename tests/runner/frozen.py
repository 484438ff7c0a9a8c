"""Keeps a copy of the working tree that later edits do not affect."""
import os
import subprocess

from checkout import list_files

IDENTITY = ["-c", "user.name=herdc", "-c", "user.email=tests@herdc.invalid"]


def freeze(root, copy):
    """Makes `copy` a git checkout whose only commit has the files of `root`, whether they are committed or not.

    Unchanged files keep their timestamps and ignored ones stay, so the copy's own build is incremental.
    """
    def git(*words, **options):
        done = subprocess.run(["git", f"--git-dir={copy}/.git", *words], stdout=subprocess.PIPE, check=True, **options)
        return done.stdout.decode().strip()

    subprocess.run(["git", "init", "--quiet", copy], check=True)
    index = copy / ".git/snapshot-index"
    index.unlink(missing_ok=True)
    with_index = {**os.environ, "GIT_INDEX_FILE": str(index)}
    paths = b"".join(os.fsencode(path) + b"\0" for path in list_files(root))
    git(f"--work-tree={root}", "update-index", "--add", "-z", "--stdin", input=paths, cwd=root, env=with_index)
    tree = git("write-tree", env=with_index)
    commit = git(*IDENTITY, "commit-tree", "--no-gpg-sign", "-m", "Frozen copy", tree)
    git(f"--work-tree={copy}", "reset", "--quiet", "--hard", commit, cwd=copy)
    git(f"--work-tree={copy}", "clean", "--quiet", "--force", "-d", cwd=copy)
