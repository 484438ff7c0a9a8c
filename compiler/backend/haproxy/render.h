#pragma once

#include <string>
#include <string_view>

#include "compiler/backend/api/app_listeners.h"
#include "compiler/backend/haproxy/proxy.h"
#include "compiler/formats/artifact/lines.h"
#include "compiler/model/value.h"

namespace herdc::haproxy {

/// The start of the line in haproxy/PROXY.cfg that holds a checksum of the other lines.
inline constexpr std::string_view checksum_prefix = "  description herd-";

/// Renders haproxy/PROXY.cfg.
artifact::Lines render_config(const Proxy& proxy);

/// Renders haproxy/PROXY.map, in which HAProxy looks up the route for a host name and a path.
artifact::Lines render_route_map(const Proxy& proxy);

/// Renders haproxy/PROXY.routes, from which the scripts read the facts about the routes.
artifact::Lines render_route_table(const Proxy& proxy, const backend::AppListeners& app_listeners = {});

/// Renders haproxy/PROXY.apps, which lists the apps for the refresher in the proxy's container.
artifact::Lines render_app_table(const Proxy& proxy);

/// Returns the longest time after an election until all requests go to the new leader, excluding the duration
/// of one check.
model::Duration max_failover_time(const CheckTiming& timing);

/// A safely quoted word of an HAProxy configuration. All user data reaches the file through this class.
class ConfigWord {
 public:
  /// Quotes `value` if necessary. It must not contain line breaks or NUL bytes, which HAProxy cannot
  /// represent.
  static ConfigWord literal(std::string_view value);
  const std::string& text() const { return text_; }

 private:
  explicit ConfigWord(std::string text) : text_(std::move(text)) {}
  std::string text_;
};

/// Formats a duration in the largest unit that represents it exactly: "10s", "1500ms".
std::string config_time(model::Duration time);

}  // namespace herdc::haproxy
