#include "compiler/model/validation/renamed.h"

#include <fmt/format.h>

#include "compiler/model/schema/foreign_fields.h"

namespace herdc::sema {
namespace {

diagnostics::Fix rename_fix(Span span, std::string_view old_name, std::string_view new_name, bool safe) {
  return {fmt::format("write `{}`", new_name), safe, {{span, std::string(new_name), std::string(old_name)}}};
}

bool report_renamed(std::string_view old_name, std::optional<std::string_view> new_name, Span span,
                    DiagnosticSink& sink) {
  if (!new_name) return false;
  auto& error = sink.report(catalog::renamed, span, old_name, *new_name);
  // In Compose, `command` means `args`, so the user has to choose.
  const bool ambiguous = old_name == "command";
  error.with_fix(rename_fix(span, old_name, *new_name, !ambiguous));
  if (ambiguous)
    error.with_hint("use `entrypoint` to replace the program that the image runs")
        .with_hint("use `args` to pass arguments to that program, like `command` in Compose")
        .with_fix(rename_fix(span, old_name, "args", false));
  else
    error.with_hint("run `herdc check --fix` to rename it");
  return true;
}

}  // namespace

bool report_renamed_field(schema::BlockType owner, std::string_view name, Span span, DiagnosticSink& sink) {
  return report_renamed(name, schema::renamed_field(owner, name), span, sink);
}

bool report_renamed_type(std::string_view name, Span span, DiagnosticSink& sink) {
  return report_renamed(name, schema::renamed_type(name), span, sink);
}

}  // namespace herdc::sema
