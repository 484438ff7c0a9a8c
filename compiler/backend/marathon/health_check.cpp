// Translates the `health` of an app into a Marathon health check.

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "compiler/backend/marathon/app_builder.h"
#include "compiler/base/spelling.h"

namespace herdc::marathon {
namespace {

class HealthCheckBuilder {
 public:
  HealthCheckBuilder(AppBuilder& builder, model::AppHealthView health)
      : builder_(builder),
        health_(health),
        entry_(Document::object(health.span())),
        protocol_(choose_protocol()) {
    entry_.extra_origins = {health.span()};
  }

  Document build() && {
    entry_.put("protocol", Document::string(protocol_, health_.protocol().span()));
    if (protocol_ == "COMMAND")
      put_command();
    else
      put_port();
    put_path();
    if (protocol_ != "COMMAND" && health_.command())
      report(health_.command(), "cannot have a `command`; that requires the protocol COMMAND");
    put_seconds(health_.interval(), "interval", "intervalSeconds");
    put_seconds(health_.timeout(), "timeout", "timeoutSeconds");
    put_seconds(health_.start_period(), "start_period", "gracePeriodSeconds");
    entry_.put("maxConsecutiveFailures", Document::integer(*health_.retries(), health_.retries().span()));
    return std::move(entry_);
  }

 private:
  /// Prefers a check that the agent runs, if the target version of Marathon supports that.
  std::string choose_protocol() const {
    if (health_.protocol()) return *health_.protocol();
    if (health_.command()) return "COMMAND";
    return builder_.version() >= mesos_checks_since ? "MESOS_HTTP" : "HTTP";
  }

  void put_command() {
    const auto command = health_.command();
    if (!command) return report(health_.protocol(), "needs a `command`");
    entry_.put("command", Document::object(command.span()))
        .put("value", Document::string(*command, command.span()));
    if (health_.port())
      report(health_.port(), "cannot have a `port`; use a variable such as `$PORT0` in the command");
  }

  void put_path() {
    const auto path = health_.path();
    if (protocol_.find("HTTP") != std::string::npos)
      entry_.put("path", Document::string(path.value_or("/"), path.span()));
    else if (path)
      report(path, "cannot have a `path`; only HTTP checks have one");
  }

  /// Returns the named port. The default is the first port that is not UDP, or else the first port.
  std::vector<Port>::const_iterator checked_port() const {
    const auto& ports = builder_.ports;
    if (health_.port()) return std::ranges::find(ports, *health_.port(), &Port::name);
    const auto found = std::ranges::find_if(ports, [](const Port& port) { return port.protocol != "udp"; });
    return found == ports.end() ? ports.begin() : found;
  }

  void put_port() {
    const auto found = checked_port();
    if (found == builder_.ports.end()) return report_missing_port();
    auto& index =
        entry_.put("portIndex", Document::integer(found - builder_.ports.begin(), health_.port().span()));
    index.extra_origins = {builder_.app().ports().span()};  // the index depends on all earlier ports
    for (auto port = builder_.ports.begin(); port <= found; ++port) index.extra_origins.push_back(port->span);
  }

  void report_missing_port() {
    const auto name = health_.port();
    std::vector<std::string> names;
    for (const auto& port : builder_.ports) names.push_back(port.name);
    builder_.sink()
        .report(catalog::no_such_port, name.span(), builder_.app()->name,
                name ? fmt::format(" `{}`", *name) : "")
        .with_hint(name ? suggest(*name, names, names.empty() ? "" : "the ports are")
                        : "add a port, such as `ports { http = 80 }`, or use a `command` check");
  }

  void put_seconds(model::Typed<model::Duration> duration, std::string_view field_name, std::string name) {
    const auto milliseconds = duration->milliseconds;
    if (milliseconds % 1000 != 0)
      builder_.sink().report(catalog::marathon_limit, duration.span(), field_name,
                             fmt::format("{} ms", milliseconds), "Marathon", "whole seconds");
    entry_.put(std::move(name), Document::integer(milliseconds / 1000, duration.span()));
  }

  void report(model::View field, std::string_view problem) {
    builder_.sink()
        .report(catalog::bad_app_health, field.span(), protocol_, problem)
        .with_fix(diagnostics::removal_fix(field.span()));
  }

  AppBuilder& builder_;
  const model::AppHealthView health_;
  Document entry_;
  const std::string protocol_;
};

}  // namespace

void build_health_check(AppBuilder& builder) {
  const auto health = builder.app().health();
  if (!health) return;
  auto check = HealthCheckBuilder(builder, health).build();
  builder.document.put("healthChecks", Document::array(builder.app().health().span())).add(std::move(check));
}

}  // namespace herdc::marathon
