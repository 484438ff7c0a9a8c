"""Finds the functions and the variables that a Bash file defines and uses, for modules.py.

It understands the Bash that the runtime is written in, which excludes backquotes, `let` and the keyword `function`.
It does not look into the strings of `eval` or `bash -c`.
"""
import functools
import re
from dataclasses import dataclass, field

NAME = r"[A-Za-z_]\w*"
KEYWORDS = r"(if|then|elif|else|fi|while|until|do|done|time|!)(?=[\s;)&|<>]|\Z)"
DECLARATIONS = {"local", "declare", "readonly", "export"}
END_OF_WORD = " \t\n;&|()<>"
REDIRECTION = rf"(?:\d+|\{{(?P<variable>{NAME})\}})?(?P<operator><<<|<<-?|&>>?|[<>]&-?|>>|<>|>\||[<>](?!\())"

compiled = functools.cache(re.compile)  # faster than the cache of `re`


@dataclass
class Use:
    name: str
    line: int
    array: str = ""  # for a bare word in a subscript, which is a variable only if this array is not associative


@dataclass
class Call:
    name: str
    line: int
    arguments: list  # as they are written


@dataclass
class Scope:
    """A function, or the top level of a file."""
    name: str
    line: int
    declared: dict = field(default_factory=dict)  # the option letters of each variable; `r` stands for readonly
    reads: list = field(default_factory=list)  # the uses of variables that had not been declared here before
    writes: list = field(default_factory=list)
    calls: list = field(default_factory=list)


class Script:
    """Scans a text. Raises SyntaxError if that fails."""

    def __init__(self, text):
        self.top = Scope("", 1)
        self.functions = []
        self.words = set()  # every identifier outside the comments, which may be a function that is passed by name

        self.text, self.position, self.scope = text, 0, self.top
        self.here_documents = []  # the delimiters of those that start after the next line break
        self.commands(r"\Z")

    # --- The text ---

    def line(self):
        return self.text.count("\n", 0, self.position) + 1

    def peek(self, pattern):
        return compiled(pattern).match(self.text, self.position)

    def take(self, pattern):
        match = self.peek(pattern)
        if match:
            self.position = match.end()
        return match

    def expect(self, pattern):
        match = self.take(pattern)
        if not match:
            raise SyntaxError(f"{self.line()}: cannot scan {self.text[self.position:self.position + 20]!r}")
        return match

    def skip_blanks(self):
        self.take(r"([ \t]|\\\n)*(#.*)?")

    def skip_lines(self):
        self.skip_blanks()
        while self.take(r"\n"):
            while self.here_documents:
                self.here_document(self.here_documents.pop(0))
            self.skip_blanks()

    # --- Variables ---

    def read(self, name, array=""):
        if name not in self.scope.declared and not set(self.scope.declared.get(array, "")) & set("An"):
            self.scope.reads.append(Use(name, self.line(), array))

    def write(self, name):
        if name in self.scope.declared or not re.fullmatch(NAME, name):
            return
        if self.scope is self.top:
            self.top.declared[name] = ""
        else:
            self.scope.writes.append(Use(name, self.line()))

    # --- Commands ---

    def commands(self, end):
        """Scans commands up to and including the pattern `end`, and returns the match."""
        while True:
            self.skip_lines()
            if match := self.take(end):
                return match
            if not self.take(rf"&&|\|\||[;|]|&(?!>)|{KEYWORDS}"):
                self.command()

    def command(self):
        if match := self.take(r"([\w-]+)\(\) *"):
            outer, self.scope = self.scope, Scope(match[1], self.line())
            self.functions.append(self.scope)
            self.command()
            self.scope = outer
        elif self.take(r"(for +)?\(\("):
            self.arithmetic(r"\)\)")
        elif self.take(r"\("):
            self.commands(r"\)")
        elif self.take(r"\{(?=\s)"):
            self.commands(r"\}")
        elif self.take(r"\[\[(?=\s)"):
            self.words_until(r"\]\]", " \t\n")
        elif match := self.take(rf"for +({NAME})( +in\b)?"):
            self.write(match[1])
            self.arguments()
        elif self.take(r"case +"):
            self.case()
        else:
            self.simple_command()

    def case(self):
        self.word()
        self.expect(r" +in\b")
        self.skip_lines()
        while not self.take(r"esac\b"):
            self.words_until(r"\)", " \t\n)")
            self.commands(r";;&?|;&|(?=esac\b)")
            self.skip_lines()

    def simple_command(self):
        start, line, assigned = self.position, self.line(), []
        while self.peek(rf"{NAME}(\[.*\])?\+?="):
            assigned.append(self.assignment())
            self.skip_blanks()
        words = self.arguments()
        if self.position == start:
            self.expect(r"(?!)")

        if not words:
            for name in assigned:  # before a command, they would only be its environment
                self.write(name)
            return
        self.scope.calls.append(Call(words[0], line, words[1:]))
        if words[0] in DECLARATIONS:
            self.declare(words[0], words[1:])
        elif words[0] == "trap" and len(words) > 2:
            self.scope.calls.append(Call(words[1].strip("'\"").partition(" ")[0], line, []))
        for name in assigned_by_builtin(words[0], words[1:]):
            self.write(name.strip("'\"").partition("[")[0])

    def arguments(self):
        """Scans words and redirections up to the end of a command, and returns the words."""
        words = []
        while True:
            self.skip_blanks()
            if match := self.take(REDIRECTION):
                self.redirection(match["variable"], match["operator"])
            elif self.peek(r"[\n;&|)]|\Z"):
                return words
            elif words and words[0] in DECLARATIONS and self.peek(rf"{NAME}\+?="):
                words.append(self.assignment())
            else:
                words.append(self.word())

    def redirection(self, variable, operator):
        if variable and operator.endswith("&-"):
            self.read(variable)
        elif variable:
            self.write(variable)
        if not operator.endswith("&-"):
            self.skip_blanks()
            target = self.word()
            if operator in ("<<", "<<-"):
                self.here_documents.append(target)

    def here_document(self, delimiter):
        bare = delimiter.strip("'\"\\")
        while not self.take(rf"\t*{re.escape(bare)}(\n|\Z)"):
            if bare == delimiter:
                self.quoted(r"\n")
            else:
                self.expect(r".*\n")

    def assignment(self):
        """Scans NAME=VALUE or one of its variants, and returns the name."""
        name = self.expect(NAME)[0]
        self.subscript(name)
        self.expect(r"\+?=")
        if self.take(r"\("):
            self.words_until(r"\)", END_OF_WORD)
        elif not self.peek(r"[\s;&|)]|\Z"):
            self.word()
        return name

    def declare(self, builtin, words):
        letters = "".join(word[1:] for word in words if word.startswith("-")) + ("r" if builtin == "readonly" else "")
        if builtin == "declare" and set(letters) & set("fFp"):
            return  # it only prints
        is_global = builtin in ("readonly", "export") or "g" in letters
        for name in filter(re.compile(NAME).fullmatch, words):
            if self.scope is not self.top and is_global:
                self.write(name)
            else:
                self.scope.declared[name] = letters

    # --- Words ---

    def words_until(self, end, delimiters):
        self.skip_lines()
        while not self.take(end):
            self.word(delimiters)
            self.skip_lines()

    def word(self, delimiters=END_OF_WORD):
        """Scans a word, and returns it as it is written."""
        start = self.position
        while True:
            if delimiters == END_OF_WORD and self.take(r"[<>]\("):
                self.commands(r"\)")
            elif self.position > start and self.peek(rf"[{re.escape(delimiters)}]|\Z"):
                return self.text[start:self.position]
            elif not self.quote_or_expansion() and not self.take(r"[@?*+!]\([^()$]*\)"):
                self.words.add(self.expect(rf"\w+|[^{re.escape(delimiters)}]")[0])

    def quote_or_expansion(self):
        if match := self.take(r"'[^']*'|\$'(\\[\s\S]|[^'\\])*'"):
            self.words.update(re.findall(NAME, match[0]))
        elif self.take(r'"'):
            self.quoted(r'"')
        else:
            return self.expansion()
        return True

    def quoted(self, end):
        while not self.take(end):
            if not self.expansion():
                self.words.add(self.expect(r"\w+|[\s\S]")[0])

    def expansion(self):
        """Scans what starts with a backslash or a dollar sign, and returns whether there was anything."""
        if not self.peek(r"[\\$]"):
            return False
        if self.take(r"\$\(\("):
            self.arithmetic(r"\)\)")
        elif self.take(r"\$\("):
            self.commands(r"\)")
        elif self.take(r"\$\{"):
            self.parameter()
        elif match := self.take(rf"\$({NAME})"):
            self.read(match[1])
        else:
            self.take(r"\\[\s\S]|\$[$#]?")
        return True

    def parameter(self):
        """Scans the rest of ${...}."""
        name = self.expect(rf"[#!]?({NAME})|[#!]?(\d+|[-@*#?$!])")[1]
        if name:
            self.read(name)
            self.subscript(name)
            if self.peek(r":?="):
                self.write(name)
        if self.take(r":(?![-=?+])"):
            self.arithmetic(r"\}")
            return
        while not self.take(r"\}"):
            if not self.quote_or_expansion():
                self.expect(r"[\s\S]")

    def subscript(self, array):
        if self.take(r"\["):
            self.arithmetic(r"\]", array)

    def arithmetic(self, end, array=""):
        """Scans an expression up to and including the pattern `end`. If it is a subscript, `array` is that array."""
        while not self.take(end):
            if self.take(r"\("):
                self.arithmetic(r"\)", array)
            elif match := self.take(rf"(\+\+|--)?({NAME})"):
                self.subscript(match[2])
                if not array and (match[1] or self.peek(r" *(\+\+|--|([-+*/%&|^]|<<|>>)?=(?!=))")):
                    self.write(match[2])
                self.read(match[2], array)
            elif not self.quote_or_expansion():
                self.expect(r"\d[\w#]*|[\s\S]")


def assigned_by_builtin(command, words):
    """Returns the variables that a builtin such as `read` sets."""
    if command == "printf":
        return words[1:2] if words[:1] == ["-v"] else []
    if command not in ("read", "mapfile", "unset") or (command == "unset" and "-f" in words):
        return []
    takes_value = {"read": r"-\w*[dinNptu]", "mapfile": r"-\w*[dnOsuCc]", "unset": r"(?!)"}[command]
    return [word for before, word in zip(["", *words], words) if not re.fullmatch(takes_value, before)]
