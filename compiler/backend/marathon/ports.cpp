// Translates the network and the ports of an app.

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "compiler/backend/marathon/app_builder.h"
#include "compiler/model/topology/engines/port_variables.h"
#include "compiler/support/base/text.h"

namespace herdc::marathon {
namespace {

/// Returns the variables that the app's image declares in `reads`.
std::vector<std::string> image_reads(const AppBuilder& builder) {
  return model::as<model::ImageView>(builder.model(), builder.app().image()).reads().to_vector();
}

/// Returns the variable through which the app or its image reads port `number`, or "" if there is none.
std::string variable_of_port(const AppBuilder& builder, std::size_t number) {
  const auto& name = builder.ports[number].name;
  for (const auto& reference : topology::port_references(builder.model(), builder.app())) {
    if (topology::is_variable_for(reference.variable, number, name)) return "$" + reference.variable;
  }
  for (const auto& variable : image_reads(builder)) {
    if (topology::is_variable_for(variable, number, name)) return "$" + variable;
  }
  return "";
}

std::string service_port_hint(std::int64_t number) {
  return fmt::format("if load balancers should use {0}, write `{{ service = {0} }}`", number);
}

void put_labels(Document& entry, const Port& port, const AppBuilder& builder) {
  const auto source = port.source.labels();
  if (!source) return;
  auto& labels = entry.put("labels", Document::object(source.span()));
  for (const auto& [name, value] : source) {
    labels.put(name, Document::string(model::word(builder.model(), *value), value.span()));
  }
}

void put_port_details(Document& entry, const Port& port, const AppBuilder& builder) {
  if (builder.version() >= port_names_since) entry.put("name", Document::string(port.name, port.span));
  entry.put("protocol", Document::string(port.protocol, port.span));
  put_labels(entry, port, builder);
}

/// Returns the span of the field that determines the network mode.
Span network_span(const AppBuilder& builder) {
  return builder.app().network() ? builder.app().network().span() : builder.app().image().span();
}

// Bridge and container networks: port mappings.

diagnostics::Fix host_port_removal(const Port& port) {
  const auto field = port.source.host_port();
  return field ? diagnostics::removal_fix(field.span(), "remove `host_port`") : diagnostics::Fix{};
}

void check_offered(const AppBuilder& builder, const Port& port, std::int64_t number) {
  if (builder.cluster().agents.offers_port(number)) return;
  builder.sink()
      .report(catalog::port_not_offered, port.span, number)
      .with_label(fmt::format("port `{}` of `{}`", port.name, builder.app()->name))
      .with_hint(service_port_hint(number))
      .with_fix(port.listen
                    ? host_port_removal(port)
                    : diagnostics::replacement_fix(port.span, fmt::format("{{ service = {} }}", number)))
      .with_hint("otherwise make the agents offer it: `flags { resources = \"ports:[…]\" }`");
}

Document mapping(const AppBuilder& builder, const Port& port) {
  auto entry = Document::object(port.span);
  entry.put("containerPort", Document::integer(port.listen.value_or(0), port.span));
  if (builder.network == Network::bridge || port.host_port) {
    entry.put("hostPort", Document::integer(port.host_port.value_or(0), port.span));
  }
  if (port.service) entry.put("servicePort", Document::integer(*port.service, port.source.service().span()));
  put_port_details(entry, port, builder);
  if (port.host_port) check_offered(builder, port, *port.host_port);
  return entry;
}

/// Returns whether the app lists its ports in `ip_address.discovery`. Marathon then rejects any other list of
/// ports, even an empty one.
bool has_discovery_ports(model::AppView app) {
  return app.marathon()["ip_address"].as_map().contains("discovery");
}

/// A command with its own network runs in a Mesos container without an image.
void put_mesos_container(AppBuilder& builder, Span span) {
  auto type = Document::string("MESOS", span);
  type.is_default = true;
  builder.document.object_at("container", span).put("type", std::move(type));
  if (builder.version() < networks_since) {
    builder.sink().report(catalog::other_marathon_version, span, "container.portMappings", "since 1.5",
                          builder.cluster().version_text);
  }
}

void put_mappings(AppBuilder& builder) {
  const auto span = builder.app().ports().span();
  if (builder.ports.empty() && (has_discovery_ports(builder.app()) || !builder.app().image())) return;
  if (!builder.app().image()) put_mesos_container(builder, span);
  auto list = Document::array(span);
  list.is_default = builder.ports.empty();
  for (const auto& port : builder.ports) list.add(mapping(builder, port));
  auto& container = builder.document.object_at("container", span);
  auto& holder = builder.version() >= networks_since ? container : container.object_at("docker", span);
  holder.put("portMappings", std::move(list));
}

// Host network: port definitions.

/// Returns the host port if it is fixed. A port definition has a single number, which is the host port if
/// `requirePorts` is set and otherwise the service port.
std::optional<std::int64_t> fixed_number(const Port& port) {
  return port.listen ? port.listen : port.host_port;
}

void report_host_port(const AppBuilder& builder, const Port& port, std::string_view why,
                      std::string_view hint) {
  builder.sink()
      .report(catalog::port_of_host_network, port.span, why)
      .with_label(fmt::format("port `{}` of `{}`", port.name, builder.app()->name))
      .with_hint(std::string(hint));
}

void check_fixed(const AppBuilder& builder, std::size_t number) {
  const auto& port = builder.ports[number];
  const auto fixed = *fixed_number(port);
  const auto variable = variable_of_port(builder, number);
  if (port.host_port && port.listen && port.host_port != port.listen) {
    report_host_port(builder, port, "`listen` and `host_port` must be equal", "remove one of them");
  } else if (port.service && port.service != fixed) {
    report_host_port(builder, port, "the host port and the service port must be equal",
                     "remove `listen` and `host_port`, and listen on the port that Marathon assigns");
  } else if (!port.host_port && !variable.empty()) {
    builder.sink()
        .report(catalog::ignores_assigned_port, port.span, fixed, builder.app()->name)
        .with_label(fmt::format("the app reads the port from `{}`", variable))
        .with_hint(service_port_hint(fixed))
        .with_fix(diagnostics::replacement_fix(port.span, fmt::format("{{ service = {} }}", fixed)))
        .with_hint(fmt::format("to make Marathon assign {0}, write `{{ host_port = {0} }}`", fixed));
  }
}

/// `requirePorts` applies to all ports of an app.
void check_mixed_ports(const AppBuilder& builder) {
  const auto& ports = builder.ports;
  const auto is_fixed = [](const Port& port) { return fixed_number(port).has_value(); };
  const auto fixed = std::find_if(ports.begin(), ports.end(), is_fixed);
  // If the fixed port is itself the error, the other ports need no change.
  if (fixed == ports.end() || builder.sink().find(catalog::ignores_assigned_port.code, fixed->span)) return;
  for (const auto& port : ports) {
    if (!is_fixed(port)) {
      report_host_port(
          builder, port,
          fmt::format(
              "`{}` is a fixed port, so Marathon would require this one's service port on the agent too",
              fixed->name),
          "give all ports a fixed number, or none");
    }
  }
}

Document definition(const AppBuilder& builder, const Port& port) {
  auto entry = Document::object(port.span);
  const auto number = fixed_number(port).value_or(port.service.value_or(0));
  entry.put("port", Document::integer(number, port.span));
  put_port_details(entry, port, builder);
  return entry;
}

/// Returns the `ports` array of Marathon before 1.1, which holds only numbers.
Document plain_numbers(const AppBuilder& builder) {
  auto list = Document::array(builder.app().ports().span());
  for (const auto& port : builder.ports) {
    if (port.protocol != "tcp") {
      report_host_port(builder, port, "Marathon before 1.1 supports only TCP", "remove `protocol`");
    }
    if (port.source.labels()) {
      report_host_port(builder, port, "Marathon before 1.1 does not support port labels", "remove `labels`");
    }
    list.add(Document::integer(fixed_number(port).value_or(port.service.value_or(0)), port.span));
  }
  return list;
}

void put_definitions(AppBuilder& builder) {
  const auto span = builder.app().ports().span();
  auto list = builder.version() >= port_names_since ? Document::array(span) : plain_numbers(builder);
  if (builder.version() >= port_names_since) {
    for (const auto& port : builder.ports) list.add(definition(builder, port));
  }
  list.is_default = builder.ports.empty();
  builder.document.put(builder.version() >= port_names_since ? "portDefinitions" : "ports", std::move(list));
  const auto fixed = std::find_if(builder.ports.begin(), builder.ports.end(),
                                  [](const Port& port) { return fixed_number(port).has_value(); });
  if (fixed != builder.ports.end()) {
    builder.document.put("requirePorts", Document::boolean(true, fixed->span));
  }
}

void check_definitions(const AppBuilder& builder) {
  if (!builder.app().image() && !builder.app().cmd()) {
    return;  // adding the missing image may change the network
  }
  for (std::size_t i = 0; i < builder.ports.size(); ++i) {
    if (fixed_number(builder.ports[i])) check_fixed(builder, i);
  }
  check_mixed_ports(builder);
}

// All networks.

void put_network(AppBuilder& builder) {
  const auto span = network_span(builder);
  const bool bridge = builder.network == Network::bridge;
  if (builder.network == Network::container) return;  // set in `marathon { … }`
  if (builder.version() >= networks_since) {
    auto network = Document::object(span);
    network.put("mode", Document::string(bridge ? "container/bridge" : "host", span));
    auto& list = builder.document.put("networks", Document::array(span));
    list.add(std::move(network));
    list.is_default = !builder.app().network();
  } else if (builder.app().image()) {
    auto& docker = builder.document.object_at("container", span).object_at("docker", span);
    auto word = Document::string(bridge ? "BRIDGE" : "HOST", span);
    word.is_default = !builder.app().network();
    docker.put("network", std::move(word));
  }
}

void check_no_addresses(const AppBuilder& builder) {
  for (const auto& [name, port] : builder.app().ports()) {
    if (const auto address = port.address()) {
      builder.sink()
          .report(catalog::app_port_with_address, address.span())
          .with_hint("remove `address`")
          .with_fix(diagnostics::removal_fix(address.span()));
    }
  }
}

/// Reports the port fields that only the scripts of services implement.
void check_service_only_fields(const AppBuilder& builder) {
  for (const auto& [name, port] : builder.app().ports()) {
    for (const auto& [what, field] :
         {std::pair<const char*, model::View>("a range", port.last()),
          std::pair<const char*, model::View>("`publish`", port.publish()),
          std::pair<const char*, model::View>("`ipv6`", port.ipv6()),
          std::pair<const char*, model::View>("`allow_from`", port.allow_from())}) {
      if (field) {
        builder.sink()
            .report(catalog::invalid_port, field.span(), name,
                    fmt::format("Marathon does not support {}", what))
            .with_hint("remove it, or run the program as a `service`")
            .with_fix(diagnostics::removal_fix(field.span()));
      }
    }
  }
}

}  // namespace

std::set<std::string> positional_variables(const AppBuilder& builder, std::size_t number) {
  std::set<std::string> variables;
  for (const auto& reference : topology::all_port_references(builder.model(), builder.app())) {
    variables.insert(reference.variable);
  }
  if (std::ranges::any_of(builder.ports,
                          [](const Port& port) { return !port.listen; })) {  // a port is assigned dynamically
    for (const auto& variable : image_reads(builder)) variables.insert(variable);
  }
  std::erase_if(variables, [&](const auto& variable) {
    return !topology::is_positional_variable(variable, number) ||
           topology::defines_variable(builder.model(), builder.app(), variable);
  });
  return variables;
}

void build_ports(AppBuilder& builder) {
  check_no_addresses(builder);
  check_service_only_fields(builder);
  put_network(builder);
  if (builder.network == Network::host) {
    check_definitions(builder);
    put_definitions(builder);
  } else {
    put_mappings(builder);
  }
}

}  // namespace herdc::marathon
