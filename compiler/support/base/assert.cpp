#include "compiler/support/base/assert.h"

#include <fmt/format.h>

#include <atomic>
#include <cstdio>
#include <cstdlib>
#include <stdexcept>

namespace herdc {
namespace {

std::atomic<bool> throws;

}  // namespace

void throw_on_internal_error() {
  throws = true;
}

void internal_error(std::string_view message, std::string_view file, int line) {
  for (const auto* top : {"compiler/", "tools/"}) {
    if (const auto root = file.rfind(top); root != std::string_view::npos) file.remove_prefix(root);
  }
  const auto report = fmt::format(
      "herdc: internal error, please report: assertion failed at {}:{}: {}\n"
      "  note: this is a bug in herdc, not in your project\n"
      "  help: include this message, the output of `herdc --version` and, if possible, your source files\n",
      file, line, message);
  if (throws) throw std::logic_error(report);
  std::fputs(report.c_str(), stderr);
#ifdef FUZZING_BUILD_MODE_UNSAFE_FOR_PRODUCTION
  std::abort();  // libFuzzer saves the input only after a signal.
#endif
  // Other threads may still be running, so static destructors must not run.
  std::_Exit(exit_internal_error);
}

}  // namespace herdc
