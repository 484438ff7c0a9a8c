#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace herdc {

/// A hint, optionally with a replacement. Converts implicitly from a plain sentence.
struct Suggestion {
  std::string text;        ///< "" if there is no hint
  std::string wrong = "";  ///< the text to replace with `right`; both are "" if there is no replacement
  std::string right = "";
  bool sure = false;  ///< no other candidate is similarly close
  bool safe = false;  ///< `right` is another notation for `wrong`, so `--fix` may apply it

  Suggestion(std::string sentence) : text(std::move(sentence)) {}
  Suggestion(const char* sentence) : text(sentence) {}
  bool empty() const { return text.empty(); }
};

/// Returns the candidate with the smallest edit distance from `word`, counting a transposition as one edit.
/// Returns std::nullopt if each needs more than 3 edits or about a third of the word's length.
std::optional<std::string> nearest(std::string_view word, const std::vector<std::string>& candidates);

/// Returns whether `word` differs from `right` only in letter case, in `-` and `_`, or in one pair of swapped
/// neighboring letters.
bool has_same_letters(std::string_view word, std::string_view right);

/// Returns "did you mean `X`?" with a replacement, or an empty suggestion if no candidate is close.
Suggestion did_you_mean(std::string_view word, const std::vector<std::string>& candidates);

/// Works like `did_you_mean`, but falls back to `all` followed by a list of the candidates.
Suggestion suggest(std::string_view word, const std::vector<std::string>& candidates, std::string_view all);

}  // namespace herdc
