#include "compiler/backend/chronos/schedule.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <optional>

namespace herdc::chronos {
namespace {

constexpr int hour = 60, day = 24 * hour, week = 7 * day;  // in minutes

/// Returns the interval between `points` that repeat with the given period, unless it varies.
std::optional<int> even_step(const std::set<int>& points, int length) {
  const int count = static_cast<int>(points.size()), step = length / count;
  const auto is_on_grid = [&](int point) { return (point - *points.begin()) % step == 0; };
  return length % count == 0 && std::ranges::all_of(points, is_on_grid) ? std::optional(step) : std::nullopt;
}

/// Formats an interval. `minutes` counts from the start of the month; January 1, 2001 was a Monday.
std::string interval(int month, int minutes, const std::string& period) {
  return fmt::format("R/2001-{:02}-{:02}T{:02}:{:02}:00Z/{}", month, 1 + minutes / day, minutes % day / hour,
                     minutes % hour, period);
}

Failure uneven() {
  return {"these times are not evenly spaced"};
}

Result<std::string> within_week(const std::set<int>& weekdays, const std::set<int>& times, bool is_utc) {
  std::set<int> points;
  for (const int weekday : weekdays) {
    for (const int time : times) points.insert((weekday - 1) * day + time);
  }
  const auto step = even_step(points, week);
  if (!step) return uneven();
  // Chronos adds days and months in the job's time zone, but hours as elapsed time.
  if (!is_utc && *step > hour && *step < day) {
    return Failure{"outside UTC, these times would shift whenever daylight saving time starts or ends"};
  }
  return interval(1, *points.begin(),
                  *step % day == 0    ? fmt::format("P{}D", *step / day)
                  : *step % hour == 0 ? fmt::format("PT{}H", *step / hour)
                                      : fmt::format("PT{}M", *step));
}

Result<std::string> within_year(const std::set<int>& months, int date, int time) {
  constexpr std::array lengths = {31, 28, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31};
  const auto step = even_step(months, 12);
  if (!step) return uneven();
  for (const int month : months) {
    if (date > lengths.at(static_cast<std::size_t>(month - 1))) {
      return Failure{fmt::format("some of these months have no day {}", date)};
    }
  }
  return interval(*months.begin(), (date - 1) * day + time, fmt::format("P{}M", *step));
}

}  // namespace

Result<std::string> repeating_interval(const CronSchedule& schedule, bool is_utc) {
  std::set<int> times;
  for (const int hours : schedule.hours) {
    for (const int minutes : schedule.minutes) times.insert(hours * hour + minutes);
  }
  const bool every_date = schedule.days.size() == 31, every_weekday = schedule.weekdays.size() == 7;
  const bool every_month = schedule.months.size() == 12;
  if (schedule.either_day) {
    return every_month && (every_date || every_weekday) ? within_week({1, 2, 3, 4, 5, 6, 7}, times, is_utc)
                                                        : Result<std::string>(uneven());
  }
  if (every_month && every_date) return within_week(schedule.weekdays, times, is_utc);
  if (every_weekday && schedule.days.size() == 1 && times.size() == 1) {
    return within_year(schedule.months, *schedule.days.begin(), *times.begin());
  }
  return uneven();
}

}  // namespace herdc::chronos
