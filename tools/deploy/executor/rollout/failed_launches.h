#pragma once

#include "tools/deploy/planner/planner.h"

namespace herdc::deploy {

/// Lets a deployment continue after a launch has failed, with the launches and the proxies that need none of
/// the broken apps.
class FailedLaunches {
 public:
  explicit FailedLaunches(const Scope& scope) : scope_(scope) {}

  bool any() const { return !launchers_.empty(); }

  /// Records a launch that has failed or was skipped. A launcher reports only the apps and jobs that have
  /// succeeded, so those that `report` lacks count as broken.
  void add(const Deployment::Launcher& launcher, const HostReport& report);

  /// Returns whether to skip the rest of the stage of `step`. A launch that is skipped counts as failed.
  bool skip(const Step& step);

 private:
  bool has_broken(const Names& names) const;
  /// Returns whether the stage of `step` needs an app that is broken, or is not worth running without it.
  bool is_held_up(const Step& step) const;

  const Scope& scope_;
  Names launchers_;  ///< the launchers that have failed or were skipped
  Names broken_;     ///< the apps and jobs that have failed or were skipped
  /// Set once a party of a handover has been skipped. The later parties rely on it, so they are skipped too.
  bool has_skipped_party_ = false;
};

}  // namespace herdc::deploy
