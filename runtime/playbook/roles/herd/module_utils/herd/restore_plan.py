"""Plans the restore of a volume on the control node. The code and the images of the checkout do not matter."""
import dataclasses
import getpass
import platform
import re
import secrets
import shlex
from typing import Any

from .cluster import Cluster, Refusal, Resource

Step = dict[str, Any]


@dataclasses.dataclass
class Request:
    """The variables of restore.yml."""

    tree: str
    volume: str
    backup: str  # empty for the latest one
    inventory_hosts: list[str]
    wait: int
    break_lock: str


def read_setting(cluster: Cluster, job: Resource, name: str) -> list[str]:
    """Returns the values that the script of a job assigns to a variable, or appends to an array."""
    script = cluster.read(f"core/{job.name}.sh").decode()
    lines = re.findall(rf"^{name}\+?=\(?(.*?)\)?$", script, re.MULTILINE)
    return [word for line in lines for word in shlex.split(line)]


def find_restorer(cluster: Cluster, volume: str) -> tuple[Resource, list[str]]:
    """Returns the job that restores a volume, and all volumes that it fills."""
    restorable = []
    for job in cluster.services.values():
        volumes = read_setting(cluster, job, "restores") if job.job == "manual" else []
        if volume in volumes:
            return job, volumes
        restorable += volumes
    problem = f"No job restores a volume {volume}." if volume else "Pass `-e herd_volume=NAME`."
    raise Refusal(problem, f"The volumes with a backup are: {', '.join(sorted(restorable)) or 'none'}.")


def find_migrations(cluster: Cluster, users: set[str]) -> list[Resource]:
    """Returns the jobs without a schedule that are among `users`, or start after one of them, directly or not."""
    reached = set(users)
    for name in cluster.services:  # in start order
        if reached.intersection(cluster.dependencies[name]):
            reached.add(name)
    return [job for job in cluster.services.values() if job.job == "once" and job.name in reached]


def plan_restore(request: Request) -> dict[str, Any]:
    """Returns the step `fill` and the `steps` after it, for restore.py. Raises Refusal."""
    cluster = Cluster(request.tree)
    restorer, volumes = find_restorer(cluster, request.volume)
    host = restorer.hosts[0]
    if host not in request.inventory_hosts:
        raise Refusal(f"The inventory lacks {host}. Pass the inventory.yml beside this playbook with `-i`.")
    if request.backup.startswith("-"):
        raise Refusal("herd_backup must be the ID of a backup, or a time for PostgreSQL.")

    mounts = [entry for entry in cluster.ledger.of_kind("data", "exempt") if entry.host == host]
    storage = {entry.name: entry.value for entry in mounts if entry.workload == restorer.name and entry.name in volumes}
    if len(storage) < len(volumes):
        raise Refusal(f"Only `herdc deploy --restore {request.volume}` can restore a transient volume.")
    users = {entry.workload for entry in mounts if entry.value in storage.values()}
    services = [one.name for one in cluster.services.values() if one.name in users and not one.job]
    migrations = find_migrations(cluster, users)
    common = {"deployment": cluster.name, "identity": cluster.facts["identity"], "token": secrets.token_hex(16),
              "user": getpass.getuser(), "machine": platform.node(), "wait": request.wait,
              "break_lock": request.break_lock, "storage": sorted(storage.values())}

    # All migrations become pending before a service starts, so that an interruption cannot skip one. The latest backup
    # may be from after the chosen one, so a new one must take its place.
    steps: list[Step] = [
        {"operation": "forget", "name": job.name, "host": job.hosts[0], "description": f"check job {job.name}",
         "is_forced": bool(request.backup and read_setting(cluster, job, "is_first_backup"))} for job in migrations]
    for one in cluster.services.values():
        if one.name in services:
            steps.append({"operation": "start", "name": one.name, "host": host, "description": f"start {one.name}"})
        elif one in migrations:
            steps.append({"operation": "migrate", "name": one.name, "host": one.hosts[0],
                          "description": f"run job {one.name} if it is pending"})
    fill = {"name": restorer.name, "host": host, "volume": request.volume, "backup": request.backup,
            "services": services}
    return {"fill": {**common, **fill}, "steps": [{**common, **step} for step in steps]}
