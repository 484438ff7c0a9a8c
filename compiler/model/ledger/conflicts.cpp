#include "compiler/model/ledger/conflicts.h"

#include <fmt/format.h>

#include <algorithm>

#include "compiler/model/workloads.h"
#include "compiler/support/base/decimal.h"
#include "compiler/support/base/text.h"

namespace herdc::ledger {
namespace {

bool has_same_location(const Entry& one, const Entry& other) {
  return one.value == other.value && one.site == other.site && (!one.site.empty() || one.host == other.host);
}

/// Returns the entry of `ledger` with the key of a `members` or `fixed` entry, or null.
const Entry* find_key(const Ledger& ledger, const Entry& wanted) {
  const Entry first{wanted.workload, wanted.kind, wanted.subject, wanted.host};
  for (auto entry = ledger.lower_bound(first); entry != ledger.end(); ++entry) {
    if (Entry{entry->workload, entry->kind, entry->subject, entry->host} != first) break;
    if (entry->site == wanted.site) return &*entry;
  }
  return nullptr;
}

/// Returns whether `version` is a release of `major`, as 7.2 is of 7. Only a host can compare those.
bool is_release_of(const std::string& version, const std::string& major) {
  return major.find_first_not_of("0123456789") == std::string::npos && version.starts_with(major + ".");
}

class Comparison {
 public:
  Comparison(const Ledger& before, const Ledger& after, const std::set<std::string>& changeable_volumes)
      : before_(before), after_(after), changeable_volumes_(changeable_volumes), renames_(before, after) {
    for (const auto& entry : before) renamed_.insert(renames_.follow(entry));
    for (const auto& entry : after) {
      if (entry.kind == Kind::previous && entry.subject == "leave" && !has_previous(before, entry)) {
        left_.insert(entry.location());
      }
    }
  }

  std::vector<Conflict> run() const {
    std::map<Entry, Conflict> found;  // by the expected entry, which several old ones can lead to
    for (const auto& lost : before_) {
      auto expected = renames_.follow(lost);
      if (find_workload(after_, expected.workload) == nullptr) continue;
      if (expected.is_data()) expected.kind = Kind::data;
      if (after_.contains(expected)) continue;
      const auto* actual = expected.is_data() ? find_mount(expected) : find_key(after_, expected);
      const Conflict conflict{lost, expected, actual};
      if (is_changed(conflict) && !is_excused(conflict)) found.emplace(expected, conflict);
    }
    std::vector<Conflict> all;
    for (const auto& [expected, conflict] : found) all.push_back(conflict);
    return all;
  }

 private:
  /// Returns the data at the mount point of `expected`, as close to its location as possible, or null.
  const Entry* find_mount(const Entry& expected) const {
    const Entry* closest = nullptr;
    for (const auto& entry : entries_of(after_, expected.workload, Kind::data)) {
      if (entry.subject != expected.subject) continue;
      if (has_same_location(entry, expected)) return &entry;
      if (closest == nullptr || entry.host == expected.host) closest = &entry;
    }
    return closest;
  }

  static bool is_changed(const Conflict& conflict) {
    const auto& [lost, expected, actual] = conflict;
    if (expected.is_data()) return actual == nullptr || !has_same_location(*actual, expected);
    const bool must_stay = expected.kind == Kind::members || expected.kind == Kind::fixed;
    if (!must_stay || actual == nullptr) return false;
    const auto &old = expected.value, &now = actual->value;
    return now != old && !is_release_of(now, old) && !is_release_of(old, now);
  }

  bool is_excused(const Conflict& conflict) const {
    const auto& [lost, expected, actual] = conflict;
    if (is_exempt(expected)) return true;
    if (!expected.is_data()) return has_new_suppression(expected);
    return left_.contains(lost.location()) || is_changeable(conflict) || has_enough_survivors(expected);
  }

  bool is_exempt(const Entry& expected) const {
    return std::ranges::any_of(entries_of(after_, expected.workload, Kind::exempt), [&](const Entry& entry) {
      if (entry.subject != expected.subject || entry.name != expected.name) return false;
      const bool has_place =
          entry.site.empty() ? entry.host == expected.host : expected.site.starts_with(entry.site);
      return entry.value.empty() || (entry.value == expected.value && has_place);
    });
  }

  bool has_new_suppression(const Entry& expected) const {
    return std::ranges::any_of(entries_of(after_, expected.workload, Kind::allow), [&](const Entry& entry) {
      return entry.subject == expected.name && !renamed_.contains(entry);
    });
  }

  /// A scheduler does not know the names of former volumes, so the new name or the mount point counts too.
  bool is_changeable(const Conflict& conflict) const {
    const auto& [lost, expected, actual] = conflict;
    if (changeable_volumes_.contains(lost.name)) return true;
    const bool has_scheduler = lost.is_on_scheduler() || (actual != nullptr && actual->is_on_scheduler());
    return has_scheduler && changeable_volumes_.contains(actual != nullptr ? actual->name : lost.subject);
  }

  /// Returns whether the data is on a host that its service leaves, while enough others stay.
  bool has_enough_survivors(const Entry& data) const {
    const auto needed = entries_of(after_, data.workload, Kind::survivors);
    if (needed.empty() || data.is_on_scheduler() || runs_on(after_, data.workload, data.host)) return false;
    std::set<std::string> old_hosts;
    for (const auto& entry : entries_of(renamed_, data.workload, Kind::host)) old_hosts.insert(entry.host);
    const auto hosts = entries_of(after_, data.workload, Kind::host);
    const auto kept =
        std::ranges::count_if(hosts, [&](const auto& one) { return old_hosts.contains(one.host); });
    const auto& number = needed.front().subject;
    if (number == "none") return true;
    const bool only_shrinks = kept == std::ranges::distance(hosts);
    return kept > 0 && (number == "one" || only_shrinks || 2 * kept > std::ssize(old_hosts));
  }

  const Ledger &before_, &after_;
  const std::set<std::string>& changeable_volumes_;
  const Renames renames_;
  Ledger renamed_;  ///< `before_` with the names of `after_`
  model::DataLocations left_;
};

model::TakenPort port_of(const Entry& entry) {
  const auto slash = entry.subject.find('/');
  const auto numbers = split(entry.subject.substr(0, slash), "-");
  return {.protocol = entry.subject.substr(slash + 1),
          .number = parse_integer(numbers.front()).value_or(0),
          .last = parse_integer(numbers.back()).value_or(0),
          .address = entry.value.empty() ? std::string(model::everywhere) : entry.value};
}

/// Returns whether two entries of one host are about the same port or storage.
bool overlap(const Entry& one, const Entry& other) {
  if (one.kind != other.kind) return false;
  return one.kind == Kind::port ? model::ports_conflict(port_of(one), port_of(other))
                                : one.value == other.value;
}

std::map<std::string, std::vector<const Entry*>> holdings_by_host(const Ledger& ledger) {
  std::map<std::string, std::vector<const Entry*>> holdings;
  for (const auto& entry : ledger) {
    const bool is_storage = entry.kind == Kind::data && !entry.is_on_scheduler();
    if (entry.kind == Kind::port || is_storage) holdings[entry.host].push_back(&entry);
  }
  return holdings;
}

/// Returns the `holdings` that their workloads do not have among `others`.
std::vector<const Entry*> missing_in(std::vector<const Entry*> holdings,
                                     const std::vector<const Entry*>& others) {
  std::erase_if(holdings, [&](const Entry* entry) {
    return std::ranges::any_of(others, [&](const Entry* other) {
      return other->workload == entry->workload && overlap(*other, *entry);
    });
  });
  return holdings;
}

}  // namespace

std::vector<Conflict> conflicts(const Ledger& before, const Ledger& after,
                                const std::set<std::string>& changeable_volumes) {
  if (before == after) return {};  // as for most changes
  return Comparison(before, after, changeable_volumes).run();
}

std::vector<Handover> handovers(const Ledger& before, const Ledger& after) {
  if (before == after) return {};
  std::vector<Handover> found;
  auto old_holdings = holdings_by_host(before);
  for (const auto& [host, now] : holdings_by_host(after)) {
    const auto& old = old_holdings[host];
    const auto gained = missing_in(now, old);
    for (const auto* given : missing_in(old, now)) {
      for (const auto* taken : gained) {
        if (overlap(*given, *taken)) found.push_back({given, taken});
      }
    }
  }
  return found;
}

std::set<std::string> describe_former_destinations(const Ledger& before, const Ledger& after) {
  std::set<std::string> sentences;
  for (const auto& old : before) {
    const auto equals = old.site.find('=');
    if (old.kind != Kind::fixed || !old.host.empty() || equals == std::string::npos) continue;
    const auto is_same_place = [&](const Entry& entry) { return entry.site == old.site; };
    if (find_workload(after, old.workload) == nullptr || std::ranges::any_of(after, is_same_place)) continue;
    sentences.insert(fmt::format("the earlier backups stay in {}; herdc no longer uses or deletes them",
                                 old.site.substr(equals + 1)));
  }
  return sentences;
}

}  // namespace herdc::ledger
