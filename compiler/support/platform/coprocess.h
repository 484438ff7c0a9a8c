#pragma once

#include <sys/types.h>

#include <functional>
#include <string_view>
#include <thread>
#include <vector>

#include "compiler/support/platform/disk.h"
#include "compiler/support/platform/subprocess.h"

namespace herdc::platform {

/// A program that has been started, and this process's ends of its streams.
struct PipedProcess {
  pid_t pid = 0;
  std::vector<Descriptor> pipes;  ///< indexed by the program's descriptor; they do not block
};

/// Starts `program` with its words, directory and signal mask. The caller must wait for it.
Result<PipedProcess> spawn_with_pipes(const Subprocess& program);

/// A program with which this process keeps exchanging bytes. Requires an `InterruptCounter`.
class Coprocess {
 public:
  /// These run on a thread of this object.
  struct Handlers {
    std::function<void(bool is_stderr, std::string_view bytes)> on_output;
    std::function<void(int status)> on_exit;  ///< follows all output
  };

  Coprocess(PipedProcess process, Handlers handlers);
  /// Closes the program's input, and terminates it unless it then exits at once. No handler runs afterwards.
  ~Coprocess();

  /// Writes what the program accepts within a fraction of a second, and returns the number of bytes. Fails if
  /// it has closed its input. Only one thread may write at a time.
  Result<std::size_t> write_some(std::string_view bytes);

 private:
  void read_until_exit(const std::stop_token& stop);
  /// Passes on the output that arrives within `timeout`, and returns whether there was any.
  bool read_output(std::chrono::milliseconds timeout);

  PipedProcess process_;
  const Handlers handlers_;
  std::jthread reader_;
};

}  // namespace herdc::platform
