#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "compiler/support/base/result.h"

namespace herdc::sema {

/// Expands a host pattern: "ops[100..120 step 10]" yields ops100, ops110 and ops120.
///
/// Brackets contain a range (`a..b` or `a..b step n`; a leading zero fixes the width) or alternatives
/// (`x,y`). Several brackets form a product in which the last varies fastest. Stops after `limit + 1` names.
/// Fails if the pattern is malformed or yields an invalid host name.
Result<std::vector<std::string>> expand_hosts(std::string_view pattern, std::size_t limit);

/// Validates a name of lowercase DNS labels. Returns an error message, or "" if it is valid.
std::string validate_domain(std::string_view text);

/// Returns whether the value of an address field is meant as a DNS name: its last label starts with a letter.
bool is_dns_name(std::string_view text);

/// Validates a short or fully qualified host name like `validate_domain`, but rejects an IPv4 address.
std::string validate_host_name(std::string_view name);

}  // namespace herdc::sema
