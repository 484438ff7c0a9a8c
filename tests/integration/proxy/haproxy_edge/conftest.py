"""Prepares the virtual host of haproxy_edge.sh. The tests of a file continue from one another."""
import re
import shutil
from pathlib import Path

import pytest

from proxy_backends import Server


@pytest.fixture(scope="session", autouse=True)
def image(work):
    """Executes the COPY instructions of the image's Dockerfile."""
    context = work / "tree/images/haproxy"
    for source, target in re.findall(r"^COPY (\S+) (\S+)$", (context / "Dockerfile").read_text(), re.M):
        shutil.copy(context / source, target)
        Path(target).chmod(0o755)
    Path("/run/secrets").mkdir()


def origin_answer(handler):
    handler.reply(200, "origin", **{"Cache-Control": "max-age=60"})


@pytest.fixture(scope="session", autouse=True)
def origin():
    return Server("127.0.6.1", 18300, origin_answer)
