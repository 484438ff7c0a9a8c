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
  /// Appends the string form of `value`, or a placeholder for a secret. Otherwise reports an error at `span`,
  /// and returns false.
  bool add(const Value& value, Span span, const Frame& frame);
  /// Appends the literal part of a string. Each line comes from its own line of the source.
  void add(const ast::StringPart& literal);

  /// Returns the string as a value at `span`, or an empty result after an error.
  EvalResult finish(Span span) &&;

 private:
  Evaluator& ev_;
  std::string text_;
  std::vector<DeclId> secrets_;
  std::vector<std::vector<Span>> lines_;  ///< the origins of each line that has been started
  bool at_line_start_ = true;
  Span ended_line_;  ///< the last line of the value that was just appended, if it ends with a newline
};

/// Returns a secret, or a string that contains one, as a template. Returns std::nullopt for other values.
std::optional<model::SecretString> template_of(Evaluator& ev, const Value& value, Span use);

/// Returns `text` as a value at `span`: a plain string if it has no secrets. Reports an error and returns an
/// empty result if its literal parts look like a placeholder.
EvalResult string_value(Evaluator& ev, model::SecretString text, Span span);

}  // namespace herdc::sema
