#include "compiler/support/base/text.h"
#include "tests/unit/catch.h"
#include "tests/unit/shop.h"
#include "tools/deploy/planner/new_images.h"

namespace herdc::deploy {
namespace {

using Catch::ContainsSubstring;
using Action = Report::Action;

/// Formats the batches of a plan in which no step is refused: "replace web@h1; add web@h2,h3".
std::string batches_of(const Shop& shop) {
  auto plan = shop.plan();
  REQUIRE(join(lines_of(plan.refusals), "\n") == "");
  std::vector<std::string> texts;
  for (auto& stage : plan.stages) {
    while (!std::ranges::all_of(stage, &Step::is_done)) {
      for (const auto& batch : next_round(stage, false)) {
        std::vector<std::string> hosts;
        for (auto* step : batch) hosts.push_back(step->host), step->is_done = true;
        texts.push_back(batch.front()->action + " " + batch.front()->name() + "@" + join(hosts, ","));
      }
    }
  }
  return join(texts, "; ");
}

std::string refusals_of(const Shop& shop, const Record& record = {}) {
  return join(lines_of(shop.plan(record).refusals), "\n");
}

/// Adds the schedulers `old` and `new`, of which the second declares the app `api`.
void add_schedulers(Shop& shop) {
  shop.cluster.launchers = {{"old", "marathon", {"h1"}},
                            {.name = "new", .engine = "nomad", .hosts = {"h1"}, .workloads = {{"api", {}}}}};
  for (const auto* name : {"old", "new"}) shop.add<LauncherReport>("h1", name);
}

WorkloadReport& report_app(Shop& shop, const std::string& scheduler, const std::string& name, Action action) {
  auto& line = shop.add<WorkloadReport>("h1", name, action);
  line.health = "healthy";
  line.scheduler = scheduler;
  line.id = "/" + name;
  return line;
}

TEST_CASE("hosts that are up to date need no step") {
  CHECK(batches_of(Shop()) == "");
}

TEST_CASE("the monitoring follows the routes") {
  Shop shop(1);
  shop.service("db").is_monitoring = true;
  shop.restart_web();
  shop.report("h1", "db", Action::reload);
  shop.report("h1", "edge", Action::reload);
  CHECK(batches_of(shop) == "restart web@h1; reload edge@h1; reload db@h1");
}

TEST_CASE("a running proxy gets a new password for Marathon directly after Marathon") {
  Shop shop(1);
  shop.cluster.launchers = {
      {.name = "db", .engine = "marathon", .hosts = {"h1"}, .workloads = {{"api", {}}}}};
  shop.add<LauncherReport>("h1", "db");
  report_app(shop, "db", "api", Action::update);
  shop.service("db").is_marathon = true;
  shop.service("edge").marathon_login = "login";
  shop.restart_web();
  SECTION("Marathon changes too") {
    shop.report("h1", "db", Action::restart);
    shop.report("h1", "edge", Action::reload).changed_secrets = {"login"};
    CHECK(batches_of(shop) ==
          "restart db@h1; take the new password of Marathon edge@h1; restart web@h1; launch db@h1; reload "
          "edge@h1");
  }
  SECTION("an interrupted deployment has changed Marathon") {
    auto& line = shop.report("h1", "edge", Action::reload);
    line.changes = {"the password differs"};
    line.changed_secrets = {"certificate", "login"};
    CHECK(batches_of(shop) ==
          "restart web@h1; take the new password of Marathon edge@h1; launch db@h1; reload edge@h1");
  }
  SECTION("another secret changes") {
    auto& line = shop.report("h1", "edge", Action::reload);
    line.changes = {"secret login: unchanged, but login-2 has changed"};
    line.changed_secrets = {"login-2"};
    CHECK(batches_of(shop) == "restart web@h1; launch db@h1; reload edge@h1");
  }
}

TEST_CASE("a scheduler that refuses a login which it has yet to get is no reason for advice") {
  Shop shop(1);
  shop.cluster.launchers = {{.name = "db", .engine = "marathon", .hosts = {"h1"}}};
  shop.add<LauncherReport>("h1", "db").error = "denied; pass a login";
  auto& line = shop.report("h1", "db", Action::replace);
  const bool changes_login = GENERATE(false, true);
  if (changes_login) line.changed_secrets = {"login"};
  const auto plan = shop.plan();
  const auto launch =
      std::ranges::find_if(plan.stages, [](const Stage& stage) { return stage[0].is<Launch>(); });
  REQUIRE(launch != plan.stages.end());
  CHECK(launch->front().details.at(0) ==
        (changes_login ? "denied; the scheduler has yet to get its new secrets" : "denied; pass a login"));
}

TEST_CASE("the images of an updated app are new unless its launcher says that it keeps them") {
  Shop shop(1);
  add_schedulers(shop);
  shop.cluster.launchers.back().workloads.at("api").images = {{"api", "api:1", "amd64", "id", "tag"}};
  const bool keeps_images = GENERATE(false, true);
  const auto action = GENERATE(Action::update, Action::add);
  auto& line = report_app(shop, "new", "api", action);
  line.changes = {GENERATE("cpus: 1 -> 2", "the image stays, and it gets more CPUs", "runs: api:0 -> api:1")};
  line.keeps_images = keeps_images;
  CHECK(new_images_of_deployment(shop.plan(), shop.scope, shop.reports).empty() ==
        (keeps_images && action == Action::update));
}

TEST_CASE("the members of an ensemble in a crash loop are replaced one at a time") {
  Shop shop;
  shop.service("web").is_ensemble = shop.service("web").has_builtin_gate = true;
  for (const auto& host : shop.cluster.hosts) {
    auto& line = shop.report(host.name, "web", Action::restart);
    line.running = false;
    line.broken = true;
    line.health = "crash loop";
  }
  CHECK(batches_of(shop) == "restart web@h1; restart web@h2; restart web@h3");
  const auto stage = shop.plan().stages.at(0);
  CHECK(stage.at(0).as<UpdateService>()->lacks_quorum);
  CHECK_FALSE(stage.at(1).as<UpdateService>()->lacks_quorum);  // so a repair that does not work stops there
}

TEST_CASE("services follow the start order, and running proxies come last unless a route moves") {
  Shop shop(2);
  shop.scope.prune = true;
  shop.restart_web();
  shop.report("h1", "edge", Action::reload);
  shop.report("h1", "migrate", Action::run);
  shop.report("h1", "db", Action::replace).needs_image = true;
  shop.report_container("h2", "deleted");
  CHECK(batches_of(shop) ==
        "deliver @h1; remove deleted@h2; replace db@h1; run migrate@h1; restart web@h1; restart web@h2; "
        "reload edge@h1; remove old images @h1");
}

TEST_CASE("new containers start together, and an unhealthy host precedes the healthy ones") {
  Shop shop(4);
  shop.restart_web();
  shop.report("h2", "web", Action::restart).health = "unhealthy";
  for (const auto* host : {"h3", "h4"}) shop.report(host, "web", Action::add);
  CHECK(batches_of(shop) == "add web@h3,h4; restart web@h2; restart web@h1");
}

/// Formats the stages of a plan by their services: "a,b; c".
std::string stages_of(const Shop& shop) {
  std::vector<std::string> texts;
  for (const auto& stage : shop.plan().stages) {
    Names names;
    for (const auto& step : stage) names.insert(step.name());
    if (stage.front().is<UpdateService>()) texts.push_back(join({names.begin(), names.end()}, ","));
  }
  return join(texts, "; ");
}

TEST_CASE("independent services start together") {
  Shop shop(1);
  for (const auto* name : {"a", "b", "c", "d", "e"}) {
    shop.cluster.services.push_back({.name = name, .hosts = {"h1"}});
    shop.report("h1", name, Action::add);
  }
  CHECK(stages_of(shop) == "a,b,c,d; e");
  SECTION("not with a dependency, even through a service that is up to date") {
    shop.service("b").after = {"a"};
    shop.service("c").after = {"b"};
    shop.report("h1", "b", Action::keep);
    CHECK(stages_of(shop) == "a; c,d,e");
  }
  SECTION("not with a common volume") {
    shop.service("a").mounted_volumes = {"files"};
    shop.service("c").mounted_volumes = {"files", "cache"};
    CHECK(stages_of(shop) == "a,b; c,d,e");
  }
  SECTION("not with one that stops a container, is a job or adopts") {
    SECTION("stops") {
      shop.report("h1", "c", Action::replace);
    }
    SECTION("job") {
      shop.service("c").job = model::JobMode::once;
    }
    SECTION("adopts") {
      shop.service("c").adopts = true;
    }
    CHECK(stages_of(shop) == "a,b; c; d,e");
  }
}

TEST_CASE("an interrupted update is finished before another host is touched") {
  Shop shop;
  auto& files = shop.add<FilesReport>("h1");
  files.linked = {"db", "migrate", "edge", "web"};
  files.drained = {"edge/www/h3"};
  shop.report("h2", "web", Action::restart);
  shop.report("h3", "web", Action::keep).unfinished = true;
  CHECK(batches_of(shop) == "restore @h1; finish the last update web@h3; restart web@h2");
}

TEST_CASE("200 hosts are updated in batches") {
  Shop shop(200);
  shop.restart_web();
  CHECK(split(batches_of(shop), "; ").size() == 200);
  shop.service("web").batch_size = 66;
  CHECK(split(batches_of(shop), "; ").at(3) == "restart web@h199,h200");
}

TEST_CASE("agents are provisioned after a canary, and pruned after the apps have stopped") {
  Shop shop(22);
  shop.scope.prune = true;
  add_schedulers(shop);
  report_app(shop, "old", "gone", Action::remove);
  for (auto& host : shop.cluster.hosts) {
    host.is_agent = true;
    shop.add<AgentReport>(host.name, "ops", Action::provision);
  }
  shop.add<AgentReport>("h2", "ops", Action::provision).removals = {"a secret"};
  CHECK_THAT(batches_of(shop), Catch::StartsWith("provision ops@h1; provision ops@h2,h3;") &&
                                   Catch::EndsWith("remove old@h1; prune ops@h2"));
}

TEST_CASE("a service does not lose its data unless an option names the volume") {
  Shop shop;
  Record record;
  SECTION("on the same host") {
    shop.report("h1", "db", Action::replace).abandons = {"rows"};
  }
  SECTION("on another host") {
    shop.service("db").hosts = {"h2"};
    shop.report("h2", "db", Action::add);
    SECTION("the former host reports the data") {
      shop.report_container("h1", "db").volumes = {"rows"};
    }
    SECTION("only the record knows the former host") {
      record.ledger = Shop::entries_of_db("retired");
    }
  }
  shop.scope.overrides.changeable_volumes = {"other"};
  CHECK_THAT(refusals_of(shop, record), ContainsSubstring("--allow-data-change rows"));
  shop.scope.overrides.changeable_volumes = {"rows"};
  CHECK(refusals_of(shop, record) == "");
}

TEST_CASE("a missing or failed report refuses the deployment") {
  Shop shop;
  shop.reports["h2"].lines.pop_back();
  shop.report("h3", "web", Action::keep).error = "no disk";
  CHECK(refusals_of(shop) == "h2: the host did not report web\nh3: no disk");
}

TEST_CASE("an ensemble loses a member only with --prune") {
  Shop shop;
  shop.service("web").is_gated = true;
  for (const auto* host : {"h1", "h2"}) {
    shop.add<MembersReport>(host, "web", Action::update).leaving = {"h9"};
  }
  CHECK_THAT(refusals_of(shop), ContainsSubstring("--prune"));
  shop.scope.prune = true;
  CHECK(batches_of(shop) == "change the members web@h1");
}

TEST_CASE("a selection does not bypass a migration") {
  Shop shop(2);
  shop.restart_web();
  shop.report("h1", "migrate", Action::run);
  shop.scope.only = {"web"};
  CHECK_THAT(batches_of(shop), Catch::StartsWith("run migrate@h1"));
  shop.scope.hosts = {"h2"};
  CHECK_THAT(refusals_of(shop), ContainsSubstring("job migrate must succeed first"));
}

TEST_CASE("an app that moves stops only after its successor has the traffic") {
  Shop shop;
  add_schedulers(shop);
  shop.report("h1", "edge", Action::reload);
  report_app(shop, "new", "api", Action::keep);
  report_app(shop, "old", "gone", Action::remove);
  auto& former = report_app(shop, "old", "api", Action::remove);
  CHECK(batches_of(shop) == "launch new@h1; reload edge@h1; remove old@h1");
  CHECK(join(std::get<StopWorkloads>(shop.plan().stages.back().front().work).ids, " ") == "/api");
  SECTION("not in a limited deployment") {
    shop.scope.hosts = {"h1"};
    CHECK(batches_of(shop) == "reload edge@h1");
  }
  SECTION("not without its data") {
    shop.cluster.launchers.back().workloads["api"].volumes = {"files"};
    CHECK_THAT(refusals_of(shop), ContainsSubstring("--allow-data-change files"));
    former.has_data = true;
    CHECK(batches_of(shop) == "reload edge@h1");
    CHECK_THAT(join(lines_of(shop.plan().notes), "\n"), ContainsSubstring("marathon=--destroy=/api"));
  }
}

TEST_CASE("an unhealthy app is awaited, but a failed job and drift are not") {
  Shop shop;
  add_schedulers(shop);
  auto& line = report_app(shop, "new", "api", Action::keep);
  line.drift = {"instances: 5"};
  CHECK(batches_of(shop) == "");
  line.health = "failed";
  CHECK(batches_of(shop) == "launch new@h1");
  line.is_job = true;
  CHECK(batches_of(shop) == "");
}

TEST_CASE("host patterns select as in Ansible") {
  Shop shop(4);
  shop.cluster.hosts.push_back({"app1.example.org", "far-away"});
  const auto selected = [&](const std::string& patterns) {
    const auto hosts = select_hosts(shop.cluster, split(patterns, ","));
    return hosts ? join({hosts->begin(), hosts->end()}, " ") : hosts.failure().message;
  };
  CHECK(selected("!h2,ops") == "h1 h3 h4");
  CHECK(selected("all:&ops:!h1:!h4") == "h2 h3");
  CHECK(selected("ops[1:2]") == "h2 h3");
  CHECK(selected("ops[-1],ops[0]") == "h1 h4");
  CHECK(selected("~h(1|3)") == "h1 h3");
  for (const auto* pattern : {"a*", "app1", "far_away", "!h?"}) {
    CHECK(selected(pattern) == "app1.example.org");
  }
  CHECK_THAT(selected("x*"), ContainsSubstring("selects no host"));
  CHECK_THAT(selected("all:!h9"), ContainsSubstring("unknown host"));
}

}  // namespace
}  // namespace herdc::deploy
