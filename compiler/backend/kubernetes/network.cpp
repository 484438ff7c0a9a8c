// Translates the network and the ports of an app, and generates its Services and its Ingress.

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "compiler/backend/kubernetes/builder.h"
#include "compiler/model/topology/engines/kubernetes.h"
#include "compiler/model/topology/routes.h"
#include "compiler/support/base/spelling.h"
#include "compiler/support/base/text.h"

namespace herdc::kubernetes {
namespace {

using topology::fixed_pod_port;

/// Returns whether `name` can be the name of a container's port, which is an IANA service name.
bool is_container_port_name(const std::string& name) {
  return name.size() <= 15 && std::ranges::any_of(name, is_lower) && name.find("--") == std::string::npos;
}

std::vector<Port> numbered_ports(model::AppView app) {
  const auto numbers = topology::pod_ports(app.ports());
  std::vector<Port> ports;
  for (const auto& [name, port] : app.ports().in_written_order()) {
    ports.push_back({port, dns_label(name), numbers.at(name)});
  }
  return ports;
}

Document number_of(const Port& port) {
  return Document::integer(port.number, port.source.span());
}

/// One protocol of a port. Kubernetes has an entry for each, with a name of its own.
struct Socket {
  std::string protocol;  ///< "TCP" or "UDP"
  std::string name;
};

std::vector<Socket> sockets_of(const Port& port) {
  if (port.source.protocol() == "udp,tcp") return {{"TCP", port.name}, {"UDP", port.name + "-udp"}};
  return {{to_upper(*port.source.protocol()), port.name}};
}

Document port_entry(const Port& port, const Socket& socket) {
  auto entry = Document::object(port.source.span());
  entry.put("protocol", text(socket.protocol, port.source.protocol().span()));
  return entry;
}

void check_host_network_port(const Builder& builder, model::PortView port) {
  if (!fixed_pod_port(port)) {
    builder
        .reject(port.span(),
                fmt::format("port `{}` has no number, and none is assigned on the host network", port->key))
        .with_hint("set `listen`, or remove `network`");
  } else if (port.listen() && port.host_port() && *port.listen() != *port.host_port()) {
    builder.reject(port.host_port().span(), "`host_port` differs from `listen` on the host network")
        .with_hint("remove `host_port`");
  }
}

void check_distinct(const Builder& builder) {
  std::set<std::string> seen;
  for (const auto& port : builder.ports) {
    const auto number = port.source.service().value_or(port.number);
    const auto is_taken = [&](const Socket& socket) {
      return !seen.insert(socket.name).second ||
             !seen.insert(fmt::format("{}/{}", port.number, socket.protocol)).second ||
             !seen.insert(fmt::format("service {}/{}", number, socket.protocol)).second;
    };
    if (std::ranges::any_of(sockets_of(port), is_taken)) {
      builder
          .reject(port.source.span(),
                  fmt::format("port `{}` has the name or the number of another port", port.source->key))
          .with_hint("declare each port once");
    }
  }
}

Document service_number(const Port& port) {
  const auto service = port.source.service();
  return service ? Document::integer(*service, service.span()) : number_of(port);
}

Document service_port(const Port& port, const Socket& socket) {
  const auto span = port.source.span();
  auto entry = port_entry(port, socket);
  entry.put("name", text(socket.name, span));
  entry.put("port", service_number(port));
  // A name stays valid while old and new pods listen on different numbers.
  entry.put("targetPort", is_container_port_name(socket.name) ? text(socket.name, span) : number_of(port));
  if (const auto speaks = port.source.speaks(); speaks && speaks != "tcp") {
    // Source: "Application protocol" in the documentation of Kubernetes' Services.
    entry.put("appProtocol", text(speaks == "h2c" ? "kubernetes.io/h2c" : *speaks, speaks.span()));
  }
  return entry;
}

Document new_service(const Builder& builder, Span span, std::string_view suffix = "") {
  auto service = builder.new_object("v1", "Service", span, suffix);
  service.object_at("spec", span).put("selector", builder.selector());
  return service;
}

/// A Service of the type NodePort opens all of its ports on the nodes, so the routed ports have their own.
void add_node_service(Builder& builder) {
  const auto routes = builder.cluster.routes.find(builder.id);
  if (routes == builder.cluster.routes.end()) return;
  const auto span = routes->second;
  auto service = new_service(builder, span, "-nodes");
  put(service, "spec.type", text("NodePort", span));
  for (const auto& port : builder.ports) {
    const auto found = builder.model.node_ports.find({builder.id, port.source->key});
    if (found == builder.model.node_ports.end()) continue;
    append(service, "spec.ports", service_port(port, sockets_of(port).front()))  // a route forwards only TCP
        .put("nodePort", Document::integer(found->second, builder.target.node_ports().span()));
  }
  if (service.find("spec.ports") != nullptr) builder.objects.push_back(std::move(service));
}

void add_ingress_rule(const Builder& builder, Document& ingress, model::IngressView source) {
  const auto span = source.host().span();
  const auto pattern = topology::parse_pattern(*source.host(), span);
  const auto* port = find_tcp_port(builder, source.port());
  if (pattern.port != 0) {
    builder.reject(span, "an Ingress routes host names and paths, not ports")
        .with_hint("write a host name, or add the route to a `proxy`");
  }
  if (port == nullptr) return;
  auto& rule = append(ingress, "spec.rules", Document::object(span));
  const bool has_host = pattern.host != topology::any_host;
  if (has_host) rule.put("host", text(pattern.host, span));
  auto& path = append(rule, "http.paths", Document::object(span));
  path.put("path", text(pattern.path.empty() ? "/" : pattern.path, span));
  path.put("pathType", text("Prefix", span));
  object_at(path, "backend.service", span).put("name", builder.name_with());
  put(path, "backend.service.port.number", service_number(*port));
  if (const auto secret = source.tls_secret()) {
    auto& tls = append(ingress, "spec.tls", Document::object(secret.span()));
    tls.put("secretName", text(*secret, secret.span()));
    if (has_host) append(tls, "hosts", text(pattern.host, span));
  }
}

void add_ingress(Builder& builder) {
  const auto rules = builder.app.ingress();
  if (rules.empty()) return;
  auto ingress = builder.new_object("networking.k8s.io/v1", "Ingress", rules.span());
  for (const auto rule : rules) add_ingress_rule(builder, ingress, rule);
  if (const auto name = builder.target.ingress_class()) {
    put(ingress, "spec.ingressClassName", text(*name, name.span()));
  }
  merge_raw_fields(builder, ingress, builder.app.kubernetes().ingress());
  builder.objects.push_back(std::move(ingress));
}

}  // namespace

const Port* find_tcp_port(const Builder& builder, model::Typed<std::string> name) {
  std::vector<std::string> names;
  for (const auto& port : builder.ports) {
    if (port.source.protocol() == "udp") continue;
    if (!name || *name == port.source->key) return &port;
    names.push_back(port.source->key);
  }
  builder.sink
      .report(catalog::no_such_port, name.span(), builder.app->name,
              name ? fmt::format(" `{}` for TCP", *name) : " for TCP")
      .with_hint(names.empty() ? "add a port, such as `ports { http = 80 }`"
                               : suggest(*name, names, "the TCP ports are"));
  return nullptr;
}

void build_ports(Builder& builder) {
  const auto network = builder.workload.network();
  if (network == "none") {
    builder.report_unsupported(network.span(), "network = \"none\"", "isolate the pod with a NetworkPolicy");
  }
  if (network == "host") {
    put(builder.pod, "spec.hostNetwork", Document::boolean(true, network.span()));
    put(builder.pod, "spec.dnsPolicy", text("ClusterFirstWithHostNet", network.span()));
  }
  builder.ports = numbered_ports(builder.app);
  check_distinct(builder);
  for (const auto& port : builder.ports) {
    const auto host_port = port.source.host_port();
    for (const auto& socket : sockets_of(port)) {
      auto& entry = append(builder.container, "ports", port_entry(port, socket));
      entry.put("containerPort", number_of(port));
      if (is_container_port_name(socket.name)) entry.put("name", text(socket.name, port.source.span()));
      if (host_port) entry.put("hostPort", Document::integer(*host_port, host_port.span()));
    }
    if (network == "host") check_host_network_port(builder, port.source);
    if (host_port || network == "host") {
      builder.exclusive.push_back(host_port ? host_port.span() : network.span());
    }
  }
}

void add_services(Builder& builder) {
  if (!builder.ports.empty()) {
    auto service = new_service(builder, builder.app.ports().span());
    for (const auto& port : builder.ports) {
      for (const auto& socket : sockets_of(port)) append(service, "spec.ports", service_port(port, socket));
    }
    merge_raw_fields(builder, service, builder.app.kubernetes().service());
    builder.objects.push_back(std::move(service));
  }
  if (builder.is_stateful_set()) {  // gives each of its pods a DNS name
    const auto span = builder.exclusivity.single_writer.value_or(builder.claims.span);
    auto& service = builder.objects.emplace_back(new_service(builder, span, "-pods"));
    put(service, "spec.clusterIP", text("None", span));
    put(service, "spec.publishNotReadyAddresses", Document::boolean(true, span));
  }
  add_node_service(builder);
  add_ingress(builder);
}

}  // namespace herdc::kubernetes
