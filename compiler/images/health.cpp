#include "compiler/images/health.h"

#include <ranges>

#include "compiler/formats/dockerfile/arguments.h"
#include "compiler/model/workloads.h"
#include "compiler/support/base/text.h"

namespace herdc::image {
namespace {

/// Returns the command of `HEALTHCHECK CMD` in shell or exec form, or "" for `HEALTHCHECK NONE`.
std::string command_of(dockerfile::Instruction check) {
  if (check.words.size() < 2) return "";
  auto& arguments = check.arguments.text;
  arguments.erase(0, arguments.find(check.words[1].text, check.words[0].text.size()));
  check.words.erase(check.words.begin());
  std::vector<std::string> words;
  for (const auto& word : dockerfile::run_words(check)) words.push_back(word.text);
  return join(words, " ");
}

/// Returns the value of `--interval`, or "" if the instruction has none.
std::string interval_of(const dockerfile::Instruction& check) {
  constexpr std::string_view prefix = "--interval=";
  for (const auto& flag : check.flags) {
    if (flag.text.starts_with(prefix)) return flag.text.substr(prefix.size());
  }
  return "";
}

}  // namespace

InheritedCheck inherited_check(const model::Model& model, const Contexts& images,
                               const model::Declaration& workload) {
  for (const auto id : model::image_lineage(model, workload)) {
    if (const auto* settings = model::settings_of(model, id);
        settings != nullptr && !settings->health.empty()) {
      return {.command = join({settings->health.begin() + 1, settings->health.end()}, " "), .interval = ""};
    }
    const auto found = images.contexts.find(id);
    if (found == images.contexts.end()) continue;
    const auto& context = found->second;
    const auto chain =
        dockerfile::stage_chain(dockerfile::parse(context.files.front().bytes), context.options);
    for (const auto& instruction : chain | std::views::reverse) {
      if (instruction.keyword != "HEALTHCHECK") continue;
      return {.command = command_of(instruction), .interval = interval_of(instruction)};
    }
  }
  return {};
}

bool has_shell(const model::Model& model, const Contexts& images, const model::Declaration& workload) {
  bool has_run_shell = false;
  for (const auto id : model::image_lineage(model, workload)) {
    const auto found = images.contexts.find(id);
    if (found == images.contexts.end()) continue;
    if (found->second.shell == ShellUse::custom) return false;  // Docker would run the check with that one
    has_run_shell |= found->second.shell == ShellUse::standard;
  }
  return has_run_shell;
}

}  // namespace herdc::image
