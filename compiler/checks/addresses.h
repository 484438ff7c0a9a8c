#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "compiler/model/model.h"

/// Heuristics that find network addresses in the strings that a process receives.
namespace herdc::checks {

/// Returns whether `c` can occur in a host name or an IPv4 address.
bool is_host_character(char c);

/// Returns whether `text` contains the name of `host`, with or without a domain, or its address.
bool mentions_host(std::string_view text, const model::Host& host);

/// A `HOST:PORT` in a string. The views point into that string.
struct Endpoint {
  std::string_view text;  ///< "ops1:3306"
  std::string_view host;
  std::int64_t port;
};

/// Returns each `HOST:PORT` in `text`, whether it is alone, in a list or in a URL.
std::vector<Endpoint> find_endpoints(std::string_view text);

/// A connection string, split around its comma-separated endpoints.
struct ServerList {
  std::string prefix;                ///< "zk://user:password@"
  std::vector<std::string> servers;  ///< "ops1:2181" and "ops2:2181"
  std::string suffix;                ///< "/mesos"
};

/// Parses a `zk://` URL, or a list of two or more endpoints such as "--servers=ops1:2181,ops2:2181/kafka".
/// The result has no servers if `text` is neither.
ServerList parse_server_list(const std::string& text);

}  // namespace herdc::checks
