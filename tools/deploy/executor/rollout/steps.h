#pragma once

#include "tools/deploy/executor/rollout/failed_launches.h"
#include "tools/deploy/executor/rollout/move_times.h"
#include "tools/deploy/executor/rollout/rollout.h"
#include "tools/deploy/executor/rollout/updates.h"

/// Carries out the steps of a plan. The functions of each type of work decide what it calls, which answers
/// let it be repeated, and when it is rolled back.
namespace herdc::deploy {

/// What the steps of one plan share.
struct Rollout {
  const Hosts& hosts;
  Plan& plan;
  ImageArchives& archives;
  const Hooks& hooks;
  const EventSink& emit;
  Progress progress{plan, emit};
  Traffic traffic{hosts, plan, progress};
  RouteMonitor routes{hosts, plan, progress};
  Updates updates{hosts, progress, traffic, routes};
  FailedLaunches failed_launches{hosts.scope};
  MoveTimes move_times = {};
  std::map<std::string, std::int64_t> backup_times = {};  ///< those that the user has confirmed, by volume
};

/// One run of a step.
struct Attempt {
  Step& step;
  const HostClient& host;  ///< of the step
  Rollout& rollout;
};

/// How an attempt has ended. The notes of a step that is done are its manual steps.
struct Outcome {
  enum class State {
    done,
    on_trial,      ///< the step counts as done, but runs again later; see planner/trials.h
    postponed,     ///< the next round repeats the step
    failed,        ///< the deployment stops
    failed_alone,  ///< the deployment continues with the stages that do not depend on the step
  };

  State state;
  Answer answer;

  /// Returns `done` if the operation has succeeded, and otherwise `failed`.
  static Outcome of(Answer answer);
  /// Works like `of`, but postpones a step whose script has to wait.
  static Outcome repeating_if_waiting(Answer answer);
  /// Works like `of`, but accepts a script that waits only for its manual steps.
  static Outcome accepting_manual_steps(Answer answer);
};

/// Calls `body` for each step of a batch, on as many hosts at once as the settings allow.
void for_each_step(const Batch& batch, const Rollout& rollout, const std::function<void(Step&)>& body);

/// Calls `run` for a step, and reports its outcome.
void run_step(Step& step, Rollout& rollout, int tolerated_interrupts = 0);

/// Calls `run_step` for each step of a batch. Starts none once the deployment must stop.
void run_steps(const Batch& batch, Rollout& rollout, int tolerated_interrupts = 0);

/// Runs a batch whose first step has the given work. The overloads below surround it with further calls.
template <class Type>
void run_batch(const Type&, const Batch& batch, Rollout& rollout) {
  run_steps(batch, rollout);
}

// --- host_steps.cpp ---

Outcome run(const TakeOver&, const Attempt& attempt);
Outcome run(const DeliverFiles& files, const Attempt& attempt);
Outcome run(const SetUpHost&, const Attempt& attempt);
Outcome run(const DeliverImages& images, const Attempt& attempt);
Outcome run(const RemoveAdopted& removal, const Attempt& attempt);
Outcome run(const RemoveOldImages&, const Attempt& attempt);
Outcome run(const Retire&, const Attempt& attempt);

// --- tunnel_steps.cpp ---

Outcome run(const Encrypt&, const Attempt& attempt);
void run_batch(const Encrypt&, const Batch& batch, Rollout& rollout);
Outcome run(const Decrypt&, const Attempt& attempt);
void run_batch(const Decrypt&, const Batch& batch, Rollout& rollout);
Outcome run(const RevokeKeys&, const Attempt& attempt);

// --- service_steps.cpp ---

Outcome run(const UpdateService& update, const Attempt& attempt);
void run_batch(const UpdateService&, const Batch& batch, Rollout& rollout);
Outcome run(const AwaitService& wait, const Attempt& attempt);
Outcome run(const KeepStopped& stop, const Attempt& attempt);
Outcome run(const ChangeMembers& change, const Attempt& attempt);
Outcome run(const RemoveService& removal, const Attempt& attempt);
void run_batch(const RemoveService&, const Batch& batch, Rollout& rollout);
Outcome run(const RestoreServers&, const Attempt& attempt);
Outcome run(const GiveLogin& login, const Attempt& attempt);
Outcome run(const ExcludeHosts& exclusion, const Attempt& attempt);

// --- handover_steps.cpp ---

Outcome run(const StopService& stop, const Attempt& attempt);
Outcome run(const HoldRoutes& hold, const Attempt& attempt);
Outcome run(const ConfirmRoutes& confirmation, const Attempt& attempt);

/// Undoes the `steps_to_undo` after a failure, unless the deployment was interrupted or has lost a host.
void undo_handovers(Rollout& rollout, const Names& broken = {});
/// Adds a note for each proxy that still holds routes.
void note_held_routes(Rollout& rollout);

// --- data_steps.cpp ---

Outcome run(const PrepareMove& preparation, const Attempt& attempt);
Outcome run(const SwitchData& change, const Attempt& attempt);
Outcome run(const FenceData& fence, const Attempt& attempt);
Outcome run(const DeleteCopy& deletion, const Attempt& attempt);

/// Makes those of `migrations` pending that have succeeded at or after a time, in seconds since 1970.
Answer forget_migrations(const std::vector<Migration>& migrations, std::int64_t since, const Hosts& hosts);

/// Reports what the moves have cost and have left behind, or that their services may be down.
void conclude_moves(Rollout& rollout, bool has_succeeded);

// --- scheduler_steps.cpp ---

Outcome run(const ProvisionAgent&, const Attempt& attempt);
Outcome run(const PruneAgent&, const Attempt& attempt);
Outcome run(const Launch& launch, const Attempt& attempt);
Outcome run(const StopWorkloads& stop, const Attempt& attempt);
void run_batch(const StopWorkloads&, const Batch& batch, Rollout& rollout);
Outcome run(const RestartApp& restart, const Attempt& attempt);
Outcome run(const MarkAgent& mark, const Attempt& attempt);
Outcome run(const AwaitApps& wait, const Attempt& attempt);

// --- maintenance_steps.cpp ---

Outcome run(const MarkHost& mark, const Attempt& attempt);
void run_batch(const MarkHost& mark, const Batch& batch, Rollout& rollout);
Outcome run(const Reboot& reboot, const Attempt& attempt);
Outcome run(const FetchOs& fetch, const Attempt& attempt);
Outcome run(const Reinstall&, const Attempt& attempt);
Outcome run(const Redeploy&, const Attempt& attempt);

}  // namespace herdc::deploy
