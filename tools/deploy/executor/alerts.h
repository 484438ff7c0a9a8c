#pragma once

#include <thread>

#include "tools/deploy/executor/display/summary.h"
#include "tools/deploy/executor/host_client.h"
#include "tools/deploy/executor/identities.h"

/// What commands do with the alerts of a cluster. See docs/reference/alerts.md.
namespace herdc::deploy {

/// Silences the alerts that a plan would cause, until `end` is called. Does nothing without alerts.
///
/// The silence is short and is renewed, so it also expires if herdc is killed.
class Silence {
 public:
  /// Emits a warning if the alerts are running but cannot be silenced. `entry` describes the command.
  Silence(const Hosts& hosts, const Plan& plan, const HistoryEntry& entry, const EventSink& emit);
  Silence(const Silence&) = delete;

  /// After a success, the silence lasts until the hosts have reported their new state. Otherwise it ends at
  /// once, so that the failures are reported before a retry can silence them again.
  void end(bool has_succeeded);

 private:
  void call(const Words& arguments, const std::string& warning) const;

  const Hosts& hosts_;
  const EventSink& emit_;
  Words arguments_;  ///< of the notifier's command
  std::jthread renewals_;
};

/// Emits a warning for each new host that the alerts will not know, because the scope leaves out its exporter
/// or every evaluator.
void warn_of_unmonitored_hosts(const Scope& scope, const Identities& identities, const EventSink& emit);

/// Sends the result of a deployment as a message, if the alerts ask for that. Emits a warning on failure.
void post_deployment(const Hosts& hosts, const HistoryEntry& entry, const Summary::Ending& ending,
                     const EventSink& emit);

/// Sends a test message, and waits until each receiver has accepted it. Returns false after an error event.
/// The cluster must have alerts.
bool test_alerts(const Hosts& hosts, const EventSink& emit);

}  // namespace herdc::deploy
