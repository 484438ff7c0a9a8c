#pragma once

#include <algorithm>
#include <vector>

#include "compiler/model/views.h"

/// The fields `after` and `after_start` of a service, or of a job on a host.
namespace herdc::model {

/// Returns the entries of both fields.
inline std::vector<Typed<DeclId>> order_entries(ServiceView service) {
  std::vector<Typed<DeclId>> entries;
  for (const auto entry : service.after()) entries.push_back(entry);
  for (const auto entry : service.after_start()) entries.push_back(entry);
  return entries;
}

/// Returns whether `dependency` must be healthy before `service` starts, which only `after_start` waives.
inline bool awaits_health(ServiceView service, DeclId dependency) {
  return std::ranges::count(service.after_start().to_vector(), dependency) == 0 ||
         std::ranges::count(service.after().to_vector(), dependency) > 0;
}

}  // namespace herdc::model
