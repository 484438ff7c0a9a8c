// The plan checks that hold for every backend: the ledger, health checks and renamed clusters.

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>

#include "compiler/backend/api/deployment.h"
#include "compiler/model/instances.h"
#include "compiler/model/views.h"
#include "compiler/model/workloads.h"
#include "tools/plan/access.h"
#include "tools/plan/changed_secrets.h"
#include "tools/plan/conflicts.h"
#include "tools/plan/data_conflicts.h"
#include "tools/plan/moves.h"
#include "tools/plan/needs_planner.h"
#include "tools/plan/password_gaps.h"
#include "tools/plan/suppressions.h"

namespace herdc::diff {
namespace {

using backend::PlanContext;
using model::ServiceView;

/// Reports the conflicts between the ledgers of the two revisions.
void check_ledgers(const PlanContext& context) {
  const LedgerChange change{context.old_ledger, context.new_ledger, context.after.model};
  auto conflicts = ledger::conflicts(change.before, change.after, context.scope.changeable_volumes);
  drop_declared_moves(change, conflicts);
  // The first advice for a conflict of the data is a move, which would take the backups along.
  if (std::ranges::none_of(conflicts, &ledger::Entry::is_data, &ledger::Conflict::lost)) {
    check_local_backups(change, context.scope.changeable_volumes, context.sink);
  }
  std::ranges::move(changed_secrets(context.before.model, change), std::back_inserter(conflicts));
  // No declaration helps if a scheduler rejects the change (HERD7033).
  for (const auto& planned : context.resource_changes) {
    if (planned.action != Action::refuse) continue;
    std::erase_if(conflicts, [&](const auto& one) {
      return one.lost.is_data() && one.expected.workload == planned.name;
    });
  }
  std::erase_if(conflicts, [&](const auto& one) { return !context.scope.includes(one.expected.workload); });
  report_conflicts(change, conflicts, context.sink);
}

/// Reports health checks that still probe a port on which the service listened only in the old revision.
void check_health_ports(const PlanContext& context, ServiceView service) {
  const auto* old = checks::find_by_name(context.before.model, schema::BlockType::service, service->name);
  if (old == nullptr) return;
  const auto listens = [](const model::Declaration& declaration, std::int64_t port) {
    return model::find_port_by_number(declaration, schema::field::port::listen, port) != nullptr;
  };
  for (const auto& [port, argument] : model::probed_ports(service)) {
    if (listens(*old, port) && !listens(service, port)) {
      context.sink.report(catalog::stale_health_port, argument->span, service->name, port)
          .with_hint("use the new port in the health check");
    }
  }
}

/// Returns the advice for the eviction of `hosts`, with the secrets that they had in the previous revision.
std::string eviction_hint(const PlanContext& context, const std::set<std::string>& hosts) {
  const auto& before = context.before;
  const auto deployment = backend::describe_deployment(
      {before.model, before.graph, before.images, before.sources, context.engines}, before.tree);
  std::set<std::string> secrets;
  for (const auto& host : deployment.hosts) {
    if (hosts.contains(host.name)) secrets.merge(deployment.secrets_on(host));
  }
  const std::string hint = "if the machine is gone or compromised, deploy this change to evict it";
  return secrets.empty() ? hint
                         : fmt::format("{}, and rotate its secrets: {}", hint, fmt::join(secrets, ", "));
}

/// A deployment cannot reach a host that the source does not name, so it removes nothing there.
void drop_changes_on_deleted_hosts(const PlanContext& context,
                                   std::vector<ResourceChange>& resource_changes) {
  const auto &before = context.before.model, &after = context.after.model;
  if (!after.cluster.valid()) return;
  std::set<std::string> known;
  for (const auto& host : after.hosts) known.insert(host.name);
  std::vector<std::string> deleted;
  for (const auto& host : before.hosts) {
    if (before[host.machines].in_use && !host.is_retired && !known.contains(host.name) &&
        !context.host_renames.contains(host.name)) {
      deleted.push_back(host.name);
    }
  }
  if (deleted.empty()) return;
  std::set<std::string> names(deleted.begin(), deleted.end());
  // A member of an ensemble must still be removed manually, so its host keeps its place in the plan.
  auto unattended = names;
  for (auto& planned : resource_changes) {
    if (names.contains(planned.host) && !planned.manual_steps.empty()) {
      unattended.erase(planned.host);
      planned.description = "`herdc deploy` cannot do this, because the host is no longer declared";
    }
  }
  std::erase_if(resource_changes, [&](const ResourceChange& planned) {
    return planned.kind->represents(schema::BlockType::machines)
               ? unattended.contains(planned.host)
               : names.contains(planned.host) && planned.manual_steps.empty();
  });
  context.sink.report(catalog::host_not_retired, after[after.cluster].span, backend::describe_hosts(deleted))
      .with_hint(fmt::format("to clean it up, keep it in `hosts`, add `retired = [\"{}\"]` to its group, and "
                             "deploy; delete it afterwards",
                             deleted.front()))
      .with_hint(eviction_hint(context, names));
}

/// Returns the suppressions of the old revision, under the names of the new one.
std::vector<model::PlanSuppression> used_suppressions(const PlanContext& context) {
  auto used = context.before.model.plan_suppressions;
  if (used.empty()) return used;
  const ledger::Renames renames(context.old_ledger, context.new_ledger);
  for (auto& suppression : used) suppression.declaration = renames.successor_of(suppression.declaration);
  return used;
}

/// Attributes the diagnostics since `mark` to a declaration of the new revision.
void attribute_to(const model::Declaration& declaration, std::size_t mark, const PlanContext& context) {
  for (auto& found : context.sink.take_since(mark)) {
    context.sink.add(std::move(found)).with_subjects(model::subjects_of(context.after.model, declaration));
  }
}

/// Runs the checks of the services and those of the backends.
void check_resources(const PlanContext& context) {
  for (const auto service : model::all<ServiceView>(context.after.model)) {
    if (!context.scope.includes(service->name)) continue;
    const auto mark = context.sink.mark();
    check_health_ports(context, service);
    attribute_to(*service, mark, context);
  }
  for (const auto& backend : backend::all()) {
    for (const auto backend_check : backend.plan_checks) backend_check(context);
  }
}

/// No tool applies a change with errors, so it does not matter yet that the playbook would refuse it.
void drop_notes_beside_errors(std::size_t mark, DiagnosticSink& sink) {
  auto found = sink.take_since(mark);
  const bool has_errors =
      std::ranges::any_of(found, [](const auto& one) { return is_error(one.code.severity); });
  for (auto& one : found) {
    if (!has_errors || one.code.number != catalog::playbook_refuses.code.number) sink.add(std::move(one));
  }
}

std::vector<std::string> removed_workloads(const PlanContext& context) {
  std::vector<std::string> removed;
  if (!context.after.model.cluster.valid()) return removed;  // nothing deploys a cluster that is gone
  for (const auto& entry : context.old_ledger) {
    if (entry.kind == ledger::Kind::workload && entry.subject != "job" &&
        ledger::find_workload(context.new_ledger, entry.workload) == nullptr) {
      removed.push_back(entry.subject + " " + entry.workload);
    }
  }
  return removed;
}

}  // namespace

ClusterPreview plan_cluster(const Revision& before, const Revision& after, const backend::PlanScope& scope,
                            DiagnosticSink& sink, DiagnosticSink& old_sink) {
  const auto start = sink.mark();
  backend::Transition transition{before, after};
  auto resource_changes = compare(before, after, transition);
  auto moves = extract_moves(before, after, resource_changes);
  const PlanContext context{
      std::move(transition), resource_changes, sink, old_sink, backend::engines(), scope};
  check_resources(context);
  check_ledgers(context);
  auto needs_planner = check_playbook_refusals(context);
  drop_changes_on_deleted_hosts(context, resource_changes);
  apply_suppressions(after.model, used_suppressions(context), start, sink);
  drop_notes_beside_errors(start, sink);
  auto notes = ledger::describe_former_destinations(context.old_ledger, context.new_ledger);
  notes.merge(describe_password_gaps(after.model, resource_changes));
  return {.cluster = (after.model.cluster.valid() ? after : before).tree.name,
          .resource_changes = std::move(resource_changes),
          .moves = std::move(moves),
          .access = compare_access(before, after),
          .removed = removed_workloads(context),
          .needs_planner = std::move(needs_planner),
          .notes = std::move(notes)};
}

void check_without_ledgers(const Revision& before, const Revision& after, const backend::PlanScope& scope,
                           DiagnosticSink& sink, DiagnosticSink& old_sink) {
  const auto start = sink.mark();
  backend::Transition transition{before, after};
  auto resource_changes = compare(before, after, transition);
  extract_moves(before, after, resource_changes);
  const PlanContext context{
      std::move(transition), resource_changes, sink, old_sink, backend::engines(), scope};
  check_resources(context);
  drop_changes_on_deleted_hosts(context, resource_changes);
  apply_suppressions(after.model, used_suppressions(context), start, sink);
}

bool share_a_host(const model::Model& before, const model::Model& after) {
  std::set<std::pair<std::string, std::string>> old_hosts;
  for (const auto& host : before.hosts) old_hosts.emplace(host.name, host.address);
  const auto is_old = [&](const model::Host& host) { return old_hosts.contains({host.name, host.address}); };
  return std::any_of(after.hosts.begin(), after.hosts.end(), is_old);
}

void check_successor(const Revision& removed, const Revision& added, DiagnosticSink& sink) {
  if (!share_a_host(removed.model, added.model)) return;
  const auto& cluster = added.model[added.model.cluster];
  const auto mark = sink.mark();
  sink.report(catalog::cluster_renamed, cluster.span, added.tree.name, removed.tree.name)
      .with_hint("keep the old name, or claim the hosts with `herdc deploy --take-over HOST`");
  apply_suppressions(added.model, removed.model.plan_suppressions, mark, sink);
}

}  // namespace herdc::diff
