"""Extracts the fields of a recorded `POST /containers/create`, without the Docker client's defaults."""
import json
import re

# Defaults of the Docker 20.10 client. Any other value was requested explicitly, and is compared.
CLIENT_DEFAULTS = {
    "AttachStdout": True, "AttachStderr": True, "MemorySwappiness": -1, "ConsoleSize": [0, 0],
    "NetworkMode": "default", "NetworkingConfig": {"EndpointsConfig": {}},
}
EMPTY = (None, False, 0, "", [], {})


def requests(path):
    with open(path, encoding="utf-8") as lines:
        return [json.loads(line) for line in lines]


def is_check(request):
    variables = request["path"].endswith("/exec") and request["body"].get("Env") or []
    return any(variable.startswith("HERD_CHECK=") for variable in variables)


def writing(recorded):
    """Returns the requests that can change something. The checks of a service do not."""
    checks = {r["path"].split("/")[2] for r in recorded if is_check(r)}  # the fake's exec has the ID of its container
    return [r for r in recorded if r["method"] not in ("GET", "HEAD") and not is_check(r)
            and r["path"] not in [f"/exec/{container}/start" for container in checks]]


def asked(body):
    """Returns the explicitly requested fields. Those of HostConfig are named `HostConfig.X`."""
    fields = {f"HostConfig.{key}": value for key, value in (body.get("HostConfig") or {}).items()}
    fields.update((key, value) for key, value in body.items() if key != "HostConfig")
    return {key: value for key, value in fields.items()
            if value not in EMPTY and CLIENT_DEFAULTS.get(key.split(".")[-1], object()) != value}


def differences(expected, found, place=""):
    """Returns a line for each path at which `found` differs. An expected string that starts with `re:` is a pattern."""
    if isinstance(expected, str) and expected.startswith("re:"):
        if isinstance(found, str) and re.fullmatch(expected[3:], found, re.DOTALL):
            return []
    elif isinstance(expected, dict) and isinstance(found, dict):
        lines = []
        for key in sorted(expected.keys() | found.keys()):
            here = f"{place}.{key}" if place else key
            if key not in found:
                lines.append(f"{here}: missing, expected {expected[key]!r}")
            elif key not in expected:
                lines.append(f"{here}: unexpected value {found[key]!r}")
            else:
                lines += differences(expected[key], found[key], here)
        return lines
    elif isinstance(expected, list) and isinstance(found, list) and len(expected) == len(found):
        return [line for i, (e, f) in enumerate(zip(expected, found)) for line in differences(e, f, f"{place}[{i}]")]
    elif type(expected) is type(found) and expected == found:
        return []
    return [f"{place}: {found!r}, expected {expected!r}"]
