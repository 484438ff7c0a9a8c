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

Result<std::string> config_directory(const Environment& environment) {
  if (const auto config = environment.variable("XDG_CONFIG_HOME").value_or(""); config.starts_with('/')) {
    return config + "/herdc";
  }
  if (const auto home = environment.variable("HOME").value_or(""); home.starts_with('/')) {
    return home + "/.config/herdc";
  }
  return Failure{"herdc has no directory for its keys; set HOME or XDG_CONFIG_HOME"};
}

std::string cache_directory(const Environment& environment) {
  const auto cache = environment.variable("XDG_CACHE_HOME").value_or("");
  if (cache.starts_with('/')) return cache + "/herdc";
  const auto home = environment.variable("HOME").value_or("");
  return home.starts_with('/') ? home + "/.cache/herdc" : "";
}

}  // namespace herdc::platform
