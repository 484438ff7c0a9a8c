#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "compiler/model/model.h"

/// Comparisons between two revisions of a model, for `herdc plan`. Each revision has its own ids, so
/// declarations and hosts are matched by name.
namespace herdc::checks {

/// Returns the declaration in use that has this kind and emitted name, or null if there is none.
const model::Declaration* find_by_name(const model::Model& model, schema::BlockType kind,
                                       std::string_view name);

/// Returns the names of the hosts that have an address, keyed by that address.
std::map<std::string, std::string> hosts_by_address(const model::Model& model);

/// New host names, keyed by the old ones.
using HostRenames = std::map<std::string, std::string>;

/// Finds renamed hosts. A host counts as renamed if its name is gone and a new name has its address.
HostRenames renamed_hosts(const model::Model& before, const model::Model& after);

/// The hosts that a service gains, loses and keeps between two revisions.
struct MembershipChange {
  std::vector<std::string> added, removed, kept;

  std::size_t old_size() const { return kept.size() + removed.size(); }
  std::size_t new_size() const { return kept.size() + added.size(); }
  /// Returns whether the kept members are too few for a quorum of the new membership. Moving a single member
  /// does not count, because its data can be copied.
  bool loses_quorum() const;
  /// Returns how many members are removed under one name and added again under their new name.
  std::size_t count_renamed(const HostRenames& renames) const;
  /// Returns whether an ensemble that is reconfigured while it runs would lose its state: either no member
  /// is kept, or no quorum survives the renames. A renamed host is a new member, and the old member must stop
  /// before it can start. This object must have been computed without `renames`.
  bool loses_state(const HostRenames& renames) const;
};

/// Compares two lists of hosts. Hosts in `renames` count as kept, under their new names.
MembershipChange membership_change(std::vector<std::string> old_hosts,
                                   const std::vector<std::string>& new_hosts,
                                   const HostRenames& renames = {});
/// Compares the hosts of `service` in both revisions. A missing service has no hosts.
MembershipChange membership_change(const model::Model& before, const model::Model& after,
                                   const std::string& service, const HostRenames& renames = {});

/// A host that runs a service in both revisions.
struct KeptHost {
  model::HostId before, after;
};

/// Returns the hosts on which `service` runs in both revisions, in the order of the new one.
std::vector<KeptHost> kept_hosts(const model::Model& before, const model::Model& after,
                                 const std::string& service);

}  // namespace herdc::checks
