#include "compiler/support/base/spelling.h"

#include <fmt/format.h>

#include <algorithm>

#include "compiler/support/base/text.h"

namespace herdc {
namespace {

// Computes the optimal string alignment distance. Returns `limit + 1` as soon as it exceeds `limit`.
std::size_t edit_distance(std::string_view a, std::string_view b, std::size_t limit) {
  if (std::max(a.size(), b.size()) - std::min(a.size(), b.size()) > limit) return limit + 1;
  std::vector<std::size_t> before_last(b.size() + 1), last(b.size() + 1), row(b.size() + 1);
  for (std::size_t j = 0; j <= b.size(); ++j) last[j] = j;
  for (std::size_t i = 1; i <= a.size(); ++i) {
    row[0] = i;
    for (std::size_t j = 1; j <= b.size(); ++j) {
      const std::size_t substitution = last[j - 1] + (a[i - 1] == b[j - 1] ? 0 : 1);
      row[j] = std::min({last[j] + 1, row[j - 1] + 1, substitution});
      const bool swapped = i > 1 && j > 1 && a[i - 1] == b[j - 2] && a[i - 2] == b[j - 1];
      if (swapped) row[j] = std::min(row[j], before_last[j - 2] + 1);
    }
    if (std::ranges::min(row) > limit) return limit + 1;
    before_last.swap(last);
    last.swap(row);
  }
  return last[b.size()];
}

/// Returns true if no other candidate is almost as close as `found`.
bool is_unambiguous(std::string_view word, std::string_view found,
                    const std::vector<std::string>& candidates) {
  const auto limit = edit_distance(word, to_lower(found), word.size()) + 1;
  return std::none_of(candidates.begin(), candidates.end(), [&](const std::string& other) {
    return other != found && edit_distance(word, to_lower(other), limit) <= limit;
  });
}

/// Extracts the digits. Names with different digits, such as `data1` and `data2`, are siblings rather than
/// typos.
std::string digits_of(std::string_view word) {
  std::string digits;
  std::copy_if(word.begin(), word.end(), std::back_inserter(digits), is_digit);
  return digits;
}

/// Returns true if `part` is a plausible typo of `right`. Excludes pairs such as `rw` and `ro`, or `certa`
/// and `certb`.
bool is_misspelt(const std::string& part, const std::string& right) {
  constexpr std::size_t shortest = 4;
  if (part == right) return true;
  if (part.size() == right.size() && part.substr(0, part.size() - 1) == right.substr(0, right.size() - 1)) {
    return false;
  }
  const bool swapped = std::is_permutation(part.begin(), part.end(), right.begin(), right.end());
  return (swapped || right.size() >= shortest) && edit_distance(part, right, 1) <= 1;
}

/// Applies `is_misspelt` to each dash-separated part, because sibling names often differ in one whole part.
bool parts_are_misspelt(std::string_view word, std::string_view found) {
  const auto joined = [](std::string_view text) { return replace_all(replace_all(text, "-", ""), "_", ""); };
  if (joined(word) == joined(found)) return true;
  const auto parts = split(replace_all(word, "_", "-"), "-");
  const auto right = split(replace_all(found, "_", "-"), "-");
  return parts.size() == right.size() && std::equal(parts.begin(), parts.end(), right.begin(), is_misspelt);
}

/// Suggests the only candidate that starts with `word`, such as `repository` for `repo`.
Suggestion shortened(std::string_view word, const std::vector<std::string>& candidates) {
  constexpr std::size_t shortest = 3;
  const auto begins = [&](const std::string& candidate) { return candidate.starts_with(word); };
  if (word.size() < shortest || std::count_if(candidates.begin(), candidates.end(), begins) != 1) return "";
  const auto& found = *std::find_if(candidates.begin(), candidates.end(), begins);
  Suggestion suggestion(fmt::format("did you mean `{}`?", found));
  suggestion.right = found;
  suggestion.wrong = word;
  suggestion.sure = false;
  return suggestion;
}

}  // namespace

std::optional<std::string> nearest(std::string_view word, const std::vector<std::string>& candidates) {
  if (word.size() > 64) return std::nullopt;
  std::optional<std::string> best;
  constexpr std::size_t most = 3;  // more edits would match unrelated names
  std::size_t limit = std::clamp<std::size_t>((word.size() + 1) / 3, 1, most);
  auto found = limit + 1;
  for (const auto& candidate : candidates) {
    const auto distance = edit_distance(word, candidate, limit);
    if (distance > limit || distance >= std::max(word.size(), candidate.size())) continue;
    if (distance == 0) return candidate;
    const bool extends = best && candidate.starts_with(word) &&
                         !best->starts_with(word);  // on a tie, prefer a candidate that extends the word
    if (distance == found && !extends) continue;
    best = candidate;
    limit = found = distance;
  }
  return best;
}

bool has_same_letters(std::string_view word, std::string_view right) {
  const auto letters = [](std::string_view text) {
    return replace_all(replace_all(to_lower(text), "-", ""), "_", "");
  };
  const auto a = letters(word), b = letters(right);
  return edit_distance(a, b, 1) <= 1 && std::is_permutation(a.begin(), a.end(), b.begin(), b.end());
}

Suggestion did_you_mean(std::string_view word, const std::vector<std::string>& candidates) {
  auto found = nearest(word, candidates);
  if (!found) found = nearest(to_lower(word), candidates);
  for (const auto& candidate : candidates) {
    if (candidate.size() == word.size() && to_lower(candidate) == to_lower(word)) found = candidate;
  }
  if (!found) return shortened(word, candidates);
  Suggestion suggestion(fmt::format("did you mean `{}`?", *found));
  suggestion.wrong = word;
  suggestion.right = *found;
  suggestion.sure = digits_of(word) == digits_of(*found) &&
                    parts_are_misspelt(to_lower(word), to_lower(*found)) &&
                    is_unambiguous(to_lower(word), *found, candidates);
  return suggestion;
}

Suggestion suggest(std::string_view word, const std::vector<std::string>& candidates, std::string_view all) {
  auto near = did_you_mean(word, candidates);
  if (!near.empty() || candidates.empty()) return near;
  constexpr std::size_t max_listed = 60;
  std::vector listed(candidates.begin(),
                     candidates.begin() + std::min<std::ptrdiff_t>(std::ssize(candidates), max_listed));
  if (candidates.size() > max_listed) {
    listed.push_back(fmt::format("{} more", candidates.size() - max_listed));
  }
  return fmt::format("{} {}", all, enumerate(listed));
}

}  // namespace herdc
