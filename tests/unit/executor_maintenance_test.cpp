#include "compiler/support/base/text.h"
#include "tests/unit/catch.h"
#include "tests/unit/shop.h"

namespace herdc::deploy {
namespace {

using Catch::ContainsSubstring;
using Change = Maintenance::Kind;

/// Adds the ensemble `zk` on all hosts.
struct DeployedShop : Shop {
  DeployedShop() {
    cluster.services.push_back(
        {.name = "zk", .hosts = {"h1", "h2", "h3"}, .is_gated = true, .is_ensemble = true});
    for (const auto& host : cluster.hosts) {
      add<IdentityReport>(host.name).machine = host.name;
      report(host.name, "zk", Report::Action::keep);
    }
  }

  void mark_drained(const std::string& host) { add<FilesReport>(host).is_drained = true; }
  Plan maintain(const Maintenance& change) const { return plan_maintenance(scope, reports, change); }
  std::string refusals(const Maintenance& change) const {
    return join(lines_of(maintain(change).refusals), "\n");
  }
};

std::string describe(const ExcludeHosts& exclusion) {
  return join({exclusion.hosts.begin(), exclusion.hosts.end()}, ",");
}
std::string describe(const MarkHost& mark) {
  return mark.state == HostState::drained ? "drained" : "serving";
}
std::string describe(const auto&) {
  return "";
}

/// Formats the steps of one type: "h1:a,b h2:".
template <class Type>
std::string steps_of(const Plan& plan) {
  std::vector<std::string> texts;
  for (const auto& stage : plan.stages) {
    for (const auto& step : stage) {
      if (const auto* work = step.as<Type>()) texts.push_back(step.host + ":" + describe(*work));
    }
  }
  return join(texts, " ");
}

TEST_CASE("a drain is refused if it costs the only copy or a quorum") {
  DeployedShop shop;
  CHECK(shop.refusals({Change::drain, {"h2"}}) == "");
  CHECK_THAT(shop.refusals({Change::drain, {"h1"}}), ContainsSubstring("--allow-downtime db"));
  CHECK(shop.refusals({Change::drain, {"h1"}, {"db", "edge"}}) == "");
  CHECK_THAT(shop.refusals({Change::drain, {"h2", "h3"}}), ContainsSubstring("no quorum"));

  SECTION("another member is drained") {
    shop.mark_drained("h3");
  }
  SECTION("another member is unhealthy") {
    shop.report("h3", "zk", Report::Action::keep).health = "unhealthy";
  }
  SECTION("another member is unreachable") {
    shop.scope.hosts.erase("h3"), shop.reports.erase("h3");
  }
  CHECK_THAT(shop.refusals({Change::drain, {"h2"}}), ContainsSubstring("--allow-downtime zk"));
  CHECK_THAT(shop.refusals({Change::reboot, {"h2"}}), ContainsSubstring("--allow-downtime zk"));
}

TEST_CASE("a host is not taken down if the state of its services or its tasks is unknown") {
  DeployedShop shop;
  std::string reason;
  SECTION("a running service is unpinned") {
    shop.cluster.unpinned["zk"] = {"zookeeper:3"};
    CHECK(shop.refusals({Change::reboot, {"h2"}}) == "");
    shop.report_container("h2", "zk");
    reason = "cannot check zk on h2";
  }
  SECTION("the scheduler does not respond") {
    shop.cluster.launchers.push_back({.name = "nomad", .engine = "nomad", .hosts = {"h1"}});
    shop.cluster.launchers.back().workloads["api"] = {};
    shop.cluster.hosts[1].scheduler = "nomad";
    auto& line = shop.add<LauncherReport>("h1", "nomad");
    CHECK(shop.refusals({Change::reboot, {"h2"}}) == "");
    line.error = "no leader";
    reason = "nomad has not reported its tasks: no leader";
  }
  CHECK_THAT(shop.refusals({Change::reboot, {"h2"}}), ContainsSubstring(reason));
  CHECK_THAT(shop.refusals({Change::drain, {"h2"}}), ContainsSubstring(reason));
}

TEST_CASE("a reboot names the expected outages, and skips its own machine") {
  DeployedShop shop;
  const auto plan = shop.maintain({.kind = Change::reboot, .hosts = {"h1", "h2", "h3"}, .own_machine = "h2"});
  CHECK(plan.refusals.empty());
  CHECK_THAT(join(plan.outages, "\n"), ContainsSubstring("db: it runs only on h1"));
  CHECK(steps_of<Reboot>(plan) == "h1: h3:");
  CHECK(steps_of<ExcludeHosts>(plan) == "h1:h1 h1: h1:h3 h1:");
  CHECK_THAT(shop.refusals({.kind = Change::reboot, .hosts = {"h2"}, .own_machine = "h2"}),
             ContainsSubstring("herdc runs on it"));
}

TEST_CASE("a reinstallation needs a host that herdc has installed, and that has no blocker") {
  DeployedShop shop;
  CHECK_THAT(shop.refusals({Change::reinstall, {"h2"}}), ContainsSubstring("needs a `mac` and an `os`"));
  for (auto& host : shop.cluster.hosts) host.os = {"system", "new", "boot-system", 8069};
  CHECK_THAT(shop.refusals({Change::reinstall, {"h2"}}), ContainsSubstring("herdc did not install it"));

  shop.add<OsReport>("h1").notes = {"volume db has data"};
  shop.add<OsReport>("h2").image = "old";
  shop.add<OsReport>("h3").image = "new";
  CHECK(shop.refusals({Change::reinstall, {"h1", "h2"}}) == "cannot reinstall h1: volume db has data");
  CHECK_THAT(shop.refusals({.kind = Change::reinstall, .hosts = {"h2"}, .own_machine = "h2"}),
             ContainsSubstring("herdc runs on it"));

  const auto plan = shop.maintain({Change::reinstall, {"h2", "h3"}});
  CHECK(plan.refusals.empty());
  CHECK(steps_of<MarkHost>(plan) == "h2:drained h2:serving h3:drained h3:serving");
  CHECK(steps_of<Reinstall>(shop.maintain(
            {.kind = Change::reinstall, .hosts = {"h2", "h3"}, .skips_current = true})) == "h2:");
  shop.mark_drained("h3");
  CHECK_THAT(shop.refusals({.kind = Change::reinstall, .hosts = {"h3"}, .skips_current = true}),
             ContainsSubstring("herdc undrain h3"));
}

TEST_CASE("an undrain is a manual step only for a host that was drained before") {
  DeployedShop shop;
  for (auto& host : shop.cluster.hosts) host.os = {"system", "new", "boot-system", 8069};
  shop.add<OsReport>("h3");
  const auto kind = GENERATE(Change::reboot, Change::reinstall);
  CHECK(shop.maintain({kind, {"h3"}}).notes.empty());

  shop.mark_drained("h3");
  CHECK_THAT(join(lines_of(shop.maintain({kind, {"h3"}}).notes), "\n"),
             ContainsSubstring("herdc undrain h3"));
  CHECK_THAT(join(lines_of(shop.plan().notes), "\n"), ContainsSubstring("herdc undrain h3"));

  shop.scope.locked = {"h1", "h2", "h3"};  // the deployment within a reinstallation
  CHECK(shop.plan().notes.empty());
}

TEST_CASE("a drained host stays drained") {
  DeployedShop shop;
  shop.mark_drained("h3");
  CHECK(steps_of<MarkHost>(shop.maintain({Change::reboot, {"h3"}})) == "h3:drained");
  CHECK(steps_of<ExcludeHosts>(shop.plan()) == "h1:h3");
  CHECK_THAT(shop.refusals({Change::reboot, {"h2", "h3"}}), ContainsSubstring("without h2"));

  shop.add<RoutesReport>("h1", "edge").drained = {"h3"};
  shop.scope.hosts.erase("h3"), shop.reports.erase("h3");
  CHECK(steps_of<ExcludeHosts>(shop.plan()) == "");
}

TEST_CASE("the new container starts first only if no other can take the requests") {
  const auto surges = [](Shop& shop) {
    shop.restart_web();
    for (const auto& stage : shop.plan().stages) {
      if (stage.front().name() == "web") return std::get<UpdateService>(stage.front().work).surges;
    }
    return false;
  };
  Shop three(3), one(1), local(3), stateful(1);
  local.service("web").routes.front().is_local = true;
  stateful.service("web").overlap_blocker = "it writes to `/data`";
  CHECK_FALSE(surges(three));
  CHECK(surges(one));
  CHECK(surges(local));
  CHECK_FALSE(surges(stateful));
}

TEST_CASE("a new holder of a virtual IP address starts after the others know it") {
  Shop shop;
  shop.service("edge").virtual_address = "10.0.0.50";
  shop.cluster.services.push_back({.name = "edge-address", .hosts = {"h1", "h2"}});
  shop.report("h1", "edge-address", Report::Action::add);
  shop.report("h2", "edge-address", Report::Action::reload);
  auto plan = shop.plan();
  CHECK(next_round(plan.stages.back(), false).front().front()->host == "h2");
}

TEST_CASE("a new holder of a virtual IP address is refused if --limit excludes a present one") {
  Shop shop;
  shop.service("edge").virtual_address = "10.0.0.50";
  shop.cluster.services.push_back({.name = "edge-address", .hosts = {"h1", "h2"}});
  shop.report("h1", "edge-address", Report::Action::add);
  shop.report("h2", "edge-address", Report::Action::reload);
  Record record;
  record.ledger = Shop::entries_of({.name = "edge-address", .hosts = {"h2"}});
  CHECK(shop.plan(record).refusals.empty());

  shop.scope.hosts.erase("h2");
  shop.reports.erase("h2");
  CHECK_THAT(join(lines_of(shop.plan(record).refusals), "\n"),
             ContainsSubstring("h1 and h2 could both hold"));
  CHECK(shop.plan().refusals.empty());  // the first deployment

  record.ledger = Shop::entries_of(shop.service("edge-address"));  // it has only lost its container
  CHECK(shop.plan(record).refusals.empty());
}

TEST_CASE("a host that --limit excludes does not count as a replica while the service leaves its data") {
  Shop shop;
  auto& database = shop.service("db");
  database.is_replicated = true;
  database.hosts = {"h1", "h9"};
  shop.report("h1", "db", Report::Action::add).image.clear();
  shop.report_container("h3", "db").volumes = {"rows"};
  CHECK_THAT(join(lines_of(shop.plan().refusals), "\n"),
             ContainsSubstring("db would start on h1 without its data on h3"));
}

TEST_CASE("a retired host is emptied last, and not if it has the only data") {
  Shop shop;
  shop.cluster.hosts.back().is_retired = true;
  shop.service("web").hosts.pop_back();
  shop.report_container("h3", "web");
  shop.report("h1", "edge", Report::Action::reload);
  std::vector<std::string> actions;
  for (const auto& stage : shop.plan().stages) actions.push_back(stage.front().action);
  CHECK(join(actions, " ") == "update reload remove retire");

  for (const auto* host : {"h1", "h2"}) shop.add<FilesReport>(host).is_drained = true;
  CHECK_THAT(join(lines_of(shop.plan().refusals), "\n"),
             ContainsSubstring("web would run only on drained hosts"));

  shop.report_container("h3", "db").volumes = {"rows"};
  CHECK_THAT(join(lines_of(shop.plan().refusals), "\n"), ContainsSubstring("without its data on h3"));
}

}  // namespace
}  // namespace herdc::deploy
