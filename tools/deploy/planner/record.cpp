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

/// The second column of the lines with the secrets of a host, where the entries of the ledger have their
/// kind.
constexpr const char* secrets_kind = "secrets";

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
  const auto entry = ledger::parse_entry(line);
  if (entry) record.ledger.insert(*entry);
  return entry && has_valid_names(*entry);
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

/// Removes each `unconfirmed` entry that `entries` also has as data.
void drop_confirmed_duplicates(ledger::Ledger& entries) {
  std::erase_if(entries, [&](const Entry& entry) {
    return entry.kind == Kind::unconfirmed && entries.contains(with_kind(entry, Kind::data));
  });
}

bool is_deployed_to(const Entry& entry, const Names& hosts) {
  return entry.host.empty() || entry.is_on_scheduler() || hosts.contains(entry.host);
}

}  // namespace

std::string write_record(const Record& record) {
  std::set<std::string> lines;
  for (const auto& entry : record.ledger) lines.insert(ledger::to_text(entry) + "\n");
  for (const auto& [host, names] : record.secrets) {
    std::vector<std::string> columns = {host, secrets_kind};
    columns.insert(columns.end(), names.begin(), names.end());
    lines.insert(join(columns, "\t") + "\n");
  }
  const auto body = fmt::format("{}", fmt::join(lines, ""));
  return fmt::format("{} {}\n{}", record.serial, sha256(body), body);
}

Result<Record> parse_record(std::string_view text) {
  Record record;
  if (text.empty()) return record;
  const auto first_line = text.substr(0, text.find('\n')), body = text.substr(text.find('\n') + 1);
  if (!first_line.ends_with(sha256(body))) return Failure{"the record of the last deployment is damaged"};
  std::from_chars(first_line.data(), first_line.data() + first_line.size(), record.serial);
  for (const auto& line : split(body, "\n")) {
    if (line.empty() || parse_record_line(line, record)) continue;
    return Failure{"the record of the last deployment has an invalid line"};
  }
  return record;
}

bool predates_ledger(std::string_view text) {
  return text.substr(text.find('\n') + 1).starts_with('{');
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
  drop_confirmed_duplicates(merged.ledger);
  return merged;
}

void record_possible_data(const ledger::Ledger& next, const std::string& workload, const Names& hosts,
                          Record& record) {
  for (const auto& entry : ledger::entries_of(next, workload, Kind::data)) {
    if (is_deployed_to(entry, hosts) && !record.ledger.contains(entry)) {
      record.ledger.insert(with_kind(entry, Kind::unconfirmed));
    }
  }
}

void record_updates(const ledger::Ledger& next, const Updated& updated, Record& record) {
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
  record.ledger = std::move(kept);
}

}  // namespace herdc::deploy
