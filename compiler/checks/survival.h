#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "compiler/model/model.h"
#include "compiler/support/base/result.h"

/// The failure analysis behind `herdc check --survive`.
namespace herdc::checks {

/// An effect on some workloads that occurs when `threshold` of `hosts` have failed.
struct Outage {
  enum class Effect { stopped, no_quorum, cut_off };
  std::vector<model::DeclId> workloads;
  std::size_t threshold;
  Effect effect;
  std::vector<model::HostId> hosts = {};
};

/// The facts from which `find_losses` derives the effects of each failure.
struct FailureModel {
  std::vector<Outage> outages;
  /// The workloads that are cut off when a declaration is lost, directly or indirectly.
  std::map<model::DeclId, std::set<model::DeclId>> dependents;
};

FailureModel describe_failures(const model::Model& model);

/// A set of hosts and racks that fail together, and the effect on the workloads. All names are sorted.
struct Loss {
  std::vector<std::string> machines;
  std::vector<std::string> racks;
  std::vector<std::string> lost;         ///< services and apps that have no host left
  std::vector<std::string> no_majority;  ///< ensembles that still have members, but no quorum
  std::vector<std::string> cut_off;      ///< workloads that still run, but have lost a dependency
  bool is_minimal = true;                ///< whether it has an effect that none of its subsets has
};

/// Returns the failures of up to `max_failures` hosts and racks in which every one of them contributes to the
/// effect, smallest first. Any other failure has the effect of the largest listed one that it contains.
///
/// Fails if there are more than 200,000 results.
Result<std::vector<Loss>> find_losses(const model::Model& model, std::size_t max_failures);

/// An app that the failure of one host can stop. The scheduler chooses that host, so no `Loss` names it.
struct Risk {
  std::string app, reason;
};

/// Returns the risks, sorted by app.
std::vector<Risk> find_risks(const model::Model& model);

}  // namespace herdc::checks
