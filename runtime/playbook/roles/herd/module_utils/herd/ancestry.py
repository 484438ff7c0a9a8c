"""Keeps an outdated checkout from undoing the deployed commit. files/ancestry.sh has the rule."""
import base64
import os
import re
import subprocess
import tempfile
from pathlib import Path

from .cluster import Refusal
from .run import Run


def check_ancestry(run: Run, revisions: list[str]) -> str:
    """Raises Refusal unless the checkout descends from the revisions of the hosts. Returns the next one, or "".

    All revisions are in Base64. Sets `run.has_checked_ancestry`, and adds the commits to the notes.
    """
    def git(*words: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run(["git", "-C", run.cluster.tree, *words], capture_output=True, text=True, check=False,
                              env={**os.environ, "LC_ALL": "C"})

    try:
        top = git("rev-parse", "--show-toplevel")
    except FileNotFoundError:
        run.notes.append("The deployed commit is not checked, because git is not installed.")
        return ""
    if top.returncode != 0:
        if "not a git repository" not in top.stderr:
            raise Refusal("The deployed commit cannot be checked:", *top.stderr.splitlines())
        run.notes.append("The deployed commit is not checked, because this is not a git repository.")
        return ""

    # The playbook deploys the manifest, which has the digests of all other generated files, and the secrets.
    inputs = []
    if git("check-ignore", "--quiet", "herd.manifest.json").returncode != 0:
        inputs.append(git("rev-parse", "--show-prefix").stdout.rstrip("\n") + "herd.manifest.json")
        inputs += git("grep", "--untracked", "--full-name", "--no-color", "-lz", "^herd_secrets:", "--", ":/"
                      ).stdout.split("\0")[:-1]

    options = ["--override=-e herd_replace=", f"--replace={run.settings.replace}"]
    options += [] if run.cluster.facts.get("check_ancestry", True) else ["--no-check"]
    options += ["--dry-run"] if run.settings.is_dry_run else []
    with tempfile.TemporaryDirectory() as directory:
        Path(directory, "inputs").write_text("".join(f"{path}\n" for path in inputs))
        Path(directory, "deployed").mkdir()
        for number, revision in enumerate(set(revisions)):
            Path(directory, "deployed", str(number)).write_bytes(base64.b64decode(revision))
        script = run.cluster.tree / "ansible/roles/herd/files/ancestry.sh"
        command = ["bash", script, directory, *options, "--", "git", "-C", top.stdout.rstrip("\n")]
        result = subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False)
        lines = [line for line in result.stdout.decode(errors="replace").split("\n") if line]
        if result.returncode != 0:
            raise Refusal(*lines)
        run.notes += lines
        commits = {commit for file in Path(directory, "deployed").iterdir()
                   for commit in re.findall(rb"^running ([0-9a-f]{40,64})\r?$", file.read_bytes(), re.MULTILINE)}
        run.deployed_commit = commits.pop().decode() if len(commits) == 1 else ""
        run.has_checked_ancestry = bool(revisions) and git("rev-parse", "--verify", "--quiet", "HEAD").returncode == 0
        file = Path(directory, "revision")
        return base64.b64encode(file.read_bytes()).decode() if file.exists() else ""
