#include "compiler/plan/other_paths.h"

#include <algorithm>

#include "compiler/base/text.h"

namespace herdc::plan {
namespace {

bool is_in_name(char c) {
  return is_letter(c) || is_digit(c) || c == '_' || c == '-';
}

}  // namespace

Declarations by_path(const model::Model& model) {
  Declarations declarations;
  for (std::uint32_t i = 0; i < model.declarations.size(); ++i)
    if (const model::DeclId id{i}; model[id].in_use) declarations.emplace(model[id].path, id);
  return declarations;
}

OtherPaths other_paths(const model::Model& model, const Declarations& own, const model::Model& other_model,
                       const Declarations& other) {
  std::map<std::pair<schema::Shape, std::string_view>, std::string_view> only_there;
  for (const auto& [path, id] : other)
    if (!own.contains(path)) only_there[{other_model[id].kind, other_model[id].name}] = path;
  OtherPaths paths;
  for (const auto& [path, id] : own)
    if (const auto same = only_there.find({model[id].kind, model[id].name});
        same != only_there.end() && !other.contains(path))
      paths.emplace(path, same->second);
  return paths;
}

std::string with_other_paths(std::string_view text, const OtherPaths& paths) {
  std::string result;
  while (!text.empty()) {
    const auto size = static_cast<std::size_t>(std::ranges::find_if_not(text, is_in_name) - text.begin());
    const auto word = text.substr(0, std::max<std::size_t>(size, 1));
    const auto other = result.ends_with('.') || result.ends_with('"') ? paths.end() : paths.find(word);
    result += other == paths.end() ? word : other->second;
    text.remove_prefix(word.size());
  }
  return result;
}

}  // namespace herdc::plan
