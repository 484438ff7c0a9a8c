#pragma once

#include <algorithm>

#include "compiler/backend/api/changes.h"

/// The rule of all plan checks about data: a change of it is an error unless the source or an option names
/// the volume.
namespace herdc::backend {

/// Returns whether it is an error that `user`, a service, a job or an app, loses the data in `volumes`.
inline bool protects_data(const PlanScope& scope, const std::string& user,
                          const std::set<std::string>& volumes) {
  return scope.includes(user) && !std::ranges::includes(scope.changeable_volumes, volumes);
}

/// Returns the last hint of such an error.
inline std::string data_change_hint(const std::set<std::string>& volumes) {
  return fmt::format("to leave the data behind without an edit of the source, pass `--allow-data-change {}`",
                     fmt::join(volumes, ","));
}

}  // namespace herdc::backend
