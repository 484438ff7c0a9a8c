#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <ostream>
#include <set>

#include "compiler/support/base/text.h"
#include "tools/cli/commands.h"
#include "tools/cli/project.h"
#include "tools/project/file_discovery.h"
#include "tools/project/fix.h"
#include "tools/project/known_warnings.h"
#include "tools/project/staged.h"
#include "tools/report/report.h"

namespace herdc::cli {
namespace {

using diagnostics::Diagnostic;

class Check {
 public:
  Check(const Options& options, Environment& environment)
      : options_(options), environment_(environment), quota_(options.limits.errors) {}

  int run(const std::vector<std::string>& files) {
    for (const auto& file : files) options_.staged ? check_staged(file) : check(file);
    results_.omitted = quota_.omitted();
    environment_.err << quota_.summary();
    options_.format == "text" ? print_summary() : print();
    return status_;
  }

 private:
  void raise_status(int code) { status_ = std::max(status_, code); }

  void fail(const std::string& message) { raise_status(report_fatal(message, environment_)); }

  /// Returns the options with the defaults from the project's herd.toml, or std::nullopt after an error.
  std::optional<Options> options_for(const Project& project) {
    const auto settings = tools::read_settings(*project.files);
    if (!settings) {
      fail(path_in(project, "") + settings.failure().message);
      return std::nullopt;
    }
    auto options = options_;
    options.selection = tools::merge_selections(options_.selection, *settings);
    return options;
  }

  void check(const std::string& file) {
    auto project = open_project(file, environment_);
    if (!project) return raise_status(exit_fatal);
    const auto options = options_for(*project);
    if (!options) return;
    if (options->fix) {
      const auto fixed = tools::apply_fixes(*project, settings_of(*options, environment_));
      if (!fixed) return fail(fixed.failure().message);
      if (!fixed->empty()) environment_.err << join(*fixed, "") << "\n";
    }
    report_all(check_project(*project, *options, environment_), file, options->selection);
  }

  void check_staged(const std::string& path) {
    const auto staged = tools::open_staged(path, environment_);
    if (!staged) return fail(staged.failure().message);
    if (staged->projects.empty()) note(fmt::format("git's index has no {} in `{}`", default_entry, path));
    for (const auto& project : staged->projects) {
      if (!covered_.contains(normalize_path(path_in(project, project.entry)))) {
        check_commit(project, *staged->index);
      }
    }
    for (const auto& directory : staged->generated_directories) {
      if (covered_.contains(normalize_path(directory))) continue;
      if (const auto entry = tools::find_missing_entry(directory, *staged->index); !entry.empty()) {
        fail(fmt::format("this commit has `{}` without its source; stage `{}`, or delete both", directory,
                         entry));
      } else if (status_ == exit_success) {
        note(fmt::format("{} is not checked, because no {} generates it; delete it once no host uses it",
                         directory, default_entry));
      }
    }
  }

  void note(const std::string& text) {
    if (shown_notes_.insert(text).second) environment_.err << fmt::format("note: {}\n", printable(text));
  }

  void check_commit(const Project& project, platform::GitIndex& index) {
    const auto options = options_for(project);
    if (!options) return;
    const tools::CommitSettings settings{.compile = settings_of(*options, environment_),
                                         .output_directory = output_directory(project, *options),
                                         .baseline = options->from};
    tools::Notes notes;
    const auto examination = tools::check_commit(project, index, settings, notes, environment_);
    if (!examination) return fail(examination.failure().message);
    for (const auto& text : notes) note(text);
    const auto& c = examination->runs.front()->compilation;
    for (const auto& file : c.program.files) {
      covered_.insert(normalize_path(path_in(project, c.sources[file.id].path)));
    }
    for (const auto& tree : c.lowered.trees) {
      covered_.insert(normalize_path(join_path(settings.output_directory, tree)));
    }
    report_all(*examination, path_in(project, project.entry), options->selection);
  }

  void report_all(const ProjectCheck& examination, const std::string& file,
                  const tools::Selection& selection) {
    for (const auto& run : examination.runs) raise_status(exit_code_of(*run));
    results_.projects.push_back(file);
    results_.suppressed += examination.suppressed;
    // The other formats are for programs, which would take a missing warning for a fixed one.
    const bool counts_known = options_.format == "text" && !options_.verbose;
    for (std::size_t i = 0; i < examination.found.size(); ++i) {
      const auto& found = examination.found[i];
      if (!tools::is_selected(found.diagnostic.code, selection)) {
        hide(found.diagnostic);
      } else if (counts_known && examination.known.contains(i) &&
                 !tools::fails_check(found.diagnostic, selection)) {
        ++known_;
      } else {
        report(found, file, selection);
      }
    }
  }

  void report(const CheckedDiagnostic& found, const std::string& file, const tools::Selection& selection) {
    const auto& [diagnostic, run] = found;
    const bool counts = tools::fails_check(diagnostic, selection);
    if (counts) raise_status(exit_findings);
    reported_.push_back(diagnostic);
    if (counts && !is_error(diagnostic.code.severity)) ++promoted_[tools::level_of(diagnostic.code)];
    fixable_ += is_fixable(found) ? 1 : 0;
    if (!quota_.admit(diagnostic)) return;
    if (options_.format == "text") {
      environment_.err << diagnostics::render_text(diagnostic, run->compilation.sources,
                                                   text_style(options_, environment_, run->root))
                       << (options_.fix ? suggested_patches(found) : "") << "\n";
    } else {
      results_.findings.push_back(finding_of(*run, diagnostic, counts, file));
    }
  }

  void hide(const Diagnostic& diagnostic) { hidden_ += is_error(diagnostic.code.severity) ? 1 : 0; }

  /// Mentions deselected errors, because they still prevent a build.
  void report_hidden_errors() {
    if (hidden_ == 0) return;
    environment_.err << fmt::format("{} hidden by --select or --ignore; the project cannot be built yet\n",
                                    count_noun(hidden_, "error"));
  }

  void print_summary() {
    environment_.err << diagnostics::render_summary(reported_, options_.verbose ? results_.suppressed : 0);
    environment_.err << tools::describe_known_warnings(known_);
    for (const auto& [level, count] : promoted_) {
      environment_.err << fmt::format("{} treated as {} (--error-on)\n", count_noun(count, level),
                                      count == 1 ? "an error" : "errors");
    }
    if (fixable_ > 0 && !options_.fix) {
      environment_.err << fmt::format("{} of them can be fixed with `herdc check --fix`\n", fixable_);
    }
    report_hidden_errors();
  }

  void print() {
    const auto& format = options_.format;
    environment_.out << (format == "json"     ? tools::render_json(results_)
                         : format == "sarif"  ? tools::render_sarif(results_)
                         : format == "github" ? tools::render_github(results_)
                         : format == "junit"  ? tools::render_junit(results_)
                                              : tools::render_lines(results_));
    report_hidden_errors();
  }

  const Options& options_;
  Environment& environment_;
  diagnostics::Quota quota_;
  tools::Results results_;
  std::vector<Diagnostic> reported_;
  std::set<std::string> shown_notes_;
  std::set<std::string> covered_;  ///< the sources and generated directories of the staged projects so far
  std::size_t hidden_ = 0;         ///< errors that were not selected
  std::size_t fixable_ = 0;
  std::size_t known_ = 0;  ///< warnings that are not shown, because the baseline has them too
  std::map<std::string_view, std::size_t> promoted_;  ///< the warnings and the notes that --error-on matches
  int status_ = exit_success;
};

/// Runs `check --print`.
int print_phase(const Options& options, Environment& environment) {
  const auto project = open_project(options.file, environment);
  if (!project) return exit_fatal;
  if (!options.layers.empty()) return print_layers(*project, options, environment);
  const auto run = compile_project(*project, options, environment);
  environment.out << pipeline::print(run->compilation, *options.print);
  return show_diagnostics(*run, options, environment);
}

/// Runs `--survive` for each project.
int survive_all(const std::vector<std::string>& files, Options options, Environment& environment) {
  int worst = exit_success;
  for (const auto& file : files) {
    options.file = file;
    worst = std::max(worst, run_survive(options, environment));
  }
  return worst;
}

}  // namespace

int run_check(const Options& options, Environment& environment) {
  if (options.print || !options.layers.empty()) return print_phase(options, environment);
  if (options.staged) return Check(options, environment).run(options.files);
  std::vector<std::string> files;
  for (const auto& path : options.files) {
    auto found = tools::find_projects(path, environment);
    if (!found) return report_fatal(found.failure().message, environment);
    files.insert(files.end(), found->begin(), found->end());
  }
  return options.survive > 0 ? survive_all(files, options, environment)
                             : Check(options, environment).run(files);
}

}  // namespace herdc::cli
