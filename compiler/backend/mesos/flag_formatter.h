#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "compiler/backend/mesos/flag_table.h"
#include "compiler/model/model.h"
#include "compiler/model/views.h"
#include "compiler/support/base/json.h"
#include "compiler/support/diagnostics/sink.h"

namespace herdc::mesos {

/// The contents of a flag's file, or std::nullopt after an error was reported.
using Formatted = std::optional<std::string>;

/// The context for formatting the value of one flag, with helpers that report errors and return std::nullopt.
class FlagFormatter {
 public:
  FlagFormatter(const model::Model& model, const Flag& flag, Span span, DiagnosticSink& sink)
      : model_(model), flag_(flag), span_(span), sink_(sink) {}

  const Flag& flag() const { return flag_; }
  DiagnosticSink& sink() const { return sink_; }
  /// Returns the span of `value`, or that of the flag if the value has none.
  Span span(model::AnyView value) const { return value.span().known() ? value.span() : span_; }

  /// Reports that the flag does not accept a value of this type.
  Formatted wrong_type(model::AnyView value) const;
  /// Reports that `value` is invalid because of `problem`.
  Formatted invalid(model::AnyView value, std::string_view problem, std::string_view hint = "") const;
  /// Reports a string in Mesos syntax that uses the wrong separators, and offers `corrected` as a fix.
  Formatted wrong_separators(model::AnyView value, std::string_view corrected) const;
  /// Returns `text` if `problem` is empty, and otherwise reports the problem.
  Formatted checked(model::AnyView value, std::string text, std::string_view problem) const;

  /// Returns a string without trailing newlines, or the name of a host. Returns std::nullopt for other types.
  std::optional<std::string> text(model::AnyView value) const;
  /// Returns an integer or a decimal as a decimal. Returns std::nullopt for other types.
  std::optional<Decimal> number(model::AnyView value) const;

 private:
  const model::Model& model_;
  const Flag& flag_;
  const Span span_;
  DiagnosticSink& sink_;
};

/// Formats `value` in the syntax of the flag. The value must not vary by host.
Formatted format_flag(const FlagFormatter& formatter, model::AnyView value);
// The implementations of `format_flag` for the types with a nested syntax.
Formatted format_json(const FlagFormatter& formatter, model::AnyView value);
Formatted format_attributes(const FlagFormatter& formatter, model::AnyView value);
Formatted format_resources(const FlagFormatter& formatter, model::AnyView value);

/// Returns the type of a value for messages: "a string", "a list".
std::string type_name(model::AnyView value);
/// Formats a resource or attribute number. Returns "" if it has more than the three decimals that Mesos
/// keeps.
std::string format_scalar(Decimal number);

/// Formats `value` as one line of JSON. Reports values without a JSON form, such as sizes and durations.
Formatted json_line(const FlagFormatter& formatter, model::AnyView value);

/// Returns why the agent would reject `value` in the JSON flag `flag`, or "" if it is valid.
std::string validate_json_flag(std::string_view flag, const json::Value& value);

}  // namespace herdc::mesos
