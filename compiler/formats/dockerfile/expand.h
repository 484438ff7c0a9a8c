#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "compiler/support/base/result.h"

namespace herdc::dockerfile {

/// Returns the value of a variable, or std::nullopt if it is not set.
using VariableLookup = std::function<std::optional<std::string>(const std::string& name)>;

/// What `$NAME` expands to if the variable is not set.
enum class Unset {
  empty,
  kept,  ///< `${NAME}`, for a variable that the base image may define.
};

/// Expands the variables in an argument of an instruction, and removes its quotes and escape characters.
///
/// Supports `$X`, `${X}`, and the operators `:-`, `:+`, `:?` (each also without the colon), `#`, `##`, `%`,
/// `%%`, `/` and `//`. Fails for invalid syntax, for `?` on a missing value, and for results over 64 KiB.
/// Source: BuildKit 0.32, `frontend/dockerfile/shell/lex.go`.
Result<std::string> expand(std::string_view word, const VariableLookup& lookup, char escape,
                           Unset unset = Unset::empty);

}  // namespace herdc::dockerfile
