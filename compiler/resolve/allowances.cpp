#include "compiler/resolve/allowances.h"

#include "compiler/types/text_types.h"

namespace herdc::sema {
namespace {

bool is_blank(std::string_view text) {
  return text.find_first_not_of(" \t\n") == std::string_view::npos;
}

/// "" without an end, or when it is no date.
std::string until_of(const ast::Allow& allow, DiagnosticSink& sink) {
  const auto* date = allow.until ? allow.until->constant() : nullptr;
  if (date == nullptr) return "";
  const auto problem = text_type_problem(schema::Scalar::date, *date);
  if (problem.empty()) return *date;
  sink.report(catalog::bad_text,
              allow.until->parts.empty() ? allow.code.span : allow.until->parts.front().span, *date,
              text_type_title(schema::Scalar::date), problem);
  return "";
}

}  // namespace

void add_allowance(const ast::Allow& allow, Span region, DiagnosticSink& sink) {
  const auto code = diagnostics::find_code(allow.code.text);
  if (!code) {
    sink.allow({{}, region, allow.code.span});  // reported once it is known what was to be allowed
  } else if (code->severity == diagnostics::Severity::error) {
    sink.report(catalog::cannot_allow, allow.code.span, diagnostics::code_text(*code))
        .with_hint("warnings are matters of judgement; an error would be wrong on the machines")
        .with_fix(diagnostics::removal_fix(allow.code.span));
  } else if (const auto* reason = allow.reason.constant(); reason != nullptr && is_blank(*reason)) {
    sink.report(catalog::bad_allow, allow.code.span, "its reason is empty")
        .with_hint("say why it is right here; who reads it in a year does not know");
  } else {
    sink.allow({*code, region, allow.code.span, until_of(allow, sink)});
  }
}

}  // namespace herdc::sema
