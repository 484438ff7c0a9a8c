#pragma once

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "compiler/model/environment.h"
#include "compiler/model/model.h"

namespace herdc::topology {

/// The description of a service whose members, one per host, need a quorum to work. The checks, `herdc plan`
/// and `herdc check --survive` know nothing else about such services. Undeclared strings are empty.
struct Ensemble {
  std::string id_env;      ///< the environment variable that holds a member's ID
  std::string peers_env;   ///< the environment variable that lists all members
  std::string quorum_env;  ///< the environment variable that holds the size of the quorum
  std::vector<std::pair<std::string, std::int64_t>> peer_ports;  ///< names and default numbers, by number
  std::vector<std::string> fixed_ports;  ///< names of the ports that members store with their data
  std::string data_dir;                  ///< the container directory that stores the ID and the membership
  bool has_gate = false;                 ///< a rolling-update gate decides when a member may stop
  bool changes_members_live = false;     ///< a program adds and removes members while the ensemble runs
};

/// Returns the `ensemble` of a service: its own, or else that of the nearest image that declares one. Returns
/// std::nullopt if there is none.
std::optional<Ensemble> ensemble_of(const model::Model& model, const model::Declaration& service);

/// Returns the smallest majority of `members`.
constexpr std::size_t quorum_of(std::size_t members) {
  return members / 2 + 1;
}

}  // namespace herdc::topology
