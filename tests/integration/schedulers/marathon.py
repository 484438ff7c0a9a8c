#!/usr/bin/python3
"""Checks generated Marathon app definitions. Run by marathon.sh.

  marathon.py schema JSON…           Validates against a schema derived from the table of Marathon's fields
  marathon.py model MODEL JSON…      Compares each value with `herdc check --print=model`
  marathon.py lines ARTIFACTS JSON…  Checks that each line has a source location
  marathon.py hostile TSV DIR LOCK   Checks that each hostile string is rejected or preserved, as the table specifies
"""
import fractions
import json
import os
import pathlib
import re
import subprocess
import sys
import unicodedata

import jsonschema

HERE = pathlib.Path(__file__).parent
sys.dont_write_bytecode = True
sys.path.insert(0, str(HERE.parents[1] / "harness/python"))
from hostile_strings import rows  # noqa: E402
from model import Name, Values  # noqa: E402

TABLE = HERE.parents[2] / "compiler/backend/marathon/data/app_fields.tsv"
GRAMMARS = {"name": "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$", "network_name": "^[a-z0-9]([-a-z0-9_]*[a-z0-9])?$",
            "path": r"^/([a-z0-9]([-a-z0-9]*[a-z0-9])?)(/[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$"}


def table_rows():
    for line in TABLE.read_text().splitlines():
        if not line.startswith("#"):
            yield [None if cell == "-" else cell for cell in line.split("\t")]


def fresh(row):
    _, kind, _, minimum, maximum, least, most, unique, choices, grammar, _, _ = row
    schema = {} if kind == "union" else {"type": kind}
    if kind == "union":
        schema["anyOf"] = []
    if kind == "object":
        schema.update({"properties": {}, "additionalProperties": False})
    for name, value in (("minimum", minimum), ("maximum", maximum)):
        if value is not None:
            schema[name] = float(value)
    sizes = ("minItems", "maxItems") if kind == "array" else ("minLength", "maxLength")
    for name, value in zip(sizes, (least, most)):
        if value is not None:
            schema[name] = int(value)
    if unique:
        schema["uniqueItems"] = True
    if choices:
        schema["enum"] = choices.split("|")
    if grammar in GRAMMARS:
        schema["pattern"] = GRAMMARS[grammar]
    return schema


def schema():
    """Returns a JSON schema for apps, with the fields of all Marathon versions."""
    root = {"type": "object", "properties": {}, "additionalProperties": False, "required": []}
    known = {"": root}
    for row in table_rows():
        path = row[0]
        step = re.search(r"(\[\]|\{\}|<[^>]*>|\.?[^.\[\]{}<>]+)$", path)
        parent, last = known[path[:step.start()]], step[0]
        made = known[path] = fresh(row)
        if last == "[]":
            parent["items"] = made
        elif last == "{}":
            parent["additionalProperties"] = made
        elif last.startswith("<"):
            parent["anyOf"].append(made)
        else:
            parent["properties"][last.lstrip(".")] = made
            if row[2]:
                parent.setdefault("required", []).append(last.lstrip("."))
    return root


def check_schema(documents):
    validator = jsonschema.Draft7Validator(schema())
    for path in documents:
        for error in validator.iter_errors(json.loads(pathlib.Path(path).read_text())):
            yield f"{path}: {'/'.join(map(str, error.absolute_path))}: {error.message[:200]}"


# --- Comparing with the model ---

def read_model(path):
    """Returns the fields of apps and volumes in the model dump, and the addresses of hosts, by (kind, name)."""
    blocks, block = {}, None
    for line in pathlib.Path(path).read_text().splitlines():
        line = line.removesuffix(" # default")
        if line.startswith("  "):
            if block is not None:
                name, value = line.strip().split(" = ", 1)
                block[name] = Values(value).value()
        else:
            words = line.split()
            block = (blocks.setdefault((words[0], words[1]), {})
                     if words[0] in ("app", "volume", "cluster", "secret") else None)
            if block is not None and words[0] == "app" and "#" in words:
                blocks["path", words[words.index("#") + 1]] = words[1]
            if words[0] == "host" and len(words) > 2:
                blocks["host", words[1]] = words[2]
    return blocks


def text(value):
    return ("true" if value else "false") if isinstance(value, bool) else str(value)


def environment(value):
    return {"secret": str(value)} if isinstance(value, Name) else text(value)


def mebibytes(value):
    return fractions.Fraction(value, 1 << 20)


def size(count):
    """Formats a byte count for the Docker client."""
    units = [(1 << 30, "g"), (1 << 20, "m"), (1 << 10, "k")]
    return next((f"{count // unit}{letter}" for unit, letter in units if count and count % unit == 0), f"{count}b")


def docker_options(app, memory):
    """Yields the (key, value) Docker parameters that the app's fields imply. A tmpfs is owned by the image's user,
    which is 2181 in all cases.
    """
    def limit(value):
        return "-1" if value == "unlimited" else str(value)

    if "swap" in app:
        yield "memory-swap", size(memory + app.pop("swap"))
    for field, option in (("pids", "pids-limit"), ("stop_signal", "stop-signal"), ("user", "user")):
        if field in app and "image" in app:
            yield option, text(app.pop(field))
    for name, value in app.pop("ulimits", {}).items():
        yield "ulimit", f"{name}=" + (limit(value["soft"]) + ":" if "soft" in value else "") + limit(value["hard"])
    if "shm_size" in app:
        yield "shm-size", size(app.pop("shm_size"))
    capabilities = app.pop("capabilities", {})
    yield from (("cap-drop", name) for name in capabilities.get("drop", []))
    yield from (("cap-add", name) for name in capabilities.get("add", []))
    if "read_only" in app:
        yield "read-only", text(app.pop("read_only"))
    for path, value in app.pop("tmpfs", {}).items():
        yield "tmpfs", f"{path}:size={size(value['size'])},uid=2181,gid=2181" + (",exec" if value["exec"] else "")
    if "init" in app:
        yield "init", text(app.pop("init"))
    yield from (("sysctl", f"{name}={text(value)}") for name, value in app.pop("sysctls", {}).items())
    if "log" in app:
        log = app.pop("log")
        yield "log-opt", f"max-size={size(log['max_size'])}"
        yield "log-opt", f"max-file={log['files']}"


def host_entries(blocks, app):
    """Yields a Docker parameter for each host that the app's variables name with a port."""
    for name in sorted(set(re.findall(r"([\w-]+):\d", " ".join(map(text, app.get("env", {}).values()))))):
        if ("host", name) in blocks:
            yield "add-host", f"{name}:{blocks['host', name]}"


def expected(blocks, name):
    """Returns the definition that the app's fields imply for Marathon 1.5 and later."""
    app = dict(blocks["app", name])
    names = {"app " + other for kind, other in blocks if kind == "app"}
    app.pop("group", None)
    host = app.pop("network", "bridge" if "image" in app else "host") == "host"
    memory = app.pop("memory")
    want = {"id": "/" + name.replace("_", "/"), "instances": app.pop("instances"), "cpus": app.pop("cpus"),
            "mem": mebibytes(memory), "networks": [{"mode": "host" if host else "container/bridge"}],
            "labels": {"org.herdc.cluster": next(n for kind, n in blocks if kind == "cluster")}}
    if "disk" in app:
        want["disk"] = mebibytes(app.pop("disk"))
    if "stop_timeout" in app:
        want["taskKillGracePeriodSeconds"] = app.pop("stop_timeout")
    options = [*docker_options(app, memory), *host_entries(blocks, app)]
    parameters = [{"key": key, "value": value} for key, value in options]
    for same in ("cmd", "user"):
        if same in app:
            want[same] = app.pop(same)
    if "args" in app:
        want["args"] = [text(word) for word in app.pop("args")]
    if "env" in app:
        want["env"] = {key: environment(value) for key, value in app.pop("env").items()}
        want["secrets"] = {name: {"source": blocks["secret", name]["marathon"]}
                           for name in (value["secret"] for value in want["env"].values() if isinstance(value, dict))}
        if not want["secrets"]:
            del want["secrets"]
    want["labels"].update({key: text(value) for key, value in app.pop("labels", {}).items()})
    ports = list(app.pop("ports", {}).items())
    fixed = any("listen" in port or "host_port" in port for _, port in ports)
    if host:
        want["portDefinitions"] = [{"name": key, "protocol": port["protocol"], "port": port.get("listen", port.get(
            "host_port", port.get("service", 0)))} for key, port in ports]
        if fixed:
            want["requirePorts"] = True
    container = {}
    if "image" in app:
        app.pop("image")
        container["type"] = "DOCKER"
        if not host:
            container["portMappings"] = [
                {"name": key, "protocol": port["protocol"], "containerPort": port.get("listen", 0),
                 "hostPort": port.get(
                    "host_port", 0), **({"servicePort": port["service"]} if "service" in port else {})}
                for key, port in ports]
    if "mounts" in app:
        container["volumes"] = [{"containerPath": path, "hostPath": blocks["volume", mount["volume"]]["host_path"],
                                 "mode": "RO" if mount["read_only"] else "RW"}
                                for path, mount in sorted(app.pop("mounts").items())]
    if parameters:
        container["docker"] = {"parameters": parameters}
    if container:
        want["container"] = container
    if "health" in app:
        want["healthChecks"] = [health_check(app.pop("health"), [key for key, _ in ports])]
    if "upgrade" in app:
        upgrade = app.pop("upgrade")
        unavailable = fractions.Fraction(upgrade.get("batch_size", "0%").removesuffix("%")) / 100
        want["upgradeStrategy"] = {"minimumHealthCapacity": 1 - unavailable,
                                   "maximumOverCapacity": upgrade["maximum_over_capacity"]}
    elif want["labels"].get("MARATHON_SINGLE_INSTANCE_APP") == "true":
        want["upgradeStrategy"] = {"minimumHealthCapacity": 0, "maximumOverCapacity": 0}
    elif ports and (want["instances"] > 1 or all(check["protocol"].startswith(("MESOS_", "COMMAND"))
                                                 for check in want.get("healthChecks", []))):
        want["upgradeStrategy"] = {"minimumHealthCapacity": 1, "maximumOverCapacity": 0.5}
    if "constraints" in app:
        want["constraints"] = sorted([text(word) for word in row] for row in app.pop("constraints"))
    if "after" in app:
        after = [blocks.get(("path", other), other) for other in app.pop("after")]
        want["dependencies"] = sorted("/" + other.replace("_", "/") for other in after)
    for irrelevant in ("name", "provides", "on", "marathon"):
        app.pop(irrelevant, None)
    if app:
        raise ValueError(f"fields of {name} that are not compared: {sorted(app)} {sorted(names)}")
    return want


def health_check(health, ports):
    protocol = health.get("protocol", "COMMAND" if "command" in health else "MESOS_HTTP")
    check = {"protocol": protocol, "intervalSeconds": health["interval"], "timeoutSeconds": health["timeout"],
             "gracePeriodSeconds": health["start_period"], "maxConsecutiveFailures": health["retries"]}
    if protocol == "COMMAND":
        check["command"] = {"value": health["command"][-1]}  # after /bin/sh -c
    else:
        check["portIndex"] = ports.index(health["port"]) if "port" in health else 0
    if "HTTP" in protocol:
        check["path"] = health.get("path", "/")
    return check


def camel(name):
    return re.sub("_(.)", lambda match: match[1].upper(), name)


def further(value):
    """Converts the model's `marathon { … }` block to Marathon's field names. The cases have no free-form keys."""
    if isinstance(value, dict):
        return {camel(key): further(item) for key, item in value.items()}
    return [further(item) for item in value] if isinstance(value, list) else value


def differences(want, found, path=""):
    """Yields the paths at which `found` differs from `want`."""
    if isinstance(want, dict) and isinstance(found, dict):
        for key in sorted({*want, *found}):
            if key not in want or key not in found:
                yield f"{path}/{key}: {'is missing' if key in want else 'is unexpected'}"
            else:
                yield from differences(want[key], found[key], f"{path}/{key}")
    elif isinstance(want, list) and isinstance(found, list) and len(want) == len(found):
        for number, (left, right) in enumerate(zip(want, found)):
            yield from differences(left, right, f"{path}/{number}")
    elif isinstance(want, bool) or isinstance(found, bool) or isinstance(want, str):
        if want is not found and want != found:
            yield f"{path}: {found!r}, expected {want!r}"
    elif want != found:
        yield f"{path}: {found!r}, expected {want!r}"


def merged(left, right):
    for key, value in right.items():
        if key in left and isinstance(left[key], dict) and isinstance(value, dict):
            merged(left[key], value)
        elif key == "parameters" and key in left:
            left[key] += value
        else:
            left[key] = value
    return left


def check_model(model, documents):
    blocks = read_model(model)
    for path in documents:
        name = pathlib.Path(path).stem
        found = json.loads(pathlib.Path(path).read_text(), parse_float=fractions.Fraction)
        want = merged(expected(blocks, name), further(blocks["app", name].get("marathon", {})))
        want = json.loads(json.dumps(want, default=lambda f: int(f) if f.denominator == 1 else float(f)),
                          parse_float=fractions.Fraction)
        if "docker" in found.get("container", {}):
            image = found["container"]["docker"].pop("image", "")
            if not re.search(r"(:[0-9a-f]{32}|@sha256:[0-9a-f]{64})$", image):
                yield f"{path}: the image {image!r} is not content-addressed"
            if not found["container"]["docker"]:
                del found["container"]["docker"]
        for difference in differences(want, found):
            yield f"{path}{difference}"


def check_lines(artifacts, documents):
    placed = dict(line.split(" <- ", 1) for line in pathlib.Path(artifacts).read_text().splitlines() if " <- " in line)
    for path in documents:
        for number in range(1, len(pathlib.Path(path).read_text().splitlines()) + 1):
            key = f"marathon/{pathlib.Path(path).name}:{number}"
            if not re.search(r"\.herd:[0-9]+|std:", placed.get(key, "")):
                yield f"{key} has no source location"


# --- Hostile strings ---

SOURCE = """\
cluster demo {{ domain = "example.com", registry = "registry.example.com" }}
{extra}
volume data {{ host_path = {host-path} }}
app web {{
  name      = {name}
  {group}
  image     = std.debian.image
  instances = {instances}
  cpus      = {cpus}
  memory    = {memory}
  user      = {user}
  ports     {{ http = 80 }}
  mounts    {{ {mount-point} = data }}
  env       {{ {env} }}
  labels    {{ {label} }}
  constraints = [{constraint}]
  {runs}
  health    {{ {health} }}
  marathon  {{ {marathon} }}
}}
"""
GOOD = {"extra": "", "host-path": '"/disk/data"', "name": '"web"', "group": "", "instances": "1", "cpus": "1",
        "memory": "64MiB", "user": '"nobody"', "mount-point": '"/data"', "env": 'A = "a"', "label": 'B = "b"',
        "constraint": '["hostname", "UNIQUE"]', "runs": 'args = ["a"]', "health": 'path = "/"', "marathon": ""}
# For each field: its template key, its source form, and its path in the document.
PLACES = {
    "env": ("env", "A = %s", ["env", "A"]), "label": ("label", "B = %s", ["labels", "B"]),
    "arg": ("runs", "args = [%s]", ["args", 0]), "cmd": ("runs", "cmd = %s", ["cmd"]),
    "health-command": ("health", "command = %s", ["healthChecks", 0, "command", "value"]),
    "health-path": ("health", "path = %s", ["healthChecks", 0, "path"]),
    "host-path": ("host-path", "%s", ["container", "volumes", 0, "hostPath"]),
    "mount-point": ("mount-point", "%s", ["container", "volumes", 0, "containerPath"]),
    "user": ("user", "%s", ["container", "docker", "parameters", 0, "value"]),
    "name": ("name", "%s", ["id"]), "group": ("group", "group = %s", ["id"]),
    "constraint": ("constraint", '["hostname", "LIKE", %s]', ["constraints", 0, 2]),
    "operator": ("constraint", '["hostname", %s]', ["constraints", 0, 1]),
    "env-name": ("env", '%s = "x"', None), "label-name": ("label", '%s = "x"', None),
    "parameter": ("marathon", 'container {{ docker {{ parameters = [{{ key = "label", value = %s }}] }} }}'.replace(
        "{{", "{").replace("}}", "}"), ["container", "docker", "parameters", 1, "value"]),
    "parameter-key": ("marathon", 'container { docker { parameters = [{ key = %s, value = "x" }] } }',
                      ["container", "docker", "parameters", 1, "key"]),
    "uri": ("marathon", "fetch = [{ uri = %s }]", ["fetch", 0, "uri"]),
    "secret-name": ("marathon", 'secrets { %s = { source = "/x" } }', None),
    "further": ("marathon", "executor = %s", ["executor"]),
}
RAW = {"instances", "cpus", "memory", "extra"}  # the value is herd source, not a string


def literal(text, raw=False):
    """Returns a herd string literal with exactly this value. Characters that are invalid in a source are escaped."""
    if isinstance(text, bytes):
        return b'"' + text + b'"'
    hidden = ("Cc", "Cf", "Zl", "Zp")
    return ('"' + "".join(c if raw or (c not in '"\\' and unicodedata.category(c) not in hidden) else
                          "\\" + c if c in '"\\' else "\\u{%x}" % ord(c) for c in text) + '"').encode()


def hostile_source(where, value):
    filled = {key: text.encode() for key, text in GOOD.items()}
    if where in RAW:
        filled[where] = value.encode()
    else:
        key, form, _ = PLACES["env" if where == "raw" else where]
        before, after = form.encode().split(b"%s")
        filled[key] = before + literal(value, raw=where == "raw") + after
    pieces = re.split(r"(\{\{|\}\}|\{[a-z-]+\})", SOURCE)
    plain = {"{{": b"{", "}}": b"}"}
    return b"".join(plain.get(p) or (filled[p[1:-1]] if p.startswith("{") else p.encode()) for p in pieces)


def at(document, path):
    for step in path:
        document = document[step]
    return document


def check_hostile(table, directory, lock):
    count = 0
    for name, where, value, outcome in rows(table):
        count += 1
        project = pathlib.Path(directory) / "hostile" / name
        project.mkdir(parents=True)
        (project / "cluster.herd").write_bytes(hostile_source(where, value))
        (project / "herd.lock").write_bytes(pathlib.Path(lock).read_bytes())
        run = subprocess.run([os.environ["HERDC"], "build", str(project / "cluster.herd")], capture_output=True,
                             timeout=60, check=False)
        output = run.stdout + run.stderr
        if re.search(rb"[\x00-\x08\x0b-\x1f\x7f]|\xe2\x80[\xaa-\xae]|\xc2[\x80-\x9f]", output):
            yield f"{name}: the message contains terminal control characters: {output[-300:]!r}"
        code = outcome.partition(" ")[2].encode()
        if outcome.startswith("refused"):
            if run.returncode != 1 or (code or b"HERD") not in output:
                yield f"{name}: exit status {run.returncode}, expected {outcome}: {output[-300:]!r}"
            if (project / "generated").exists():
                yield f"{name}: something was written"
            continue
        if run.returncode != 0:
            yield f"{name}: exit status {run.returncode}: {output[-300:]!r}"
            continue
        document = next((project / "generated/demo/marathon").glob("*.json")).read_bytes()
        if re.search(rb"[\x00-\x08\x0b-\x1f\x7f]", document):
            yield f"{name}: raw control characters in the document"
        found = at(json.loads(document), PLACES["env" if where == "raw" else where][2])
        by_jq = json.loads(subprocess.run(["jq", "."], input=document, capture_output=True, check=True).stdout)
        if found != value or at(by_jq, PLACES["env" if where == "raw" else where][2]) != value:
            yield f"{name}: {found!r:.200}, expected {value!r:.200}"
    print(f"{count} hostile strings")


def main(what, *words):
    check = {"schema": lambda: check_schema(words), "model": lambda: check_model(words[0], words[1:]),
             "lines": lambda: check_lines(words[0], words[1:]), "hostile": lambda: check_hostile(*words)}[what]
    problems = list(check())
    print("\n".join(problems) or f"{what}: {len(words)} passed")
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
