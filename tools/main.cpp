#include <cstdio>
#include <cstdlib>
#include <iostream>
#include <string>
#include <vector>

#include "compiler/support/base/parallel.h"
#include "tools/cli/commands.h"

namespace {

/// Enough for evaluation at the highest `--max depth`, regardless of `ulimit -s`.
constexpr std::size_t stack_bytes = 512u << 20;

/// Exits without running destructors, which is slow for large projects. Instrumented builds return normally,
/// because leaks are detected and coverage is written at exit.
int exit_quickly(int code) {
#if !defined(__SANITIZE_ADDRESS__) && !defined(HERDC_COVERAGE)
  std::_Exit(code);
#endif
  return code;
}

int run(const std::vector<std::string>& words) {
  auto environment = herdc::platform::real_environment();
  const int code = herdc::cli::run(words, environment);
  environment.out.flush();
  if (environment.out) return exit_quickly(code);
  std::cerr << "herdc: cannot write to standard output\n";
  return herdc::cli::exit_fatal;
}

}  // namespace

int main(int argc, char** argv) {
  int code = herdc::cli::exit_fatal;
  try {
    const std::vector<std::string> words(argv + (argc > 0 ? 1 : 0), argv + argc);
    if (!herdc::run_on_new_thread(stack_bytes, [&] { code = run(words); })) {
      std::cerr << "herdc: cannot reserve a stack of 512 MiB\n";
    }
  } catch (const std::bad_alloc&) {
    std::cerr << "herdc: out of memory\n";
  } catch (const std::exception& error) {
    std::cerr << "herdc: " << error.what() << "\n";
  }
  return code;
}
