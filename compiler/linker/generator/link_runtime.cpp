// Links the Bash library of runtime/ while herdc is built; see cmake/runtime.cmake.
//
//   link_runtime FOLDER      Prints the folder as one script.
//   link_runtime --imports   Prints "FOLDER NEEDED..." for each folder with all that it needs, including
//   itself.
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <herdc/embedded_runtime_files.h>

#include <algorithm>
#include <cstdio>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "compiler/images/banner.h"
#include "compiler/support/base/assert.h"
#include "compiler/support/base/text.h"
#include "compiler/support/digraph/digraph.h"

namespace herdc::runtime {
namespace {

constexpr std::string_view shell_directive = "# shellcheck shell=bash";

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
    for (const auto& [path, text, is_executable, digest] : embedded::runtime_files) {
      if (is_module(path, text)) result.emplace(path.substr(0, path.rfind('.')), read_module(text));
    }
    return result;
  }();
  return modules;
}

/// Returns one line for each folder: its name, and then the folders that it needs.
std::string list_imports() {
  std::set<std::string> folders;
  Digraph<std::string>::Arcs arcs;
  for (const auto& [name, module] : all_modules()) {
    folders.insert(folder_of(name));
    for (const auto& imported : module.imports) arcs.emplace_back(folder_of(name), folder_of(imported));
  }
  const Digraph<std::string> imports(arcs);
  std::string text;
  for (const auto& folder : folders) {
    text += fmt::format("{} {}\n", folder, fmt::join(imports.reachable_from({folder}), " "));
  }
  return text;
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

std::string heading(std::string_view path) {
  return fmt::format("\n# {:=<118}\n", fmt::format("==== {} ", path));
}

/// Returns a command that passes a file to `add_runtime_file` of import.sh.
std::string here_document(std::string_view path, std::string_view text) {
  static constexpr std::string_view delimiter = "END_OF_RUNTIME_FILE";
  HERDC_ASSERT(text.ends_with('\n') && text.find(delimiter) == std::string_view::npos,
               fmt::format("{} must fit into a here-document", path));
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
  for (const auto& [path, text, is_executable, digest] : embedded::runtime_files) {
    if (folder_of(path) == folder && !is_module(path, text)) {
      script += heading(path) + here_document(path, text);
    }
  }
  for (const auto& name : modules) script += heading(name + ".sh") + all_modules().at(name).code;
  return script;
}

}  // namespace
}  // namespace herdc::runtime

int main(int argc, char** argv) {
  if (argc != 2) return 2;
  const std::string word = argv[1];
  const auto text = word == "--imports" ? herdc::runtime::list_imports() : herdc::runtime::link_folder(word);
  return std::fwrite(text.data(), 1, text.size(), stdout) == text.size() && std::fflush(stdout) == 0 ? 0 : 1;
}
