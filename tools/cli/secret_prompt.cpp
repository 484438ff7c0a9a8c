#include "tools/cli/secret_prompt.h"

#include <fmt/format.h>

#include <chrono>

#include "compiler/support/platform/process.h"
#include "compiler/support/platform/subprocess.h"

namespace herdc::cli {

Result<std::string> ask_for_secret(const std::string& name) {
  constexpr std::chrono::milliseconds paste_delay(100);
  constexpr std::size_t longest_line = 1023;    // a terminal silently drops what exceeds its buffer
  const platform::InterruptCounter interrupts;  // so that the prompt restores the terminal
  auto value = platform::prompt(fmt::format("Value of {}: ", name), true);
  if (value.size() < longest_line && !platform::wait_for_input(paste_delay)) return value;
  platform::discard_terminal_input();  // otherwise the shell would run the other lines
  return Failure{"a terminal takes only one short line"};
}

}  // namespace herdc::cli
