#pragma once

#include <string>

#include "compiler/base/spelling.h"

namespace herdc::diagnostics {

/// A hint that knows what to write: `right` where `wrong` stands in the place of the diagnostic. The sentence
/// may be empty, when the message says it already.
inline Suggestion replacing(std::string sentence, std::string wrong, std::string right) {
  Suggestion suggestion(std::move(sentence));
  suggestion.wrong = std::move(wrong);
  suggestion.right = std::move(right);
  return suggestion;
}

/// Marks the replacement as one that `--fix` applies, if `condition` holds. See `Fix` for the criterion.
inline Suggestion safe_if(bool condition, Suggestion suggestion) {
  suggestion.safe = condition;
  return suggestion;
}

}  // namespace herdc::diagnostics
