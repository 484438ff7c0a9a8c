#include "compiler/runtime/runtime.h"

#include <fmt/format.h>
#include <herdc/embedded_backend_runtime_files.h>
#include <herdc/embedded_runtime_files.h>

#include <algorithm>
#include <map>

#include "compiler/formats/artifact/shell_words.h"
#include "compiler/images/contexts.h"
#include "compiler/support/base/assert.h"
#include "compiler/support/base/text.h"

namespace herdc::runtime {
namespace {

using Files = std::map<std::string, std::string_view, std::less<>>;

/// Returns the contents of all files, by their paths, such as "docker/flags.tsv".
const Files& all_files() {
  static const auto files = [] {
    Files result;
    for (const auto& file : embedded::runtime_files) result.emplace(file.path, file.bytes);
    for (const auto& file : embedded::backend_runtime_files) {
      result.emplace(replace_all(file.path, "/runtime/", "/"), file.bytes);
    }
    return result;
  }();
  return files;
}

std::string folder_of(std::string_view path) {
  const auto slash = path.find('/');
  return std::string(slash == std::string_view::npos ? "" : path.substr(0, slash));
}

/// Returns a graph whose arcs lead from each folder to those from which its modules import. An indented
/// `import` is conditional, and does not count.
Digraph<std::string> read_imports() {
  static constexpr std::string_view keyword = "\nimport ";
  Digraph<std::string>::Arcs imports;
  for (const auto& [path, text] : all_files()) {
    auto rest = text;
    for (auto start = rest.find(keyword); start != std::string_view::npos; start = rest.find(keyword)) {
      rest.remove_prefix(start + keyword.size());
      for (const auto& module : split(rest.substr(0, rest.find('\n')), " ")) {
        imports.emplace_back(folder_of(path), folder_of(module));
      }
    }
  }
  return Digraph<std::string>(imports);
}

/// Returns the folder of `module` and those that it needs.
std::set<std::string> folders_for(std::string_view module) {
  static const auto imports = read_imports();
  HERDC_ASSERT(all_files().contains(std::string(module) + ".sh"),
               fmt::format("the runtime must have {}", module));
  return imports.reachable_from({folder_of(module)});
}

constexpr const char* entry_point = "runtime/import.sh";

std::string linked_path(const std::string& folder) {
  return fmt::format("runtime/{}.sh", folder);
}

/// Returns all files of `folder` as one script, which passes each to `add_runtime_file` of import.sh.
std::string link_folder(const std::string& folder) {
  static constexpr std::string_view delimiter = "END_OF_RUNTIME_FILE";
  auto script = fmt::format(
      "# shellcheck shell=bash\n"
      "{}\n"
      "#\n"
      "# The folder `{}` of herdc's runtime, which import.sh loads. The line number in an error counts from\n"
      "# the start of its module.\n",
      image::banner, folder);
  for (const auto& [path, text] : all_files()) {
    if (folder_of(path) != folder) continue;
    HERDC_ASSERT(text.ends_with('\n') && text.find(delimiter) == std::string_view::npos,
                 path + " must fit into a here-document");
    script += fmt::format("\n# {:=<118}\n", fmt::format("==== {} ", path));
    script += fmt::format("add_runtime_file {0} <<'{1}'\n{2}{1}\n", path, delimiter, text);
  }
  return script;
}

}  // namespace

std::string_view file(std::string_view path) {
  const auto found = all_files().find(path);
  HERDC_ASSERT(found != all_files().end(), fmt::format("the runtime must have {}", path));
  return found->second;
}

std::set<std::string> paths_for(std::string_view module) {
  std::set<std::string> paths = {entry_point};
  for (const auto& folder : folders_for(module)) paths.insert(linked_path(folder));
  return paths;
}

void add_module(artifact::Tree& tree, std::string_view module, const model::Declaration& cluster) {
  const auto add = [&](const std::string& path, std::string_view text) {
    artifact::Lines lines(cluster.span);
    lines.add(text.substr(0, text.size() - 1));  // `add` appends the final newline
    tree.add(std::move(lines).finish(path, "cluster " + cluster.name, false));
  };
  if (!tree.artifacts.contains(entry_point)) add(entry_point, file("import.sh"));
  for (const auto& folder : folders_for(module)) {
    const auto path = linked_path(folder);
    if (!tree.artifacts.contains(path)) add(path, link_folder(folder));
  }
}

void add_import(artifact::Lines& lines, std::string_view module, int depth) {
  std::string up;
  for (int i = 0; i < depth; ++i) up += "../";
  // A session has loaded the runtime already, and saves the process of `dirname`.
  lines.add(fmt::format(
      R"sh(declare -F import >/dev/null || source "$(dirname -- "${{BASH_SOURCE[0]}}")/{}runtime/import.sh")sh",
      up));
  lines.add(fmt::format("import {}", module));
}

artifact::Lines script_head(const std::string& about, std::initializer_list<Span> origins) {
  artifact::Lines lines(*origins.begin());
  lines.add("#!/usr/bin/env bash").add(image::banner).add("#");
  lines.add("# " + artifact::comment_text(about) + " See --help.", origins);
  lines.add(
      "# shellcheck disable=SC1091,SC2016,SC2034 # the runtime reads these variables, "
      "and a quoted `$` is literal");
  lines.add("set -euo pipefail");
  return lines;
}

std::string literal(std::string_view text) {
  return artifact::ShellWord::literal(text).text();
}

std::string literals(const std::vector<std::string>& words) {
  std::vector<std::string> quoted;
  for (const auto& word : words) quoted.push_back(literal(word));
  return "(" + join(quoted, " ") + ")";
}

artifact::Lines login_table(const model::Model& model, const topology::Logins& logins) {
  artifact::Lines lines(model[model.cluster].span);
  lines.add("").add("logins=( # registry, user name, and the secret with the password");
  for (const auto& [registry, login] : logins) {
    const auto secret = topology::password_of(model, login);
    lines.add(fmt::format("  {} {} {}", literal(registry), literal(*login.username()), literal(secret->name)),
              {login.key_span(), login.username().span(), login.password().span(), secret->span});
  }
  lines.add(")");
  return lines;
}

}  // namespace herdc::runtime
