#include "tools/lsp/shown_diagnostics.h"

#include <fmt/format.h>

#include <algorithm>

#include "compiler/support/diagnostics/render_text.h"

namespace herdc::lsp {
namespace {

/// Returns a fix that suppresses a diagnostic in the innermost block of the project that contains it.
std::optional<diagnostics::Fix> suppression_of(const diagnostics::Diagnostic& diagnostic,
                                               const sema::Program& program) {
  if (diagnostic.code.severity == diagnostics::Severity::error) return std::nullopt;
  const auto place = diagnostic.span;
  const auto file = std::ranges::find(program.files, place.file, &ast::File::id);
  if (file == program.files.end()) return std::nullopt;
  const auto code = code_text(diagnostic.code);
  // An empty reason is an error, so the user cannot forget to write one.
  const auto statement = fmt::format("allow {} because \"\"", code);
  auto fix = diagnostics::replacement_fix({place.file, 0, 0}, statement + "\n\n");
  for (const auto* items = &file->items; items != nullptr;) {
    const auto item =
        std::ranges::find_if(*items, [&](const ast::Item& one) { return is_inside(place, one.span); });
    if (item == items->end()) break;
    const auto* block = std::get_if<ast::Block>(&item->node);
    const auto* component = std::get_if<ast::Component>(&item->node);
    const bool is_declaration =
        block != nullptr && block->label && (schema::find_kind(block->kind.text) || items == &file->items);
    const auto* body = is_declaration ? &block->body : component != nullptr ? &component->body : nullptr;
    if (body != nullptr) fix = diagnostics::insertion_fix(body->span, statement);
    items = body != nullptr ? &body->items : nullptr;
  }
  fix.title = fmt::format("suppress {} with a reason", code);
  return fix;
}

}  // namespace

std::vector<ShownDiagnostic> shown_diagnostics(const Analysis& analysis) {
  const bool is_project = analysis.project.entry == tools::default_entry || declares_cluster(analysis);
  diagnostics::Quota quota(analysis.settings.limits.errors);
  std::vector<ShownDiagnostic> result;
  for (const auto& found : analysis.check.found) {
    const auto& [diagnostic, run] = found;
    if (!tools::is_selected(diagnostic.code, analysis.settings.selection) ||
        !(is_project || is_syntax_error(diagnostic.code)) || !quota.admit(diagnostic)) {
      continue;
    }
    const bool is_current = run == analysis.check.runs.front().get();  // only a draft has edits, and one run
    const auto edits = is_current ? std::span<const Edit>() : std::span<const Edit>(analysis.edits);
    auto location = diagnostic.span.known()
                        ? follow(location_of(run->compilation.sources, diagnostic.span), edits).location
                        : Location{analysis.project.entry, {}};
    result.push_back({found, std::move(location), edits});
  }
  return result;
}

std::string full_message(const diagnostics::Diagnostic& diagnostic) {
  auto message = diagnostic.message + (diagnostic.label.empty() ? "" : "\n" + diagnostic.label);
  for (const auto& part : diagnostic.parts) message += fmt::format("\n{} is {}", part.text, part.value);
  for (const auto& note : diagnostic.notes) {
    if (!note.span.known()) message += "\nnote: " + note.text;
  }
  for (const auto& hint : diagnostic.hints) message += "\nhelp: " + hint;
  return message;
}

ShownSeverity shown_severity(const diagnostics::Diagnostic& diagnostic, const Analysis& analysis) {
  if (tools::fails_check(diagnostic, analysis.settings.selection)) return ShownSeverity::error;
  return diagnostic.code.severity == diagnostics::Severity::note ? ShownSeverity::information
                                                                 : ShownSeverity::warning;
}

std::vector<LocatedText> related_locations(const ShownDiagnostic& shown) {
  const auto& [diagnostic, run] = shown.found;
  const auto& sources = run->compilation.sources;
  std::vector<LocatedText> related;
  for (const auto& note : diagnostic.notes) {
    if (note.span.known()) {
      related.push_back({follow(location_of(sources, note.span), shown.edits).location, note.text});
    }
  }
  return related;
}

std::vector<QuickFix> quick_fixes(const ShownDiagnostic& shown) {
  const auto& [diagnostic, run] = shown.found;
  auto fixes = diagnostic.fixes;
  if (auto suppression = suppression_of(diagnostic, run->compilation.program)) {
    fixes.push_back(std::move(*suppression));
  }
  std::vector<QuickFix> result;
  for (const auto& fix : fixes) {
    QuickFix resolved{fix.title, fix.safe};
    bool is_outdated = false;
    for (const auto& edit : run->resolve_fix(fix).value_or(std::vector<diagnostics::Edit>{})) {
      const auto now = follow(location_of(run->compilation.sources, edit.span), shown.edits);
      is_outdated |= now.is_edited;
      resolved.edits.push_back({now.location, edit.text});
    }
    if (!resolved.edits.empty() && !is_outdated) result.push_back(std::move(resolved));
  }
  return result;
}

}  // namespace herdc::lsp
