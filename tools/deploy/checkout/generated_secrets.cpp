#include "tools/deploy/checkout/generated_secrets.h"

#include <fmt/format.h>

#include "compiler/model/secret_strings.h"
#include "compiler/model/workloads.h"
#include "tools/deploy/executor/host_client.h"
#include "tools/plan/data_conflicts.h"

namespace herdc::deploy {
namespace {

bool initializes_data(const model::Model& model, const model::Declaration& workload) {
  return !model::external_init_variables(model, workload).empty() ||
         (workload.kind == schema::BlockType::app && !model::Workload(workload).mounts().empty() &&
          !model::init_variables(model, workload).empty());
}

Names secrets_given_to(const model::Model& model, const model::Declaration& workload) {
  Names names;
  const auto job = model::as<model::JobView>(workload);
  for (const auto secret : job ? job.secrets() : model::AppView(workload).secrets()) {
    names.insert(model[*secret].name);
  }
  for (const auto value : model::possible_templates(workload)) {
    for (const auto secret : model::secrets_in(model, value)) names.insert(secret->name);
  }
  return names;
}

}  // namespace

Result<Names> require_new_secrets(const Names& names, const Hosts& hosts) {
  Names silent;
  const auto find = [&](const HostClient& host) { return host.find_secrets(names); };
  for (const auto& [host, answer] : on_each(hosts, hosts.machines(), find)) {
    if (!answer.names.empty()) return Failure{fmt::format("{} already has {}", host, *answer.names.begin())};
    if (!answer.ok()) silent.insert(host);
  }
  return silent;
}

Status require_guarded_secrets(const Names& names, const model::Model& model, const Deployment& cluster) {
  for (const auto& launcher : cluster.launchers) {
    for (const auto& [name, scheduled] : launcher.workloads) {
      const auto& workload = diff::declaration_of(model, name);
      if (!initializes_data(model, workload)) continue;
      for (const auto& secret : secrets_given_to(model, workload)) {
        if (!names.contains(secret)) continue;
        return Failure{fmt::format(
            "{} may have initialized its data with {}, and its scheduler cannot be asked", name, secret)};
      }
    }
  }
  return success();
}

}  // namespace herdc::deploy
