#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <ostream>

#include "compiler/cli/commands.h"
#include "compiler/cli/project.h"
#include "compiler/support/base/overlay_file_system.h"
#include "compiler/support/base/text.h"
#include "compiler/support/diagnostics/render_text.h"
#include "compiler/tools/testing/mutations.h"
#include "compiler/tools/testing/test_runner.h"

namespace herdc::cli {
namespace {

enum class Outcome { by_test, by_diagnostic, without_effect, undetected };

/// Counts the diagnostics by code. Messages are not compared, because they may quote the mutated value.
std::map<int, int> codes(const tools::TestRun& run) {
  std::map<int, int> count;
  for (const auto& variant : run.variants)
    for (const auto& diagnostic : variant.reported) ++count[diagnostic.code.number];
  return count;
}

bool has_more(const std::map<int, int>& now, const std::map<int, int>& before) {
  return std::any_of(now.begin(), now.end(), [&](const auto& code) {
    const auto known = before.find(code.first);
    return known == before.end() || known->second < code.second;
  });
}

bool same_files(const tools::TestRun& now, const tools::TestRun& before) {
  return std::equal(
      now.variants.begin(), now.variants.end(), before.variants.begin(), before.variants.end(),
      [](const tools::TestVariant& a, const tools::TestVariant& b) { return a.files == b.files; });
}

bool fails(const tools::TestResult& result) {
  return !result.messages.empty();
}

Outcome outcome(const tools::TestRun& now, const tools::TestRun& before) {
  if (std::any_of(now.results.begin(), now.results.end(), fails)) return Outcome::by_test;
  if (has_more(codes(now), codes(before))) return Outcome::by_diagnostic;
  return same_files(now, before) ? Outcome::without_effect : Outcome::undetected;
}

std::string shown(const tools::Mutation& mutation) {
  std::vector<std::string> replacements;
  for (const auto& edit : mutation.edits)
    if (!edit.text.empty()) replacements.push_back(edit.text);
  return replacements.empty() ? mutation.what
                              : fmt::format("{}: {}", mutation.what, fmt::join(replacements, ", "));
}

std::string mutation_summary(const std::map<Outcome, std::size_t>& outcomes) {
  const auto of = [&](Outcome o) {
    const auto found = outcomes.find(o);
    return found == outcomes.end() ? std::size_t{0} : found->second;
  };
  const auto detected = of(Outcome::by_test) + of(Outcome::by_diagnostic);
  auto text = fmt::format("{}: {} detected ({} by tests, {} by diagnostics), {} undetected",
                          count_noun(detected + of(Outcome::undetected), "mutation"), detected,
                          of(Outcome::by_test), of(Outcome::by_diagnostic), of(Outcome::undetected));
  if (const auto none = of(Outcome::without_effect); none > 0)
    text += fmt::format("; {} more had no effect on the output", none);
  return text + "\n";
}

/// Runs `herdc test --mutate`: applies each mutation in memory and reports those that no test or check
/// detects.
int mutate(const Project& project, const Options& options, Environment& environment) {
  const auto before = tools::run_tests(inputs_for(project, *project.files, options), options.today, true);
  if (std::any_of(before.results.begin(), before.results.end(), fails))
    return report_fatal("mutation testing requires passing tests; run `herdc test` to see the failures",
                        environment);
  SourceMap sources;
  DiagnosticSink sink;
  const auto program =
      sema::load(project.entry, *project.files, pipeline::standard_library(), sources, sink, options.limits);
  if (sink.has_errors())
    return report_fatal("the project has errors; run `herdc check` to see them", environment);
  const auto all = tools::mutations(program, sources);
  std::map<Outcome, std::size_t> outcomes;
  for (std::size_t i = 0; i < all.size(); ++i) {
    if (environment.terminal)
      environment.err << fmt::format("\r{} of {} \x1b[K", i + 1, all.size()) << std::flush;
    const auto& source = sources[all[i].span.file];
    OverlayFileSystem edited(*project.files);
    edited.contents[source.path] = tools::apply(all[i], source.text);
    const auto result =
        outcome(tools::run_tests(inputs_for(project, edited, options), options.today, true), before);
    ++outcomes[result];
    if (result == Outcome::undetected)
      sink.report(catalog::unnoticed_change, all[i].span).with_label(shown(all[i]));
  }
  if (environment.terminal) environment.err << "\r\x1b[K";
  diagnostics::Quota quota(Limits{}.errors);
  for (const auto& diagnostic : sink.sorted())
    if (quota.admit(diagnostic)) environment.out << diagnostics::render_text(diagnostic, sources, {}) << "\n";
  environment.out << quota.summary();
  environment.out << mutation_summary(outcomes);
  return outcomes.contains(Outcome::undetected) ? exit_findings : exit_success;
}

std::string indented(std::string_view text) {
  std::string result;
  for (const auto& line : split(text, "\n"))
    if (!line.empty()) result += fmt::format("      {}\n", line);
  return result;
}

std::string render_results(const tools::TestRun& run, bool quiet) {
  std::string text = run.errors + (run.errors.empty() ? "" : "\n");
  std::size_t passed = 0, failed = 0, not_run = 0;
  for (const auto& result : run.results) {
    const bool success = result.messages.empty();
    ++(success ? passed : result.ran ? failed : not_run);
    if (success && quiet) continue;
    text += fmt::format("{}  {}\n{}",
                        success      ? "ok  "
                        : result.ran ? "FAIL"
                                     : "----",
                        printable(result.name), indented(result.details));
  }
  if (failed + not_run == 0 && quiet) return text;
  text += fmt::format("{} passed, {} failed", passed, failed);
  if (not_run > 0) text += fmt::format(", {} could not run: the project has errors", not_run);
  return text + "\n";
}

}  // namespace

int run_test(const Options& options, Environment& environment) {
  const auto project = open_project(options.file, environment);
  if (!project) return exit_fatal;
  if (options.mutate) return mutate(*project, options, environment);
  const auto tests = tools::run_tests(inputs_for(*project, *project->files, options), options.today);
  const auto& results = tests.results;
  if (results.empty())  // errors would otherwise go unnoticed
    if (const auto run = compile_project(*project, options, environment); run->sink.has_errors())
      return show_diagnostics(*run, options, environment);
  environment.out << (options.format == "junit" ? tools::junit(results)
                                                : render_results(tests, options.quiet));
  const bool success =
      std::all_of(results.begin(), results.end(), [](const auto& r) { return r.messages.empty(); });
  return success ? exit_success : exit_findings;
}

}  // namespace herdc::cli
