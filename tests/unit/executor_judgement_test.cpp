#include <fmt/format.h>

#include "compiler/support/base/text.h"
#include "tests/unit/catch.h"
#include "tests/unit/shop.h"
#include "tools/deploy/planner/judgement.h"
#include "tools/deploy/planner/secret_users.h"

namespace herdc::deploy {
namespace {

struct JudgedShop : Shop {
  JudgedShop() : Shop(2) {
    cluster.dependents = {{"db", {"migrate", "web"}}, {"migrate", {"web"}}, {"web", {"edge"}}};
    before = rows();
  }

  std::vector<StatusRow> rows() const {
    std::vector<StatusRow> all;
    for (const auto& host : scope.hosts) {
      std::ranges::move(status_rows(scope, host, reports.at(host)), std::back_inserter(all));
    }
    return all;
  }

  CheckReport& fail_check(const std::string& service, const std::string& name,
                          const std::string& subject = "") {
    auto& check = add<CheckReport>("h1", service);
    check.name = name;
    check.subject = subject;
    check.failed = true;
    return check;
  }

  void set_health(const std::string& host, const std::string& service, const std::string& health) {
    report(host, service, Report::Action::keep).health = health;
  }

  /// Returns "new", "earlier" or "warning", and the service, for each problem.
  std::string verdict() const {
    std::vector<std::string> words;
    for (const auto& problem : judge(scope, before, rows()).problems) {
      const auto* kind = problem.is_warning ? "warning" : problem.is_new ? "new" : "earlier";
      words.push_back(fmt::format("{} {}", kind, problem.service));
    }
    return join(words, ", ");
  }

  std::vector<StatusRow> before;
};

TEST_CASE("a judgement tells new failures from earlier ones and from forecasts") {
  JudgedShop shop;
  CHECK(shop.verdict() == "");
  shop.fail_check("db", "archive");
  shop.before = shop.rows();
  shop.fail_check("", "space", "/docker").is_forecast = true;
  CHECK(!judge(shop.scope, shop.before, shop.rows()).may_improve());
  shop.set_health("h2", "web", "unhealthy");
  CHECK(shop.verdict() == "earlier db, warning (host), new web");
  CHECK(judge(shop.scope, shop.before, shop.rows()).may_improve());
  CHECK(judge(shop.scope, shop.rows(), shop.rows()).may_improve());
}

TEST_CASE("maintenance fails only because of new failures, and those of the named service") {
  JudgedShop shop;
  const auto judgement = [&] { return judge_maintenance(shop.scope, shop.before, shop.rows()); };
  shop.report("h1", "web", Report::Action::replace);
  CHECK(judgement().problems.empty());

  shop.fail_check("db", "archive");
  shop.before = shop.rows();
  shop.set_health("h1", "migrate", "failed");
  CHECK(judgement().problems.size() == 2);
  CHECK(judgement().has_passed());

  shop.scope.only = {"db"};
  CHECK(!judgement().has_passed());
  shop.scope.only.clear();

  shop.fail_check("db", "mount");
  CHECK(!judgement().has_passed());
  CHECK(judgement().may_improve());
}

TEST_CASE("a judgement covers the selection and its dependents") {
  JudgedShop shop;
  shop.scope.only = {"db"};
  CHECK(dependents_of(shop.scope) == Names{"edge", "migrate", "web"});
  shop.report("h1", "web", Report::Action::replace);
  CHECK(shop.verdict() == "");
  shop.report("h1", "db", Report::Action::replace);
  shop.set_health("h2", "web", "crash loop");
  shop.fail_check("edge", "server", "www/h2");
  CHECK(shop.verdict() == "new db, new edge, new web");

  shop.scope.only = {"edge"};
  CHECK(shop.verdict() == "warning edge");
}

TEST_CASE("what the user has stopped or left out fails no deployment") {
  JudgedShop shop;
  SECTION("a stopped dependent") {
    shop.scope.only = {"db"};
    shop.set_health("h2", "web", "stopped");
    shop.fail_check("edge", "server", "www/h2");
    CHECK(shop.verdict() == "warning edge");
  }
  SECTION("a dead host") {
    shop.scope.hosts = {"h1"};
    shop.service("web").peer_checks = {"replication"};
    shop.fail_check("web", "replication");
    shop.fail_check("edge", "server", "www/h2");
    shop.fail_check("", "encryption", "h2");
    CHECK(shop.verdict() == "warning web, warning (host)");
    shop.scope.hosts.insert("h2");
    CHECK(shop.verdict() == "new edge, new web, new (host)");
  }
  SECTION("a drained host, an undeclared container and a missing pin") {
    shop.add<FilesReport>("h2").is_drained = true;
    shop.report_container("h1", "former");
    shop.cluster.unpinned["edge"] = "an image";
    CHECK(shop.verdict() == "");
  }
  SECTION("a manual job") {
    shop.set_health("h1", "migrate", "failed");
    shop.service("migrate").job = model::JobMode::manual;
    CHECK(shop.verdict() == "warning migrate");
    shop.service("migrate").job = model::JobMode::scheduled;
    CHECK(shop.verdict() == "new migrate");
  }
}

TEST_CASE("a selection must have every user of a changed secret") {
  Shop shop(2);
  shop.service("db").secrets = {"password"};
  shop.service("web").secrets = {"password", "other"};
  shop.cluster.hosts.push_back({.name = "cow", .group = "cattle", .is_agent = true});
  shop.cluster.agent_secrets = {{.pool = "cattle", .app = "api", .hosts = {}, .secrets = {"password"}}};
  shop.scope.hosts.insert("cow");
  shop.add<SetupReport>("cow");
  shop.add<FilesReport>("cow");
  CHECK(copies_to_compare(shop.scope, {"password"}).empty());

  shop.scope.hosts.erase("h2");
  shop.scope.only = {"db"};
  for (const auto& [host, copies] : copies_to_compare(shop.scope, {"password"})) {
    CHECK(copies.size() == 1);
    shop.reports[host].outdated_copies = copies;
  }
  CHECK(join(lines_of(shop.plan().refusals), "\n") ==
        "the secret password has changed, but api, web would keep its old value; add api,web to --only and "
        "h2 to "
        "--limit");
}

TEST_CASE("a selection must have the apps for which a scheduler stores a changed secret") {
  Shop shop(2);
  shop.service("db").secrets = {"password"};
  shop.cluster.launchers = {{"grid", "nomad", {"h2"}}};
  shop.cluster.launchers.front().workloads = {{"api", {.secrets = {"password", "token"}}},
                                              {"shop", {.secrets = {"token"}}}};
  const auto refusals = [&] { return join(lines_of(shop.plan().refusals), "\n"); };
  const auto change_password = [&] {
    for (const auto& [host, copies] : copies_to_compare(shop.scope, {"password"})) {
      shop.reports[host].outdated_copies = copies;
    }
  };

  SECTION("everything is selected") {
    CHECK(copies_to_compare(shop.scope, {"password"}).empty());
  }
  SECTION("--only excludes the app") {
    shop.scope.only = {"db"};
    CHECK(refusals() == "");
    change_password();
    CHECK(refusals() ==
          "the secret password has changed, but api would keep its old value; add api to --only");
  }
  SECTION("--limit excludes the host of its launcher") {
    shop.service("db").hosts = {"h1"};
    shop.scope.hosts = {"h1"};
    change_password();
    CHECK(refusals() ==
          "the secret password has changed, but api would keep its old value; add h2 to --limit");
  }
  SECTION("only another app has the secret") {
    shop.scope.only = {"shop"};
    CHECK(refusals() == "");
    shop.add<WorkloadReport>("h2", "shop").changed_secrets = {"token"};
    CHECK(refusals() == "the secret token has changed, but api would keep its old value; add api to --only");
  }
}

}  // namespace
}  // namespace herdc::deploy
