#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "compiler/model/views.h"

/// Mesos agents, and the syntax of their `attributes` and `resources` flags.
namespace herdc::topology {

/// A Mesos range list such as `[1-5,7-9]`. Both ends of a range are inclusive.
struct Ranges {
  std::vector<std::pair<std::uint64_t, std::uint64_t>> list;
  std::string problem;  ///< why Mesos would reject the list; empty if it is valid
};

/// Parses a range list. After a syntax error, `list` is empty. Source: Mesos 1.11, `src/common/values.cpp`.
Ranges parse_ranges(std::string_view text);
/// Returns why Mesos would reject `ranges` (none, reversed or overlapping), or "" if they are valid.
std::string ranges_problem(Ranges ranges);
/// Formats `ranges` in Mesos syntax, without spaces.
std::string to_text(const Ranges& ranges);

/// One `name:value` entry of a flag. Spaces are kept, and nothing is validated.
struct FlagEntry {
  std::string text;  ///< the whole entry
  std::string name;
  std::optional<std::string> value;  ///< everything after the first `:`; absent if there is no `:`
};

/// Splits "rack:r1;level:10" at semicolons and newlines. Source: Mesos 1.11, `src/common/attributes.cpp`.
std::vector<FlagEntry> split_attributes(std::string_view text);
/// Splits "cpus:8;ports(web):[80-80]" at semicolons. Source: Mesos 1.11, `src/common/resources.cpp`.
std::vector<FlagEntry> split_resources(std::string_view text);
/// Returns the name of a resource without its role: "cpus" for "cpus(web)".
std::string_view resource_name(std::string_view key);

/// One Mesos agent, as a scheduler sees it in an offer.
struct Agent {
  model::HostId host;
  model::DeclId pool;                                          ///< its `slaves` declaration
  std::map<std::string, std::string, std::less<>> attributes;  ///< from the `attributes` flag
  std::optional<Ranges> ports;  ///< the offered ports; absent if herdc cannot determine them
};

/// Returns all agents, ordered by the name of the pool and then as in the pool's `hosts`.
std::vector<Agent> agents_of(const model::Model& model);

/// Returns the hosts of pools of Nomad clients as agents. Their `ports` are unknown.
std::vector<Agent> nomad_clients_of(const model::Model& model, const std::vector<model::SlavesView>& pools);

/// Returns the value of the flag `name` on one host of a pool, or null if it is not set.
const model::Value* agent_flag(const model::Declaration& pool, std::string_view name, model::HostId host);

/// Returns that value as a string, if it is a scalar.
std::optional<std::string> agent_flag_text(const model::Declaration& pool, std::string_view name,
                                           model::HostId host);

/// Returns the memory that each agent of `pool` offers to tasks, or std::nullopt if `memory` is not set.
///
/// An agent reserves 1 GiB for the system, or half of the memory if it has less than 2 GiB, unless its
/// `resources` flag sets `mem`. Source: Mesos 1.11, `src/slave/containerizer/containerizer.cpp`.
std::optional<model::Bytes> offered_memory(const model::Declaration& pool);

/// Returns whether a service declares `provides = "mesos-master"`.
bool is_mesos_master(const model::Declaration& service);

}  // namespace herdc::topology
