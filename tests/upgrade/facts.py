"""Lists what an upgrade must keep, from the generated files of any released herdc and of today's."""
import json
import re

# A service's script has data paths, variables and ports in `docker run`, `restrictions`, `at_host` and `secret_env`.
SCRIPT_FACT = re.compile(r"(?m)^ +(--(?:mount|env|publish|expose)=.*|restrict .*|"
                         r"[\w.-]+\) address=.*|secret_env\+=\([^)]+\))")
GATE = re.compile(r"(?m)^(?:gate|members)=\([^)]*\)")
# Own images have the hash of their inputs as their tag, and each version marks a missing pin in its own way.
VOLATILE = re.compile(r":[0-9a-f]{32}\b|unpinned\.invalid/|@sha256:(?![0-9a-f]{64})\S*")


def read_app(document):
    container = document.get("container", {})
    parts = {key: document.get(key) for key in ("portDefinitions", "upgradeStrategy")}
    parts |= {key: container.get(key) for key in ("volumes", "portMappings")}
    parts |= {f"env {name}": value for name, value in document.get("env", {}).items()}
    return [f"{key} {json.dumps(value, sort_keys=True)}" for key, value in parts.items() if value is not None]


READERS = {
    "core/*.sh": lambda text: SCRIPT_FACT.findall(text) + [" ".join(gate.split()) for gate in GATE.findall(text)],
    "machines/*/prepare.sh": lambda text: re.findall(r"(?m)^task_clients=.*", text),
    "images/*/Dockerfile": lambda text: [VOLATILE.sub("", line) for line in re.findall(r"(?m)^FROM .*", text)],
    "haproxy/*.cfg": lambda text: re.findall(r"(?m)^\s+(bind \S+)", text),
    "marathon/*.json": lambda text: read_app(json.loads(text)),
}


def read_facts(project):
    """Returns lines such as "shop-staging/core/db.sh: --env=PG_USER=app"."""
    return {f"{tree.name.removesuffix('-default')}/{path.relative_to(tree)}: {fact}"
            for tree in (project / "generated").iterdir() for pattern, read in READERS.items()
            for path in tree.glob(pattern) for fact in read(path.read_text())}
