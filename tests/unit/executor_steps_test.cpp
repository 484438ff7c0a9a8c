#include <catch2/catch.hpp>
#include <csignal>

#include "compiler/deploy/executor/executor.h"
#include "compiler/support/base/text.h"
#include "tests/unit/shop.h"

namespace herdc::deploy {
namespace {

/// Executes a rolling update of `web`, and records each call as "OPERATION@HOST".
struct FakeRollout : Transport {
  explicit FakeRollout(int host_count) : shop(host_count) { shop.restart_web(); }

  Result<platform::ProgramResult> run(const Deployment::Host& host, const Command& command) override {
    const std::lock_guard lock(mutex);
    return platform::ProgramResult{status_of(calls.emplace_back(command.words.at(3) + "@" + host.name)), "",
                                   ""};
  }

  bool succeeds() {
    artifact::Tree tree;
    for (const auto* path : {backend::host_script, "haproxy/edge.cfg"}) tree.artifacts[path] = {};
    const Settings settings{.wait_seconds = 0};
    auto plan = shop.plan();
    ImageArchives archives("");
    Names abandoned;
    return execute(
        plan, Hosts(shop.scope, tree, settings, *this), archives, [](const Event&) {}, [] {}, abandoned);
  }

  std::string updates() const {
    auto only = calls;
    std::erase_if(only, [](const auto& call) { return !call.starts_with("update"); });
    return replace_all(join(only, " "), "update@", "");
  }

  Shop shop;
  std::function<int(const std::string& call)> status_of = [](const auto&) { return 0; };
  std::mutex mutex;
  Words calls;
};

TEST_CASE("the number of calls of a rolling update is linear in hosts") {
  FakeRollout rollout(200);
  const std::size_t batch_size = GENERATE(1, 50);
  rollout.shop.service("web").batch_size = batch_size;
  CHECK(rollout.succeeds());
  CHECK(rollout.calls.size() == 200 + 3 * 200 / batch_size);
}

TEST_CASE("a host that its gate refuses is updated after the others") {
  FakeRollout rollout(3);
  rollout.status_of = [&](const auto& call) {
    return call == "update@h1" && rollout.updates() == "h1" ? status_waiting : 0;
  };
  CHECK(rollout.succeeds());
  CHECK(rollout.updates() == "h1 h2 h3 h1");
}

TEST_CASE("no host stops unless it was drained") {
  FakeRollout rollout(2);
  const int status = GENERATE(1, status_waiting);
  rollout.status_of = [&](const auto& call) { return call == "drain@h1" ? status : 0; };
  CHECK_FALSE(rollout.succeeds());
  CHECK(rollout.updates() == "");
}

TEST_CASE("a failure or an interrupt returns the host to the proxy, and ends the update") {
  FakeRollout rollout(3);
  const platform::InterruptCounter interrupts;
  SECTION("the script fails") {
    rollout.status_of = [](const auto& call) { return call == "update@h1"; };
  }
  SECTION("the route's check fails") {
    rollout.status_of = [](const auto& call) { return call == "resume@h1"; };
  }
  SECTION("a signal arrives") {
    rollout.status_of = [](const auto& call) { return call == "update@h1" ? std::raise(SIGTERM) : 0; };
  }
  CHECK_FALSE(rollout.succeeds());
  CHECK(join(rollout.calls, " ") == "drain@h1 update@h1 recheck@h1 resume@h1");
}

}  // namespace
}  // namespace herdc::deploy
