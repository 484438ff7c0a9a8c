#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

#include "compiler/support/base/result.h"

/// This process, its terminal, and programs that share that terminal.
namespace herdc::platform {

/// The exit status after SIGINT, SIGTERM or SIGHUP. Shells use it for SIGINT.
inline constexpr int interrupted_status = 130;

/// Each returns whether that standard stream is a terminal.
bool input_is_terminal();
bool output_is_terminal();

/// Waits until standard input can be read without blocking. Returns false after `timeout`.
bool wait_for_input(std::chrono::milliseconds timeout);

struct TerminalSize {
  std::size_t rows, columns;
};
/// Returns the size of the terminal of standard output, or 24 by 80 if it is unknown.
TerminalSize terminal_size();

/// Returns whether one of the colon-separated directories in `path` has an executable file `name`.
bool is_installed(const std::string& name, const std::string& path);

/// Runs a program from PATH with the standard streams of this process. Returns its exit status, and fails if
/// it cannot be started. Meanwhile, SIGINT, SIGTERM and SIGHUP reach the program instead of ending herdc.
Result<int> run_attached(const std::vector<std::string>& words);

struct ProcessIdentity {
  std::string user, machine;
  std::int64_t pid;
};
ProcessIdentity this_process();

/// Returns the current time, such as "2026-12-29T10:15:30.123Z".
std::string utc_now();

/// Returns whether a process with this ID exists on this machine.
bool is_running(std::int64_t pid);

}  // namespace herdc::platform
