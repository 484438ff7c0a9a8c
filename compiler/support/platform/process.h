#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "compiler/support/base/result.h"

/// Long-running subprocesses that the user can interrupt.
///
/// While they run, SIGINT, SIGTERM and SIGHUP reach them instead of ending herdc, and herdc waits for them.
namespace herdc::platform {

/// The status that the functions below return after such a signal. Shells use it for SIGINT.
inline constexpr int interrupted_status = 130;

/// Returns whether standard input is a terminal.
bool input_is_terminal();

/// Returns whether one of the colon-separated directories in `path` has an executable file `name`.
bool is_installed(const std::string& name, const std::string& path);

/// Runs a program from PATH with the standard streams of this process, which are blocking while it runs.
/// Returns its exit status, and fails if it cannot be started.
Result<int> run_attached(const std::vector<std::string>& words);

/// Receives one line, without its newline, and the index of the program that wrote it.
using LineHandler = std::function<void(std::size_t program, bool is_stderr, std::string_view line)>;

/// Runs programs from PATH at the same time and without input. Returns their exit statuses, and fails if one
/// cannot be started. Splits lines that are longer than 1 MiB.
Result<std::vector<int>> run_concurrently(const std::vector<std::vector<std::string>>& programs,
                                          const LineHandler& handle);

}  // namespace herdc::platform
