"""Times each command that a user waits for, on one shape of input and on a tenth of it."""
import contextlib
import itertools
import sys
import time

from measure import HERDC, HERE, Failed, Result, measure, milliseconds, new_directory, print_table, ratio, repeat, run
from shapes import write_project

sys.path += [str(HERE.parent / "cli/helpers"), str(HERE.parent / "lsp")]
from client import Client  # noqa: E402

GIT = ["git", "-c", "user.name=bench", "-c", "user.email=bench@example.com", "-c", "gc.auto=0",
       "-c", "maintenance.auto=false", "-c", "core.compression=0"]
SECONDS_UNTIL_CACHED = 2  # herdc does not trust the timestamp of a newer file
LSP_ERROR = 1


def cpu_seconds_of(pid):
    """Reads the clock of clock_getcpuclockid(3), which Python lacks. /proc counts only in steps of 10 ms."""
    return time.clock_gettime(~pid << 3 | 2)


class Project:
    """A git repository with committed generated files, which is open in an editor."""

    def __init__(self, work, shape, size):
        self.work, self.shape, self.size, self.edits = work, shape, size, itertools.count(1)
        self.files = shape.files(size, 0)
        self.directory = write_project(new_directory(work), self.files)
        self.entry = self.directory / "cluster.herd"
        run([HERDC, "build"], cwd=self.directory)
        self.git("init")
        self.git("add", "--all")
        self.git("commit", "--quiet", "--message=Start")
        self.editor = Client()
        self.type(self.files["cluster.herd"])

    def close(self):
        self.editor.close()

    def git(self, *words):
        run([*GIT, *words], cwd=self.directory)

    def herdc(self, *words, expect=""):
        return measure([HERDC, *words], expect=expect, cwd=self.directory)

    def next_source(self):
        return self.shape.files(self.size, next(self.edits))["cluster.herd"]

    def type(self, text):
        """Sends a new text to the language server, and measures the time until its diagnostics arrive."""
        editor, message = self.editor, self.editor.edit(self.entry, text)
        editor.diagnostics.clear()
        wall, cpu = time.monotonic(), cpu_seconds_of(editor.process.pid)
        editor.write(message)
        while self.entry not in editor.diagnostics:
            editor.receive()
        result = Result(wall=time.monotonic() - wall, cpu=cpu_seconds_of(editor.process.pid) - cpu)
        if errors := [found for found in editor.diagnostics[self.entry] if found["severity"] == LSP_ERROR]:
            raise Failed(f"the language server reports: {errors[0]['message']}")
        return result

    def one_round(self):
        """Takes one edit from the editor to a commit. Returns the Result of each command."""
        clone = write_project(new_directory(self.work), self.files, self.directory / "herd.lock")
        results = {"`build` from nothing": measure([HERDC, "build"], expect=" 0 unchanged", cwd=clone)}

        self.files["cluster.herd"] = self.next_source()
        results["A keystroke"] = self.type(self.files["cluster.herd"])
        self.entry.write_text(self.files["cluster.herd"])
        results["`check`"] = self.herdc("check")
        results["`test`"] = self.herdc("test", expect=" passed, 0 failed")
        results["`plan`"] = self.herdc("plan")
        results["`build` after one edit"] = self.herdc("build", expect=" changed, ")
        results["`build` without a change"] = self.herdc("build", expect="is up to date")
        self.git("add", "--all")
        results["The hook"] = self.herdc("check", "--staged")
        self.git("commit", "--quiet", "--message=Edit")
        return results


def benchmark(work, name, shape, options):
    sizes = [shape.size // 10] if options.small else [shape.size // 10, shape.size]
    with contextlib.ExitStack() as stack:
        projects = [stack.enter_context(contextlib.closing(Project(work, shape, size))) for size in sizes]
        time.sleep(SECONDS_UNTIL_CACHED)
        results, runs = repeat(lambda: {(command, project.size): result for project in projects
                                        for command, result in project.one_round().items()}, options.runs)

    rows = [["Command", *(f"{size:,} {shape.unit}" for size in sizes)]]
    if not options.small:
        rows[0] += ["Growth", "Peak MiB"]
    for command in dict.fromkeys(command for command, _ in results):
        small, large = results[command, sizes[0]], results[command, sizes[-1]]
        rows.append([command, milliseconds(small)])
        if not options.small:
            rows[-1] += [milliseconds(large), ratio(large, small), f"{large.memory:.0f}" if large.memory else ""]
    print_table(f"{name}: {shape.description}. Runs: {runs}.", rows)
