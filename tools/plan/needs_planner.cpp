#include "tools/plan/needs_planner.h"

#include <fmt/format.h>

#include <algorithm>
#include <ranges>

#include "compiler/backend/api/deployment.h"
#include "compiler/model/relocations.h"
#include "compiler/model/views.h"
#include "compiler/model/workloads.h"
#include "compiler/support/base/text.h"
#include "tools/plan/route_table.h"

namespace herdc::diff {
namespace {

using Descriptions = std::set<std::string>;

/// Returns whether a proxy of the old revision has a route to a service.
bool had_route(const backend::PlanContext& context, const std::string& name) {
  for (const auto proxy : model::all<model::ProxyView>(context.before.model)) {
    for (const auto& line : backend::route_table_of(context.before.tree, proxy->name)) {
      const auto words = split(line, " ");  // PATTERN BACKEND TARGET...
      if (std::ranges::count(words | std::views::drop(2), name) > 0) return true;
    }
  }
  return false;
}

/// The playbook stops a single service before its successor starts, which it does not do to one with a route.
void find_routed_predecessors(const backend::PlanContext& context, Descriptions& found) {
  const auto& before = context.old_ledger;
  const auto& after = context.new_ledger;
  for (const auto& old : before) {
    if (old.kind != ledger::Kind::host || ledger::runs_on(after, old.workload, old.host)) continue;
    const bool may_be_renamed =
        ledger::is_single(before, old.workload) && ledger::find_workload(after, old.workload) == nullptr;
    const auto is_successor = [&](const ledger::Entry& now) {
      return now.kind == ledger::Kind::host && ledger::is_single(after, now.workload) &&
             !ledger::runs_on(before, now.workload, now.host) &&
             (now.workload == old.workload || may_be_renamed);
    };
    const bool is_host_kept = std::ranges::any_of(context.after.model.hosts, [&](const auto& host) {
      return host.name == old.host && !host.is_retired;
    });
    if (is_host_kept && std::ranges::any_of(after, is_successor) && had_route(context, old.workload)) {
      found.insert(fmt::format("{} on {} has a route, and must stop before its successor starts",
                               old.workload, old.host));
    }
  }
}

/// Jobs take nothing over, and a shared volume may have two writers. The playbook stops a service that leaves
/// a host before another one takes its port or its volume, unless it has a route.
void find_transfers(const backend::PlanContext& context, Descriptions& found) {
  const auto is_job = [](const ledger::Ledger& ledger, const ledger::Entry* entry) {
    return ledger::find_workload(ledger, entry->workload)->subject == "job";
  };
  for (const auto& [given, taken] : ledger::handovers(context.old_ledger, context.new_ledger)) {
    if (is_job(context.old_ledger, given) || is_job(context.new_ledger, taken)) continue;
    const bool leaves_host = !ledger::runs_on(context.new_ledger, given->workload, given->host);
    if (leaves_host && !had_route(context, given->workload)) continue;
    const auto* volume = checks::find_by_name(context.after.model, schema::BlockType::volume, taken->name);
    if (volume != nullptr && model::VolumeView(*volume).shared().is_true()) continue;
    const auto subject = taken->is_data() ? "volume " + taken->name : "port " + taken->subject;
    found.insert(fmt::format("{} passes from {} to {}", subject, given->workload, taken->workload));
  }
}

bool gets_new_version(const backend::PlanContext& context, const std::string& name) {
  using enum backend::Action;
  return std::ranges::any_of(context.resource_changes, [&](const auto& change) {
    return change.name == name &&
           (change.action == replace || change.action == restart || change.action == reload);
  });
}

void find_lost_routes(const backend::PlanContext& context, Descriptions& found) {
  for (const auto proxy : model::all<model::ProxyView>(context.after.model)) {
    const RouteTable old(backend::route_table_of(context.before.tree, proxy->name));
    const RouteTable now(backend::route_table_of(context.after.tree, proxy->name));
    for (const auto& requests : divide_requests(old, now)) {
      const auto before = old.find(requests);
      const auto after = now.find(requests);
      for (const auto& target : before.targets) {
        if (!after.targets.contains(target) && gets_new_version(context, target)) {
          found.insert(fmt::format("{} is updated while it loses route {}", target, requests.text()));
        }
      }
    }
  }
}

void find_changed_members(const backend::PlanContext& context, Descriptions& found) {
  for (const auto& change : context.resource_changes) {
    if (change.action != backend::Action::add && change.action != backend::Action::remove) continue;
    const auto script = fmt::format("core/{}-members.sh", change.name);
    const bool is_reconfigured =
        context.before.tree.artifacts.contains(script) && context.after.tree.artifacts.contains(script);
    if (is_reconfigured || (change.gated && change.action == backend::Action::remove)) {
      found.insert(fmt::format("the members of {} change", change.name));
    }
  }
}

void find_new_relocations(const backend::PlanContext& context, Descriptions& found) {
  using enum model::Relocation::Action;
  const auto earlier = model::relocations_of(context.before.model);
  for (const auto& relocation : model::relocations_of(context.after.model)) {
    if (relocation.action == leave) continue;
    if (std::ranges::count(earlier, relocation.text(), &model::Relocation::text) > 0) continue;
    found.insert(
        fmt::format("volume {} is {}", relocation.volume, relocation.action == move ? "moved" : "restored"));
  }
}

}  // namespace

std::vector<std::string> changes_that_need_planner(const backend::PlanContext& context) {
  if (!context.before.model.cluster.valid() || !context.after.model.cluster.valid()) return {};
  Descriptions found;
  find_transfers(context, found);
  find_routed_predecessors(context, found);
  find_lost_routes(context, found);
  find_changed_members(context, found);
  find_new_relocations(context, found);
  return {found.begin(), found.end()};
}

}  // namespace herdc::diff
