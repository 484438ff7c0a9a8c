#pragma once

#include "compiler/backend/api/changes.h"
#include "compiler/model/relocations.h"
#include "compiler/model/workloads.h"

namespace herdc::docker {

/// The data of the old revision for which the `previous` blocks of the new one account.
///
/// A location counts only if the old revision lacks the same block for it, so a block excuses no later
/// change.
class DeclaredMoves {
 public:
  explicit DeclaredMoves(const backend::Transition& transition);

  /// Returns whether the data at an old location is left behind on purpose.
  bool is_left(const model::DataLocation& old) const { return left_.contains(old); }
  /// Returns whether that is so, or the data is moved or restored to `volume` of the new revision.
  bool accounts_for(const model::DataLocation& old, model::DeclId volume) const;

  /// Returns the advice to add a block to `volume`, with all locations that the mount `old` has lost.
  std::string advice(const model::HostMount& old, const model::Declaration& volume,
                     model::Relocation::Action action) const;
  /// Returns whether the new revision still has a host, so that a deployment can copy data from it.
  bool can_reach(const std::string& host) const { return new_mounts_.contains(host); }

 private:
  void add(const model::Relocation& relocation, const model::DataLocation& location);
  /// Adds the other volumes of the services that mount a moved one, because a move takes those along.
  void add_companions(const model::DataLocation& moved);

  const model::Model &before_, &after_;
  const std::map<std::string, std::vector<model::HostMount>> old_mounts_, new_mounts_;  ///< by host
  model::DataLocations left_, companions_;
  std::set<std::pair<model::DataLocation, std::string>> carried_;  ///< each with the name of its new volume
};

}  // namespace herdc::docker
