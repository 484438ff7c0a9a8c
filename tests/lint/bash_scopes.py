"""Collects the functions, variables and commands of a Bash file from the syntax tree of shfmt, for modules.py.

It does not look into the strings of `eval` or `bash -c`. Operators are read from the source, because their codes in
the tree differ between the versions of shfmt.
"""
import contextlib
import enum
import functools
import hashlib
import json
import os
import pickle
import re
import subprocess
from dataclasses import dataclass, field
from pathlib import Path

# shfmt needs about ten seconds to print the trees of the runtime, so the Script of each text is kept in a file.
CACHE = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "herdc-tests/bash-scopes"

NAME = re.compile(r"[A-Za-z_]\w*")
LIST_OPERATOR = re.compile(rb"&&|\|\||\|")
REDIRECTION_OPERATOR = re.compile(rb"[<>]&-?|&>>?|<>|<+|>[>|]?")
ARITHMETIC_ASSIGNMENT = re.compile(rb"\+\+|--|([-+*/%&|^]|<<|>>)?=(?!=)")
WRITING_OPERATORS = {">", ">>", ">|", "&>", "&>>", "<>"}
USES_LAST_STATUS = re.compile(r"[^\n]*\$\?|(return|exit);?\Z")


class Status(enum.Enum):
    """What happens to the exit status of a command."""
    ERREXIT = enum.auto()  # only `set -e` looks at it
    TESTED = enum.auto()  # by `if`, a loop or `||`, and then handled in the function
    RETURNED = enum.auto()  # a failure becomes that of the function
    LOST = enum.auto()  # even with `set -e`, as on the left of an `&&` that nothing tests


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
    status: Status
    ignores_errexit: bool  # in a condition or a command substitution, or after `set +e`


@dataclass
class Scope:
    """A function, or the top level of a file."""
    name: str
    line: int
    declared: dict = field(default_factory=dict)  # the option letters of each variable; `r` stands for readonly
    reads: list = field(default_factory=list)  # the uses of variables that had not been declared here before
    writes: list = field(default_factory=list)
    calls: list = field(default_factory=list)
    redirections: list = field(default_factory=list)  # those that write, as calls of the operator with the target


@dataclass
class Script:
    top: Scope
    functions: list = field(default_factory=list)
    words: set = field(default_factory=set)  # every identifier outside the comments, which may name a function


@functools.cache
def version():
    """Returns what a Script depends on besides its text."""
    return subprocess.check_output(["shfmt", "--version"]) + Path(__file__).read_bytes()


def parse(text):
    """Returns the Script of a text. Raises SyntaxError with the message of shfmt if the text is not valid Bash."""
    source = text.encode()
    file = CACHE / hashlib.sha256(version() + source).hexdigest()
    with contextlib.suppress(OSError, EOFError, pickle.UnpicklingError):  # it may be missing or incomplete
        return pickle.loads(file.read_bytes())

    script = collect(source)
    with contextlib.suppress(OSError):
        CACHE.mkdir(parents=True, exist_ok=True)
        file.write_bytes(pickle.dumps(script))
    return script


def collect(source):
    result = subprocess.run(["shfmt", "--language-dialect=bash", "--to-json"], input=source, capture_output=True,
                            env={**os.environ, "GOGC": "off"})  # its garbage collector only costs time
    if result.returncode != 0:
        raise SyntaxError(result.stderr.decode().strip().removeprefix("<standard input>:"))
    collector = Collector(source)
    collector.statements(json.loads(result.stdout).get("Stmts", []), Status.ERREXIT)
    return collector.script


def line_of(node):
    return node["Pos"]["Line"]


class Collector:
    """Visits a syntax tree. Source for its nodes: the package mvdan.cc/sh/v3/syntax, whose JSON omits empty fields."""

    def __init__(self, source):
        self.source = source
        self.script = Script(Scope("", 1))
        self.scope = self.script.top
        self.ignores_errexit = False
        self.leaves_function = "return"  # a pattern for the builtins that do so

    def text(self, node):
        return self.source[node["Pos"]["Offset"]:node["End"]["Offset"]].decode()

    def operator(self, node, pattern):
        match = pattern.match(self.source, node["OpPos"]["Offset"])
        return match[0].decode() if match else ""

    # --- Variables ---

    def read(self, name, line, array=""):
        if name not in self.scope.declared and not set(self.scope.declared.get(array, "")) & set("An"):
            self.scope.reads.append(Use(name, line, array))

    def write(self, name, line):
        if name in self.scope.declared or not NAME.fullmatch(name):
            return
        if self.scope is self.script.top:
            self.scope.declared[name] = ""
        else:
            self.scope.writes.append(Use(name, line))

    # --- Commands ---

    def statements(self, nodes, status):
        """Visits a list of statements, whose exit status is that of the last one."""
        for node, following in zip(nodes, nodes[1:]):
            self.statement(node, Status.RETURNED if USES_LAST_STATUS.match(self.text(following)) else Status.ERREXIT)
        if nodes:
            self.statement(nodes[-1], status)

    def condition(self, nodes, status):
        """Visits statements in which Bash ignores `set -e`, so that it cannot see their exit status either."""
        outer, self.ignores_errexit = self.ignores_errexit, True
        self.statements(nodes, Status.LOST if status is Status.ERREXIT else status)
        self.ignores_errexit = outer

    def tested_by(self, handler):
        """Returns the Status of a test whose failure runs the node `handler`, which may pass it on to the caller."""
        passes_it_on = re.search(rf"\b({self.leaves_function})\b(?! 0)|\bstatus=", self.text(handler))
        return Status.RETURNED if passes_it_on else Status.TESTED

    def statement(self, node, status):
        if node.get("Negated"):
            self.condition([node | {"Negated": False}], status)
            return
        if node.get("Background"):
            status = Status.TESTED  # by `wait`
        if "Cmd" in node:
            self.command(node["Cmd"], status)
        for redirection in node.get("Redirs", []):
            self.redirection(redirection, status)

    def command(self, node, status):
        match node["Type"]:
            case "CallExpr":
                self.simple_command(node, status)
            case "DeclClause":
                self.declaration(node, status)
            case "BinaryCmd":
                self.list_or_pipeline(node, status)
            case "Block" | "Subshell":
                self.statements(node.get("Stmts", []), status)
            case "IfClause":
                while node:
                    self.condition(node.get("Cond", []), self.tested_by(node))
                    self.statements(node["Then"], status)
                    node = node.get("Else")
            case "CaseClause":
                self.expansions(node["Word"])
                for item in node.get("Items", []):
                    self.expansions(item["Patterns"])
                    self.statements(item.get("Stmts", []), status)
            case "WhileClause" | "ForClause":
                self.loop(node)
            case "ArithmCmd":
                self.arithmetic(node.get("X"))
            case "TestClause":
                self.expansions(node)
            case "FuncDecl":
                self.function(node)
            case other:
                raise SyntaxError(f"{line_of(node)}: the runtime does not use a {other}")

    def function(self, node):
        outer = self.scope, self.ignores_errexit
        self.scope, self.ignores_errexit = Scope(node["Name"]["Value"], line_of(node)), False
        self.script.functions.append(self.scope)
        self.leaves_function = "return|exit" if node["Body"]["Cmd"]["Type"] == "Subshell" else "return"
        self.statement(node["Body"], Status.RETURNED)
        self.scope, self.ignores_errexit = outer

    def list_or_pipeline(self, node, status):
        match self.operator(node, LIST_OPERATOR):
            case "||":
                self.condition([node["X"]], self.tested_by(node["Y"]))
            case "&&":
                self.condition([node["X"]], status)
            case "|":
                self.statement(node["X"], status)  # with `set -o pipefail`
        self.statement(node["Y"], status)

    def loop(self, node):
        header = node.get("Loop", {})
        if "Name" in header:
            self.write(header["Name"]["Value"], line_of(node))
            self.expansions(header.get("Items"))
        for part in ("Init", "Cond", "Post"):
            self.arithmetic(header.get(part))
        self.condition(node.get("Cond", []), Status.TESTED)
        self.statements(node["Do"], Status.ERREXIT)  # the next iteration replaces the status

    def add_call(self, name, line, arguments, status):
        self.scope.calls.append(Call(name, line, arguments, status, self.ignores_errexit))

    def simple_command(self, node, status):
        line, words = line_of(node), [self.text(word) for word in node.get("Args", [])]
        for assignment in node.get("Assigns", []):
            self.assignment(assignment, Status.LOST if words else status)
            if not words:  # before a command, it only sets the environment
                self.write(assignment["Name"]["Value"], line)
        if not words:
            return

        self.expansions(node["Args"])
        self.add_call(words[0], line, words[1:], status)
        if words[0] == "trap" and len(words) > 2:
            self.add_call(words[1].strip("'\"").partition(" ")[0], line, [], Status.TESTED)
        if words == ["set", "+e"]:
            self.ignores_errexit = True
        for name in assigned_by_builtin(words[0], words[1:]):
            self.write(name.strip("'\"").partition("[")[0], line)

    def assignment(self, node, status):
        if "Index" in node:
            self.arithmetic(node["Index"], node["Name"]["Value"])
        self.expansions([node.get("Value"), node.get("Array")], status)

    def declaration(self, node, status):
        builtin, words = node["Variant"]["Value"], []
        for argument in node.get("Args", []):
            self.assignment(argument, Status.LOST)
            words.append(self.text(argument.get("Name", argument)))
        self.add_call(builtin, line_of(node), words, status)

        letters = "".join(word[1:] for word in words if word.startswith("-")) + ("r" if builtin == "readonly" else "")
        if builtin == "declare" and set(letters) & set("fFp"):
            return  # it only prints
        is_global = builtin in ("readonly", "export") or "g" in letters
        for name in filter(NAME.fullmatch, words):
            if self.scope is not self.script.top and is_global:
                self.write(name, line_of(node))
            else:
                self.scope.declared[name] = letters

    def redirection(self, node, status):
        line, operator = line_of(node), self.operator(node, REDIRECTION_OPERATOR)
        if variable := re.fullmatch(r"\{(\w+)\}", node.get("N", {}).get("Value", "")):
            (self.read if operator.endswith("&-") else self.write)(variable[1], line)
        self.expansions([node["Word"], node.get("Hdoc")])
        if operator in WRITING_OPERATORS:
            self.scope.redirections.append(
                Call(operator, line, [self.text(node["Word"])], status, self.ignores_errexit))

    # --- Words ---

    def expansions(self, node, status=Status.LOST):
        """Visits all words below a node or a list. `status` is that of their command substitutions."""
        if isinstance(node, list):
            for item in node:
                self.expansions(item, status)
        elif isinstance(node, dict) and "Col" not in node:  # which would be a position
            match node.get("Type"):
                case "Lit" | "SglQuoted":
                    self.script.words.update(NAME.findall(node.get("Value", "")))
                case "ParamExp":
                    self.parameter(node)
                case "ArithmExp":
                    self.arithmetic(node.get("X"))
                case "CmdSubst":
                    self.substitution(node, status)
                case "ProcSubst":
                    self.substitution(node, Status.LOST)
                case _:
                    self.expansions(list(node.values()), status)

    def substitution(self, node, status):
        """Visits commands that run without `set -e`, although it may apply to the status of the last one."""
        outer, self.ignores_errexit = self.ignores_errexit, True
        self.statements(node.get("Stmts", []), Status.TESTED if status is Status.ERREXIT and not outer else status)
        self.ignores_errexit = outer

    def parameter(self, node):
        name = node["Param"]["Value"]
        if NAME.fullmatch(name):
            self.read(name, line_of(node))
            if re.match(r"\$\{\w+(\[[^]]*\])?:?=", self.text(node)):
                self.write(name, line_of(node))
        self.arithmetic(node.get("Index"), name)
        for bound in node.get("Slice", {}).values():
            self.arithmetic(bound)
        self.expansions([node.get("Exp"), node.get("Repl")])

    def arithmetic(self, node, array=""):
        """Visits an expression, or None. If it is a subscript, `array` is that array."""
        if not node:
            return
        if node["Type"] == "Word":
            if NAME.fullmatch(name := self.text(node)):
                self.read(name, line_of(node), array)
            else:
                self.expansions(node["Parts"])
            return
        if "OpPos" in node and not array and self.operator(node, ARITHMETIC_ASSIGNMENT):
            self.write(self.text(node["X"]).partition("[")[0], line_of(node))
        self.arithmetic(node.get("X"), array)
        self.arithmetic(node.get("Y"), array)


def assigned_by_builtin(command, words):
    """Returns the variables that a builtin such as `read` sets."""
    if command == "printf":
        return words[1:2] if words[:1] == ["-v"] else []
    if command not in ("read", "mapfile", "unset") or (command == "unset" and "-f" in words):
        return []
    takes_value = {"read": r"-\w*[dinNptu]", "mapfile": r"-\w*[dnOsuCc]", "unset": r"(?!)"}[command]
    return [word for before, word in zip(["", *words], words) if not re.fullmatch(takes_value, before)]
