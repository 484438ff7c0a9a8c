#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "compiler/frontend/eval/evaluator.h"

namespace herdc::sema {

/// A builder that concatenates strings and, if provenance is recorded, tracks the origin of each line.
class StringBuilder {
 public:
  explicit StringBuilder(Evaluator& ev) : ev_(ev) {}

  /// Appends `text`, all of whose lines come from `origin`.
  void add(std::string_view text, Span origin);
  /// Appends `text`, which is the string form of `value`.
  void add(std::string_view text, const Value& value);
  /// Appends the literal part of a string. Each line comes from its own line of the source.
  void add(const ast::StringPart& literal);

  /// Returns the string as a value at `span`, or an empty result if it exceeds the byte limit.
  EvalResult finish(Span span) &&;

 private:
  Evaluator& ev_;
  std::string text_;
  std::vector<std::vector<Span>> lines_;  ///< the origins of each line that has been started
  bool at_line_start_ = true;
  Span ended_line_;  ///< the last line of the value that was just appended, if it ends with a newline
};

}  // namespace herdc::sema
