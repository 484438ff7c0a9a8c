#include "tools/deploy/executor/record_store.h"

#include <fmt/format.h>

#include <ranges>

#include "compiler/formats/artifact/advice.h"
#include "tools/deploy/planner/eviction.h"

namespace herdc::deploy {
namespace {

std::string first_line_of(const std::string& record) {
  return record.substr(0, record.find('\n'));
}

Record with_next_serial(Record record) {
  if (record.serial < UINT32_MAX) ++record.serial;
  return record;
}

}  // namespace

std::string RecordStore::first_line_on(const std::string& host) const {
  const auto* identity = known_.find(host);
  return identity == nullptr ? "" : identity->record;
}

bool RecordStore::read_copy(const std::string& host, std::map<std::string, Record>& records,
                            Names& outdated) const {
  const auto answer = HostClient(hosts_, host).read_record();
  if (!require(host, answer, emit_)) return false;
  if (answer.text.empty()) return true;
  if (predates_ledger(answer.text)) {
    if (!hosts_.scope.take_over.contains(host)) outdated.insert(host);
    return true;
  }
  if (auto record = parse_record(answer.text)) {
    records[host] = std::move(*record);
  } else {
    const auto warning = fmt::format("warning: {}: {}, so it is ignored", host, record.failure().message);
    emit_(Event::finding(warning).on(host));
  }
  return true;
}

bool RecordStore::read(const std::string& first_host) {
  if (std::ranges::all_of(known_.all(), [](const auto& entry) { return entry.second.record.empty(); })) {
    known_.identify(known_.other_machines());  // --limit may select only new hosts
  }
  std::map<std::string, Record> records;       // by host
  std::map<std::string, std::string> keepers;  // a host that has each record, by its first line
  Names outdated;
  for (const auto& [host, identity] : known_.all()) {
    if (host != first_host && (!hosts_.keeps_records(host) || identity.record.empty())) continue;
    if (host != first_host && keepers.contains(identity.record)) {
      records[host] = records.at(keepers.at(identity.record));
      continue;
    }
    if (!read_copy(host, records, outdated)) return false;
    if (records.contains(host)) keepers.emplace(first_line_of(write_record(records.at(host))), host);
  }
  if (!outdated.empty()) {
    emit_(Event::error(artifact::advice(
        "the record of the last deployment is from an earlier herdc, and does not say where the data is\n"
        "Make sure that the source has moved no data since the last deployment, and pass `--take-over {}` to "
        "replace the record.",
        fmt::join(outdated, ","))));
    return false;
  }
  if (!records.empty()) latest_ = std::ranges::max(records | std::views::values, {}, &Record::serial);
  record_ = merge_records(records, hosts_.scope.cluster.ledger);
  drop_unstarted_data(records);
  inherited_ = record_.ledger;
  added_hosts_ = hosts_.scope.hosts;
  std::erase_if(added_hosts_,
                [&](const auto& host) { return !hosts_.is_machine(host) || was_deployed_to(host, records); });
  return true;
}

void RecordStore::drop_unstarted_data(const std::map<std::string, Record>& records) {
  const auto question_for = [](const ledger::Entry& entry) { return entry.workload + ":" + entry.value; };
  std::map<std::string, Names> questions;  // by host
  for (const auto& entry : record_.ledger) {
    // Only a host that has kept the entry can know what has happened since it was added.
    const bool has_entry = records.contains(entry.host) && records.at(entry.host).ledger.contains(entry);
    if (entry.kind == ledger::Kind::unconfirmed && !entry.is_on_scheduler() && has_entry) {
      questions[entry.host].insert(question_for(entry));
    }
  }
  for (const auto& [host, asked] : questions) {
    const auto answer = HostClient(hosts_, host).find_unstarted(asked);
    if (!answer.ok()) continue;
    std::erase_if(record_.ledger, [&](const ledger::Entry& entry) {
      return entry.kind == ledger::Kind::unconfirmed && entry.host == host &&
             answer.names.contains(question_for(entry));
    });
  }
}

bool RecordStore::prepare(const Plan& plan, const std::string& first_host) {
  const auto prepared = prepare_record(record_, hosts_.scope, plan);
  if (prepared == record_) return true;
  latest_ = record_ = with_next_serial(prepared);
  const auto text = write_record(record_);
  auto keepers = hosts_.scope.hosts;
  keepers.insert(first_host);
  std::erase_if(keepers, [&](const auto& host) { return !should_store(text, host, plan); });
  const auto store = [&](const HostClient& host) { return host.store_record(text); };
  return require_all(on_each(hosts_, keepers, store), emit_);
}

std::string RecordStore::next_record(const Plan& plan) const {
  const auto next = update_record(record_, hosts_.scope, plan);
  return write_record(next == latest_ ? next : with_next_serial(next));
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
  return std::ranges::any_of(inherited_, [&](const ledger::Entry& entry) {
    if (!entry.is_data() || entry.host != host) return false;
    const auto* service = scope.cluster.find_service(entry.workload);
    return service != nullptr && service->keeps_data && service->runs_on(host) && !is_deployed(service->name);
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
