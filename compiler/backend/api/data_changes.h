#pragma once

#include <algorithm>

#include "compiler/backend/api/changes.h"
#include "compiler/formats/artifact/advice.h"
#include "compiler/model/relocations.h"

/// The rule of all plan checks about data: a change of it is an error unless the source or an option names
/// the volume.
namespace herdc::backend {

/// Returns whether it is an error that `user`, a service, a job or an app, loses the data in `volumes`.
inline bool protects_data(const PlanScope& scope, const std::string& user,
                          const std::set<std::string>& volumes) {
  return scope.includes(user) && !std::ranges::includes(scope.changeable_volumes, volumes);
}

/// Returns the locations that a `previous` block gives up in the new revision, but not in the old one. A
/// block therefore excuses no later change.
model::DataLocations newly_left_locations(const Transition& transition);

/// Returns the advice to write a `previous` block: "add `previous { … }` to volume `data`".
std::string relocation_advice(const model::Model& model, const model::Relocation& relocation);

/// Returns the last hint of such an error.
inline std::string data_change_hint(const std::set<std::string>& volumes) {
  return artifact::advice(
      "to leave the data behind without an edit of the source, pass `--allow-data-change {}`",
      fmt::join(volumes, ","));
}

}  // namespace herdc::backend
