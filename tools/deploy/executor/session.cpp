#include "tools/deploy/executor/session.h"

#include <fmt/format.h>

#include <future>
#include <ranges>

#include "compiler/support/base/assert.h"
#include "tools/deploy/executor/alerts.h"
#include "tools/deploy/executor/blocked_ports.h"
#include "tools/deploy/executor/display/summary.h"
#include "tools/deploy/executor/examination.h"
#include "tools/deploy/executor/images.h"
#include "tools/deploy/executor/record_store.h"
#include "tools/deploy/executor/survey.h"
#include "tools/deploy/planner/intent.h"

namespace herdc::deploy {
namespace {

/// Emits the changes of a plan, and its findings. Returns false if it is refused.
bool present(Plan& plan, const EventSink& emit) {
  for (const auto& step : plan.stages | std::views::join) {
    if (!step.is_implied) emit(about_step(step, Event::change(step.action, step.details)));
  }
  if (!plan.outages.empty()) emit(Event::summary("Unavailable while a host is down:", plan.outages));
  for (const auto& finding : plan.findings) emit(Event::finding(finding.text));
  for (const auto& refusal : plan.refusals) emit(Event::error(refusal));
  if (!plan.refusals.empty()) plan.notes.clear();  // they may advise completing the refused change
  return plan.refusals.empty();
}

/// Ends the adoptions on each host in the scope that is neither an agent nor retired, even after an
/// interrupt. Returns false after an error event.
bool end_adoptions(const Hosts& hosts, HostClient::AdoptionEnd end, const EventSink& emit) {
  if (hosts.scope.overrides.adopting_services.empty()) return true;
  auto machines = hosts.scope.hosts;
  std::erase_if(machines, [&](const auto& host) { return !hosts.keeps_records(host); });
  const int interrupts = platform::InterruptCounter::count();
  const auto call = [&](const HostClient& host) { return host.tolerating(interrupts).end_adoptions(end); };
  return require_all(on_each(hosts, machines, call), emit);
}

/// Replaces the successors of all adopted containers with those containers again.
void restore_adopted(Plan& plan, const Hosts& hosts, const EventSink& emit) {
  emit(Event::phase("Restore the previous containers"));
  if (!end_adoptions(hosts, HostClient::AdoptionEnd::restore, emit)) {
    plan.notes.emplace_back("the previous containers MAY NOT BE RUNNING; see `docker ps --all` on the hosts");
  }
  for (auto& step : plan.stages | std::views::join) {
    const auto* update = step.as<UpdateService>();
    if (update != nullptr && update->service->adopts) step.is_done = false;
  }
}

/// Works like `execute`. Restores all adopted containers after a failure.
RolloutResult execute_and_adopt(Plan& plan, const Hosts& hosts, ImageArchives& archives,
                                const EventSink& emit, const Hooks& hooks) {
  // Commits the adoptions of an earlier run that was killed at its end, so that a failure of this run does
  // not undo them.
  if (!end_adoptions(hosts, HostClient::AdoptionEnd::commit_if_complete, emit)) return {};

  auto result = execute(plan, hosts, archives, emit, hooks);
  if (!result.has_succeeded) {
    if (!hosts.scope.overrides.adopting_services.empty()) restore_adopted(plan, hosts, emit);
    return result;
  }

  result.has_succeeded = end_adoptions(hosts, HostClient::AdoptionEnd::commit, emit);
  return result;
}

/// Returns a sink that adds the alternative to each error of a retired host, which may be refusing to leave.
EventSink suggesting_eviction(const Deployment& cluster, const EventSink& emit) {
  return [&cluster, &emit](Event event) {
    const auto& host = event.concerned_host();
    if (event.type == Event::Type::error && cluster.is_retired(host)) {
      event.details.push_back("To evict " + host +
                              " without its help, delete it from `hosts` and `retired`.");
    }
    emit(event);
  };
}

class Session {
 public:
  Session(const Hosts& hosts, const Request& request, const EventSink& emit)
      : scope_(hosts.scope),
        hosts_(hosts, scope_),
        request_(request),
        emit_(suggesting_eviction(scope_.cluster, emit)) {}

  bool run() {
    emit_(Event::phase(request_.maintenance ? "Examine the hosts" : "Compare the hosts with the source"));
    ending_.has_succeeded = lock_.lock_first_host(known_, emit_) && make_plan() && present(plan_, emit_) &&
                            admit_images() && apply();
    if (ending_.has_succeeded && is_judged()) judge_result();
    const bool has_passed =
        ending_.has_succeeded && (!is_judged() || (ending_.judgement && ending_.judgement->has_passed()));
    if (silence_) silence_->end(has_passed);
    record_and_unlock();
    request_.on_ended(images_in_service(plan_, scope_, survey_.reports()));
    ending_.seconds = request_.elapsed_seconds();
    if (is_in_history() && !request_.maintenance) post_deployment(hosts_, final_entry(), ending_, emit_);
    Summary(hosts_.scope, plan_, ending_, emit_).show();
    const bool is_incomplete = !request_.maintenance && (scope_.misses_retirement() || scope_.misses_pins());
    return has_passed && !is_incomplete;
  }

 private:
  using ProbeMode = HostClient::ProbeMode;

  /// Returns whether the command ends with a judgement. Maintenance does if it starts containers.
  bool is_judged() const {
    if (request_.is_dry_run) return false;
    if (!request_.maintenance) return true;
    using enum Maintenance::Kind;
    const auto kind = request_.maintenance->kind;
    return !plan_.stages.empty() && (kind == restart || kind == start || kind == reboot || kind == reinstall);
  }

  bool make_plan() { return request_.maintenance ? plan_change(*request_.maintenance) : plan_new_version(); }

  bool read_record() {
    if (!records_.read(lock_.first_host(), survey_.reports())) return false;
    scope_.intent = pending_intent(scope_, records_.record());
    return true;
  }

  /// Sets `deployed_revisions_`, and fails unless the checkout descends from them.
  bool check_ancestry() {
    if (!request_.check_ancestry) return true;
    auto deployed = read_revisions(hosts_, known_, lock_.first_host(), emit_);
    if (!deployed) return false;
    deployed_revisions_ = std::move(*deployed);
    const auto verdict = request_.check_ancestry(deployed_revisions_);
    if (!verdict) emit_(Event::error(verdict.failure().message));
    return verdict.ok();
  }

  Result<NextRevision> describe_checkout() const {
    if (!request_.check_ancestry) return NextRevision{};
    return request_.describe_checkout(deployed_revisions_);
  }

  /// Sets `revision_`, and shows the commits of the plan.
  bool accept_revision(const Result<NextRevision>& next) {
    if (!next) {
      emit_(Event::error(next.failure().message));
      return false;
    }
    if (!next->commits.empty()) emit_(Event::output(next->commits));
    if (!next->warnings.empty()) emit_(Event::finding(next->warnings));
    revision_ = next->text;
    return true;
  }

  /// This precedes the first step, because a deployment that is killed may already have migrated a database.
  bool store_revision() {
    if (revision_.empty() || plan_.stages.empty()) return true;
    auto keepers = scope_.hosts;
    keepers.insert(lock_.first_host());
    std::erase_if(keepers, [&](const auto& host) { return !hosts_.keeps_records(host); });
    const auto store = [&](const HostClient& host) { return host.store_revision(revision_); };
    return require_all(on_each(hosts_, keepers, store), emit_);
  }

  /// For the same reason, the record gets the containers and the data of the plan before they can exist.
  bool prepare_record() { return request_.target == nullptr || records_.prepare(plan_, lock_.first_host()); }

  /// A dry run is not confirmed, and a host that the last deployment lacked may have been evicted.
  void withhold_secrets() {
    scope_.without_secrets = records_.added_hosts();
    for (const auto& host : scope_.without_secrets) {
      const auto* identity = known_.find(host);
      if (identity == nullptr || identity->is_new || host_secrets(scope_, hosts_[host]).empty()) continue;
      const auto note = fmt::format(
          "note: {} is not in the record of the last deployment, so this dry run sends it no secrets, and "
          "shows them as changed",
          host);
      emit_(Event::finding(note).on(host));
    }
  }

  bool plan_new_version() {
    if (!check_ancestry()) return false;
    // The description takes many calls of git, and the probe does not need it.
    auto next_revision = std::async(std::launch::async, [this] { return describe_checkout(); });
    // The options of the probe depend on the intent. The record is final only once the probe has locked all
    // hosts, which a dry run does not do.
    const auto& [relocations, suppressions] = scope_.cluster.intent;
    const bool has_intent = !relocations.empty() || !suppressions.empty();
    if ((has_intent || request_.is_dry_run) && !read_record()) return false;
    if (request_.is_dry_run) withhold_secrets();
    scope_.reported_addresses = known_.find_addresses();
    if (!survey_.probe(lock_, is_judged() ? ProbeMode::plan_and_checks : ProbeMode::plan)) return false;
    if (!accept_revision(next_revision.get())) return false;
    if ((!request_.is_dry_run || records_.has_migrated()) && !read_record()) return false;
    if (!survey_.find_relocated_data()) return false;
    survey_.find_unrecorded_data(records_.record());
    survey_.find_firewalls();
    survey_.find_excluded_parties();
    if (!survey_.find_outdated_secrets()) return false;
    plan_ = plan_deployment(hosts_.scope, survey_.reports(), records_.record(), request_.target);
    excuse_restored_hosts();
    check_change();
    warn_of_unmonitored_hosts(scope_, known_.all(), emit_);
    return true;
  }

  /// A retired host that does not answer is expected in the deployment that restores its data.
  void excuse_restored_hosts() {
    for (const auto& step : plan_.stages | std::views::join) {
      const auto* change = step.as<SwitchData>();
      if (change == nullptr || !change->move.is_restore()) continue;
      // If no host that answers knows where the data was, it can have been on any that does not.
      const auto hosts = change->move.lost_hosts.empty() ? scope_.unretired : change->move.lost_hosts;
      for (const auto& host : hosts) {
        if (scope_.unretired.erase(host) == 0) continue;
        plan_.notes.emplace_back(
            host, "later deployments fail until it answers, or you delete it from `hosts` and `retired`");
      }
    }
  }

  void check_change() {
    const bool has_changes = !plan_.stages.empty() || !plan_.refusals.empty();
    const auto& record = records_.record();
    if (!request_.check_change || !has_changes || record.ledger.empty() || record.is_remembered) return;
    DeployedVersion deployed{.revisions = deployed_revisions_, .history = {}};
    // Every deployment writes to the log of the first host, so the others are not needed.
    if (const auto host = lock_.first_host(); !host.empty()) {
      deployed.history = merge_logs({HostClient(hosts_, host).read_history().text});
    }
    std::ranges::move(request_.check_change(deployed), std::back_inserter(plan_.findings));
    refuse_errors(plan_);
  }

  bool plan_change(const Maintenance& change) {
    if (!survey_.probe(lock_, ProbeMode::status)) return false;
    if (change.kind == Maintenance::Kind::reinstall && !survey_.check_reinstallation(change.hosts)) {
      return false;
    }
    plan_ = plan_maintenance(hosts_.scope, survey_.reports(), change);
    return true;
  }

  /// Also covers `redeploy`, because a refusal must come before the host is erased.
  bool admit_images() {
    const auto images = request_.maintenance ? new_images_of_maintenance(plan_, scope_)
                                             : new_images_of_deployment(plan_, scope_, survey_.reports());
    if (images.empty()) return true;
    HERDC_ASSERT(request_.admit != nullptr, "a command that starts new images must check them");
    const auto renewals = request_.is_dry_run ? std::jthread() : lock_.keep_renewing();
    return request_.admit(images, archives_);
  }

  bool apply() {
    if (request_.is_dry_run) return true;
    if (was_interrupted() || (!plan_.stages.empty() && !request_.confirm())) return false;
    const auto renewals = lock_.keep_renewing();
    if (is_judged()) begin_examination();
    if (!require_sendable_images(plan_, hosts_, archives_, emit_)) return false;
    if (!store_revision() || !prepare_record()) return false;
    ending_.has_applied = true;
    if (is_in_history() && !lock_.first_host().empty()) {
      append_entry(hosts_, lock_.first_host(), history_entry(), emit_);
    }

    silence_.emplace(hosts_, plan_, request_.entry, emit_);
    auto hooks = hooks_;
    if (examination_ && scope_.overrides.adopting_services.empty()) {  // an adoption ends after the rollout
      hooks.examine_finally = std::bind_front(&Examination::examine_finally, &*examination_);
    }
    if (!request_.maintenance) {
      hooks.on_serving = [this] {
        if (!ending_.has_shown_routes) show_routes(scope_, emit_);
        ending_.has_shown_routes = true;
      };
    }
    auto result = execute_and_adopt(plan_, hosts_, archives_, emit_with_cause_, hooks);
    ending_.abandoned = std::move(result.abandoned);
    return result.has_succeeded;
  }

  void begin_examination() {
    if (request_.maintenance) {
      examination_.emplace(hosts_, known_);
    } else {
      examination_.emplace(hosts_, known_, survey_.reports());
    }
  }

  void judge_result() {
    const auto renewals = lock_.keep_renewing();
    ending_.judgement =
        plan_.stages.empty() ? examination_->judge_unchanged() : examination_->judge_changed(emit_);
    if (ending_.is_unhealthy()) report_blocked_ports(hosts_, emit_);
  }

  /// Deploys to one host, under the lock of this session. The host has kept its record, which is up to date.
  /// It is still drained, so this session checks the routes later.
  bool redeploy(const std::string& host) {
    const Scope scope{.cluster = hosts_.scope.cluster,
                      .hosts = {host},
                      .overrides = hosts_.scope.overrides,
                      .locked = hosts_.scope.hosts,
                      .reported_addresses = known_.find_addresses()};
    const Hosts hosts(hosts_, scope);
    auto identities = identify_hosts(hosts, emit_);
    if (!identities) return false;
    KnownHosts known(hosts, std::move(*identities), emit_);
    Survey survey(hosts, known, emit_);
    if (!survey.probe(lock_, ProbeMode::plan)) return false;

    auto plan = plan_deployment(scope, survey.reports());
    plan.checks_routes = false;
    if (!present(plan, emit_) || was_interrupted()) return false;
    const auto result = execute_and_adopt(plan, hosts, archives_, emit_, hooks_);
    std::ranges::move(plan.notes, std::back_inserter(plan_.notes));
    return result.has_succeeded;
  }

  bool is_in_history() const {
    return ending_.has_applied && !plan_.stages.empty() && !request_.entry.id.empty();
  }

  HistoryEntry history_entry() const {
    auto entry = request_.entry;
    if (plan_.stages.empty()) entry.sources.clear();  // it is no version to which a rollback could return
    entry.is_partial = !entry.sources.empty() && (hosts_.scope.is_limited() || !hosts_.scope.only.empty());
    return entry;
  }

  HistoryEntry final_entry() const {
    auto entry = end_entry(history_entry(), ending_.has_succeeded);
    if (ending_.judgement) entry.health = ending_.is_unhealthy() ? "unhealthy" : "healthy";
    return entry;
  }

  /// Stores the deployment record and the end of the history entry, and releases the locks.
  void record_and_unlock() {
    const bool has_record = ending_.has_applied && request_.target != nullptr;
    const auto record = has_record ? records_.next_record(plan_) : "";
    const auto entry = final_entry();
    if (is_in_history()) request_.on_recorded(entry);
    if (has_record) request_.keep_record(record);

    const auto failures = lock_.release([&](const std::string& host) {
      HostClient::Records records;
      if (has_record && records_.should_store(record, host, plan_)) records.record = record;
      if (has_record && hosts_.keeps_records(host)) {
        records.builds = request_.builds;
        records.revision = revision_;
      }
      if ((is_in_history() || ending_.judgement) && hosts_.keeps_records(host)) records.entry = entry;
      return records;
    });
    plan_.notes.insert(plan_.notes.end(), failures.begin(), failures.end());
  }

  Scope scope_;  ///< that of the command, with the pending intent
  const Hosts hosts_;
  const Request& request_;
  const EventSink emit_;
  const EventSink emit_with_cause_ = explaining_blocked_ports(hosts_, emit_);
  KnownHosts known_{hosts_, request_.identities, emit_};
  ClusterLock lock_{hosts_, request_.is_dry_run};
  Survey survey_{hosts_, known_, emit_};
  RecordStore records_{hosts_, known_, emit_, request_.own_record};
  const Hooks hooks_{.redeploy = [this](const std::string& host) { return redeploy(host); },
                     .ask = request_.ask};
  ImageArchives archives_{request_.directory, hosts_, request_.suppliers};
  Plan plan_;
  std::optional<Examination> examination_;
  std::optional<Silence> silence_;
  Words deployed_revisions_;
  std::string revision_;  ///< for the hosts to store
  Summary::Ending ending_{.is_dry_run = request_.is_dry_run};
};

}  // namespace

bool deploy(const Hosts& hosts, const Request& request, const EventSink& emit) {
  return Session(hosts, request, emit).run();
}

}  // namespace herdc::deploy
