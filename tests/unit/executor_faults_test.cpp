#include "tests/unit/catch.h"
#include "tests/unit/fake_cluster.h"
#include "tools/deploy/executor/session.h"

namespace herdc::deploy {
namespace {

using Fault = FakeCluster::Fault;

struct DeploymentEnd {
  bool has_succeeded = false;  ///< the exit status is 0
  bool was_interrupted = false;
  std::string errors, notes;
};

/// Does what `herdc deploy --prune` does after its compilation.
DeploymentEnd deploy_to(FakeCluster& cluster, std::optional<std::pair<std::size_t, Fault>> fault = {}) {
  static const auto source = FakeCluster::source();
  const Scope scope{.cluster = source, .hosts = {"h1", "h2", "h3"}, .prune = true};
  artifact::Tree tree;
  tree.artifacts["haproxy/edge.routes"] = {};
  const Settings settings{.parallel = 1};  // so that each run makes its calls in the same order
  const Hosts hosts(scope, tree, settings, cluster);
  const platform::InterruptCounter interrupts;
  cluster.fault = fault;
  cluster.calls.clear();

  DeploymentEnd end;
  const auto emit = [&](const Event& event) {
    if (event.type == Event::Type::error) end.errors += event.message + "\n";
    if (event.type == Event::Type::note) end.notes += event.message + "\n";
  };
  if (auto identities = identify_hosts(hosts, emit)) {
    const Request request{.identities = std::move(*identities), .entry = start_entry("deploy")};
    end.has_succeeded = deploy(hosts, request, emit);
  }
  end.was_interrupted = was_interrupted();
  return end;
}

/// Deploys without a fault, which must leave the cluster as the source describes it.
void require_complete_deployment(FakeCluster& cluster) {
  const auto end = deploy_to(cluster);
  REQUIRE(end.errors == "");
  REQUIRE(end.has_succeeded);
  REQUIRE(join(concat({cluster.damage, cluster.outdated(), cluster.leftovers()}), "\n") == "");
}

/// Lets each call of a deployment to `start` go wrong in turn, and then deploys again.
void try_each_call(const FakeCluster& start, Fault fault) {
  auto undisturbed = start;
  require_complete_deployment(undisturbed);
  std::vector<FakeCluster>
      repaired;  // many faults leave the same state, which needs only one more deployment
  for (std::size_t i = 0; i < undisturbed.calls.size(); ++i) {
    CAPTURE(fault, i, undisturbed.calls[i]);
    auto cluster = start;
    const auto end = deploy_to(cluster, {{i, fault}});
    REQUIRE(join(cluster.damage, "\n") == "");
    if (end.has_succeeded) {
      REQUIRE(join(cluster.outdated(), "\n") == "");
      for (const auto& leftover : cluster.leftovers()) {
        REQUIRE_THAT(end.notes, Catch::ContainsSubstring(leftover));
      }
    } else {
      REQUIRE((end.was_interrupted || !end.errors.empty()));
    }

    if (std::ranges::any_of(repaired, [&](const auto& other) { return other.has_state_of(cluster); })) {
      continue;
    }
    repaired.push_back(cluster);
    require_complete_deployment(cluster);
  }
}

/// Returns the index of the last call of an undisturbed deployment that contains `text`.
std::size_t index_of_call(const std::string& text) {
  FakeCluster cluster;
  deploy_to(cluster);
  const auto found = std::find_if(cluster.calls.rbegin(), cluster.calls.rend(),
                                  [&](const auto& call) { return call.find(text) != std::string::npos; });
  REQUIRE(found != cluster.calls.rend());
  return cluster.calls.rend() - found - 1;
}

TEST_CASE("a deployment survives a fault in any of its calls") {
  try_each_call(FakeCluster(), GENERATE(Fault::fails, Fault::cannot_run, Fault::is_not_sent,
                                        Fault::loses_answer, Fault::is_interrupted));
}

TEST_CASE("a deployment that is cancelled in any of its calls leaves no server drained") {
  FakeCluster undisturbed;
  deploy_to(undisturbed);
  for (std::size_t i = 0; i < undisturbed.calls.size(); ++i) {
    CAPTURE(undisturbed.calls[i]);
    FakeCluster cluster;
    deploy_to(cluster, {{i, Fault::is_cancelled}});
    REQUIRE_THAT(join(cluster.outdated(), "\n"), !Catch::ContainsSubstring("is drained"));
  }
}

TEST_CASE("a deployment that finds a drained server and a surge container survives a fault in any call") {
  FakeCluster cluster;
  deploy_to(cluster, {{index_of_call("--keep-surge") + 1, Fault::is_not_sent}});
  REQUIRE_THAT(join(cluster.outdated(), "\n"), Catch::ContainsSubstring("edge/api/h3 is drained"));
  try_each_call(cluster, Fault::cannot_run);
}

}  // namespace
}  // namespace herdc::deploy
