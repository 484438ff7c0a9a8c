#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace herdc::checks {

/// "zk://user:password@ops1:2181,ops2:2181/mesos" or "ops1:2181,ops2:2181/kafka": the servers, and what
/// stands around them.
struct ServerList {
  std::string before;
  std::vector<std::string> list;
  std::string behind;
};
/// Nothing in the list when the text is no such thing.
ServerList servers_in(const std::string& text);

struct Server {
  std::string_view text;  ///< "ops1:3306"
  std::string_view machine;
  std::int64_t port;
};
/// Each that a text names, alone, in a list or in an address like `mysql://ops1:3306/shop`.
std::vector<Server> servers_of(std::string_view text);

}  // namespace herdc::checks
