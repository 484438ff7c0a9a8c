#pragma once

#include <map>

#include "compiler/frontend/lower/session.h"
#include "compiler/pipeline/compile.h"
#include "compiler/tools/report/junit.h"

namespace herdc::tools {

/// The compilation of a project for one combination of environment and parameters.
struct TestVariant {
  sema::BuildConfig choices;
  std::vector<std::size_t> tests;  ///< indexes of the tests that use this variant
  std::vector<diagnostics::Diagnostic> reported;
  std::map<std::string, std::string> files;  ///< the generated files
};

/// The results of running a project's tests.
struct TestRun {
  std::string errors;               ///< rendered project errors that prevented tests from running
  std::vector<TestResult> results;  ///< in source order
  std::vector<TestVariant> variants;
};

/// Compiles the project once per variant that its tests need, and runs the tests.
///
/// `today` is the date for expiring suppressions, or "". If `plain` is set, also compiles `inputs` unchanged,
/// even if no test uses that variant.
TestRun run_tests(const pipeline::Inputs& inputs, const std::string& today, bool plain = false);

}  // namespace herdc::tools
