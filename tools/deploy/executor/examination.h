#pragma once

#include <mutex>

#include "tools/deploy/executor/identities.h"
#include "tools/deploy/planner/judgement.h"

namespace herdc::deploy {

/// Gathers the rows of `herdc status` before and after the steps of a deployment, and judges them.
class Examination {
 public:
  /// Takes the rows of the selection from the `reports` of the plan, which must include the checks. Examines
  /// the dependents, also on the reachable hosts outside the scope.
  Examination(const Hosts& hosts, KnownHosts& known, const HostReports& reports);

  /// Examines the selection and its dependents before maintenance, which `judge_maintenance` then judges.
  Examination(const Hosts& hosts, KnownHosts& known);

  /// Judges a deployment that has changed nothing. Contacts no host.
  Judgement judge_unchanged() const;

  /// Probes a host after the last change of the deployment, and keeps the answer for `judge_changed`. Several
  /// threads may call this at once.
  ReportAnswer examine_finally(const std::string& host);

  /// Examines everything again, and judges that. Repeats this for `Settings::wait_seconds` while the
  /// judgement may improve. Returns std::nullopt after an interrupt.
  std::optional<Judgement> judge_changed(const EventSink& emit);

 private:
  void add_dependents(std::vector<StatusRow>& rows) const;

  const Hosts& hosts_;
  const Scope selection_;   ///< without the retired hosts and the overrides
  const Scope dependents_;  ///< its `only` is empty if there are none
  const Hosts selected_hosts_{hosts_, selection_};
  const bool is_maintenance_ = false;
  std::vector<StatusRow> before_;
  std::mutex mutex_;  ///< guards the member below
  std::map<std::string, ReportAnswer> final_answers_;
};

}  // namespace herdc::deploy
