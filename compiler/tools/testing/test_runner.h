#pragma once

#include <string>
#include <vector>

#include "compiler/pipeline/compile.h"
#include "compiler/tools/report/junit.h"

namespace herdc::tools {

/// The results of running a project's tests.
struct TestRun {
  std::string errors;               ///< rendered project errors that prevented tests from running
  std::vector<TestResult> results;  ///< in source order
};

/// Compiles the project once per combination of environment and parameters that its tests need, and runs
/// the tests.
///
/// `today` is the date for expiring suppressions, or "".
TestRun run_tests(const pipeline::Inputs& inputs, const std::string& today);

}  // namespace herdc::tools
