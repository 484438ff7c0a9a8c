#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "compiler/model/ledger/ledger.h"

/// The one rule that decides whether a change loses data. runtime/ledger/conflicts.awk is its twin for the
/// callers without herdc, and tests/ledger/edits.txt tests both.
namespace herdc::ledger {

/// The new names of what has been renamed between two ledgers, which must outlive this object.
class Renames {
 public:
  Renames(const Ledger& before, const Ledger& after);

  /// The new names of hosts by their old ones. A host is renamed if a new name has taken over its address.
  const std::map<std::string, std::string>& hosts() const { return hosts_; }
  /// Returns the workload that has taken the place of `workload`, or else that name.
  const std::string& successor_of(const std::string& workload) const;
  /// Returns an entry of the old ledger as the new one should have it.
  Entry follow(Entry entry) const;

 private:
  class Finder;

  std::map<std::string, std::string> hosts_, workloads_;
  std::map<Entry, const Entry*> heirs_;  ///< for the data of removed workloads: the mount that succeeds it
};

/// A value of the old ledger that the new one lacks.
struct Conflict {
  Entry lost;      ///< as the old ledger has it
  Entry expected;  ///< the same after renames, so its `workload` is in the new ledger
  /// What the new ledger has instead: the other value of the key, or other data at the same mount point and
  /// preferably on the same host. May be null for data.
  const Entry* actual;
};

/// Compares two ledgers: **a key that is in both keeps each of its values, unless something excuses it.**
///
/// The key of data is its workload, so dropping a mount is a conflict. The key of `members` and `fixed` is
/// everything but the value. The excuses are a `previous` that leaves the data and an `allow`, each if
/// `before` lacks it; `exempt`; `survivors`; and `changeable_volumes`, the names of `--allow-data-change`.
std::vector<Conflict> conflicts(const Ledger& before, const Ledger& after,
                                const std::set<std::string>& changeable_volumes = {});

/// A port or a location of data on one host, which one service gives up and another one takes.
struct Handover {
  const Entry *given, *taken;
};

/// Returns the handovers. They lose nothing, but the old container has to stop before the new one starts.
std::vector<Handover> handovers(const Ledger& before, const Ledger& after);

/// Returns a sentence for each location of backups that `after` no longer uses.
std::set<std::string> describe_former_destinations(const Ledger& before, const Ledger& after);

}  // namespace herdc::ledger
