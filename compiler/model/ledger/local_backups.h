#pragma once

#include "compiler/model/ledger/conflicts.h"

/// Backups in a directory of their host. Their volume is transient, so that the destination can change. While
/// the destination stays, they must follow their workloads to another host.
namespace herdc::ledger {

/// Adds an `exempt` entry with the location of each mount of local backups to the ledger of `model`.
void mark_local_backups(const model::Model& model, Ledger& ledger);

/// Returns whether `entry` is such a mount.
bool is_local_backups(const Entry& entry);

/// Returns the first mount that expects the local backups at `location` on another host. Returns null if
/// `ledger` still uses them there, or has another destination.
const Entry* find_departed_mount(const Ledger& ledger, const model::DataLocation& location);

/// Returns a conflict for each location of local backups that their workloads leave, unless a new `previous`
/// leaves it too. A name in `changeable_volumes` also excuses the backups of that volume, because it may
/// move.
std::vector<Conflict> left_backups(const Ledger& before, const Ledger& after,
                                   const std::set<std::string>& changeable_volumes);

}  // namespace herdc::ledger
