#include "compiler/deploy/executor/rollout.h"

#include <fmt/format.h>

#include <ranges>

#include "compiler/deploy/executor/gate.h"
#include "compiler/deploy/executor/reinstall.h"
#include "compiler/deploy/executor/routes.h"
#include "compiler/deploy/executor/traffic.h"
#include "compiler/deploy/planner/route_names.h"
#include "compiler/support/base/text.h"

namespace herdc::deploy {
namespace {

using platform::InterruptCounter;

constexpr int max_stalled_rounds = 10;
/// The waits for a host, unless --wait is longer.
constexpr int reboot_seconds = 900, reinstall_seconds = 1800;
constexpr const char* acme_seconds = "30";  ///< the wait for the first certificates of a proxy

class Executor {
 public:
  Executor(Plan& plan, const Hosts& hosts, ImageArchives& archives, const EventSink& emit, const Hooks& hooks,
           Names& abandoned)
      : plan_(plan),
        hosts_(hosts),
        scope_(hosts.scope),
        cluster_(scope_.cluster),
        archives_(archives),
        hooks_(hooks),
        progress_(plan, emit),
        traffic_(hosts, progress_, plan.is_maintenance),
        proxies_(sample_routes(hosts, plan)),
        abandoned_(abandoned) {}

  /// Repeats rounds until all steps are done. Fails if none finishes within the time limit. Returns true
  /// after a failed launch, so that the stages that do not depend on it still run; `recheck_all` then fails.
  bool run_stage(Stage& stage) {
    const std::chrono::milliseconds limit = std::chrono::seconds(hosts_.settings.wait_seconds);
    if (has_failed_launch_ && is_held_up(stage.front())) {
      note_unfinished(stage.front(), {});
      return true;
    }
    const auto count_done = [&] { return std::ranges::count_if(stage, &Step::is_done); };
    auto last_progress = Clock::now();
    for (int stalled = 0; count_done() < std::ssize(stage);) {
      // The round after the first stalled one offers further steps, so only later ones mean waiting.
      if (stalled > max_stalled_rounds || (stalled > 1 && Clock::now() - last_progress > limit)) {
        progress_.give_up(stage);
        return false;
      }
      if (stalled > 1) platform::pause(limit / max_stalled_rounds);
      const auto done_before = count_done();
      for (const auto& batch : next_round(cluster_, stage, stalled > 0)) {
        if (must_stop()) return false;
        hooks_.between_batches();
        recheck_before(batch);
        if (must_stop()) return false;
        if (const auto reason = find_gate_objection(hosts_, traffic_, stage, *batch.front());
            reason.empty()) {
          run_batch(batch);
        } else {
          progress_.postpone(*batch.front(), reason);
        }
      }
      if (must_stop()) return false;
      if (stage.front().kind == Kind::launch) return true;  // a launch is never repeated
      stalled = count_done() == done_before ? stalled + 1 : 0;
      if (stalled == 0) last_progress = Clock::now();
    }
    return true;
  }

  /// Checks that each updated container has kept running, and that the routes work.
  bool recheck_all() {
    recheck(updated_);
    if (must_stop() || has_failed_launch_) return false;
    verify_all_routes();
    return !must_stop();
  }

  /// After a failure, rolls back the replaced services that the proxies no longer reach. A route may keep
  /// working until its last host has the new version, so the check after each batch can miss them.
  void roll_back_unreachable() {
    const auto is_replaced = [](const Update& update) { return update.step->is_done && update.step->stops; };
    Names replaced;
    for (const auto& update : updated_ | std::views::filter(is_replaced)) replaced.insert(update.step->name);
    if (InterruptCounter::count() > 0) return;
    const auto unreachable = unreachable_services(hosts_, proxies_, replaced);
    for (const auto& update : updated_ | std::views::reverse) {
      if (is_replaced(update) && unreachable.contains(update.step->name) && InterruptCounter::count() == 0) {
        revert(*update.step);
      }
    }
  }

 private:
  using Clock = std::chrono::steady_clock;
  using Kind = Step::Kind;
  using Type = Event::Type;

  bool must_stop() const { return progress_.must_stop(); }

  /// Returns whether to skip the stage of `step` after a failed launch. Only the launches and the proxies
  /// that need none of the broken apps continue.
  bool is_held_up(const Step& step) const {
    const auto has_broken = [&](const Names& names) {
      return std::ranges::any_of(names, [&](const auto& name) { return broken_.contains(name); });
    };
    if (step.kind == Kind::launch) {
      return std::ranges::any_of(launcher_of(step).workloads,
                                 [&](const auto& entry) { return has_broken(entry.second.after); });
    }
    return step.kind != Kind::service || !cluster_.find_service(step.name)->is_proxy ||
           std::ranges::any_of(cluster_.backends, [&](const auto& entry) {
             return entry.first.first == step.name && has_broken(entry.second);
           });
  }

  const Deployment::Launcher& launcher_of(const Step& step) const {
    return *std::ranges::find(cluster_.launchers, step.name, &Deployment::Launcher::name);
  }

  /// Adds the apps and jobs of a failed or skipped launch to `broken_`, except those in `report`. A launcher
  /// reports only those that have succeeded.
  void note_unfinished(const Step& step, const HostReport& report) {
    if (step.kind != Kind::launch) return;
    has_failed_launch_ = true;
    const auto finished = report.workloads_on(step.name);
    for (const auto& name : scope_.workloads_of(launcher_of(step))) {
      if (std::ranges::count(finished, name, &Report::resource) == 0) broken_.insert(name);
    }
  }

  void run_batch(const Batch& batch) {
    progress_.begin(batch);
    if (batch.front()->kind == Kind::stop) traffic_.hand_over(*batch.front());
    const auto surges = start_surges(batch);
    const bool is_drained = !must_stop() && traffic_.drain(batch, surges);
    if (is_drained) {
      for_each_step(batch, [&](Step& step) {
        if (!must_stop()) run_step(step);
      });
    }
    const bool passes_route_checks = traffic_.resume(batch, is_drained);
    for_each_step(batch, [&](Step& step) {
      if (step.surges) end_surge(step);
    });
    for (auto* step : batch) {
      if (!passes_route_checks && step->is_done && step->stops && step->kind == Kind::service) revert(*step);
    }
    for (auto* step : batch) verify_proxy(*step);
    // This step ends the maintenance of a host. A route to a leader may still be waiting for an election, and
    // the next host must not be taken down before that has ended.
    if (batch.front()->kind == Kind::mark && batch.front()->arguments == Words{"serving"} && !must_stop()) {
      verify_all_routes();
    }
  }

  void for_each_step(const Batch& batch, const std::function<void(Step&)>& body) const {
    platform::for_each_concurrently(batch.size(), hosts_.settings.parallel,
                                    [&](std::size_t i) { body(*batch[i]); });
  }

  // --- Starting the new version first ---

  Traffic::Surges start_surges(const Batch& batch) {
    Traffic::Surges surges;
    for_each_step(batch, [&](const Step& step) {
      if (!step.surges) return;
      progress_.tell(Type::progress, step, "starting the new container, and waiting until it is healthy");
      const auto answer = run_service(step, concat({service_options(step), {"--surge"}}));
      const auto* line = answer.report.find(Report::Kind::service);
      if (!answer.ok()) {
        return progress_.fail(step.host, fmt::format("{}: {} failed", step.name, step.action), answer);
      }
      const std::lock_guard lock(mutex_);
      if (line != nullptr && !line->endpoints.empty()) surges[step.host] = line->endpoints;
    });
    return surges;
  }

  void end_surge(const Step& step) {
    const Command command{.words = concat({script_words(step), {"--end-surge"}}), .tolerated_interrupts = 1};
    if (const auto answer = hosts_.call(step.host, command); !answer.ok()) {
      progress_.note(
          step.host,
          fmt::format("a temporary container of {} may be left; the next deployment removes it", step.name));
    }
  }

  // --- Containers that fail after their first health check ---

  struct Update {
    Step* step;
    std::string restart_count;  ///< when it was found healthy
  };

  /// Checks the first host of the same service, which has run longest, and the hosts since the last check.
  /// Checking all of them would make a rolling update quadratic.
  void recheck_before(const Batch& batch) {
    std::vector<Update> selected;
    for (std::size_t i = 0; i < updated_.size(); ++i) {
      if (updated_[i].step->name == batch.front()->name && (selected.empty() || i >= rechecked_)) {
        selected.push_back(updated_[i]);
      }
    }
    rechecked_ = updated_.size();
    recheck(selected);
  }

  void recheck(const std::vector<Update>& updates) {
    platform::for_each_concurrently(updates.size(), hosts_.settings.parallel, [&](std::size_t i) {
      const auto& step = *updates[i].step;
      const auto answer = traffic_.call(step.host, concat({script_words(step), {"--status"}}));
      const auto* line = answer.report.find(Report::Kind::service);
      if (line == nullptr) return progress_.fail(step.host, "cannot check " + step.name + " again", answer);
      // A member of an ensemble is unhealthy during an election, and its gate waits for that.
      const bool is_unhealthy = line->health == "unhealthy" && !cluster_.find_service(step.name)->is_gated;
      if (line->running && !is_unhealthy && line->restart_count == updates[i].restart_count) return;
      progress_.has_failed = true;
      progress_.emit(
          {Type::error, step.host, "",
           fmt::format(
               "{0} {1} after its update; see `herdc logs {0}`, and deploy a fix or the previous commit",
               step.name, is_unhealthy ? "became unhealthy" : "has crashed")});
    });
  }

  // --- Proxies ---

  /// Fails the deployment unless a server of each of `backends` passes a new health check. Returns false only
  /// if a route is known to be down, and not if the check could not run.
  bool verify_routes(const ProxyRoutes& routes, const Names& backends) {
    const auto [answer, dead] = check_routes(hosts_, routes, backends);
    if (!answer.ok()) progress_.fail(routes.host, "cannot check the routes of " + routes.proxy, answer);
    if (dead.empty()) return true;
    progress_.has_failed = true;
    Words names;
    for (const auto& backend : dead) names.push_back(describe_route(backend));
    progress_.emit(
        {Type::error, routes.host, "",
         fmt::format("no server passes the health check of {} in proxy {}; compare the route's port and "
                     "`check` with its target, and see `herdc status`",
                     fmt::join(names, ", "), routes.proxy)});
    return false;
  }

  void verify_all_routes() {
    for (const auto& routes : proxies_) {
      if (routes.was_down && !scope_.includes(routes.proxy)) {
        progress_.note(routes.host,
                       "proxy " + routes.proxy + " is not running, so its routes were not checked");
      }
    }
    platform::for_each_concurrently(proxies_.size(), hosts_.settings.parallel,
                                    [&](std::size_t i) { verify_routes(proxies_[i], proxies_[i].expected); });
  }

  /// Rolls back the update of a healthy proxy that breaks a route.
  void verify_proxy(Step& step) {
    if (step.kind != Kind::service || !step.is_done || step.is_urgent || step.is_parallel || must_stop()) {
      return;
    }
    for (const auto& routes : proxies_) {
      if (routes.host == step.host && routes.proxy == step.name && !verify_routes(routes, routes.working)) {
        revert(step);
      }
    }
  }

  /// Deploys the version that the host had before `step`.
  void revert(Step& step) {
    if (plan_.is_maintenance) return;  // it has deployed no other version
    progress_.tell(Type::progress, step, "rolling back");
    const auto answer = change_version("revert", step, {});
    if (!answer.ok()) {
      return progress_.fail(step.host,
                            step.name + " was not rolled back; deploy a fix or the previous commit", answer);
    }
    traffic_.restore_routes(step);
    step.is_done = false;
    progress_.tell(Type::done, step, "rolled back");
  }

  /// Notes the problems with the certificates of a proxy. Each proxy with `tls` has a settings file.
  void check_certificates(const Step& step) {
    const auto& files = cluster_.find_service(step.name)->files;
    if (std::ranges::count(files, "haproxy/" + step.name + ".settings") == 0) return;
    progress_.tell(Type::progress, step, "waiting for its certificates");
    const auto answer = traffic_.call(step.host, {"certificates", step.name, acme_seconds});
    if (const auto* line = answer.report.find(Report::Kind::certificates)) {
      for (const auto& problem : line->notes) {
        progress_.note(step.host, fmt::format("proxy {}: {}", step.name, problem));
      }
    }
  }

  // --- Steps ---

  void run_step(Step& step) {
    progress_.begin(step);
    const auto answer = apply(step);
    if (answer.status == status_waiting && (step.kind == Kind::service || step.kind == Kind::members ||
                                            step.kind == Kind::remove || step.kind == Kind::settle)) {
      progress_.tell(Type::log, step, answer.log);
      return progress_.postpone(step, answer.reason());
    }
    Words manual_steps;
    for (const auto& line : answer.report.lines) {
      std::ranges::copy(line.notes, std::back_inserter(manual_steps));
    }
    const bool awaits_operator =
        answer.status == status_waiting && !manual_steps.empty() &&
        (step.kind == Kind::setup || step.kind == Kind::agent || step.kind == Kind::prune);
    // A server that is still down after `resume` has a step of its service.
    const bool may_fail = !answer.is_lost() && (step.kind == Kind::cleanup || step.kind == Kind::resume);
    if (!answer.ok() && !awaits_operator && !may_fail) return fail_step(step, answer);
    if (!answer.ok() && step.kind == Kind::cleanup) {
      manual_steps.push_back("cannot remove old images: " + answer.reason());
    }
    for (const auto& text : manual_steps) progress_.note(step.host, text);
    finish_step(step, answer);
  }

  void fail_step(const Step& step, const Answer& answer) {
    progress_.fail(step.host, fmt::format("{}: {} failed", event_of(Type::error, step).resource, step.action),
                   answer);
    if (answer.is_lost()) {
      const std::lock_guard lock(mutex_);
      abandoned_.insert(step.host);
    } else if (step.kind == Kind::launch) {
      // The deployment continues with the stages that do not need the failed apps. A launch is alone in its
      // stage, so this clears no other failure.
      progress_.has_failed = false;
      note_unfinished(step, answer.report);
    }
  }

  void finish_step(Step& step, const Answer& answer) {
    step.is_done = true;
    if (step.kind == Kind::service && !plan_.is_maintenance) check_certificates(step);
    if (const auto* line = answer.report.find(Report::Kind::service);
        step.kind == Kind::service && !step.is_implied && line != nullptr && line->running) {
      const std::lock_guard lock(mutex_);
      updated_.push_back({&step, line->restart_count});
    }
    progress_.tell(Type::log, step, answer.log);
    progress_.tell(Type::done, step, step.action);
  }

  /// The gate's wait is short, because the next round repeats a step that it refuses.
  Words service_options(const Step& step) const {
    auto words = concat({{"--wait=" + wait_seconds_, "--gate-wait=2"}, hosts_.service_options()});
    if (cluster_.find_service(step.name)->is_ensemble) words.emplace_back("--require-peers");
    return words;
  }

  /// Returns the operation that runs the script of a service.
  Words script_words(const Step& step) const {
    return plan_.is_maintenance ? Words{"run_deployed", hosts_.release(step.host), step.name}
                                : Words{"run", hosts_.release(step.host), "core/" + step.name + ".sh"};
  }

  Files service_secrets(const Step& step) const {
    return plan_.is_maintenance ? Files{} : hosts_.secret_files(cluster_.find_service(step.name)->secrets);
  }

  Answer run_service(const Step& step, const Words& options) const {
    return traffic_.call(step.host, concat({script_words(step), options}), service_secrets(step));
  }

  /// Runs the operation `update` or `revert`.
  Answer change_version(const std::string& operation, const Step& step, const Words& options) const {
    return traffic_.call(
        step.host,
        concat({{operation, hosts_.release(step.host), step.name}, service_options(step), options}),
        service_secrets(step));
  }

  Answer await_apps(const Step& step) const {
    const auto answer = hosts_.is_machine(step.host) ? hosts_.probe_launcher(step.host, launcher_of(step))
                                                     : hosts_.probe(step.host, "--status");
    const auto apps = answer.report.workloads_on(step.name);
    for (const auto& name : step.arguments) {
      if (const auto app = std::ranges::find(apps, name, &Report::resource);
          answer.ok() && (app == apps.end() || !(*app)->is_healthy())) {
        return {status_waiting, {}, name + " is not healthy"};
      }
    }
    return {answer.status, {}, answer.log};
  }

  /// Runs a command that takes a host down, and waits until it is back.
  Answer restart_host(const Step& step, Command command) const {
    const bool is_reinstalled = step.kind == Kind::reinstall;
    auto answer = hosts_.call(step.host, std::move(command));
    if (!answer.ok()) return answer;
    const auto deadline =
        Clock::now() + std::chrono::seconds(std::max(is_reinstalled ? reinstall_seconds : reboot_seconds,
                                                     hosts_.settings.wait_seconds));
    do {
      platform::pause(std::chrono::seconds(3));
      hooks_.between_batches();
      answer =
          traffic_.call(step.host, {"rebooted", hosts_.lock_owner, is_reinstalled ? "--reinstalled" : ""});
    } while ((answer.is_lost() || answer.status == status_waiting) && !must_stop() &&
             Clock::now() < deadline);
    return answer;
  }

  Answer apply(const Step& step) {
    const auto &host = step.host, &group = hosts_[host].group;
    const auto in_release = [&](const char* operation, const Words& arguments, Files files = {}) {
      return traffic_.call(host, concat({{operation, hosts_.release(host)}, arguments}), std::move(files));
    };
    switch (step.kind) {
      case Kind::take_over:
        return traffic_.call(host, concat({{"take_over"}, hosts_.claims(host)}));
      case Kind::files:
        return in_release("deliver", step.arguments, hosts_.release_files(host));
      case Kind::setup:
        return in_release("run", {"machines/" + group + "/prepare.sh"});
      case Kind::images:
        return deliver_images(hosts_, host, step.arguments, archives_, progress_.emit);
      case Kind::resume:
        return traffic_.call(host, {"resume", "0"});
      case Kind::service: {
        const auto options = step.surges ? Words{"--keep-surge"} : Words{};
        return plan_.is_maintenance ? run_service(step, concat({service_options(step), options}))
                                    : change_version("update", step, options);
      }
      case Kind::members:
        return in_release("run", {"core/" + step.name + "-members.sh"});
      case Kind::remove:
        return in_release("remove", {group, step.name});
      case Kind::agent:
      case Kind::prune: {
        auto words = hosts_.provision_command(host);
        if (step.kind == Kind::prune) words.emplace_back("--prune");
        return in_release("run", words, hosts_.secret_files(agent_secrets(scope_, hosts_[host])));
      }
      case Kind::launch:
      case Kind::stop: {
        const auto& launcher = launcher_of(step);
        auto answer =
            hosts_.launch(launcher, step.arguments, hosts_.secret_files(launcher_secrets(scope_, launcher)),
                          [&](std::string_view line) {
                            // Indented lines repeat the plan, or are the details of an error.
                            if (!line.starts_with(' ') && !line.ends_with(": keep")) {
                              progress_.tell(Type::progress, step, std::string(line));
                            }
                          });
        // Without a script, `launch` only prepares the other hosts to report on this scheduler. They are
        // fallbacks, so an error there does not fail the deployment.
        for (const auto& other : launcher.hosts) {
          if (answer.ok() && other != host && scope_.hosts.contains(other)) {
            hosts_.call(other, {{"launch", hosts_.release(other), step.name}});
          }
        }
        return answer;
      }
      case Kind::cleanup:
        return in_release("run", {"images/gc.sh"});
      case Kind::mark:
        return traffic_.call(host, concat({{"mark"}, step.arguments}));
      case Kind::exclude:
        return traffic_.call(
            host,
            concat({{"exclude", wait_seconds_, step.name, cluster_.find_service(step.name)->virtual_address},
                    step.arguments}));
      case Kind::schedule:
        return hosts_.run_launcher(launcher_of(step), step.arguments);
      case Kind::settle:
        return await_apps(step);
      case Kind::reboot:
        return restart_host(step, {concat({{"reboot"}, step.arguments})});
      case Kind::fetch_os:
        if (const auto exported = export_images(hosts_, host, archives_); !exported) {
          return {1, {}, exported.failure().message};
        }
        return fetch_os(hosts_, host);
      case Kind::reinstall:
        return restart_host(step, reinstall_command(hosts_, host, "reinstall"));
      case Kind::redeploy:
        if (hooks_.redeploy(host)) return {0};
        return {1, {}, "fix the error above, and run `herdc deploy`"};
      case Kind::retire:
        return in_release("run", {backend::retirement_script});
    }
    return {};
  }

  Plan& plan_;
  const Hosts& hosts_;
  const Scope& scope_;
  const Deployment& cluster_;
  ImageArchives& archives_;
  const Hooks& hooks_;
  Progress progress_;
  Traffic traffic_;
  const std::string wait_seconds_ = std::to_string(hosts_.settings.wait_seconds);
  bool has_failed_launch_ = false;
  Names broken_;                            ///< the apps and jobs that have failed or were skipped
  const std::vector<ProxyRoutes> proxies_;  ///< sampled before the first step

  std::mutex mutex_;  ///< guards the members below
  Names& abandoned_;
  std::vector<Update> updated_;  ///< in order
  std::size_t rechecked_ = 0;    ///< their number at the last check
};

}  // namespace

bool execute(Plan& plan, const Hosts& hosts, ImageArchives& archives, const EventSink& emit,
             const Hooks& hooks, Names& abandoned) {
  Executor executor(plan, hosts, archives, emit, hooks, abandoned);
  const auto run_stage = [&](Stage& stage) { return executor.run_stage(stage); };
  if (std::ranges::all_of(plan.stages, run_stage) && executor.recheck_all()) return true;
  executor.roll_back_unreachable();
  return false;
}

}  // namespace herdc::deploy
