#include "tools/lsp/draft.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <tuple>

#include "compiler/frontend/lower/session.h"

namespace herdc::lsp {
namespace {

/// The code of a diagnostic, and where it starts in the present text. Its message can change with each edit.
using FindingKey = std::tuple<int, std::string, Point>;

struct Finding {
  const tools::CheckedDiagnostic* found;
  bool is_edited;
};
using Findings = std::multimap<FindingKey, Finding>;

std::pair<FindingKey, Finding> keyed(const tools::CheckedDiagnostic& found, std::span<const Edit> edits) {
  const auto span = found.diagnostic.span;
  const auto now =
      span.known() ? follow(location_of(found.run->compilation.sources, span), edits) : Followed{};
  return {{found.diagnostic.code.number, now.location.path, now.location.range.start},
          {&found, now.is_edited}};
}

Findings index_findings(const std::vector<tools::CheckedDiagnostic>& list, std::span<const Edit> edits) {
  Findings findings;
  for (const auto& found : list) findings.insert(keyed(found, edits));
  return findings;
}

/// Removes a diagnostic with `key`, preferably one with `message`. Returns it, or null if there is none.
const diagnostics::Diagnostic* take_finding(Findings& findings, const FindingKey& key,
                                            const std::string& message) {
  const auto [first, last] = findings.equal_range(key);
  if (first == last) return nullptr;
  const auto same = std::find_if(
      first, last, [&](const auto& row) { return row.second.found->diagnostic.message == message; });
  return &findings.extract(same != last ? same : first).mapped().found->diagnostic;
}

/// Adds the notes about other environments, which `merged` has after those of its own compilation.
void add_environment_notes(diagnostics::Diagnostic& diagnostic, const diagnostics::Diagnostic& merged) {
  const auto [own, more] = std::ranges::mismatch(diagnostic.notes, merged.notes, {}, &diagnostics::Note::text,
                                                 &diagnostics::Note::text);
  if (diagnostic.message != merged.message || own != diagnostic.notes.end()) return;
  std::copy_if(more, merged.notes.end(), std::back_inserter(diagnostic.notes),
               [](const diagnostics::Note& note) { return !note.span.known(); });
}

/// Combines the diagnostics that one environment has `now` and had `before` with those that `all` had.
/// Returns std::nullopt if one of them may be fixed.
std::optional<std::vector<tools::CheckedDiagnostic>> combine_findings(
    std::vector<tools::CheckedDiagnostic> now, Findings before, Findings all) {
  std::vector<tools::CheckedDiagnostic> result;
  bool has_new_error = false;
  for (auto& found : now) {
    auto& diagnostic = found.diagnostic;
    const auto key = keyed(found, {}).first;
    const bool is_new = take_finding(before, key, diagnostic.message) == nullptr;
    has_new_error |= is_new && is_error(diagnostic.code.severity);
    if (const auto* merged = take_finding(all, key, diagnostic.message)) {
      add_environment_notes(diagnostic, *merged);
    } else if (!is_new || diagnostic.code.number == catalog::unused_allow.code.number) {
      continue;  // the complete check has merged it into another one, or another environment may use the
                 // `allow`
    }
    result.push_back(std::move(found));
  }
  // A new error skips checks, so the complete check would prove nothing either.
  const auto is_edited = [](const auto& row) { return row.second.is_edited; };
  if (!has_new_error && (!before.empty() || std::ranges::any_of(all, is_edited))) return std::nullopt;
  for (const auto& [key, earlier] : all) {
    // Fixing an error often reveals the next one.
    const bool is_replaced = is_error(earlier.found->diagnostic.code.severity) && before.contains(key);
    if (!earlier.is_edited && !is_replaced) result.push_back(*earlier.found);
  }
  return result;
}

bool is_environment_edited(const pipeline::Compilation& compilation, std::span<const Edit> edits) {
  if (compilation.session == nullptr) return false;
  const auto* environment = compilation.session->evaluator().symbols().environment;
  return environment != nullptr &&
         follow(location_of(compilation.sources, environment->body->span), edits).is_edited;
}

}  // namespace

std::optional<std::size_t> choose_environment(const tools::ProjectCheck& complete,
                                              std::span<const Edit> edits) {
  const auto& runs = complete.runs;
  const auto is_edited = [&](const auto& run) { return is_environment_edited(run->compilation, edits); };
  if (std::ranges::count_if(runs, is_edited) > 1) return std::nullopt;
  auto chosen = std::ranges::find_if(runs, is_edited);
  if (chosen == runs.end()) {
    chosen = std::ranges::find_if(runs, [](const auto& run) { return run->sink.has_errors(); });
  }
  return chosen == runs.end() ? 0 : static_cast<std::size_t>(chosen - runs.begin());
}

std::optional<tools::ProjectCheck> check_draft(const tools::Project& project, tools::CompileSettings settings,
                                               std::size_t environment, const tools::ProjectCheck& complete,
                                               std::span<const Edit> edits) {
  const auto& earlier = *complete.runs.at(environment);
  settings.choices.environment = complete.environments.at(environment);
  auto run = tools::compile_project(project, settings);
  if (tools::environments_of(run->compilation.program) != complete.environments) return std::nullopt;
  std::vector<const tools::CompiledProject*> others;
  for (const auto& other : complete.runs) {
    if (other.get() != &earlier) others.push_back(other.get());
  }
  tools::check_conflicts(project, *run, others);

  const auto before = tools::findings_of(earlier);
  auto found = combine_findings(tools::findings_of(*run), index_findings(before, edits),
                                index_findings(complete.found, edits));
  if (!found) return std::nullopt;
  tools::ProjectCheck draft;
  draft.runs.push_back(std::move(run));
  draft.environments.push_back(settings.choices.environment);
  draft.found = std::move(*found);
  return draft;
}

}  // namespace herdc::lsp
