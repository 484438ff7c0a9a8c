"""Keeps a workload from leaving the backups on its host behind. local_backups.cpp in herdc's planner is its twin."""
from collections.abc import Container, Iterator

from .run import Run

SITE = "local backups"  # marks their mounts in the ledger


def guard_local_backups(run: Run, starting: Container[tuple[str, str]],
                        new_previous: Container[tuple[str, str]]) -> Iterator[str]:
    """Yields the refusals. `starting` has workloads and hosts, and `new_previous` has actions and locations."""
    declared = [entry for entry in run.cluster.ledger.of_kind("exempt") if entry.site == SITE]
    mounts = {(host, report["resource"]): report["storage"] for host, report in run.all_reports("mount")}
    mounted = {(host, path) for (host, _), path in mounts.items()}
    filled = {(host, mounts.get((host, volume)))
              for host, report in run.all_reports("container") for volume in report["transient"]}
    for host, path in filled:
        users = [entry for entry in declared if entry.value == path]
        if any(entry.host == host for entry in users) or ("leave", f"{host}:{path}") in new_previous:
            continue
        # The old container may stay for a while, so only the first one on the new host counts.
        arriving = [entry for entry in users if (entry.workload, entry.host) in starting
                    and (entry.host, path) not in mounted and entry.name not in run.settings.allow_data_change]
        for entry in arriving[:1]:
            yield (f"{entry.workload} would run on {entry.host} without its backups, which are in {path} on {host}. "
                   f'Copy that directory unless they are not needed, and add `previous {{ at = ["{host}:{path}"], '
                   f'data = "leave" }}` to the volume {entry.name}, as docs/how-to/move-data.md#local-backups shows. '
                   f"Without an edit of the source, pass `--allow-data-change={entry.name}`.")
