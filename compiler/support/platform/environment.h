#pragma once

#include <functional>
#include <iosfwd>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "compiler/support/base/file_system.h"

namespace herdc::platform {

/// The exit status and captured output of a subprocess.
struct ProgramResult {
  int exit_code = 0;  ///< 127 if the program could not be started
  std::string output;
  std::string errors;
};

/// The streams, variables, files and subprocesses that a command uses. Tests substitute fakes.
struct Environment {
  std::ostream& out;
  std::ostream& err;
  bool terminal = false;  ///< whether `err` is a terminal
  /// Looks up an environment variable.
  std::function<std::optional<std::string>(const std::string& name)> variable;
  /// Opens a directory for reading.
  std::function<Result<std::unique_ptr<FileSystem>>(const std::string& root)> open;
  /// Runs a program from PATH with the given arguments, without a shell, and waits for it.
  std::function<ProgramResult(const std::vector<std::string>& words)> run;
  std::function<double()> seconds;  ///< a monotonic clock, used only by --timings
  /// Identifies the herdc executable and the working directory. Part of the build cache key; if empty, the
  /// cache is disabled.
  std::vector<std::string> process_identity = {};
  std::function<std::string()> input = {};  ///< reads standard input to the end
  /// Large objects kept until the process exits, because destroying them would take noticeable time.
  std::vector<std::shared_ptr<const void>> retained = {};
};

/// Returns the environment of the current process.
Environment real_environment();

}  // namespace herdc::platform
