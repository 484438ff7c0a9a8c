#include "tools/deploy/executor/record_store.h"

#include <fmt/format.h>

#include <ranges>

#include "compiler/formats/artifact/advice.h"
#include "compiler/support/base/hash.h"
#include "tools/deploy/planner/eviction.h"
#include "tools/deploy/planner/json_record.h"

namespace herdc::deploy {
namespace {

Record with_next_serial(Record record) {
  if (record.serial < UINT32_MAX) ++record.serial;
  return record;
}

std::string advice_for_damage(const std::string& deployment) {
  return artifact::advice(
      "Set it aside with `sudo mv /var/lib/herd/owners/{}/record ~/damaged-record` on that host, and deploy "
      "again. If no other host has a copy, first make sure that the source has moved no data since the last "
      "deployment.",
      deployment);
}

/// Makes the records of `hosts` older than all others. After `--take-over` in herdc 1.0.0 at 72a00f17b, the
/// serials started again, so a JSON record that is left on another host may have a higher one.
void rank_last(const Names& hosts, std::map<std::string, Record>& records) {
  std::uint32_t limit = UINT32_MAX;
  for (const auto& [host, record] : records) {
    if (!hosts.contains(host)) limit = std::min(limit, std::max(record.serial, 1U) - 1);
  }
  for (const auto& host : hosts) records.at(host).serial = std::min(records.at(host).serial, limit);
}

}  // namespace

std::string RecordStore::digest_on(const std::string& host) const {
  const auto* identity = known_.find(host);
  return identity == nullptr ? "" : identity->record;
}

bool RecordStore::read_copies(const std::string& first_host, const HostReports& reports,
                              std::map<std::string, Record>& records) {
  migrated_.clear();
  unreadable_.clear();
  std::map<std::string, std::string> keepers;  // a host that has each record, by its digest
  for (const auto& [host, identity] : known_.all()) {
    if (host != first_host && (!hosts_.keeps_records(host) || identity.record.empty())) continue;
    if (const auto keeper = keepers.find(identity.record); host != first_host && keeper != keepers.end()) {
      records[host] = records.at(keeper->second);
      if (migrated_.contains(keeper->second)) migrated_.insert(host);
      continue;
    }
    const auto answer = HostClient(hosts_, host).read_record();
    if (!require(host, answer, emit_)) return false;
    if (answer.text.empty()) continue;
    const bool is_json = is_json_record(answer.text);
    auto record =
        is_json ? migrate_json_record(answer.text, hosts_.scope.cluster, reports) : parse_record(answer.text);
    if (!record) {
      unreadable_[host] = {.problem = record.failure().message, .is_later = is_from_later_herdc(answer.text)};
      continue;
    }
    records[host] = std::move(*record);
    keepers.emplace(sha256(answer.text), host);
    if (is_json) migrated_.insert(host);
  }
  rank_last(migrated_, records);
  return true;
}

bool RecordStore::tolerate_unreadable(bool has_other_copy) const {
  bool is_tolerable = true;
  for (const auto& [host, copy] : unreadable_) {
    if (has_other_copy && !hosts_.scope.hosts.contains(host)) {
      emit_(Event::warning({host, copy.problem + ", so it is ignored"}).on(host));
      continue;
    }
    is_tolerable = false;
    const auto advice = copy.is_later ? "Deploy with that version of herdc, or with a newer one."
                                      : advice_for_damage(hosts_.scope.cluster.name);
    emit_(Event::error(copy.problem + "\n" + advice).on(host));
  }
  return is_tolerable;
}

bool RecordStore::read(const std::string& first_host, const HostReports& reports) {
  if (std::ranges::all_of(known_.all(), [](const auto& entry) { return entry.second.record.empty(); })) {
    known_.identify(known_.other_machines());  // --limit may select only new hosts
  }
  std::map<std::string, Record> records;  // by host
  if (!read_copies(first_host, reports, records) || !tolerate_unreadable(!records.empty())) return false;
  if (!locate_migrated_volumes(records)) return false;
  if (!records.empty()) latest_ = std::ranges::max(records | std::views::values, {}, &Record::serial);
  record_ = merge_records(records, hosts_.scope.cluster.ledger);
  if (records.empty()) recall();
  drop_unstarted_data(records);
  inherited_ = record_.ledger;
  added_hosts_ = hosts_.scope.hosts;
  std::erase_if(added_hosts_,
                [&](const auto& host) { return !hosts_.is_machine(host) || was_deployed_to(host, records); });
  return true;
}

void RecordStore::recall() {
  const auto& machines = hosts_.scope.cluster.hosts;
  const auto keeps_records = [&](const auto& host) { return hosts_.keeps_records(host.name); };
  if (own_copy_.empty() || std::ranges::none_of(machines, keeps_records)) return;
  if (const auto copy = parse_record(own_copy_)) {
    record_ = remember_record(merge_records({{"", *copy}}, hosts_.scope.cluster.ledger));
  } else if (!has_warned_) {
    has_warned_ = true;
    emit_(Event::warning("no host has a record, and this machine's copy is ignored", copy.failure().message));
  }
}

bool RecordStore::locate_migrated_volumes(std::map<std::string, Record>& records) const {
  Names asked;
  for (const auto& [keeper, record] : records) asked.merge(hosts_with_unlocated_volumes(record));
  for (const auto& host : asked) {
    if (!records.contains(host)) continue;  // it may be unreachable, or another machine
    const auto answer = HostClient(hosts_, host).read_volumes();
    if (!require(host, answer, emit_)) return false;
    for (auto& [keeper, record] : records) {
      record = locate_volumes(record, host, answer.text, hosts_.scope.cluster.ledger);
    }
  }
  return true;
}

void RecordStore::drop_unstarted_data(const std::map<std::string, Record>& records) {
  const auto question_for = [](const ledger::Entry& entry) { return entry.workload + ":" + entry.value; };
  std::map<std::string, Names> questions;  // by host
  for (const auto& entry : record_.ledger) {
    // Only a host that has kept the entry can know what has happened since it was added.
    const bool has_entry = records.contains(entry.host) && records.at(entry.host).ledger.contains(entry);
    const bool is_located = entry.subject != entry.name;  // see `merge_records`
    if (entry.kind == ledger::Kind::unconfirmed && !entry.is_on_scheduler() && has_entry && is_located) {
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
  const auto present = digest_on(host);
  if (!hosts_.keeps_records(host) || unreadable_.contains(host) || present == sha256(next)) return false;
  // From a missing record, the planner concludes that the host has lost its data, so such a host gets none
  // until its services with data have been deployed again.
  return !present.empty() || !awaits_data(host, plan);
}

}  // namespace herdc::deploy
