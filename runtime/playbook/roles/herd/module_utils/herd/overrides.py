"""The variables that turn off a safeguard: where they may come from, and how the advice names them."""
import json
import re
import shlex
from collections.abc import Iterator

from .run import Settings

# The options of a script may select a scheduler or an address, so a run without them could change the wrong thing.
SCRIPT_OPTIONS = ("service_options", "provision_options", "launch_options")
DATA_OPTIONS = re.compile(r"(?:--allow-data-change=[\w/,-]+(?:\.[\w/,-]+)*(?: (?=--allow-data-change=))?)+")
OTHER_OPTION = re.compile(r"--(?:init-volume|discard-changes|skip-gate)=[\w:/-]+(?:\.[\w:/-]+)*"
                          r"|--allow-init-change|(?<=pass )--start\b")


def list_discarded(settings: Settings) -> list[str]:
    return sorted(name for name in settings.set_overrides if not getattr(settings, name))


def describe_source(name: str) -> str:
    return (f"herd_{name} counts only with -e, but is set somewhere else, such as in group_vars, host_vars, the "
            "inventory or a playbook")


def list_ignored(settings: Settings) -> Iterator[str]:
    for name in list_discarded(settings):
        if name not in SCRIPT_OPTIONS:
            yield f"warning: {describe_source(name)}. It is ignored; delete it there."


def list_refused(settings: Settings) -> Iterator[str]:
    for name in list_discarded(settings):
        if name in SCRIPT_OPTIONS:
            yield f"{describe_source(name)}. Delete it there, and pass it with -e or `-e @FILE` if this run needs it."


def name_variables(line: str, settings: Settings) -> str:
    """Replaces --allow-data-change with its variable. Only the last -e counts, so it repeats the present volumes."""
    def name_variable(match: re.Match[str]) -> str:
        volumes = ",".join(match[0].replace("--allow-data-change=", "").split()).split(",")
        return f"-e herd_allow_data_change={','.join(dict.fromkeys([*settings.allow_data_change, *volumes]))}"

    return DATA_OPTIONS.sub(name_variable, line)


def advise_take_over(hosts: list[str], settings: Settings) -> Iterator[str]:
    """Yields one line for all hosts, for the same reason."""
    if hosts:
        names = ",".join(sorted({*settings.take_over, *hosts}))
        yield f"To claim {', '.join(sorted(hosts))} for this deployment, pass `-e herd_take_over={names}`."


def explain_script_options(service: str, error: str) -> Iterator[str]:
    """Yields how to pass each other option that the script of a service advises."""
    for option in dict.fromkeys(OTHER_OPTION.findall(error)):
        value = json.dumps({"herd_service_options": {service: [option]}})
        yield f"To use {option} with the playbook, pass `-e {shlex.quote(value)}`."
