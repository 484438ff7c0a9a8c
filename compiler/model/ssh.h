#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "compiler/model/model.h"

namespace herdc::model {

/// How to connect to a host. An empty or absent setting is left to the user's SSH configuration.
struct SshTarget {
  std::string host, user, jump_host;
  std::optional<std::int64_t> port;
  bool is_local = false;  ///< The host is the deploying machine, so the other members do not apply.
};

/// Returns the `ssh` settings of the group that declares `host`. The target is `ssh.host`, or else the host's
/// public address unless there is a jump host, or else its address, or else its name.
SshTarget ssh_target(const Model& model, HostId host);

}  // namespace herdc::model
