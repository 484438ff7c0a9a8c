#include "compiler/driver/allowances.h"

#include <fmt/format.h>

#include <algorithm>

#include "compiler/diagnostics/catalog_rules.h"

namespace herdc::driver {
namespace {

using diagnostics::Diagnostic;
using diagnostics::Suppression;

bool is_about(const Diagnostic& diagnostic, Span region) {
  const auto inside = [&](Span place) { return place.known() && is_inside(place, region); };
  return inside(diagnostic.span) || std::any_of(diagnostic.notes.begin(), diagnostic.notes.end(),
                                                [&](const auto& note) { return inside(note.span); });
}

/// What was to be allowed in a region: the one matter of judgement that is reported there. Nothing when there
/// are several codes.
std::optional<Diagnostic> meant_in(Span region, const std::vector<Diagnostic>& reported) {
  std::optional<Diagnostic> meant;
  for (const auto& diagnostic : reported) {
    if (diagnostic.code.severity == diagnostics::Severity::error || !is_about(diagnostic, region)) continue;
    if (meant && meant->code.number != diagnostic.code.number) return std::nullopt;
    if (!meant) meant = diagnostic;
  }
  return meant;
}

void offer(const Diagnostic& meant, Diagnostic& diagnostic) {
  const auto code = diagnostics::code_text(meant.code);
  diagnostic.with_hint(fmt::format("what is reported here is {}: {}", code, meant.message))
      .with_fix(diagnostics::replacement_fix(diagnostic.span, code));
}

/// One mistake, one message: the hint tells the rest.
void leave_out(const Diagnostic& meant, Span region, DiagnosticSink& sink) {
  for (auto& diagnostic : sink.take_since(0))
    if (diagnostic.code.number != meant.code.number || !is_about(diagnostic, region))
      sink.add(std::move(diagnostic));
}

/// `allow CODE because "…" until "…"` around its code, with the line when nothing else is on it.
Span whole_allowance(Span code, const SourceMap& sources) {
  const std::string_view text = sources[code.file].text;
  auto begin = text.rfind("allow", code.begin);
  auto end = static_cast<std::size_t>(code.end);
  for (bool quoted = false; end < text.size() && (quoted || text.find_first_of("\n,}#", end) != end); ++end)
    quoted ^= text[end] == '"' && text[end - 1] != '\\';
  const auto line = begin == 0 ? std::string_view::npos : text.find_last_not_of(" \t", begin - 1);
  const bool alone = line == std::string_view::npos || text[line] == '\n';
  if (alone && end < text.size() && text[end] == '\n')
    begin = line == std::string_view::npos ? 0 : line + 1, ++end;
  else if (end < text.size() && text[end] == ',')
    ++end;
  return {code.file, static_cast<std::uint32_t>(begin), static_cast<std::uint32_t>(end)};
}

void report_unused_allowance(const Suppression& allowance, const std::vector<Diagnostic>& reported,
                             const SourceMap& sources, DiagnosticSink& sink) {
  auto& diagnostic =
      sink.report(catalog::unused_allow, allowance.place, diagnostics::code_text(allowance.code));
  if (const auto meant = meant_in(allowance.region, reported)) offer(*meant, diagnostic);
  diagnostic.with_hint("take it out, so that the next warning of this kind is seen")
      .with_fix({"take it out", false, {{whole_allowance(allowance.place, sources), ""}}});
}

}  // namespace

void report_expired_allowances(DiagnosticSink& sink) {
  for (const auto& allowance : sink.expired_allowances())
    sink.report(catalog::expired_allow, allowance.place, diagnostics::code_text(allowance.code),
                allowance.until)
        .with_hint("mend what it was for, or give it another day and a reason for that");
}

/// Not before all is known: one message says what was to be allowed, too.
void report_unknown_codes(const SourceMap& sources, DiagnosticSink& sink) {
  for (const auto& allowance : sink.unused_allowances()) {
    if (allowance.code.number != 0) continue;
    const auto meant = meant_in(allowance.region, sink.sorted());
    if (meant) leave_out(*meant, allowance.region, sink);
    auto& diagnostic = sink.report(catalog::unknown_code, allowance.place, sources.text(allowance.place));
    if (meant)
      offer(*meant, diagnostic);
    else
      diagnostic.with_hint("the code stands in front of the message: HERD4110, say")
          .with_fix(diagnostics::removal_fix(allowance.place));
  }
}

void report_unused_allowances(const SourceMap& sources, DiagnosticSink& sink) {
  const auto allows_this = [](const diagnostics::Suppression& allowance) {
    return allowance.code.number == catalog::unused_allow.code.number;
  };
  if (sink.unused_allowances().empty()) return;
  const auto reported = sink.sorted();
  for (const auto& allowance : sink.unused_allowances())
    if (!diagnostics::is_optional(allowance.code) && !allows_this(allowance))  // nobody may have asked
      report_unused_allowance(allowance, reported, sources, sink);
  for (const auto& allowance : sink.unused_allowances())  // now it is known who needs `allow HERD4102`
    if (allows_this(allowance)) report_unused_allowance(allowance, reported, sources, sink);
}

}  // namespace herdc::driver
