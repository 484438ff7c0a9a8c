"""Creates secrets, and runs the certificate check of a proxy."""
import subprocess
import tempfile
from pathlib import Path

SECRETS = Path("/run/secrets")


def run(*words, **more):
    return subprocess.run(words, check=True, text=True, capture_output=True, **more).stdout


def deliver(name, text):
    """Writes a secret that only root can read, as a deployment does."""
    (SECRETS / name).write_text(text)
    (SECRETS / name).chmod(0o400)


def certificate(*names, expired=False):
    """Returns a self-signed certificate followed by its key."""
    with tempfile.TemporaryDirectory() as directory:
        run("openssl", "req", "-new", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes", "-subj",
            "/CN=test", "-addext", "subjectAltName=" + ",".join("DNS:" + name for name in names), "-keyout", "key",
            "-out", "request", cwd=directory)
        return run("openssl", "x509", "-req", "-in", "request", "-signkey", "key", "-copy_extensions", "copy", "-days",
                   "-1" if expired else "2", cwd=directory) + Path(directory, "key").read_text()


def certificates(proxy, *words):
    """Runs haproxy-certificates as `docker exec` would, and returns the lines of its output."""
    return run("/usr/local/bin/haproxy-certificates", *words, env=proxy.environment).splitlines()
