#pragma once

#include <set>
#include <string_view>

#include "compiler/support/base/result.h"

namespace herdc {

/// The times that a cron expression selects. No set is empty.
struct CronSchedule {
  std::set<int> minutes;   ///< 0 to 59
  std::set<int> hours;     ///< 0 to 23
  std::set<int> days;      ///< 1 to 31
  std::set<int> months;    ///< 1 to 12
  std::set<int> weekdays;  ///< 1 (Monday) to 7 (Sunday)
  /// Whether a date needs to match only one of `days` and `weekdays`. Otherwise it must match both.
  bool either_day = false;
};

/// Parses five fields, or a nickname such as `@daily`. The failure explains what is wrong with the text.
/// Source: crontab(5) of Debian's cron 3.0pl1.
Result<CronSchedule> parse_cron(std::string_view text);

/// Returns whether any date matches `schedule`. February 30 does not, but February 29 does.
bool can_fire(const CronSchedule& schedule);

}  // namespace herdc
