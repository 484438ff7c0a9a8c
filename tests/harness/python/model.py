"""Parses `herdc check --print=model`, and derives the request that the Docker client must send.

An unknown field of a service is an error, so that every value is compared.
"""
import json
import re

TOKEN = re.compile(r'\s*("(?:[^"\\]|\\.)*"|[{}\[\],=:]|[^\s{}\[\],=:"]+)')
UNITS = {"B": 1, "KiB": 1 << 10, "MiB": 1 << 20, "GiB": 1 << 30, "TiB": 1 << 40,
         "ms": 0.001, "s": 1, "min": 60, "h": 3600, "d": 86400}


def text_of(token):
    """Decodes a string token, whose Unicode escapes have a variable number of digits."""
    return json.loads(
        re.sub(r"(\\\\)|\\u\{([0-9a-f]+)\}", lambda m: m[1] or json.dumps(chr(int(m[2], 16)))[1:-1], token))


class PerHost(dict):
    pass


class Name(str):
    """An unquoted word, which refers to a declaration."""


class Values:
    """Parses one value in the dump's notation."""

    def __init__(self, text):
        self.tokens = TOKEN.findall(text)
        self.place = 0

    def peek(self):
        return self.tokens[self.place] if self.place < len(self.tokens) else ""

    def take(self):
        self.place += 1
        return self.tokens[self.place - 1]

    def value(self):
        token = self.take()
        if token == "[":
            return self.items("]", lambda: self.value())
        if token == "{":
            return dict(self.items("}", lambda: self.pair("=")))
        if token == "per" and self.peek() == "host":
            self.take(), self.take()
            return PerHost(self.items("}", lambda: self.pair(":")))
        if token.startswith('"'):
            return text_of(token)
        number = re.fullmatch(r"(-?[0-9]+(?:\.[0-9]+)?)([A-Za-z]*)", token)
        if number and (not number[2] or number[2] in UNITS):
            plain = float(number[1]) if "." in number[1] else int(number[1])
            return plain * UNITS[number[2]] if number[2] else plain
        return {"true": True, "false": False, "none": None}.get(token, Name(token))

    def pair(self, sign):
        key = self.take()
        if self.take() != sign:
            raise ValueError(f"expected {sign} after {key} in {self.tokens}")
        return (text_of(key) if key.startswith('"') else key), self.value()

    def items(self, end, item):
        found = []
        while self.peek() != end:
            found.append(item())
            if self.peek() == ",":
                self.take()
        self.take()
        return found


def read(text):
    """Returns the fields of services and volumes by (kind, name), and the address of each host."""
    blocks, addresses, block = {}, {}, None
    for line in text.splitlines():
        if line.startswith("  "):
            name, _, value = line.strip().partition(" = ")
            if block is not None and (kind != "image" or name == "reads"):
                block[name] = Values(value).value()
        elif line.startswith("host "):
            _, name, *address = line.split()
            addresses[name] = address[0] if address else ""  # agents may have none
        else:
            kind, name, *path = line.split()
            key = path[-1] if kind == "image" and path else name  # services name images by their path
            block = blocks.setdefault((kind, key), {}) if kind in ("service", "volume", "image") else None
    return blocks, addresses


def scalar(value):
    if isinstance(value, bool):
        return "true" if value else "false"
    return str(value)


def options(take):
    """Returns the optional settings. The Docker client omits those that are unset."""
    def limit(value):
        return -1 if value == "unlimited" else value

    capabilities = take("capabilities", {})
    found = {
        "HostConfig.ShmSize": take("shm_size"),
        "HostConfig.ReadonlyRootfs": take("read_only"),
        "HostConfig.Privileged": take("privileged"),
        "Hostname": take("hostname"),
        "HostConfig.Init": take("init"),
        "HostConfig.CapAdd": capabilities.get("add"),
        "HostConfig.CapDrop": capabilities.get("drop"),
        "HostConfig.Sysctls": {name: scalar(value) for name, value in take("sysctls", {}).items()},
        "HostConfig.Ulimits": [
            {"Name": name, "Hard": limit(value["hard"]), "Soft": limit(value.get("soft", value["hard"]))}
            for name, value in sorted(take("ulimits", {}).items())],
    }
    for name in "tmpfs", "devices", "gpus", "dns", "log", "docker_flags":
        take(name)  # compared through docker_client.json
    return {name: value for name, value in found.items() if value}


def implicit_env(blocks, fields, host):
    """Returns the variables that herdc provides because the image reads them. `env` overrides them."""
    known = {"HOSTNAME": host, **{f"PORT_{name.upper().replace('-', '_')}": port["listen"]
                                  for name, port in fields.get("ports", {}).items()}}
    read = blocks.get(("image", fields["image"]), {}).get("reads", [])
    return {name: value for name, value in known.items() if name in read}


def expected(blocks, addresses, service, host):
    """Returns the request fields that the model of `service` implies on `host`, named as in created.asked."""
    fields = dict(blocks["service", service])

    def take(name, default=None):
        value = fields.pop(name, default)
        return value[host] if isinstance(value, PerHost) else value

    env = {**implicit_env(blocks, fields, host), **fields.pop("env", {})}
    for irrelevant in ("image", "name"):
        fields.pop(irrelevant, None)
    for output in [name for name in fields if name.startswith("output ")]:
        del fields[output]
    if take("network") != "bridge":
        raise ValueError("only bridged services are compared")
    memory = take("memory")
    policy, _, count = take("restart").partition(":")
    want = {
        "HostConfig.Memory": memory,
        "HostConfig.MemorySwap": memory,
        "HostConfig.NanoCpus": round(take("cpus") * 1_000_000_000),
        "HostConfig.RestartPolicy": {"Name": policy, "MaximumRetryCount": int(count or 0)},
        "HostConfig.PidsLimit": take("pids"),
        "StopTimeout": take("stop_timeout"),
        "Env": sorted(f"{name}={scalar(value[host] if isinstance(value, PerHost) else value)}"
                      for name, value in env.items()),
        "ExposedPorts": {}, "HostConfig.PortBindings": {}, "HostConfig.Mounts": [],
    }
    want.update(options(take))
    for port in take("ports", {}).values():
        inside = f"{port['listen']}/{port['protocol']}"
        want["ExposedPorts"][inside] = {}
        want["HostConfig.PortBindings"].setdefault(inside, []).append(
            {"HostIp": port.get("address", addresses[host]), "HostPort": str(port["host_port"])})
    for target, mount in sorted(take("mounts", {}).items()):
        path = blocks["volume", mount["volume"]]["host_path"]
        entry = {"Type": "bind", "Source": path[host] if isinstance(path, PerHost) else path, "Target": target}
        want["HostConfig.Mounts"].append({**entry, "ReadOnly": True} if mount["read_only"] else entry)
    names = {"Type": "bind", "Source": f"/var/lib/herd/mounted-hosts/{service}", "Target": "/etc/hosts"}
    want["HostConfig.Mounts"].append({**names, "ReadOnly": True} if want.get("HostConfig.ReadonlyRootfs") else names)
    for name in "ready", "on", "extra_hosts":  # used only by the script
        take(name, None)
    if fields:
        raise ValueError(f"fields of the model that are not compared: {sorted(fields)}")
    return want
