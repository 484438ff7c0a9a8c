#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <string_view>

/// The times in logs, and the value of `herdc logs --since`.
namespace herdc::cli {

using LogTime = std::chrono::sys_time<std::chrono::nanoseconds>;

/// Parses a time in the format of RFC 3339. Returns std::nullopt if it is invalid, or not in the years 1970
/// to 2199.
std::optional<LogTime> parse_log_time(std::string_view text);

/// Parses such a time, or a duration before now, such as `90s`, `1h30m` or `1.5d`. Returns std::nullopt if
/// `text` is neither.
std::optional<LogTime> parse_since(std::string_view text);

/// Formats a time as Docker does: 2026-05-31T08:00:00.000000000Z.
std::string format_log_time(LogTime time);

}  // namespace herdc::cli
