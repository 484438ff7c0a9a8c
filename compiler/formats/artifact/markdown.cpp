// Sources: the GitHub Flavored Markdown Spec 0.29, "Autolinked references and URLs" in GitHub's
// documentation, and "GitLab-specific references" and "Quick actions" in GitLab's.

#include "compiler/formats/artifact/markdown.h"

#include <algorithm>

#include "compiler/support/base/regex.h"
#include "compiler/support/base/text.h"

namespace herdc::artifact {
namespace {

std::string one_line(std::string_view text) {
  return printable(replace_all(text, "\n", "\\n"));
}

/// Returns more backticks than any run of them in `text`, and at least `shortest`.
std::string fence_for(std::string_view text, std::size_t shortest) {
  std::size_t run = 0;
  for (const char c : text) {
    run = c == '`' ? run + 1 : 0;
    shortest = std::max(shortest, run + 1);
  }
  return std::string(shortest, '`');
}

/// Returns whether every renderer shows a word as it is. The first one may start a line.
bool is_inert(std::string_view word, bool is_first) {
  // An underscore between two letters or digits cannot start or end an emphasis.
  static const Regex plain(R"(([[:alnum:]]+(_[[:alnum:]]+)*|[-.,:;/()'"?=]|[^[:ascii:]])*)");
  static const Regex link_or_emoji(R"(.*((?i:www\.)|//|:[^:]*:).*)"), block_start(R"([-=/:].*|\d+[.)])");
  return plain.matches(word) && !link_or_emoji.matches(word) && !(is_first && block_start.matches(word));
}

/// Escapes each `|`. Some renderers count the backslashes before one, so those are doubled.
std::string cell_source(std::string_view source) {
  std::string cell;
  std::size_t backslashes = 0;
  for (const char c : source) {
    if (c == '|') cell.append(backslashes + 1, '\\');
    backslashes = c == '\\' ? backslashes + 1 : 0;
    cell += c;
  }
  return cell;
}

}  // namespace

Markdown Markdown::built_in(std::string_view markup) {
  Markdown result;
  result.source_ = markup;
  return result;
}

Markdown Markdown::text(std::string_view prose) {
  Markdown result;
  static const Regex has_simple_spans("[^`]*(`[^`]+`[^`]*)*");
  const auto line = one_line(trim(prose));
  const auto parts = has_simple_spans.matches(line) ? split(line, "`") : std::vector{line};
  for (std::size_t i = 0; i < parts.size(); ++i) {
    if (i % 2 == 1) {
      result += code(parts[i]);
      continue;
    }
    std::vector<Markdown> words;
    bool is_first = result.empty();
    for (const auto& word : split(parts[i], " ")) {
      if (word.empty() && is_first) continue;  // an indentation would start a code block
      words.push_back(is_inert(word, is_first) ? built_in(word) : code(word));
      is_first = false;
    }
    result += join(words, " ");
  }
  return result;
}

Markdown Markdown::code(std::string_view text) {
  if (text.empty()) return {};
  const auto shown = one_line(text), fence = fence_for(shown, 1);
  const auto* space = fence.size() > 1 ? " " : "";
  return built_in(fence + space + shown + space + fence);
}

Markdown Markdown::code_block(const Markdown& language, std::string_view lines) {
  if (lines.ends_with('\n')) lines.remove_suffix(1);
  const auto fence = fence_for(lines, 3);
  auto block = fence + language.source_ + "\n";
  for (const auto& line : split(lines, "\n")) block += printable(line) + "\n";
  return built_in(block + fence + "\n");
}

Markdown Markdown::list_item(const Markdown& content) {
  return "- " + content + "\n";
}

Markdown Markdown::table_head(const std::vector<Markdown>& titles) {
  auto head = table_row(titles);
  for (std::size_t i = 0; i < titles.size(); ++i) head += "|---";
  return head + "|\n";
}

Markdown Markdown::table_row(const std::vector<Markdown>& cells) {
  std::string row = "|";
  for (const auto& cell : cells) row += " " + cell_source(cell.source_) + " |";
  return built_in(row + "\n");
}

Markdown Markdown::join(const std::vector<Markdown>& parts, const Markdown& separator) {
  Markdown result;
  for (const auto& part : parts) {
    if (&part != &parts.front()) result += separator;
    result += part;
  }
  return result;
}

Markdown& Markdown::operator+=(const Markdown& other) {
  // The fences of two adjacent code spans would merge into one, which closes neither.
  if (source_.ends_with('`') && other.source_.starts_with('`')) source_ += ' ';
  source_ += other.source_;
  return *this;
}

}  // namespace herdc::artifact
