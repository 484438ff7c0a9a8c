#include "compiler/deploy/executor/record_store.h"

#include <fmt/format.h>

#include <ranges>

namespace herdc::deploy {

std::string RecordStore::first_line_on(const std::string& host) const {
  const auto* identity = known_.find(host);
  return identity == nullptr ? "" : identity->record;
}

bool RecordStore::read(const std::string& first_host) {
  if (std::ranges::all_of(known_.all(), [](const auto& entry) { return entry.second.record.empty(); })) {
    known_.identify(known_.other_machines());  // --limit may select only new hosts
  }
  std::map<std::string, Record> records;       // by host
  std::map<std::string, std::string> keepers;  // a host that has each record, by its first line
  for (const auto& [host, identity] : known_.all()) {
    if (host != first_host && (!hosts_.keeps_records(host) || identity.record.empty())) continue;
    if (host != first_host && keepers.contains(identity.record)) {
      // Another copy only confirms the placements, so its large members are left out.
      records[host].placements = records.at(keepers.at(identity.record)).placements;
      continue;
    }
    const auto answer = HostClient(hosts_, host).read_record();
    if (!require(host, answer, emit_)) return false;
    if (answer.text.empty()) continue;
    if (auto record = parse_record(answer.text)) {
      keepers.emplace(answer.text.substr(0, answer.text.find('\n')), host);
      records[host] = std::move(*record);
    } else {
      const auto warning = fmt::format("warning: {}: {}, so it is ignored", host, record.failure().message);
      emit_(Event::finding(warning).on(host));
    }
  }
  record_ = merge_records(records);
  return true;
}

std::string RecordStore::next_record(const Plan& plan, const Sources& sources) const {
  auto next = update_record(record_, hosts_.scope, plan, sources);
  if (next != record_ && next.serial < UINT32_MAX) ++next.serial;
  return write_record(next);
}

bool RecordStore::awaits_data(const std::string& host, const Plan& plan) const {
  const auto& scope = hosts_.scope;
  const auto is_deployed = [&](const std::string& name) {
    const auto is_pending = [&](const Step& step) {
      return !step.is_done && step.host == host && step.name() == name;
    };
    return scope.includes(name) && scope.hosts.contains(host) &&
           std::ranges::none_of(plan.stages | std::views::join, is_pending);
  };
  return std::ranges::any_of(record_.data, [&](const auto& entry) {
    const auto* service = scope.cluster.find_service(entry.first);
    return entry.second.contains(host) && service != nullptr && service->runs_on(host) &&
           !is_deployed(service->name);
  });
}

bool RecordStore::should_store(const std::string& next, const std::string& host, const Plan& plan) const {
  const auto present = first_line_on(host);
  if (!hosts_.keeps_records(host) || next.starts_with(present + "\n")) return false;
  // From a missing record, the planner concludes that the host has lost its data, so such a host gets none
  // until its services with data have been deployed again.
  return !present.empty() || !awaits_data(host, plan);
}

}  // namespace herdc::deploy
