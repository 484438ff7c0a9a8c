#pragma once

#include "tools/deploy/executor/rollout/rollout.h"
#include "tools/deploy/planner/judgement.h"

namespace herdc::deploy {

/// Emits the URLs of the routes that the hosts in `scope` serve, if there are any.
void show_routes(const Scope& scope, const EventSink& emit);

/// The last output of a command that has planned changes, or has tried to.
class Summary {
 public:
  /// How the command has ended.
  struct Ending {
    bool has_succeeded = false;
    bool is_dry_run = false;
    bool has_applied = false;  ///< the plan was accepted, and its steps have started
    bool has_shown_routes = false;
    double seconds = 0;    ///< see `Request::elapsed_seconds`
    Names abandoned = {};  ///< see `RolloutResult`
    /// Of a deployment whose steps have succeeded, unless it was interrupted afterwards.
    std::optional<Judgement> judgement = {};

    bool is_unhealthy() const { return judgement && !judgement->has_passed(); }
  };

  Summary(const Scope& scope, const Plan& plan, Ending ending, const EventSink& emit)
      : scope_(scope), plan_(plan), ending_(std::move(ending)), emit_(emit) {}

  /// Emits the manual steps and the result.
  void show() const;

 private:
  void say(std::string message, Words details = {}) const;
  void show_maintenance() const;
  void show_stopped_deployment() const;
  void show_deployment() const;
  void show_judgement() const;
  /// Lists the hosts on which each service, pool and scheduler has and has not been updated.
  Words describe_state() const;
  /// Returns the hosts that the finished steps have drained and not put back.
  Names drained_hosts() const;
  /// Returns whether the deployment has left out something that the source declares.
  bool is_partial() const;

  const Scope& scope_;
  const Plan& plan_;
  const Ending ending_;
  const EventSink& emit_;
};

}  // namespace herdc::deploy
