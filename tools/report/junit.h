#pragma once

#include <string>
#include <vector>

namespace herdc::tools {

/// The result of one test case.
struct TestResult {
  std::string name;
  std::string file;
  std::vector<std::string> messages;  ///< one line per failure; empty if the test passed
  std::string details;                ///< the rendered diagnostics
  bool ran = true;                    ///< false if errors in the project prevented the test from running
  bool counts = true;                 ///< if false, the case is reported as skipped instead of failed
};

/// Renders a JUnit XML report. Omits durations, so that the output is reproducible.
std::string junit(const std::vector<TestResult>& results);

}  // namespace herdc::tools
