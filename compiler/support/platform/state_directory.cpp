#include "compiler/support/platform/state_directory.h"

namespace herdc::platform {

Result<std::string> state_directory(const Environment& environment) {
  if (const auto state = environment.variable("XDG_STATE_HOME").value_or(""); state.starts_with('/')) {
    return state + "/herdc";
  }
  if (const auto home = environment.variable("HOME").value_or(""); home.starts_with('/')) {
    return home + "/.local/state/herdc";
  }
  return Failure{"herdc has no directory for its state; set HOME or XDG_STATE_HOME"};
}

}  // namespace herdc::platform
