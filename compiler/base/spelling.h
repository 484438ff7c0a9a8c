#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace herdc {

/// What somebody may have meant, in a sentence; any sentence is one.
struct Suggestion {
  std::string text;        ///< "" for none
  std::string wrong = "";  ///< the word that was written, and what it should be; "" when that is not known
  std::string right = "";
  bool sure = false;  ///< no other candidate is nearly as near
  bool safe = false;  ///< `right` is another notation for `wrong`, so `--fix` may apply it

  Suggestion(std::string sentence) : text(std::move(sentence)) {}
  Suggestion(const char* sentence) : text(sentence) {}
  bool empty() const { return text.empty(); }
};

/// The candidate that `word` was probably meant to be: fewest edits (a swap of neighbours is one), at most a
/// third of the word's length; the first of several equally near ones in the order given.
std::optional<std::string> nearest(std::string_view word, const std::vector<std::string>& candidates);

/// Returns whether `word` differs from `right` only in letter case, in `-` and `_`, or in one pair of swapped
/// neighboring letters.
bool has_same_letters(std::string_view word, std::string_view right);

/// "did you mean `service`?", or nothing.
Suggestion did_you_mean(std::string_view word, const std::vector<std::string>& candidates);

/// "did you mean `service`?" or, when nothing is near, `all` and the candidates: "the kinds are a, b and c".
Suggestion suggest(std::string_view word, const std::vector<std::string>& candidates, std::string_view all);

}  // namespace herdc
