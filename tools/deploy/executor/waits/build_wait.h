#pragma once

#include <thread>

#include "tools/deploy/executor/waits/wait.h"

namespace herdc::deploy {

/// The wait for a run of images/build.sh.
class BuildWait {
 public:
  /// `host` is empty for the local engine. The script saves images to the directory `bundles`.
  BuildWait(const EventSink& emit, const std::string& host, std::string bundles);

  /// Names the step that the script has reported; see runtime/images/progress.sh.
  void begin_step(const std::string& image, const std::string& action);
  /// Shows a line of the builder's log, if it names an instruction or counts the bytes of a transfer.
  void read_log(std::string_view line);

 private:
  Wait wait_;
  const std::string bundles_;
  std::jthread measuring_;  ///< while it runs, no other thread uses `wait_`
};

}  // namespace herdc::deploy
