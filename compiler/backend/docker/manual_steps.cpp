// The resource kinds of the Docker backend, and the work that its scripts leave to the operator.

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "compiler/backend/docker/jobs.h"
#include "compiler/backend/docker/plan_support.h"
#include "compiler/formats/artifact/shell_words.h"
#include "compiler/model/topology/ensemble.h"
#include "compiler/model/topology/overlap.h"
#include "compiler/model/views.h"

namespace herdc::docker {
namespace {

/// Appends a command to the sequence that changes the members of an ensemble without `herdc deploy`.
void add_command(const std::string& command, backend::Step& step) {
  const bool is_first = step.manual_steps.empty();
  if (is_first) step.manual_steps.emplace_back("none with `herdc deploy --prune`, which runs the following");
  step.manual_steps.push_back((is_first ? "" : "then ") + command);
}

/// Appends "core/SERVICE`script` on `hosts`" to that sequence.
void add_script_run(std::string_view script, std::string_view hosts, backend::Step& step) {
  add_command(fmt::format("core/{}{} on {}", step.name, script, hosts), step);
}

bool keeps_quorum_size(const topology::MembershipChange& members) {
  return members.new_size() / 2 == members.old_size() / 2;
}

/// Describes how the kept members are replaced. Old and new quorum sizes are both in use during the update,
/// so the larger one applies.
std::string_view rolling_update_note(const topology::MembershipChange& members) {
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
void add_quorum_resize_steps(const topology::MembershipChange& members, backend::Step& step) {
  const auto& changed = members.removed.empty() ? members.added : members.removed;
  const bool involves_others = members.new_size() + members.removed.size() > changed.size();
  if (!involves_others || members.loses_quorum() || std::ranges::find(changed, step.host) == changed.end()) {
    return;
  }
  const auto add = [&](std::string_view script, const std::vector<std::string>& hosts,
                       std::string_view note) {
    if (!hosts.empty()) add_script_run(script, enumerate(hosts) + std::string(note), step);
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
  for (const auto& argument : service.rolling_update().gate().items()) {
    for (const auto& server : split(model::word(model, argument), ",")) {
      if (server.ends_with(fmt::format(":{}", port))) return true;
    }
  }
  return false;
}

/// The new gate cannot reach the running members if it connects to a port that only the new containers have.
void add_gate_bypass(const backend::Transition& transition, model::ServiceView service, backend::Step& step) {
  const auto &before = transition.before.model, &after = transition.after.model;
  if (!step.gated || step.action != backend::Action::replace) return;
  const auto* old = topology::find_by_name(before, schema::BlockType::service, step.name);
  // No order of deployment can change a fixed port (HERD7043).
  if (old == nullptr || !topology::changed_fixed_ports(before, after, step.name).empty()) return;
  const auto old_ports = declared_port_numbers(model::ServiceView(*old));
  for (const auto port : declared_port_numbers(service)) {
    if (!old_ports.contains(port) && gate_connects_to(after, service, port)) {
      step.manual_steps.push_back(
          fmt::format("`herdc deploy --only {} --service-option=--force`: the gate connects to "
                      "port {}, on which a member listens only after it is replaced",
                      step.name, port));
    }
  }
}

/// Handles a change to a `directory PATH` property, whose value is "OWNER MODE [NOTES]".
void add_ownership_change(const backend::Change& change, backend::Step& step) {
  constexpr std::string_view prefix = "directory ";
  if (!change.name.starts_with(prefix) || change.after == backend::left_behind) return;
  const auto before = split(change.before, " "), after = split(change.after, " ");
  if (before.size() < 2 || after.size() < 2) return;
  const auto path = artifact::posix_word(change.name.substr(prefix.size()));
  std::vector<std::string> commands;
  if (before[0] != after[0]) commands.push_back(fmt::format("chown -R {} {}", after[0], path));
  if (before[1] != after[1]) commands.push_back(fmt::format("chmod {} {}", after[1], path));
  if (!commands.empty()) {
    step.manual_steps.push_back(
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
}

void complete_service_step(const backend::Transition& transition, const backend::Resource*,
                           backend::Step& step) {
  const auto &before = transition.before.model, &after = transition.after.model;
  if (const auto* service = topology::find_by_name(after, schema::BlockType::service, step.name)) {
    const auto ensemble = topology::ensemble_of(after, *service);
    if (ensemble && ensemble->has_gate && !ensemble->quorum_env.empty()) {
      add_quorum_resize_steps(topology::membership_change(before, after, step.name, transition.host_renames),
                              step);
    }
    add_gate_bypass(transition, model::ServiceView(*service), step);
    if (!step.gated && (step.action == backend::Action::replace || step.action == backend::Action::restart)) {
      step.stops_first = topology::overlap_obstacle(after, model::ServiceView(*service));
    }
  }
  drop_implied_changes(step.changes);
  for (const auto& change : step.changes) add_ownership_change(change, step);
}

void complete_host_job_step(const backend::Transition& transition, const backend::Resource*,
                            backend::Step& step) {
  drop_implied_changes(step.changes);
  complete_job_step(transition, step);
}

/// prepare.sh installs the boot unit of the host's current group but does not know that of its old group.
void complete_machine_step(const backend::Transition& transition, const backend::Resource*,
                           backend::Step& step) {
  for (const auto& change : step.changes) {
    if (change.after == backend::left_behind && change.name.starts_with(boot_unit_prefix)) {
      step.manual_steps.push_back(
          fmt::format("systemctl disable herd-{}-{} on each host: it otherwise runs at every boot",
                      transition.before.tree.name, change.name.substr(boot_unit_prefix.size())));
    }
  }
}

/// Lists the scripts that reconfigure a running ensemble, in the order of docs/how-to/zookeeper.md.
void complete_membership_step(const backend::Transition& transition, const backend::Resource*,
                              backend::Step& step) {
  const auto members =
      topology::membership_change(transition.before.model, transition.after.model, step.name);
  const auto& [added, removed, kept] = members;
  if (members.loses_state(transition.host_renames)) {  // no order works (HERD7041)
    step.action = backend::Action::replace;
    return;
  }
  if (kept.empty() || (added.empty() && removed.empty())) return;
  const auto kept_hosts = enumerate(kept) + (kept.size() > 1 ? ", one at a time" : "");
  if (!added.empty()) {
    add_command("machines/GROUP/prepare.sh on all hosts, whose firewalls must admit the new members", step);
    add_script_run(".sh", enumerate(added), step);
  }
  if (removed.empty()) add_script_run(".sh", kept_hosts, step);  // so that they can resolve the new hosts
  add_script_run("-members.sh", enumerate(kept, "or"), step);
  if (removed.empty()) return;
  // On a renamed host, the new member has already replaced the old one.
  auto leaving = removed;
  std::erase_if(leaving, [&](const auto& host) { return transition.host_renames.contains(host); });
  if (!leaving.empty()) add_script_run(".sh --leave", enumerate(leaving) + ", unless permanently down", step);
  add_script_run(".sh", kept_hosts, step);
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
     .complete_step = &complete_service_step},
    {.name = "job",
     .plural_name = "jobs",
     .noun = "job",
     .summary_rank = 15,
     .declared_by = {schema::BlockType::service},  // see `model::expand_jobs`
     .directories = {"core/"},
     .complete_step = &complete_host_job_step},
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
     .complete_step = &complete_machine_step},
    {.name = "members of",
     .plural_name = "members of",
     .noun = "ensemble",
     .summary_rank = 60,
     .part_of = first_resource_kind,
     .complete_step = &complete_membership_step},
}};

}  // namespace herdc::docker
