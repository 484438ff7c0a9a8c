"""Compares a build from nothing with Pkl, which writes the same files, and with `cp -r` of those files."""
import json
import shutil

from measure import HERDC, HERE, Failed, measure, milliseconds, new_directory, print_columns, ratio, repeat, run
from shapes import mesos_cluster, write_project

SIZES, SMALL_SIZES = (10, 100, 1_000, 10_000), (10, 100)
TREE = "generated/bench"
BUILD = "`herdc build`"
PKL, PKL_APPS = "Pkl, the same files", "Pkl, only the apps' files"
COPY, SYNCED_COPY = "`cp -r`", "`cp -r` and `sync`"


def files_in(directory):
    return {str(path.relative_to(directory)) for path in directory.rglob("*") if path.is_file()}


def verify(tool, directory, reference, names):
    """Fails unless `directory` has exactly these files, with the bytes that they have in `reference`."""
    if different := files_in(directory) ^ names:
        raise Failed(f"{tool}: {len(different)} files are missing or extra, such as {min(different)}")
    for name in sorted(names):
        if (directory / name).read_bytes() != (reference / name).read_bytes():
            raise Failed(f"{tool}: {name} differs from herdc's file")


class Comparison:
    """The tools for one number of apps."""

    def __init__(self, work, size):
        self.work, self.size, self.is_verified = work, size, False
        self.project = write_project(new_directory(work), mesos_cluster(size))
        run([HERDC, "build"], cwd=self.project)
        self.reference = self.project / TREE
        self.all_files = files_in(self.reference)
        self.app_files = {f"marathon/web-{n}.json" for n in range(1, size + 1)}
        ledger_files = self.all_files & {f"ledger/web-{n}.tsv" for n in range(1, size + 1)}
        self.copied_files = self.all_files - self.app_files - ledger_files

        # The tag is a digest of the image's build files, which Pkl does not have to compute.
        image = json.loads((self.reference / "marathon/web-1.json").read_text())["container"]["docker"]["image"]
        self.pkl_apps = ["pkl", "eval", HERE / "apps.pkl", "--no-project", "--multiple-file-output-path=.",
                         f"--property=apps={size}", f"--property=image={image}"]
        self.pkl_all = [*self.pkl_apps, f"--property=source={self.reference.as_uri()}",
                        f"--property=copied={','.join(sorted(self.copied_files))}"]
        if ledger_files:
            self.pkl_all.append("--property=ledger")

    def one_round(self):
        clone = write_project(new_directory(self.work), mesos_cluster(self.size), self.project / "herd.lock")
        same, apps, copy, synced = (new_directory(self.work) for _ in range(4))
        results = {
            BUILD: measure([HERDC, "build"], cwd=clone),
            PKL: measure(self.pkl_all, cwd=same),
            PKL_APPS: measure(self.pkl_apps, cwd=apps),
            COPY: measure(["cp", "-r", self.reference, copy]),
            SYNCED_COPY: measure(["sh", "-c", 'cp -r "$0" "$1" && sync --file-system "$1"', self.reference, synced]),
        }
        if not self.is_verified:
            verify(BUILD, clone / TREE, self.reference, self.all_files)
            verify(PKL, same, self.reference, self.all_files)
            verify(PKL_APPS, apps, self.reference, self.app_files)
            self.is_verified = True
        return results


def benchmark(work, options):
    if not shutil.which("pkl"):
        raise Failed("pkl is not in PATH; install the native executable of Pkl 0.30 or later from https://pkl-lang.org")
    columns = []
    for size in SMALL_SIZES if options.small else SIZES:
        comparison = Comparison(work, size)
        results, runs = repeat(comparison.one_round, options.runs)
        columns.append({
            "Tool": f"{size:,} apps",
            **{tool: milliseconds(result) for tool, result in results.items()},
            **{f"herdc / {tool}": ratio(results[BUILD], results[tool]) for tool in results if tool != BUILD},
            "Files": f"{len(comparison.all_files):,}",
            "Files that Pkl merely copies": f"{len(comparison.copied_files):,}",
            "Runs": str(runs),
        })
    version = run(["pkl", "--version"]).output.strip()
    print_columns(f"peers: A build from nothing against {version}. The files are equal byte for byte.", columns)
