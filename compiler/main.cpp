#include <cstdio>
#include <cstdlib>
#include <iostream>
#include <string>
#include <vector>

#include "compiler/base/beside.h"
#include "compiler/driver/commands.h"
#include "compiler/syntax/own_stack.h"

namespace {

/// Without freeing what is left over; but whoever looks for leaks wants to see all of it freed.
int end_with(int code) {
#ifndef __SANITIZE_ADDRESS__
  std::_Exit(code);
#endif
  return code;
}

int run(const std::vector<std::string>& words) {
  auto environment = herdc::driver::real_environment();
  try {
    const int code = herdc::driver::run(words, environment);
    environment.out.flush();
    if (environment.out) return end_with(code);
    std::cerr << "herdc: cannot write to standard output\n";
  } catch (const std::bad_alloc&) {
    std::cerr << "herdc: out of memory\n";
  } catch (const std::exception& error) {
    std::cerr << "herdc: " << error.what() << "\n";
  }
  return herdc::driver::exit_could_not_run;
}

}  // namespace

int main(int argc, char** argv) {
  const std::vector<std::string> words(argv + (argc > 0 ? 1 : 0), argv + argc);
  int code = herdc::driver::exit_could_not_run;
  if (!herdc::Beside([&] { code = run(words); }, herdc::syntax::evaluation_stack).wait())
    std::cerr << "herdc: cannot reserve a stack of 512 MiB\n";
  return code;
}
