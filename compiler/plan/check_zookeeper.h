#pragma once

#include "compiler/plan/plan.h"

/// What the standard library's ZooKeeper is told once and then keeps in /data: its number, and the ports of
/// all members (stdlib/zookeeper/start.sh).
namespace herdc::plan {

/// Whether the step tells a member another port than its data has.
bool changes_stored_port(const Side& before, const Side& after, const Step& step);

/// Reports that, and another number. Numbers that moved in herd.lock are reported before.
void check_zookeeper(const Side& before, const Side& after, const std::vector<Step>& steps,
                     DiagnosticSink& sink);

}  // namespace herdc::plan
