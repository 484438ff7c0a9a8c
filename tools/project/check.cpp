#include "tools/project/check.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "compiler/checks/shared_hosts.h"
#include "compiler/checks/stored_secrets.h"
#include "compiler/frontend/lower/session.h"
#include "compiler/pipeline/presentation.h"
#include "compiler/support/base/text.h"

namespace herdc::tools {
namespace {

using diagnostics::Diagnostic;

/// Returns whether a double quote both precedes and follows `span` on its line. The span may then belong to a
/// string with unescaped quotes, as `&&` does in `"echo "a && b" done"`.
bool is_between_quotes(Span span, const SourceMap& sources) {
  const std::string_view text = sources[span.file].text;
  const auto before = text.substr(0, span.begin).find_last_of("\"\n");
  const auto after = text.find_first_of("\"\n", span.end);
  return before != text.npos && text[before] == '"' && after != text.npos && text[after] == '"';
}

/// Turns safe fixes into suggestions where the parser may have misread the source: on a line with a syntax
/// error that has no safe fix, and in a file with an unterminated string or in another language. Code and
/// string contents cannot be told apart there.
std::vector<Diagnostic> without_unreliable_fixes(std::vector<Diagnostic> list, const SourceMap& sources) {
  constexpr std::uint32_t whole_file = 0;
  std::set<std::pair<FileId, std::uint32_t>> unreliable;  // file and line
  for (const auto& d : list) {
    const auto number = d.code.number;
    if (!is_syntax_error(d.code) || !d.span.known() || number == catalog::unknown_unit.code.number ||
        std::ranges::any_of(d.fixes, &diagnostics::Fix::safe)) {
      continue;
    }
    const bool spreads = number == catalog::unterminated_string.code.number ||
                         number == catalog::unterminated_multiline_string.code.number ||
                         number == catalog::unterminated_interpolation.code.number ||
                         number == catalog::other_language.code.number;
    unreliable.emplace(d.span.file, spreads ? whole_file : sources.start(d.span).line);
  }
  for (auto& d : list) {
    if (d.span.known() && (unreliable.contains({d.span.file, whole_file}) ||
                           unreliable.contains({d.span.file, sources.start(d.span).line}) ||
                           (is_syntax_error(d.code) && is_between_quotes(d.span, sources)))) {
      for (auto& fix : d.fixes) fix.safe = false;
    }
  }
  return list;
}

/// Merges the diagnostics of several compilations, in order of first appearance.
class DiagnosticMerger {
 public:
  void add(const CompiledProject& run, const std::string& environment) {
    const auto& sources = run.compilation.sources;
    const auto name = fmt::format("`{}`", environment);
    if (!run.sink.has_errors()) fully_checked_.push_back(name);
    auto list = without_unreliable_fixes(run.sink.sorted(), sources);
    list = pipeline::locate_in_project(std::move(list), run.compilation);
    list = pipeline::merge_repeats(std::move(list), run.compilation);
    // Match equal messages first, so that a similar diagnostic does not take their row.
    for (const bool exactly : {true, false}) {
      std::erase_if(list, [&](const Diagnostic& d) { return merge(d, sources, name, exactly); });
    }
    for (auto& diagnostic : list) {
      index_.emplace(pipeline::cause_key(diagnostic, sources), found_.size());
      found_.push_back({{std::move(diagnostic), &run}, {name}});
    }
  }

  std::vector<CheckedDiagnostic> take(std::size_t environments) {
    std::vector<CheckedDiagnostic> result;
    for (auto& [found, where] : found_) {
      const bool everywhere = where.size() == environments;
      // A suppression is unused only if no environment needs it.
      if (!everywhere && found.diagnostic.code.number == catalog::unused_allow.code.number) continue;
      if (!everywhere && (is_error(found.diagnostic.code.severity) || is_absent_from_one(where))) {
        found.diagnostic.with_note(
            {}, fmt::format("only in environment{} {}", where.size() > 1 ? "s" : "", enumerate(where)));
      }
      result.push_back(std::move(found));
    }
    return result;
  }

 private:
  struct Row {
    CheckedDiagnostic found;
    std::vector<std::string> environments;
  };

  /// Returns whether a warning in `environments` is known not to apply to another one. A compilation with
  /// errors skips checks, so it proves nothing.
  bool is_absent_from_one(const std::vector<std::string>& environments) const {
    return std::ranges::any_of(fully_checked_,
                               [&](const auto& name) { return std::ranges::count(environments, name) == 0; });
  }

  /// Merges `diagnostic` into one with the same cause from an earlier environment, and adds notes for what
  /// differs. `exactly` also requires the same message. Returns false if there is no such diagnostic.
  bool merge(const Diagnostic& diagnostic, const SourceMap& sources, const std::string& environment,
             bool exactly) {
    for (auto [at, end] = index_.equal_range(pipeline::cause_key(diagnostic, sources)); at != end; ++at) {
      auto& row = found_[at->second];
      auto& first = row.found.diagnostic;
      if (row.environments.back() == environment || (exactly && first.message != diagnostic.message)) {
        continue;
      }
      row.environments.push_back(environment);
      const auto add_note = [&](const std::string& text) {
        first.with_note({}, fmt::format("in environment {}: {}", environment, text));
      };
      if (first.message != diagnostic.message) add_note(diagnostic.message);
      for (const auto& note : diagnostic.notes) {
        if (!note.span.known() && std::ranges::count(first.notes, note.text, &diagnostics::Note::text) == 0) {
          add_note(note.text);
        }
      }
      return true;
    }
    return false;
  }

  std::multimap<std::string, std::size_t> index_;  ///< by `pipeline::cause_key`
  std::vector<Row> found_;
  std::vector<std::string> fully_checked_;  ///< the environments without errors
};

/// Merges the missing pins of all environments that have `severity` into the first one.
std::vector<CheckedDiagnostic> with_merged_pins(std::vector<CheckedDiagnostic> list,
                                                diagnostics::Severity severity) {
  const auto is_pin = [&](const CheckedDiagnostic& found) {
    return pipeline::is_missing_pin(found.diagnostic, severity);
  };
  const auto first = std::ranges::find_if(list, is_pin);
  if (first == list.end()) return list;
  std::vector<Diagnostic> pins;
  for (const auto& found : list) {
    if (!is_pin(found)) continue;
    auto& span = pins.emplace_back(found.diagnostic).span;
    if (found.run == first->run || !span.known()) continue;
    // Each compilation numbers its own files, and may not have read this one.
    const auto& file = found.run->compilation.sources[span.file];
    const auto& sources = first->run->compilation.sources;
    const auto id = sources.find(file.path);
    span = id && sources[*id].text == file.text ? Span{*id, span.begin, span.end} : Span{};
  }
  first->diagnostic = pipeline::merge_missing_pins(std::move(pins), severity).front();
  list.erase(std::remove_if(first + 1, list.end(), is_pin), list.end());
  return list;
}

std::vector<CheckedDiagnostic> take_merged(DiagnosticMerger& merger, std::size_t environments) {
  auto found = merger.take(environments);
  for (const auto severity : pipeline::pin_severities) found = with_merged_pins(std::move(found), severity);
  return found;
}

using Runs = std::vector<std::unique_ptr<CompiledProject>>;

std::vector<const CompiledProject*> pointers_to(const Runs& runs) {
  std::vector<const CompiledProject*> pointers;
  for (const auto& run : runs) pointers.push_back(run.get());
  return pointers;
}

/// Compiles the models of the environments other than that of `run`.
Runs compile_unselected(const Project& project, const CompiledProject& run, CompileSettings settings) {
  Runs runs;
  const auto selected = run.compilation.clusters.front().model.environment_label();
  settings.last = pipeline::Phase::graph;
  settings.observe = {};
  settings.records_provenance = false;
  for (const auto& name : environments_of(run.compilation.program)) {
    settings.choices = {name, {}};  // `--param` belongs to the selected environment
    if (name != selected) runs.push_back(compile_project(project, settings));
  }
  return runs;
}

}  // namespace

std::vector<std::string> environments_of(const sema::Program& program) {
  std::vector<std::string> names;
  for (const auto& file : program.files) {
    for (const auto& item : file.items) {
      const auto* block = std::get_if<ast::Block>(&item.node);
      if (block == nullptr || block->kind.text != "environment" || !block->label) continue;
      if (const auto* name = std::get_if<ast::Name>(&block->label->value)) names.push_back(name->text);
    }
  }
  return names;
}

std::vector<std::string> selected_environments(const CompiledProject& run, const CompileSettings& settings) {
  if (needs_environment(run)) return environments_of(run.compilation.program);
  return {settings.choices.environment};
}

void check_conflicts(const Project& project, CompiledProject& run,
                     const std::vector<const CompiledProject*>& others) {
  if (run.sink.has_blocking_errors()) return;
  std::vector<const model::Model*> other_models;
  for (const auto* other : others) {
    if (other == &run) continue;
    other_models.push_back(&other->compilation.lowered.clusters.front().model);
    if (other->sink.has_blocking_errors()) continue;
    for (const auto& ours : run.compilation.clusters) {
      for (const auto& theirs : other->compilation.clusters) {
        checks::check_shared_hosts(ours.model, theirs.model, run.sink);
      }
    }
  }
  const auto& model = run.compilation.clusters.front().model;  // all clusters share the hosts and the secrets
  checks::check_retired_hosts(model, other_models, run.sink);
  checks::check_secret_keys(model, *project.files, run.sink);
}

void check_other_environments(const Project& project, const CompileSettings& settings, CompiledProject& run) {
  if (run.sink.has_blocking_errors()) return;
  check_conflicts(project, run, pointers_to(compile_unselected(project, run, settings)));
}

ProjectCheck check_project(const Project& project, const CompileSettings& settings) {
  auto check = compile_environments(project, settings, compile_project(project, settings));
  merge_findings(check);
  return check;
}

ProjectCheck compile_selected(const Project& project, const CompileSettings& settings,
                              std::unique_ptr<CompiledProject> first) {
  ProjectCheck result;
  const bool covers_all = needs_environment(*first);
  result.environments = selected_environments(*first, settings);
  for (const auto& name : result.environments) {
    auto chosen = settings;
    chosen.choices.environment = name;
    const bool is_first = first && (!covers_all || name == model::default_environment);
    result.runs.push_back(is_first ? std::move(first) : compile_project(project, chosen));
  }
  return result;
}

ProjectCheck compile_environments(const Project& project, const CompileSettings& settings,
                                  std::unique_ptr<CompiledProject> first) {
  const bool covers_all = needs_environment(*first);
  auto result = compile_selected(project, settings, std::move(first));
  if (settings.last == pipeline::Phase::artifacts && covers_all) {
    for (const auto& run : result.runs) check_conflicts(project, *run, pointers_to(result.runs));
  } else if (settings.last == pipeline::Phase::artifacts) {
    check_other_environments(project, settings, *result.runs.front());
  }
  return result;
}

void merge_findings(ProjectCheck& check) {
  DiagnosticMerger merger;
  for (std::size_t i = 0; i < check.runs.size(); ++i) {
    merger.add(*check.runs[i], check.environments[i]);
    check.suppressed = std::max(check.suppressed, check.runs[i]->sink.suppressed_count());
  }
  check.found = take_merged(merger, check.runs.size());
}

std::vector<CheckedDiagnostic> findings_of(const CompiledProject& run) {
  DiagnosticMerger merger;
  merger.add(run, "");
  return take_merged(merger, 1);
}

bool needs_environment(const CompiledProject& run) {
  const auto& session = run.compilation.session;
  return session != nullptr && session->evaluator().symbols().lacks_selection;
}

bool sees_all_users(const Project& project, const pipeline::Compilation& c,
                    const sema::BuildConfig& choices) {
  constexpr std::uint64_t max_entry_bytes = 16u << 20;
  if (choices != sema::BuildConfig{}) return false;
  const auto is_other_entry = [&](const std::string& name) {
    if (!name.ends_with(".herd") || c.sources.find(name)) return false;
    const auto text = project.files->read(name, max_entry_bytes);
    return !text || ("\n" + *text).find("\ncluster ") != std::string::npos;
  };
  const auto names = project.files->list("");
  return names && std::ranges::none_of(*names, is_other_entry);
}

std::string environment_of_tree(const CompiledProject& run, const std::string& path) {
  constexpr std::string_view generated = "generated/";
  const auto at = path.rfind(generated);
  if (at == std::string::npos || !needs_environment(run)) return "";
  const auto tree = split(path.substr(at + generated.size()), "/").front();
  auto names = environments_of(run.compilation.program);
  std::erase_if(names, [&](const std::string& name) { return !tree.ends_with("-" + name); });
  return names.size() == 1 ? names.front() : "";
}

}  // namespace herdc::tools
