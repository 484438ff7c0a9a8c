#pragma once

#include <string_view>

namespace herdc {

/// The exit status after an internal error. Source: `EX_SOFTWARE` in sysexits(3).
inline constexpr int exit_internal_error = 70;

/// Prints `message` and the C++ source location to standard error, asks the user to report the bug, and exits
/// with `exit_internal_error` without unwinding. Use the macros below instead of calling this directly.
[[noreturn]] void internal_error(std::string_view message, std::string_view file, int line);

/// Makes `internal_error` throw std::logic_error from now on, for a process that must outlive its bugs.
void throw_on_internal_error();

}  // namespace herdc

/// Stops with an internal error. Marks code that no input can reach.
#define HERDC_UNREACHABLE(message) ::herdc::internal_error((message), __FILE__, __LINE__)

/// Checks an invariant in every build type. `message` states the invariant and is evaluated only on failure.
/// Anything that a user's input can cause must be a diagnostic instead.
#define HERDC_ASSERT(condition, message) ((condition) ? void() : HERDC_UNREACHABLE(message))
