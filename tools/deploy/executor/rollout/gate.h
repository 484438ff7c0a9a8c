#pragma once

#include "tools/deploy/executor/host_client.h"

namespace herdc::deploy {

/// The built-in rolling-update gate. Returns why `step` of `stage` must not stop its container now, or "" if
/// it may or if its service does not use this gate.
///
/// A healthy member may stop only while all other members are healthy, including those outside the scope, and
/// the leader only after the others. The deployment lock keeps two members from being updated at once.
std::string find_gate_objection(const Hosts& hosts, const Stage& stage, const Step& step);

}  // namespace herdc::deploy
