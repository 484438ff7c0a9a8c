#include "compiler/runtime/runtime.h"

#include <fmt/format.h>

#include <algorithm>

#include "compiler/formats/artifact/shell_words.h"
#include "compiler/images/contexts.h"
#include "compiler/support/base/assert.h"
#include "compiler/support/base/text.h"

namespace herdc::runtime {

std::string_view body(const embedded::File& file) {
  auto text = file.bytes.substr(file.bytes.find('\n') + 1);
  while (text.ends_with('\n')) text.remove_suffix(1);
  return text;
}

std::string_view part(std::string_view name, std::span<const embedded::File> files) {
  const auto path = std::string(name) + ".sh";
  const auto file = std::ranges::find(files, path, &embedded::File::path);
  HERDC_ASSERT(file != files.end(), "the script fragment " + path + " must be embedded");
  return body(*file);
}

std::vector<std::string_view> agent_parts() {
  return {part("messages"),  part("report"),     part("logins"),       part("host_name"),
          part("agent_log"), part("agent_host"), part("agent_private")};
}

artifact::Lines library(Span origin, const std::vector<std::string_view>& parts) {
  artifact::Lines lines(origin);
  lines.add(image::banner).add("#");
  lines.add(
      "# The code of the scripts in this directory, which is the same in every project. Do not run it "
      "directly.");
  lines.add("# shellcheck shell=bash");
  lines.add("# shellcheck disable=SC2016 # jq and awk have their own variables");
  lines.add(
      "# shellcheck disable=SC2034,SC2154 # the scripts set some variables, and use only some of the others");
  for (const auto text : parts) lines.add("").add(text);
  return lines;
}

artifact::Lines script_head(const std::string& about, std::initializer_list<Span> origins) {
  artifact::Lines lines(*origins.begin());
  lines.add("#!/usr/bin/env bash").add(image::banner).add("#");
  lines.add("# " + artifact::comment_text(about) + " See --help.", origins);
  lines.add("# shellcheck disable=SC2034 # these variables are read by the shared functions");
  lines.add("# shellcheck disable=SC2016 # a `$` in single quotes is literal on purpose");
  lines.add("set -euo pipefail");
  return lines;
}

void add_library(artifact::Lines& lines) {
  lines.add("# shellcheck source=/dev/null # lib.sh is checked separately");
  lines.add(". \"$(dirname -- \"${BASH_SOURCE[0]}\")/lib.sh\"");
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
