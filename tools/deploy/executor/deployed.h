#pragma once

#include "tools/deploy/executor/hosts.h"

/// Commands that use the files of an earlier deployment on a host, without the host script.
namespace herdc::deploy {

/// Returns the path of the deployed generated directory, with a final slash.
std::string deployed_tree(const Deployment& cluster);

/// Returns the call of the script that has deployed a service, even if the source has changed since. It exits
/// with status 2 if there is none.
Words deployed_script(const Deployment& cluster, const std::string& service, const std::string& host);

/// Returns the call of scripts/show_logs.sh, which describes `options`, the output and the exit statuses. The
/// command runs as a user who may call Docker.
remote::Command logs_command(const Deployment& cluster, const model::Model& model, const std::string& service,
                             const std::string& host, const Words& options);

}  // namespace herdc::deploy
