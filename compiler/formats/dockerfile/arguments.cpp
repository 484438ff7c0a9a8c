#include "compiler/formats/dockerfile/arguments.h"

#include <algorithm>

#include "compiler/formats/dockerfile/commands.h"
#include "compiler/support/base/json.h"
#include "compiler/support/base/text.h"

namespace herdc::dockerfile {
namespace {

/// Returns the length of the first pattern element: 1 for "?" or "a", more for "[…]".
std::size_t element_length(std::string_view pattern) {
  const auto close = pattern[0] == '[' ? pattern.find(']', 2) : std::string_view::npos;
  return close == std::string_view::npos ? 1 : close + 1;
}

/// Matches one path component. Only the last `*` needs backtracking.
bool matches_component(std::string_view pattern, std::string_view part) {
  std::string_view after_star, tried;
  bool star = false;
  while (!part.empty()) {
    if (!pattern.empty() && pattern[0] == '*') {
      pattern.remove_prefix(1);
      star = true;
      after_star = pattern;
      tried = part;
      continue;
    }
    const auto length = pattern.empty() ? 0 : element_length(pattern);
    if (length > 1 || (length == 1 && (pattern[0] == '?' || pattern[0] == part[0]))) {
      pattern.remove_prefix(length);
      part.remove_prefix(1);
    } else if (star) {
      tried.remove_prefix(1);
      part = tried;
      pattern = after_star;
    } else {
      return false;
    }
  }
  return pattern.find_first_not_of('*') == std::string_view::npos;
}

}  // namespace

bool Quoting::is_literal(char c) {
  const bool literal = escaped_ || quote_ != 0;
  if (escaped_) {
    escaped_ = false;
  } else if (c == escape_ && quote_ != '\'') {
    escaped_ = true;
  } else if (quote_ == 0 && (c == '"' || c == '\'')) {
    quote_ = c;
  } else if (c == quote_) {
    quote_ = 0;
  }
  return literal;
}

QuotedWords split_quoted(std::string_view text, char escape) {
  std::vector<std::string_view> words;
  Quoting quoting(escape);
  std::size_t begin = 0;
  for (std::size_t at = 0; at <= text.size(); ++at) {
    if (at < text.size() && (quoting.is_literal(text[at]) || space_size(text, at) != 1)) continue;
    if (at > begin) words.push_back(text.substr(begin, at - begin));
    begin = at + 1;
  }
  return {std::move(words), quoting.is_closed()};
}

std::optional<std::vector<std::string>> json_arguments(const Instruction& instruction) {
  if (!instruction.arguments.text.starts_with('[')) return std::nullopt;
  const auto parsed = json::parse(instruction.arguments.text);
  if (!parsed || parsed->array() == nullptr) return std::nullopt;
  std::vector<std::string> found;
  for (const auto& item : *parsed->array()) {
    if (item.text() == nullptr) return std::nullopt;
    found.push_back(*item.text());
  }
  return found;
}

std::vector<Word> written_sources(const Instruction& instruction) {
  auto sources = instruction.words;
  if (const auto listed = json_arguments(instruction)) {
    sources.clear();
    for (const auto& item : *listed) sources.push_back({item, instruction.arguments.range});
  }
  if (!sources.empty()) sources.pop_back();
  std::erase_if(sources, [&](const Word& source) {
    return std::ranges::any_of(instruction.heredocs, [&](const Heredoc& heredoc) {
      return source.range.begin >= heredoc.marker.begin && source.range.end <= heredoc.marker.end;
    });
  });
  return sources;
}

std::string without_quotes(std::string_view word) {
  std::string text;
  for (const char c : word) {
    if (c != '"' && c != '\'' && c != '\\') text += c;
  }
  return text;
}

std::string path_in_context(std::string_view source) {
  std::vector<std::string> parts;
  for (const auto& part : split(source, "/")) {
    if (part.empty() || part == ".") continue;
    if (part != "..") {
      parts.push_back(part);
    } else if (!parts.empty()) {
      parts.pop_back();
    }
  }
  return join(parts, "/");
}

bool leaves_context(std::string_view source) {
  std::size_t depth = 0;
  for (const auto& part : split(source, "/")) {
    if (part.empty() || part == ".") continue;
    if (part == ".." && depth == 0) return true;
    depth = part == ".." ? depth - 1 : depth + 1;
  }
  return false;
}

std::vector<Word> run_words(const Instruction& run) {
  const auto listed = json_arguments(run);
  if (!listed) return run.words;
  std::vector<Word> words;
  for (const auto& item : *listed) {
    for (auto& word : shell_words(item)) words.push_back({std::move(word), run.arguments.range});
  }
  return words;
}

std::vector<Assignment> assignments(const Instruction& instruction) {
  const auto& words = instruction.words;
  std::vector<Assignment> found;
  if (words.empty()) return found;
  const bool legacy_form = instruction.keyword != "ARG" && words[0].text.find('=') == std::string::npos;
  Quoting quoting(instruction.escape);
  bool in_quotes = false;
  for (const auto& word : words) {
    const auto equals = word.text.find('=');
    if (in_quotes || (legacy_form && !found.empty())) {
      auto& written = found.back().written;
      written = written ? std::move(*written) + " " + word.text : word.text;
    } else if (legacy_form || equals == std::string::npos) {
      found.push_back({without_quotes(word.text), "", word.range, std::nullopt});
    } else {
      found.push_back(
          {without_quotes(word.text.substr(0, equals)), "", word.range, word.text.substr(equals + 1)});
    }
    for (const char c : word.text) quoting.is_literal(c);
    in_quotes = quoting.is_literal(' ');
  }
  for (auto& assignment : found) assignment.value = without_quotes(assignment.written.value_or(""));
  return found;
}

bool matches_pattern(std::string_view source, std::string_view path) {
  for (;;) {
    const auto pattern_end = source.find('/'), part_end = path.find('/');
    if (!matches_component(source.substr(0, pattern_end), path.substr(0, part_end))) return false;
    if (pattern_end == source.npos || part_end == path.npos) return pattern_end == part_end;
    source.remove_prefix(pattern_end + 1);
    path.remove_prefix(part_end + 1);
  }
}

}  // namespace herdc::dockerfile
