// Runs plans on a simulated cluster, and checks after each step that no request reaches a container which
// cannot serve it, and that no two containers share a port or a volume.

#include <regex>

#include "compiler/support/base/text.h"
#include "tests/unit/catch.h"
#include "tests/unit/shop.h"
#include "tools/deploy/planner/routes/route_moves.h"
#include "tools/plan/route_table.h"

namespace herdc::deploy::simulation {
namespace {

using Catch::ContainsSubstring;
using Action = Report::Action;
using Strings = std::vector<std::string>;
using Routes = std::map<std::string, std::string>;  ///< the target of each pattern

const Strings all_hosts = {"h1", "h2"};
const Strings all_urls = {"www/", "www/media/1", "www/media/static/1", "www/mediator", "api/", "api/media/1"};

/// A service, or a proxy if it has routes.
struct Declaration {
  std::string name;
  int port;
  int version = 1;
  std::string volume = {};
  Routes routes = {};
  Strings hosts = all_hosts;
  Names after = {};

  bool is_proxy() const { return !routes.empty(); }
  bool has_same_container(const Declaration& other) const {
    return std::tie(port, version, volume) == std::tie(other.port, other.version, other.volume);
  }

  /// Returns the pattern that matches a URL, or "".
  std::string match(const std::string& url) const {
    for (const auto& text : {url, "*" + url.substr(url.find('/'))}) {
      for (auto route = routes.rbegin(); route != routes.rend(); ++route) {
        if (text.starts_with(route->first + "/")) return route->first;
      }
    }
    return "";
  }
};

using Source = std::vector<Declaration>;  ///< in start order

const Declaration* find_in(const Source& source, const std::string& name) {
  const auto found = std::ranges::find(source, name, &Declaration::name);
  return found == source.end() ? nullptr : &*found;
}

Declaration edge(Routes routes, int port = 80, const std::string& name = "edge") {
  return {.name = name, .port = port, .routes = std::move(routes)};
}

Strings table_of(const Declaration& proxy) {
  Strings lines;
  for (const auto& [pattern, target] : proxy.routes) lines.push_back(join({pattern, pattern, target}, " "));
  return lines;
}

/// Returns the servers of a backend, or "" if the proxy lacks it.
std::string servers_of(const Source& source, const std::string& proxy, const std::string& backend) {
  const auto& routes = find_in(source, proxy)->routes;
  if (!routes.contains(backend)) return "";
  const auto& target = *find_in(source, routes.at(backend));
  return join(target.hosts, ",") + ":" + std::to_string(target.port);
}

Deployment describe(const Source& source) {
  Deployment cluster;
  for (const auto& host : all_hosts) cluster.hosts.push_back({host, "ops"});
  for (const auto& one : source) {
    auto& service = cluster.services.emplace_back(Deployment::Service{.name = one.name, .hosts = one.hosts});
    service.is_proxy = one.is_proxy();
    service.after = one.after;
    service.route_table = table_of(one);
    for (const auto& proxy : source) {
      for (const auto& [pattern, target] : proxy.routes) {
        if (target == one.name) service.routes.push_back({proxy.name, proxy.name + "/" + pattern + "/"});
      }
    }
  }
  return cluster;
}

struct Change {
  std::string title;
  Source before, after;
  std::string order;  ///< the stages of the plan
};

/// The containers on all hosts.
class Cluster {
 public:
  explicit Cluster(const Change& change) : change_(&change) {
    for (const auto& one : change.before) {
      for (const auto& host : one.hosts) containers_[{one.name, host}] = {&change.before};
    }
  }

  HostReports report(const Source& source) const {
    HostReports reports;
    for (const auto& host : all_hosts) reports[host].lines = {SetupReport(), files_report(source)};
    for (const auto& one : source) {
      for (const auto& host : one.hosts) reports[host].lines.emplace_back(service_report(source, one, host));
    }
    for (const auto& [key, container] : containers_) {
      const auto& [name, host] = key;
      ContainerReport line;
      line.service = name;
      reports[host].lines.emplace_back(line);
      if (declared(key).is_proxy() && !container.is_withdrawn) {
        reports[host].lines.emplace_back(table_report(source, key));
      }
    }
    return reports;
  }

  void run(const Step& step, const Source& source) {
    const Key key{step.name(), step.host};
    if (step.is<UpdateService>()) {
      auto& container = containers_[key];
      container = {.source = &source, .former = container.source, .held = container.held};
    } else if (step.is<StopService>()) {
      containers_.at(key).is_running = false;
    } else if (step.is<RemoveService>()) {
      containers_.erase(key);
    } else if (const auto* hold = step.as<HoldRoutes>()) {
      containers_.at(key).held.insert(hold->patterns.begin(), hold->patterns.end());
    } else if (step.is<ConfirmRoutes>()) {
      containers_.at(key).held.clear();
    }
  }

  void undo(const Step& step) {
    const auto found = containers_.find({step.name(), step.host});
    if (found == containers_.end()) return;
    auto& container = found->second;
    if (const auto* update = step.as<UpdateService>(); update != nullptr && update->was_running) {
      container.source = container.former;
    } else if (update != nullptr) {
      container.is_running = false;
      container.is_withdrawn = true;
    } else if (step.is<StopService>()) {
      container.is_running = true;
    } else if (const auto* hold = step.as<HoldRoutes>(); hold != nullptr && hold->is_first) {
      container.held.clear();
    } else if (const auto* confirmation = step.as<ConfirmRoutes>()) {
      container.held.insert(confirmation->held.begin(), confirmation->held.end());
    }
  }

  /// Returns the violations of the invariants, unless this state has been checked before.
  std::string violations() const {
    if (!checked_->insert(containers_).second) return "";
    Strings found;
    for (const auto& [key, container] : containers_) {
      if (!container.is_running) continue;
      for (const auto& blocker : blockers(declared(key), key.second)) {
        found.push_back(key.first + ": " + blocker);
      }
      for (const auto& url : all_urls) {
        for (const auto& receiver : receivers(key, url)) {
          if (!can_serve(receiver, url)) found.push_back(url + " reaches " + receiver.first);
        }
      }
    }
    return join(found, "; ");
  }

  /// Returns the URLs that a running proxy holds.
  Names held_urls() const {
    Names urls;
    for (const auto& entry : containers_) {
      if (!entry.second.is_running) continue;
      std::ranges::copy_if(all_urls, std::inserter(urls, urls.end()),
                           [&](const auto& url) { return holds(entry.first, url); });
    }
    return urls;
  }

  /// Returns whether a handover has left a container stopped, or a route held.
  bool has_outage() const {
    return !held_urls().empty() || std::ranges::any_of(containers_, [](const auto& entry) {
      return !entry.second.is_running && !entry.second.is_withdrawn;
    });
  }

 private:
  using Key = std::pair<std::string, std::string>;  ///< a service and a host
  struct Container {
    const Source* source = nullptr;
    const Source* former = nullptr;
    bool is_running = true, is_withdrawn = false;
    Names held = {};

    auto operator<=>(const Container&) const = default;
  };
  using Containers = std::map<Key, Container>;

  const Declaration& declared(const Key& key) const {
    return *find_in(*containers_.at(key).source, key.first);
  }
  bool is_running(const Key& key) const {
    return containers_.contains(key) && containers_.at(key).is_running;
  }

  bool holds(const Key& proxy, const std::string& url) const {
    return std::ranges::any_of(containers_.at(proxy).held, [&](const auto& pattern) {
      static std::map<std::string, std::regex> compiled;
      return std::regex_search(url, compiled.try_emplace(pattern, pattern).first->second);
    });
  }

  /// Returns the containers that a proxy may send a request to.
  std::set<Key> receivers(const Key& proxy, const std::string& url) const {
    const auto pattern = declared(proxy).match(url);
    if (pattern.empty() || holds(proxy, url)) return {};
    const auto& target = *find_in(*containers_.at(proxy).source, declared(proxy).routes.at(pattern));
    std::set<Key> found;
    for (const auto& [key, container] : containers_) {
      if (!container.is_running || std::ranges::count(target.hosts, key.second) == 0) continue;
      // An update points the servers of a service at its new port.
      const bool is_target_running = is_running({target.name, key.second});
      const bool has_address = declared(key).port == target.port && !declared(key).is_proxy();
      if (is_target_running ? key.first == target.name : has_address) found.insert(key);
    }
    return found;
  }

  /// A container can serve what a source with its definition routes to it, and anything without a proxy.
  bool can_serve(const Key& key, const std::string& url) const {
    for (const auto* source : {&change_->before, &change_->after}) {
      const auto* version = find_in(*source, key.first);
      if (version == nullptr || !version->has_same_container(declared(key))) continue;
      const auto routes_here = [&](const Declaration& proxy) {
        return !proxy.match(url).empty() && proxy.routes.at(proxy.match(url)) == key.first;
      };
      if (std::ranges::none_of(*source, &Declaration::is_proxy) ||
          std::ranges::any_of(*source, routes_here)) {
        return true;
      }
    }
    return false;
  }

  Strings blockers(const Declaration& taker, const std::string& host) const {
    Strings found;
    for (const auto& [key, container] : containers_) {
      if (!container.is_running || key.second != host || key.first == taker.name) continue;
      if (declared(key).port == taker.port) found.push_back(key.first + " port");
      if (!taker.volume.empty() && declared(key).volume == taker.volume) {
        found.push_back(key.first + " volume");
      }
    }
    return found;
  }

  static FilesReport files_report(const Source& source) {
    FilesReport line;
    for (const auto& one : source) line.linked.push_back(one.name);
    return line;
  }

  ServiceReport service_report(const Source& source, const Declaration& one, const std::string& host) const {
    const Key key{one.name, host};
    ServiceReport line;
    line.resource = one.name;
    line.running = is_running(key);
    line.health = line.running ? "healthy" : "absent";
    line.blockers = blockers(one, host);
    if (!line.running) {
      line.action = Action::add;
    } else if (!one.has_same_container(declared(key))) {
      line.action = Action::replace;
    } else if (one.is_proxy() &&
               (one.routes != declared(key).routes || !table_report(source, key).changes.empty())) {
      line.action = Action::reload;
    }
    return line;
  }

  RouteTableReport table_report(const Source& source, const Key& key) const {
    const auto& container = containers_.at(key);
    RouteTableReport line;
    line.resource = key.first;
    line.routes = table_of(declared(key));
    line.held.assign(container.held.begin(), container.held.end());
    if (const auto* next = find_in(source, key.first)) {
      for (const auto& [backend, target] : next->routes) {
        if (servers_of(source, key.first, backend) != servers_of(*container.source, key.first, backend)) {
          line.changes.push_back(backend);
        }
      }
    }
    return line;
  }

  const Change* change_;
  Containers containers_;
  /// The states that any copy has checked. Most are reached in many ways.
  std::shared_ptr<std::set<Containers>> checked_ = std::make_shared<std::set<Containers>>();
};

/// The plan that deploys a source to a cluster, with everything that it refers to.
struct Planned {
  Planned(const Cluster& cluster, const Source& source, Names hosts = {"h1", "h2"}, Names only = {},
          bool prune = true)
      : deployment(describe(source)),
        scope{deployment, std::move(hosts), std::move(only), prune},
        plan(plan_deployment(scope, cluster.report(source))) {}

  std::vector<Step*> steps() {
    std::vector<Step*> all;
    for (auto& stage : plan.stages) {
      for (auto& step : stage) all.push_back(&step);
    }
    return all;
  }

  /// Formats the stages as "add media; reload edge", with the host of a stage that has only one.
  std::string order() const {
    Strings texts;
    for (const auto& stage : plan.stages) {
      const auto& step = stage.front();
      const auto host = stage.size() == 1 ? "@" + step.host : "";
      if (!step.name().empty()) texts.push_back(split(step.action, " ").front() + " " + step.name() + host);
    }
    return join(texts, "; ");
  }

  std::string refusals() const { return join(lines_of(plan.refusals), "\n"); }

  const Deployment deployment;
  const Scope scope;
  Plan plan;
};

/// Returns the cluster after the undoing of a failed deployment.
Cluster undo_checked(Cluster cluster, Planned& planned, const Names& broken = {}) {
  for (const auto& batch : steps_to_undo(planned.plan, broken)) {
    for (const auto* step : batch) {
      cluster.undo(*step);
      if (const auto found = cluster.violations(); !found.empty()) {
        FAIL(found << " after undoing " << step->action);
      }
    }
  }
  return cluster;
}

/// Deploys `source`, and calls `between` before each step.
void deploy_checked(Cluster cluster, const Source& source,
                    const std::function<void(const Cluster&, Planned&)>& between) {
  Planned planned(cluster, source);
  CAPTURE(planned.order());
  REQUIRE(planned.refusals() == "");
  for (auto* step : planned.steps()) {
    INFO("at " << step->action << " " << step->name() << "@" << step->host);
    between(cluster, planned);
    cluster.run(*step, source);
    step->is_done = true;
    REQUIRE(cluster.violations() == "");
  }
  CHECK_FALSE(cluster.has_outage());
  CHECK(Planned(cluster, source).order() == "");
}

const Declaration web{"web", 8000}, web2{"web", 8000, 2}, api{"api", 8001}, api2{"api", 8001, 2};
const Declaration web_with_volume{"web", 8000, 1, "uploads"}, media_with_volume{"media", 8002, 1, "uploads"};
const Declaration media{"media", 8002};
const Declaration only_web = edge({{"www", "web"}});
const Declaration split_off = edge({{"www", "web"}, {"www/media", "media"}});

const std::vector<Change> changes = {
    {"no route moves", {only_web, web}, {only_web, {"web", 8009}}, "replace web; reload edge"},
    {"to a new service",
     {edge({{"www", "web"}, {"www/media", "web"}}), web},
     {split_off, web2, media},
     "add media; reload edge; confirm edge; replace web"},
    {"a path is split off",
     {only_web, web},
     {split_off, web2, media},
     "add media; reload edge; confirm edge; replace web"},
    {"from an unchanged service", {only_web, web}, {split_off, web, media}, "add media; reload edge"},
    {"from a removed service",
     {only_web, web},
     {edge({{"www", "media"}}), media},
     "add media; reload edge; confirm edge; remove web"},
    {"to an existing service",
     {edge({{"www", "web"}, {"api", "api"}}), web, api},
     {edge({{"www", "web"}, {"api", "api"}, {"www/media", "api"}}), web2, api2},
     "replace api; reload edge; confirm edge; replace web"},
    {"a host is split off from the default route",
     {edge({{"*", "web"}}), web_with_volume},
     {edge({{"*", "web"}, {"api", "media"}}), web, media_with_volume},
     "hold edge; replace web; add media; reload edge; confirm edge"},
    {"a route is deleted",
     {edge({{"www", "web"}, {"api", "web"}}), web},
     {only_web, web2},
     "reload edge; confirm edge; replace web"},
    {"a route is renamed",
     {only_web, web},
     {edge({{"api", "web"}}), web2},
     "hold edge; replace web; reload edge; confirm edge"},
    {"two routes swap",
     {edge({{"www", "web"}, {"api", "api"}}), web, api},
     {edge({{"www", "api"}, {"api", "web"}}), web2, api2},
     "hold edge; replace web; hold edge; replace api; reload edge; confirm edge"},
    {"with its volume",
     {only_web, web_with_volume, api},
     {split_off, media_with_volume, web, api2},
     "replace api; hold edge; replace web; add media; reload edge; confirm edge"},
    {"with its port, from a renamed service",
     {only_web, web},
     {edge({{"www", "site"}}), {"site", 8000}},
     "hold edge; stop web; add site; reload edge; confirm edge; remove web"},
    {"to a service that depends on the previous one",
     {only_web, web},
     {split_off, web2, {.name = "media", .port = 8002, .after = {"web"}}},
     "hold edge; replace web; add media; reload edge; confirm edge"},
    {"from a service whose other route changes",
     {only_web, web},
     {split_off, {"web", 8009}, media},
     "add media; hold edge; replace web; reload edge; confirm edge"},
    {"in two proxies",
     {only_web, edge({{"www", "web"}}, 81, "inner"), web},
     {split_off, edge(split_off.routes, 81, "inner"), web2, media},
     "add media; reload edge; confirm edge; reload inner; confirm inner; replace web"},
    {"a port to a new proxy",
     {{"web", 80}},
     {only_web, web},
     "replace web@h1; add edge@h1; confirm edge@h1; replace web@h2; add edge@h2; confirm edge@h2"},
    {"a port to a running proxy",
     {edge({{"www", "web"}}, 81), {"web", 80}},
     {only_web, web},
     "replace web@h1; replace edge@h1; confirm edge@h1; replace web@h2; replace edge@h2; confirm edge@h2"},
    {"a port and a route from a proxy to a service",
     {edge({{"www", "web"}, {"api", "api"}}), web, api},
     {edge({{"www", "web"}, {"api", "api"}, {"www/media", "api"}}, 81), web, {"api", 80}},
     "hold edge; replace edge; replace api; confirm edge"},
    {"ports along a chain",
     {{"aa", 1}, {"bb", 2}, {"cc", 3}},
     {{"aa", 2}, {"bb", 3}, {"cc", 4}},
     "replace cc@h1; replace bb@h1; replace cc@h2; replace bb@h2; replace aa"},
    {"a port from a service that leaves a host",
     {only_web, web},
     {only_web,
      {.name = "web", .port = 8000, .hosts = {"h2"}},
      {.name = "api", .port = 8000, .hosts = {"h1"}}},
     "reload edge; confirm edge; stop web@h1; add api@h1; remove web@h1"},
    {"a proxy is renamed while a route moves",
     {only_web, web},
     {edge(split_off.routes, 80, "front"), web2, media},
     "add media; hold edge; replace web; stop edge; add front; confirm front; remove edge"},
};

const Change& change_named(const std::string& title) {
  return *std::ranges::find(changes, title, &Change::title);
}

TEST_CASE("every prefix of a handover is safe, and so are its undoing, its rerun and its reversal") {
  const auto& change = changes.at(GENERATE(range(std::size_t{0}, changes.size())));
  CAPTURE(change.title);
  CHECK(Planned(Cluster(change), change.after).order() == change.order);
  const Change rollback{change.title, change.after, change.before, ""};
  for (const auto* direction : {&change, &rollback}) {
    deploy_checked(Cluster(*direction), direction->after, [&](const Cluster& cluster, Planned& planned) {
      const auto undone = undo_checked(cluster, planned);
      CHECK(undone.held_urls().empty());
      // A service that is going to be removed stays stopped once its successor has taken over.
      const auto is_open = [](const Step* step) {
        return !step->is_done && step->handover == HandoverRole::provisional;
      };
      if (std::ranges::any_of(planned.steps(), is_open)) CHECK_FALSE(undone.has_outage());
      for (const auto* source : {&direction->after, &direction->before}) {
        deploy_checked(cluster, *source,
                       [](const Cluster& later, Planned& rerun) { undo_checked(later, rerun); });
      }
    });
  }
}

TEST_CASE("only the requests that move are held") {
  const auto held_by = [](const Change& change) {
    Names urls;
    deploy_checked(Cluster(change), change.after,
                   [&](const Cluster& cluster, Planned&) { urls.merge(cluster.held_urls()); });
    return join({urls.begin(), urls.end()}, " ");
  };
  CHECK(held_by(change_named("with its volume")) == "www/media/1 www/media/static/1");
  CHECK(held_by({"a longer path and another host stay",
                 {edge({{"*", "web"}, {"api", "api"}, {"*/media/static", "api"}}), web_with_volume, api},
                 {edge({{"*", "web"}, {"api", "api"}, {"*/media/static", "api"}, {"*/media", "media"}}), web,
                  api, media_with_volume},
                 ""}) == "www/media/1");
}

TEST_CASE("a service that is rolled back after its handover gets its routes back first") {
  const auto& change = change_named("to an existing service");
  Cluster cluster(change);
  Planned planned(cluster, change.after);
  for (auto* step : planned.steps()) cluster.run(*step, change.after), step->is_done = true;
  CHECK(Planned(undo_checked(cluster, planned, {"api"}), change.before).order() == "");
}

TEST_CASE("a selection of one side of a handover is refused") {
  const auto refusals = [](const std::string& title, Names hosts, Names only = {}, bool prune = true) {
    const auto& change = change_named(title);
    return Planned(Cluster(change), change.after, std::move(hosts), std::move(only), prune).refusals();
  };
  const Names both = {"h1", "h2"};
  CHECK_THAT(refusals("a path is split off", both, {"web"}), ContainsSubstring("add edge to --only"));
  CHECK_THAT(refusals("a path is split off", both, {"edge"}), ContainsSubstring("add media to --only"));
  CHECK_THAT(refusals("a path is split off", {"h1"}), ContainsSubstring("add h2 to --limit"));
  CHECK_THAT(refusals("to an existing service", {"h1"}, {"edge", "api"}),
             ContainsSubstring("api, which is not up to date on h2"));
  CHECK_THAT(refusals("a port to a new proxy", both, {"edge"}), ContainsSubstring("add web to --only"));
  CHECK_THAT(refusals("with its port, from a renamed service", both, {}, false),
             ContainsSubstring("--prune"));
  CHECK(refusals("a path is split off", both, {"media"}) == "");
  CHECK(refusals("a path is split off", both, {"media", "edge"}) == "");
  CHECK(refusals("no route moves", {"h1"}) == "");
}

TEST_CASE("ports that pass in a cycle are refused") {
  const Change change{"swap", {{"aa", 1}, {"bb", 2}, {"cc", 3}}, {{"aa", 2}, {"bb", 3}, {"cc", 1}}, ""};
  CHECK_THAT(Planned(Cluster(change), change.after).refusals(), ContainsSubstring("a deployment of its own"));
}

TEST_CASE("an app that loses a route is launched after its proxy") {
  Shop shop(1);
  shop.cluster.launchers = {
      {.name = "nomad", .engine = "nomad", .hosts = {"h1"}, .workloads = {{"api", {}}}}};
  shop.add<LauncherReport>("h1", "nomad");
  shop.add<WorkloadReport>("h1", "api", Action::update).scheduler = "nomad";
  shop.service("edge").route_table = {"www www web"};
  shop.add<RouteTableReport>("h1", "edge").routes = {"www www api", "^.* forged web"};
  shop.report("h1", "edge", Action::reload);
  const auto plan = shop.plan();
  REQUIRE(plan.stages.size() == 3);
  CHECK(plan.stages.back().front().is<Launch>());
}

TEST_CASE("a proxy opens the address of an app before its clients are launched") {
  Shop shop(1);
  shop.cluster.launchers = {
      {.name = "nomad", .engine = "nomad", .hosts = {"h1"}, .workloads = {{"api", {}}, {"store", {}}}}};
  shop.add<LauncherReport>("h1", "nomad");
  shop.add<WorkloadReport>("h1", "api", Action::update).scheduler = "nomad";
  shop.add<WorkloadReport>("h1", "store", Action::add).scheduler = "nomad";
  shop.service("edge").route_table = {":5432 port:5432 store", "api api api", "www www web"};
  shop.service("edge").app_listeners = {{":5432", {"api"}}};
  shop.add<RouteTableReport>("h1", "edge").routes = {"www www web"};

  SECTION("only the other new routes to apps are held") {
    shop.report("h1", "edge", Action::reload);
    const auto plan = shop.plan();
    REQUIRE(plan.stages.size() == 4);
    REQUIRE(plan.stages[0].front().is<HoldRoutes>());
    CHECK(plan.stages[0].front().details == Strings{"api answers 503 until it has moved"});
    CHECK(plan.stages[1].front().is<UpdateService>());
    CHECK(plan.stages[2].front().is<Launch>());
    CHECK(plan.stages[3].front().is<ConfirmRoutes>());
  }
  SECTION("a client is refused without the proxy") {
    CHECK_THAT(join(lines_of(shop.plan().refusals), "\n"),
               ContainsSubstring("api connects to port 5432 of proxy edge"));
  }
}

TEST_CASE("all images are delivered before a handover begins") {
  Shop shop(2);
  shop.scope.prune = true;
  shop.report_container("h1", "deleted");
  shop.report("h1", "db", Action::replace).blockers = {"deleted port 5432/tcp"};
  shop.report("h2", "web", Action::replace).needs_image = true;
  const auto plan = shop.plan();
  REQUIRE(plan.stages.front().size() == 1);
  CHECK(plan.stages.front().front().is<DeliverImages>());
}

TEST_CASE("a forged route table with too many combinations of hosts and paths is not compared") {
  const Shop shop(1);
  RouteTableReport forged;
  forged.resource = "edge";
  for (int i = 0; i < 100; ++i) {
    forged.routes.push_back("h" + std::to_string(i) + ".a.test backend web");
    forged.routes.push_back("*/p" + std::to_string(i) + " backend web");
  }
  HostReports reports;
  reports["h1"].lines.emplace_back(forged);
  CHECK(compare_routes(shop.scope, reports, shop.scope.service("edge")).has_too_many_routes);
}

TEST_CASE("the pattern of a held route matches its host with any port") {
  const diff::RouteTable table({"*.a.test one", "b.a.test/x.y two", ":81 three"});
  const auto parts = divide_requests(table, table);
  const auto matches = [&](const diff::Requests& part, const std::string& sample) {
    return std::regex_search(sample, std::regex(pattern_of(part, parts)));
  };
  CHECK(matches({"*.a.test", ""}, "c.a.test:8080/x"));
  CHECK_FALSE(matches({"*.a.test", ""}, "b.a.test/"));
  CHECK_FALSE(matches({"*.a.test", ""}, "d.c.a.test/"));
  CHECK(matches({"b.a.test", "/x.y"}, "b.a.test/x.y"));
  CHECK_FALSE(matches({"b.a.test", "/x.y"}, "b.a.test/xay"));
  CHECK(matches({":81", ""}, ":81"));
  CHECK_FALSE(matches({":81", ""}, ":810"));
}

}  // namespace
}  // namespace herdc::deploy::simulation
