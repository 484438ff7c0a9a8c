// Translates the health and readiness checks of an app into probes.

#include <algorithm>

#include "compiler/backend/kubernetes/builder.h"

namespace herdc::kubernetes {
namespace {

/// The time between the checks of a starting pod. A long `interval` would delay every rolling update.
constexpr std::int64_t startup_period = 2;

/// Returns a probe of a port. `scheme` is "HTTP", "HTTPS" or "TCP".
Document port_probe(const Builder& builder, Document scheme, model::Typed<std::string> port_name,
                    model::Typed<std::string> path) {
  auto probe = Document::object(scheme.span);
  const auto* port = find_tcp_port(builder, port_name);
  if (port == nullptr) return probe;
  auto& handler = probe.object_at(*scheme.as_string() == "TCP" ? "tcpSocket" : "httpGet", scheme.span);
  handler.put("port", Document::integer(port->number, port->source.span()));
  if (*scheme.as_string() == "TCP") return probe;
  handler.put("path", text(path.value_or("/"), path.span()));
  handler.put("scheme", std::move(scheme));
  return probe;
}

Document health_probe(const Builder& builder, model::AppHealthView health) {
  const auto command = health.command();
  auto protocol = health.protocol().value_or(command ? "COMMAND" : "HTTP");
  if (protocol.starts_with("MESOS_")) protocol.erase(0, protocol.find('_') + 1);
  const auto report = [&](model::View field, std::string_view problem) {
    builder.sink.report(catalog::bad_app_health, field.span(), protocol, problem)
        .with_fix(diagnostics::removal_fix(field.span()));
  };
  if (health.path() && !protocol.starts_with("HTTP")) {
    report(health.path(), "cannot have a `path`; only HTTP checks have one");
  }
  if (protocol != "COMMAND") {
    if (command) report(command, "cannot have a `command`; that requires the protocol COMMAND");
    return port_probe(builder, text(protocol, health.protocol().span()), health.port(), health.path());
  }
  if (!command) report(health.protocol(), "needs a `command`");
  if (health.port()) {
    report(health.port(), "cannot have a `port`; use a variable such as `$PORT0` in the command");
  }
  auto probe = Document::object(health.span());
  for (const auto& word : command.to_vector()) {
    append(probe, "exec.command", literal(builder, word, command.span()));
  }
  return probe;
}

void add_health_probes(Builder& builder, model::AppHealthView health) {
  auto probe = health_probe(builder, health);
  const auto retries = health.retries();
  probe.put("timeoutSeconds", builder.seconds(health.timeout(), 1));
  const auto interval =
      artifact::integer_of(probe.put("periodSeconds", builder.seconds(health.interval(), 1)));
  const auto start_period = artifact::integer_of(builder.seconds(health.start_period(), 0));
  probe.put("failureThreshold", Document::integer(std::max<std::int64_t>(*retries, 1), retries.span()));
  builder.container.put("readinessProbe", probe);
  if (*retries < 1) return;  // as in Marathon, an unhealthy task is then never replaced
  builder.container.put("livenessProbe", probe);
  const auto failures =
      (start_period + std::min<std::int64_t>(*retries, 1000) * interval) / startup_period + 1;
  probe.put("periodSeconds", Document::integer(startup_period, health.span()));
  probe.put("failureThreshold", Document::integer(failures, health.start_period().span()));
  builder.container.put("startupProbe", std::move(probe));
}

}  // namespace

void build_probes(Builder& builder) {
  const auto health = builder.app.health();
  if (health) add_health_probes(builder, health);
  const auto is_tcp = [](const Port& port) { return port.source.protocol() != "udp"; };
  if (const auto check = builder.app.readiness()) {
    auto probe =
        port_probe(builder, text(*check.protocol(), check.protocol().span()), check.port(), check.path());
    probe.put("periodSeconds", builder.seconds(check.interval(), 1));
    probe.put("timeoutSeconds", builder.seconds(check.timeout(), 1));
    builder.container.put("readinessProbe", std::move(probe));
  } else if (!health && std::ranges::any_of(builder.ports, is_tcp)) {
    // Without a probe, a pod would receive connections before it listens.
    const auto span = builder.app.ports().span();
    builder.container.put("readinessProbe", port_probe(builder, text("TCP", span), {}, {}))
        .put("periodSeconds", Document::integer(startup_period, span));
  }
}

}  // namespace herdc::kubernetes
