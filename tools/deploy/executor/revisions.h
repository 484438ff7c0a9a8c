#pragma once

#include "tools/deploy/executor/identities.h"

/// The revision of a host describes the checkout of its last deployment. runtime/scripts/ancestry.sh has the
/// format.
namespace herdc::deploy {

/// The result of comparing a checkout with the revisions of the hosts.
struct NextRevision {
  std::string text = {};     ///< for the hosts to store; empty if there is nothing to store
  std::string commits = {};  ///< the lines for the plan
  std::string warnings = {};
};

/// Reads each distinct revision of the known hosts. That of `first_host` is always read, unless the name is
/// empty, because it may have changed since the hosts were identified. Returns std::nullopt after an error
/// event.
std::optional<Words> read_revisions(const Hosts& hosts, KnownHosts& known, const std::string& first_host,
                                    const EventSink& emit);

}  // namespace herdc::deploy
