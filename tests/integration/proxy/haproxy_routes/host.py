"""Settings of the virtual host that both the fixtures and the tests need."""
from pathlib import Path

POSTGRES_PORT = 31432


def configure_resolver(text="nameserver 127.0.0.1\n"):
    Path("/etc/resolv.conf").unlink(missing_ok=True)
    Path("/etc/resolv.conf").write_text(text)
