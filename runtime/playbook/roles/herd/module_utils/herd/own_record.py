"""The control node's copy of the deployment record, which counts once no host has one.

It is the same file as that of local_history.cpp in herdc.
"""
import base64
import hashlib
import os
import tempfile
from pathlib import Path
from typing import Optional

from .record import Record, parse_record, write_record
from .run import Run


def find_state_directory() -> str:
    """Returns "" if there is none."""
    for variable, below in ("XDG_STATE_HOME", "herdc"), ("HOME", ".local/state/herdc"):
        if os.environ.get(variable, "").startswith("/"):
            return f"{os.environ[variable]}/{below}"
    return ""


def locate(run: Run) -> Optional[Path]:
    if not run.settings.state_directory or not run.cluster.record_keepers:
        return None
    digest = hashlib.sha256(run.cluster.facts["identity"].encode()).hexdigest()
    return Path(run.settings.state_directory, "deployments", f"{run.cluster.name}-{digest[:16]}", "record")


def read_own_record(run: Run) -> Optional[Record]:
    """Returns None if a host has a record, or this machine has no readable one."""
    file = locate(run)
    if file is None or any(examination.record for examination in run.examined.values()):
        return None
    try:
        return parse_record(base64.b64encode(file.read_bytes()).decode())
    except (FileNotFoundError, NotADirectoryError):
        return None
    except (OSError, ValueError):
        run.warnings.append(f"warning: no host has a record, and the copy in {file} cannot be read, so it is ignored")
        return None


def keep_own_record(run: Run, record: Record) -> None:
    file = locate(run)
    if file is None:
        return
    try:
        file.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
        with tempfile.NamedTemporaryFile(dir=file.parent, delete=False) as temporary:
            temporary.write(write_record(record).encode())
            temporary.flush()
            os.fsync(temporary.fileno())
        os.replace(temporary.name, file)
    except OSError as error:
        run.notes.append(f"warning: this machine keeps no copy of the deployment record: {error}")
