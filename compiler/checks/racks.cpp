#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "compiler/checks/reading.h"
#include "compiler/checks/rules.h"

namespace herdc::checks {
namespace {

using model::Model;

std::set<std::string> racks_of_machines(const Model& model) {
  std::set<std::string> racks;
  for (const auto& host : model.hosts)
    if (model[host.machines].kind == schema::BlockType::machines && !host.rack.empty())
      racks.insert(host.rack);
  return racks;
}

using MembersByRack = std::map<std::string, std::size_t>;

/// Members in each rack; none when somebody's rack is not known.
MembersByRack members_by_rack(const Model& model, const std::vector<model::HostId>& hosts) {
  MembersByRack members;
  for (const auto host : hosts) ++members[model.hosts[host].rack];
  return members.contains("") ? MembersByRack{} : members;
}

void check_one_rack(const Model& model, std::size_t racks, DiagnosticSink& sink) {
  std::set<Span> said;  // a proxy's `on` is that of its keepalived, too
  for (const auto id : model.of_kind(schema::BlockType::service)) {
    const auto hosts = model.hosts_of(id);
    const auto members = members_by_rack(model, hosts);
    const auto place = model::place(model[id], schema::field::service::on);
    if (hosts.size() < 2 || members.size() != 1 || !said.insert(place).second) continue;
    sink.report(catalog::one_rack, place, model[id].path, members.begin()->first)
        .with_note(model[id].span, "this one")
        .with_hint(fmt::format("the machines stand in {} racks: take some of another one", racks));
  }
}

/// With two racks, one of them always has the majority.
void check_majorities(const Model& model, std::size_t racks, DiagnosticSink& sink) {
  for (const auto& [hosts, ensembles] : ensembles_by_hosts(model)) {
    const auto members = members_by_rack(model, hosts);
    if (racks < 3 || members.size() < 2) continue;
    const auto fullest = std::max_element(members.begin(), members.end(),
                                          [](const auto& a, const auto& b) { return a.second < b.second; });
    if (fullest->second <= hosts.size() / 2) continue;
    const auto& first = model[ensembles.front()];
    auto& report = sink.report(catalog::majority_in_rack, model::place(first, schema::field::service::on),
                               fullest->first, fullest->second, hosts.size(), names_of(model, ensembles));
    for (const auto id : ensembles) report.with_note(model[id].span, "this one decides by majority");
    report.with_hint(fmt::format("the machines stand in {} racks: spread the members over three", racks));
  }
}

}  // namespace

/// A rack has one switch and one power supply. Nothing is said where no other rack is there to be used.
void racks(const Model& model, DiagnosticSink& sink) {
  const auto racks = racks_of_machines(model).size();
  if (racks < 2) return;
  check_one_rack(model, racks, sink);
  check_majorities(model, racks, sink);
}

}  // namespace herdc::checks
