"""Drives each feature of the language server through headless Neovim, with the plugin in editors/vim."""
import os
import shutil
import subprocess
import unittest
from pathlib import Path

from features import PARTS, PROJECT
from herdc import HERDC, ROOT, Case, main


@unittest.skipUnless(shutil.which("nvim"), "Neovim is not installed")
class Neovim(Case):
    def test_features(self):
        self.lock()
        self.write("cluster.herd", PROJECT)
        self.write("parts.herd", PARTS)
        for words in ["init"], ["add", "."], ["-c", "user.name=t", "-c", "user.email=t@example.com", "commit",
                                              "--message=first"]:
            subprocess.run(["git", *words], cwd=self.directory, check=True, capture_output=True)
        environment = {**os.environ, "PATH": f"{Path(HERDC).parent}:{os.environ['PATH']}", "HOME": str(self.directory),
                       "XDG_CACHE_HOME": str(self.directory / ".cache")}
        done = subprocess.run(
            ["nvim", "--headless", "--clean", "-n", "--cmd", f"set runtimepath^={ROOT}/editors/vim", "cluster.herd",
             "-c", f"luafile {Path(__file__).with_suffix('.lua')}", "-c", "cquit"],
            cwd=self.directory, env=environment, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=600)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)


if __name__ == "__main__":
    main()
