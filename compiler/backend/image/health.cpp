#include "compiler/backend/image/health.h"

#include <algorithm>

#include "compiler/formats/dockerfile/arguments.h"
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

std::string inherited_command(const Contexts& images, const std::string& reference);

std::string command_in(const Contexts& images, const Context& context) {
  const auto chain = dockerfile::stage_chain(dockerfile::parse(context.files.front().bytes), context.options);
  if (chain.empty() || chain.front().words.empty()) return "";
  auto command = inherited_command(images, chain.front().words[0].text);
  for (const auto& instruction : chain)
    if (instruction.keyword == "HEALTHCHECK") command = command_of(instruction);
  return command;
}

std::string inherited_command(const Contexts& images, const std::string& reference) {
  const auto found = std::find_if(images.contexts.begin(), images.contexts.end(),
                                  [&](const auto& row) { return row.second.reference == reference; });
  return found == images.contexts.end() ? "" : command_in(images, found->second);
}

}  // namespace

std::string health_command(const Contexts& images, model::DeclId image) {
  const auto found = images.contexts.find(image);
  return found == images.contexts.end() ? "" : command_in(images, found->second);
}

}  // namespace herdc::image
