"""HERD6448 names exactly the restricted paths of the proxy `narrower` for which HAProxy admits a stranger."""
import re
from pathlib import Path

from client import get

RESTRICTED = [("intra.example.com", path) for path in ("", "/export", "/elsewhere", "/wider", "/repeated")]
RESTRICTED += [("a.example.org", "/admin"), ("b.example.org", "/admin")]


def test_narrower(start_proxy, work):
    start_proxy("narrower")
    statuses = {host + path: get(host, path + "/x", port=80).status for host, path in RESTRICTED}
    assert set(statuses.values()) == {200, 403}
    reported = re.findall(r"HERD6448\]:\s+requests\s+to\s+`([^`:]+)`", (Path(work) / "check.out").read_text())
    assert set(reported) == {url for url, status in statuses.items() if status == 200}
