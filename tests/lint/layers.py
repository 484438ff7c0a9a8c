#!/usr/bin/env python3
"""Compares the #include lines with the layers that compiler/CMakeLists.txt and tools/CMakeLists.txt declare.
Also checks that the libraries have no link cycle, that only the wrappers include third-party headers, and that all
commands share one SSH transport, one git wrapper and one writer.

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
TOP_FOLDERS = ("compiler", "tools")

# Maps third-party header prefixes to the only files or directories (with a trailing /) that may include them.
FENCES = {
    "antlr4-runtime.h": ["compiler/frontend/syntax/antlr/"],
    "Herd.h": ["compiler/frontend/syntax/antlr/"],
    "nlohmann/": ["compiler/support/base/json.cpp", "compiler/support/base/data_json.cpp",
                  "tools/lsp/server.cpp"],
    "nettle/": ["compiler/support/base/hash.cpp", "tools/secrets/vault.cpp"],
    "boost/": ["compiler/support/digraph/digraph.cpp"],
    "CLI/": ["tools/cli/command_line.cpp", "tools/cli/options.cpp", "tools/cli/option_sets.h"],
    "toml++/": ["tools/report/selection.cpp", "tools/static_libraries.cpp"],
    "yaml-cpp/": ["compiler/support/base/data_yaml.cpp", "compiler/formats/artifact/document.cpp",
                  "tools/secrets/vault.cpp"],
    "re2/": ["compiler/support/base/regex.cpp"],
    "utf8proc.h": ["compiler/support/base/utf8.cpp"],
    "archive": ["compiler/formats/oci/tar.cpp", "compiler/formats/dockerfile/root_files.cpp",
                "tools/ssh/pack.cpp"],
    "zlib.h": ["compiler/formats/oci/decompress.cpp"],
    "zstd.h": ["compiler/formats/oci/decompress.cpp"],
    "mimalloc": ["tools/memory.cpp"],
    "catch2/": ["tests/unit/"],
}

# An engine is named only in these folders. Other code tests its traits; see compiler/model/schema/engines.h.
ENGINE = re.compile(r'"(marathon|chronos|nomad|kubernetes)"')
ENGINE_FOLDERS = re.compile(
    r"compiler/(backend/(marathon|chronos|mesos|nomad|kubernetes)/|model/schema/|model/topology/engines/"
    r"|model/credentials/agent_secrets|model/validation/mesos_types)|tools/import/marathon")
ENGINE_EXCEPTIONS = {
    "compiler/backend/haproxy/routes.cpp",  # the health checks of the products behind `provides`
    "tools/cli/options.cpp",  # `herdc import marathon`
}

# What a command must not do itself: a pattern, what to use instead, and the only files or folders that may match.
SHARED = [
    (re.compile(r'(?<!=)"(\S*/)?git(-lfs)?"'), "platform::GitRepository",
     ["compiler/support/platform/git_process.cpp"]),
    (re.compile(r'(\{|_back\()\s*"(ssh|scp|sftp|rsync)"|"(exec )?(ssh|scp|sftp|rsync) [-{]'), "remote::SshTransport",
     ["tools/ssh/",
      "compiler/checks/", "compiler/frontend/"]),  # these cannot start a program
    (re.compile(r"\b(o?fstream|fopen|O_WRONLY|O_RDWR|O_CREAT|mko?stemp)\b(?!>)"
                r"|\b(replace_cache_file|make_directories|write_file)\("
                r"|\b(fs|filesystem)::(create_\w+|copy\w*|rename|remove\w*|resize_file|permissions)\("
                r"|(?<!\w)::(mkdir|rename|unlink|link|symlink|creat|truncate|chmod)(at)?\("),
     "a platform::Destination",
     ["compiler/support/platform/", "compiler/output/",
      # These write to temporary directories, and to herdc's cache and state outside the project.
      "tools/cli/commands/exec.cpp", "tools/cli/commands/up.cpp", "tools/deploy/executor/image_archives.cpp",
      "tools/deploy/executor/images.", "tools/deploy/executor/local_history.cpp",
      "tools/cli/local_secrets.cpp", "tools/ssh/ssh.cpp", "tools/lsp/documents.cpp",
      "tools/lock/pin_packages.cpp", "tools/lock/registry_logins.cpp",
      "tools/project/build_cache.cpp"]),
]


def sources(root, folders=TOP_FOLDERS):
    return sorted(path for top in folders for path in (root / top).rglob("*") if path.suffix in (".cpp", ".h", ".def"))


def includes(path):
    return INCLUDE.findall(path.read_text(encoding="utf-8"))


def layer_of(table, path):
    """Returns the innermost layer that contains a path from the repository's root, or None."""
    return max((layer for layer in table if path.startswith(f"{layer}/")), key=len, default=None)


def read_layers(root):
    """Returns the layers that each layer includes, from the calls of herdc_layer. All backends count as one layer."""
    table = {}
    for folder in (*TOP_FOLDERS, "compiler/backend"):
        top = folder.split("/")[0]
        text = (root / folder / "CMakeLists.txt").read_text(encoding="utf-8")
        for words in re.findall(r"^ *herdc_layer\(([^)]*)\)", text, re.MULTILINE):
            names = words.partition(" INCLUDES ")[2].partition(" FENCE ")[0].split()
            layer = f"{folder}/{words.split()[0]}".removesuffix("/${name}")
            table[layer] = {name if name.startswith("compiler/") else f"{top}/{name}" for name in names}
    return table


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
    for folder in sorted({path.parent.relative_to(root).as_posix() for path in sources(root)} - {"tools"}):
        if layer_of(table, folder + "/") is None:
            yield f"{folder} is in no layer"
    for layer in sorted(table):
        if not (root / layer).is_dir():
            yield f"the layer {layer} is not a folder"
        if closure(table, layer, (layer,)) is None:
            yield f"{layer} includes itself in a cycle"


def folder_problems(table):
    """Checks that the folders that group several layers, such as `model`, do not include each other."""
    def group_of(layer):
        return "/".join(layer.split("/")[:2])

    folders = {}
    for layer, included in table.items():
        folders.setdefault(group_of(layer), set()).update(set(map(group_of, included)) - {group_of(layer)})
    try:
        graphlib.TopologicalSorter(folders).prepare()
    except graphlib.CycleError as error:
        yield f"these folders include each other: {' -> '.join(reversed(error.args[1]))}"


def link_problems(root, table):
    """Checks the links between the layers together with those that target_link_libraries adds."""
    links, library_of = {}, {"compiler/backend": "herdc_backend"}
    for path in sorted(path for top in TOP_FOLDERS for path in (root / top).rglob("CMakeLists.txt")):
        text = re.sub(r"#.*", "", path.read_text(encoding="utf-8"))
        if re.search(r"LINK_INTERFACE_MULTIPLICITY|LINK_GROUP|--start-group", text):
            yield f"{path.relative_to(root)}: libraries are linked repeatedly, which hides a cycle"
        for call in re.findall(r"target_link_libraries\(([^)]*)\)", text):
            target, *libraries = call.split()
            links.setdefault(target, set()).update(word for word in libraries if word.startswith("herdc_"))
        for name, calls in re.findall(r"(?ms)^herdc_library\((\w+)\)(.*?)(?=^herdc_library|\Z)", text):
            for layer in re.findall(r"herdc_layer\(([^\s)]+)", calls):
                library_of[f"{path.parent.relative_to(root)}/{layer}"] = f"herdc_{name}"
    for layer, included in table.items():
        library = library_of[layer]
        links.setdefault(library, set()).update({library_of.get(below) for below in included} - {library})
    try:
        graphlib.TopologicalSorter(links).prepare()
    except graphlib.CycleError as error:
        yield f"these libraries link each other in a cycle: {' -> '.join(reversed(error.args[1]))}"


def backend_of(table, path):
    parts = path.split("/")
    return parts[2] if len(parts) > 3 and layer_of(table, path) == "compiler/backend" else None


def include_problems(root, table):
    for path in sources(root):
        name = path.relative_to(root).as_posix()
        layer = layer_of(table, name)
        if layer not in table:
            continue  # main.cpp, which may include everything
        allowed = (closure(table, layer, (layer,)) or set()) | {layer}
        for header in includes(path):
            parts = header.split("/")
            if parts[0] == "tests":
                yield f"{name}: the compiler includes {header}"
            if parts[0] not in TOP_FOLDERS:
                continue
            if layer_of(table, header) not in allowed:
                yield f"{name}: {layer} may not include {header}"
            if backend_of(table, name) and backend_of(table, header) not in (None, backend_of(table, name)):
                yield f"{name}: a backend includes another one, {header}"
            if header.startswith("compiler/frontend/syntax/antlr/") and not header.endswith("tree.h") \
                    and not name.startswith("compiler/frontend/syntax/antlr/"):
                yield f"{name}: {header} is behind the fence; tree.h is what others may see"


def fence_problems(root):
    for folder in (*TOP_FOLDERS, "tests"):
        for path in sources(root, [folder]):
            name = path.relative_to(root).as_posix()
            for header in includes(path):
                for fenced, inside in FENCES.items():
                    if header.startswith(fenced) and not any(
                            name == one or (one.endswith("/") and name.startswith(one)) for one in inside):
                        yield f"{name}: only {', '.join(inside) or 'nobody'} may include {header}"


def engine_problems(root):
    for path in sources(root):
        name = path.relative_to(root).as_posix()
        if not ENGINE_FOLDERS.match(name) and name not in ENGINE_EXCEPTIONS:
            for found in ENGINE.findall(re.sub(r"//.*", "", path.read_text(encoding="utf-8"))):
                yield f"{name}: names the engine {found} instead of a trait"


def sharing_problems(root):
    for path in sources(root):
        name = path.relative_to(root).as_posix()
        code = re.sub(r"(?m)(^|\s)//.*", "", path.read_text(encoding="utf-8"))
        for pattern, shared, inside in SHARED:
            if not name.startswith(tuple(inside)) and (found := pattern.search(code)):
                yield f"{name}: use {shared} instead of {found.group()}"


def problems(root):
    table = read_layers(root)
    return [*table_problems(root, table), *folder_problems(table), *link_problems(root, table),
            *include_problems(root, table), *fence_problems(root), *engine_problems(root), *sharing_problems(root)]


def append(path, text):
    path.write_text(path.read_text(encoding="utf-8") + text, encoding="utf-8")


def replace(path, before, after):
    text = path.read_text(encoding="utf-8")
    assert before in text, f"{path} has no {before}"
    path.write_text(text.replace(before, after), encoding="utf-8")


# Each case is an edit to the copy and a substring of the expected message.
MISTAKES = [
    (lambda root: append(root / "tools/cli/remote.cpp", 'auto head = run({"git", "status"});\n'),
     "use platform::GitRepository"),
    (lambda root: append(root / "tools/cli/commands/import.cpp", 'auto r = run({"ssh", host});\n'),
     "use remote::SshTransport"),
    (lambda root: append(root / "tools/cli/commands/init.cpp", "std::ofstream file(path);\n"),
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
                         "set_target_properties(herdc_checks PROPERTIES LINK_INTERFACE_MULTIPLICITY 3)\n"),
     "hides a cycle"),
    (lambda root: append(root / "compiler/model/value.h", "#include <nlohmann/json.hpp>\n"),
     "only compiler/support/base/json"),
    (lambda root: append(root / "compiler/frontend/syntax/parse.cpp", "#  include <antlr4-runtime.h>\n"),
     "only compiler/frontend/syntax/antlr/"),
    (lambda root: append(root / "compiler/support/source/span.h", '#include "tests/support/files.h"\n'),
     "the compiler includes tests"),
    (lambda root: append(root / "compiler/pipeline/compile.cpp", '#include "tools/plan/preview.h"\n'),
     "pipeline may not include"),
    (lambda root: replace(root / "compiler/CMakeLists.txt", "support/source INCLUDES", "support/source INCLUDES model"),
     "in a cycle"),
    (lambda root: replace(root / "tools/CMakeLists.txt", "lock INCLUDES", "lock INCLUDES deploy/planner"),
     "folders include each other"),
    (lambda root: shutil.copytree(root / "compiler/support/source", root / "compiler/support/extra"),
     "extra is in no layer"),
]


def try_mistakes(root):
    missed = []
    for make, expected in MISTAKES:
        with tempfile.TemporaryDirectory() as directory:
            copy = Path(directory)
            for part in (*TOP_FOLDERS, "tests/support"):
                shutil.copytree(root / part, copy / part)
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
