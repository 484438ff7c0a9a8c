#pragma once

#include "tools/deploy/executor/rollout/rollout.h"
#include "tools/deploy/executor/rollout/routes.h"
#include "tools/deploy/executor/rollout/traffic.h"

namespace herdc::deploy {

/// Watches the containers that have been updated, because one may fail after its first health check, and
/// rolls them back. Each `Step` is an `UpdateService`.
class Updates {
 public:
  Updates(const Hosts& hosts, Progress& progress, const Traffic& traffic, const RouteMonitor& routes)
      : hosts_(hosts), progress_(progress), traffic_(traffic), routes_(routes) {}

  /// Records that a step has left its container running. Several threads may call this at once.
  void add(Step& step, const ServiceReport& container);

  /// Checks the first host of the same service, which has run longest, and the hosts since the last check.
  /// Checking all of them would make a rolling update quadratic.
  void recheck_before(const Batch& batch);
  /// Waits until each container has run for the `watch_seconds` of its service. Calls `on_serving` if
  /// the routes work before that.
  void watch(const std::function<void()>& on_serving) const;
  /// Fails the deployment unless each container has kept running. `examine` may be empty.
  void recheck_all(const Examiner& examine) const;

  /// Deploys the version that the host had before `step`.
  void roll_back(Step& step) const;
  /// Rolls back the replaced services that the proxies no longer reach. A route may keep working until its
  /// last host has the new version, so the check after each batch can miss them. Returns the names of those
  /// that it leaves to `undo_handovers`.
  Names roll_back_unreachable() const;

 private:
  using Clock = std::chrono::steady_clock;

  struct Update {
    Step* step;
    const UpdateService* work;  ///< of `step`
    std::string restart_count;  ///< when it was found healthy
  };

  void recheck(const std::vector<Update>& updates, const Examiner& examine = {}) const;
  void recheck_host(const std::string& host, const std::vector<Update>& updates,
                    const Examiner& examine) const;
  /// Fails the deployment unless `container`, which is null if `answer` lacks it, has kept running.
  void require_stable(const Update& update, const ServiceReport* container, const Answer& answer) const;

  const Hosts& hosts_;
  Progress& progress_;
  const Traffic& traffic_;
  const RouteMonitor& routes_;
  std::mutex mutex_;
  std::vector<Update> updates_;  ///< in order
  std::size_t rechecked_ = 0;    ///< their number at the last check
  Clock::time_point watched_until_ = {};
};

/// Returns the work of a step that is known to be an update.
const UpdateService& update_of(const Step& step);

/// Returns the script that an update runs.
HostClient::Script script_of(const UpdateService& update);

}  // namespace herdc::deploy
