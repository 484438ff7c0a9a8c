#!/usr/bin/env python3
"""Checks the style of the source files: line length, formatting by shfmt, guards in shell scripts, and quoted advice.

    tests/lint/style.py            Check all files that git tracks
    tests/lint/style.py PATH…      Check these files, and the tracked files in these directories

A guard is a statement such as `[[ -z $name ]] || action`. It is allowed only if the action leaves the function or the
loop. Exits with status 1 if errors were reported.
"""
import json
import os
import re
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
MAX_COLUMNS = 120
SHELL_SUFFIXES = {".sh", ".bash", ".bats"}
OTHER_SUFFIXES = {".py", ".cpp", ".h", ".cmake", ".jq", ".awk", ".pl"}
SHELL_SHEBANG = re.compile(rb"#!.*\b(ba)?sh\b")
GENERATED = re.compile(r"/(examples/[^/]+/generated|tests/golden/.+/expected|tests/[^/]+/corpus|tests/unit/data)/")

# The builtins that leave a function or a loop, and the project's functions that never return.
LEAVING = re.compile(r"(return|exit|continue|break|die|fail|abort|skip|refuse|reject|finish|give_up|usage_error)\b")
# The last statement of a function with such a name is its result, and therefore a condition.
PREDICATE = re.compile(r"(^|_)(is|are|has|have|can|needs)_")
ASSIGNMENT = re.compile(rb"\+\+|--|[^=!<>]=[^=]")
# Matches every script with a forbidden guard. Printing a syntax tree is slow, so the other scripts are not parsed.
POSSIBLE_GUARD = re.compile(
    rf"""(\]\] | \)\)) [\s\\]* \|\| (?!\s*{LEAVING.pattern})
       | (^ | [;&|{{()] | \b(then|else|do)) \s* !\s (?!((?!\|\|).|\\\n)* \|\| \s*{LEAVING.pattern})""",
    re.MULTILINE | re.VERBOSE,
)

# Messages that recommend a command between backticks.
HANDLES_HOST_NAMES = re.compile(r"/tools/(cli|deploy|import|secrets|ssh)/.*\.cpp$")
FORMAT_CALL = re.compile(r'fmt::format\(\s*((?:"(?:[^"\\\n]|\\.)*"\s*)+)')
COMMAND_WITH_FIELD = re.compile(r"(herdc|docker|git|ssh|--\w).*\{\d*\}")
UNQUOTED_IN_SHELL = re.compile(r'\\`(herdc|docker) [^`"$\n]*\$(?!\(quoted |word\b)')


def is_shell(path):
    if path.suffix:
        return path.suffix in SHELL_SUFFIXES
    with path.open("rb") as file:
        return bool(SHELL_SHEBANG.match(file.readline()))


def is_source(path):
    if GENERATED.search(path.resolve().as_posix()):
        return False
    return path.suffix in OTHER_SUFFIXES or path.name == "CMakeLists.txt" or is_shell(path)


def tracked_files(directory):
    names = subprocess.check_output(["git", "ls-files", "-z"], cwd=directory, text=True).split("\0")
    return [directory / name for name in names if (directory / name).is_file()]


def command(statement):
    return statement.get("Cmd") or {}


def operator(statement, source):
    """Returns `&&` or `||` if the statement is a list. Reads the source, because shfmt's operator codes vary."""
    if command(statement).get("Type") != "BinaryCmd":
        return None
    start = command(statement)["OpPos"]["Offset"]
    return {b"&&": "&&", b"||": "||"}.get(source[start : start + 2])


def last_operand(statement, source):
    return command(statement)["Y"] if operator(statement, source) else statement


def is_test(statement):
    return statement.get("Negated") or command(statement).get("Type") in ("TestClause", "ArithmCmd")


def is_arithmetic_assignment(statement, source):
    start, end = statement["Pos"]["Offset"], statement["End"]["Offset"]
    return command(statement).get("Type") == "ArithmCmd" and ASSIGNMENT.search(source, start, end)


def leaves(statement, source):
    """Returns whether the statement ends by leaving the function or the loop."""
    last = command(last_operand(statement, source))
    if last.get("Type") == "Block":
        return operator(last["Stmts"][-1], source) != "||" and leaves(last["Stmts"][-1], source)
    words = [word["Parts"][0].get("Value", "") for word in last.get("Args") or [] if "Parts" in word]
    if not words:
        return False
    return bool(LEAVING.fullmatch(words[0])) or (words[0] == "exec" and len(words) > 1)


def has_test_before_or(statement, source):
    if not operator(statement, source):
        return False
    left = command(statement)["X"]
    if operator(statement, source) == "||" and is_test(last_operand(left, source)):
        return True
    return has_test_before_or(left, source)


def is_forbidden_guard(statement, source):
    action = last_operand(statement, source)
    if is_test(action) and not is_arithmetic_assignment(action, source):
        return False
    return has_test_before_or(statement, source) and not leaves(action, source)


def find_guards(node, source, is_condition=False):
    """Yields the line numbers of the forbidden guards in a node of shfmt's syntax tree.

    `is_condition` is true if the exit status of the node decides an `if`, a loop or the result of a predicate.
    """
    if isinstance(node, list):
        for item in node:
            yield from find_guards(item, source, is_condition and item is node[-1])
    elif isinstance(node, dict):
        if operator(node, source):
            if not is_condition and is_forbidden_guard(node, source):
                yield node["Pos"]["Line"]
            yield from find_guards(command(node)["X"], source, True)
            yield from find_guards(command(node)["Y"], source, is_condition)
        elif node.get("Type") == "FuncDecl":
            yield from find_guards(node["Body"], source, bool(PREDICATE.search(node["Name"]["Value"])))
        else:
            for key, child in node.items():
                yield from find_guards(child, source, key == "Cond" or (is_condition and key in ("Cmd", "Stmts")))


def check_script(path, text):
    formatted = subprocess.run(["shfmt", "--diff", path], capture_output=True, text=True)
    if formatted.stderr:
        yield formatted.stderr.rstrip()
        return
    if formatted.stdout:
        yield f"{path}: the script is not formatted; run `shfmt --write {path}`\n{formatted.stdout.rstrip()}"
    if POSSIBLE_GUARD.search(text):
        source = path.read_bytes()
        tree = json.loads(subprocess.check_output(["shfmt", "--to-json", "--filename", path], input=source))
        for line in find_guards(tree, source):
            yield f"{path}:{line}: use `if`, because the action after `||` does not leave the function or the loop"


def check_advice(path, text):
    """Yields an error for each recommended command with a value that does not pass the shell writer."""
    if is_shell(path):
        if path.resolve().is_relative_to(ROOT / "runtime") and "installer" not in path.parts:
            for found in UNQUOTED_IN_SHELL.finditer(text):
                yield f"{path}:{text.count(chr(10), 0, found.start()) + 1}: pass the words of this command to `quoted`"
    elif HANDLES_HOST_NAMES.search(str(path.resolve())):
        for call in FORMAT_CALL.finditer(text):
            message = re.sub(r'"\s*"', "", call[1])
            if any(COMMAND_WITH_FIELD.match(part) for part in message.split("`")[1::2]):
                yield f"{path}:{text.count(chr(10), 0, call.start()) + 1}: use `artifact::advice`, which quotes values"


def check_file(path):
    """Returns the error messages for one source file."""
    text = path.read_text(encoding="utf-8")
    errors = [
        f"{path}:{number}: the line has {len(line)} columns, but the limit is {MAX_COLUMNS}"
        for number, line in enumerate(text.expandtabs().split("\n"), 1)
        if len(line) > MAX_COLUMNS
    ]
    if is_shell(path):
        errors += check_script(path, text)
    return errors + list(check_advice(path, text))


def main(arguments):
    files = []
    for path in map(Path, arguments or [os.path.relpath(ROOT)]):
        if not path.exists():
            sys.exit(f"{path}: no such file or directory")
        files += tracked_files(path) if path.is_dir() else [path]
    with ThreadPoolExecutor(os.cpu_count()) as pool:
        errors = [error for errors in pool.map(check_file, filter(is_source, files)) for error in errors]
    for error in errors:
        print(error)
    return 1 if errors else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
