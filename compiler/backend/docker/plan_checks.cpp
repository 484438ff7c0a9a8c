// The plan checks for the owners of directories and for renamed hosts.

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "compiler/backend/docker/plan_support.h"
#include "compiler/formats/artifact/advice.h"
#include "compiler/images/source_context.h"
#include "compiler/model/topology/ensemble.h"
#include "compiler/model/views.h"
#include "compiler/support/base/text.h"

namespace herdc::docker {
namespace {

/// Returns the workloads that write to each location. All jobs accept each other's marker file, so they count
/// as one, whose name is "".
std::map<model::DataLocation, std::set<std::string>> marker_owners(const ledger::Ledger& ledger) {
  std::map<model::DataLocation, std::set<std::string>> owners;
  for (const auto& entry : ledger) {
    if (entry.kind != ledger::Kind::data) continue;
    const bool is_job = ledger::find_workload(ledger, entry.workload)->subject == "job";
    owners[entry.location()].insert(is_job ? "" : entry.workload);
  }
  return owners;
}

/// The hosts of one group whose addresses belonged to other names in the old revision.
struct AddressTakeovers {
  Span span;
  std::vector<std::string> names, old_names;
  std::set<std::string> ensembles = {};  ///< services that can continue with such a host as a new member
  std::set<std::string> logs = {};       ///< services whose log survives only if the hardware is the same
};

void report_takeovers(const AddressTakeovers& hosts, bool are_renamed, DiagnosticSink& sink) {
  const bool is_one = hosts.names.size() == 1;
  auto& warning = sink.report(
      catalog::host_renamed, hosts.span,
      backend::abbreviated_list(hosts.names) + (is_one ? " has the old address" : " have the old addresses"),
      backend::abbreviated_list(hosts.old_names),
      is_one ? "it as a different host" : "them as different hosts");
  if (!are_renamed) {
    warning.with_hint(
        "keep the address of each name; if the hosts were only readdressed, nothing needs to be done");
    return;
  }
  warning.with_hint(
      "keep the old name; if it is the same host, claim it with `herdc deploy --take-over HOST`");
  for (const auto& service : hosts.ensembles) {
    warning.with_hint(fmt::format(
        "on the same host, `{0}` also finds the old member ID on disk: remove its container, directories and "
        "marker files there, then run `herdc deploy --only {0} --init-volume HOST:VOLUME`; the other "
        "members restore the data",
        service));
  }
  for (const auto& service : hosts.logs) {
    warning.with_hint(
        fmt::format("if a different host took over the address, `{}` loses its replicated log because too "
                    "few replicas remain",
                    service));
  }
}

/// Records the ensembles of which the host in `rename` is a member under both of its names.
void add_affected_ensembles(const backend::Transition& transition, const checks::HostRenames& rename,
                            AddressTakeovers& hosts) {
  const auto &before = transition.before.model, &after = transition.after.model;
  for (const auto service : model::all<model::ServiceView>(after)) {
    const auto ensemble = topology::ensemble_of(after, service);
    if (!ensemble) continue;
    const auto members = checks::membership_change(before, after, service->name);
    if (members.count_renamed(rename) == 0) continue;
    // The excluded cases are errors: HERD7041 and HERD7042.
    if (ensemble->changes_members_live && !members.loses_state(transition.host_renames)) {
      hosts.ensembles.insert(service->name);
    }
    if (!ensemble->quorum_env.empty() && members.loses_quorum() &&
        !checks::membership_change(before, after, service->name, transition.host_renames).loses_quorum()) {
      hosts.logs.insert(service->name);
    }
  }
}

}  // namespace

void check_data_owners(const backend::PlanContext& context) {
  struct Takeover {
    const ledger::Entry* taken;
    std::set<std::string> owners;
  };
  std::map<std::string, Takeover> takeovers;  // by service, once for all hosts
  const auto handovers = ledger::handovers(context.old_ledger, context.new_ledger);
  if (handovers.empty()) return;
  auto old_owners = marker_owners(context.old_ledger), new_owners = marker_owners(context.new_ledger);
  for (const auto& [given, taken] : handovers) {
    // A named volume has no marker file.
    if (!taken->is_data() || !taken->value.starts_with('/')) continue;
    if (context.scope.changeable_volumes.contains(taken->name)) continue;
    const auto& staying = new_owners[taken->location()];
    const auto stays = [&](const std::string& owner) { return staying.contains(owner); };
    if (std::ranges::any_of(old_owners[taken->location()], stays)) continue;
    auto& takeover = takeovers.try_emplace(taken->workload, Takeover{taken, {}}).first->second;
    if (takeover.taken == taken) takeover.owners.insert(given->workload);
  }
  for (const auto& [name, takeover] : takeovers) {
    const auto& [taken, owners] = takeover;
    context.sink
        .report(catalog::data_owner_changed, ledger::find_workload(context.new_ledger, name)->span, name,
                taken->value, enumerate({owners.begin(), owners.end()}))
        .with_hint(artifact::advice(
            "keep the old name, or hand the data over with `herdc deploy --allow-data-change {0}`, "
            "or with `-e herd_allow_data_change={0}` for the playbook",
            taken->name));
  }
}

void check_host_renames(const backend::PlanContext& context) {
  const auto old_names = checks::hosts_by_address(context.before.model);
  std::map<std::pair<model::DeclId, bool>, AddressTakeovers> groups;  // one warning per machine group
  for (const auto& host : context.after.model.hosts) {
    const auto old = old_names.find(host.address);
    if (old == old_names.end() || old->second == host.name) continue;
    auto& hosts = groups[{host.machines, context.host_renames.contains(old->second)}];
    if (hosts.names.empty()) hosts.span = host.span;
    hosts.names.push_back(fmt::format("`{}`", host.name));
    hosts.old_names.push_back(fmt::format("`{}`", old->second));
    add_affected_ensembles(context, {{old->second, host.name}}, hosts);
  }
  for (const auto& [group, hosts] : groups) report_takeovers(hosts, group.second, context.sink);
}

void check_recorded_builds(const backend::PlanContext& context) {
  image::report_outdated_builds(context.after.model, context.after.images, context.sink);
}

}  // namespace herdc::docker
