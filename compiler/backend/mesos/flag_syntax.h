#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace herdc::mesos {

// Each `validate_*` function returns why Mesos or its init wrapper would reject or misread `text`, or "" if
// the text is valid. Source: Mesos 1.11 (stout's flag parsers) and `mesos-init-wrapper`.

/// Validates what every flag must satisfy. The wrapper reads the flag's file with `$(cat)`, and the agent
/// trims its arguments.
std::string validate_argument(std::string_view text);
/// Validates an argument that must not start with `file://`, which the agent replaces with that file's
/// contents.
std::string validate_string(std::string_view text);
/// Validates a duration such as "1.5mins".
std::string validate_duration(std::string_view text);
/// Validates a size such as "2GB".
std::string validate_size(std::string_view text);
/// Validates an absolute path.
std::string validate_directory(std::string_view text);
/// Validates a host name or an IPv4 address.
std::string validate_host(std::string_view text);
std::string validate_ipv4(std::string_view text);
std::string validate_ipv6(std::string_view text);
/// Validates an absolute path or a `file:///…` URL.
std::string validate_file(std::string_view text);
/// Validates a role name. Source: Mesos 1.11, `src/common/roles.cpp`.
std::string validate_role(std::string_view text);
/// Validates `zk://host:port,…/path`, or a `file:///…` URL of a file that contains it.
std::string validate_zk_url(std::string_view text);

/// Converts a duration that passes `validate_duration` to milliseconds.
double milliseconds(std::string_view text);
/// Returns whether `text` is a non-empty sequence of digits.
bool is_count(std::string_view text);
/// Returns whether Mesos parses `text` as a number where a string is also possible.
bool is_number(std::string_view text);
/// Converts `rack=r1, zone=a` to Mesos syntax: `rack:r1;zone:a`. Commas inside brackets belong to a value.
std::string with_mesos_separators(std::string_view text);

}  // namespace herdc::mesos
