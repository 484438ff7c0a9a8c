#include "tools/cli/log_time.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "compiler/support/base/regex.h"

namespace herdc::cli {
namespace {

/// Parses a sequence of numbers with units, as Go's `time.ParseDuration` does, and also accepts days.
std::optional<std::chrono::duration<double>> parse_log_duration(std::string_view text) {
  static const Regex grammar(R"(([0-9]{1,12}(\.[0-9]{1,9})?(ms|s|m|h|d))+)");
  static const std::map<std::string_view, double> seconds_in = {
      {"ms", 0.001}, {"s", 1}, {"m", 60}, {"h", 3600}, {"d", 86400}};
  if (!grammar.matches(text)) return std::nullopt;
  double seconds = 0;
  while (!text.empty()) {
    const auto unit_start = text.find_first_of("mshd");
    const auto unit_end = std::min(text.find_first_not_of("mshd", unit_start), text.size());
    const auto unit = text.substr(unit_start, unit_end - unit_start);
    seconds += std::stod(std::string(text.substr(0, unit_start))) * seconds_in.at(unit);
    text.remove_prefix(unit_end);
  }
  return std::chrono::duration<double>(seconds);
}

}  // namespace

std::optional<LogTime> parse_log_time(std::string_view text) {
  using namespace std::chrono;
  static const Regex grammar(
      "(19[7-9]|2[01][0-9])[0-9]-[0-9]{2}-[0-9]{2}"
      R"([Tt]([01][0-9]|2[0-3]):[0-5][0-9]:[0-5][0-9](\.[0-9]{1,9})?)"
      "([Zz]|[+-]([01][0-9]|2[0-3]):[0-5][0-9])");
  if (!grammar.matches(text)) return std::nullopt;
  const auto number = [&](std::size_t at, std::size_t size) {
    return std::stoi(std::string(text.substr(at, size)));
  };
  const auto date = year(number(0, 4)) / number(5, 2) / number(8, 2);
  if (!date.ok()) return std::nullopt;
  LogTime time = sys_days(date) + hours(number(11, 2)) + minutes(number(14, 2)) + seconds(number(17, 2));

  const auto zone = text.find_last_of("Zz+-");
  if (text[19] == '.') {
    std::string fraction(text.substr(20, zone - 20));
    fraction.resize(9, '0');
    time += nanoseconds(std::stoi(fraction));
  }
  if (zone + 1 == text.size()) return time;
  const auto offset = hours(number(zone + 1, 2)) + minutes(number(zone + 4, 2));
  return text[zone] == '+' ? time - offset : time + offset;
}

std::optional<LogTime> parse_since(std::string_view text) {
  const auto duration = parse_log_duration(text);
  if (!duration) return parse_log_time(text);
  const LogTime now = std::chrono::system_clock::now();
  if (*duration >= now.time_since_epoch()) return LogTime();
  return now - std::chrono::duration_cast<LogTime::duration>(*duration);
}

std::string format_log_time(LogTime time) {
  const auto midnight = std::chrono::floor<std::chrono::days>(time);
  const std::chrono::year_month_day date(midnight);
  const std::chrono::hh_mm_ss clock(time - midnight);
  return fmt::format("{}-{:02}-{:02}T{:02}:{:02}:{:02}.{:09}Z", static_cast<int>(date.year()),
                     static_cast<unsigned>(date.month()), static_cast<unsigned>(date.day()),
                     clock.hours().count(), clock.minutes().count(), clock.seconds().count(),
                     clock.subseconds().count());
}

}  // namespace herdc::cli
