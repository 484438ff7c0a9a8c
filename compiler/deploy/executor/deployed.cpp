#include "compiler/deploy/executor/deployed.h"

#include <fmt/format.h>

#include "compiler/support/base/text.h"

namespace herdc::deploy {

std::string deployed_tree(const Deployment& cluster) {
  return fmt::format("/var/lib/herd/tree/{}/", cluster.name);
}

Words deployed_script(const Deployment& cluster, const std::string& service, const std::string& host) {
  constexpr const char* if_deployed =
      R"([ -e "$0" ] || { echo "it has not been deployed to this host" >&2; exit 2; }; exec env "$1" "$0" "${@:2}")";
  const auto script =
      fmt::format("/var/lib/herd/releases/{0}/services/{1}/core/{1}.sh", cluster.name, service);
  return {"bash", "-c", if_deployed, script, "HERD_HOST=" + host};
}

Command logs_command(const Deployment& cluster, const model::Model& model, const std::string& service,
                     const std::string& host, const Words& options) {
  // The host script needs root, which a member of the group `docker` need not be. See scripts/owner.sh.
  constexpr const char* unless_foreign = R"(for claim in /var/lib/herd/owners/*/services/"$1"; do
      [ -e "$claim" ] && owner=$(tail -n 1 "${claim%/services/*}/history") && [ "$owner" != "$2" ] || continue
      echo "$1 on this host belongs to another deployment: $owner" >&2; exit 2; done; shift 2; exec "$@")";
  const auto owner = fmt::format("{} {} {}:{}:{}", cluster.name, to_lower(host), model[model.cluster].name,
                                 model.environment, model.project_id);
  return {.words = concat(
              {{"sh", "-c", unless_foreign, "herd", service, owner, "docker", "logs"}, options, {service}}),
          .user = Command::User::docker};
}

}  // namespace herdc::deploy
