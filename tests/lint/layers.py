#!/usr/bin/env python3
"""Checks that three sources of include rules agree: the ```layers block of docs/architecture.md, the CMake files
in compiler/, and the #include lines. Also checks that the libraries have no link cycle, that only the wrappers
include third-party headers, and that all commands share one SSH transport, one git wrapper and one writer.

  layers.py ROOT              prints each mismatch; exits with status 1 if there are any
  layers.py --try ROOT        injects errors into a copy of ROOT, one at a time, and fails if one is not detected
"""
import graphlib
import re
import shutil
import sys
import tempfile
from pathlib import Path

INCLUDE = re.compile(r'^\s*#\s*include\s*[<"]([^>"]+)[>"]', re.MULTILINE)
PAGE = "docs/architecture.md"

# Maps third-party header prefixes to the only files or directories (with a trailing /) that may include them.
FENCES = {
    "antlr4-runtime.h": ["compiler/frontend/syntax/antlr/"],
    "Herd.h": ["compiler/frontend/syntax/antlr/"],
    "nlohmann/": ["compiler/support/base/json.cpp", "compiler/support/base/data_json.cpp",
                  "compiler/tools/lsp/server.cpp"],
    "nettle/": ["compiler/support/base/hash.cpp", "compiler/remote/vault.cpp"],
    "boost/": ["compiler/support/digraph/digraph.cpp"],
    "CLI/": ["compiler/cli/command_line.cpp", "compiler/cli/options.cpp", "compiler/cli/option_sets.h"],
    "toml++/": ["compiler/tools/report/selection.cpp", "compiler/static_libraries.cpp"],
    "yaml-cpp/": ["compiler/support/base/data_yaml.cpp", "compiler/formats/artifact/document.cpp",
                  "compiler/remote/vault.cpp"],
    "re2/": ["compiler/support/base/regex.cpp"],
    "utf8proc.h": ["compiler/support/base/utf8.cpp"],
    "archive": ["compiler/formats/oci/tar.cpp", "compiler/formats/dockerfile/root_files.cpp",
                "compiler/remote/pack.cpp"],
    "zlib.h": ["compiler/formats/oci/decompress.cpp"],
    "zstd.h": ["compiler/formats/oci/decompress.cpp"],
    "mimalloc": ["compiler/memory.cpp"],
    "catch2/": ["tests/unit/"],
}

# An engine is named only in these folders. Other code tests its traits; see compiler/model/schema/engines.h.
ENGINE = re.compile(r'"(marathon|chronos|nomad|kubernetes)"')
ENGINE_FOLDERS = re.compile(
    r"compiler/(backend/(marathon|chronos|mesos|nomad|kubernetes)/|model/schema/|model/topology/engines/"
    r"|model/validation/mesos_types|tools/import/marathon)")
ENGINE_EXCEPTIONS = {
    "compiler/backend/haproxy/routes.cpp",  # the health checks of the products behind `provides`
    "compiler/cli/options.cpp",  # `herdc import marathon`
}

# What a command must not do itself: a pattern, what to use instead, and the only files or folders that may match.
SHARED = [
    (re.compile(r'(?<!=)"(\S*/)?git(-lfs)?"'), "platform::GitRepository",
     ["compiler/support/platform/git_process.cpp"]),
    (re.compile(r'(\{|_back\()\s*"(ssh|scp|sftp|rsync)"|"(exec )?(ssh|scp|sftp|rsync) [-{]'), "remote::SshTransport",
     ["compiler/remote/",
      "compiler/checks/", "compiler/frontend/"]),  # these cannot start a program
    (re.compile(r"\b(o?fstream|fopen|O_WRONLY|O_RDWR|O_CREAT|mko?stemp)\b(?!>)"
                r"|\b(replace_cache_file|make_directories|write_file)\("
                r"|\b(fs|filesystem)::(create_\w+|copy\w*|rename|remove\w*|resize_file|permissions)\("
                r"|(?<!\w)::(mkdir|rename|unlink|link|symlink|creat|truncate|chmod)(at)?\("),
     "a platform::Destination",
     ["compiler/support/platform/", "compiler/output/",
      # These write to temporary directories, and to herdc's cache and state outside the project.
      "compiler/cli/commands/exec.cpp", "compiler/cli/commands/up.cpp", "compiler/deploy/executor/image_archives.cpp",
      "compiler/deploy/executor/images.", "compiler/deploy/executor/local_history.cpp",
      "compiler/remote/ssh.cpp", "compiler/tools/lsp/documents.cpp",
      "compiler/tools/pin/pin_packages.cpp", "compiler/tools/pin/registry_logins.cpp",
      "compiler/tools/project/build_cache.cpp"]),
]


def sources(root, folder):
    return sorted(path for path in (root / folder).rglob("*") if path.suffix in (".cpp", ".h", ".def"))


def includes(path):
    return INCLUDE.findall(path.read_text(encoding="utf-8"))


def documented(root):
    page = (root / PAGE).read_text(encoding="utf-8")
    block = re.search(r"^```layers\n(.*?)^```", page, re.MULTILINE | re.DOTALL)
    if block is None:
        return None
    table = {}
    for line in block.group(1).splitlines():
        layer, _, included = line.partition(":")
        table[layer.strip()] = set(included.split())
    return by_folder(table)


def by_folder(table):
    """Replaces the names of included layers, such as `base`, with their folders, such as `support/base`."""
    folders = {Path(folder).name: folder for folder in table}
    return {layer: {folders.get(name, name) for name in included} for layer, included in table.items()}


def layer_of(table, path):
    """Returns the innermost layer that contains a path from the repository's root, or None."""
    return max((layer for layer in table if path.startswith(f"compiler/{layer}/")), key=len, default=None)


def built(root):
    """Reads the layer table from CMake: herdc_layer(NAME INCLUDES A B …) and the libraries that all backends link."""
    text = (root / "compiler/CMakeLists.txt").read_text(encoding="utf-8")
    table = {}
    for words in re.findall(r"^herdc_layer\(([^)]*)\)", text, re.MULTILINE):
        name, *rest = words.split()
        taken = rest[rest.index("INCLUDES") + 1:] if "INCLUDES" in rest else []
        table[name] = set(taken[:taken.index("FENCE")] if "FENCE" in taken else taken)
    text = (root / "compiler/backend/CMakeLists.txt").read_text(encoding="utf-8")
    table["backend"] = set(re.search(r"herdc_layer\(\$\{name\} INCLUDES ([a-z ]+)\)", text).group(1).split())
    return by_folder(table)


def closure(table, layer, path=()):
    """Returns everything that a layer may include, or None if the layer is part of a cycle."""
    found = set()
    for below in table.get(layer, ()):
        if below in path:
            return None
        deeper = closure(table, below, path + (below,))
        if deeper is None:
            return None
        found |= {below} | deeper
    return found


def table_problems(root, table):
    for layer, included in sorted(built(root).items()):
        if table.get(layer) != included:
            yield (f"compiler/CMakeLists.txt: {layer} includes {sorted(included)}, and {PAGE} says "
                   f"{sorted(table.get(layer, []))}")
    for folder in sorted(
            {path.parent.relative_to(root).as_posix() for path in sources(root, "compiler")} - {"compiler"}):
        if layer_of(table, folder + "/") is None:
            yield f"{PAGE}: {folder} is not in the table"
    for layer in sorted(table):
        if not (root / "compiler" / layer).is_dir():
            yield f"{PAGE}: the layer {layer} is not a folder of compiler/"
        if closure(table, layer, (layer,)) is None:
            yield f"{PAGE}: {layer} includes itself in a cycle"


def folder_problems(table):
    """Checks that the top-level folders are layers too, which `tools` and `deploy` could break with several each."""
    folders = {}
    for layer, included in table.items():
        folder = Path(layer).parts[0]
        folders.setdefault(folder, set()).update({Path(below).parts[0] for below in included} - {folder})
    try:
        graphlib.TopologicalSorter(folders).prepare()
    except graphlib.CycleError as error:
        yield f"{PAGE}: these top-level folders include each other: {' -> '.join(reversed(error.args[1]))}"


def link_problems(root):
    """Checks the links of the layer table together with those that target_link_libraries adds."""
    links = {f"herdc_{Path(layer).name}": {f"herdc_{Path(below).name}" for below in included}
             for layer, included in built(root).items()}
    for path in sorted((root / "compiler").rglob("CMakeLists.txt")):
        text = re.sub(r"#.*", "", path.read_text(encoding="utf-8"))
        if re.search(r"LINK_INTERFACE_MULTIPLICITY|LINK_GROUP|--start-group", text):
            yield f"{path.relative_to(root)}: libraries are linked repeatedly, which hides a cycle"
        for call in re.findall(r"target_link_libraries\(([^)]*)\)", text):
            target, *libraries = call.split()
            links.setdefault(target, set()).update(word for word in libraries if word.startswith("herdc_"))
    try:
        graphlib.TopologicalSorter(links).prepare()
    except graphlib.CycleError as error:
        yield f"these libraries link each other in a cycle: {' -> '.join(reversed(error.args[1]))}"


def backend_of(table, path):
    parts = path.split("/")
    return parts[2] if len(parts) > 3 and layer_of(table, path) == "backend" else None


def include_problems(root, table):
    for path in sources(root, "compiler"):
        name = path.relative_to(root).as_posix()
        layer = layer_of(table, name)
        if layer not in table:
            continue  # main.cpp, which may include everything
        allowed = (closure(table, layer, (layer,)) or set()) | {layer}
        for header in includes(path):
            parts = header.split("/")
            if parts[0] == "tests":
                yield f"{name}: the compiler includes {header}"
            if parts[0] != "compiler":
                continue
            if layer_of(table, header) not in allowed:
                yield f"{name}: {layer} may not include {header}"
            if backend_of(table, name) and backend_of(table, header) not in (None, backend_of(table, name)):
                yield f"{name}: a backend includes another one, {header}"
            if header.startswith("compiler/frontend/syntax/antlr/") and not header.endswith("tree.h") \
                    and not name.startswith("compiler/frontend/syntax/antlr/"):
                yield f"{name}: {header} is behind the fence; tree.h is what others may see"


def fence_problems(root):
    for folder in ("compiler", "tests"):
        for path in sources(root, folder):
            name = path.relative_to(root).as_posix()
            for header in includes(path):
                for fenced, inside in FENCES.items():
                    if header.startswith(fenced) and not any(
                            name == one or (one.endswith("/") and name.startswith(one)) for one in inside):
                        yield f"{name}: only {', '.join(inside) or 'nobody'} may include {header}"


def engine_problems(root):
    for path in sources(root, "compiler"):
        name = path.relative_to(root).as_posix()
        if not ENGINE_FOLDERS.match(name) and name not in ENGINE_EXCEPTIONS:
            for found in ENGINE.findall(re.sub(r"//.*", "", path.read_text(encoding="utf-8"))):
                yield f"{name}: names the engine {found} instead of a trait"


def sharing_problems(root):
    for path in sources(root, "compiler"):
        name = path.relative_to(root).as_posix()
        code = re.sub(r"(?m)(^|\s)//.*", "", path.read_text(encoding="utf-8"))
        for pattern, shared, inside in SHARED:
            if not name.startswith(tuple(inside)) and (found := pattern.search(code)):
                yield f"{name}: use {shared} instead of {found.group()}"


def problems(root):
    table = documented(root)
    if table is None:
        return [f"{PAGE} has no block that begins with ```layers"]
    return [*table_problems(root, table), *folder_problems(table), *link_problems(root), *include_problems(root, table),
            *fence_problems(root), *engine_problems(root), *sharing_problems(root)]


def append(path, text):
    path.write_text(path.read_text(encoding="utf-8") + text, encoding="utf-8")


def replace(path, before, after):
    text = path.read_text(encoding="utf-8")
    assert before in text, f"{path} has no {before}"
    path.write_text(text.replace(before, after), encoding="utf-8")


# Each case is an edit to the copy and a substring of the expected message.
MISTAKES = [
    (lambda root: append(root / "compiler/cli/remote.cpp", 'auto head = run({"git", "status"});\n'),
     "use platform::GitRepository"),
    (lambda root: append(root / "compiler/cli/commands/import.cpp", 'auto r = run({"ssh", host});\n'),
     "use remote::SshTransport"),
    (lambda root: append(root / "compiler/cli/commands/init.cpp", "std::ofstream file(path);\n"),
     "use a platform::Destination"),
    (lambda root: append(root / "compiler/checks/jobs.cpp", 'auto engine = "nomad";\n'), "names the engine nomad"),
    (lambda root: append(root / "compiler/support/base/text.h", '#include "compiler/support/source/span.h"\n'),
     "base may not include"),
    (lambda root: append(root / "compiler/model/graph/dependency_graph.h",
                         '#include "compiler/frontend/syntax/ast.h"\n'),
     "graph may not include"),
    (lambda root: append(root / "compiler/backend/docker/backend.h", '#include "compiler/frontend/syntax/ast.h"\n'),
     "backend may not include"),
    (lambda root: append(root / "compiler/backend/docker/backend.h", '#include "compiler/backend/other/x.h"\n'),
     "a backend includes another one"),
    (lambda root: append(root / "compiler/backend/haproxy/render.cpp", '#include "compiler/pipeline/registry.h"\n'),
     "backend may not include"),
    (lambda root: append(root / "compiler/backend/api/engine.cpp", '#include "compiler/backend/nomad/backend.h"\n'),
     "backend/api may not include"),
    (lambda root: append(root / "compiler/backend/CMakeLists.txt",
                         "target_link_libraries(herdc_host_backends PRIVATE herdc_pipeline)\n"),
     "link each other in a cycle"),
    (lambda root: append(root / "compiler/CMakeLists.txt",
                         "set_target_properties(herdc_api PROPERTIES LINK_INTERFACE_MULTIPLICITY 3)\n"),
     "hides a cycle"),
    (lambda root: append(root / "compiler/model/value.h", "#include <nlohmann/json.hpp>\n"),
     "only compiler/support/base/json"),
    (lambda root: append(root / "compiler/frontend/syntax/parse.cpp", "#  include <antlr4-runtime.h>\n"),
     "only compiler/frontend/syntax/antlr/"),
    (lambda root: append(root / "compiler/support/source/span.h", '#include "tests/support/files.h"\n'),
     "the compiler includes tests"),
    (lambda root: replace(root / "compiler/CMakeLists.txt", "herdc_layer(support/source INCLUDES base)",
                          "herdc_layer(support/source INCLUDES base model)"),
     "source includes ['model', 'support/base']"),
    (lambda root: replace(root / PAGE, "\nsupport/source: base\n", "\nsupport/source: base cli\n"), "in a cycle"),
    (lambda root: replace(root / PAGE, "\ntools/lsp: project\n", "\ntools/lsp: project planner\n"),
     "top-level folders include each other"),
    (lambda root: shutil.copytree(root / "compiler/support/source", root / "compiler/support/extra"),
     "extra is not in the table"),
]


def try_mistakes(root):
    missed = []
    for make, expected in MISTAKES:
        with tempfile.TemporaryDirectory() as directory:
            copy = Path(directory)
            for part in ("compiler", "tests/support"):
                shutil.copytree(root / part, copy / part)
            (copy / "docs").mkdir()
            shutil.copy(root / PAGE, copy / PAGE)
            make(copy)
            found = problems(copy)
            if not any(expected in line for line in found):
                missed.append(f"not found: {expected}; instead: {found}")
    return missed


def main(words):
    found = try_mistakes(Path(words[2])) if words[1:2] == ["--try"] else problems(Path(words[1]))
    for line in found:
        print(line)
    return 1 if found else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv))
