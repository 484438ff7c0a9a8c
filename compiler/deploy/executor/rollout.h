#pragma once

#include "compiler/deploy/executor/images.h"
#include "compiler/deploy/executor/progress.h"

namespace herdc::deploy {

struct Hooks {
  std::function<void()> between_batches = [] {};               ///< is called regularly
  std::function<bool(const std::string& host)> redeploy = {};  ///< carries out a step of that kind
};

/// Runs the stages of `plan` on hosts that are locked, marks each finished step as done, and adds manual
/// steps to its notes.
///
/// Returns false after an error event or an interrupt. No further step starts then, and drained servers are
/// returned to their proxies. After an error, services whose routes have stopped working are rolled back.
/// `abandoned` receives the hosts that may still be running a step.
bool execute(Plan& plan, const Hosts& hosts, ImageArchives& archives, const EventSink& emit,
             const Hooks& hooks, Names& abandoned);

}  // namespace herdc::deploy
