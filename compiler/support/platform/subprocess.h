#pragma once

#include <signal.h>

#include <array>
#include <chrono>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "compiler/support/base/byte_stream.h"
#include "compiler/support/platform/environment.h"

/// Subprocesses with piped streams, which several threads can run at once and the user can interrupt.
namespace herdc::platform {

/// While this object exists, SIGINT, SIGTERM and SIGHUP are counted instead of ending the process, and a
/// write to a closed pipe only fails. Only one may exist at a time.
class InterruptCounter {
 public:
  InterruptCounter();
  InterruptCounter(const InterruptCounter&) = delete;
  ~InterruptCounter();

  /// Returns the number of signals that the current object has received, or 0 if there is no object.
  static int count();

 private:
  static constexpr std::array signals = {SIGINT, SIGTERM, SIGHUP, SIGPIPE};
  std::array<struct sigaction, signals.size()> previous_{};
};

/// Receives one line of a program's output, without its newline.
using LineHandler = std::function<void(bool is_stderr, std::string_view line)>;

/// The limits at which a program is terminated.
struct ProgramLimits {
  /// The time until it must exit. It starts again whenever the program accepts input, so that a transfer may
  /// take any time while it makes progress.
  std::optional<std::chrono::seconds> time = {};
  std::optional<std::size_t> output_bytes = {};  ///< of its standard output, whether streamed or collected
};

/// The `ProgramResult::exit_code` of a program that has exceeded its limits. No program can exit with it.
inline constexpr int exceeded_limit = 256;

struct Subprocess {
  std::vector<std::string> words;      ///< a program from PATH and its arguments
  std::vector<ByteStream> input = {};  ///< sent in order
  /// If set, receives the output instead of the result. Lines that are longer than 1 MiB are split.
  LineHandler on_line = {};
  std::string directory = {};     ///< the working directory; empty for that of this process
  bool keeps_input_open = false;  ///< the end of its input then tells the program that herdc has gone
  bool blocks_sigint = false;     ///< the terminal's Ctrl-C does not reach the program and its children
  int tolerated_interrupts = 0;   ///< the program is terminated once `InterruptCounter::count` exceeds this
  ProgramLimits limits = {};
};

/// Runs a program and waits for it. Requires an `InterruptCounter` if there is input.
///
/// The exit status is `interrupted_status` after an interrupt, and 127 if the program cannot be started, its
/// input cannot be read, or its collected output exceeds 256 MiB. With that status and with `exceeded_limit`,
/// `errors` is the reason. Otherwise it is shortened by `keep_end_of_log`.
ProgramResult run(Subprocess program);

/// Replaces the beginning of a log that has outgrown 1 MiB with a line that says so.
void keep_end_of_log(std::string& log);

/// Calls `body(i)` for each `i` in [0, count) on up to `limit` threads, and waits for all calls. Unlike
/// `parallel_for`, it is meant for work that mostly waits.
void for_each_concurrently(std::size_t count, std::size_t limit,
                           const std::function<void(std::size_t)>& body);

/// Sleeps for `duration`, or until an interrupt.
void pause(std::chrono::milliseconds duration);

/// Asks a question on standard error, and reads a line from standard input, which must be a terminal. Returns
/// "" after an interrupt. A secret answer is not echoed.
std::string prompt(std::string_view question, bool is_secret = false);

/// Drops what was typed or pasted and has not been read yet.
void discard_terminal_input();

/// Returns a parent for a `TemporaryDirectory` with secrets: one in memory, or "" if there is none.
std::string memory_directory();

/// A directory that only the current user can access, and that is deleted with its contents.
class TemporaryDirectory {
 public:
  /// Creates the directory in `parent`, by default in $TMPDIR. Throws std::system_error on failure.
  explicit TemporaryDirectory(const std::string& parent = "");
  TemporaryDirectory(const TemporaryDirectory&) = delete;
  ~TemporaryDirectory();

  const std::string& path() const { return path_; }

 private:
  std::string path_;
};

}  // namespace herdc::platform
