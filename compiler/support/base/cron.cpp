#include "compiler/support/base/cron.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "compiler/support/base/text.h"

namespace herdc {
namespace {

struct CronField {
  std::string_view title;
  std::set<int> CronSchedule::* values;
  int first, last;
  std::string_view names = {};  ///< The names of the values from `first` on, separated by spaces.
};

constexpr std::array cron_fields = {
    CronField{"minute", &CronSchedule::minutes, 0, 59},
    CronField{"hour", &CronSchedule::hours, 0, 23},
    CronField{"day of the month", &CronSchedule::days, 1, 31},
    CronField{"month", &CronSchedule::months, 1, 12, "jan feb mar apr may jun jul aug sep oct nov dec"},
    CronField{"day of the week", &CronSchedule::weekdays, 0, 7, "sun mon tue wed thu fri sat"},
};

constexpr std::pair<std::string_view, std::string_view> cron_nicknames[] = {
    {"@hourly", "0 * * * *"},  {"@daily", "0 0 * * *"},  {"@midnight", "0 0 * * *"}, {"@weekly", "0 0 * * 0"},
    {"@monthly", "0 0 1 * *"}, {"@yearly", "0 0 1 1 *"}, {"@annually", "0 0 1 1 *"},
};

/// Returns the value of one or two digits, or -1.
int small_number(const std::string& text) {
  return !text.empty() && text.size() <= 2 && std::ranges::all_of(text, is_digit) ? std::stoi(text) : -1;
}

Result<int> parse_cron_value(const std::string& text, const CronField& field) {
  const auto names = split(field.names, " ");
  if (const auto name = std::ranges::find(names, to_lower(text)); name != names.end() && !text.empty()) {
    return field.first + static_cast<int>(name - names.begin());
  }
  if (const int value = small_number(text); value >= field.first && value <= field.last) return value;
  return Failure{fmt::format("the {} must be from {} to {}{}, found `{}`", field.title, field.first,
                             field.last, field.names.empty() ? "" : " or a three-letter name", text)};
}

/// Adds the values of `*`, `A` or `A-B` to `values`. The forms other than `A` may end with `/STEP`.
Status add_cron_range(const std::string& item, const CronField& field, std::set<int>& values) {
  const auto slash = item.find('/');
  const bool has_step = slash != std::string::npos;
  const auto range = item.substr(0, slash);
  const auto dash = range.find('-');
  const bool is_single = range != "*" && dash == std::string::npos;
  const auto first = range == "*" ? field.first : parse_cron_value(range.substr(0, dash), field);
  if (!first) return first.failure();
  const auto last = range == "*" ? field.last
                    : is_single  ? first
                                 : parse_cron_value(range.substr(dash + 1), field);
  if (!last) return last.failure();
  const int step = has_step ? small_number(item.substr(slash + 1)) : 1;
  if (step < 1 || step > field.last + 1) {
    return Failure{fmt::format("the step in `{}` must be from 1 to {}", item, field.last + 1)};
  }
  if (has_step && is_single) {
    return Failure{fmt::format("a step needs `*` or a range; write `{}-{}/{}`", range, field.last, step)};
  }
  if (*first > *last) return Failure{fmt::format("the range `{}` ends before it starts", range)};
  for (int value = *first; value <= *last; value += step) values.insert(value);
  return success();
}

}  // namespace

Result<CronSchedule> parse_cron(std::string_view text) {
  for (const auto& [nickname, expression] : cron_nicknames) {
    if (text == nickname) return parse_cron(expression);
  }
  auto words = split(replace_all(text, "\t", " "), " ");
  std::erase(words, "");
  if (words.size() != cron_fields.size()) {
    return Failure{
        "write the minute, hour, day of the month, month and day of the week, as in \"0 3 * * *\""};
  }
  CronSchedule schedule;
  for (std::size_t i = 0; i < words.size(); ++i) {
    for (const auto& item : split(words[i], ",")) {
      if (const auto added = add_cron_range(item, cron_fields[i], schedule.*cron_fields[i].values); !added) {
        return added.failure();
      }
    }
  }
  if (schedule.weekdays.erase(0) > 0) schedule.weekdays.insert(7);
  // cron looks only at the first character, so `*/2` counts as unrestricted here.
  schedule.either_day = !words[2].starts_with('*') && !words[4].starts_with('*');
  return schedule;
}

bool can_fire(const CronSchedule& schedule) {
  constexpr std::array lengths = {31, 29, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31};
  // Every date falls on every day of the week in some year.
  return schedule.either_day || std::ranges::any_of(schedule.months, [&](int month) {
           return *schedule.days.begin() <= lengths[static_cast<std::size_t>(month - 1)];
         });
}

}  // namespace herdc
