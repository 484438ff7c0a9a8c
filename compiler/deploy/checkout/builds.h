#pragma once

#include "compiler/deploy/checkout/checkout.h"
#include "compiler/deploy/executor/hosts.h"

namespace herdc::deploy {

struct BuildRequest {
  Names build_hosts = {};    ///< those that are preferred to the local Docker engine
  std::string network = {};  ///< empty for Docker's default
  Secrets passwords = {};    ///< of the registries
  /// Asks whether to use a host.
  std::function<bool(const std::string& question)> confirm = {};
};

/// Builds the outdated images of a checkout, on one Docker engine for each architecture. Returns false after
/// an error event, a declined question or an interrupt.
bool build_outdated_images(const Checkout& checkout, const Hosts& hosts, const BuildRequest& request,
                           const EventSink& emit, Environment& environment);

}  // namespace herdc::deploy
