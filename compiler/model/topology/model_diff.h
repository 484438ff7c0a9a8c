#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "compiler/model/model.h"
#include "compiler/support/diagnostics/sink.h"

/// Comparisons between two revisions of a model, for `herdc plan`. Each revision has its own ids, so
/// declarations and hosts are matched by name.
namespace herdc::topology {

/// Returns the declaration in use that has this kind and emitted name, or null if there is none.
const model::Declaration* find_by_name(const model::Model& model, schema::BlockType kind,
                                       std::string_view name);

/// Returns the names of the hosts that have an address, keyed by that address.
std::map<std::string, std::string> hosts_by_address(const model::Model& model);

/// New host names, keyed by the old ones.
using HostRenames = std::map<std::string, std::string>;

/// Finds renamed hosts. A host counts as renamed if its name is gone and a new name has its address.
HostRenames renamed_hosts(const model::Model& before, const model::Model& after);

/// The mapping from the current names of services to their names in the old revision.
///
/// A new service replaces a removed one if it is the only one with the same image, mounts and dependents.
class ServiceRenames {
 public:
  ServiceRenames(const model::Model& before, const model::Model& after);

  /// Returns the name of the service that `service` replaces, or `service` itself if it was not renamed.
  const std::string& old_name(const std::string& service) const;
  /// Adds a hint to `diagnostic` that advises against the rename, if `service` was renamed.
  void add_hint(const std::string& service, diagnostics::Diagnostic& diagnostic) const;

 private:
  std::map<std::string, std::string> old_names_;
};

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

/// Compares the hosts of `service` in both revisions. Hosts in `renames` count as kept, under their new
/// names. `old_name` is the name of the service in `before`, if that differs. A missing service has no hosts.
MembershipChange membership_change(const model::Model& before, const model::Model& after,
                                   const std::string& service, const HostRenames& renames = {},
                                   const std::string& old_name = {});

/// A change to a port that the members of an ensemble store with their data.
struct FixedPortChange {
  std::string name, before, after;
  Span span;  ///< the port in the new revision
};

/// Returns whether `service` is an ensemble that has the same data directory in both revisions.
bool keeps_ensemble_data(const model::Model& before, const model::Model& after, const std::string& service);

/// Returns the `fixed_ports` of the ensemble `service` that change on a host that keeps its data.
std::vector<FixedPortChange> changed_fixed_ports(const model::Model& before, const model::Model& after,
                                                 const std::string& service);

/// A host that runs a service in both revisions.
struct KeptHost {
  model::HostId before, after;
};

/// Returns the hosts on which `service` runs in both revisions, in the order of the new one.
std::vector<KeptHost> kept_hosts(const model::Model& before, const model::Model& after,
                                 const std::string& service);

}  // namespace herdc::topology
