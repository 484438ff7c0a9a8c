"""The last lines of a run that has succeeded."""
from collections.abc import Iterator

from .run import Run

MAX_NAMES = 6
MAX_URLS = 20


def summarize_release(run: Run) -> list[str]:
    """Returns a line for each change, with its hosts, and then the URLs of the routes."""
    hosts_of: dict[str, list[str]] = {}
    for change, host in list_applied_changes(run):
        hosts_of.setdefault(change, []).append(host)
    lines = [f"{change} on {list_hosts(hosts)}" for change, hosts in hosts_of.items()]
    urls = list(dict.fromkeys(run.cluster.urls))
    if len(urls) > MAX_URLS:
        urls[MAX_URLS:] = [f"and {len(urls) - MAX_URLS} more"]
    return [*(["Deployed:", *lines] if lines else ["No service has changed."]), *(["Routes:", *urls] if urls else [])]


def list_applied_changes(run: Run) -> Iterator[tuple[str, str]]:
    for step in run.steps:
        if step.resource.kind == "launcher":  # its reasons name the apps and jobs
            yield f"{step.name}: {', '.join(step.reasons)}", step.host
        elif step.resource.kind == "setup":
            yield f"{step.name}: set up", step.host
        else:
            yield f"{step.name}: {step.reasons[0]}", step.host
    for copy in run.removals:
        yield f"{copy.name}: remove", copy.host


def list_hosts(hosts: list[str]) -> str:
    return ", ".join(sorted(hosts)) if len(hosts) <= MAX_NAMES else f"{len(hosts)} hosts"
