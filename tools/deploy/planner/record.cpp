#include "tools/deploy/planner/record.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <charconv>
#include <ranges>

#include "compiler/model/ledger/conflicts.h"
#include "compiler/model/validation/reported_name.h"
#include "compiler/support/base/hash.h"
#include "compiler/support/base/text.h"

namespace herdc::deploy {
namespace {

using ledger::Entry;
using ledger::Kind;

/// Must grow with each change that an earlier herdc would misread, such as a new kind of entry.
constexpr std::uint32_t record_version = 1;

/// The second column of the lines with the secrets of a host, where the entries of the ledger have their
/// kind.
constexpr const char* secrets_kind = "secrets";

/// The last column of the entries of `Record::possible`. An earlier herdc takes them for deployed ones.
constexpr const char* possible_mark = "possible";

std::optional<std::uint32_t> number_in(std::string_view text) {
  std::uint32_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  return error == std::errc() && end == text.data() + text.size() ? std::optional(number) : std::nullopt;
}

/// Tests the columns that messages use as names in commands.
bool has_valid_names(const Entry& entry) {
  const bool has_valid_members =
      entry.kind != Kind::members || has_syntax(split(entry.value, ","), NameSyntax::name);
  const bool has_valid_host = entry.kind == Kind::previous || has_syntax(entry.host, NameSyntax::name);
  return has_syntax(entry.workload, NameSyntax::name) && has_syntax(entry.name, NameSyntax::name) &&
         has_valid_host && has_valid_members;
}

/// Adds one line to `record`. Returns false if it is invalid.
bool parse_record_line(const std::string& line, Record& record) {
  if (const auto columns = split(line, "\t"); columns.size() > 1 && columns[1] == secrets_kind) {
    record.secrets[columns[0]].insert(columns.begin() + 2, columns.end());
    return has_syntax(columns, NameSyntax::name);
  }
  auto entry = ledger::parse_entry(line);
  if (!entry) return false;
  const bool is_possible =
      entry->site == possible_mark && (entry->kind == Kind::workload || entry->kind == Kind::host);
  if (is_possible) entry->site.clear();
  (is_possible ? record.possible : record.ledger).insert(*entry);
  return has_valid_names(*entry);
}

/// Returns whether an entry says that a service is on a host. The records of all hosts count for those.
bool is_placement(const Entry& entry) {
  return entry.kind == Kind::host || (entry.is_data() && !entry.is_on_scheduler());
}

Entry with_kind(Entry entry, Kind kind) {
  entry.kind = kind;
  return entry;
}

bool has_placement(const Record& record, const Entry& entry) {
  if (!entry.is_data()) return record.ledger.contains(entry);
  return record.ledger.contains(with_kind(entry, Kind::data)) ||
         record.ledger.contains(with_kind(entry, Kind::unconfirmed));
}

/// Returns whether records later than `serial` have dropped `entry`, and are from hosts that may say so: its
/// own host, or the service's new host with another one as a witness.
bool is_outdated(const Entry& entry, std::uint32_t serial, const std::map<std::string, Record>& records,
                 const ledger::Ledger& next) {
  const auto& service = entry.workload;
  bool has_moved = false;
  int witnesses = 0;
  for (const auto& [keeper, record] : records) {
    if (record.serial <= serial || has_placement(record, entry)) continue;
    if (keeper == entry.host) return true;
    has_moved |= ledger::runs_on(record.ledger, service, keeper) && ledger::runs_on(next, service, keeper);
    ++witnesses;
  }
  return has_moved && witnesses > 1 && !ledger::runs_on(next, service, entry.host);
}

/// Returns the storage that a volume presumably has on a host, or "" if `next` does not have the volume.
std::string presumed_storage(const Entry& data, const ledger::Ledger& recorded, const ledger::Ledger& next) {
  std::string storage;
  for (const auto& entry : next) {
    const bool is_here = entry.host == data.host;
    if (entry.kind == Kind::previous && entry.workload == data.name && is_here &&
        !ledger::has_previous(recorded, entry)) {
      return entry.value;
    }
    const bool is_mount = entry.kind == Kind::data && !entry.is_on_scheduler() && entry.name == data.name;
    if (is_mount && (is_here || storage.empty())) storage = entry.value;
  }
  return storage;
}

/// Completes data of which the record of 5edef2a67 had only the volume, as far as `next` has that volume.
Entry locate_migrated(Entry data, const ledger::Ledger& recorded, const ledger::Ledger& next) {
  if (!data.is_data() || data.subject != data.name) return data;
  if (!data.is_on_scheduler() && data.value == data.name) {
    if (auto storage = presumed_storage(data, recorded, next); !storage.empty()) {
      data.value = std::move(storage);
    }
  }
  const auto mount = std::ranges::find_if(next, [&](const Entry& entry) {
    return (entry.kind == Kind::data || entry.kind == Kind::exempt) && entry.workload == data.workload &&
           (entry.name == data.name || entry.value == data.value);
  });
  if (mount != next.end()) data.subject = mount->subject;
  return data;
}

/// Removes each `unconfirmed` entry that `entries` also has as data.
void drop_confirmed_duplicates(ledger::Ledger& entries) {
  std::erase_if(entries, [&](const Entry& entry) {
    return entry.kind == Kind::unconfirmed && entries.contains(with_kind(entry, Kind::data));
  });
}

bool is_deployed_to(const Entry& entry, const Names& hosts) {
  return entry.host.empty() || entry.is_on_scheduler() || hosts.contains(entry.host);
}

/// Returns `Record::possible` for the record that follows `before` and has the ledger `deployed`.
ledger::Ledger possible_after(const Record& before, const ledger::Ledger& deployed,
                              const ledger::Ledger& next, const Updated& updated, Placements containers) {
  // The data of a container that no record knows counts until the change of its service has been accepted.
  std::erase_if(containers, [&](const auto& one) {
    return !before.places(one.first, one.second) && !updated.completed.contains(one.first);
  });
  for (const auto& entry : before.possible) {
    if (entry.kind == Kind::host && ledger::runs_on(next, entry.workload, entry.host)) {
      containers.emplace(entry.workload, entry.host);
    }
  }

  ledger::Ledger possible;
  Names services;
  for (const auto& [service, host] : containers) {
    if (ledger::runs_on(deployed, service, host)) continue;
    possible.insert({.workload = service, .kind = Kind::host, .host = host});
    services.insert(service);
  }
  for (const auto* entries : {&before.ledger, &before.possible}) {
    for (const auto& entry : *entries) {
      if (entry.kind != Kind::workload || updated.completed.contains(entry.workload)) continue;
      const bool is_needed = services.contains(entry.workload) || next.contains(entry);
      if (is_needed && !deployed.contains(entry)) possible.insert(entry);
    }
  }
  return possible;
}

}  // namespace

std::string write_record(const Record& record) {
  std::set<std::string> lines;
  for (const auto& entry : record.ledger) lines.insert(ledger::to_text(entry) + "\n");
  for (auto entry : record.possible) {
    entry.site = possible_mark;
    lines.insert(ledger::to_text(entry) + "\n");
  }
  for (const auto& [host, names] : record.secrets) {
    std::vector<std::string> columns = {host, secrets_kind};
    columns.insert(columns.end(), names.begin(), names.end());
    lines.insert(join(columns, "\t") + "\n");
  }
  const auto body = fmt::format("{}", fmt::join(lines, ""));
  return fmt::format("{} v{} {}\n{}", record.serial, record_version, sha256(body), body);
}

bool is_from_later_herdc(std::string_view text) {
  const auto words = split(text.substr(0, text.find('\n')), " ");
  return words.size() > 1 && words[1].starts_with('v') && number_in(words[1].substr(1)) > record_version;
}

Result<RecordEnvelope> open_record(std::string_view text) {
  if (is_from_later_herdc(text)) return Failure{"the record of the last deployment is from a later herdc"};
  const auto first_line = text.substr(0, text.find('\n')), body = text.substr(text.find('\n') + 1);
  const auto serial = number_in(first_line.substr(0, first_line.find(' ')));
  const auto rest = first_line.substr(first_line.find(' ') + 1);
  const auto digest = sha256(body);
  // herdc 1.0.0 wrote no version. At 72a00f17b, its body was that of version 1.
  if (!serial || (rest != digest && rest != fmt::format("v{} {}", record_version, digest))) {
    return Failure{"the record of the last deployment is damaged"};
  }
  return RecordEnvelope{.serial = *serial, .body = body};
}

Result<Record> parse_record(std::string_view text) {
  if (text.empty()) return Record{};
  const auto envelope = open_record(text);
  if (!envelope) return envelope.failure();
  Record record{.serial = envelope->serial};
  for (const auto& line : split(envelope->body, "\n")) {
    if (line.empty() || parse_record_line(line, record)) continue;
    return Failure{"the record of the last deployment has an invalid line"};
  }
  return record;
}

Record merge_records(const std::map<std::string, Record>& records, const ledger::Ledger& next) {
  if (records.empty()) return {};
  auto merged = std::ranges::max(records | std::views::values, {}, &Record::serial);
  std::erase_if(merged.ledger, is_placement);
  for (const auto& [keeper, record] : records) {
    for (const auto& [host, names] : record.secrets) merged.secrets[host].insert(names.begin(), names.end());
    for (const auto& entry : record.ledger | std::views::filter(is_placement)) {
      if (merged.ledger.contains(entry) || is_outdated(entry, record.serial, records, next)) continue;
      if (entry.host != keeper || records.size() == 1) {
        merged.ledger.insert(entry);
      } else if (entry.is_data()) {
        merged.ledger.insert(with_kind(entry, Kind::unconfirmed));
      }
    }
  }
  ledger::Ledger located;
  for (const auto& entry : merged.ledger) located.insert(locate_migrated(entry, merged.ledger, next));
  merged.ledger = std::move(located);
  drop_confirmed_duplicates(merged.ledger);
  return merged;
}

Record remember_record(Record copy) {
  std::erase_if(copy.ledger, [](const Entry& entry) {
    return entry.kind == Kind::unconfirmed || entry.kind == Kind::fixed || entry.kind == Kind::members;
  });
  copy.is_remembered = true;
  return copy;
}

void record_attempt(const ledger::Ledger& next, const std::string& workload, const Names& hosts,
                    Record& record) {
  for (const auto& host : hosts) {
    if (!ledger::runs_on(next, workload, host)) continue;
    if (!ledger::runs_on(record.ledger, workload, host)) {
      record.possible.insert({.workload = workload, .kind = Kind::host, .host = host});
    }
    for (const auto& entry : ledger::entries_of(next, workload, Kind::workload)) {
      if (!record.ledger.contains(entry)) record.possible.insert(entry);
    }
  }
  for (const auto& entry : ledger::entries_of(next, workload, Kind::data)) {
    if (is_deployed_to(entry, hosts) && !record.ledger.contains(entry)) {
      record.ledger.insert(with_kind(entry, Kind::unconfirmed));
    }
  }
}

void record_updates(const ledger::Ledger& next, const Updated& updated, const Placements& leftovers,
                    Record& record) {
  const ledger::Renames renames(record.ledger, next);
  ledger::Ledger kept;
  for (const auto& old : record.ledger) {
    auto entry = renames.follow(old);
    if (!updated.hosts.contains(entry.workload)) entry = old;
    if (entry.kind != Kind::previous && updated.completed.contains(entry.workload)) continue;

    const bool is_removed = updated.is_complete && ledger::find_workload(next, entry.workload) == nullptr;
    if (!is_removed || entry.is_data() || entry.kind == Kind::previous) {
      kept.insert(entry);
    } else if (entry.kind == Kind::workload &&
               !ledger::entries_of(record.ledger, old.workload, Kind::data).empty()) {
      entry.value = "";  // a workload that is added later is no renamed one
      kept.insert(entry);
    }
  }

  for (const auto& entry : next) {
    const auto hosts = updated.hosts.find(entry.workload);
    if (entry.kind == Kind::previous || hosts == updated.hosts.end()) continue;
    // A suppression is used up once its change is complete.
    const bool is_due = entry.kind == Kind::allow ? updated.completed.contains(entry.workload)
                                                  : is_deployed_to(entry, hosts->second);
    if (is_due) kept.insert(entry);
  }
  drop_confirmed_duplicates(kept);
  record.possible = possible_after(record, kept, next, updated, leftovers);
  record.ledger = std::move(kept);
}

}  // namespace herdc::deploy
