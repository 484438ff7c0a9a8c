#include <ranges>

#include "compiler/support/base/text.h"
#include "tests/unit/catch.h"
#include "tests/unit/shop.h"
#include "tools/deploy/planner/intent.h"

namespace herdc::deploy {
namespace {

using Catch::ContainsSubstring;
using Action = Report::Action;

/// A shop whose `db` has its volume `rows` on h1, and is declared on h2. The job `fill` can restore it.
struct MovingShop : Shop {
  MovingShop() {
    cluster.services.push_back({.name = "fill", .job = model::JobMode::manual, .restores = {"rows"}});
    for (const auto* name : {"db", "fill"}) declare(name, "h2");
    report_data("h1", "db");
    record.ledger = entries_of_db("h1");
  }

  void declare(const std::string& name, const std::string& host) {
    auto& declared = service(name);
    declared.hosts = {host};
    declared.volumes = {"rows"};
    declared.mounts = {
        {host, {{.target = "/data", .volume = "rows", .storage = "/srv", .is_writable = true}}}};
    report(host, name, Action::add);
  }

  void report_data(const std::string& host, const std::string& name) {
    report_container(host, name).volumes = {"rows"};
    auto& mount = add<MountReport>(host, "rows");
    mount.service = name;
    mount.target = "/data";
    mount.storage = "/srv";
    mount.is_writable = true;
  }

  void report_state(const std::string& host, const std::string& state, const Report::Strings& peers = {}) {
    auto& line = add<VolumeReport>(host, "rows");
    line.state = state;
    line.service = "db";
    line.storage = line.peer_storage = "/srv";
    line.peers = peers;
  }

  void declare_previous(model::Relocation::Action action, const std::string& host = "h1",
                        const std::string& storage = "/srv") {
    cluster.intent.relocations = {
        {"rows", action, {model::DataLocation{host, storage}}, {model::DataLocation{"h2", "/srv"}}}};
    scope.intent = pending_intent(scope, record);
  }

  void remove_containers(const std::string& host) {
    std::erase_if(reports.at(host).lines, [](const ReportLine& line) {
      return std::holds_alternative<ContainerReport>(line) || std::holds_alternative<MountReport>(line);
    });
  }

  void lose(const std::string& host) {
    scope.hosts.erase(host);
    reports.erase(host);
  }

  std::string refusals() const { return join(lines_of(plan(record).refusals), "\n"); }

  std::string steps() const {
    REQUIRE(refusals() == "");
    const auto result = plan(record);
    std::vector<std::string> texts;
    for (const auto& step : result.stages | std::views::join) {
      texts.push_back(step.action + " " + step.name() + "@" + step.host);
    }
    return join(texts, "; ");
  }

  Record record;
};

TEST_CASE("a move precedes its clients, and removes the old container last") {
  MovingShop shop;
  CHECK_THAT(shop.refusals(), ContainsSubstring("pass `--move rows`"));

  shop.scope.moved_volumes = {"rows"};
  std::ranges::rotate(shop.cluster.services, shop.cluster.services.begin() + 1);  // `db` starts last
  shop.report("h3", "web", Action::update_in_place);
  CHECK(shop.steps() ==
        "copy db@h2; switch over db@h2; add db@h2; update in place web@h3; add fill@h2; remove db@h1");
}

TEST_CASE("the clients of a move follow it, also those that are not selected") {
  MovingShop shop;
  shop.scope.moved_volumes = {"rows"};
  shop.scope.only = {"db", "fill"};
  shop.cluster.hosts[1].address = "10.0.0.2";
  shop.service("web").links = {{.target = "db", .shares_network = true}};
  shop.service("edge").links = {{.target = "web"}};
  shop.report_container("h1", "edge");
  for (const auto* host : {"h1", "h2"}) shop.report_container(host, "web");

  std::vector<std::string> entries;
  const auto plan = shop.plan(shop.record);
  for (const auto& step : plan.stages | std::views::join) {
    if (!step.is<SwitchData>()) continue;
    for (const auto& [host, clients] : step.as<SwitchData>()->move.clients) {
      for (const auto& client : clients) {
        entries.push_back(client.name + "@" + host + " " + join(client.entries, " "));
      }
    }
  }
  CHECK(join(entries, "; ") == "web@h1 db:10.0.0.2; web@h2 db:");
}

TEST_CASE("a client does not get the new address before the move") {
  MovingShop shop;
  shop.scope.only = {"web"};
  shop.service("web").links = {{.target = "db"}};
  CHECK_THAT(shop.refusals(), ContainsSubstring("web would look for db on h2, where it does not run yet"));
  shop.report_container("h2", "db");
  CHECK(shop.refusals() == "");
}

TEST_CASE("a repair precedes the chores, but not its dependencies") {
  Shop shop(1);
  shop.cluster.services.insert(
      shop.cluster.services.begin() + 1,
      {{.name = "backup", .hosts = {"h1"}, .job = model::JobMode::once, .after = {"db"}},
       {.name = "cache", .hosts = {"h1"}}});
  shop.service("migrate").after = {"db"};
  shop.service("web").after = {"migrate"};
  for (const auto* job : {"backup", "migrate"}) shop.report("h1", job, Action::run);
  for (const auto* service : {"db", "cache"}) shop.report("h1", service, Action::restart);
  auto& web = shop.report("h1", "web", Action::restart);
  Record record;
  std::string expected = "db migrate web cache backup";
  SECTION("nothing is down") {
    expected = "db backup cache migrate web";
  }
  SECTION("the container is unhealthy") {
    web.health = "unhealthy";
  }
  SECTION("the route has no server") {
    shop.add<RoutesReport>("h1", "edge").notes = {"www"};
    expected = "db migrate web cache edge backup";
  }
  SECTION("the service has never been deployed") {
    shop.report("h1", "web", Action::add);
    expected = "db backup cache migrate web";
  }
  SECTION("its only container was on a lost host") {
    shop.report("h1", "web", Action::add);
    record.ledger = Shop::entries_of(shop.service("web"));
  }

  std::vector<std::string> names;
  const auto plan = shop.plan(record);
  for (const auto& step : plan.stages | std::views::join) {
    if (step.is<UpdateService>()) names.push_back(step.name());
  }
  CHECK(join(names, " ") == expected);
}

TEST_CASE("each refusal about a lost host offers the restore") {
  MovingShop shop;
  shop.lose("h1");
  shop.scope.absent = {"h1"};
  CHECK_THAT(shop.refusals(), ContainsSubstring(R"(previous { at = ["h1:/srv"], data = "restore" })"));
  CHECK_THAT(shop.refusals(), !ContainsSubstring("--move"));

  CHECK_THAT(offer_restore(shop.cluster, "h1"), ContainsSubstring("`--restore VOLUME`"));
  shop.declare_previous(model::Relocation::Action::move);
  CHECK_THAT(offer_restore(shop.cluster, "h1"), ContainsSubstring("`--restore rows`"));
  CHECK(offer_restore(Shop().cluster, "h1") == "");

  shop.scope.absent = {};
  shop.declare("fill", "h1");
  shop.restart_web();
  shop.reports.erase("h1");
  CHECK_THAT(shop.refusals(), ContainsSubstring("--only migrate` first\nIf h1 is lost"));
}

TEST_CASE("a move relaxes the dry run only for its own services") {
  MovingShop shop;
  shop.scope.moved_volumes = {"rows"};
  shop.report("h2", "db", Action::add).needs_image = true;
  shop.report("h2", "web", Action::replace).needs_image = true;
  const auto plan = shop.plan(shop.record);
  const auto* delivery = plan.stages.front().front().as<DeliverImages>();
  REQUIRE(delivery != nullptr);
  CHECK(delivery->services.size() == 2);
  CHECK(delivery->awaiting_data == Names{"db"});
}

TEST_CASE("a move that is ambiguous or incomplete is refused") {
  MovingShop shop;
  shop.scope.moved_volumes = {"rows"};
  SECTION("two hosts have data") {
    shop.report_data("h3", "db");
    shop.record.ledger.merge(Shop::entries_of_db("h3"));
    CHECK_THAT(shop.refusals(), ContainsSubstring("from both h1 and h3"));
  }
  SECTION("two hosts are new") {
    shop.service("db").hosts = {"h2", "h3"};
    shop.report("h3", "db", Action::add);
    CHECK_THAT(shop.refusals(), ContainsSubstring("exactly one of the selected hosts"));
  }
  SECTION("a user of the volume stays") {
    shop.declare("fill", "h1");
    CHECK_THAT(shop.refusals(), ContainsSubstring("fill on h1 would continue with the old copy"));
  }
  SECTION("the old host cannot be reached") {
    shop.lose("h1");
    CHECK_THAT(shop.refusals(), ContainsSubstring("If h1 is lost, `--restore rows`"));
  }
  SECTION("a further host with data cannot be reached") {
    shop.record.ledger.merge(Shop::entries_of_db("gone"));
    CHECK_THAT(shop.refusals(), ContainsSubstring("without its data on gone"));
  }
  SECTION("the service was stopped on request") {
    shop.report_container("h1", "db").is_kept_stopped = true;
    CHECK_THAT(shop.refusals(), ContainsSubstring("pass `--start db`"));
  }
  SECTION("the service has a gate") {
    shop.service("db").is_gated = true;
    CHECK_THAT(shop.refusals(), ContainsSubstring("cannot move"));
  }
}

TEST_CASE("the states of both copies decide how an interrupted move continues") {
  MovingShop shop;
  shop.scope.moved_volumes = {"rows"};
  SECTION("a complete copy may be outdated until the old one is marked") {
    shop.report_state("h2", "complete");
    CHECK_THAT(shop.steps(), ContainsSubstring("copy db@h2; switch over db@h2"));
  }
  SECTION("afterwards, nothing is copied, and neither can be deleted") {
    shop.report_state("h1", "old", {"h2"});
    shop.report_state("h2", "complete", {"h1"});
    CHECK(shop.steps() == "finish the move db@h2; add db@h2; add fill@h2; remove db@h1");
    shop.scope.moved_volumes = {};
    shop.scope.deleted_copies = {"rows"};
    CHECK_THAT(shop.refusals(), ContainsSubstring("is unfinished"));
  }
  SECTION("the mark of an earlier move does not commit this one") {
    shop.report_state("h3", "old", {"h2"});
    shop.report_state("h2", "complete", {"h1"});
    CHECK_THAT(shop.steps(), ContainsSubstring("copy db@h2; switch over db@h2"));
  }
  SECTION("without the new host, the old copy and its container stay") {
    shop.report_state("h1", "old", {"h2"});
    shop.lose("h2");
    shop.scope.moved_volumes = {};
    CHECK(shop.steps() == "");
    shop.scope.deleted_copies = {"rows"};
    CHECK_THAT(shop.refusals(), ContainsSubstring("may be unfinished"));
  }
  SECTION("once the new copy is open, no option is needed") {
    shop.report_state("h1", "old", {"h2"});
    shop.scope.moved_volumes = {};
    CHECK(shop.steps() == "add db@h2; add fill@h2; remove db@h1");
  }
}

TEST_CASE("a restore replaces only what is lost") {
  MovingShop shop;
  shop.lose("h1");
  shop.scope.restored_volumes = {"rows"};
  SECTION("the volume is new") {
    CHECK(shop.steps() == "restore db@h2; switch over db@h2; add db@h2; add fill@h2");
  }
  SECTION("only its old host may be down") {
    shop.scope.absent = {"h1"};
    CHECK(shop.refusals() == "");
    shop.lose("h3");
    shop.scope.absent.insert("h3");
    CHECK_THAT(shop.refusals(),
               Catch::StartsWith(
                   "h3 cannot be reached; list it in `retired`, or pass `--limit '!h3'`\nIf h3 is lost"));
  }
  SECTION("a move has completed it") {
    shop.report_state("h2", "complete", {"h1"});
    shop.scope.deleted_copies = {"rows"};
    CHECK_THAT(shop.refusals(), ContainsSubstring("may be better than the backup"));
  }
  SECTION("an interrupted deployment has restored it") {
    shop.report_state("h2", "restored", {"h1"});
    CHECK(shop.steps() == "add db@h2; add fill@h2");
  }
  SECTION("it has data") {
    shop.report_data("h2", "db");
    CHECK_THAT(shop.refusals(), ContainsSubstring("volume rows on h2 has data"));
  }
  SECTION("it was emptied, and has new files") {
    shop.report_data("h2", "db");
    shop.report("h2", "db", Action::keep).emptied = {"rows"};
    CHECK(shop.refusals() == "");
    CHECK(shop.steps() == "restore db@h2; switch over db@h2; start db@h2; add fill@h2");
  }
}

TEST_CASE("the switch runs the guard of a volume, however early that is in the start order") {
  MovingShop shop;
  shop.cluster.services.insert(shop.cluster.services.begin(),
                               {.name = "guard", .job = model::JobMode::once, .guards = {"rows"}});
  shop.declare("guard", "h2");
  shop.scope.moved_volumes = {"rows"};
  CHECK(shop.steps() == "copy db@h2; switch over db@h2; add db@h2; add fill@h2; remove db@h1");
}

TEST_CASE("the plan names the migrations that a loss of data makes pending") {
  MovingShop shop;
  shop.lose("h1");
  shop.service("migrate").hosts = {"h3"};
  shop.service("migrate").after = {"db"};
  shop.report("h3", "migrate", Action::keep).last_success = "2027-01-01 00:00:00 UTC (5 min ago)";
  const auto notes = [&] { return join(lines_of(shop.plan(shop.record).notes), "\n"); };

  SECTION("a restore") {
    shop.scope.restored_volumes = {"rows"};
    CHECK(shop.steps() == "restore db@h2; switch over db@h2; add db@h2; run migrate@h3; add fill@h2");
    SECTION("--only leaves it for later") {
      shop.scope.only = {"db", "fill"};
      shop.report_container("h3", "migrate");
      CHECK_THAT(notes(), ContainsSubstring("a later deployment runs job migrate again"));
    }
    SECTION("its host is not selected") {
      shop.lose("h3");
      CHECK_THAT(notes(), ContainsSubstring("run `herdc run migrate`"));
    }
    SECTION("it belongs to other data") {
      shop.service("migrate").after = {};
      CHECK_THAT(shop.steps(), !ContainsSubstring("migrate"));
    }
  }
  SECTION("an empty volume") {
    shop.scope.overrides.changeable_volumes = {"rows"};
    CHECK_THAT(shop.steps(), !ContainsSubstring("migrate"));
    shop.scope.overrides.empty_volumes = {{"h2", "rows"}};
    CHECK_THAT(shop.steps(), ContainsSubstring("add db@h2; run migrate@h3"));

    shop.report("h2", "db", Action::update_in_place);  // it only accepts the files that it runs with
    shop.report_data("h2", "db");
    CHECK_THAT(shop.steps(), !ContainsSubstring("migrate"));
  }
}

TEST_CASE("a declared move never leads to an empty volume") {
  constexpr auto move = model::Relocation::Action::move;
  MovingShop shop;
  CHECK_THAT(shop.refusals(), ContainsSubstring(R"(previous { at = ["h1:/srv"], data = "move" })"));
  shop.declare_previous(move);
  SECTION("the old host has the data") {
    CHECK_THAT(shop.steps(), ContainsSubstring("copy db@h2; switch over db@h2"));
  }
  SECTION("an interrupted deployment has moved it") {
    shop.report_state("h1", "old", {"h2"});
    CHECK(shop.steps() == "add db@h2; add fill@h2; remove db@h1");
  }
  SECTION("the block names another path") {
    shop.declare_previous(move, "h1", "/other");
    CHECK_THAT(shop.refusals(), ContainsSubstring("its data is not there"));
  }
  SECTION("there is neither a record nor a container") {
    shop.record = {};
    shop.remove_containers("h1");
    CHECK_THAT(shop.refusals(), ContainsSubstring("volume rows may have had data in h1:/srv"));
    shop.scope.only = {"web"};  // its record would excuse the next deployment
    CHECK_THAT(shop.refusals(), ContainsSubstring("volume rows may have had data in h1:/srv"));
    shop.scope.only = {};
    shop.reports["h1"].filled_storage = {"/srv"};
    CHECK_THAT(shop.refusals(), ContainsSubstring("no container mounts it"));
    shop.lose("h1");
    CHECK_THAT(shop.refusals(), ContainsSubstring("h1 is not selected"));
    shop.declare_previous(move, "gone");
    CHECK_THAT(shop.refusals(), ContainsSubstring("gone is not a host of the cluster"));
    shop.record.ledger =
        Shop::entries_of(shop.service("web"));  // it shows that the volume was never deployed
    CHECK(shop.steps() == "add db@h2; add fill@h2");
  }
}

TEST_CASE("a declared restore replaces only data that is lost, and only once") {
  constexpr auto restore = model::Relocation::Action::restore;
  const std::string restoring = "restore db@h2; switch over db@h2; add db@h2; add fill@h2";
  MovingShop shop;
  shop.declare_previous(restore);
  SECTION("the old host has the data") {
    shop.reports["h1"].filled_storage = {"/srv"};
    CHECK_THAT(shop.refusals(), ContainsSubstring("h1:/srv still has its data"));
    shop.declare_previous(restore, "h3");
    CHECK_THAT(shop.refusals(), ContainsSubstring("does not name its data on h1:/srv"));
  }
  SECTION("the old host does not report") {
    shop.lose("h1");
    CHECK_THAT(shop.refusals(), ContainsSubstring("do not exclude that host"));
    shop.scope.absent = {"h1"};
    CHECK(shop.steps() == restoring);

    record_relocations(shop.cluster, {.completed = {"fill"}}, shop.record);
    CHECK(ledger::entries_of(shop.record.ledger, "rows", ledger::Kind::previous).empty());
    record_relocations(shop.cluster, {.completed = {"db", "fill"}}, shop.record);
    shop.declare_previous(restore);
    CHECK_THAT(shop.refusals(), ContainsSubstring("h1 cannot be reached"));
  }
  SECTION("the hosts are blank") {
    shop.record = {};
    shop.remove_containers("h1");
    shop.declare_previous(restore, "h2");
    CHECK(shop.steps() == restoring);
    shop.reports["h2"].filled_storage = {"/srv"};
    CHECK_THAT(shop.refusals(), ContainsSubstring("h2:/srv has files that no container uses"));
  }
}

TEST_CASE("data is left behind only at the declared location") {
  MovingShop shop;
  shop.declare_previous(model::Relocation::Action::leave);
  CHECK(shop.steps() == "add db@h2; add fill@h2");
  shop.declare_previous(model::Relocation::Action::leave, "h1", "/other");
  CHECK_THAT(shop.refusals(), ContainsSubstring("without its data on h1"));
}

TEST_CASE("a lost host that returns is stopped first, and its data never moves") {
  MovingShop shop;
  shop.report_state("h2", "restored", {"h1"});
  shop.scope.moved_volumes = {"rows"};
  CHECK(shop.steps() == "stop db@h1; add db@h2; add fill@h2; remove db@h1");

  shop.declare("db", "h1");
  CHECK_THAT(shop.refusals(), ContainsSubstring("its copy of rows is outdated"));
}

TEST_CASE("a third host cannot have the only copy given up") {
  MovingShop shop;
  shop.report_state("h3", "restored", {"h1"});
  CHECK_THAT(shop.refusals(), ContainsSubstring("without its data on h1"));
  shop.scope.moved_volumes = {"rows"};
  CHECK_THAT(shop.steps(), ContainsSubstring("copy db@h2; switch over db@h2"));
}

TEST_CASE("no string of a report can end a command early") {
  const auto report = parse_report(R"({"kind":"mount","storage":"/srv\u0000touch pwned"})");
  REQUIRE(report);
  CHECK(report->find<MountReport>()->storage == "/srv?touch pwned");
}

}  // namespace
}  // namespace herdc::deploy
