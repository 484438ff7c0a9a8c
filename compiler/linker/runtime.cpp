#include "compiler/linker/runtime.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <herdc/embedded_runtime_files.h>

#include <algorithm>
#include <map>

#include "compiler/formats/artifact/shell_words.h"
#include "compiler/images/contexts.h"
#include "compiler/support/base/assert.h"
#include "compiler/support/base/text.h"

namespace herdc::runtime {
namespace {

constexpr std::string_view shell_directive = "# shellcheck shell=bash";

using Files = std::map<std::string, std::string_view, std::less<>>;

/// Returns the contents of all files, by their paths, such as "docker/flags.tsv".
const Files& all_files() {
  static const auto files = [] {
    Files result;
    for (const auto& file : embedded::runtime_files) result.emplace(file.path, file.bytes);
    return result;
  }();
  return files;
}

std::string folder_of(std::string_view path) {
  const auto slash = path.find('/');
  return std::string(slash == std::string_view::npos ? "" : path.substr(0, slash));
}

/// Tests whether a file is a module. The others are tables, and programs that run in a process of their own.
bool is_module(std::string_view path, std::string_view text) {
  return path.ends_with(".sh") && !text.starts_with("#!");
}

/// A module, without the lines at its start that the head of a linked file replaces.
struct Module {
  std::vector<std::string> imports;  ///< such as "common/files"
  std::string code;
};

/// An indented `import` is conditional, so it stays in the code.
Module read_module(std::string_view text) {
  static constexpr std::string_view keyword = "import ";
  Module module;
  for (const auto& line : split(text.substr(0, text.size() - 1), "\n")) {
    if (line.starts_with(keyword)) {
      for (const auto& name : split(line.substr(keyword.size()), " ")) module.imports.push_back(name);
    } else if (line != shell_directive) {
      module.code += line + "\n";
    }
  }
  return module;
}

using Modules = std::map<std::string, Module, std::less<>>;

/// Returns the modules of all folders, by their names, such as "common/files".
const Modules& all_modules() {
  static const auto modules = [] {
    Modules result;
    for (const auto& [path, text] : all_files()) {
      if (is_module(path, text)) result.emplace(path.substr(0, path.rfind('.')), read_module(text));
    }
    return result;
  }();
  return modules;
}

/// Returns a graph whose arcs lead from each folder to those from which its modules import.
Digraph<std::string> read_imports() {
  Digraph<std::string>::Arcs imports;
  for (const auto& [name, module] : all_modules()) {
    for (const auto& imported : module.imports) imports.emplace_back(folder_of(name), folder_of(imported));
  }
  return Digraph<std::string>(imports);
}

/// Returns the folder of `module` and those that it needs.
std::set<std::string> folders_for(std::string_view module) {
  static const auto imports = read_imports();
  HERDC_ASSERT(all_modules().contains(module), fmt::format("the runtime must have {}", module));
  return imports.reachable_from({folder_of(module)});
}

constexpr const char* entry_point = "runtime/import.sh";

std::string linked_path(const std::string& folder) {
  return fmt::format("runtime/{}.sh", folder);
}

/// Appends `name` to `order`, after the modules of its folder that it imports. A module's top-level code may
/// use those. tests/lint/modules.py rules out cycles.
void add_in_order(const std::string& name, std::vector<std::string>& order) {
  if (std::ranges::find(order, name) != order.end()) return;
  for (const auto& imported : all_modules().at(name).imports) {
    if (folder_of(imported) == folder_of(name)) add_in_order(imported, order);
  }
  order.push_back(name);
}

/// Returns the first lines of a linked file, which import the other folders that its modules need.
std::string linked_head(const std::string& folder, const std::vector<std::string>& modules) {
  std::set<std::string> needed;
  for (const auto& name : modules) {
    for (const auto& imported : all_modules().at(name).imports) needed.insert(folder_of(imported));
  }
  needed.erase(folder);

  auto head = fmt::format(
      "{}\n"
      "{}\n"
      "#\n"
      "# The folder `{}` of herdc's runtime, which import.sh sources. A heading names each source file.\n"
      "# shellcheck disable=all # it confuses the locals of different modules, so each is checked alone\n",
      shell_directive, image::banner, folder);
  if (!needed.empty()) head += fmt::format("import {}\n", fmt::join(needed, " "));
  return head;
}

std::string heading(const std::string& path) {
  return fmt::format("\n# {:=<118}\n", fmt::format("==== {} ", path));
}

/// Returns a command that passes a file to `add_runtime_file` of import.sh.
std::string here_document(const std::string& path, std::string_view text) {
  static constexpr std::string_view delimiter = "END_OF_RUNTIME_FILE";
  HERDC_ASSERT(text.ends_with('\n') && text.find(delimiter) == std::string_view::npos,
               path + " must fit into a here-document");
  return fmt::format("add_runtime_file {0} <<'{1}'\n{2}{1}\n", path, delimiter, text);
}

/// Returns `folder` as one script. The files that are not modules come first, because some modules read them
/// while they are sourced.
std::string link_folder(const std::string& folder) {
  std::vector<std::string> modules;
  for (const auto& [name, module] : all_modules()) {
    if (folder_of(name) == folder) add_in_order(name, modules);
  }

  auto script = linked_head(folder, modules);
  for (const auto& [path, text] : all_files()) {
    if (folder_of(path) == folder && !is_module(path, text)) {
      script += heading(path) + here_document(path, text);
    }
  }
  for (const auto& name : modules) script += heading(name + ".sh") + all_modules().at(name).code;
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

artifact::Lines script_head(const std::string& about, Span span) {
  artifact::Lines lines(span);
  lines.add("#!/usr/bin/env bash").add(image::banner).add("#");
  lines.add("# " + artifact::comment_text(about) + " See --help.");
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

artifact::Lines login_table(const model::Model& model, const model::Logins& logins) {
  artifact::Lines lines(model[model.cluster].span);
  lines.add("").add("logins=( # registry, user name, and the secret with the password");
  for (const auto& [registry, login] : logins) {
    const auto secret = model::password_of(model, login);
    lines.add(fmt::format("  {} {} {}", literal(registry), literal(*login.username()), literal(secret->name)),
              {login.key_span(), login.username().span(), login.password().span()});
  }
  lines.add(")");
  return lines;
}

}  // namespace herdc::runtime
