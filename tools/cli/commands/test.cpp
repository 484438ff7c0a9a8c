#include <fmt/format.h>

#include <algorithm>
#include <ostream>

#include "compiler/support/base/text.h"
#include "tools/cli/commands.h"
#include "tools/cli/project.h"
#include "tools/test/test_runner.h"

namespace herdc::cli {
namespace {

std::string indented(std::string_view text) {
  std::string result;
  for (const auto& line : split(text, "\n")) {
    if (!line.empty()) result += fmt::format("      {}\n", line);
  }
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
  const auto tests = tools::run_tests(inputs_for(*project, *project->files, options), options.today);
  const auto& results = tests.results;
  if (results.empty()) {  // errors would otherwise go unnoticed
    auto check = check_project(*project, options, environment);
    if (std::ranges::any_of(check.runs, [](const auto& run) { return run->sink.has_errors(); })) {
      return take_findings(check, options, environment);
    }
  }
  environment.out << (options.format == "junit" ? tools::junit(results)
                                                : render_results(tests, options.quiet));
  const bool success =
      std::all_of(results.begin(), results.end(), [](const auto& r) { return r.messages.empty(); });
  return success ? exit_success : exit_findings;
}

}  // namespace herdc::cli
