#include "compiler/driver/run_tests.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "compiler/diagnostics/render_text.h"
#include "compiler/driver/phases.h"

namespace herdc::driver {
namespace {

using diagnostics::Diagnostic;

/// By their paths in the tree; of several trees, behind the tree's name.
sema::Emitted emitted_files(const Compilation& c) {
  sema::Emitted files;
  for (const auto& output : outputs(c))
    for (const auto& [path, file] : output.tree.artifacts)
      files[c.parts.size() == 1 ? path : output.tree.name + "/" + path] = {file.bytes, file.executable};
  return files;
}

/// What the compilation reported that the test does not expect, and what it expects that did not come. A test
/// that names no codes bears the project's warnings.
std::vector<Diagnostic> compare(const sema::TestBlock& test, const std::vector<Diagnostic>& reported,
                                DiagnosticSink& sink) {
  std::set<int> expected, came;
  for (const auto& code : test.diagnostics) expected.insert(code.number);
  const auto mark = sink.mark();
  std::vector<Diagnostic> wrong;
  for (const auto& diagnostic : reported) {
    came.insert(diagnostic.code.number);
    if (is_error(diagnostic.code.severity) && !expected.contains(diagnostic.code.number))
      wrong.push_back(diagnostic);
  }
  for (const auto& code : test.diagnostics)
    if (!came.contains(code.number))
      sink.report(catalog::missing_diagnostic, test.span, test.name, diagnostics::code_text(code));
  for (auto& diagnostic : sink.take_since(mark)) wrong.push_back(std::move(diagnostic));
  return wrong;
}

/// Errors of the project are not the test's own, unless it is about diagnostics.
bool could_run(const sema::TestBlock& test, const std::vector<Diagnostic>& reported) {
  return !test.diagnostics.empty() || std::none_of(reported.begin(), reported.end(),
                                                   [](const auto& d) { return is_error(d.code.severity); });
}

void add_errors(const std::vector<Diagnostic>& reported, const SourceMap& sources, std::string& errors) {
  diagnostics::Quota quota(Limits{}.mistakes);
  const auto add = [&](const std::string& text) {
    if (errors.find(text) == std::string::npos) errors += (errors.empty() ? "" : "\n") + text;
  };
  for (const auto& diagnostic : reported)
    if (is_error(diagnostic.code.severity) && quota.admit(diagnostic))
      add(diagnostics::render_text(diagnostic, sources, {}));
  if (quota.omitted() > 0) add(fmt::format("{} more errors not shown; run `herdc check`\n", quota.omitted()));
}

TestResult result_of(const sema::TestBlock& test, const std::vector<Diagnostic>& wrong,
                     const SourceMap& sources) {
  TestResult result{test.name, sources[test.span.file].path, {}, {}, true};
  for (const auto& diagnostic : wrong) {
    result.messages.push_back(
        fmt::format("{}: {}", diagnostics::code_text(diagnostic.code), diagnostic.message));
    result.details += diagnostics::render_text(diagnostic, sources, {});
  }
  return result;
}

/// What stands in the files, before anything is chosen.
std::vector<sema::TestBlock> find_tests(const FileSystem& files, const std::string& entry,
                                        const Options& options) {
  SourceMap sources;
  DiagnosticSink unheard;  // said again by the compilation
  const auto program = sema::load(entry, files, standard_library(), sources, unheard, options.limits);
  return sema::outline(program, unheard).project->tests;
}

sema::BuildConfig choices_of(const sema::TestBlock& test, const sema::BuildConfig& given) {
  auto choices = given;
  if (test.environment) choices.environment = *test.environment;
  for (const auto& [name, text] : test.params) {
    std::erase_if(choices.params, [&name = name](const auto& param) { return param.first == name.text; });
    choices.params.emplace_back(name.text, text);
  }
  std::sort(choices.params.begin(), choices.params.end());
  return choices;
}

bool same(const sema::BuildConfig& a, const sema::BuildConfig& b) {
  return a.environment == b.environment && a.params == b.params;
}

Tried& of_choices(std::vector<Tried>& tried, sema::BuildConfig choices) {
  const auto known =
      std::find_if(tried.begin(), tried.end(), [&](const Tried& t) { return same(t.choices, choices); });
  return known != tried.end() ? *known : tried.emplace_back(Tried{std::move(choices), {}, {}, {}});
}

/// Compiles once. Where there is no model to ask, what was reported is each test's result.
void compile(Tried& tried, const Inputs& inputs, const std::vector<sema::TestBlock>& tests,
             std::string_view today, TestRun& run) {
  DiagnosticSink sink;
  sink.set_today(std::string(today));
  std::vector<std::vector<Diagnostic>> wrong(tried.tests.size());
  const auto finish = [&](sema::Session& session, const Compilation& c) {
    const auto files = emitted_files(c);
    for (const auto& [path, file] : files) tried.files[path] = std::string(file.text);
    for (std::size_t i = 0; i < tried.tests.size(); ++i)
      wrong[i] = session.run(session.tests()[tried.tests[i]], c.lowered.project_model(), files);
  };
  const auto c = compile(inputs, Phase::artifacts, sink, {}, finish);
  tried.reported = sink.sorted();
  for (std::size_t i = 0; i < tried.tests.size(); ++i) {
    const auto& test = tests[tried.tests[i]];
    auto all = compare(test, tried.reported, sink);
    std::move(wrong[i].begin(), wrong[i].end(), std::back_inserter(all));
    auto& result = run.results[tried.tests[i]];
    result = result_of(test, all, c.sources);
    result.ran = could_run(test, tried.reported);
    if (result.ran) continue;
    result.details.clear();
    add_errors(tried.reported, c.sources, run.errors);
  }
}

}  // namespace

TestRun run_tests(const FileSystem& files, const std::string& entry, const Options& options, bool plain) {
  const auto tests = find_tests(files, entry, options);
  TestRun run;
  run.results.resize(tests.size());
  if (plain) of_choices(run.tried, choices_of({}, options.choices));
  for (std::size_t i = 0; i < tests.size(); ++i)
    of_choices(run.tried, choices_of(tests[i], options.choices)).tests.push_back(i);
  for (auto& tried : run.tried)
    compile(tried, {files, standard_library(), entry, tried.choices, options.limits}, tests, options.today,
            run);
  return run;
}

}  // namespace herdc::driver
