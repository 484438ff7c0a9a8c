#include <fmt/format.h>

#include <algorithm>
#include <ostream>

#include "compiler/base/text.h"
#include "compiler/driver/commands.h"
#include "compiler/driver/environments.h"
#include "compiler/driver/findings.h"
#include "compiler/driver/fix.h"
#include "compiler/driver/project.h"
#include "compiler/driver/projects_below.h"
#include "compiler/driver/settings.h"

namespace herdc::driver {
namespace {

using diagnostics::Diagnostic;

/// Diagnostics of one project in the words of its user.
class Flattener {
 public:
  Flattener(const Run& run, std::string entry) : run_(run), entry_(std::move(entry)) {}

  Finding finding(const Diagnostic& d, bool fails) const {
    Finding result{d.code, fails, place(d.span), d.message, d.label, {}, d.hints, {}, ""};
    for (const auto& note : d.notes)
      result.notes.push_back({note.span.known() ? std::optional(place(note.span)) : std::nullopt, note.text});
    for (const auto& fix : d.fixes)
      if (const auto edits = run_.edits_of(fix)) {
        auto& flat = result.fixes.emplace_back(Finding::Fix{fix.title, fix.safe, {}});
        for (const auto& edit : *edits) flat.edits.push_back({place(edit.span), edit.text});
      }
    result.text = diagnostics::render_text(d, run_.compilation.sources, {false, 80, run_.root});
    return result;
  }

 private:
  Place place(Span span) const {
    if (!span.known()) return {entry_, {}, {}};
    const auto& sources = run_.compilation.sources;
    return {diagnostics::path_from(run_.root, sources[span.file].path), sources.start(span),
            sources.end(span)};
  }

  const Run& run_;
  std::string entry_;
};

class Check {
 public:
  Check(const Options& options, Environment& environment)
      : options_(options), environment_(environment), quota_(options.limits.mistakes) {}

  int run(const std::vector<std::string>& files) {
    for (const auto& file : files) check(file);
    report_.omitted = quota_.omitted();
    environment_.err << quota_.summary();
    options_.format == "text" ? close() : print();
    return code_;
  }

 private:
  void end_with(int code) { code_ = std::max(code_, code); }

  void check(const std::string& file) {
    auto project = open_project(file, environment_);
    if (!project) return end_with(exit_could_not_run);
    const auto settings = read_settings(*project->files);
    if (!settings)
      return end_with(could_not_run(path_in(*project, "") + settings.failure().message, environment_));
    auto options = options_;
    const auto& selection = options.selection = over(options_.selection, *settings);
    if (options.fix)
      if (const auto status = apply_fixes(*project, selection, options, environment_); !status)
        return end_with(could_not_run(status.failure().message, environment_));
    const auto examination = examine(*project, options, environment_);
    for (const auto& run : examination.runs) end_with(exit_code_of(*run));
    report_.projects.push_back(file);
    report_.allowed += examination.allowed;
    for (const auto& found : examination.found)
      is_selected(found.diagnostic.code, selection) ? tell(found, file, selection) : hide(found.diagnostic);
  }

  void tell(const Found& found, const std::string& file, const Selection& selection) {
    const auto& [diagnostic, run] = found;
    const bool counts = ends_badly(diagnostic, selection);
    if (counts) end_with(exit_findings);
    told_.push_back(diagnostic);
    raised_ += counts && !is_error(diagnostic.code.severity) ? 1 : 0;
    fixable_ += is_fixable(found) ? 1 : 0;
    if (!quota_.admit(diagnostic)) return;
    if (options_.format == "text")
      environment_.err << diagnostics::render_text(diagnostic, run->compilation.sources,
                                                   text_style(options_, environment_, run->root))
                       << (options_.fix ? proposals(found) : "") << "\n";
    else
      report_.findings.push_back(Flattener(*run, file).finding(diagnostic, counts));
  }

  void hide(const Diagnostic& diagnostic) { hidden_ += is_error(diagnostic.code.severity) ? 1 : 0; }

  /// Nobody is told that all is well while nothing can be built.
  void say_what_is_hidden() {
    if (hidden_ == 0) return;
    environment_.err << fmt::format("{} more error{} not selected; nothing can be built before {} mended\n",
                                    hidden_, hidden_ == 1 ? " is" : "s are",
                                    hidden_ == 1 ? "it is" : "they are");
  }

  void close() {
    const bool silent = told_.empty() && options_.quiet;
    environment_.err << diagnostics::render_closing(told_, silent ? 0 : report_.allowed);
    if (raised_ > 0)
      environment_.err << fmt::format("{} of the warnings count{} as errors here (--error-on)\n", raised_,
                                      raised_ == 1 ? "s" : "");
    if (fixable_ > 0 && !options_.fix)
      environment_.err << fmt::format("`herdc check --fix` mends {} of them\n", fixable_);
    say_what_is_hidden();
  }

  void print() {
    const auto& format = options_.format;
    environment_.out << (format == "json"     ? report_json(report_)
                         : format == "sarif"  ? report_sarif(report_)
                         : format == "github" ? report_github(report_)
                         : format == "junit"  ? report_junit(report_)
                                              : report_lines(report_));
    say_what_is_hidden();
  }

  const Options& options_;
  Environment& environment_;
  diagnostics::Quota quota_;
  Report report_;
  std::vector<Diagnostic> told_;
  std::size_t hidden_ = 0;  ///< errors
  std::size_t fixable_ = 0;
  std::size_t raised_ = 0;  ///< warnings that fail
  int code_ = exit_fine;
};

/// `--print`: one project, and what it made.
int print_phase(const Options& options, Environment& environment) {
  const auto project = open_project(options.file, environment);
  if (!project) return exit_could_not_run;
  if (!options.layers.empty()) return print_layers(*project, options, environment);
  const auto run = compile_project(*project, options, environment);
  environment.out << print(run->compilation, *options.print);
  return show_diagnostics(*run, options, environment);
}

int survive_all(const std::vector<std::string>& files, Options options, Environment& environment) {
  int worst = exit_fine;
  for (const auto& file : files) {
    options.file = file;
    worst = std::max(worst, survive(options, environment));
  }
  return worst;
}

}  // namespace

int check(const Options& options, Environment& environment) {
  if (options.print || !options.layers.empty()) return print_phase(options, environment);
  std::vector<std::string> files;
  for (const auto& path : options.files) {
    auto found = projects_below(path, environment);
    if (!found) return could_not_run(found.failure().message, environment);
    files.insert(files.end(), found->begin(), found->end());
  }
  return options.survive > 0 ? survive_all(files, options, environment)
                             : Check(options, environment).run(files);
}

}  // namespace herdc::driver
