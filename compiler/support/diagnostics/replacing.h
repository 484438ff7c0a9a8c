#pragma once

#include <string>

#include "compiler/support/base/spelling.h"

namespace herdc::diagnostics {

/// Creates a hint with a fix that replaces `wrong` with `right` inside the diagnostic's span. If `sentence`
/// is empty, only the fix is added.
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
