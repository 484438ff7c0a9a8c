"""Runs a proxy as its container would, with the image's start script and private directories."""
import contextlib
import os
import shutil
import signal
import subprocess
import time
from pathlib import Path

from client import until

STOP_SECONDS = 15  # after which the start script closes the remaining connections


def install_scripts(work):
    """Installs the scripts of the image in the generated directory on this virtual host."""
    subprocess.run([Path(__file__).with_name("install.sh"), work / "tree"], check=True)


class Proxy:
    def __init__(self, name, work, secrets=()):
        self.name = name
        self.work = Path(work)
        self.tree = self.work / "tree" / "haproxy"
        self.root = Path("/run/proxies") / name
        self.config, self.run, self.data = (self.root / part for part in ("config", "run", "data"))
        self.secrets = Path("/run/secrets")  # the path in the configuration
        for directory in (self.config, self.run, self.data):
            directory.mkdir(parents=True)
        for directory in (self.root, *self.root.parents):
            directory.chmod(0o755)
        for file in self.tree.glob(name + ".*"):
            shutil.copy(file, self.config)
        for secret, file in dict(secrets).items():
            shutil.copy(file, self.secrets / secret)
        self.file = self.config / f"{name}.cfg"
        self.log = self.work / f"{name}.log"
        self.process = None

    @property
    def environment(self):
        return {**os.environ, "HAPROXY_CONFIG_DIRECTORY": str(self.config),
                "HAPROXY_RUN": str(self.run), "HAPROXY_DATA": str(self.data), "HAPROXY_REFRESH_SECONDS": "0.3",
                "HAPROXY_STOP_SECONDS": f"{STOP_SECONDS}s"}  # an argument for `sleep`

    def start(self):
        (self.run / "loaded").unlink(missing_ok=True)
        with self.log.open("a") as log:
            self.process = subprocess.Popen(["/usr/local/bin/haproxy-start"], env=self.environment, stdout=log,
                                            stderr=log, start_new_session=True)
        until(15, f"{self.name} starts; {self.log}", lambda: self.process.poll() is None and (
            self.run / "loaded").exists())

    def command(self, *words, stdin=""):
        """Runs a subcommand of the start script, and returns its exit status and output."""
        result = subprocess.run(["/usr/local/bin/haproxy-start", *words], env=self.environment, text=True,
                                stdout=subprocess.PIPE, stderr=subprocess.STDOUT, input=stdin, timeout=60)
        return result.returncode, result.stdout

    def reload(self):
        """Reloads like core/<proxy>.sh: sends the signal, then verifies that the files were loaded."""
        self.process.send_signal(signal.SIGUSR2)
        return self.command("check", "--running")[0]

    def stop(self):
        start = time.monotonic()
        self.process.send_signal(signal.SIGTERM)
        code = self.process.wait(timeout=30)
        with contextlib.suppress(ProcessLookupError):  # as in a container, no process outlives the first
            os.killpg(self.process.pid, signal.SIGKILL)
        assert code == 0, f"{self.name} exited with status {code}"
        return time.monotonic() - start

    def close(self):
        """Stops the proxy if it runs, and deletes its files, so that another test can use its name."""
        if self.process and self.process.poll() is None:
            self.stop()
        shutil.rmtree(self.root)
        self.log.unlink(missing_ok=True)
