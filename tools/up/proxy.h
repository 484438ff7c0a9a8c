#pragma once

#include "tools/up/selection.h"

namespace herdc::local {

/// A way to reach a container from this machine: `prefix`, the published port, and `suffix`.
struct Url {
  std::string label;
  std::int64_t port;  ///< In the container.
  std::string prefix;
  std::string suffix = {};
  std::string protocol = "tcp";
};

/// The local configuration of a proxy.
struct LocalProxy {
  std::map<std::string, std::string> files;  ///< By file name.
  std::set<std::string> secrets;             ///< The names of the secrets that the files refer to.
  std::vector<Url> urls;
  std::vector<std::string> app_backends;  ///< HAProxy's names for the routes to apps.
};

/// Renders the configuration of `unit`, a proxy, with local containers as its servers. Notes what differs.
LocalProxy local_proxy(Selection& selection, const Unit& unit);

}  // namespace herdc::local
