#include "compiler/plan/turnover.h"

#include <algorithm>
#include <set>

#include "compiler/plan/by_name.h"

namespace herdc::plan {
namespace {

using Hosts = std::vector<std::string>;

Hosts hosts_of(const model::Model& model, const std::string& service) {
  Hosts hosts;
  if (const auto id = find_id(model, schema::BlockType::service, service); id.valid())
    for (const auto host : model.hosts_of(id)) hosts.push_back(model.hosts[host].name);
  return hosts;
}

Hosts under_new_names(Hosts hosts, const Renamed& renamed) {
  for (auto& host : hosts)
    if (const auto now = renamed.find(host); now != renamed.end()) host = now->second;
  return hosts;
}

/// The hosts that are among the others, or those that are not.
Hosts select(const Hosts& hosts, const Hosts& others, bool are_among) {
  const std::set<std::string_view> known(others.begin(), others.end());
  Hosts selected;
  std::copy_if(hosts.begin(), hosts.end(), std::back_inserter(selected),
               [&](const auto& host) { return known.contains(host) == are_among; });
  return selected;
}

}  // namespace

Turnover turnover(const model::Model& before, const model::Model& after, const Renamed& renamed,
                  const std::string& service, const std::string& former) {
  const auto old = under_new_names(hosts_of(before, former), renamed), now = hosts_of(after, service);
  return {select(now, old, false), select(old, now, false), select(now, old, true)};
}

Turnover turnover(const model::Model& before, const model::Model& after, const Renamed& renamed,
                  const std::string& service) {
  return turnover(before, after, renamed, service, service);
}

std::size_t count_renamed(const Turnover& members, const Renamed& renamed) {
  const auto& comes = members.comes;
  return std::count_if(members.goes.begin(), members.goes.end(), [&](const auto& host) {
    const auto now = renamed.find(host);
    return now != renamed.end() && std::find(comes.begin(), comes.end(), now->second) != comes.end();
  });
}

bool begins_empty(const Turnover& members, const Renamed& renamed) {
  const auto stop = count_renamed(members, renamed);
  return members.is_complete() || (stop > 0 && stop * 2 >= members.stays.size() + members.goes.size());
}

std::vector<std::string> gate_of(const model::Model& model, const model::Declaration& service) {
  const auto* roll = model::record(service, schema::field::service::roll);
  const auto* gate = roll == nullptr ? nullptr : roll->find(schema::field::roll::gate);
  std::vector<std::string> words;
  if (gate != nullptr)
    for (const auto& word : *gate->get<model::List>()) words.push_back(model::word(model, word));
  return words;
}

bool is_told_quorum(const model::Model& model, const model::Declaration& service) {
  const auto gate = gate_of(model, service);
  return std::find(gate.begin(), gate.end(), "--quorum") != gate.end();
}

bool changes_members_live(const model::Declaration& service) {
  const auto* roll = model::record(service, schema::field::service::roll);
  return roll != nullptr && roll->find(schema::field::roll::members) != nullptr;
}

}  // namespace herdc::plan
