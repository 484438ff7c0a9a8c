#!/usr/bin/env python3
"""Checks that the Bash modules in runtime/ follow the conventions of
docs/contributing/runtime_code.md: explicit imports without cycles, one owner for each name among the folders of a
script, no use of a caller's locals, no unchecked output of a container, and no unchecked change of a file.

  modules.py [ROOT]           prints each violation; exits with status 1 if there are any
  modules.py --try ROOT       injects errors into the modules, one at a time, and fails if one is not detected
"""
import functools
import gc
import graphlib
import os
import re
import sys
from collections import defaultdict
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import bash_scopes
from bash_scopes import Status

ENTRY = "import"  # import.sh, which every module may use

# A command with an underscore in its name is taken for a function of the runtime, unless it is one of these.
PROGRAMS = {"lsb_release"}

# The commands of Docker whose output a container controls. An array could be any of them.
CONTAINER_COMMANDS = r'attach|cp|diff|exec|export|logs|run|top|"\$\{\w+\[@\]\}"'

# These functions stream such output to the user, and the runtime does not read it.
UNREAD_OUTPUT = {("service/exec", "execute"), ("nomad/nodes", "engine_exec"), ("job/run", "conclude_run")}

# The commands whose exit status must be checked, like that of a redirection. `rename_entry` is `mv` in Perl.
# `rm` is not among them, because its failure loses no file.
FILE_COMMANDS = {"chmod", "chown", "cp", "dd", "install", "ln", "mkdir", "mv", "rename_entry", "sync", "tee", "touch",
                 "truncate"}
NOT_A_FILE = r"/dev/(null|std\w+|tty)|>\(.*"


class Module:
    def __init__(self, name, path, text):
        self.name, self.path, self.folder = name, path, name.rpartition("/")[0]
        self.linked_file = name.partition("/")[0]  # a subfolder is linked into the file of its parent
        try:
            script = bash_scopes.parse(text)
        except SyntaxError as error:
            sys.exit(f"{path}:{error}")
        self.top, self.words = script.top, script.words
        self.functions = {function.name: function for function in script.functions}
        self.scopes = [script.top, *script.functions]
        self.globals = {name: letters for name, letters in script.top.declared.items() if not is_environment(name)}

        # An indented `import` is conditional. It loads what a generated script is going to need.
        lines = text.splitlines()
        calls = [call for scope in self.scopes for call in scope.calls if call.name == "import"]
        self.all_imports = [name for call in calls for name in call.arguments]
        self.imports = [name for call in calls if lines[call.line - 1].startswith("import") for name in call.arguments]


def is_environment(name):
    """Upper-case variables, such as REPLY, belong to Bash or to the environment, and `_` receives what is not used."""
    return name == name.upper()


def library_scripts(root):
    """Returns the Bash library. The playbook and the installer do not import it."""
    folders = [folder for folder in (root / "runtime").iterdir() if folder.name not in ("playbook", "installer")]
    return [path for folder in folders for path in folder.rglob("*.sh")]


def read_modules(root):
    runtime = root / "runtime"
    paths = {str(path.relative_to(runtime).with_suffix("")): path for path in library_scripts(root)}
    paths[ENTRY] = runtime / "import.sh"
    texts = {name: path.read_text(encoding="utf-8") for name, path in sorted(paths.items())}
    names = [name for name, text in texts.items() if not text.startswith("#!")]
    with ThreadPoolExecutor(os.cpu_count()) as pool:
        modules = pool.map(lambda name: Module(name, paths[name].relative_to(root), texts[name]), names)
        return {module.name: module for module in modules}


def reachable(start, successors):
    found, pending = {start}, [start]
    while pending:
        new = set(successors(pending.pop())) - found
        found |= new
        pending += new
    return found


class Runtime:
    """The modules, and what their names refer to."""

    def __init__(self, modules):
        self.modules = modules

        # An import sources the whole linked file of a module, and those from which any of its modules imports.
        needs = defaultdict(set)
        for module in modules.values():
            needs[module.linked_file] |= {name.partition("/")[0] for name in module.all_imports}
        self.companions = defaultdict(set)  # for each module, those that can be loaded in the same process
        for linked_file in list(needs):
            files = reachable(linked_file, needs.__getitem__) | {ENTRY}
            loaded = {module for module in modules.values() if module.linked_file in files}
            for member in loaded:
                self.companions[member] |= loaded

        self.owners = {"function": defaultdict(list), "global": defaultdict(list)}
        for module in modules.values():
            for name in module.functions:
                self.owners["function"][name].append(module)
            for name in module.globals:
                self.owners["global"][name].append(module)

        self.owner = functools.cache(self.owner)
        self.callees = functools.cache(self.callees)
        self.free_variables = functools.cache(self.free_variables)

    def owner(self, kind, name, user):
        """Returns the module that defines a "function" or a "global", from the viewpoint of `user`, or None."""
        candidates = [module for module in self.owners[kind].get(name, [])
                      if module in self.companions[user] or module.folder in ("common", "docker", "host")]
        return min(candidates, default=None, key=lambda module: (
            module is not user, module.name not in user.all_imports, module not in self.companions[user]))

    def function(self, name, user):
        owner = self.owner("function", name, user)
        return owner and owner.functions[name]

    def runs_arguments(self, name, user):
        """Tests whether a function runs a command that it receives, itself or by passing all its arguments on."""
        owner = self.owner("function", name, user)
        return owner and any(
            re.fullmatch(r'"\$(\w+|@|\{@:\d\})"', call.name)
            or ('"$@"' in call.arguments and call.name != name and self.runs_arguments(call.name, owner))
            for call in owner.functions[name].calls)

    def passed_functions(self, call, module):
        """Returns the names of the functions that a call passes to another to be run."""
        passed = [word for word in call.arguments if self.function(word, module)]
        return passed if passed and self.runs_arguments(call.name, module) else []

    def called(self, scope, module):
        """Yields the name and the line of each command, and of each function that is passed to another to be run."""
        for call in scope.calls:
            yield from ((name, call.line) for name in [call.name, *self.passed_functions(call, module)])

    def read(self, scope, module):
        """Yields the name and the line of each variable that a scope reads without having declared it."""
        for use in scope.reads:
            owner = self.owner("global", use.array, module)
            is_key = owner and "A" in owner.globals[use.array]
            if not is_key and not is_environment(use.name):
                yield use.name, use.line
        for call in scope.calls:
            for word in self.passed_by_name(call, module):
                if word not in scope.declared and self.owner("global", word, module):
                    yield word, call.line

    def passed_by_name(self, call, module):
        """Returns the arguments of a call that may become the target of a `local -n`."""
        function = self.function(call.name, module)
        has_reference = function and any("n" in letters for letters in function.declared.values())
        return call.arguments if has_reference else []

    # In these two, a function is a pair of its module and its name.

    def callees(self, function):
        module, name = function
        names = {called for called, _ in self.called(module.functions[name], module)}
        return {(owner, called) for called in names if (owner := self.owner("function", called, module))}

    def free_variables(self, function):
        module, name = function
        scope = module.functions[name]
        return {variable for variable, _ in self.read(scope, module)} | {use.name for use in scope.writes}


def graph_problems(runtime):
    modules, folders = {}, defaultdict(set)
    for module in runtime.modules.values():
        for name in module.all_imports:
            if name not in runtime.modules:
                yield f"{module.path}: imports {name}, which is not a module"
        modules[module.name] = module.imports
        folders[module.folder] |= {name.rpartition("/")[0] for name in module.imports} - {module.folder}

    for kind, graph in (("modules", modules), ("folders", folders)):
        try:
            graphlib.TopologicalSorter(graph).prepare()
        except graphlib.CycleError as error:
            yield f"these {kind} import each other in a cycle: {' -> '.join(reversed(error.args[1]))}"


def uses(runtime, module):
    """Yields the kind, the name and the line of each command and each global that a module uses."""
    for scope in module.scopes:
        yield from (("function", name, line) for name, line in runtime.called(scope, module))
        yield from (("global", name, line) for name, line in runtime.read(scope, module))


def import_problems(runtime, module):
    used = {module.name, ENTRY}
    for kind, name, line in uses(runtime, module):
        owner = runtime.owner(kind, name, module)
        if owner:
            if owner.name not in used and owner.name not in module.all_imports:
                yield f"{module.path}:{line}: uses {name}, but does not import {owner.name}"
            used.add(owner.name)
        elif kind == "global":
            yield f"{module.path}:{line}: reads {name}, which is neither a local nor a global of an imported module"
        elif re.fullmatch(r"[a-z]\w*_\w+", name) and name not in PROGRAMS:
            yield f"{module.path}:{line}: calls {name}, which no imported module defines"

    for name in sorted((runtime.modules.keys() & module.imports) - used):
        if not module.words & runtime.modules[name].functions.keys():  # a table may name a function
            yield f"{module.path}: imports {name}, but does not use it"


def definition_problems(runtime, module):
    for function in module.scopes[1:]:
        if module.functions[function.name] is not function:
            yield f"{module.path}:{function.line}: defines the function {function.name} twice"
    for kind, names in (("function", module.functions), ("global", module.globals)):
        for name in names:
            for other in runtime.owners[kind][name]:
                if other.name < module.name and other in runtime.companions[module]:
                    yield f"{module.path}: defines the {kind} {name}, and so does {other.name} in the same process"

    for call in module.top.calls:
        if call.name in ("declare", "local") and not any(re.match(r"-\w*[gfFp]", word) for word in call.arguments):
            yield f"{module.path}:{call.line}: `{call.name}` without -g would declare a local of `import`"
    for function in module.functions.values():
        for use in function.writes:
            if use.name not in module.globals and not is_environment(use.name):
                yield f"{module.path}:{use.line}: assigns {use.name}, which is neither a local nor a global of its own"


def hiding_problems(runtime, module):
    """Bash's locals are dynamically scoped, so they hide a variable of the same name from all functions below."""
    for function in module.functions.values():
        place = f"{module.path}:{function.line}: {function.name}"
        for name in function.declared:
            owner = runtime.owner("global", name, module)
            if owner not in runtime.companions[module]:
                continue
            if "r" in owner.globals[name]:
                yield f"{place} cannot declare a local {name}, because that is a constant of {owner.name}"
            for callee in reachable((module, function.name), runtime.callees) - {(module, function.name)}:
                if name in runtime.free_variables(callee):
                    yield f"{place} has a local {name}, which hides the global of {owner.name} from {callee[1]}"

        for call in function.calls:
            for word in runtime.passed_by_name(call, module):
                if word in function.declared and word in runtime.function(call.name, module).declared:
                    yield f"{place} passes {word} by name to {call.name}, whose own local hides it"


def container_problems(_, module):
    """What a container prints, and for how long, is limited and validated in one module."""
    for scope in module.scopes:
        if (module.name, scope.name) in UNREAD_OUTPUT:
            continue
        for call in scope.calls:
            words = [call.name, *call.arguments]
            for program, command in zip(words, words[1:]):
                if program in ("docker", "docker_quiet") and re.fullmatch(CONTAINER_COMMANDS, command):
                    yield f"{module.path}:{call.line}: runs `docker {command}` without docker/answers"


class FileChanges:
    """Finds the changes of files whose failure would go unnoticed. A function is a pair of its module and its name."""

    def __init__(self, runtime):
        self.runtime = runtime
        self.targets = functools.cache(self.targets)
        self.returns_failure = functools.cache(self.returns_failure)
        self.visiting = set()

        # For each function that can run without `set -e`, the location of one call that causes this.
        self.without_errexit = {}
        for module in runtime.modules.values():
            for call in (call for scope in module.scopes for call in scope.calls):
                names = [call.name] if call.ignores_errexit else []
                for name in names + runtime.passed_functions(call, module):  # the receiver may test them
                    self.add_without_errexit(name, module, f"{module.path}:{call.line}")

    def targets(self, name, user):
        """Returns the functions that a name may call. Each engine has its own definition of a launcher's hook."""
        owners = self.runtime.owners["function"].get(name, [])
        return [(owner, name) for owner in owners if owner in self.runtime.companions[user]]

    def add_without_errexit(self, name, user, location):
        for module, _ in self.targets(name, user):
            if (module, name) not in self.without_errexit:
                self.without_errexit[module, name] = location
                for call in module.functions[name].calls:
                    self.add_without_errexit(call.name, module, location)

    def changes(self, scope, module):
        """Returns the calls and redirections of a scope that fail if a file cannot be changed."""
        found = [one for one in scope.redirections if not re.fullmatch(NOT_A_FILE, one.arguments[0])]
        for call in scope.calls:
            callees = set(self.targets(call.name, module)) - self.visiting
            if call.name in FILE_COMMANDS or any(map(self.returns_failure, callees)):
                found.append(call)
        return found

    def returns_failure(self, function):
        """Tests whether a function leaves the failure of a change to its caller."""
        module, name = function
        scope = module.functions[name]
        self.visiting.add(function)
        statuses = {change.status for change in self.changes(scope, module)}
        self.visiting.remove(function)
        return Status.RETURNED in statuses

    def problems(self):
        for module in self.runtime.modules.values():
            for scope in module.scopes:
                for change in self.changes(scope, module):
                    problem = f"{module.path}:{change.line}: a failure of `{change.name}` is ignored"
                    location = self.without_errexit.get((module, scope.name))
                    if change.status is Status.LOST or (change.status is Status.ERREXIT and change.ignores_errexit):
                        yield problem
                    elif change.status is Status.ERREXIT and location:
                        yield f"{problem}, because {location} runs {scope.name} without `set -e`"


def problems(modules):
    runtime = Runtime(modules)
    found = [*graph_problems(runtime), *FileChanges(runtime).problems()]
    for module in modules.values():
        for check in (import_problems, definition_problems, hiding_problems, container_problems):
            found += check(runtime, module)
    return list(dict.fromkeys(found))


# The modules to which the mistakes are added.
SAMPLES = {
    "upper/a": 'import lower/b\nown=1\nstart() { local mine; look "$shared"; }\n',
    "lower/b": """readonly constant=1
shared=() # a comment with an unmatched ' and $nothing
declare -gA table=()
look() { echo "${shared[0]}" "${table[key]}" '$nothing'; }
run_it() { "$@"; }
fill() { local -n target=$1; local i; target=(); }
save() { echo >"$1.new" && mv "$1.new" "$1"; }
careless() { cp a b; echo done; }
careful() { cp a b || return; if ! ln a b; then exit 1; fi; mv a b; echo "$?"; : >/dev/null; save a; }
tests() { if ! cp a b; then return 1; fi; :; }
isolated() (cp a b || exit; :)
handles() { cp a b || exit; ln a b || return 0; return 1; }
test_it() { careful || exit; true && careless; }
test_more() { handles; :; }
test_all() { test_more || tests || isolated; }
""",
    "lower/c": "far=1\nfar_away() { :; }\nreadonly far_constant=1\n",
    "apart/d": "start() { :; }\n",  # no process has both this folder and `upper`
}

# Each case is a module, the line that is appended to it, and a substring of the expected message.
MISTAKES = [
    ("upper/a", "import lower/none", "imports lower/none, which is not a module"),
    ("upper/a", "f() {\n  import lower/none\n}", "imports lower/none, which is not a module"),
    ("lower/b", "import upper/a", "modules import each other in a cycle"),
    ("lower/c", "import upper/a", "folders import each other in a cycle"),
    ("upper/a", "import lower/c", "imports lower/c, but does not use it"),
    ("lower/b", "f() { if true; then x=$(far_away); fi; }", "uses far_away, but does not import lower/c"),
    ("lower/b", "f() { case $1 in a | b) run_it far_away ;; esac; }", "uses far_away, but does not import"),
    ("lower/b", "f() { trap 'far_away 1' EXIT; }", "uses far_away, but does not import"),
    ("lower/b", "f() { fill far; }", "uses far, but does not import"),
    ("lower/b", "f() { cat <<END\nit's $far\nEND\n}", "uses far, but does not import"),
    ("upper/a", "f() { no_such_function; }", "calls no_such_function"),
    ("upper/a", 'f() { echo "${1:-$mine}"; }', "reads mine"),
    ("upper/a", "f() { [[ $1 =~ ^(a|$mine)$ ]]; }", "reads mine"),
    ("upper/a", "f() { ((mine > 0)); }", "reads mine"),
    ("upper/a", 'f() { echo "${shared[mine]}"; }', "reads mine"),
    ("upper/a", 'f() { echo "${1:mine}"; }', "reads mine"),
    ("upper/a", "f() { local first=$1 second=$first; }", "reads first"),
    ("upper/a", "f() { shared+=(1); }", "assigns shared"),
    ("upper/a", "f() { table[$1]=1; }", "assigns table"),
    ("upper/a", "f() { for i in 1; do :; done; }", "assigns i"),
    ("upper/a", "f() { for ((i = 0; ; ++i)); do :; done; }", "assigns i"),
    ("upper/a", "f() { while IFS=: read -r -d '' _ line; do :; done < <(:); }", "assigns line"),
    ("upper/a", "f() { mapfile -t lines; }", "assigns lines"),
    ("upper/a", "f() (printf -v text %s 1)", "assigns text"),
    ("upper/a", "f() { exec {lock}>file; }", "assigns lock"),
    ("upper/a", "f() { declare -g late=1; }", "assigns late"),
    ("upper/a", "look() { :; }", "defines the function look, and so does lower/b"),
    ("upper/a", "start() { :; }", "defines the function start twice"),
    ("upper/a", "shared=()", "defines the global shared, and so does lower/b"),
    ("upper/a", "far_away() { :; }", "defines the function far_away, and so does lower/c"),
    ("lower/b", "far=2", "defines the global far, and so does lower/b"),
    ("lower/c", "import apart/d", "defines the function start, and so does apart/d"),
    ("upper/a", "f() { local far_constant; }", "is a constant of lower/c"),
    ("upper/a", "declare -A mine=()", "without -g"),
    ("upper/a", "f() { local shared; start; }", "hides the global of lower/b from look"),
    ("upper/a", "f() { local constant; }", "is a constant of lower/b"),
    ("upper/a", "f() { local i; fill i; }", "passes i by name to fill"),
    ("upper/a", "f() { REPLY=$(timeout 5 docker exec web id); }", "runs `docker exec` without docker/answers"),
    *(("upper/a", f"f() {{ {caller}; }}", "`cp` is ignored, because upper/a:4 runs careless") for caller in (
        "if careless; then :; fi", "until careless; do :; done", "careless || exit", "careless && :", "! careless",
        "REPLY=$(careless)", "set +e; careless", "run_it careless", "g() { careless; }; g || exit")),
    *(("upper/a", f"f() {{ {body}; }}; f || exit", f"a failure of `{command}` is ignored") for command, body in (
        ("mv", "mv a b; :"), ("ln", "for _ in 1 2; do ln a b; done"), ("install", "true && install a b; :"),
        (">", "echo >a; :"), (">>", "{ :; } >>a; :"), ("tee", "tee a | cat; :"), ("cp", "true || cp a b; :"),
        ("save", "save a; :"), ("careful", "careful; :"), ("tests", "tests; :"), ("isolated", "isolated; :"))),
    ("upper/a", "f() { cp a b && rm a; :; }", "a failure of `cp` is ignored"),
    ("upper/a", "f() { { cp a b; :; } || exit; }", "a failure of `cp` is ignored"),
    ("upper/a", 'f() { echo "$(save a)"; }', "a failure of `save` is ignored"),
]


def try_mistakes(root):
    entry = Module(ENTRY, "import.sh", (root / "runtime/import.sh").read_text(encoding="utf-8"))

    def problems_with(changes):
        return problems({ENTRY: entry} | {name: Module(name, name, text) for name, text in (SAMPLES | changes).items()})

    missed = [f"found without a mistake: {line}" for line in problems_with({})]
    for name, addition, expected in MISTAKES:
        found = problems_with({name: f"{SAMPLES[name]}{addition}\n"})
        if not any(expected in line for line in found):
            missed.append(f"not found: {expected}; instead: {found}")
    return missed


def main(words):
    gc.disable()  # it would scan the syntax trees again and again
    if words[:1] == ["--try"]:
        found = try_mistakes(Path(words[1]))
    else:
        found = problems(read_modules(Path(words[0]) if words else Path(__file__).resolve().parents[2]))
    for line in found:
        print(line)
    return 1 if found else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
