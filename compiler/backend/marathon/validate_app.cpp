// Marathon's validation of upgrades, health checks, roles and limits, and the conflicts between apps.

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "compiler/backend/marathon/validate.h"
#include "compiler/support/base/spelling.h"
#include "compiler/support/base/text.h"

namespace herdc::marathon {
namespace {

double capacity(const Document& strategy, std::string_view name) {
  const auto* value = strategy.find(name);
  return value == nullptr || value->as_number() == nullptr ? 1 : value->as_number()->to_double();
}

/// Returns the first persistent volume, which ties the app's tasks to their agents, or null.
const Document* persistent_volume(const Document& document) {
  return find_volume(document, "persistent");
}

void check_single_instance(const AppBuilder& builder, const Document& document) {
  const auto* label = document.find("labels.MARATHON_SINGLE_INSTANCE_APP");
  if (label == nullptr || *label->as_string() != "true") return;
  const auto* strategy = document.find("upgradeStrategy");
  if (integer_of(*document.find("instances")) > 1) {
    report_rejection(
        builder, document.find("instances")->span,
        "the label MARATHON_SINGLE_INSTANCE_APP is \"true\", so at most one instance is allowed");
  } else if (strategy != nullptr &&
             capacity(*strategy, "minimumHealthCapacity") + capacity(*strategy, "maximumOverCapacity") > 0) {
    report_rejection(
        builder, strategy->span,
        "the label MARATHON_SINGLE_INSTANCE_APP is \"true\", so `upgrade` needs `batch_size = 1` and "
        "`maximum_over_capacity = 0`");
  }
}

/// Refuses line breaks in the HAPROXY_* labels of `owner`, which is the app or one of its ports.
/// marathon-lb pastes their values into haproxy.cfg unescaped. Source: marathon-lb, `Longhelp.md`.
void check_load_balancer_labels(const AppBuilder& builder, const Document& owner) {
  const auto* labels = owner.find("labels");
  if (labels == nullptr || labels->as_object() == nullptr) return;
  for (const auto& [name, value] : *labels->as_object()) {
    if (!name.starts_with("HAPROXY_") || value.as_string() == nullptr ||
        value.as_string()->find_first_of("\r\n") == std::string::npos) {
      continue;
    }
    auto& refusal = builder.sink()
                        .report(catalog::multiline_haproxy_label, value.span, printable(name))
                        .with_hint(
                            "marathon-lb copies the value into haproxy.cfg, where each further line is a "
                            "directive for the shared load balancer; keep the value on one line");
    // The note lets an `allow` in the app cover a value that is defined elsewhere.
    if (!is_inside(value.span, labels->span)) refusal.with_note(builder.app()->span, "this app uses it");
  }
}

void check_resident(const AppBuilder& builder, const Document& document) {
  const auto* volume = persistent_volume(document);
  if (volume == nullptr) return;
  const auto* strategy = document.find("upgradeStrategy");
  const auto* unreachable = document.find("unreachableStrategy");
  if (strategy != nullptr && capacity(*strategy, "maximumOverCapacity") > 0) {
    report_rejection(
        builder, strategy->span,
        "a task with a persistent volume cannot run twice, so `upgrade` needs `maximum_over_capacity = 0`");
  } else if (unreachable != nullptr && unreachable->as_object() != nullptr) {
    report_rejection(builder, unreachable->span,
                     "`unreachable_strategy` must be \"disabled\" for an app with a persistent volume");
  }
}

void check_unreachable(const AppBuilder& builder, const Document& document) {
  const auto* strategy = document.find("unreachableStrategy");
  const auto* inactive = document.find("unreachableStrategy.inactiveAfterSeconds");
  const auto* expunge = document.find("unreachableStrategy.expungeAfterSeconds");
  const auto seconds = [](const Document* value) { return value == nullptr ? 0 : integer_of(*value); };
  if (strategy != nullptr && seconds(inactive) > seconds(expunge)) {
    report_rejection(builder, strategy->span,
                     "`inactive_after_seconds` must not exceed `expunge_after_seconds`");
  }
}

/// Checks that the port of a readiness check exists.
void check_port_name(const AppBuilder& builder, const Document& check) {
  const auto* explicit_name = check.find("portName");
  const auto name = explicit_name == nullptr ? "http-api" : *explicit_name->as_string();
  std::vector<std::string> names;
  for (const auto& port : ports_of(builder.document)) names.push_back(port.string_at("name"));
  if (std::find(names.begin(), names.end(), name) != names.end()) return;
  builder.sink()
      .report(catalog::no_such_port, explicit_name == nullptr ? check.span : explicit_name->span,
              builder.app()->name, fmt::format(" `{}`", name))
      .with_hint(suggest(name, names, names.empty() ? "" : "the ports are"))
      .with_hint(explicit_name == nullptr ? "a readiness check without `port_name` uses the port `http-api`"
                                          : "");
}

void check_readiness(const AppBuilder& builder, const Document& document) {
  const auto& checks = document.array_at("readinessChecks");
  if (checks.size() > 1) report_rejection(builder, checks[1].span, "at most one readiness check is allowed");
  for (const auto& check : checks) {
    const auto* interval = check.find("intervalSeconds");
    const auto* timeout = check.find("timeoutSeconds");
    if ((timeout == nullptr ? 10 : integer_of(*timeout)) >=
        (interval == nullptr ? 30 : integer_of(*interval))) {
      report_rejection(builder, timeout == nullptr ? interval->span : timeout->span,
                       "the timeout of a readiness check must be less than its interval");
    }
    check_port_name(builder, check);
  }
}

/// An app with a persistent volume must accept unreserved resources, because Marathon reserves them itself.
void check_role(const AppBuilder& builder, const Document& document, const Document& role) {
  const auto& name = *role.as_string();
  const auto* app_role = document.find("role");
  if (name == "*") return;
  if (persistent_volume(document) != nullptr) {
    report_rejection(builder, role.span,
                     "`accepted_roles` must be [\"*\"] or unset for an app with a persistent volume");
  } else if (app_role != nullptr && *app_role->as_string() != name) {
    report_rejection(builder, role.span,
                     fmt::format("the app's `role` is `{}`, so it can accept only that role and \"*\"",
                                 printable(*app_role->as_string())));
  }
}

void check_roles(const AppBuilder& builder, const Document& document) {
  const auto* roles = document.find("acceptedResourceRoles");
  if (roles == nullptr) return;
  if (roles->as_array()->empty()) {
    report_rejection(builder, roles->span, "`accepted_roles` must list at least one role, such as \"*\"");
  }
  for (const auto& role : *roles->as_array()) check_role(builder, document, role);
}

/// Returns the protocol of a health check. Marathon's default is HTTP.
std::string protocol_of(const Document& check) {
  return check.find("protocol") == nullptr ? "HTTP" : check.string_at("protocol");
}

void check_port_index(const AppBuilder& builder, const Document& check, const Document& index) {
  const auto& ports = ports_of(builder.document);
  const auto position = static_cast<std::size_t>(integer_of(index));
  const auto protocol = protocol_of(check);
  if (position >= ports.size()) {
    report_rejection(builder, index.span,
                     fmt::format("`port_index` starts at 0, and the app has {} ports", ports.size()));
  } else if (protocol != "COMMAND" && ports[position].string_at("protocol") == "udp") {
    builder.sink()
        .report(catalog::bad_app_health, index.span, protocol, "needs a TCP port, but this port uses UDP")
        .with_note(ports[position].span, "the port is declared here")
        .with_hint("use a `command` check");
  }
}

void check_ip_protocol(const AppBuilder& builder, const Document& check) {
  if (check.string_at("ipProtocol") != "IPv6") return;
  if (check.string_at("protocol").starts_with("MESOS_") &&
      builder.document.string_at("container.type") == "DOCKER") {
    return;
  }
  report_rejection(builder, check.find("ipProtocol")->span,
                   "an IPv6 health check requires a `MESOS_*` protocol and an app with an image");
}

/// DC/OS needs the framework name and the API path of an app that supports migration.
void check_migration(const AppBuilder& builder, const Document& document) {
  const auto* version = document.find("labels.DCOS_MIGRATION_API_VERSION");
  if (version == nullptr || version->as_string()->empty()) return;
  if (*version->as_string() != "v1") {
    report_rejection(builder, version->span, "the label DCOS_MIGRATION_API_VERSION must be \"v1\"");
  } else if (document.string_at("labels.DCOS_PACKAGE_FRAMEWORK_NAME").empty() ||
             document.string_at("labels.DCOS_MIGRATION_API_PATH").empty()) {
    report_rejection(builder, version->span,
                     "the label DCOS_MIGRATION_API_VERSION requires DCOS_PACKAGE_FRAMEWORK_NAME and "
                     "DCOS_MIGRATION_API_PATH");
  }
}

/// Checks one entry of `resourceLimits`, which is a number or "unlimited".
void check_limit(const AppBuilder& builder, std::string_view name, const Document& limit) {
  const auto* request = builder.document.find(name);
  if (limit.as_number() == nullptr || request == nullptr || request->as_number() == nullptr) return;
  if (limit.as_number()->to_double() >= request->as_number()->to_double()) return;
  builder.sink()
      .report(catalog::marathon_rule, limit.span,
              fmt::format("a limit of {} is below the requested {}", limit.as_number()->digits,
                          request->as_number()->digits))
      .with_note(request->span, "requested here")
      .with_hint("use a limit of at least the request, or \"unlimited\"");
}

/// Returns the service port of a port mapping, a port definition or a plain number; null if it is 0 or unset.
const Document* service_port(const Document& entry) {
  const auto* port = entry.find("servicePort");
  if (port == nullptr) port = entry.find("port");
  if (port == nullptr && entry.as_number() != nullptr) port = &entry;
  return port != nullptr && integer_of(*port) != 0 ? port : nullptr;
}

bool has_fixed_ports(const AppBuilder& app) {
  const auto* required = app.document.find("requirePorts");
  return app.network == Network::host && required != nullptr && *required->as_bool();
}

std::string describe_claim(const ServicePortClaim& claim) {
  return claim.fixed ? fmt::format("by `{}`, whose host port is also its service port", claim.app)
                     : fmt::format("by `{}`", claim.app);
}

void check_upgrades(const AppBuilder& builder) {
  const auto& document = builder.document;
  check_single_instance(builder, document);
  check_migration(builder, document);
  check_resident(builder, document);
  check_unreachable(builder, document);
  check_readiness(builder, document);
  check_roles(builder, document);
}

void check_health_checks(const AppBuilder& builder) {
  std::size_t mesos_checks = 0;
  for (const auto& check : builder.document.array_at("healthChecks")) {
    if (const auto* index = check.find("portIndex")) check_port_index(builder, check, *index);
    if (is_mesos_check(check) && ++mesos_checks == 2) {
      builder.sink()
          .report(catalog::bad_app_health, check.span, protocol_of(check),
                  "would never run, because Mesos runs only one COMMAND or `MESOS_*` check")
          .with_hint("combine the commands, or use the protocol HTTP or TCP, which Marathon runs itself");
    }
    if (protocol_of(check) == "COMMAND" && check.find("command") == nullptr) {
      builder.sink().report(catalog::bad_app_health, check.span, "COMMAND", "needs a `command`");
    } else if (protocol_of(check) != "COMMAND" && check.find("port") == nullptr &&
               check.find("portIndex") == nullptr && ports_of(builder.document).empty()) {
      report_rejection(builder, check.span, "this health check needs a port, and the app has none");
    }
    check_ip_protocol(builder, check);
    const bool http = check.string_at("protocol").find("HTTP") != std::string::npos;
    if (http && builder.version() < mesos_checks_since && check.string_at("protocol").starts_with("MESOS_")) {
      builder.sink().report(catalog::other_marathon_version, check.find("protocol")->span,
                            check.string_at("protocol"), "since 1.4", builder.cluster().version_text);
    }
  }
}

void check_general_check(const AppBuilder& builder) {
  if (const auto* check = builder.document.find("check");
      check != nullptr && builder.document.string_at("container.type") == "DOCKER") {
    report_rejection(builder, check->span, "`check` requires the Mesos containerizer")
        .with_hint("use `health`");
  }
}

/// With one number for two protocols, Marathon rejects the app, or Mesos its task.
void check_distinct_host_ports(const AppBuilder& builder) {
  std::map<std::int64_t, Span> seen;
  for (const auto& entry : ports_of(builder.document)) {
    const auto* number = entry.find(builder.network == Network::host ? "port" : "hostPort");
    if (number == nullptr || integer_of(*number) == 0) continue;
    if (const auto [first, is_new] = seen.emplace(integer_of(*number), number->span); !is_new) {
      report_rejection(builder, number->span, fmt::format("host port {} is used twice", first->first))
          .with_note(first->second, "it is also used here")
          .with_hint("for both TCP and UDP, declare it once, with `protocol = \"udp,tcp\"`");
    }
  }
}

void check_limits(const AppBuilder& builder) {
  const auto* limits = builder.document.find("resourceLimits");
  if (limits == nullptr) return;
  for (const auto* name : {"cpus", "mem"}) {
    if (const auto* limit = limits->find(name)) check_limit(builder, name, *limit);
  }
}

}  // namespace

diagnostics::Diagnostic& report_rejection(const AppBuilder& builder, Span span, std::string_view reason) {
  return builder.sink().report(catalog::marathon_rule, span, reason);
}

bool is_mesos_check(const Document& check) {
  return protocol_of(check) == "COMMAND" || protocol_of(check).starts_with("MESOS_");
}

const Document* find_volume(const Document& app, std::string_view kind) {
  for (const auto& volume : app.array_at("container.volumes")) {
    if (const auto* found = volume.find(kind)) return found;
  }
  return nullptr;
}

const Document::Array& ports_of(const Document& document) {
  for (const auto* path : {"container.portMappings", "container.docker.portMappings", "portDefinitions"}) {
    if (document.find(path) != nullptr) return document.array_at(path);
  }
  return document.array_at("ports");
}

void validate_app(const AppBuilder& builder) {
  check_constraints(builder);
  check_health_checks(builder);
  check_general_check(builder);
  check_required_ports(builder);
  check_distinct_host_ports(builder);
  check_offers(builder);
  check_container(builder);
  check_ip_per_task(builder);
  check_secrets(builder);
  check_volumes(builder);
  check_external_volumes(builder);
  check_upgrades(builder);
  check_limits(builder);
  check_fetches(builder);
  check_load_balancer_labels(builder, builder.document);
  for (const auto& port : ports_of(builder.document)) check_load_balancer_labels(builder, port);
}

std::vector<ServicePortClaim> service_port_claims(const AppBuilder& app) {
  std::vector<ServicePortClaim> claims;
  for (const auto& entry : ports_of(app.document)) {
    if (const auto* port = service_port(entry)) {
      claims.push_back({integer_of(*port), app.app()->name, has_fixed_ports(app), port->span});
    }
  }
  return claims;
}

/// Marathon assigns service ports regardless of the protocol. Two apps may share a fixed host port, because
/// that only keeps them on different agents.
void CrossAppCheck::add(const model::Declaration& app, const std::vector<ServicePortClaim>& claims) {
  apps_.push_back(&app);
  for (const auto& claim : claims) {
    const auto [earlier, is_new] = claims_.emplace(claim.port, claim);
    if (!is_new && !(claim.fixed && earlier->second.fixed)) {
      sink_.report(catalog::service_port_taken, claim.span, claim.port)
          .with_label("requested " + describe_claim(claim))
          .with_note(earlier->second.span, "first requested " + describe_claim(earlier->second))
          .with_hint("change one of the numbers, or remove it so that Marathon assigns one")
          .with_fix(diagnostics::removal_fix(claim.span));
    }
  }
}

/// For example, "/retail" cannot be an app if "/retail/shop" exists.
void CrossAppCheck::check_groups() const {
  std::map<std::string, const model::Declaration*> groups;
  for (const auto* app : apps_) {
    auto id = app_id(*app);
    for (auto slash = id.rfind('/'); slash > 0; slash = id.rfind('/')) {
      groups.emplace(id = id.substr(0, slash), app);
    }
  }
  if (groups.empty()) return;
  for (const auto* app : apps_) {
    if (const auto group = groups.find(app_id(*app)); group != groups.end()) {
      sink_.report(catalog::app_is_group, app->span, group->first)
          .with_note(group->second->span, "this app is in the group")
          .with_hint("rename the app or the group");
    }
  }
}

}  // namespace herdc::marathon
