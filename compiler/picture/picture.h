#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "compiler/model/model.h"

/// What `herdc graph` draws: the model as boxes, lines and shares, before anybody decides how that looks.
namespace herdc::picture {

struct Resources {
  Decimal cpus;
  model::Bytes memory;

  auto operator<=>(const Resources&) const = default;
};

/// Why one box needs another.
enum class Need {
  builds,
  starts,  ///< after it
  relies,  ///< the same for a service without a machine where both run: nobody waits
  mounts,
  routes,
  reads,
};
std::string_view to_text(Need need);

/// One declaration of the graph of needs, or several that are connected alike.
struct Node {
  schema::BlockType kind;          ///< `route` for a server that no declaration stands for
  std::vector<std::string> names;  ///< as the source calls them, inside of their cluster
  std::int64_t copies =
      0;            ///< containers of a service, tasks of an app, machines of a pool; 0 of what does not run
  Resources asked;  ///< by all copies together
  bool elsewhere = false;  ///< declared in another cluster, or nowhere
  bool chosen = false;     ///< by --around
};

struct Edge {
  std::size_t from;  ///< needs `to`
  std::size_t to;
  Need kind;
  bool partly = false;  ///< not each of those that `from` joins does

  auto operator<=>(const Edge&) const = default;
};

struct Container {
  std::string service;
  Resources asked;

  auto operator<=>(const Container&) const = default;
};

/// One machine, or several that run the same.
struct Machine {
  std::vector<std::string> names;
  std::string address;  ///< of one; "" when it has none
  std::vector<Container> containers;
  std::size_t left_out = 0;  ///< containers that --around leaves out; `asked` has them
  Resources asked;
};

/// The machines of one declaration.
struct Group {
  std::string name;
  schema::BlockType kind;       ///< machines or slaves
  std::int64_t size = 0;        ///< number of machines
  std::optional<Decimal> cpus;  ///< of each
  std::optional<model::Bytes> memory;
  std::vector<Machine> machines;    ///< of slaves only those with containers: Mesos places the others' tasks
  std::vector<std::string> agents;  ///< names of the others
};

struct Picture {
  std::string cluster;
  std::string environment;  ///< "" when none was chosen
  std::vector<Group> groups;
  std::vector<Node> nodes;
  std::vector<Edge> edges;  ///< sorted, each once
  Resources apps;           ///< what all apps ask for
};

/// What runs: services, proxies, apps and slaves. `everything` adds images, bases, volumes and secrets.
Picture make(const model::Model& model, bool everything);

/// Only what `name` needs and what needs it, over any number of steps, and where that runs. `name` is a
/// declaration, also as `east.zookeeper` of several clusters, or one machine. False when the picture has
/// nothing of that name.
bool keep_around(Picture& picture, const std::string& name);

/// What `keep_around` knows, for a message about another name.
std::vector<std::string> names(const Picture& picture);

/// Joins declarations that are connected alike, and machines that run the same, where there are many.
void fold(Picture& picture);

}  // namespace herdc::picture
