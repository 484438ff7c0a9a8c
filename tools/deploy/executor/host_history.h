#pragma once

#include "tools/deploy/executor/host_client.h"
#include "tools/deploy/planner/history.h"

/// Reads and writes the history on the hosts.
namespace herdc::deploy {

/// Returns an entry for a command that this process starts now.
HistoryEntry start_entry(std::string command);

/// Returns `entry` with the result of its command.
HistoryEntry end_entry(HistoryEntry entry, bool succeeded);

/// Appends `entry` to the logs of `preferred`, if that host keeps one, and of the first hosts, so that it
/// survives the loss of one. Warns if none of them can be reached.
void append_entry(const Hosts& hosts, const std::string& preferred, const HistoryEntry& entry,
                  const EventSink& emit);

/// Returns the history of all hosts in the scope. Warns about each that cannot be read, and fails if none
/// can.
Result<History> read_history(const Hosts& hosts, const EventSink& emit);

}  // namespace herdc::deploy
