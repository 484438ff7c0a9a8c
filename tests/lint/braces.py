#!/usr/bin/env python3
"""Checks that the bodies of `if`, `else`, `for`, `while` and `do` have braces, unless the statement fits on one line.

  tests/lint/braces.py FILE…          Print each body that lacks braces, and exit with status 1 if there is one
  tests/lint/braces.py --fix [FILE…]  Add the braces and run clang-format; the default is every modified C++ file

If one branch of an `if` has braces, all of them need braces. The option InsertBraces of clang-format is no substitute,
because it also expands `if (done) return;` to three lines.
"""
import re
import subprocess
import sys
from pathlib import Path

CLANG_FORMAT = "clang-format-19"

# Only group 1 is a token. Everything else is skipped, so that brackets and keywords in it do not count.
TOKEN = re.compile(r"""
    //.* | /\*[\s\S]*?\*/                    # comments
  | \#(?:\\\n|.)*                            # preprocessor lines
  | ( (?:u8|[uUL])?R"(?P<tag>[^(]*)\([\s\S]*?\)(?P=tag)"
    | "(?:\\.|[^"\\])*" | '(?:\\.|[^'\\])*'
    | \d[\w']* | \w+                         # a number may contain apostrophes
    | \S )
""", re.VERBOSE)
TRAILING_COMMENT = re.compile(r" *//.*")


class Source:
    """Finds the statements of a C++ file. A position is an index into `words`; a range excludes its end."""

    def __init__(self, text):
        self.text = text
        self.tokens = [token for token in TOKEN.finditer(text) if token[1]]
        self.words = [token[1] for token in self.tokens] + [""]

    def after_brackets(self, at):
        """Returns the position after the bracket that closes the one at `at`, or after any other single token."""
        depth = 0
        while True:
            depth += (self.words[at] in ("(", "[", "{")) - (self.words[at] in (")", "]", "}"))
            at += 1
            if depth == 0:
                return at

    def after_statement(self, at):
        word = self.words[at]
        if word in ("if", "for", "while", "switch"):
            return self.bodies(at)[-1][1]
        if word == "try":
            at = self.after_brackets(at + 1)
            while self.words[at] == "catch":
                at = self.bodies(at)[-1][1]
            return at
        if word.isupper() and self.words[at + 1] == "(" and self.words[self.after_brackets(at + 1)] == "{":
            return self.bodies(at)[-1][1]  # a macro with a block, such as SECTION of Catch2
        if word == "{":
            return self.after_brackets(at)
        if word == "do":
            at = self.bodies(at)[-1][1]
        while self.words[at] != ";":
            at = self.after_brackets(at)
        return at + 1

    def bodies(self, at):
        """Returns the range of each body of the statement at `at`. An `else if` continues the statement."""
        keyword = self.words[at]
        if keyword in ("do", "else"):
            start = at + 1
        else:
            start = self.after_brackets(self.words.index("(", at))
        end = self.after_statement(start)
        if keyword != "if" or self.words[end] != "else":
            return [(start, end)]
        return [(start, end), *self.bodies(end + 1 if self.words[end + 1] == "if" else end)]

    def bodies_without_braces(self):
        """Yields the offsets in the text at which a body needs `{` and `}`."""
        for at, word in enumerate(self.words):
            if word not in ("if", "for", "while", "do") or (word == "if" and self.words[at - 1] == "else"):
                continue
            bodies = self.bodies(at)
            # A lone semicolon is an empty body, or the end of a `do` loop.
            bare = [(start, end) for start, end in bodies if self.words[start] not in ("{", ";")]
            statement = self.text[self.tokens[at].start():self.tokens[bodies[-1][1] - 1].end()]
            if "\n" in statement or len(bare) < len(bodies):
                for start, end in bare:
                    yield self.tokens[start - 1].end(), self.tokens[end - 1].end()


def with_braces(text):
    r"""Returns `text` with the missing braces, which clang-format still has to indent.

    >>> with_braces('if (a) return "if (b)\\n";')
    'if (a) return "if (b)\\n";'
    >>> with_braces("for (a : b)\n  if (a) f();  // why\ng();")
    'for (a : b) {\n  if (a) f();  // why\n}\ng();'
    >>> with_braces("if (a) { f(); } else if (b) g(); else h();")
    'if (a) { f(); } else if (b) { g();\n} else { h();\n}'
    >>> with_braces("while (a)\n  if (b)\n    f([] { g(); });")
    'while (a) {\n  if (b) {\n    f([] { g(); });\n}\n}'
    >>> with_braces("do {\n  f();\n} while (a &&\n  b);")
    'do {\n  f();\n} while (a &&\n  b);'
    """
    insertions = []
    for start, end in Source(text).bodies_without_braces():
        comment = TRAILING_COMMENT.match(text, end)
        insertions += [(start, " {"), (comment.end() if comment else end, "\n}")]
    for offset, brace in sorted(insertions, reverse=True):
        text = text[:offset] + brace + text[offset:]
    return text


def fix(path):
    # Formatting can wrap a statement, which then needs braces too.
    while True:
        subprocess.run([CLANG_FORMAT, "-i", path], check=True)
        text = path.read_text(encoding="utf-8")
        fixed = with_braces(text)
        if fixed == text:
            return
        path.write_text(fixed, encoding="utf-8")


def problems(path):
    text = path.read_text(encoding="utf-8")
    for start, _ in Source(text).bodies_without_braces():
        line = text.count("\n", 0, start) + 1
        yield f"{path}:{line}: this body needs braces; run `tests/lint/braces.py --fix {path}`"


def modified_sources():
    """Returns the C++ files below the working directory that are new or differ from HEAD."""
    names = []
    for command in ("diff --name-only --relative --diff-filter=d HEAD", "ls-files --others --exclude-standard"):
        names += subprocess.check_output(["git", *command.split(), "--", "*.h", "*.cpp"], text=True).splitlines()
    return names


def main(arguments):
    if arguments[:1] == ["--fix"]:
        for name in arguments[1:] or modified_sources():
            fix(Path(name))
        return 0
    if not arguments or arguments[0].startswith("-"):
        sys.exit(__doc__)
    found = [problem for name in arguments for problem in problems(Path(name))]
    for problem in found:
        print(problem)
    return 1 if found else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
