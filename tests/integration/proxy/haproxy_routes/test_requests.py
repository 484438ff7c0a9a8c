"""Sends the request of each `#>` line in the sources to its proxy. cluster.herd describes the notation."""
import base64
import json
import re
from pathlib import Path

import pytest

from client import PROXY, get

SOURCE = "".join(file.read_text() for file in sorted(Path(__file__).parent.glob("*.herd")))
PROXIES = dict(re.findall(r"^proxy (\S+) \{\n(.*?)^\}", SOURCE, re.M | re.S))


def probe(line):
    """Returns the observation in the notation of the right side of a `#>` line."""
    request, wanted = line.split(" -> ")
    scheme, host, port, path, source, user = re.fullmatch(
        r"(\w+)://([^/:]+)(?::(\d+))?(\S+)(?: from (\S+))?(?: as (\S+))?", request).groups()
    headers = {"X-Client": "test"}
    if user:
        headers["Authorization"] = "Basic " + base64.b64encode(f"{user}:secret".encode()).decode()
    try:
        answer = get(host, path, int(port or (443 if scheme == "https" else 80)), source or PROXY, headers,
                     tls="any" if scheme == "https" else None)
    except ConnectionError:
        return "closed"
    seen = json.loads(answer.body) if answer.status == 200 else {}
    found = f"{seen['server']} {seen['path']}" if seen else str(answer.status)
    for bars, name in re.findall(r" (\|+) ([\w-]+):", wanted):
        found += f" {bars} {name}: {answer.headers[name] if bars == '|' else seen.get('headers', {}).get(name.lower())}"
    return found


@pytest.mark.parametrize("name", PROXIES)
def test_requests(start_proxy, name):
    start_proxy(name)
    lines = re.findall(r"#> (.*)", PROXIES[name])
    wrong = [f"{line}, but got {found}" for line in lines if (found := probe(line)) != line.split(" -> ")[1]]
    assert not wrong, "\n".join(wrong)
