#include "tools/test/test_runner.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "compiler/frontend/lower/session.h"
#include "compiler/pipeline/compile.h"
#include "compiler/pipeline/library_trees.h"
#include "compiler/pipeline/presentation.h"
#include "compiler/support/diagnostics/render_text.h"

namespace herdc::tools {
namespace {

using diagnostics::Diagnostic;

/// Collects the generated files by path. With several clusters, each path starts with the cluster's
/// directory.
sema::Emitted emitted_files(const pipeline::Compilation& c) {
  sema::Emitted files;
  for (const auto& cluster : c.clusters) {
    for (const auto& [path, file] : cluster.tree.artifacts) {
      files[pipeline::path_prefix(c, cluster) + path] = {file.bytes, file.executable};
    }
  }
  return files;
}

/// Returns unexpected errors, and an error for each expected code that was not reported. Ignores warnings.
std::vector<Diagnostic> compare(const sema::TestBlock& test, const std::vector<Diagnostic>& reported,
                                DiagnosticSink& sink) {
  std::set<int> expected, actual;
  for (const auto& code : test.diagnostics) expected.insert(code.number);
  const auto mark = sink.mark();
  std::vector<Diagnostic> wrong;
  for (const auto& diagnostic : reported) {
    actual.insert(diagnostic.code.number);
    if (is_error(diagnostic.code.severity) && !expected.contains(diagnostic.code.number)) {
      wrong.push_back(diagnostic);
    }
  }
  for (const auto& code : test.diagnostics) {
    if (!actual.contains(code.number)) {
      sink.report(catalog::missing_diagnostic, test.span, test.name, diagnostics::code_text(code));
    }
  }
  for (auto& diagnostic : sink.take_since(mark)) wrong.push_back(std::move(diagnostic));
  return wrong;
}

/// A test that expects diagnostics runs even if the project has errors.
bool could_run(const sema::TestBlock& test, const std::vector<Diagnostic>& reported) {
  return !test.diagnostics.empty() || std::none_of(reported.begin(), reported.end(),
                                                   [](const auto& d) { return is_error(d.code.severity); });
}

void add_errors(const std::vector<Diagnostic>& reported, const SourceMap& sources, std::string& errors) {
  diagnostics::Quota quota(Limits{}.errors);
  const auto add = [&](const std::string& text) {
    if (errors.find(text) == std::string::npos) errors += (errors.empty() ? "" : "\n") + text;
  };
  for (const auto& diagnostic : reported) {
    if (is_error(diagnostic.code.severity) && quota.admit(diagnostic)) {
      add(diagnostics::render_text(diagnostic, sources, {}));
    }
  }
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

/// The tests of a project, and the environments of those that name none.
struct TestSuite {
  std::vector<sema::TestBlock> tests;
  std::vector<std::string> environments;
};

/// Finds the test blocks and the environments without evaluating the project.
TestSuite find_tests(const pipeline::Inputs& inputs) {
  SourceMap sources;
  DiagnosticSink ignored;  // the compilation reports these again
  const auto program = sema::load(inputs.entry, inputs.project, inputs.standard, sources, ignored,
                                  inputs.limits, {}, pipeline::library_trees);
  const auto symbols = sema::collect_symbols(program, ignored);
  TestSuite suite{symbols.project->tests, {}};
  for (const auto* environment : symbols.project->environments) {
    suite.environments.push_back(environment->name.text);
  }
  if (suite.environments.empty() || !inputs.choices.environment.empty()) {
    suite.environments = {inputs.choices.environment};
  }
  return suite;
}

/// One run of a test, in one environment.
struct TestCase {
  std::size_t test;    ///< the index of its `test` block
  std::size_t result;  ///< the index in `TestRun::results`
  std::string name;
};

sema::BuildConfig choices_of(const sema::TestBlock& test, const std::string& environment,
                             sema::BuildConfig choices) {
  choices.environment = environment;
  for (const auto& [name, text] : test.params) {
    std::erase_if(choices.params, [&name = name](const auto& param) { return param.first == name.text; });
    choices.params.emplace_back(name.text, text);
  }
  std::sort(choices.params.begin(), choices.params.end());
  return choices;
}

/// The compilation of a project for one combination of environment and parameters.
struct TestVariant {
  sema::BuildConfig choices;
  std::vector<TestCase> cases;
};

TestVariant& find_or_add_variant(std::vector<TestVariant>& variants, sema::BuildConfig choices) {
  const auto known = std::find_if(variants.begin(), variants.end(),
                                  [&](const TestVariant& t) { return t.choices == choices; });
  return known != variants.end() ? *known : variants.emplace_back(TestVariant{std::move(choices), {}});
}

/// Compiles one variant and runs its tests.
void run_variant(const TestVariant& variant, const pipeline::Inputs& inputs,
                 const std::vector<sema::TestBlock>& tests, std::string_view today, TestRun& run) {
  DiagnosticSink sink;
  sink.set_today(std::string(today));
  std::vector<std::vector<Diagnostic>> wrong(variant.cases.size());
  const auto finish = [&](sema::Session& session, const pipeline::Compilation& c) {
    const auto files = emitted_files(c);
    for (std::size_t i = 0; i < variant.cases.size(); ++i) {
      wrong[i] = session.run(session.tests()[variant.cases[i].test], c.lowered.project_model(), files);
    }
  };
  const auto c = pipeline::compile(inputs, pipeline::Phase::artifacts, sink, {}, finish);
  const auto reported = pipeline::present(sink, c);
  for (std::size_t i = 0; i < variant.cases.size(); ++i) {
    const auto& test = tests[variant.cases[i].test];
    auto all = compare(test, reported, sink);
    std::move(wrong[i].begin(), wrong[i].end(), std::back_inserter(all));
    auto& result = run.results[variant.cases[i].result];
    result = result_of(test, all, c.sources);
    result.name = variant.cases[i].name;
    result.ran = could_run(test, reported);
    if (result.ran) continue;
    result.details.clear();
    add_errors(reported, c.sources, run.errors);
  }
}

}  // namespace

TestRun run_tests(const pipeline::Inputs& inputs, const std::string& today) {
  const auto [tests, environments] = find_tests(inputs);
  TestRun run;
  std::vector<TestVariant> variants;
  for (std::size_t i = 0; i < tests.size(); ++i) {
    const auto& test = tests[i];
    const auto own = test.environment ? std::vector{*test.environment} : environments;
    for (const auto& environment : own) {
      const auto name = own.size() > 1 ? fmt::format("{} ({})", test.name, environment) : test.name;
      auto& variant = find_or_add_variant(variants, choices_of(test, environment, inputs.choices));
      variant.cases.push_back({.test = i, .result = run.results.size(), .name = name});
      run.results.emplace_back();
    }
  }
  for (const auto& variant : variants) {
    auto variant_inputs = inputs;
    variant_inputs.choices = variant.choices;
    run_variant(variant, variant_inputs, tests, today, run);
  }
  return run;
}

}  // namespace herdc::tools
