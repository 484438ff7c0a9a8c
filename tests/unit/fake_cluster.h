#pragma once

#include <fmt/format.h>

#include <csignal>

#include "compiler/support/base/text.h"
#include "compiler/support/platform/process.h"
#include "tools/deploy/executor/hosts.h"

namespace herdc::deploy {

/// Three hosts that follow docs/reference/host-reports.md, and that still run the previous version of
/// everything. Only one thread may use it.
///
/// `zk` is an ensemble, the job `migrate` precedes `web`, and `edge` is a proxy on two hosts. `web` leaves
/// h3. `api` has one container, so it needs a surge container. The app `shop` moves from the scheduler `old`
/// to `new`.
class FakeCluster : public remote::Transport {
 public:
  enum class Fault {
    fails,         ///< the operation exits with status 1
    cannot_run,    ///< it exits with status 2 before it has any effect
    is_not_sent,   ///< the connection breaks before the operation starts
    loses_answer,  ///< it breaks afterwards
    is_interrupted,
    is_cancelled,  ///< two signals arrive before the operation starts, as from a CI runner
  };

  static Deployment source() {
    Deployment cluster;
    for (const auto* host : {"h1", "h2", "h3"}) cluster.hosts.push_back({host, "ops"});
    cluster.services = {{.name = "zk",
                         .hosts = {"h1", "h2", "h3"},
                         .is_gated = true,
                         .is_ensemble = true,
                         .has_builtin_gate = true},
                        {.name = "migrate", .hosts = {"h1"}, .job = model::JobMode::once, .before = {"web"}},
                        {.name = "edge", .hosts = {"h1", "h2"}, .is_proxy = true},
                        {.name = "web", .hosts = {"h1", "h2"}, .routes = {{"edge", "edge/web/"}}},
                        {.name = "api", .hosts = {"h3"}, .routes = {{"edge", "edge/api/"}}}};
    cluster.launchers = {{.name = "old", .engine = "marathon", .hosts = {"h1"}},
                         {.name = "new", .engine = "nomad", .hosts = {"h2"}, .workloads = {{"shop", {}}}}};
    for (const auto* name : {"web", "api", "shop"}) cluster.backends[{"edge", name}] = {name};
    return cluster;
  }

  FakeCluster() {
    for (const auto& service : source().services) {
      for (const auto& host : service.hosts) hosts_[host].containers[service.name] = {};
    }
    hosts_["h3"].containers["web"] = {};
  }

  /// Makes the call with this index in `calls` go wrong.
  std::optional<std::pair<std::size_t, Fault>> fault;
  Words calls;   ///< "OPERATION ARGUMENT... on HOST"
  Words damage;  ///< what the users of the cluster would have noticed

  /// Returns whether a deployment would find the same in both clusters.
  bool has_state_of(const FakeCluster& other) const {
    return hosts_ == other.hosts_ && leader_ == other.leader_ && schedulers_ == other.schedulers_;
  }

  /// Lists what does not match the source.
  Words outdated() const {
    Words found;
    for (const auto& [name, host] : hosts_) {
      if (!host.has_files) found.push_back("the files on " + name);
      for (const auto& [service, container] : host.containers) {
        if (!container.is_updated) found.push_back(service + " on " + name);
      }
      for (const auto& server : host.drained) found.push_back(server + " is drained on " + name);
    }
    if (schedulers_ != Names{"new"}) found.emplace_back("the app");
    return found;
  }

  /// Lists what only exists during a deployment.
  Words leftovers() const {
    Words found;
    for (const auto& [name, host] : hosts_) {
      if (!host.lock.empty()) found.push_back(name + ": the lock");
      for (const auto& [service, container] : host.containers) {
        if (container.has_surge) {
          found.push_back(fmt::format("{}: a temporary container of {}", name, service));
        }
      }
    }
    return found;
  }

  Result<platform::ProgramResult> run(const Deployment::Host& target,
                                      const remote::Command& command) override {
    const Call call{target.name,
                    command.words.at(4),
                    command.words.at(5),
                    {command.words.begin() + 6, command.words.end()}};
    const auto has_fault = [&, index = calls.size()](Fault kind) { return fault == std::pair(index, kind); };
    const auto is_cut_off = [&] {
      return platform::InterruptCounter::count() > command.tolerated_interrupts;
    };
    calls.push_back(fmt::format("{} {} on {}", call.operation, join(call.arguments, " "), call.host));

    if (has_fault(Fault::is_cancelled)) {
      for (const int signal : {SIGTERM, SIGTERM}) std::raise(signal);
    }
    if (is_cut_off() || has_fault(Fault::is_not_sent)) return Failure{"cannot connect"};
    if (has_fault(Fault::cannot_run)) return platform::ProgramResult{2, "", ""};
    // `resume` enables the servers even if it fails, and the other operations undo their changes.
    if (has_fault(Fault::fails) && call.operation != "resume") return platform::ProgramResult{1, "", ""};
    auto reply = perform(call);
    if (has_fault(Fault::fails)) reply.status = 1;
    if (has_fault(Fault::is_interrupted)) std::raise(SIGTERM);
    if (is_cut_off() || has_fault(Fault::loses_answer)) return Failure{"the connection was lost"};
    return platform::ProgramResult{reply.status, reply.report, ""};
  }

  std::string shell_command(const Deployment::Host&, const Words&) override { return "false"; }

 private:
  struct Reply {
    int status;
    std::string report = {};
  };

  struct Call {
    std::string host, token, operation;
    Words arguments;

    bool has(const std::string& word) const { return std::ranges::count(arguments, word) > 0; }
  };

  struct Container {
    bool is_updated = false, has_surge = false;

    bool operator==(const Container&) const = default;
  };

  struct Host {
    std::string lock;  ///< the token of its holder
    bool has_files = false, has_images = false;
    std::map<std::string, Container> containers;
    Names drained, diverted;     ///< the servers of its proxy, and those of them with a surge server
    bool uses_old_tasks = true;  ///< its proxy sends requests to the scheduler `old`

    bool operator==(const Host&) const = default;
  };

  void expect(bool condition, const std::string& otherwise) {
    if (!condition) damage.push_back(otherwise + " at `" + calls.back() + "`");
  }

  Reply perform(const Call& call) {
    const auto& operation = call.operation;
    const auto& arguments = call.arguments;
    auto& host = hosts_.at(call.host);
    if (operation == "identify") return {0, R"({"kind": "host"})"};
    if (operation == "record" || operation == "log_command" || operation == "restore_routes") return {0};
    if (operation == "lock") return lock(call);
    if (operation == "renew_lock") return {0};
    if (operation == "probe") return probe(call);
    if (operation == "member") return {0, service_line(call.host, arguments.at(1))};
    if (operation == "routes") return {0, R"({"kind": "routes"})"};
    if (operation == "drain") return drain(call);
    if (operation == "resume") return resume(host);
    if (operation == "hand_over") {
      host.uses_old_tasks = !host.containers.at("edge").is_updated;
      return {0};
    }
    if (operation == "unlock") {
      if (host.lock == call.token) host.lock.clear();
      return {0};
    }

    expect(host.lock == call.token, "a change without the lock");
    expect(host.has_files || operation == "deliver", "a change without the release");
    if (operation == "deliver") {
      host.has_files = true;
    } else if (operation == "pull") {
      host.has_images = true;
    } else if (operation == "update") {
      return update(call);
    } else if (operation == "revert") {
      host.containers.at(arguments.at(1)).is_updated = false;
    } else if (operation == "remove") {
      expect_drained(arguments.at(2), call.host);
      host.containers.erase(arguments.at(2));
    } else if (operation == "launch") {
      launch(arguments.at(1));
    } else if (operation == "run" && arguments.at(1).starts_with("core/")) {
      return run_service_script(call);
    } else {
      expect(operation == "collect_images", "an unknown operation");
    }
    return {0};
  }

  // --- Locks and reports ---

  /// The holder of another lock is an earlier run, whose process has ended.
  Reply lock(const Call& call) {
    auto& holder = hosts_.at(call.host).lock;
    if (holder.empty() || holder == call.token || holder == call.arguments.at(1)) {
      holder = call.token;
      return {0};
    }
    return {status_locked, fmt::format(R"({{"kind": "lock", "token": "{}", "machine": "{}", "pid": "{}"}})",
                                       holder, platform::this_process().machine, INT32_MAX)};
  }

  std::string service_line(const std::string& host, const std::string& name) const {
    const auto& container = hosts_.at(host).containers.at(name);
    const bool is_job = name == "migrate";
    const auto* change = is_job ? "run" : name == "edge" ? "reload" : "replace";
    return fmt::format(R"({{"kind": "service", "resource": "{}", "action": "{}", "health": "healthy", )"
                       R"("running": {}, "image": "1", "needs_image": {}, "unfinished": {}, "leader": {}}})"
                       "\n",
                       name, container.is_updated ? "keep" : change, !is_job, !hosts_.at(host).has_images,
                       container.has_surge, name == "zk" && host == leader_);
  }

  std::string launcher_lines(const std::string& scheduler) const {
    const bool has_app = schedulers_.contains(scheduler);
    auto lines = fmt::format(R"({{"kind": "launcher", "resource": "{}"}})", scheduler) + "\n";
    if (scheduler == "old" && !has_app) return lines;
    const auto* action = scheduler == "old" ? "remove" : has_app ? "keep" : "add";
    return lines + fmt::format(R"({{"kind": "app", "resource": "shop", "id": "shop", "scheduler": "{}", )"
                               R"("action": "{}", "health": "healthy"}})",
                               scheduler, action);
  }

  Reply probe(const Call& call) {
    if (const auto& owner = call.arguments.at(0); !owner.empty()) {
      if (auto refusal = lock(call); refusal.status != 0) return refusal;
    }
    const auto& host = hosts_.at(call.host);
    auto lines = fmt::format(
        R"({{"kind": "setup"}})"
        "\n"
        R"({{"kind": "files", "action": "{}", "linked": ["zk", "migrate", "edge", "web", "api"], "drained": [{}]}})"
        "\n",
        host.has_files ? "keep" : "update", host.drained.empty() ? "" : R"("some")");
    for (const auto& [name, container] : host.containers) {
      lines += service_line(call.host, name);
      lines += fmt::format(R"({{"kind": "container", "resource": "{0}", "service": "{0}"}})", name) + "\n";
    }
    if (call.host != "h3") lines += launcher_lines(call.host == "h1" ? "old" : "new");
    return {0, lines};
  }

  // --- Services ---

  /// Requires that no proxy sends requests to a container that stops.
  void expect_drained(const std::string& service, const std::string& host) {
    if (service != "web" && service != "api") return;
    for (const auto* proxy : {"h1", "h2"}) {
      expect(hosts_.at(proxy).drained.contains(fmt::format("edge/{}/{}", service, host)), "lost requests");
    }
  }

  void remove_surge(const std::string& service, const std::string& host) {
    if (!std::exchange(hosts_.at(host).containers.at(service).has_surge, false)) return;
    for (const auto* proxy : {"h1", "h2"}) {
      expect(!hosts_.at(proxy).diverted.contains(fmt::format("edge/{}/{}", service, host)),
             "a route without a server");
    }
  }

  bool is_updated(const std::string& service, const std::string& host) const {
    return hosts_.at(host).containers.at(service).is_updated;
  }

  Reply update(const Call& call) {
    const auto& name = call.arguments.at(1);
    expect(hosts_.at(call.host).has_images, "a missing image");
    if (!std::exchange(hosts_.at(call.host).containers.at(name).is_updated, true)) {
      expect_drained(name, call.host);
      expect(name != "web" || is_updated("migrate", "h1"), "a missing migration");
      expect(name != "edge" || schedulers_.contains("new"), "a route without a server");
      if (name == "zk" && call.host == leader_) {
        expect(is_updated("zk", "h2") && is_updated("zk", "h3"), "a needless election");
        leader_ = "h3";
      }
    }
    if (!call.has("--keep-surge")) remove_surge(name, call.host);
    return {0, service_line(call.host, name)};
  }

  Reply run_service_script(const Call& call) {
    const auto name = replace_all(call.arguments.at(1).substr(std::size("core/") - 1), ".sh", "");
    if (call.has("--status")) return {0, service_line(call.host, name)};
    remove_surge(name, call.host);
    if (call.has("--end-surge") || is_updated(name, call.host)) return {0};
    hosts_.at(call.host).containers.at(name).has_surge = true;
    return {0, R"({"kind": "service", "endpoints": ["host:80=:61000"]})"};
  }

  // --- Proxies and schedulers ---

  Reply drain(const Call& call) {
    auto& proxy = hosts_.at(call.host);
    resume(proxy);
    for (std::size_t i = 2; i < call.arguments.size(); ++i) {
      const auto server = split(call.arguments[i], "=").front();
      if (server != call.arguments[i]) proxy.diverted.insert(server);
      const bool is_only_server = server.starts_with("edge/api/") && !proxy.diverted.contains(server);
      if (!is_only_server) proxy.drained.insert(server);
    }
    return {0};
  }

  static Reply resume(Host& proxy) {
    proxy.drained.clear();
    proxy.diverted.clear();
    return {0};
  }

  void launch(const std::string& scheduler) {
    if (scheduler == "new") {
      schedulers_.insert(scheduler);
      return;
    }
    for (const auto* proxy : {"h1", "h2"}) expect(!hosts_.at(proxy).uses_old_tasks, "lost requests");
    schedulers_.erase(scheduler);
  }

  std::map<std::string, Host> hosts_;
  std::string leader_ = "h1";
  Names schedulers_ = {"old"};  ///< those that run the app
};

}  // namespace herdc::deploy
