#include <fmt/format.h>

#include <csignal>

#include "compiler/support/base/text.h"
#include "tests/unit/catch.h"
#include "tests/unit/shop.h"
#include "tools/deploy/executor/queries.h"
#include "tools/deploy/executor/rollout/rollout.h"
#include "tools/deploy/executor/rollout/traffic.h"

namespace herdc::deploy {
namespace {

/// Executes a rolling update of `web`, and records each call as "OPERATION@HOST".
struct FakeRollout : remote::Transport {
  using Clock = std::chrono::steady_clock;

  explicit FakeRollout(int host_count) : shop(host_count) { shop.restart_web(); }

  Result<platform::ProgramResult> run(const Deployment::Host& host, const remote::Command& command) override {
    const std::lock_guard lock(mutex);
    const auto& call = calls.emplace_back(command.words.at(5) + "@" + host.name);
    if (call.starts_with("routes@") && (dead_routes || (proxy_starts && hosts_of("routes") != host.name))) {
      return platform::ProgramResult{
          0, fmt::format(R"({{"kind": "routes", "notes": [{}]}})", dead_routes ? dead_routes() : ""), ""};
    }
    if (call.starts_with("probe@") && join(command.words, " ").find("launcher:") != std::string::npos) {
      return platform::ProgramResult{
          status_of(call), R"({"kind": "app", "resource": "api", "id": "api", "scheduler": "nomad"})", ""};
    }
    has_ended_surge |= std::ranges::count(command.words, "--end-surge") > 0;
    if (call.starts_with("update@")) updated_at = Clock::now();
    const bool has_crashed = call == crashed && std::ranges::count(calls, call) >= crash_at &&
                             Clock::now() - updated_at >= crash_delay;
    std::string lines;
    for (const auto& name : call.starts_with("probe@") ? Words{"db", "edge", "web"} : Words{""}) {
      lines += fmt::format(R"({{"kind": "service", "resource": "{}", "running": true, )"
                           R"("restart_count": "{}", "uptime_seconds": "{}", "promoted": {}}})",
                           name, has_crashed ? "1" : "", uptime_seconds, promotes);
      lines += "\n";
    }
    return platform::ProgramResult{status_of(call), lines, ""};
  }

  std::string shell_command(const Deployment::Host&, const Words&) override { return "false"; }

  bool succeeds() {
    artifact::Tree tree;
    for (const auto* path : {backend::host_script, "haproxy/edge.routes"}) {
      tree.artifacts[path] = {};
    }
    const Settings settings{.wait_seconds = wait_seconds};
    auto plan = shop.plan();
    const Hosts hosts(shop.scope, tree, settings, *this);
    ImageArchives archives("", hosts);
    return execute(plan, hosts, archives, [](const Event&) {}, hooks).has_succeeded;
  }

  std::string hosts_of(const std::string& operation) const {
    auto only = calls;
    std::erase_if(only, [&](const auto& call) { return !call.starts_with(operation + "@"); });
    return replace_all(join(only, " "), operation + "@", "");
  }
  std::string updates() const { return hosts_of("update"); }

  Shop shop;
  std::function<int(const std::string& call)> status_of = [](const auto&) { return 0; };
  std::function<std::string()> dead_routes;  ///< returns JSON strings; if unset, the proxy is down at first
  bool proxy_starts = true;
  std::string crashed;                  ///< the call that reports a restart,
  int crash_at = 1;                     ///< from this repetition on,
  std::chrono::seconds crash_delay{0};  ///< but only this long after the last update
  Clock::time_point updated_at;
  int uptime_seconds = 0;  ///< as the hosts report them
  bool promotes = false, has_ended_surge = false;
  Hooks hooks;
  int wait_seconds = 0;
  std::mutex mutex;
  Words calls;
};

TEST_CASE("the number of calls of a rolling update is linear in hosts") {
  FakeRollout rollout(200);
  const std::size_t batch_size = GENERATE(1, 50);
  rollout.shop.service("web").batch_size = batch_size;
  CHECK(rollout.succeeds());
  const std::size_t updates = 200, rechecks = 3 * 200, proxy_calls = 2 * 200 / batch_size;
  CHECK(rollout.calls.size() <= updates + rechecks + proxy_calls);
}

TEST_CASE("the number of calls is linear in hosts if each has a proxy for a private port") {
  const std::size_t host_count = GENERATE(3, 30);
  FakeRollout rollout(static_cast<int>(host_count));
  auto& shop = rollout.shop;
  shop.service("edge").hosts = shop.service("web").hosts;
  shop.service("web").routes.front().is_local = true;
  for (const auto& host : shop.cluster.hosts) {
    shop.add<FilesReport>(host.name).linked = {"db", "migrate", "edge", "web"};
    shop.report(host.name, "edge", Report::Action::keep);
  }
  rollout.dead_routes = [] { return ""; };
  CHECK(rollout.succeeds());
  CHECK(rollout.hosts_of("drain") == rollout.updates());
  CHECK(rollout.hosts_of("resume") == rollout.updates());
  const std::size_t route_checks = 2, surge_calls = 2, update_calls = 3, rechecks = 3;
  CHECK(rollout.calls.size() <= host_count * (route_checks + surge_calls + update_calls + rechecks));
}

/// Returns the number of calls of a rolling update of a published port, with proxies on the first hosts.
std::size_t count_calls_with_proxies(int host_count, int proxy_count) {
  FakeRollout rollout(host_count);
  auto& shop = rollout.shop;
  const auto& hosts = shop.service("web").hosts;
  shop.service("edge").hosts = {hosts.begin(), hosts.begin() + proxy_count};
  for (const auto& host : shop.cluster.hosts) {
    shop.add<FilesReport>(host.name).linked = {"db", "migrate", "edge", "web"};
  }
  for (const auto& host : shop.service("edge").hosts) shop.report(host, "edge", Report::Action::keep);
  rollout.dead_routes = [] { return ""; };
  CHECK(rollout.succeeds());
  return rollout.calls.size();
}

// cli/init checks that the starter has this layout.
TEST_CASE("the number of calls is linear in hosts if three of them have a proxy for a published port") {
  CHECK(count_calls_with_proxies(30, 3) <= 3 * count_calls_with_proxies(10, 3) + 10);
  CHECK(count_calls_with_proxies(30, 30) > 5 * count_calls_with_proxies(10, 10));
}

TEST_CASE("a surge container is removed unless the update has promoted it") {
  FakeRollout rollout(1);
  rollout.promotes = GENERATE(true, false);
  CHECK(rollout.succeeds());
  CHECK(rollout.has_ended_surge == !rollout.promotes);
}

TEST_CASE("an outdated proxy is drained of a port that becomes private") {
  FakeRollout rollout(2);
  rollout.shop.service("web").routes.front().is_local = true;
  rollout.shop.report("h1", "edge", Report::Action::reload);
  CHECK(rollout.succeeds());
  CHECK(rollout.hosts_of("drain") == "h1 h1");
}

TEST_CASE("a host can divert the requests of another host's proxy only to itself") {
  const Deployment::Host host{.name = "h2", .group = "web", .address = "10.0.0.2"};
  const Words reported = {"host:80=10.0.0.2:32000", "host:81=127.0.0.1:2375", "local:80=172.18.0.9:80",
                          "host:82=10.0.0.2:1,host:80=10.0.0.3:5000"};
  CHECK(own_endpoints(reported, host, "h1") == Words{reported.front()});
  CHECK(own_endpoints(reported, host, "h2") == reported);
}

TEST_CASE("a deployment fails if its routes cannot be checked") {
  FakeRollout rollout(3);
  rollout.proxy_starts = false;
  CHECK_FALSE(rollout.succeeds());
}

TEST_CASE("a container that crashes after its health check ends the update") {
  FakeRollout rollout(4);
  const auto [call, repetition, updates] =
      GENERATE(table<std::string, int, std::string>({{"run@h1", 1, "h1"},
                                                     {"run@h1", 3, "h1 h2 h3"},
                                                     {"run@h2", 1, "h1 h2"},
                                                     {"run@h2", 2, "h1 h2 h3 h4"},
                                                     {"run@h4", 1, "h1 h2 h3 h4"}}));
  rollout.crashed = call;
  rollout.crash_at = repetition;
  CHECK_FALSE(rollout.succeeds());
  CHECK(rollout.updates() == updates);
}

TEST_CASE("the final check waits for a crash of the newest container, even for longer than --wait") {
  FakeRollout rollout(1);
  rollout.shop.service("web").watch_seconds = 1;
  rollout.uptime_seconds = GENERATE(0, -1'000'000);
  rollout.crashed = "run@h1";
  rollout.crash_delay = std::chrono::seconds(1);
  CHECK_FALSE(rollout.succeeds());
}

TEST_CASE("the routes are announced during the watch, but only if they work") {
  FakeRollout rollout(1);
  rollout.shop.service("web").watch_seconds = 1;
  const auto backend = split(rollout.shop.service("web").routes.at(0).server_prefix, "/")[1];
  const bool works = GENERATE(true, false);
  rollout.dead_routes = [&] { return works ? "" : fmt::format("{:?}", backend); };
  bool is_announced = false;
  rollout.hooks.on_serving = [&] { is_announced = true; };
  CHECK(rollout.succeeds() == works);
  CHECK(is_announced == works);
}

TEST_CASE("the routes are announced before the monitoring is updated") {
  FakeRollout rollout(1);
  rollout.shop.service("db").is_monitoring = true;
  rollout.shop.report("h1", "db", Report::Action::reload);
  rollout.dead_routes = [] { return ""; };
  std::string updated_before;
  rollout.hooks.on_serving = [&] { updated_before = rollout.updates(); };
  CHECK(rollout.succeeds());
  CHECK(updated_before == "h1");
  CHECK(rollout.updates() == "h1 h1");
}

TEST_CASE("a postponed update does not wait for the health of its server") {
  FakeRollout rollout(3);
  rollout.wait_seconds = 10;
  rollout.status_of = [&](const std::string& call) {
    if (rollout.updates() != "h1") return 0;
    return call == "update@h1" ? 3 : call == "resume@h1" ? 1 : 0;
  };
  CHECK(rollout.succeeds());
  CHECK(rollout.updates() == "h1 h2 h3 h1");
}

TEST_CASE("the updated services of a host are checked with one call") {
  FakeRollout rollout(1);
  rollout.shop.report("h1", "edge", Report::Action::reload);
  rollout.crashed = GENERATE("", "probe@h1");
  CHECK(rollout.succeeds() == rollout.crashed.empty());
  CHECK(rollout.hosts_of("probe") == "h1");
}

TEST_CASE("a version that fails its route's check is rolled back") {
  FakeRollout rollout(3);
  rollout.status_of = [](const auto& call) { return call == "resume@h1"; };
  CHECK_FALSE(rollout.succeeds());
  CHECK(join(rollout.calls, " ") == "routes@h1 drain@h1 update@h1 resume@h1 revert@h1 restore_routes@h1");
}

TEST_CASE("a service whose route dies with the last host is rolled back on all hosts") {
  FakeRollout rollout(3);
  const auto dead =
      fmt::format("{:?}", split(rollout.shop.service("web").routes.at(0).server_prefix, "/")[1]);
  SECTION("the route worked before") {
    rollout.dead_routes = [&] { return rollout.updates() == "h1 h2 h3" ? dead : ""; };
    CHECK_FALSE(rollout.succeeds());
    CHECK(rollout.hosts_of("revert") == "h3 h2 h1");
  }
  SECTION("the previous version did not work either") {
    rollout.dead_routes = [&] { return dead; };
    CHECK_FALSE(rollout.succeeds());
    CHECK(rollout.hosts_of("revert") == "");
  }
  SECTION("another failure leaves the route working") {
    rollout.dead_routes = [] { return ""; };
    rollout.status_of = [](const auto& call) { return call == "update@h3"; };
    CHECK_FALSE(rollout.succeeds());
    CHECK(rollout.hosts_of("revert") == "");
  }
}

TEST_CASE("the leader is updated last") {
  FakeRollout rollout(3);
  rollout.shop.service("web").batch_size = GENERATE(1, 3);
  rollout.shop.report("h1", "web", Report::Action::restart).leader = true;
  CHECK(rollout.succeeds());
  CHECK(rollout.updates().ends_with(" h1"));
}

TEST_CASE("a deployment without changes fails if the route to an app has no server") {
  FakeRollout rollout(1);
  auto& shop = rollout.shop;
  shop.report("h1", "web", Report::Action::keep);
  shop.cluster.launchers = {
      {.name = "nomad", .engine = "nomad", .hosts = {"h1"}, .workloads = {{"api", {}}}}};
  shop.add<LauncherReport>("h1", "nomad");
  shop.add<RoutesReport>("h1", "edge").notes = {"api"};
  rollout.dead_routes = [] { return R"("api")"; };
  const bool has_instances = GENERATE(true, false);
  shop.cluster.backends[{"edge", "api"}] = has_instances ? Names{"api"} : Names{};
  CHECK(rollout.succeeds() == !has_instances);
}

TEST_CASE("the check of a route or a server counts only if that should be up") {
  Shop shop(2);
  shop.scope.hosts.erase("h2");
  shop.cluster.backends[{"edge", "unused"}] = {};
  const auto counts = [&](const std::string& name, const std::string& subject) {
    CheckReport check;
    check.resource = "edge";
    check.name = name;
    check.subject = subject;
    check.failed = true;
    const auto rows = status_rows(shop.scope, "h1", {{check}});
    return !std::ranges::find(rows, "edge", &StatusRow::service)->failed_checks.empty();
  };
  CHECK(counts("route", "web"));
  CHECK(counts("route", ""));
  CHECK(counts("server", "web/h1"));
  CHECK(counts("server", "web/web-2.http:local"));
  CHECK(!counts("server", "web/web.http:h2"));
  CHECK(!counts("route", "unused"));
  CHECK(!counts("server", "unused/h1"));
}

TEST_CASE("another host of a scheduler reports its apps if the first is lost") {
  FakeRollout rollout(3);
  auto& shop = rollout.shop;
  shop.cluster.launchers = {
      {.name = "nomad", .engine = "nomad", .hosts = {"h1", "h2"}, .workloads = {{"api", {}}}}};
  CHECK(rollout.succeeds());
  CHECK(rollout.hosts_of("launch") == "h1 h2");

  rollout.status_of = [](const auto& call) { return call == "probe@h1" ? 255 : 0; };
  artifact::Tree tree;
  for (const auto* path : {backend::host_script, "haproxy/edge.routes"}) {
    tree.artifacts[path] = {};
  }
  const Settings settings;
  const auto rows = query_status(Hosts(shop.scope, tree, settings, rollout));
  const auto api = std::ranges::find(rows, "api", &StatusRow::service);
  REQUIRE(api != rows.end());
  CHECK(api->host == "h2");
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

TEST_CASE("a host that fails its route's check after a refused drain is still updated") {
  FakeRollout rollout(2);
  rollout.status_of = [&](const auto& call) {
    if (std::ranges::count(rollout.calls, call) > 1) return 0;
    return call == "drain@h1" ? status_waiting : call == "resume@h1" ? 1 : 0;
  };
  CHECK(rollout.succeeds());
  CHECK(split(rollout.updates(), " ").size() == 2);
}

TEST_CASE("a failure or an interrupt returns the host to the proxy, and ends the update") {
  FakeRollout rollout(3);
  const platform::InterruptCounter interrupts;
  SECTION("the script fails") {
    rollout.status_of = [](const auto& call) { return call == "update@h1"; };
  }
  SECTION("a signal arrives") {
    rollout.status_of = [](const auto& call) { return call == "update@h1" ? std::raise(SIGTERM) : 0; };
  }
  CHECK_FALSE(rollout.succeeds());
  CHECK(join(rollout.calls, " ") == "routes@h1 drain@h1 update@h1 resume@h1");
}

}  // namespace
}  // namespace herdc::deploy
