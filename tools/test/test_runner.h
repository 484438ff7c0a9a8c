#pragma once

#include <string>
#include <vector>

#include "compiler/pipeline/compile.h"
#include "tools/report/junit.h"

namespace herdc::tools {

/// The results of running a project's tests.
struct TestRun {
  std::string errors;               ///< rendered project errors that prevented tests from running
  std::vector<TestResult> results;  ///< in source order
};

/// Compiles the project once per combination of environment and parameters that its tests need, and runs
/// the tests.
///
/// A test that names no environment runs in the one that `inputs` selects, or else in each. If there are
/// several, its results are named "TEST (ENVIRONMENT)". `today` is the date for expiring suppressions, or "".
TestRun run_tests(const pipeline::Inputs& inputs, const std::string& today);

}  // namespace herdc::tools
