"""Tests `herdc completion` and `herdc man` with real shells and a man page reader."""
import os
import pty
import re
import select
import subprocess
import time

from herdc import HERDC, Case, main

# Emulates readline: sets the two variables, calls the function, and reads COMPREPLY.
BASH = r"""
source "$1"; shift
compopt() { echo files; }
COMP_WORDS=("$@"); COMP_CWORD=$(($# - 1))
_herdc; printf '%s\n' "${COMPREPLY[@]}"
"""
EXPECTED = [  # typed input and expected completions
    ("herdc bu", {"build"}),
    ("herdc build --loc", {"--locked"}),
    ("herdc plan --format ", {"text", "json", "markdown"}),
    ("herdc completion ", {"bash", "zsh", "fish"}),
]


class Typist:
    """Runs zsh in a terminal."""

    def __init__(self, directory):
        self.child, self.terminal = pty.fork()
        if self.child == 0:
            os.environ.update(TERM="dumb", HOME=str(directory), ZDOTDIR=str(directory))
            os.execvp("zsh", ["zsh", "-f", "-i"])

    def type(self, text, until):
        os.write(self.terminal, text.encode())
        seen, end = "", time.monotonic() + 60
        while not re.search(until, seen) and time.monotonic() < end:
            if select.select([self.terminal], [], [], 0.2)[0]:
                seen += os.read(self.terminal, 65536).decode(errors="replace")
        return seen

    def leave(self):
        os.close(self.terminal)
        os.waitpid(self.child, 0)


class Completion(Case):
    def script(self, shell):
        result = self.herdc("completion", shell)
        self.assert_code(result, 0)
        return self.write("_herdc" if shell == "zsh" else f"herdc.{shell}", result.out)

    def test_bash(self):
        script = str(self.script("bash"))
        for typed, offered in [*EXPECTED, ("herdc build --color = al", {"always"}), ("herdc check clu", {"files"})]:
            words = [word for word in typed.split(" ")]
            out = subprocess.run(["bash", "-c", BASH, "bash", script, *words], capture_output=True,
                                 text=True, check=True)
            self.assertEqual(set(out.stdout.split()), offered, typed)
        subprocess.run(["shellcheck", "--shell=bash", script], check=True)

    def test_fish(self):
        script = self.script("fish")
        for typed, offered in EXPECTED:
            out = subprocess.run(["fish", "--no-config", "-c", f"source {script}; complete -C '{typed}'"],
                                 capture_output=True, text=True, check=True,
                                 env={**os.environ, "HOME": str(self.directory)})
            self.assertEqual({line.split("\t")[0] for line in out.stdout.splitlines()}, offered, typed)

    def test_zsh(self):
        self.script("zsh")
        zsh = Typist(self.directory)
        self.addCleanup(zsh.leave)
        zsh.type(f"fpath=({self.directory} $fpath); autoload -Uz compinit; compinit -u -D; print rea''dy\n", "ready")
        self.assertIn("herdc build", zsh.type("herdc bu\t", "herdc build"))
        self.assertIn("--locked", zsh.type("--loc\t", "--locked"))
        self.assertRegex(zsh.type("--color=alw\t", "always"), "always")

    def test_the_manual_page_is_one(self):
        page = self.write("herdc.1", self.herdc("man").out)
        lint = subprocess.run(["mandoc", "-T", "lint", "-W", "warning", page], capture_output=True, text=True)
        found = [line for line in lint.stdout.splitlines() if "missing date" not in line]  # omitted on purpose
        self.assertEqual(found, [])
        text = subprocess.run(["mandoc", "-T", "utf8", "-O", "width=200", page], capture_output=True, text=True).stdout
        text = re.sub(".\b", "", text)
        for command in subprocess.run([HERDC, "--help"], capture_output=True,
                                      text=True).stdout.split("Start a project:")[1].split("\n  "):
            name = command.split()
            if name and name[0].isalpha() and command[0] != " ":
                self.assertIn(f"herdc {name[0]}", text)


if __name__ == "__main__":
    main()
