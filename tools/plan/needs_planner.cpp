#include "tools/plan/needs_planner.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "compiler/backend/api/deployment.h"
#include "compiler/model/instances.h"
#include "compiler/model/relocations.h"
#include "compiler/model/tables.h"
#include "compiler/model/views.h"
#include "compiler/model/workloads.h"
#include "tools/plan/route_table.h"

namespace herdc::diff {
namespace {

/// A change that the playbook refuses.
struct Refused {
  const model::Declaration* subject;  ///< in the new revision
  std::string_view way;               ///< how to make the change with the playbook
};
using Descriptions = std::map<std::string, Refused>;

bool had_route(const backend::PlanContext& context, const std::string& name) {
  return backend::has_route_to(context.before.model, context.before.tree, name);
}

/// Returns the declaration of the new revision with one of these kinds and that name, or else the cluster.
const model::Declaration* find_subject(const backend::PlanContext& context, const std::string& name,
                                       std::initializer_list<schema::BlockType> kinds = {
                                           schema::BlockType::service, schema::BlockType::app}) {
  const auto& model = context.after.model;
  for (const auto kind : kinds) {
    if (const auto* found = checks::find_by_name(model, kind, name)) return found;
  }
  return &model[model.cluster];
}

/// The playbook stops a single service before its successor starts, which it does not do to one with a route.
/// Returns the names of those services.
std::set<std::string> find_routed_predecessors(const backend::PlanContext& context, Descriptions& found) {
  std::set<std::string> names;
  const auto& before = context.old_ledger;
  const auto& after = context.new_ledger;
  std::set<std::string> arrivals;  // the single services that have a new host
  for (const auto& now : after) {
    if (now.kind == ledger::Kind::host && ledger::is_single(after, now.workload) &&
        !ledger::runs_on(before, now.workload, now.host)) {
      arrivals.insert(now.workload);
    }
  }
  if (arrivals.empty()) return names;
  const auto is_kept = [&](model::HostId host) { return !context.after.model.hosts[host].is_retired; };
  for (const auto& old : before) {
    if (old.kind != ledger::Kind::host || ledger::runs_on(after, old.workload, old.host)) continue;
    const bool may_be_renamed =
        ledger::is_single(before, old.workload) && ledger::find_workload(after, old.workload) == nullptr;
    const auto successor = may_be_renamed ? arrivals.begin() : arrivals.find(old.workload);
    if (successor == arrivals.end()) continue;
    if (std::ranges::any_of(model::hosts_named(context.after.model, old.host), is_kept) &&
        had_route(context, old.workload)) {
      names.insert(old.workload);
      found.emplace(fmt::format("{} on {} has a route, and must stop before its successor starts",
                                old.workload, old.host),
                    Refused{find_subject(context, *successor),
                            "remove it and its route in one commit, and add the successor in the next"});
    }
  }
  return names;
}

/// Jobs take nothing over, and a shared volume may have two writers. The playbook stops a service that leaves
/// a host before another one takes its port or its volume, unless it has a route.
void find_transfers(const backend::PlanContext& context, const std::set<std::string>& predecessors,
                    Descriptions& found) {
  const auto is_job = [](const ledger::Ledger& ledger, const ledger::Entry* entry) {
    return ledger::find_workload(ledger, entry->workload)->subject == "job";
  };
  for (const auto& [given, taken] : ledger::handovers(context.old_ledger, context.new_ledger)) {
    if (is_job(context.old_ledger, given) || is_job(context.new_ledger, taken)) continue;
    const bool leaves_host = !ledger::runs_on(context.new_ledger, given->workload, given->host);
    if (leaves_host && !had_route(context, given->workload)) continue;
    if (!taken->is_data() && predecessors.contains(given->workload)) continue;  // another port would not help
    const auto* volume = checks::find_by_name(context.after.model, schema::BlockType::volume, taken->name);
    if (volume != nullptr && model::VolumeView(*volume).shared().is_true()) continue;
    const auto subject = taken->is_data() ? "volume " + taken->name : "port " + taken->subject;
    const std::string_view way = taken->is_data() ? "remove the mount in one commit, and add it in the next"
                                 : leaves_host    ? "give the new service another `host_port`"
                                                  : "free the port in one commit, and take it in the next";
    found.emplace(fmt::format("{} passes from {} to {}", subject, given->workload, taken->workload),
                  Refused{find_subject(context, taken->workload), way});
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
    const auto old_lines = backend::route_table_of(context.before.tree, proxy->name);
    const auto lines = backend::route_table_of(context.after.tree, proxy->name);
    if (old_lines == lines) continue;
    const RouteTable old(old_lines), now(lines);
    for (const auto& requests : divide_requests(old, now)) {
      const auto before = old.find(requests);
      const auto after = now.find(requests);
      for (const auto& target : before.targets) {
        if (!after.targets.contains(target) && gets_new_version(context, target)) {
          found.emplace(fmt::format("{} is updated while it loses route {}", target, requests.text()),
                        Refused{find_subject(context, target),
                                "change the route in one commit, and the rest in the next"});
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
      found.emplace(fmt::format("the members of {} change", change.name),
                    Refused{find_subject(context, change.name), "apply it with `herdc deploy`"});
    }
  }
}

void find_new_relocations(const backend::PlanContext& context, Descriptions& found) {
  using enum model::Relocation::Action;
  const auto earlier = model::relocations_of(context.before.model);
  for (const auto& relocation : model::relocations_of(context.after.model)) {
    if (relocation.action == leave) continue;
    if (std::ranges::count(earlier, relocation.text(), &model::Relocation::text) > 0) continue;
    const bool is_move = relocation.action == move;
    found.emplace(fmt::format("volume {} is {}", relocation.volume, is_move ? "moved" : "restored"),
                  Refused{find_subject(context, relocation.volume, {schema::BlockType::volume}),
                          is_move ? "copy the data yourself, and write `data = \"leave\"`"
                                  : "restore the data yourself, and write `data = \"leave\"`"});
  }
}

/// Reports one note for the changes that have the same subject and remedy, such as the aliases of a route.
void report_refused(const backend::PlanContext& context, const Descriptions& found) {
  const auto& model = context.after.model;
  std::set<std::pair<std::vector<std::string>, std::string_view>> reported;
  for (const auto& [description, refused] : found) {
    auto subjects = model::subjects_of(model, *refused.subject);
    subjects.push_back(model[model.cluster].name);  // so that one `allow` can accept the whole commit
    if (!reported.emplace(subjects, refused.way).second) continue;
    context.sink.report(catalog::playbook_refuses, refused.subject->span, description, refused.way)
        .with_subjects(std::move(subjects));
  }
}

}  // namespace

std::vector<std::string> check_playbook_refusals(const backend::PlanContext& context) {
  if (!context.before.model.cluster.valid() || !context.after.model.cluster.valid()) return {};
  Descriptions found;
  find_transfers(context, find_routed_predecessors(context, found), found);
  find_lost_routes(context, found);
  find_changed_members(context, found);
  find_new_relocations(context, found);
  report_refused(context, found);
  std::vector<std::string> descriptions;
  for (const auto& [description, refused] : found) descriptions.push_back(description);
  return descriptions;
}

}  // namespace herdc::diff
