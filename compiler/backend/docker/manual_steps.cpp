// The resource kinds of the Docker backend, and the work that its scripts leave to the operator.

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "compiler/backend/api/image_state.h"
#include "compiler/backend/docker/jobs.h"
#include "compiler/backend/docker/plan_support.h"
#include "compiler/formats/artifact/shell_words.h"
#include "compiler/model/topology/ensemble.h"
#include "compiler/model/topology/overlap.h"
#include "compiler/model/views.h"

namespace herdc::docker {
namespace {

/// Appends a command to the sequence that changes the members of an ensemble without `herdc deploy`.
void add_command(const std::string& command, backend::ResourceChange& planned) {
  const bool is_first = planned.manual_steps.empty();
  if (is_first) {
    planned.manual_steps.emplace_back("none with `herdc deploy --prune`, which runs the following");
  }
  planned.manual_steps.push_back((is_first ? "" : "then ") + command);
}

/// Appends "core/SERVICE`script` on `hosts`" to that sequence.
void add_script_run(std::string_view script, std::string_view hosts, backend::ResourceChange& planned) {
  add_command(fmt::format("core/{}{} on {}", planned.name, script, hosts), planned);
}

bool keeps_quorum_size(const checks::MembershipChange& members) {
  return members.new_size() / 2 == members.old_size() / 2;
}

/// Describes how the kept members are replaced. Old and new quorum sizes are both in use during the update,
/// so the larger one applies.
std::string_view rolling_update_note(const checks::MembershipChange& members) {
  if (members.kept.size() < 2) return "";
  const auto quorum = topology::quorum_of(std::max(members.old_size(), members.new_size()));
  const auto running = keeps_quorum_size(members) ? members.new_size() : members.kept.size();
  return running > quorum ? ", one at a time"
                          : ", one at a time; the ensemble may have no quorum while a member restarts";
}

/// Lists the only order that the gate accepts for an ensemble with a configured quorum size: members leave
/// first, and if the size changes, the kept members are updated before new ones join.
///
/// The list is attached only to the hosts that join or leave. If too few are kept, no order works (HERD7042).
void add_quorum_resize_steps(const checks::MembershipChange& members, backend::ResourceChange& planned) {
  const auto& changed = members.removed.empty() ? members.added : members.removed;
  const bool involves_others = members.new_size() + members.removed.size() > changed.size();
  if (!involves_others || members.loses_quorum() ||
      std::ranges::find(changed, planned.host) == changed.end()) {
    return;
  }
  const auto add = [&](std::string_view script, const std::vector<std::string>& hosts,
                       std::string_view note) {
    if (!hosts.empty()) add_script_run(script, enumerate(hosts) + std::string(note), planned);
  };
  add(".sh --leave", members.removed, "; if permanently down, --break-lock on another member");
  if (keeps_quorum_size(members)) add(".sh", members.added, "");
  add(".sh", members.kept, rolling_update_note(members));
  if (!keeps_quorum_size(members)) add(".sh", members.added, "");
}

std::set<std::int64_t> declared_port_numbers(model::ServiceView service) {
  std::set<std::int64_t> numbers;
  for (const auto& [name, port] : service.ports()) {
    for (const auto number : {port.listen(), port.host_port()}) {
      if (number) numbers.insert(*number);
    }
  }
  return numbers;
}

/// Returns whether an argument of the gate contains `HOST:port`.
bool gate_connects_to(const model::Model& model, model::ServiceView service, std::int64_t port) {
  for (const auto& argument : service.upgrade().gate().items()) {
    for (const auto& server : split(model::word(model, argument), ",")) {
      if (server.ends_with(fmt::format(":{}", port))) return true;
    }
  }
  return false;
}

/// No order of deployment can change a fixed port (HERD7043).
bool changes_fixed_port(const backend::Transition& transition, const std::string& service) {
  return std::ranges::any_of(ledger::conflicts(transition.old_ledger, transition.new_ledger),
                             [&](const auto& one) {
                               return one.expected.workload == service &&
                                      one.lost.name == code_text(catalog::fixed_port_changed.code);
                             });
}

/// The new gate cannot reach the running members if it connects to a port that only the new containers have.
void add_gate_bypass(const backend::Transition& transition, model::ServiceView service,
                     backend::ResourceChange& planned) {
  const auto &before = transition.before.model, &after = transition.after.model;
  if (!planned.gated || planned.action != backend::Action::replace) return;
  const auto* old = checks::find_by_name(before, schema::BlockType::service, planned.name);
  if (old == nullptr || changes_fixed_port(transition, planned.name)) return;
  const auto old_ports = declared_port_numbers(model::ServiceView(*old));
  for (const auto port : declared_port_numbers(service)) {
    if (!old_ports.contains(port) && gate_connects_to(after, service, port)) {
      planned.manual_steps.push_back(
          fmt::format("`herdc deploy --only {0} --skip-gate {0}`: its `upgrade.gate` connects to "
                      "port {1}, on which a member listens only after it is replaced",
                      planned.name, port));
    }
  }
}

/// Handles a change to a `directory PATH` property, whose value is "OWNER MODE [NOTES]".
void add_ownership_change(const backend::Change& change, backend::ResourceChange& planned) {
  constexpr std::string_view prefix = "directory ";
  if (!change.name.starts_with(prefix) || change.after == backend::left_behind) return;
  const auto before = split(change.before, " "), after = split(change.after, " ");
  if (before.size() < 2 || after.size() < 2) return;
  const auto path = artifact::posix_word(change.name.substr(prefix.size()));
  std::vector<std::string> commands;
  if (before[0] != after[0]) commands.push_back(fmt::format("chown -R {} {}", after[0], path));
  if (before[1] != after[1]) commands.push_back(fmt::format("chmod {} {}", after[1], path));
  if (!commands.empty()) {
    planned.manual_steps.push_back(
        join(commands, " && ") +
        " on each host while the service is stopped: the scripts do not change existing directories");
  }
}

/// Removes the changes of flags that only accompany another change.
void drop_implied_changes(std::vector<backend::Change>& changes) {
  const auto find = [&](std::string_view name) {
    return std::ranges::find(changes, name, &backend::Change::name);
  };
  if (const auto swap = find("memory-swap"), memory = find("memory");
      swap != changes.end() && memory != changes.end() && swap->before == memory->before &&
      swap->after == memory->after) {
    changes.erase(swap);
  }
  if (const auto flag = find("no-healthcheck");
      flag != changes.end() && find("health.protocol") != changes.end()) {
    changes.erase(flag);
  }
  if (const auto context = find(backend::image_context_name);
      context != changes.end() && find("image-id") != changes.end()) {
    changes.erase(context);
  }
}

void complete_service_change(const backend::Transition& transition, const backend::Resource*,
                             backend::ResourceChange& planned) {
  const auto &before = transition.before.model, &after = transition.after.model;
  if (const auto* service = checks::find_by_name(after, schema::BlockType::service, planned.name)) {
    const auto ensemble = topology::ensemble_of(after, *service);
    if (ensemble && ensemble->has_gate && !ensemble->quorum_env.empty()) {
      add_quorum_resize_steps(checks::membership_change(before, after, planned.name, transition.host_renames),
                              planned);
    }
    add_gate_bypass(transition, model::ServiceView(*service), planned);
    if (!planned.gated &&
        (planned.action == backend::Action::replace || planned.action == backend::Action::restart)) {
      planned.stops_first = topology::overlap_blocker(after, model::ServiceView(*service));
    }
  }
  drop_implied_changes(planned.changes);
  for (const auto& change : planned.changes) add_ownership_change(change, planned);
}

void complete_host_job_change(const backend::Transition& transition, const backend::Resource*,
                              backend::ResourceChange& planned) {
  drop_implied_changes(planned.changes);
  complete_job_change(transition, planned);
}

/// prepare.sh installs the boot unit of the host's current group but does not know that of its old group.
void complete_machine_change(const backend::Transition& transition, const backend::Resource*,
                             backend::ResourceChange& planned) {
  for (const auto& change : planned.changes) {
    if (change.after == backend::left_behind && change.name.starts_with(boot_unit_prefix)) {
      planned.manual_steps.push_back(
          fmt::format("systemctl disable herd-{}-{} on each host: it otherwise runs at every boot",
                      transition.before.tree.name, change.name.substr(boot_unit_prefix.size())));
    }
  }
}

/// Lists the scripts that reconfigure a running ensemble, in the order of docs/how-to/zookeeper.md.
void complete_membership_change(const backend::Transition& transition, const backend::Resource*,
                                backend::ResourceChange& planned) {
  const auto members =
      checks::membership_change(transition.before.model, transition.after.model, planned.name);
  const auto& [added, removed, kept] = members;
  if (members.loses_state(transition.host_renames)) {  // no order works (HERD7041)
    planned.action = backend::Action::replace;
    return;
  }
  if (kept.empty() || (added.empty() && removed.empty())) return;
  const auto kept_hosts = enumerate(kept) + (kept.size() > 1 ? ", one at a time" : "");
  if (!added.empty()) {
    add_command("machines/GROUP/prepare.sh on all hosts, whose firewalls must admit the new members",
                planned);
    add_script_run(".sh", enumerate(added), planned);
  }
  if (removed.empty()) add_script_run(".sh", kept_hosts, planned);  // so that they can resolve the new hosts
  add_script_run("-members.sh", enumerate(kept, "or"), planned);
  if (removed.empty()) return;
  // On a renamed host, the new member has already replaced the old one.
  auto leaving = removed;
  std::erase_if(leaving, [&](const auto& host) { return transition.host_renames.contains(host); });
  if (!leaving.empty()) {
    add_script_run(".sh --leave", enumerate(leaving) + ", unless permanently down", planned);
  }
  add_script_run(".sh", kept_hosts, planned);
}

}  // namespace

constexpr const backend::ResourceKind* first_resource_kind = resource_kinds.data();

const std::array<backend::ResourceKind, 5> resource_kinds = {{
    {.name = "service",
     .plural_name = "services",
     .noun = "container",
     .summary_rank = 10,
     .declared_by = {schema::BlockType::service},
     .directories = {"core/"},
     .complete_change = &complete_service_change},
    {.name = "job",
     .plural_name = "jobs",
     .noun = "job",
     .summary_rank = 15,
     .declared_by = {schema::BlockType::service},  // see `model::expand_jobs`
     .directories = {"core/"},
     .complete_change = &complete_host_job_change},
    {.name = "image",
     .plural_name = "images",
     .noun = "image",
     .summary_rank = 40,
     .declared_by = {schema::BlockType::image},
     .directories = {"images/"}},
    {.name = "machines",
     .plural_name = "machines",
     .noun = "host",
     .summary_rank = 50,
     .declared_by = {schema::BlockType::machines, schema::BlockType::slaves},
     .directories = {"machines/", "core/"},
     .one_per_host = true,
     .complete_change = &complete_machine_change},
    {.name = "members of",
     .plural_name = "members of",
     .noun = "ensemble",
     .summary_rank = 60,
     .part_of = first_resource_kind,
     .complete_change = &complete_membership_change},
}};

}  // namespace herdc::docker
