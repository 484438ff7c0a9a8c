"""Tests the commands that must work on macOS, with the POSIX fallbacks forced.

`HERDC_POSIX=1 tests/run.sh` runs all tests so.
"""
import os
import re
import shutil
import subprocess
import unittest

from herdc import Case, main


class Portability(Case):
    @unittest.skipUnless(shutil.which("strace"), "strace is not installed")
    def test_no_shell_and_no_call_of_linux(self):
        self.cluster()
        self.assert_code(self.herdc("build"), 0)
        for words in ["init"], ["add", "."], ["-c", "user.name=t", "-c", "user.email=t@example.com", "commit",
                                              "--message=first"]:
            subprocess.run(["git", *words], cwd=self.directory, check=True, capture_output=True)
        self.write("cluster.herd", (self.directory / "cluster.herd").read_text().replace("64MiB", "65MiB"))
        trace = 'strace -f -o calls -e trace=execve,openat2,statx,syncfs,renameat2,memfd_create "$@"'
        for command in "check", "fmt", "plan", "build":
            with self.subTest(command=command):
                self.assert_code(self.herdc(command, shell=trace, HERDC_POSIX="1"), 0)
                calls = re.findall(r"^\d+ +(\w+\(.*)", (self.directory / "calls").read_text(), re.MULTILINE)
                # `env` sets the environment of git. The program that it starts is in the trace too.
                self.assertEqual([call for call in calls[1:] if not re.search(r'\["(git|env)"', call)], [])
        self.assertIn("--memory=65m", (self.directory / "generated/demo/core/web.sh").read_text())
        self.assert_code(self.herdc("build", "--check"), 0)

    def test_an_old_bash_is_refused(self):
        """The stand-in answers the question for its version as the Bash 3.2 of macOS would."""
        self.cluster()
        self.write("bin/bash", '#!/bin/sh\nexec dash -c "$(echo "$2" | sed \'s/BASH_VERSINFO.0./3/; '
                               's/^((.*))$/exit $((!&))/\')"\n').chmod(0o755)
        result = self.herdc("up", HERDC_POSIX="1", PATH=f"{self.directory}/bin:{os.environ['PATH']}",
                            XDG_STATE_HOME=str(self.directory))
        self.assert_code(result, 2)
        self.assertIn("needs Bash 5 or later", result.err)


if __name__ == "__main__":
    main()
