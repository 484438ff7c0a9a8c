#include "compiler/support/platform/background_flush.h"

#include <chrono>
#include <functional>
#include <system_error>

#include "compiler/support/platform/system.h"

namespace herdc::platform {
namespace {

Status flush_until(const std::future<void>& stopped, const Directory& directory) {
  constexpr std::chrono::milliseconds pause(20);
  while (stopped.wait_for(pause) == std::future_status::timeout) {
    if (const auto status = directory.sync_file_system(); !status) return status;
  }
  return success();
}

}  // namespace

BackgroundFlush::BackgroundFlush(const Directory& directory) {
  if (!uses_linux_calls()) return;  // the fallback would flush all earlier files again
  try {
    result_ = std::async(std::launch::async, flush_until, stop_.get_future(), std::cref(directory));
  } catch (const std::system_error&) {
    return;  // without a thread, the caller's flush does all the work
  }
}

Status BackgroundFlush::finish() {
  if (!result_.valid()) return success();
  stop_.set_value();
  return result_.get();
}

}  // namespace herdc::platform
