"""What the tests of the proxy share. They change system files, so they run only on a virtual host."""
import os
import socket
from pathlib import Path

import pytest

LOG_LINES = 30


@pytest.fixture(scope="session", autouse=True)
def work():
    """The work directory of the test's script. Its `tree` is the generated directory."""
    if "WORK" not in os.environ or socket.gethostname() != "edge1":
        pytest.exit("these tests need a virtual host; run the script that has the name of their folder")
    return Path(os.environ["WORK"])


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_makereport():
    """Adds the end of each log to the report of a failure, without the successful requests."""
    report = (yield).get_result()
    if report.failed:
        for log in sorted(Path(os.environ["WORK"]).glob("*.log")):
            lines = [line for line in log.read_text(errors="replace").splitlines() if " 200 " not in line]
            report.sections.append((log.name, "\n".join(lines[-LOG_LINES:])))
