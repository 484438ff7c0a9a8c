#include "compiler/linker/runtime.h"

#include <fmt/format.h>
#include <herdc/embedded_linked_runtime.h>
#include <herdc/embedded_runtime_files.h>

#include <algorithm>
#include <map>

#include "compiler/formats/artifact/shell_words.h"
#include "compiler/images/banner.h"
#include "compiler/support/base/assert.h"
#include "compiler/support/base/text.h"

namespace herdc::runtime {
namespace {

const embedded::File& find_file(std::span<const embedded::File> files, std::string_view path) {
  const auto found = std::ranges::find(files, path, &embedded::File::path);
  HERDC_ASSERT(found != files.end(), fmt::format("the runtime must have {}", path));
  return *found;
}

/// Returns the folder of `module` and those that it needs.
const std::vector<std::string>& folders_for(std::string_view module) {
  static const auto imports = [] {
    std::map<std::string, std::vector<std::string>, std::less<>> result;
    for (const auto& line :
         split(trim(find_file(embedded::linked_runtime, "imports.txt").bytes, "\n"), "\n")) {
      const auto words = split(line, " ");
      result[words.front()].assign(words.begin() + 1, words.end());
    }
    return result;
  }();
  file(fmt::format("{}.sh", module));  // asserts that the module exists
  return imports.find(module.substr(0, module.find('/')))->second;
}

constexpr const char* entry_point = "runtime/import.sh";

std::string linked_path(const std::string& folder) {
  return fmt::format("runtime/{}.sh", folder);
}

}  // namespace

std::string_view file(std::string_view path) {
  return find_file(embedded::runtime_files, path).bytes;
}

std::set<std::string> paths_for(std::string_view module) {
  std::set<std::string> paths = {entry_point};
  for (const auto& folder : folders_for(module)) paths.insert(linked_path(folder));
  return paths;
}

void add_module(artifact::Tree& tree, std::string_view module, const model::Declaration& cluster) {
  const auto add = [&](const std::string& path, const embedded::File& source) {
    tree.add(artifact::built_in(path, "cluster " + cluster.name, source.bytes, source.sha256, cluster.span));
  };
  if (!tree.artifacts.contains(entry_point)) {
    add(entry_point, find_file(embedded::runtime_files, "import.sh"));
  }
  for (const auto& folder : folders_for(module)) {
    const auto path = linked_path(folder);
    if (!tree.artifacts.contains(path)) add(path, find_file(embedded::linked_runtime, folder + ".sh"));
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
