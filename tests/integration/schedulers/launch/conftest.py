"""Gives each test of marathon/launch.sh its own project and fake Marathon."""
import shutil
from contextlib import closing
from pathlib import Path

import pytest

from launch_fixture import Fixture

LOCK = Path(__file__).resolve().parents[4] / "examples/factual/herd.lock"


@pytest.fixture
def fixture(request, tmp_path):
    """A `Fixture` with the arguments of the test's mark `marathon`."""
    shutil.copy(LOCK, tmp_path)
    mark = request.node.get_closest_marker("marathon")
    settings = mark.kwargs if mark else {}
    with closing(Fixture(tmp_path, **settings)) as started:
        yield started
