#pragma once

#include <thread>

#include "compiler/deploy/executor/display/summary.h"
#include "compiler/deploy/executor/host_client.h"

/// What commands do with the alerts of a cluster. See docs/reference/alerts.md.
namespace herdc::deploy {

/// Silences the alerts that a plan would cause, while this object exists. Does nothing without alerts.
///
/// The silence is short and is renewed. So it also ends if herdc is killed, and it outlasts the command only
/// until the hosts have reported their new state.
class Silence {
 public:
  /// Emits a warning if the alerts are running but cannot be silenced. `entry` describes the command.
  Silence(const Hosts& hosts, const Plan& plan, const HistoryEntry& entry, const EventSink& emit);
  Silence(const Silence&) = delete;
  ~Silence();

 private:
  const Hosts& hosts_;
  Words arguments_;  ///< of the notifier's command
  std::jthread renewals_;
};

/// Sends the result of a deployment as a message, if the alerts ask for that. Emits a warning on failure.
void post_deployment(const Hosts& hosts, const HistoryEntry& entry, const Summary::Ending& ending,
                     const EventSink& emit);

/// Sends a test message, and waits until each receiver has accepted it. Returns false after an error event.
/// The cluster must have alerts.
bool test_alerts(const Hosts& hosts, const EventSink& emit);

}  // namespace herdc::deploy
