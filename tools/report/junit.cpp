#include "tools/report/junit.h"

#include <fmt/format.h>

#include <algorithm>

#include "compiler/support/base/text.h"

namespace herdc::tools {
namespace {

/// Escapes `text` for XML, keeping line feeds.
std::string xml(std::string_view text) {
  std::vector<std::string> lines;
  for (const auto& line : split(text, "\n")) lines.push_back(printable(line));
  return escape_xml(join(lines, "\n"));
}

std::string test_case(const TestResult& result) {
  const auto head =
      fmt::format("    <testcase classname=\"{}\" name=\"{}\"", xml(result.file), xml(result.name));
  if (result.messages.empty()) return head + "/>\n";
  if (!result.counts) {
    return fmt::format("{}>\n      <skipped message=\"{}\"/>\n    </testcase>\n", head,
                       xml(join(result.messages, "; ")));
  }
  return fmt::format("{0}>\n      <{1} message=\"{2}\">{3}</{1}>\n    </testcase>\n", head,
                     result.ran ? "failure" : "error", xml(join(result.messages, "; ")), xml(result.details));
}

}  // namespace

std::string junit(const std::vector<TestResult>& results) {
  const auto failed = std::count_if(results.begin(), results.end(), [](const TestResult& r) {
    return r.ran && r.counts && !r.messages.empty();
  });
  const auto unable =
      std::count_if(results.begin(), results.end(), [](const TestResult& r) { return !r.ran; });
  const auto counts =
      fmt::format("tests=\"{}\" failures=\"{}\" errors=\"{}\"", results.size(), failed, unable);
  auto text = fmt::format(
      "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites {0}>\n  <testsuite name=\"herdc\" {0}>\n",
      counts);
  for (const auto& result : results) text += test_case(result);
  return text + "  </testsuite>\n</testsuites>\n";
}

}  // namespace herdc::tools
