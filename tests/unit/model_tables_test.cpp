// Checks that a table is derived once from a finished model, and is never stale.
#include "compiler/model/tables.h"
#include "tests/unit/catch.h"

namespace herdc::model {
namespace {

int derivations = 0;

std::size_t count_edges(const Model& model) {
  ++derivations;
  return model.edges.size();
}

std::uint32_t index_of(const Model&, DeclId id) {
  ++derivations;
  return id.index;
}

Model model_with_edge() {
  Model model;
  model.edges.push_back({.from = DeclId{0}, .to = DeclId{1}, .kind = EdgeKind::reads, .span = {}});
  return model;
}

TEST_CASE("a finished model derives a table once, and once for each declaration") {
  auto model = model_with_edge();
  mark_finished(model);
  derivations = 0;
  for (int round = 0; round < 3; ++round) {
    CHECK(*derived(model, count_edges) == 1);
    CHECK(*derived(model, index_of, DeclId{0}) == 0);
    CHECK(*derived(model, index_of, DeclId{1}) == 1);
  }
  CHECK(derivations == 3);
}

TEST_CASE("a table follows the changes of a model") {
  auto model = model_with_edge();
  for (const std::size_t count : {1U, 2U, 3U}) {
    CHECK(edges_from(model, DeclId{0}).size() == count);
    model.edges.push_back(model.edges.front());
    if (count > 1) mark_finished(model);
  }
  CHECK(edges_to(model, DeclId{1}).size() == 4);
}

TEST_CASE("the tables of a copy point into the copy") {
  auto model = model_with_edge();
  mark_finished(model);
  CHECK(edges_from(model, DeclId{0}).front() == model.edges.data());
  auto copy = model;
  CHECK(edges_from(copy, DeclId{0}).front() == copy.edges.data());
}

}  // namespace
}  // namespace herdc::model
