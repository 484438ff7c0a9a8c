"""Checks that the syntax files in editors/ use the compiler's keywords and that Vim highlights a file correctly."""
import json
import os
import re
import shutil
import subprocess
import sys
import unittest

from herdc import HERDC, ROOT, Case, main

SAMPLE = r'''# a comment with "quotes"
service web-app from std.shop.web {
  image = tools # behind
  memory = 2GiB
  env { WHO = "a \"b\" \(join(f(host.name), ",")) end" }
}
image tools { steps = [{ run = "true" }] }
'''

# The n-th occurrence of `word` in a line, and its highlight group.
GROUPS = [(1, "comment", "Comment"), (1, "quotes", "Comment"), (2, "service", "Kind"), (2, "web-app", "Name"),
          (2, "from", "Keyword"), (2, "std", "Root"), (3, "image", "Field"), (3, "tools", "Name"),
          (3, "behind", "Comment"), (4, "2GiB", "Number"), (5, "env", "Field"), (5, "a ", "Text"), (5, '\\"', "Escape"),
          (5, "join", "Function"), (5, "host", "Root"), (5, "end", "Text"), (7, "image", "Kind"), (7, "run", "Field"),
          (7, "true", "Text")]


class Words(Case):
    def test_current(self):
        update = os.environ.get("HERDC_UPDATE") == "1"
        words = [sys.executable, str(ROOT / "editors/words.py"), HERDC, *([] if update else ["--check"])]
        done = subprocess.run(words, capture_output=True, text=True)
        self.assertEqual((done.returncode, done.stdout, done.stderr), (0, "", ""))

    def test_reference(self):
        reference = json.loads(self.herdc("reference", "--format=json").out)
        self.assertEqual(reference["kinds"]["service"]["fields"]["stop_timeout"]["default"], "30s")
        self.assertIn("port", reference["records"])
        for group, word in (("keywords", "remove"), ("functions", "join"), ("types", "cidr"), ("units", "GiB")):
            self.assertIn(word, reference[group])

    def test_vscode(self):
        """The files are valid JSON, and all referenced files and included patterns exist."""
        folder = ROOT / "editors/vscode"
        package = json.loads((folder / "package.json").read_text())["contributes"]
        json.loads((folder / package["languages"][0]["configuration"]).read_text())
        text = (folder / package["grammars"][0]["path"]).read_text()
        self.assertEqual(set(re.findall(r'"include": "#([\w-]+)"', text)), set(json.loads(text)["repository"]))


class Pygments(Case):
    def test_tokens(self):
        sys.path.append(str(ROOT / "editors/pygments"))
        from herd_lexer import HerdLexer

        found = {(text, str(token)) for token, text in HerdLexer().get_tokens(SAMPLE)}
        self.assertLessEqual({("service", "Token.Keyword.Declaration"), ("memory", "Token.Name.Attribute"),
                              ("2GiB", "Token.Literal.Number"),
                              ("join", "Token.Name.Function"), (" end", "Token.Literal.String"),
                              ("# behind", "Token.Comment.Single")}, found)
        for path in [*ROOT.glob("examples/*/*.herd"), *ROOT.glob("stdlib/*/*.herd")]:
            tokens = list(HerdLexer().get_tokens(path.read_text()))
            self.assertNotIn("Token.Error", {str(token) for token, _ in tokens}, path)
            self.assertEqual(str(tokens[-1][0]), "Token.Text.Whitespace", path)  # all strings are closed


@unittest.skipUnless(shutil.which("vim"), "vim is not installed")
class Vim(Case):
    def vim(self, *commands):
        (self.directory / "bin").mkdir()
        (self.directory / "bin/herdc").symlink_to(HERDC)
        self.write("a.herd", SAMPLE)
        self.write("script.vim", "\n".join((
            "set nocompatible", f"set runtimepath^={ROOT}/editors/vim", "filetype plugin on", "syntax on",
            "edit a.herd", *commands, "qall!")))
        path = f"{self.directory}/bin:{os.environ['PATH']}"
        subprocess.run(["vim", "-es", "-u", "script.vim"], cwd=self.directory, stdin=subprocess.DEVNULL, timeout=60,
                       env={**os.environ, "PATH": path, "HOME": str(self.directory)})

    def test_groups(self):
        lines = SAMPLE.splitlines()
        asked = [f"[{line}, {lines[line - 1].index(word) + 1}]" for line, word, _ in GROUPS]
        self.vim(f"let found = map([{', '.join(asked)}], 'synIDattr(synID(v:val[0], v:val[1], 1), \"name\")')",
                 "call writefile(found, 'found')")
        found = (self.directory / "found").read_text().split("\n")
        self.assertEqual([(line, word, f"herd{group}") for line, word, group in GROUPS],
                         [(line, word, name) for (line, word, _), name in zip(GROUPS, found)])

    def test_gq_formats_and_leaves_alone_what_it_cannot_read(self):
        self.vim("normal! gggqG", "write! whole.herd", "edit! a.herd", "normal! 2Ggqq", "write! part.herd")
        self.assertIn("  image  = tools # behind\n  memory = 2GiB\n", (self.directory / "whole.herd").read_text())
        self.assertEqual((self.directory / "part.herd").read_text(), SAMPLE)

    def test_make_finds_places(self):
        self.write("cluster.herd", "let a =\n")
        self.vim("silent make!", "call writefile(map(getqflist(), 'v:val.lnum . v:val.type . v:val.text'), 'found')")
        self.assertIn("1e[HERD1050]: ", (self.directory / "found").read_text())


main()
