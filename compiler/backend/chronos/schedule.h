#pragma once

#include <string>

#include "compiler/support/base/cron.h"

namespace herdc::chronos {

/// The schedule of a job that never starts by itself. `R0` does not work: a manual run decrements it to -1,
/// which means forever (`JobUtils.skipForward`). A later year overflows `JobScheduler.nanosUntilNextJob`.
inline constexpr const char* manual_schedule = "R/2200-01-01T00:00:00Z/P1D";

/// Converts a cron schedule that can fire to an ISO 8601 repeating interval: "R/2001-01-01T03:00:00Z/P1D".
///
/// The start is the first matching time in 2001, which launch.sh advances to the next one. The failure
/// explains why no interval selects exactly the same times.
Result<std::string> repeating_interval(const CronSchedule& schedule, bool is_utc);

}  // namespace herdc::chronos
