#include "compiler/plan/other_paths.h"

#include <algorithm>

#include "compiler/base/text.h"

namespace herdc::plan {
namespace {

bool is_in_name(char c) {
  return is_letter(c) || is_digit(c) || c == '_' || c == '-';
}

/// A name, or one character that is none.
struct Word {
  std::string_view text;
  bool is_read;  ///< it stands in an expression: in no text, and in front of no `=`
};

bool is_assignment(std::string_view rest) {
  return (rest.starts_with('=') && !rest.starts_with("==")) || rest.starts_with("+=");
}

std::vector<Word> words_of(std::string_view line) {
  std::vector<Word> words;
  std::string open;  // quotes and round brackets
  while (!line.empty()) {
    const bool in_text = open.ends_with('"');
    const auto name = static_cast<std::size_t>(std::ranges::find_if_not(line, is_in_name) - line.begin());
    const auto word = line.substr(0, std::max<std::size_t>(name, in_text && line.front() == '\\' ? 2 : 1));
    line.remove_prefix(word.size());
    if (word == (in_text ? "\"" : ")") && !open.empty())
      open.pop_back();
    else if (word == "\"" || word == (in_text ? "\\(" : "("))
      open += word.back();
    words.push_back({word, !in_text && !is_assignment(line)});
  }
  return words;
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
  std::map<std::pair<schema::BlockType, std::string_view>, std::string_view> only_there;
  for (const auto& [path, id] : other)
    if (!own.contains(path)) only_there[{other_model[id].kind, other_model[id].name}] = path;
  OtherPaths paths;
  for (const auto& [path, id] : own)
    if (const auto same = only_there.find({model[id].kind, model[id].name});
        same != only_there.end() && !other.contains(path))
      paths.emplace(path, same->second);
  return paths;
}

OtherWords other_words(const OtherPaths& paths) {
  OtherWords found;
  for (const auto& [path, other_path] : paths) {
    const auto own = words_of(path), other = words_of(other_path);
    for (std::size_t i = 0; i < own.size() && own.size() == other.size(); ++i)
      if (own[i].is_read && own[i].text != other[i].text) found.emplace(own[i].text, other[i].text);
  }
  return found;
}

std::string with_other_words(std::string_view line, const OtherWords& words) {
  if (words.empty()) return std::string(line);
  std::string result;
  for (const auto& [text, is_read] : words_of(line)) {
    const auto other = is_read ? words.find(text) : words.end();
    result += other == words.end() ? text : other->second;
  }
  return result;
}

}  // namespace herdc::plan
