#pragma once

#include "tools/deploy/executor/events.h"
#include "tools/deploy/executor/hosts.h"

namespace herdc::deploy {

/// Emits an error, with the missing firewall rules, for each port of a service that accepts a connection from
/// its own host but not from the host of a client. Ignores the hosts that do not answer.
void report_blocked_ports(const Hosts& hosts, const EventSink& emit);

/// Returns a sink that forwards to `emit`, and calls `report_blocked_ports` before the first error. A blocked
/// port makes its clients fail, and their errors do not show the cause.
EventSink explaining_blocked_ports(const Hosts& hosts, const EventSink& emit);

}  // namespace herdc::deploy
