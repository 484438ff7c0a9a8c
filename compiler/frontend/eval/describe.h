#pragma once

#include <optional>
#include <string>

#include "compiler/frontend/eval/evaluator.h"

/// Converts values to strings, for the language and for messages.
namespace herdc::sema {

/// Returns the string that interpolation produces for `value`. Only strings, numbers, bools and hosts have
/// one.
std::optional<std::string> string_form(const Evaluator& ev, const Value& value);

/// Reports that `value` has no string form, with a hint on how to convert it.
void report_no_string_form(Evaluator& ev, const Value& value, Span span, const Frame& frame);

/// Returns a noun phrase for `value`, such as "the number 3" or "a list of 2 elements".
std::string describe(const Evaluator& ev, const Value& value);

/// Formats `value` in source syntax on one line, truncated to 72 characters.
std::string format_value(const Evaluator& ev, const Value& value);

/// Returns the keys of `map`, as candidates for a spelling suggestion.
template <class Map>
std::vector<std::string> key_list(const Map& map) {
  std::vector<std::string> keys;
  for (const auto& entry : map) keys.push_back(entry.first);
  return keys;
}

}  // namespace herdc::sema
