// The steps that move, restore and delete the data of volumes. runtime/deploy/moves.sh describes their order.

#include <fmt/chrono.h>
#include <fmt/format.h>

#include <ranges>

#include "compiler/formats/artifact/advice.h"
#include "compiler/support/base/text.h"
#include "tools/deploy/executor/display/status_details.h"
#include "tools/deploy/executor/rollout/steps.h"
#include "tools/deploy/planner/data/data_moves.h"

namespace herdc::deploy {
namespace {

using Pass = HostClient::Pass;

/// Returns the result of a restore job's `--print-time`, in seconds since 1970.
std::optional<std::int64_t> parse_backup_time(const std::string& log) {
  constexpr std::string_view prefix = "backup-time ";
  constexpr std::int64_t year_3000 = 32'503'680'000;
  for (const auto& line : split(log, "\n")) {
    const auto time = line.starts_with(prefix) ? parse_integer(line.substr(prefix.size())) : std::nullopt;
    if (time && *time > 0 && *time < year_3000) return time;
  }
  return std::nullopt;
}

/// Formats a time as "2027-01-01 03:00:00 UTC, 9 h 5 min ago".
std::string describe_backup_time(std::time_t time) {
  const auto minutes = std::max<std::int64_t>(0, (std::time(nullptr) - time) / 60);
  const auto age = minutes < 60        ? fmt::format("{} min", minutes)
                   : minutes < 48 * 60 ? fmt::format("{} h {} min", minutes / 60, minutes % 60)
                                       : fmt::format("{} days", minutes / (24 * 60));
  return fmt::format("{:%F %T} UTC, {} ago", fmt::gmtime(time), age);
}

/// Returns a line for each migration that has succeeded at or after `time`.
std::vector<std::string> describe_newer(const std::vector<Migration>& migrations, std::time_t time) {
  const auto limit = fmt::format("{:%F %T}", fmt::gmtime(time));
  std::vector<std::string> lines;
  for (const auto& [job, last_success] : migrations) {
    if (last_success >= limit) lines.push_back(fmt::format("job {} is newer, so it runs again", job->name));
  }
  return lines;
}

/// Carries out one move. It keeps its own `DataMove`, in which `receive` fills in the storage of each volume,
/// because only the new host can name an anonymous one.
class Mover {
 public:
  Mover(DataMove move, const Attempt& attempt)
      : move_(std::move(move)), attempt_(attempt), rollout_(attempt.rollout), new_host_(attempt.host) {}

  Answer prepare() {
    // All offers come first, because the new host creates the volumes of a service together.
    std::map<std::string, OfferAnswer> offers;  // by the old storage
    for (const auto& volume : move_.volumes | std::views::filter(is_copied)) {
      const auto& offer = offers[volume.old_storage] = old_host().offer_volume(volume.old_storage);
      if (!offer.ok()) return offer;
      if (offer.is_hidden && volume.storage.starts_with('/')) hidden_.insert(volume.storage);
    }
    for (auto& volume : move_.volumes | std::views::filter(is_copied)) {
      if (auto answer = copy_first(volume, offers.at(volume.old_storage)); !answer.ok()) return answer;
    }
    for (const auto& volume : move_.volumes | std::views::filter(std::not_fn(is_copied))) {
      if (auto answer = confirm_backup(volume); !answer.ok()) return answer;
    }
    return Answer::success();
  }

  Answer switch_over() {
    if (!move_.is_committed) {
      if (auto answer = catch_up(); !answer.ok()) return answer;
    }

    if (!move_.is_committed && !move_.from.empty()) {
      show("stopping " + join(move_.stopped, ", "));
      const auto start = MoveTimes::Clock::now();
      const auto answer = old_host().freeze(move_);
      if (answer.is_waiting()) return answer;
      rollout_.move_times.begin_downtime(move_, start);
      if (!answer.ok()) return go_back(answer);
    }
    auto answer = move_.is_committed ? Answer::success() : commit();
    if (answer.ok()) answer = test_services();
    if (!answer.ok()) return go_back(answer);
    if (auto guarded = run_guards(); !guarded.ok()) return go_back(guarded);

    // There is no way back from here, because a test container that shuts down cleanly may have effects
    // outside its volumes. `go_back` kills it instead.
    const auto host = new_host_.tolerating(1);
    for (const auto* service : tested_services()) {
      if (auto ended = host.end_surge({*service}); !ended.ok()) return ended;
    }
    const auto opened = host.open_volumes(move_);
    if (!opened.ok()) return opened;
    redirect_clients();
    return answer;
  }

 private:
  static bool is_copied(const DataMove::Volume& volume) { return volume.restorer == nullptr; }

  HostClient old_host() const { return {rollout_.hosts, move_.from}; }

  /// Returns a client whose jobs may use the volumes before they are complete.
  HostClient restoring_host(const Words& options = {}) const {
    return new_host_.with_options(concat({rollout_.hosts.moving_options(move_.to), options}));
  }

  void show(const std::string& activity) const {
    rollout_.progress.tell(attempt_.step, Event::progress(activity));
  }

  void show_notes(const Answer& answer) const {
    for (const auto& note : answer.notes) rollout_.progress.note(move_.to, note);
  }

  /// Turns a waiting answer into a failure, where repeating the step in a later round would not help.
  static Answer as_failure(Answer answer, const std::string& reason) {
    if (answer.is_waiting()) answer = Answer::failure(reason + ":\n" + answer.log);
    return answer;
  }

  // --- Copying ---

  Answer receive(DataMove::Volume& volume) const {
    const auto answer = new_host_.receive(volume, hidden_);
    if (answer.ok()) volume.storage = answer.text;
    show_notes(answer);
    return answer;
  }

  TransferAnswer transfer(const DataMove::Volume& volume, Pass pass, const std::string& activity) const {
    show(fmt::format("{} {}", activity, volume.name));
    return new_host_.copy_from(old_host(), volume, pass);
  }

  /// Copies a volume that is in use. A file that shrinks while it is read makes an attempt fail.
  TransferAnswer copy_live(const DataMove::Volume& volume) const {
    constexpr int max_attempts = 3;
    auto answer = transfer(volume, Pass::first, "copying");
    for (int attempt = 1; answer.is_waiting() && attempt < max_attempts; ++attempt) {
      answer = transfer(volume, Pass::first, "copying");
    }
    return {as_failure(answer, "some files of " + volume.name + " cannot be copied"), answer.bytes};
  }

  Answer copy_first(DataMove::Volume& volume, const OfferAnswer& offer) const {
    if (auto answer = receive(volume); !answer.ok()) return answer;
    if (auto answer = new_host_.expect_volume(volume.storage, offer); !answer.ok()) return answer;

    const auto start = MoveTimes::Clock::now();
    const auto answer = copy_live(volume);
    if (answer.ok()) {
      rollout_.move_times.add(fmt::format("{}: the first copy of {} took {}", volume.name,
                                          format_bytes(offer.bytes),
                                          format_seconds(start, MoveTimes::Clock::now())));
    }
    return answer;
  }

  /// Copies what has changed since the first copy, while the services still run. Much can change during a
  /// long round, so another one follows it.
  Answer catch_up() {
    constexpr int max_rounds = 3;
    constexpr std::int64_t few_bytes = 8 << 20;
    for (auto& volume : move_.volumes | std::views::filter(is_copied)) {
      if (auto answer = receive(volume); !answer.ok()) return answer;
    }
    for (int round = 0; round < max_rounds; ++round) {
      std::int64_t sent = 0;
      for (const auto& volume : move_.volumes | std::views::filter(is_copied)) {
        const auto answer = copy_live(volume);
        if (!answer.ok()) return answer;
        sent += answer.bytes;
      }
      if (sent < few_bytes) break;
    }
    return Answer::success();
  }

  /// Copies the changes of a frozen volume, and compares the contents. A change can escape the last pass,
  /// because a program may keep the size and the time of a file.
  Answer copy_last(const DataMove::Volume& volume) const {
    std::int64_t sent = 0;
    Answer comparison;
    for (const auto pass : {Pass::last, Pass::repair}) {
      const auto copy = transfer(volume, pass, "copying the last changes of");
      if (!copy.ok()) return copy;
      sent += copy.bytes;
      comparison = transfer(volume, Pass::verify, "verifying");
      if (!comparison.is_waiting()) break;
    }
    if (comparison.ok()) {
      rollout_.move_times.add(fmt::format("{}: the last pass sent {}, and the contents are equal",
                                          volume.name, format_bytes(sent)));
    }
    return as_failure(comparison, "the copy of " + volume.name + " differs");
  }

  // --- Restoring ---

  /// Deploys a job of the move with further `options`, and the jobs outside the move that it waits for.
  Answer deploy_job(const Deployment::Service& job, const Words& options = {}) const {
    for (const auto& name : job.after) {
      const auto& needed = rollout_.hosts.scope.service(name);
      if (!needed.job || !needed.runs_on(move_.to) || std::ranges::count(move_.services, &needed) > 0) {
        continue;
      }
      if (auto answer = new_host_.update({needed}, {}); !answer.ok()) return answer;
    }
    return restoring_host(options).update({job}, {});
  }

  Answer confirm_backup(const DataMove::Volume& volume) const {
    show("looking for the latest backup of " + volume.name);
    if (auto answer = deploy_job(*volume.restorer); !answer.ok()) return answer;
    const auto answer = restoring_host().run_job({volume.restorer->name, {"--print-time"}});
    if (!answer.ok()) return answer;
    const auto time = parse_backup_time(answer.log);
    if (!time) {
      return Answer::failure(
          fmt::format("job {} has not printed the time of a backup", volume.restorer->name));
    }

    rollout_.emit(Event::summary(
        fmt::format("The latest backup of {} is from {}.", volume.name, describe_backup_time(*time)),
        describe_newer(move_.migrations, *time)));
    rollout_.backup_times[volume.name] = *time;
    return rollout_.hooks.ask("Restore it?") ? Answer::success()
                                             : Answer::failure("the restore was declined");
  }

  /// Returns the option that lets a restore remove the locks of the previous hosts of the data, or none if
  /// one of them may be working.
  Words lost_hosts_option() const {
    const auto& scope = rollout_.hosts.scope;
    const auto may_be_working = [&](const std::string& host) {
      return std::ranges::count(scope.cluster.hosts, host, &Deployment::Host::name) > 0 &&
             !scope.absent.contains(host);
    };
    if (move_.from != move_.to && may_be_working(move_.from)) return {};
    if (std::ranges::any_of(move_.lost_hosts, may_be_working)) return {};
    const auto is_excluded = [&](const auto& host) {
      return may_be_working(host.name) && !scope.hosts.contains(host.name);
    };
    if (move_.lost_hosts.empty() && std::ranges::any_of(scope.cluster.hosts, is_excluded)) return {};
    return {"--lost-hosts=" + join({move_.lost_hosts.begin(), move_.lost_hosts.end()}, ",")};
  }

  Answer restore() {
    std::set<const Deployment::Service*> jobs;  // one may fill several volumes
    for (auto& volume : move_.volumes | std::views::filter(std::not_fn(is_copied))) {
      if (auto answer = receive(volume); !answer.ok()) return answer;
      jobs.insert(volume.restorer);
    }
    for (const auto* job : jobs) {
      show("restoring the backup with job " + job->name);
      may_have_claimed_ = true;
      if (auto answer = restoring_host(lost_hosts_option()).run_job({job->name}); !answer.ok()) {
        return as_failure(answer, "an earlier restore is still running");
      }
    }
    for (const auto& volume : move_.volumes | std::views::filter(std::not_fn(is_copied))) {
      const auto answer = new_host_.require_restored(volume.storage);
      if (!answer.ok()) return answer;
      show_notes(answer);
    }
    return Answer::success();
  }

  // --- Switching ---

  /// Makes the migrations pending that are newer than one of the backups. It precedes the end of the restore,
  /// so that a deployment which is interrupted cannot skip them.
  Answer forget_newer_migrations() const {
    for (const auto& volume : move_.volumes | std::views::filter(std::not_fn(is_copied))) {
      const auto time = rollout_.backup_times[volume.name];
      if (auto answer = forget_migrations(move_.migrations, time, rollout_.hosts); !answer.ok()) {
        return answer;
      }
    }
    return Answer::success();
  }

  /// Runs the jobs that guard the volumes. They claim the backups for a copy; a restore has already done
  /// that.
  Answer run_guards() {
    for (const auto* job : move_.services) {
      if (job->guards.empty()) continue;
      const bool has_copy = std::ranges::any_of(move_.volumes, [&](const auto& volume) {
        return is_copied(volume) && job->guards.contains(volume.name);
      });
      show("running job " + job->name);
      may_have_claimed_ = true;
      if (auto answer = deploy_job(*job, has_copy ? Words{"--claim"} : Words{}); !answer.ok()) {
        return as_failure(answer, "job " + job->name + " is still running");
      }
    }
    return Answer::success();
  }

  /// Lets the guards on the old host claim the backups for the old copy again.
  void reclaim_backups(const HostClient& host) const {
    for (const auto* job : move_.services) {
      if (job->guards.empty() || std::ranges::count(move_.stopped, job->name) == 0) continue;
      if (!host.with_options({"--moving", "--claim"})
               .update({.service = *job, .is_deployed = true}, {})
               .ok()) {
        rollout_.progress.note(
            move_.from,
            artifact::advice("if its backups are refused from now on, undo the change and run `herdc run "
                             "{} -- --claim`",
                             job->name));
      }
    }
  }

  /// Completes the new copy, and makes it the valid one.
  Answer commit() {
    for (const auto& volume : move_.volumes | std::views::filter(is_copied)) {
      if (auto answer = copy_last(volume); !answer.ok()) return answer;
    }
    if (auto answer = restore(); !answer.ok()) return answer;
    if (auto answer = forget_newer_migrations(); !answer.ok()) return answer;
    if (auto answer = new_host_.seal_volumes(move_); !answer.ok()) return answer;
    return move_.has_old_copy() ? old_host().leave_volumes(move_) : Answer::success();
  }

  /// Returns the services to test. One that needs another service of the move is left out, because it could
  /// not reach that one's test container. A restore has no tests, because the user has given up the old copy.
  std::vector<const Deployment::Service*> tested_services() const {
    auto services = move_.services;
    std::erase_if(services, [&](const auto* service) {
      const auto is_needed = [&](const auto* other) {
        return !other->job && service->after.contains(other->name);
      };
      return move_.is_restore() || service->job || std::ranges::any_of(move_.services, is_needed);
    });
    return services;
  }

  /// Returns the notes of the tests, or the first failure.
  Answer test_services() {
    auto result = Answer::success();
    for (const auto* service : tested_services()) {
      show(fmt::format("testing {} where no client can reach it", service->name));
      has_started_tests_ = true;
      const auto answer = new_host_.test_service(*service);
      if (!answer.ok()) return as_failure(answer, service->name + " has not become healthy");
      result.notes.insert(result.notes.end(), answer.notes.begin(), answer.notes.end());
    }
    return result;
  }

  /// A failure is only noted, because the service is down until the next step, and a client's update repairs
  /// its names too.
  void redirect_clients() const {
    Names hosts;
    for (const auto& host : move_.clients | std::views::keys) hosts.insert(host);
    const auto follow = [&](const HostClient& host) { return host.tolerating(1).follow(move_); };
    for (const auto& [host, answer] : on_each(rollout_.hosts, hosts, follow)) {
      if (answer.ok()) continue;
      rollout_.progress.note(host,
                             "its services have the old address until their update: " + answer.reason());
    }
  }

  /// Makes the old copy the valid one again, and starts its services. Returns `failure`.
  Answer go_back(Answer failure) const {
    if (move_.from.empty()) return failure;
    show("returning to the old copy");
    const int interrupts = platform::InterruptCounter::count();
    for (const auto* service : tested_services()) {
      // A failure is harmless, because no client can reach a test container.
      if (has_started_tests_) new_host_.tolerating(interrupts).discard_test(*service);
    }
    const auto host = old_host().tolerating(interrupts);
    if (const auto answer = host.thaw_volumes(move_); !answer.ok()) {
      rollout_.progress.note(move_.from,
                             fmt::format("{} MAY NOT BE RUNNING; repeat the command to finish the move: {}",
                                         join(move_.stopped, ", "), answer.reason()));
      return failure;
    }
    for (const auto& name : move_.stopped) {
      const auto* service = rollout_.hosts.scope.cluster.find_service(name);
      if (service != nullptr && service->job) continue;
      const auto answer = host.start_stopped(name);
      rollout_.progress.note(move_.from, answer.ok() ? name + " is running on its old copy again"
                                                     : name + " IS NOT RUNNING: " + answer.reason());
    }
    if (may_have_claimed_ && move_.has_old_copy()) reclaim_backups(host);
    return failure;
  }

  DataMove move_;
  const Attempt& attempt_;
  Rollout& rollout_;
  const HostClient& new_host_;
  Names hidden_;  ///< the new directories of the volumes whose old ones are in a private directory
  bool has_started_tests_ = false;
  bool may_have_claimed_ = false;  ///< a job on the new host may have raised the generation of the backups
};

void note_old_copies(const DataMove& move, Rollout& rollout) {
  Names kept;
  for (const auto& volume : move.volumes) {
    const bool is_deleted = rollout.hosts.scope.deleted_copies.contains(volume.old_name);
    if (!volume.old_storage.empty() && !is_deleted) kept.insert(volume.old_name);
  }
  if (!kept.empty()) rollout.progress.note(move.from, describe_unused_copies(kept));
}

}  // namespace

Outcome run(const PrepareMove& preparation, const Attempt& attempt) {
  return Outcome::of(Mover(preparation.move, attempt).prepare());
}

Outcome run(const SwitchData& change, const Attempt& attempt) {
  return Outcome::repeating_if_waiting(Mover(change.move, attempt).switch_over());
}

Outcome run(const FenceData& fence, const Attempt& attempt) {
  const auto& move = fence.move;
  if (move.has_old_copy()) {
    if (auto answer = attempt.host.freeze(move); !answer.ok()) return Outcome::repeating_if_waiting(answer);
    if (auto answer = attempt.host.leave_volumes(move); !answer.ok()) return Outcome::of(answer);
  }
  return Outcome::of(
      HostClient(attempt.rollout.hosts, move.to).forget_lost_host(move.from, fence.restored_storage));
}

Answer forget_migrations(const std::vector<Migration>& migrations, std::int64_t since, const Hosts& hosts) {
  for (const auto& migration : migrations) {
    const HostClient host(hosts, migration.job->hosts.front());
    if (auto answer = host.forget_runs(*migration.job, since); !answer.ok()) return answer;
  }
  return Answer::success();
}

void conclude_moves(Rollout& rollout, bool has_succeeded) {
  for (const auto& step : rollout.plan.stages | std::views::join) {
    if (!step.is<SwitchData>() || !step.is_done) continue;
    const auto& move = step.as<SwitchData>()->move;
    if (has_succeeded) {
      note_old_copies(move, rollout);
    } else {
      rollout.progress.note(
          move.to,
          fmt::format("has the data of {} now, which MAY BE DOWN or unreachable until you deploy again",
                      step.name()));
    }
  }
  if (const auto lines = rollout.move_times.summary(); has_succeeded && !lines.empty()) {
    rollout.emit(Event::summary("Moved:", lines));
  }
}

Outcome run(const DeleteCopy& deletion, const Attempt& attempt) {
  return Outcome::of(attempt.host.delete_copy(deletion.storage));
}

}  // namespace herdc::deploy
