#include "compiler/deploy/executor/session.h"

#include <fmt/format.h>

#include <ranges>

#include "compiler/deploy/executor/reinstall.h"
#include "compiler/deploy/executor/renderer.h"
#include "compiler/deploy/executor/rollout.h"
#include "compiler/support/base/hash.h"
#include "compiler/support/platform/process.h"

namespace herdc::deploy {
namespace {

bool was_interrupted() {
  return platform::InterruptCounter::count() > 0;
}

std::string explain_failure(const std::string& host, const Answer& answer) {
  if (const auto* lock = answer.report.find(Report::Kind::lock);
      lock != nullptr && answer.status == status_locked) {
    return fmt::format(
        "another deployment is in progress: {}@{} (process {}) since {}; if it is no longer running, pass "
        "--break-lock",
        lock->user, lock->machine, lock->pid, lock->since);
  }
  if (const auto* owner = answer.report.find(Report::Kind::host); owner != nullptr && owner->claimable) {
    return fmt::format("{}\nIf it is the right machine, `--take-over {}` claims it, and restarts nothing.",
                       answer.reason(), host);
  }
  return answer.reason();
}

/// Appends the reports in `answers` to `reports`, and emits an error for each failure. Returns whether there
/// was none.
bool collect(const std::map<std::string, Answer>& answers, HostReports& reports, const EventSink& emit) {
  for (const auto& [host, answer] : answers) {
    if (answer.ok()) {
      std::ranges::copy(answer.report.lines, std::back_inserter(reports[host].lines));
    } else if (!was_interrupted()) {
      emit({Event::Type::error, host, "", explain_failure(host, answer)});
    }
  }
  return std::ranges::all_of(answers, [](const auto& entry) { return entry.second.ok(); });
}

class DeploymentRun {
 public:
  DeploymentRun(const Hosts& hosts, const Request& request, const EventSink& emit)
      : hosts_(hosts),
        scope_(hosts.scope),
        request_(request),
        emit_(emit),
        identities_(request.identities),
        reports_(identities_) {}

  bool run() {
    emit_({Type::phase, "", "",
           request_.maintenance ? "Examine the hosts" : "Compare the hosts with the source"});
    const bool succeeded = lock_cluster() && examine() && make_plan() && apply();
    unlock(succeeded);
    summarize(succeeded);
    return succeeded;
  }

 private:
  using Clock = std::chrono::steady_clock;
  using Type = Event::Type;

  // --- Locks ---

  /// Runs an operation that takes the lock, given OWNER and BREAK. Takes over the lock of a dead process on
  /// this machine, repeatedly, because several that lost their connection may have been waiting for it.
  Answer with_lock(const std::function<Answer(const Words&)>& operation) const {
    auto answer = operation({owner_, hosts_.settings.break_lock ? "any" : ""});
    Names tried;
    while (true) {
      const auto* holder = answer.status == status_locked ? answer.report.find(Report::Kind::lock) : nullptr;
      const bool is_stale = holder != nullptr && holder->machine == platform::this_process().machine &&
                            !platform::is_running(parse_integer(holder->pid).value_or(0));
      if (!is_stale || !tried.insert(holder->token).second) return answer;
      answer = operation({owner_, holder->token});
    }
  }

  /// Identifies hosts outside the scope, each only once. They may be down, or may not belong to this
  /// deployment yet.
  void identify_others(Names others) {
    std::erase_if(others, [&](const auto& host) { return tried_.contains(host); });
    tried_.insert(others.begin(), others.end());
    const auto identify = [&](const auto& host) {
      return hosts_.call(host, {concat({{"identify"}, hosts_.claims(host)})});
    };
    for (const auto& [host, answer] : hosts_.on_each(others, identify)) {
      if (answer.ok()) {
        identities_[host] = answer.report;
      } else {
        emit_({Type::finding, host, "",
               fmt::format("warning: continuing without the lock and the deployment record of {}: {}", host,
                           answer.reason())});
      }
    }
  }

  /// Locks the first host, so that deployments exclude each other even if their --limit options differ.
  bool lock_cluster() {
    if (scope_.cluster.hosts.empty()) return true;
    const auto& host = scope_.cluster.hosts.front().name;
    if (!scope_.hosts.contains(host)) identify_others({host});
    if (!identities_.contains(host)) return true;
    first_host_ = host;
    if (request_.is_dry_run) return true;
    locked_.insert(host);
    const auto answer = with_lock([&](const Words& lock) {
      return hosts_.call(host, {concat({{"lock"}, hosts_.take_over_option(host), lock})});
    });
    return collect({{host, answer}}, reports_, emit_);
  }

  /// A lock expires after 30 minutes without a step on its host.
  void refresh_lock() {
    if (first_host_.empty() || Clock::now() - refreshed_ < std::chrono::minutes(5)) return;
    hosts_.call(first_host_, {{"lock", owner_, ""}});
    refreshed_ = Clock::now();
  }

  /// Stores the deployment record and the end of the history entry, and releases the locks. The first host is
  /// last, so that the next deployment starts only when all records are stored.
  void unlock(bool succeeded) {
    const auto record = has_applied_ && request_.target != nullptr ? next_record() : "";
    const int interrupts = platform::InterruptCounter::count();
    const auto unlock_host = [&](const std::string& host) {
      Command command{.words = {"unlock"}, .tolerated_interrupts = interrupts};
      if (is_in_history() && hosts_.keeps_records(host)) {
        command.files = entry_files(end_entry(entry(), succeeded));
        command.files["sources"] = {request_.snapshot};
      }
      if (!record.empty() && !record.starts_with(record_on(host) + "\n") && should_keep_record(host)) {
        command.files["record"] = {record};
      }
      return hosts_.call(host, std::move(command));
    };
    if (is_in_history()) request_.on_recorded(end_entry(entry(), succeeded));
    const bool has_first = locked_.erase(first_host_) > 0;
    auto answers = hosts_.on_each(locked_, unlock_host);
    if (has_first) answers[first_host_] = unlock_host(first_host_);
    for (const auto& [host, answer] : answers) {
      if (!answer.ok()) {
        plan_.notes.push_back(
            host +
            ": the lock was not released, or the deployment record was not stored: " + answer.reason());
      }
    }
  }

  // --- The history ---

  bool is_in_history() const { return has_applied_ && !plan_.stages.empty() && !request_.entry.id.empty(); }

  HistoryEntry entry() const {
    auto entry = request_.entry;
    if (request_.snapshot.empty()) return entry;
    entry.sources = snapshot_digest_;
    entry.is_partial = scope_.is_limited() || !scope_.only.empty();
    return entry;
  }

  // --- The deployment record ---

  /// Returns the first line of the record that a host had, or "".
  std::string record_on(const std::string& host) const {
    const auto report = identities_.find(host);
    const auto* line = report == identities_.end() ? nullptr : report->second.find(Report::Kind::host);
    return line == nullptr ? "" : line->record;
  }

  /// Reads each distinct record. That of the first host may have changed since the hosts were identified.
  bool read_record() {
    if (std::ranges::all_of(identities_, [&](const auto& entry) { return record_on(entry.first).empty(); })) {
      identify_others(other_machines());  // --limit may select only new hosts
    }
    std::vector<Record> records;
    Names seen = {""};  // first lines
    for (const auto& [host, report] : identities_) {
      if (host != first_host_ && (!hosts_.keeps_records(host) || seen.contains(record_on(host)))) continue;
      const auto answer = hosts_.read(
          host, {.words = concat({{"record"}, hosts_.claims(host)}), .limits = limits_for_sources});
      if (!collect({{host, answer}}, reports_, emit_)) return false;
      if (auto record = parse_record(answer.log)) {
        seen.insert(answer.log.substr(0, answer.log.find('\n')));
        records.push_back(std::move(*record));
      } else {
        emit_({Type::finding, host, "",
               fmt::format("warning: {}: {}, so it is ignored", host, record.failure().message)});
      }
    }
    record_ = merge_records(records);
    return true;
  }

  Names other_machines() const {
    Names others;
    for (const auto& host : scope_.cluster.hosts) {
      if (hosts_.keeps_records(host.name) && !scope_.hosts.contains(host.name)) others.insert(host.name);
    }
    return others;
  }

  /// Lists the containers of the hosts outside the scope, unless the record shows where all data is. A record
  /// without versions may be incomplete, because the playbook has deployed since.
  void find_unrecorded_data() {
    const bool is_known = std::ranges::none_of(scope_.cluster.services, [&](const auto& service) {
      return service.keeps_data && scope_.includes(service.name) &&
             (record_.versions.empty() || !record_.data.contains(service.name));
    });
    if (is_known) return;
    for (auto& [host, answer] :
         hosts_.on_each(other_machines(), [&](const auto& name) { return hosts_.list_containers(name); })) {
      if (answer.ok()) {
        std::ranges::move(answer.report.lines, std::back_inserter(reports_[host].lines));
      } else {
        emit_({Type::finding, host, "",
               fmt::format("warning: cannot look for data on {}: {}", host, answer.reason())});
      }
    }
  }

  /// Identifies the machines outside the scope if a host is new, because their firewalls must admit it.
  void find_firewalls() {
    const auto others = other_machines();
    const bool has_new_host = std::ranges::any_of(identities_, [&](const auto& entry) {
      const auto* identity = entry.second.find(Report::Kind::host);
      return identity != nullptr && identity->is_new && scope_.hosts.contains(entry.first);
    });
    if (!has_new_host) return;
    identify_others(others);
    for (const auto& host : others) {
      if (const auto known = identities_.find(host); known != identities_.end()) {
        std::ranges::copy(known->second.lines, std::back_inserter(reports_[host].lines));
      }
    }
  }

  std::string next_record() const {
    auto next = update_record(record_, scope_, plan_, request_.target->sources);
    if (next != record_ && next.serial < UINT32_MAX) ++next.serial;
    return write_record(next);
  }

  /// Returns whether to store the new record on a host. From a missing record, the planner concludes that the
  /// host has lost its data, so such a host gets none until its services with data have been deployed again.
  bool should_keep_record(const std::string& host) const {
    if (!hosts_.keeps_records(host)) return false;
    const auto is_deployed = [&](const std::string& name) {
      const auto is_pending = [&](const Step& step) {
        return !step.is_done && step.name == name && step.host == host;
      };
      return scope_.includes(name) && scope_.hosts.contains(host) &&
             std::ranges::none_of(plan_.stages | std::views::join, is_pending);
    };
    return !record_on(host).empty() || std::ranges::none_of(record_.data, [&](const auto& entry) {
      const auto* service = scope_.cluster.find_service(entry.first);
      return entry.second.contains(host) && service != nullptr && service->runs_on(host) &&
             !is_deployed(service->name);
    });
  }

  // --- Planning and applying ---

  /// Gathers the inputs of the planner. Returns false after an error event.
  bool examine() {
    if (!probe()) return false;
    if (request_.maintenance) return check_reinstallation();
    if (!read_record()) return false;
    find_unrecorded_data();
    find_firewalls();
    return true;
  }

  /// Locks the hosts of the scope, except in a dry run, and collects their reports.
  bool probe() {
    for (const auto& host : scope_.hosts) {
      if (!request_.is_dry_run && hosts_.is_machine(host)) locked_.insert(host);
    }
    const auto* mode = request_.maintenance ? "--status" : "--plan";
    const auto answers = hosts_.on_each(scope_.hosts, [&](const auto& host) {
      if (request_.is_dry_run) return hosts_.probe(host, mode);
      return with_lock([&](const Words& lock) { return hosts_.probe(host, mode, lock); });
    });
    for (const auto* job : excluded_jobs(scope_)) {
      std::ranges::copy(hosts_.probe_job(*job).report.lines,
                        std::back_inserter(reports_[job->hosts.front()].lines));
    }
    return collect(answers, reports_, emit_);
  }

  bool check_reinstallation() {
    if (request_.maintenance->kind != Maintenance::Kind::reinstall) return true;
    auto targets = request_.maintenance->hosts;
    std::erase_if(targets, [&](const auto& host) { return !hosts_[host].os; });
    const auto check = [&](const auto& host) {
      return hosts_.call(host, reinstall_command(hosts_, host, "check_reinstall"));
    };
    return collect(hosts_.on_each(targets, check), reports_, emit_);
  }

  /// Deploys to one host, under the lock of this run. The host has kept its record, which is up to date. It
  /// is still drained, so this run checks the routes later.
  bool redeploy(const std::string& host) {
    const Scope scope{scope_.cluster, {host}};
    const Hosts hosts(hosts_, scope);
    auto identities = identify_hosts(hosts, emit_);
    if (!identities) return false;
    const Request request{.identities = std::move(*identities), .directory = request_.directory};
    DeploymentRun inner(hosts, request, emit_);
    inner.first_host_ = first_host_;
    if (!inner.probe() || !inner.make_plan()) return false;
    inner.plan_.checks_routes = false;
    const bool succeeded = inner.apply();
    std::ranges::move(inner.plan_.notes, std::back_inserter(plan_.notes));
    return succeeded;
  }

  bool make_plan() {
    plan_ = request_.maintenance ? plan_maintenance(scope_, reports_, *request_.maintenance)
                                 : plan_deployment(scope_, reports_, record_, request_.target);
    for (const auto& stage : plan_.stages) {
      for (const auto& step : stage) {
        if (!step.is_implied) emit_(event_of(Type::change, step));
      }
    }
    if (!plan_.outages.empty()) say("Unavailable while a host is down:", plan_.outages);
    for (const auto& finding : plan_.findings) emit_({Type::finding, "", "", finding.text});
    for (const auto& refusal : plan_.refusals) emit_({Type::error, "", "", refusal});
    if (!plan_.refusals.empty()) plan_.notes.clear();  // they may advise completing the refused change
    return plan_.refusals.empty();
  }

  bool apply() {
    if (request_.is_dry_run) return true;
    if (was_interrupted() || (!plan_.stages.empty() && !request_.confirm())) return false;
    has_applied_ = true;
    start_ = Clock::now();
    if (is_in_history() && !first_host_.empty()) append_entry(hosts_, first_host_, entry(), emit_);
    ImageArchives archives(request_.directory);
    const Hooks hooks{[&] { refresh_lock(); }, [&](const auto& host) { return redeploy(host); }};
    // Commits the adoptions of an earlier run that was killed at its end, so that a failure of this run does
    // not undo them.
    if (hosts_.settings.adopts && !everywhere({"end_adoptions", "completed"})) return false;
    return finish_adoption(execute(plan_, hosts_, archives, emit_, hooks, abandoned_));
  }

  /// Runs an operation on each machine, even after an interrupt.
  bool everywhere(const Words& words) {
    auto machines = scope_.hosts;
    std::erase_if(machines, [&](const auto& host) { return !hosts_.keeps_records(host); });
    const int interrupts = platform::InterruptCounter::count();
    const auto call = [&](const auto& host) {
      return hosts_.call(host, {.words = words, .tolerated_interrupts = interrupts});
    };
    return collect(hosts_.on_each(machines, call), reports_, emit_);
  }

  /// Restores all adopted containers after a failure, and otherwise removes them if that is requested.
  /// Returns whether the deployment and this step have succeeded.
  bool finish_adoption(bool succeeded) {
    if (hosts_.settings.adopts && !succeeded) {
      emit_({Type::phase, "", "", "Restore the previous containers"});
      if (!everywhere({"end_adoptions", "restore"})) {
        plan_.notes.emplace_back(
            "the previous containers MAY NOT BE RUNNING; see `docker ps --all` on the hosts");
      }
      for (auto& step : plan_.stages | std::views::join) {
        if (step.kind == Step::Kind::service && scope_.cluster.find_service(step.name)->adopts) {
          step.is_done = false;
        }
      }
      return false;
    }
    if (!succeeded || (hosts_.settings.adopts && !everywhere({"end_adoptions", "commit"}))) return false;
    return !scope_.prune || plan_.is_maintenance || everywhere({"prune_adopted"});
  }

  // --- The summary ---

  void say(std::string message, Words details = {}) const {
    emit_({Type::summary, "", "", std::move(message), std::move(details)});
  }

  /// Lists the hosts on which each service, pool and scheduler has and has not been updated.
  Words describe_state() const {
    Words lines;
    for (const auto& stage : plan_.stages) {
      if (stage.front().is_implied || (stage.front().name.empty() && !plan_.is_maintenance)) continue;
      Words done, pending, parts;
      for (const auto& step : stage) {
        (step.is_done ? done : pending).push_back(event_of(Type::summary, step).host);
      }
      if (!done.empty()) parts.push_back("done on " + list_hosts(done));
      if (!pending.empty()) parts.push_back("not done on " + list_hosts(pending));
      lines.push_back(
          fmt::format("{}: {}", event_of(Type::summary, stage.front()).resource, fmt::join(parts, "; ")));
    }
    if (!abandoned_.empty()) {
      lines.push_back(fmt::format("The last step may still be running on {}.",
                                  list_hosts({abandoned_.begin(), abandoned_.end()})));
    }
    return lines;
  }

  void summarize_maintenance(bool succeeded) const {
    if (request_.is_dry_run) return say("This was a dry run, so no host was changed.");
    if (plan_.stages.empty()) return say("No changes.");
    if (succeeded) return say(fmt::format("Finished in {:.0f} s.", seconds_since_start()));
    auto state = describe_state();
    Names marked;
    for (const auto& step : plan_.stages | std::views::join) {
      if (step.kind == Step::Kind::mark && step.arguments.front() == "drained" && step.is_done) {
        marked.insert(step.host);
      } else if (step.kind == Step::Kind::mark && step.is_done) {
        marked.erase(step.host);
      }
    }
    for (const auto& host : marked) {
      state.push_back(fmt::format("{0} stays drained until `herdc undrain {0}`.", host));
    }
    say(was_interrupted() ? "The command was interrupted." : "The command stopped.", state);
  }

  double seconds_since_start() const { return std::chrono::duration<double>(Clock::now() - start_).count(); }

  void summarize(bool succeeded) const {
    const auto& cluster = scope_.cluster;
    for (const auto& note : std::set<std::string, NaturalLess>(plan_.notes.begin(), plan_.notes.end())) {
      emit_({Type::note, "", "", note});
    }
    if (!succeeded && !has_applied_) return say("No host was changed.");
    if (plan_.is_maintenance) return summarize_maintenance(succeeded);
    if (!succeeded) {
      return say(
          fmt::format("The deployment {} again; it continues where it left off.",
                      was_interrupted() ? "was interrupted. Run it" : "stopped. Fix the error and run it"),
          describe_state());
    }

    Words skipped;
    for (const auto& [name, pins] : cluster.unpinned) skipped.push_back(name + ": needs " + pins);
    if (!skipped.empty() && scope_.only.empty()) {
      say("Skipped because of missing pins; run `herdc lock` with internet access, and deploy again:",
          skipped);
    }
    Names changed;
    for (const auto& stage : plan_.stages) {
      for (const auto& step : stage) changed.insert(step.host);
    }
    const bool is_partial = scope_.is_limited() || !scope_.only.empty() || !skipped.empty() ||
                            std::ranges::any_of(cluster.launchers, [](const auto& one) {
                              return one.hosts.empty() && !one.workloads.empty();
                            });
    if (changed.empty()) {
      say(fmt::format("No changes. The {} match the source.",
                      is_partial ? "selected hosts and services" : "hosts"));
    } else if (request_.is_dry_run) {
      say("This was a dry run, so no host was changed.");
    } else {
      say(fmt::format("Deployed to {} in {:.0f} s.", count_noun(changed.size(), "host"),
                      seconds_since_start()));
    }
    Words urls;
    for (const auto& url : cluster.urls) {
      if (url.host.empty() || scope_.hosts.contains(url.host)) urls.push_back(url.text);
    }
    if (!urls.empty() && !request_.is_dry_run) say("Routes:", urls);
  }

  const Hosts& hosts_;
  const Scope& scope_;
  const Request& request_;
  const EventSink& emit_;
  const std::string& owner_ = hosts_.lock_owner;
  const std::string snapshot_digest_ = sha256(request_.snapshot);
  Clock::time_point start_ = Clock::now(), refreshed_ = start_;
  std::string first_host_;  ///< empty if it does not take part
  Names locked_;            ///< the hosts on which this run has tried to take the lock
  Names abandoned_;         ///< see `execute`
  Names tried_;             ///< by `identify_others`
  HostReports identities_;  ///< the results of `identify`, also from hosts outside the scope
  HostReports reports_;     ///< the input of the planner
  Record record_;
  Plan plan_;
  bool has_applied_ = false;  ///< the plan was accepted
};

}  // namespace

std::optional<HostReports> identify_hosts(const Hosts& hosts, const EventSink& emit,
                                          const Names& dispensable) {
  auto machines = hosts.scope.hosts;
  std::erase_if(machines, [&](const auto& host) { return !hosts.is_machine(host); });
  if (!machines.empty()) {
    emit({Event::Type::phase, "", "", "Connect to " + count_noun(machines.size(), "host")});
  }
  const auto answers = hosts.on_each(machines, [&](const auto& host) {
    return hosts.call(host, {concat({{"identify"}, hosts.take_over_option(host), hosts.claims(host)})});
  });
  std::map<std::string, Answer> required;
  for (const auto& [host, answer] : answers) {
    const bool is_retired = hosts[host].is_retired;
    const auto* identity = answer.report.find(Report::Kind::host);
    if (is_retired && answer.ok() && identity != nullptr && identity->is_new) {
      emit({Event::Type::finding, host, "",
            fmt::format("note: {} is retired; you can delete it from `hosts` and `retired`", host)});
    } else if (!answer.ok() && !was_interrupted() && (is_retired || dispensable.contains(host))) {
      emit({Event::Type::finding, host, "",
            fmt::format("warning: continuing without {}{}: {}", host,
                        is_retired ? ", so nothing is removed from it" : "", answer.reason())});
    } else {
      required[host] = answer;
    }
  }
  HostReports reports;
  bool is_valid = collect(required, reports, emit);
  for (const auto& [name, report] : reports) {
    const auto& host = hosts[name];
    const auto* line = report.find(Report::Kind::host);
    if (line == nullptr || host.is_retired || line->architecture.empty() ||
        line->architecture == host.architecture) {
      continue;
    }
    emit({Event::Type::error, name, "",
          fmt::format("this host is {}, but the `architecture` of {} is {}", line->architecture, host.group,
                      host.architecture)});
    is_valid = false;
  }
  return is_valid ? std::optional(std::move(reports)) : std::nullopt;
}

bool deploy(const Hosts& hosts, const Request& request, const EventSink& emit) {
  return DeploymentRun(hosts, request, emit).run();
}

}  // namespace herdc::deploy
