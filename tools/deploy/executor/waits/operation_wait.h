#pragma once

#include "tools/deploy/executor/hosts.h"
#include "tools/deploy/executor/waits/wait.h"

namespace herdc::deploy {

/// The activity of the operation `rebooted`, which is repeated until the host answers.
inline constexpr const char* boot_activity = "waiting until the host has booted";

/// The wait for one command of `HostClient`. The host can refine its activity; see `show_activity` in
/// runtime/common/messages.sh.
class OperationWait {
 public:
  /// The words of `command` are an operation and its arguments, or the call of a launcher.
  OperationWait(const Hosts& hosts, const std::string& host, const remote::Command& command);

  /// Reads a line of the standard error. Returns true if it reports progress, and so is no part of the log.
  bool read_progress(std::string_view line);

 private:
  const Hosts& hosts_;
  const std::string activity_;
  Wait wait_;
};

/// Returns a log without the lines that report progress.
std::string without_progress(std::string_view log);

}  // namespace herdc::deploy
