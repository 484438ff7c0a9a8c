#include "compiler/deploy/executor/executor.h"

#include <fmt/format.h>

#include <atomic>
#include <ranges>

#include "compiler/deploy/executor/renderer.h"
#include "compiler/deploy/executor/routes.h"
#include "compiler/support/base/text.h"

namespace herdc::deploy {
namespace {

using platform::InterruptCounter;

constexpr int max_stalled_rounds = 10;
constexpr const char* acme_seconds = "30";  ///< the wait for the first certificates of a proxy

struct StepWording {
  const char* subject;   ///< null for the name of the step
  const char* heading;   ///< `{}` is the subject
  const char* activity;  ///< what a running step waits for
};
/// In the order of `Step::Kind`.
constexpr StepWording step_wordings[] = {
    {"ownership", "Take over the host", "recording the new owner"},
    {"files", "Deliver the files", "sending"},
    {"host setup", "Set up the host", "installing packages and settings"},
    {"images", "Deliver the images", "pulling"},
    {"proxies", "Restore the drained servers", "enabling the servers"},
    {nullptr, "Deploy {}", "updating, and waiting until it is healthy"},
    {nullptr, "Change the members of {}", "waiting for the ensemble"},
    {nullptr, "Remove {}", "stopping"},
    {nullptr, "Provision {}", "configuring, and waiting for the agent"},
    {"apps and jobs", "Launch the {}", "submitting, and waiting until the apps are healthy"},
    {"apps and jobs", "Remove the former {}", "stopping"},
    {nullptr, "Prune {}", "removing unused secrets"},
    {"cleanup", "Remove old images", "looking for old images"},
};
constexpr StepWording job_wording = {nullptr, "Run {}", "waiting until it has finished"};

const StepWording& wording_of(const Step& step) {
  return step.action == to_text(Report::Action::run) ? job_wording
                                                     : step_wordings[static_cast<int>(step.kind)];
}

class Executor {
 public:
  Executor(Plan& plan, const Hosts& hosts, ImageArchives& archives, const EventSink& emit, Names& abandoned)
      : plan_(plan),
        hosts_(hosts),
        scope_(hosts.scope),
        cluster_(scope_.cluster),
        archives_(archives),
        emit_(emit),
        proxies_(sample_routes(hosts, plan)),
        abandoned_(abandoned) {}

  /// Repeats rounds until all steps are done. Fails if none finishes within the time limit.
  bool run_stage(Stage& stage, const std::function<void()>& between_batches) {
    using Clock = std::chrono::steady_clock;
    const std::chrono::milliseconds limit = std::chrono::seconds(hosts_.settings.wait_seconds);
    if (has_failed_launch_ && is_held_up(stage.front())) {
      note_unfinished(stage.front(), {});
      return true;
    }
    const auto count_done = [&] { return std::ranges::count_if(stage, &Step::is_done); };
    auto last_progress = Clock::now();
    for (int stalled = 0; count_done() < std::ssize(stage);) {
      // The round after the first stalled one offers further steps, so only later ones mean waiting.
      if (stalled > max_stalled_rounds || (stalled > 1 && Clock::now() - last_progress > limit))
        return give_up(stage);
      if (stalled > 1) platform::pause(limit / max_stalled_rounds);
      const auto done_before = count_done();
      for (const auto& batch : next_round(cluster_, stage, stalled > 0)) {
        if (must_stop()) return false;
        between_batches();
        recheck_before(batch);
        if (!must_stop()) run_batch(batch);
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
    platform::for_each_concurrently(proxies_.size(), hosts_.settings.parallel,
                                    [&](std::size_t i) { verify_routes(proxies_[i], proxies_[i].expected); });
    return !must_stop();
  }

  /// After a failure, rolls back the replaced services that the proxies no longer reach. The health check of
  /// a changed route is known to fail only when all hosts have the new version.
  void roll_back_unreachable() {
    const auto is_replaced = [](const Update& update) { return update.step->is_done && update.step->stops; };
    Names replaced;
    for (const auto& update : updated_ | std::views::filter(is_replaced)) replaced.insert(update.step->name);
    if (InterruptCounter::count() > 0) return;
    const auto unreachable = unreachable_services(hosts_, proxies_, replaced);
    for (const auto& update : updated_ | std::views::reverse)
      if (is_replaced(update) && unreachable.contains(update.step->name) && InterruptCounter::count() == 0)
        revert(*update.step);
  }

 private:
  using Kind = Step::Kind;
  using Type = Event::Type;

  bool must_stop() const { return has_failed_ || InterruptCounter::count() > 0; }

  /// After a failed launch, only the launches and the proxies that need none of the broken apps go on.
  bool is_held_up(const Step& step) const {
    const auto has_broken = [&](const Names& names) {
      return std::ranges::any_of(names, [&](const auto& name) { return broken_.contains(name); });
    };
    if (step.kind == Kind::launch)
      return std::ranges::any_of(launcher_of(step).workloads,
                                 [&](const auto& entry) { return has_broken(entry.second.after); });
    return step.kind != Kind::service || !cluster_.find_service(step.name)->is_proxy ||
           std::ranges::any_of(cluster_.backends, [&](const auto& entry) {
             return entry.first.first == step.name && has_broken(entry.second);
           });
  }

  const Deployment::Launcher& launcher_of(const Step& step) const {
    return *std::ranges::find(cluster_.launchers, step.name, &Deployment::Launcher::name);
  }

  /// A launcher reports only the apps and jobs that have succeeded.
  void note_unfinished(const Step& step, const HostReport& report) {
    if (step.kind != Kind::launch) return;
    has_failed_launch_ = true;
    const auto finished = report.workloads_on(step.name);
    for (const auto& name : scope_.workloads_of(launcher_of(step)))
      if (std::ranges::count(finished, name, &Report::resource) == 0) broken_.insert(name);
  }

  void tell(Type type, const Step& step, std::string message, Words details = {}) const {
    const auto about = event_of(type, step);
    emit_({type, about.host, about.resource, std::move(message), std::move(details)});
  }

  void fail(const std::string& host, const std::string& message, const Answer& answer) {
    has_failed_ = true;
    if (!answer.is_lost() || InterruptCounter::count() == 0)
      emit_({Type::error, host, "", message, {answer.log.empty() ? answer.reason() : answer.log}});
  }

  void note(const std::string& host, const std::string& text) {
    const std::lock_guard lock(mutex_);
    plan_.notes.push_back(host + ": " + text);
  }

  void postpone(const Step& step, const std::string& reason) {
    tell(Type::waiting, step, reason);
    const std::lock_guard lock(mutex_);
    reasons_[&step] = reason;
  }

  bool give_up(const Stage& stage) {
    Words reasons;
    for (const auto& step : stage)
      if (!step.is_done) reasons.push_back(step.host + ": " + reasons_[&step]);
    emit_({Type::error, "", "",
           stage.front().name + " is still waiting; see `herdc status` and `herdc logs`:", reasons});
    return false;
  }

  void run_batch(const Batch& batch) {
    const auto& first = *batch.front();
    Words places;
    for (const auto* step : batch) places.push_back(event_of(Type::phase, *step).host);
    const auto heading =
        fmt::format(fmt::runtime(wording_of(first).heading), event_of(Type::phase, first).resource);
    emit_({Type::phase, "", "", fmt::format("{} ({})", heading, list_hosts(places))});

    if (first.kind == Kind::stop) hand_over(first);
    const bool is_drained = drain(batch);
    if (is_drained)
      platform::for_each_concurrently(batch.size(), hosts_.settings.parallel, [&](std::size_t i) {
        if (!must_stop()) run_step(*batch[i]);
      });
    resume(batch, is_drained);
    for (auto* step : batch) verify_proxy(*step);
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
    for (std::size_t i = 0; i < updated_.size(); ++i)
      if (updated_[i].step->name == batch.front()->name && (selected.empty() || i >= rechecked_))
        selected.push_back(updated_[i]);
    rechecked_ = updated_.size();
    recheck(selected);
  }

  void recheck(const std::vector<Update>& updates) {
    platform::for_each_concurrently(updates.size(), hosts_.settings.parallel, [&](std::size_t i) {
      const auto& step = *updates[i].step;
      const auto answer =
          call(step.host, {"run", hosts_.release(step.host), "core/" + step.name + ".sh", "--status"});
      const auto* line = answer.report.find(Report::Kind::service);
      if (line == nullptr) return fail(step.host, "cannot check " + step.name + " again", answer);
      // A member of an ensemble is unhealthy during an election, and its gate waits for that.
      const bool is_unhealthy = line->health == "unhealthy" && !cluster_.find_service(step.name)->is_gated;
      if (line->running && !is_unhealthy && line->restart_count == updates[i].restart_count) return;
      has_failed_ = true;
      emit_({Type::error, step.host, "",
             fmt::format(
                 "{0} {1} after its update; see `herdc logs {0}`, and deploy a fix or the previous commit",
                 step.name, is_unhealthy ? "became unhealthy" : "has crashed")});
    });
  }

  // --- Proxies ---

  /// Fails unless a server of each of `backends` passes a new health check.
  bool verify_routes(const ProxyRoutes& routes, const Names& backends) {
    const auto [answer, dead] = check_routes(hosts_, routes, backends);
    if (!answer.ok()) fail(routes.host, "cannot check the routes of " + routes.proxy, answer);
    if (dead.empty()) return true;
    has_failed_ = true;
    emit_({Type::error, routes.host, "",
           fmt::format(
               "no server passes the health check of route {} in proxy {}; compare the route's port and "
               "`check` with its target, and see `herdc status`",
               fmt::join(dead, ", "), routes.proxy)});
    return false;
  }

  /// Rolls back the update of a healthy proxy that breaks a route.
  void verify_proxy(Step& step) {
    if (step.kind != Kind::service || !step.is_done || step.is_urgent || step.is_parallel || must_stop())
      return;
    for (const auto& routes : proxies_)
      if (routes.host == step.host && routes.proxy == step.name && !verify_routes(routes, routes.working))
        revert(step);
  }

  /// Runs an operation that outlasts the first interrupt while servers are drained, so that they can be
  /// returned.
  Answer call(const std::string& host, Words words, Files files = {}) const {
    return hosts_.call(host, {.words = std::move(words),
                              .files = std::move(files),
                              .tolerated_interrupts = drained_.empty() ? 0 : 1});
  }

  /// Takes the hosts of a batch out of all proxies. Returns false if a proxy refuses.
  bool drain(const Batch& batch) {
    if (std::ranges::none_of(batch, &Step::stops)) return true;
    const auto& service = *cluster_.find_service(batch.front()->name);
    std::map<std::string, Words> servers;  // by the host of their proxy
    std::map<std::string, Names> configurations;
    for (const auto& route : service.routes)
      for (const auto& host : cluster_.find_service(route.proxy)->hosts) {
        if (lost_proxies_.contains(host)) continue;
        drained_.insert(host);
        configurations[host].insert("haproxy/" + route.proxy + ".cfg");
        for (const auto* step : batch)
          if (step->stops) servers[host].push_back(route.server_prefix + step->host);
      }
    if (drained_.empty()) return true;

    for (const auto* step : batch)
      tell(Type::progress, *step, "draining, and waiting for the requests in progress");
    auto peers = service.hosts;
    std::erase_if(peers, [&](const auto& host) { return !scope_.hosts.contains(host); });
    const auto answers = hosts_.on_each(drained_, [&](const auto& host) {
      return call(host, concat({{"drain", join(peers, ",")}, servers.at(host)}),
                  hosts_.generated(configurations.at(host)));
    });
    std::string refusal;
    for (const auto& [host, answer] : answers)
      if (answer.is_lost() && !scope_.hosts.contains(host)) {  // it is probably excluded because it is down
        note(host, "the proxy was not drained: " + answer.reason());
        lost_proxies_.insert(drained_.extract(host));
      } else if (answer.status == status_waiting) {
        refusal = answer.reason();
      } else if (!answer.ok()) {
        fail(host, "cannot drain " + service.name, answer);
      }
    if (refusal.empty()) return true;
    for (const auto* step : batch) postpone(*step, refusal);
    return false;
  }

  /// Returns the drained servers to the proxies, once they pass a new health check. If the batch has not
  /// run, they return at once: they may be failing because they still lack this very update.
  void resume(const Batch& batch, bool has_run) {
    if (drained_.empty()) return;
    for (const auto* step : batch)
      if (step->is_done) tell(Type::progress, *step, "waiting for the health checks of the proxies");
    const bool waits = has_run && !must_stop();
    const auto answers = hosts_.on_each(drained_, [&](const auto& host) {
      const auto rechecked = has_run ? call(host, {"recheck"}) : Answer{0};
      return rechecked.is_lost() ? rechecked : call(host, {"resume", waits ? wait_seconds_ : "0"});
    });
    drained_.clear();
    bool fails_check = false;
    for (const auto& [host, answer] : answers) {
      if (answer.is_lost()) note(host, "a server may still be drained; the next deployment restores it");
      if (!waits || answer.ok()) continue;
      fail(host, batch.front()->name + " receives no requests from this proxy", answer);
      fails_check |= !answer.is_lost();
    }
    for (auto* step : batch)
      if (fails_check && step->is_done && step->stops && step->kind == Kind::service) revert(*step);
  }

  /// Deploys the version that the host had before `step`.
  void revert(Step& step) {
    tell(Type::progress, step, "rolling back");
    const auto answer = call(step.host, update_words("revert", step),
                             hosts_.secret_files(cluster_.find_service(step.name)->secrets));
    if (!answer.ok())
      return fail(step.host, step.name + " was not rolled back; deploy a fix or the previous commit", answer);
    step.is_done = false;
    tell(Type::done, step, "rolled back");
  }

  /// Waits until no proxy uses the tasks that `step` stops.
  void hand_over(const Step& step) {
    tell(Type::progress, step, "waiting until the proxies no longer use them");
    const auto answers = hosts_.on_each(scope_.hosts, [&](const auto& host) {
      Words proxies;
      for (const auto& service : cluster_.services)
        if (service.is_proxy && service.runs_on(host)) proxies.push_back(service.name);
      return proxies.empty() ? Answer{0} : call(host, concat({{"hand_over", wait_seconds_}, proxies}));
    });
    for (const auto& [host, answer] : answers)
      if (!answer.ok())
        fail(host, "a proxy still depends on the previous tasks, so they keep running on " + step.name,
             answer);
  }

  void check_certificates(const Step& step) {
    if (std::ranges::count(cluster_.find_service(step.name)->files, "haproxy/" + step.name + ".settings") ==
        0)
      return;
    tell(Type::progress, step, "waiting for its certificates");
    const auto answer = call(step.host, {"certificates", step.name, acme_seconds});
    if (const auto* line = answer.report.find(Report::Kind::certificates))
      for (const auto& problem : line->notes)
        note(step.host, fmt::format("proxy {}: {}", step.name, problem));
  }

  // --- Steps ---

  void run_step(Step& step) {
    tell(Type::progress, step, wording_of(step).activity);
    const auto answer = apply(step);
    if (answer.status == status_waiting &&
        (step.kind == Kind::service || step.kind == Kind::members || step.kind == Kind::remove)) {
      tell(Type::log, step, answer.log);
      return postpone(step, answer.reason());
    }
    Words manual_steps;
    for (const auto& line : answer.report.lines)
      std::ranges::copy(line.notes, std::back_inserter(manual_steps));
    const bool awaits_operator =
        answer.status == status_waiting && !manual_steps.empty() &&
        (step.kind == Kind::setup || step.kind == Kind::agent || step.kind == Kind::prune);
    // A server that is still down after `resume` has a step of its service.
    const bool may_fail = !answer.is_lost() && (step.kind == Kind::cleanup || step.kind == Kind::resume);
    if (!answer.ok() && !awaits_operator && !may_fail) {
      fail(step.host, fmt::format("{}: {} failed", event_of(Type::error, step).resource, step.action),
           answer);
      // A launch is alone in its stage. It has already skipped what depends on its failed apps.
      if (step.kind == Kind::launch && !answer.is_lost()) {
        has_failed_ = false;
        note_unfinished(step, answer.report);
      }
      const std::lock_guard lock(mutex_);
      if (answer.is_lost()) abandoned_.insert(step.host);
      return;
    }
    if (!answer.ok() && step.kind == Kind::cleanup)
      manual_steps.push_back("cannot remove old images: " + answer.reason());
    for (const auto& text : manual_steps) note(step.host, text);
    step.is_done = true;
    if (step.kind == Kind::service) check_certificates(step);
    if (const auto* line = answer.report.find(Report::Kind::service);
        step.kind == Kind::service && line != nullptr && line->running) {
      const std::lock_guard lock(mutex_);
      updated_.push_back({&step, line->restart_count});
    }
    tell(Type::log, step, answer.log);
    tell(Type::done, step, step.action);
  }

  Words update_words(const std::string& operation, const Step& step) const {
    auto words =
        concat({{operation, hosts_.release(step.host), step.name, "--wait=" + wait_seconds_, "--gate-wait=2"},
                hosts_.service_options()});
    if (cluster_.find_service(step.name)->is_ensemble) words.emplace_back("--require-peers");
    return words;
  }

  Answer apply(const Step& step) {
    const auto &host = step.host, &group = hosts_[host].group;
    const auto in_release = [&](const char* operation, const Words& arguments, Files files = {}) {
      return call(host, concat({{operation, hosts_.release(host)}, arguments}), std::move(files));
    };
    switch (step.kind) {
      case Kind::take_over:
        return call(host, concat({{"take_over"}, hosts_.claims(host)}));
      case Kind::files:
        return in_release("deliver", step.arguments, hosts_.release_files(host));
      case Kind::setup:
        return in_release("run", {"machines/" + group + "/prepare.sh"});
      case Kind::images:
        return deliver_images(hosts_, host, step.arguments, archives_, emit_);
      case Kind::resume:
        return call(host, {"resume", "0"});
      case Kind::service:
        return call(host, update_words("update", step),
                    hosts_.secret_files(cluster_.find_service(step.name)->secrets));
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
                            if (!line.starts_with(' ') && !line.ends_with(": keep"))
                              tell(Type::progress, step, std::string(line));
                          });
        // The other hosts are only fallbacks for this one, so an error there does not fail the deployment.
        for (const auto& other : launcher.hosts)
          if (answer.ok() && other != host && scope_.hosts.contains(other))
            hosts_.call(other, {{"launch", hosts_.release(other), step.name}});
        return answer;
      }
      case Kind::cleanup:
        return in_release("run", {"images/gc.sh"});
    }
    return {};
  }

  Plan& plan_;
  const Hosts& hosts_;
  const Scope& scope_;
  const Deployment& cluster_;
  ImageArchives& archives_;
  const EventSink& emit_;
  const std::string wait_seconds_ = std::to_string(hosts_.settings.wait_seconds);
  std::atomic<bool> has_failed_ = false;
  bool has_failed_launch_ = false;
  Names broken_;   ///< the apps and jobs that have failed or were skipped
  Names drained_;  ///< the hosts whose proxies the current batch has drained
  const std::vector<ProxyRoutes> proxies_;
  Names lost_proxies_;  ///< hosts outside the scope that could not be reached

  std::mutex mutex_;  ///< guards the notes of the plan and the members below
  Names& abandoned_;
  std::vector<Update> updated_;                 ///< in order
  std::size_t rechecked_ = 0;                   ///< their number at the last check
  std::map<const Step*, std::string> reasons_;  ///< why each step was last postponed
};

}  // namespace

bool execute(Plan& plan, const Hosts& hosts, ImageArchives& archives, const EventSink& emit,
             const std::function<void()>& between_batches, Names& abandoned) {
  Executor executor(plan, hosts, archives, emit, abandoned);
  const auto run_stage = [&](Stage& stage) { return executor.run_stage(stage, between_batches); };
  if (std::ranges::all_of(plan.stages, run_stage) && executor.recheck_all()) return true;
  executor.roll_back_unreachable();
  return false;
}

Event event_of(Event::Type type, const Step& step) {
  const bool is_on_scheduler = step.kind == Step::Kind::launch || step.kind == Step::Kind::stop;
  const auto* subject = wording_of(step).subject;
  return {type, is_on_scheduler ? step.name : step.host, subject == nullptr ? step.name : subject,
          step.action, step.details};
}

}  // namespace herdc::deploy
