#include "tools/deploy/executor/deployed.h"

#include <fmt/format.h>

#include "compiler/linker/runtime.h"
#include "compiler/support/base/text.h"

namespace herdc::deploy {

std::string deployed_tree(const Deployment& cluster) {
  return fmt::format("/var/lib/herd/tree/{}/", cluster.name);
}

Words deployed_script(const Deployment& cluster, const std::string& service, const std::string& host) {
  const std::string program(runtime::file("scripts/run_deployed.sh"));
  return {"bash", "-c", program, "herd", cluster.name, service, host};
}

remote::Command logs_command(const Deployment& cluster, const model::Model& model, const std::string& service,
                             const std::string& host, const Words& options) {
  // The host script needs root, which a member of the group `docker` need not be.
  const std::string program(runtime::file("scripts/show_logs.sh"));
  const auto owner = fmt::format("{} {} {}", cluster.name, to_lower(host), backend::identity_of(model));
  return {.words = concat({{"sh", "-c", program, "herd", service, owner}, options}),
          .user = remote::Command::User::docker};
}

}  // namespace herdc::deploy
