#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "compiler/model/model.h"

/// The format-independent content of `herdc graph`: dependencies, and the resources allocated on each
/// machine. `herdc lineage` uses only the nodes and edges.
namespace herdc::diagram {

struct Resources {
  Decimal cpus;
  model::Bytes memory;

  auto operator<=>(const Resources&) const = default;
};

/// Adds or scales resources. The result saturates instead of overflowing.
Resources operator+(const Resources& left, const Resources& right);
Resources operator*(std::int64_t times, const Resources& each);

/// The reason why one node depends on another.
enum class Dependency {
  builds,
  starts,  ///< The dependent waits for the dependency to start.
  relies,  ///< `after` names a service on other hosts only, so nothing waits.
  mounts,
  routes,
  reads,
  extends,  ///< In a lineage: the image is built on the other one.
  needs,    ///< In a lineage: the build uses the other image, but the result lacks its layers.
};
std::string_view to_text(Dependency need);

/// A declaration in the dependency graph, or several declarations that `fold` has merged.
struct Node {
  schema::BlockType kind;          ///< `route` represents an external server.
  std::vector<std::string> names;  ///< Source paths, relative to the cluster.
  std::int64_t instances = 0;  ///< Containers of a service, tasks of an app, or hosts of a pool; otherwise 0.
  Resources requested;         ///< The sum over all instances.
  bool external = false;       ///< Declared in another cluster, or not declared at all.
  bool selected = false;       ///< Selected by `--around`.
  bool flagged = false;        ///< Highlighted because it has a suppression.
  std::vector<std::string> details = {};  ///< Lines that replace the subtitle.
  bool outside_pools = false;  ///< An app whose tasks run on hosts that the cluster does not declare.
  std::int64_t hosts = 0;      ///< The number of hosts that run the containers of an unfolded node.
};

struct Edge {
  std::size_t from;  ///< Depends on `to`.
  std::size_t to;
  Dependency kind;
  bool partial = false;  ///< Applies to only some of the declarations merged into `from`.

  auto operator<=>(const Edge&) const = default;
};

struct Container {
  std::string service;
  Resources requested;

  auto operator<=>(const Container&) const = default;
};

/// A machine, or several machines that run the same containers.
struct Machine {
  std::vector<std::string> names;
  std::string address;  ///< Empty if the machine has none.
  std::vector<Container> containers;
  std::size_t hidden = 0;  ///< Containers hidden by `--around`; they still count in `requested`.
  Resources requested;
};

/// The machines of one declaration.
struct Group {
  std::string name;
  schema::BlockType kind;       ///< machines or slaves
  std::int64_t size = 0;        ///< number of machines
  std::optional<Decimal> cpus;  ///< Per machine.
  std::optional<model::Bytes> memory;
  std::vector<Machine> machines;    ///< In an agent pool, only the hosts that run services.
  std::vector<std::string> agents;  ///< The remaining hosts of an agent pool.
};

struct Picture {
  std::string cluster;
  std::string environment;  ///< Empty if no environment was selected.
  std::vector<Group> groups;
  std::vector<Node> nodes;
  std::vector<Edge> edges;  ///< Sorted and unique.
  Resources apps;           ///< The sum over all apps.
};

/// Builds the picture of the workloads, agent pools and mounted volumes of a valid model, as the project
/// declares them. If `everything` is set, it also has images, bases and secrets, and the declarations that
/// library components and the compiler add.
Picture make(const model::Model& model, bool everything);

/// Reduces the picture to `name`, its transitive dependencies and dependents, and their machines.
///
/// `name` is a host or a declaration, optionally qualified by its cluster (`east.zookeeper`). Returns false
/// if the picture contains no such name.
bool keep_around(Picture& picture, const std::string& name);

/// Returns the names that `keep_around` accepts, for suggestions.
std::vector<std::string> names(const Picture& picture);

/// Shrinks a large picture by merging declarations with similar edges and machines with the same containers.
/// Also drops each `reads` edge that is parallel to another edge.
void fold(Picture& picture);

}  // namespace herdc::diagram
