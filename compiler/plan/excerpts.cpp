#include "compiler/plan/excerpts.h"

#include <algorithm>

#include "compiler/base/text.h"

namespace herdc::plan {
namespace {

constexpr std::size_t longest = 72;  ///< characters of a value
constexpr std::size_t around = 16;   ///< of those that are the same beside what differs
constexpr std::string_view separators = " ,;/\n";

bool is_inside_character(std::string_view text, std::size_t at) {
  return at < text.size() && (static_cast<unsigned char>(text[at]) & 0xC0) == 0x80;
}

/// How many bytes both begin with.
std::size_t same_begin(std::string_view a, std::string_view b) {
  return static_cast<std::size_t>(std::mismatch(a.begin(), a.end(), b.begin(), b.end()).first - a.begin());
}

/// How many bytes both end with.
std::size_t same_end(std::string_view a, std::string_view b) {
  return static_cast<std::size_t>(std::mismatch(a.rbegin(), a.rend(), b.rbegin(), b.rend()).first -
                                  a.rbegin());
}

/// Some characters before the place where two values begin to differ; at the start of a word, if there is
/// one.
std::size_t begin_of_excerpt(std::string_view value, std::size_t same) {
  if (same <= around) return 0;
  auto begin = same - around;
  const auto separator = value.substr(begin, around / 2).find_first_of(separators);
  if (separator != std::string_view::npos) return begin + separator + 1;
  while (is_inside_character(value, begin)) --begin;
  return begin;
}

std::size_t end_of_excerpt(std::string_view value, std::size_t begin, std::size_t same) {
  auto end = value.size() - (same > around ? same - around : 0);
  if (end > begin + longest) {
    end = begin + longest;
    const auto separator = value.find_last_of(separators, end);
    if (separator != std::string_view::npos && separator > begin + longest / 2) end = separator;
  }
  while (is_inside_character(value, end)) ++end;
  return end;
}

/// What stands for all before the excerpt.
std::string head(std::string_view value, std::size_t begin) {
  if (begin == 0) return "";
  const auto space = value.find(' ');
  if (space >= begin || space > longest / 2) return "…";
  return in_one_line(value.substr(0, space + 1)) + (space + 1 < begin ? "…" : "");
}

std::string excerpt(std::string_view value, std::size_t begin, std::size_t end) {
  if (value.empty()) return "none";
  const bool misleads = value == "none" || value.front() == ' ' || value.back() == ' ';
  if (misleads && value.size() <= longest) return "'" + in_one_line(value) + "'";
  return head(value, begin) + in_one_line(value.substr(begin, end - begin)) + (end < value.size() ? "…" : "");
}

}  // namespace

std::string in_one_line(std::string_view text) {
  auto lines = split(text, "\n");
  for (auto& line : lines) line = printable(line);
  return join(lines, "\\n");
}

Excerpts excerpts(std::string_view before, std::string_view after) {
  if (std::max(before.size(), after.size()) <= longest)
    return {excerpt(before, 0, before.size()), excerpt(after, 0, after.size())};
  const auto same = same_begin(before, after), begin = begin_of_excerpt(before, same);
  const auto rest = same_end(before.substr(same), after.substr(same));
  return {excerpt(before, begin, end_of_excerpt(before, begin, rest)),
          excerpt(after, begin, end_of_excerpt(after, begin, rest))};
}

}  // namespace herdc::plan
