#pragma once

#include <map>
#include <string>
#include <vector>

#include "compiler/model/model.h"

namespace herdc::backend {

/// The uses of each listener of a proxy that is the address of an app, by its pattern ":PORT".
using AppListeners = std::map<std::string, std::vector<model::AddressUse>>;

/// Returns those listeners of `proxy`. A client may need one to become healthy, so a deployment must open it
/// before it launches the apps.
inline AppListeners app_listeners_of(const model::Model& model, model::DeclId proxy) {
  AppListeners listeners;
  for (const auto& use : model.address_uses) {
    const auto address = model.app_addresses.find({use.to, use.port});
    if (address == model.app_addresses.end() || address->second.provider != proxy) continue;
    const auto& endpoint = *address->second.endpoints.begin();
    listeners[endpoint.substr(endpoint.rfind(':'))].push_back(use);
  }
  return listeners;
}

}  // namespace herdc::backend
