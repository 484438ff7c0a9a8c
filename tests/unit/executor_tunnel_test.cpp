// When a deployment changes the tunnel, and when it needs all hosts. light/encryption runs the steps.

#include <ranges>

#include "compiler/support/base/text.h"
#include "tests/unit/catch.h"
#include "tests/unit/shop.h"

namespace herdc::deploy {
namespace {

struct EncryptedShop : Shop {
  EncryptedShop() {
    cluster.encryption = {.port = 51820, .key_generation = 1};
    for (const auto& host : scope.hosts) report_tunnel(host);
  }

  TunnelReport& report_tunnel(const std::string& host) {
    auto& tunnel = add<TunnelReport>(host);
    tunnel.stage = "enforced";
    tunnel.key = "key of " + host;
    tunnel.port = 51820;
    tunnel.generation = 1;
    return tunnel;
  }

  /// Returns the hosts that have a step of this type. A `*` marks one that the plan shows.
  template <class Type>
  std::string hosts_with() const {
    std::vector<std::string> hosts;
    const auto planned = plan();
    for (const auto& step : planned.stages | std::views::join) {
      if (step.is<Type>()) hosts.push_back(step.host + (step.is_implied ? "" : "*"));
    }
    return join(hosts, " ");
  }

  bool is_refused() const { return !plan().refusals.empty(); }
};

}  // namespace

TEST_CASE_METHOD(EncryptedShop, "a working tunnel needs no step", "[executor]") {
  CHECK(plan().stages.empty());
  report_tunnel("h1").silent = {"h3"};
  CHECK(hosts_with<Encrypt>() == "h1* h2 h3");
  scope.hosts.erase("h3");
  CHECK(plan().stages.empty());
}

TEST_CASE_METHOD(EncryptedShop, "the tunnel is verified after a change of the setup", "[executor]") {
  add<SetupReport>("h2", "", Report::Action::update);
  CHECK(hosts_with<Encrypt>() == "h1 h2 h3");
}

TEST_CASE_METHOD(EncryptedShop, "a host joins only if each running host receives its key", "[executor]") {
  report_tunnel("h2").stage = "listening";
  CHECK(hosts_with<Encrypt>() == "h1 h2* h3");
  scope.hosts.erase("h3");
  CHECK_FALSE(is_refused());  // h3 is down
  add<IdentityReport>("h3").is_new = true;
  CHECK_FALSE(is_refused());
  add<IdentityReport>("h3");
  CHECK(is_refused());
  scope.locked = {"h3"};  // as after a reinstallation
  CHECK_FALSE(is_refused());
}

TEST_CASE_METHOD(EncryptedShop, "a change of all hosts is refused while one is down", "[executor]") {
  SECTION("switching on") {
    for (const auto& host : scope.hosts) report_tunnel(host).stage = "listening";
  }
  SECTION("new keys") {
    cluster.encryption->key_generation = 2;
  }
  SECTION("an interrupted change of the keys") {
    report_tunnel("h1").generation = 0;
  }
  SECTION("another port") {
    cluster.encryption->port = 51821;
  }
  SECTION("switching off") {
    cluster.encryption.reset();
  }
  CHECK_FALSE(is_refused());
  CHECK_FALSE(plan().stages.empty());
  scope.hosts.erase("h3");
  CHECK(is_refused());
}

TEST_CASE_METHOD(EncryptedShop, "a retired host keeps its access until the end", "[executor]") {
  cluster.hosts.back().is_retired = true;
  service("web").hosts.pop_back();
  CHECK(hosts_with<RevokeKeys>() == "h1 h2");
  CHECK(plan().stages.back().front().is<RevokeKeys>());
}

TEST_CASE_METHOD(EncryptedShop, "a retired host that claims to be empty loses its key", "[executor]") {
  cluster.hosts.back().is_retired = true;
  service("web").hosts.pop_back();
  scope.hosts.erase("h3");
  scope.absent = {"h3"};
  CHECK(hosts_with<Encrypt>().empty());
  report_tunnel("h1").peers = {"h2", "h3"};
  CHECK(hosts_with<Encrypt>() == "h1* h2");
}

}  // namespace herdc::deploy
