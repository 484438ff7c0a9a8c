#include "tools/plan/excerpts.h"

#include <algorithm>

#include "compiler/support/base/text.h"

namespace herdc::diff {
namespace {

constexpr std::size_t max_excerpt = 72;     ///< bytes
constexpr std::size_t context_length = 16;  ///< bytes of unchanged text around a difference
constexpr std::string_view separators = " ,;/\n";

bool is_inside_character(std::string_view text, std::size_t at) {
  return at < text.size() && (static_cast<unsigned char>(text[at]) & 0xC0) == 0x80;
}

std::size_t common_prefix_length(std::string_view a, std::string_view b) {
  return static_cast<std::size_t>(std::mismatch(a.begin(), a.end(), b.begin(), b.end()).first - a.begin());
}

std::size_t common_suffix_length(std::string_view a, std::string_view b) {
  return static_cast<std::size_t>(std::mismatch(a.rbegin(), a.rend(), b.rbegin(), b.rend()).first -
                                  a.rbegin());
}

/// Returns an offset shortly before the first difference, preferably at the start of a word.
std::size_t begin_of_excerpt(std::string_view value, std::size_t same) {
  if (same <= context_length) return 0;
  auto begin = same - context_length;
  const auto separator = value.substr(begin, context_length / 2).find_first_of(separators);
  if (separator != std::string_view::npos) return begin + separator + 1;
  while (is_inside_character(value, begin)) --begin;
  return begin;
}

std::size_t end_of_excerpt(std::string_view value, std::size_t begin, std::size_t same) {
  auto end = value.size() - (same > context_length ? same - context_length : 0);
  if (end > begin + max_excerpt) {
    end = begin + max_excerpt;
    const auto separator = value.find_last_of(separators, end);
    if (separator != std::string_view::npos && separator > begin + max_excerpt / 2) end = separator;
  }
  while (is_inside_character(value, end)) ++end;
  return end;
}

/// Returns the abbreviation of the text before the excerpt.
std::string head(std::string_view value, std::size_t begin) {
  if (begin == 0) return "";
  const auto space = value.find(' ');
  if (space >= begin || space > max_excerpt / 2) return "…";
  return single_line(value.substr(0, space + 1)) + (space + 1 < begin ? "…" : "");
}

std::string excerpt(std::string_view value, std::size_t begin, std::size_t end) {
  if (value.empty()) return "none";
  const bool is_ambiguous = value == "none" || value.front() == ' ' || value.back() == ' ';
  if (is_ambiguous && value.size() <= max_excerpt) return "'" + single_line(value) + "'";
  return head(value, begin) + single_line(value.substr(begin, end - begin)) + (end < value.size() ? "…" : "");
}

}  // namespace

std::string single_line(std::string_view text) {
  auto lines = split(text, "\n");
  for (auto& line : lines) line = printable(line);
  return join(lines, "\\n");
}

Excerpts excerpts(std::string_view before, std::string_view after) {
  if (std::max(before.size(), after.size()) <= max_excerpt) {
    return {excerpt(before, 0, before.size()), excerpt(after, 0, after.size())};
  }
  const auto same = common_prefix_length(before, after), begin = begin_of_excerpt(before, same);
  const auto rest = common_suffix_length(before.substr(same), after.substr(same));
  return {excerpt(before, begin, end_of_excerpt(before, begin, rest)),
          excerpt(after, begin, end_of_excerpt(after, begin, rest))};
}

}  // namespace herdc::diff
