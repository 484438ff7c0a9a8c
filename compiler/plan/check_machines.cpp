#include "compiler/plan/check_machines.h"

#include <fmt/format.h>

#include <set>

#include "compiler/diagnostics/catalog_plan.h"
#include "compiler/plan/groups.h"
#include "compiler/plan/machine_names.h"
#include "compiler/plan/turnover.h"

namespace herdc::plan {
namespace {

/// Machines of one group that have the addresses of others.
struct Successors {
  Span place;
  std::vector<std::string> names, former;
  std::set<std::string> ensembles = {};  ///< that take one of them for a new member, and go on
  std::set<std::string> logs = {};       ///< of masters that only the same machines still have
};

void report(const Successors& machines, bool are_renamed, const Side& after, DiagnosticSink& sink) {
  const bool is_one = machines.names.size() == 1;
  auto& found =
      sink.report(catalog::machine_of_another_name, after.origins.plain(machines.place),
                  some_of(machines.names) + (is_one ? " has the address" : " have the addresses"),
                  some_of(machines.former), is_one ? "it for another machine" : "them for other machines")
          .with_hint(
              are_renamed
                  ? "keep the name; or, when it is the same machine, remove the marks that the scripts "
                    "name there, one for each service with data"
                  : "keep the address of each name; or, when the machines themselves have these addresses "
                    "now, and their old names, all is well");
  if (!are_renamed) return;
  for (const auto& service : machines.ensembles)
    found.with_hint(fmt::format(
        "`{0}` also finds the number of the old name on the disk of the same machine: remove its container "
        "there, its directories and their marks, and begin with `core/{0}.sh --init-volume`; the others give "
        "it the data",
        service));
  for (const auto& service : machines.logs)
    found.with_hint(
        fmt::format("when another machine took over the address, `{}` loses its replicated log: too few that "
                    "have it stay",
                    service));
}

/// Adds the services that a machine belonged to under its old name, and is to belong to under the new one.
void add_services(const Side& before, const Side& after, const Renamed& machine, const Renamed& renamed,
                  Successors& machines) {
  for (const auto id : after.model.of_kind(schema::BlockType::service)) {
    const auto& service = after.model[id];
    if (model::record(service, schema::field::service::roll) == nullptr) continue;
    const auto members = turnover(before.model, after.model, {}, service.name);
    if (count_renamed(members, machine) == 0) continue;
    if (changes_members_live(service) && !begins_empty(members, renamed))  // or HERD7041 says so
      machines.ensembles.insert(service.name);
    if (is_told_quorum(after.model, service) && members.loses_majority() &&
        !turnover(before.model, after.model, renamed, service.name).loses_majority())  // or HERD7042 does
      machines.logs.insert(service.name);
  }
}

}  // namespace

/// Scripts find a machine by its name, and its data and numbers are where its address is.
void check_machines(const Side& before, const Side& after, DiagnosticSink& sink) {
  const auto old = names_by_address(before.model);
  const auto renamed = renamed_machines(before.model, after.model);
  std::map<std::pair<model::DeclId, bool>, Successors> groups;  // one mistake for all of a group
  for (const auto& host : after.model.hosts) {
    const auto former = old.find(host.address);
    if (former == old.end() || former->second == host.name) continue;
    auto& machines = groups[{host.machines, renamed.contains(former->second)}];
    if (machines.names.empty()) machines.place = host.span;
    machines.names.push_back(fmt::format("`{}`", host.name));
    machines.former.push_back(fmt::format("`{}`", former->second));
    add_services(before, after, {{former->second, host.name}}, renamed, machines);
  }
  for (const auto& [group, machines] : groups) report(machines, group.second, after, sink);
}

}  // namespace herdc::plan
