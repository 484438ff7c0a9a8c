#include <string>

#include "compiler/support/digraph/digraph.h"
#include "tests/unit/catch.h"

namespace herdc {
namespace {

using Vertices = std::vector<IndexGraph::Vertex>;

TEST_CASE("a search reaches through cycles, and includes its starts") {
  using Names = std::set<std::string>;
  const Digraph<std::string>::Arcs arcs = {{"web", "db"}, {"db", "disk"}, {"disk", "db"}, {"job", "web"}};
  const Digraph<std::string> graph(arcs);
  CHECK(graph.reachable_from({"web"}) == Names{"web", "db", "disk"});
  CHECK(graph.reachable_from({"unknown", "disk"}) == Names{"unknown", "db", "disk"});
  CHECK(graph.reachable_from({}).empty());
  CHECK(Digraph<std::string>().reachable_from({"web"}) == Names{"web"});
}

TEST_CASE("the shortest path does not depend on the order of the arcs") {
  Digraph<int>::Arcs arcs = {{1, 3}, {1, 2}, {3, 4}, {2, 4}, {1, 0}, {0, 2}};
  CHECK(Digraph<int>(arcs).shortest_path(1, 4) == std::vector{1, 2, 4});
  std::ranges::reverse(arcs);
  CHECK(Digraph<int>(arcs).shortest_path(1, 4) == std::vector{1, 2, 4});
  CHECK(Digraph<int>(arcs).shortest_path(4, 1).empty());
  CHECK(Digraph<int>(arcs).shortest_path(9, 9) == std::vector{9});
}

TEST_CASE("the post-order tolerates a cycle, which the components show") {
  IndexGraph graph(4);
  graph.add_arc(0, 3);
  graph.add_arc(3, 1);
  CHECK(graph.post_order() == Vertices{1, 3, 0, 2});

  graph.add_arc(1, 3);
  CHECK(graph.post_order().size() == 4);
  const auto components = graph.strong_components();
  CHECK(components[1] == components[3]);
  CHECK(components[0] != components[3]);
}

}  // namespace
}  // namespace herdc
