#pragma once

#include "tools/deploy/executor/images.h"

/// The execution of a plan, stage by stage. steps.h has the functions of each type of step.
namespace herdc::deploy {

/// Returns the answer of a host's probe.
using Examiner = std::function<ReportAnswer(const std::string& host)>;

/// What a rollout needs from its session.
struct Hooks {
  std::function<bool(const std::string& host)> redeploy = {};  ///< carries out a `Redeploy`
  /// See `Request::ask`.
  std::function<bool(const std::string& question)> ask = [](const std::string&) { return true; };
  /// If set, probes an updated host after the last step, so that the caller need not examine it again.
  Examiner examine_finally = {};
  /// If set, is called once or twice when the routes work, unless the rollout ends directly afterwards.
  std::function<void()> on_serving = {};
};

struct RolloutResult {
  bool has_succeeded = false;
  Names abandoned = {};  ///< the hosts that may still be running a step
};

/// Runs the stages of `plan` on hosts that are locked, marks each finished step as done, and adds manual
/// steps to its notes.
///
/// Fails after an error event or an interrupt. No further step starts then, and drained servers are returned
/// to their proxies. After an error, services whose routes have stopped working are rolled back.
RolloutResult execute(Plan& plan, const Hosts& hosts, ImageArchives& archives, const EventSink& emit,
                      const Hooks& hooks);

}  // namespace herdc::deploy
