#pragma once

#include "tools/ssh/ssh.h"

namespace herdc::remote {

/// The files with which another machine connects to hosts as this one does.
struct SshExport {
  std::string config = {};                ///< a block of ssh_config(5) for each host and jump host
  std::string known_hosts = {};           ///< their keys, with names that are not hashed
  std::vector<std::string> unknown = {};  ///< the names under which this machine has no key
};

/// Reads the user's configuration and known_hosts files. Contacts no host, so it trusts no new key.
SshExport export_ssh_settings(const std::vector<model::SshTarget>& targets, const SshSettings& settings);

}  // namespace herdc::remote
