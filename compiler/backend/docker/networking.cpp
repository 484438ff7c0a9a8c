#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "compiler/backend/docker/container_builder.h"
#include "compiler/model/schedulers.h"
#include "compiler/model/tables.h"
#include "compiler/model/topology/apps.h"
#include "compiler/model/topology/engines/marathons.h"
#include "compiler/model/topology/links.h"
#include "compiler/model/topology/ports.h"
#include "compiler/model/workloads.h"
#include "compiler/support/base/regex.h"
#include "compiler/support/base/spelling.h"
#include "compiler/support/base/text.h"

namespace herdc::docker {
namespace {

using model::PortView;

void add_host_entries_of(ContainerBuilder& builder, model::DeclId declaration, Span origin,
                         std::set<model::HostId>& added) {
  for (const auto id : model::host_list(builder.model()[declaration])) {
    if (!added.insert(*id).second) continue;
    const auto& host = builder.model().hosts[*id];
    builder.flag("add-host", host.name + ":" + host.address, {origin, host.span, id.span()});
  }
}

/// Adds the names of the agents for a scheduler that runs health checks itself.
void add_agent_entries(ContainerBuilder& builder, std::set<model::HostId>& added) {
  const auto& model = builder.model();
  const auto check = topology::first_own_check(model, model[builder.id()]);
  if (!check.known()) return;
  auto& container = builder.container;
  const auto first = container.flags.size();
  for (const auto pool : topology::mesos_pools(model)) {
    container.agent_pools.push_back({ShellWord::literal(model[pool].name), model[pool].span});
    add_host_entries_of(builder, pool, check, added);
  }
  for (const auto& flag : std::span(container.flags).subspan(first)) {
    container.agent_entries.insert(flag.value.text());
  }
}

/// Lets the container resolve, without DNS, the hosts of its own service and of everything that it depends
/// on.
void add_host_entries(ContainerBuilder& builder) {
  auto& flags = builder.container.flags;
  const auto first = static_cast<std::ptrdiff_t>(flags.size());
  std::set<model::HostId> added;
  add_host_entries_of(builder, builder.id(), builder.service().on().span(), added);
  // Services come first: hosts are usually reached through a service, which is then the better origin.
  for (const auto kind : {schema::BlockType::service, schema::BlockType::machines}) {
    for (const auto* edge : model::edges_from(builder.model(), builder.id())) {
      if (builder.model()[edge->to].kind == kind && !builder.model().jobs.contains(edge->to)) {
        add_host_entries_of(builder, edge->to, edge->span, added);
      }
    }
  }
  add_agent_entries(builder, added);
  // A different order would count as a different container definition.
  std::sort(flags.begin() + first, flags.end(), [](const Flag& left, const Flag& right) {
    return natural_less(left.value.text(), right.value.text());
  });
}

/// Makes the names of the linked services lead to their hosts, wherever they do not lead to a container.
void add_remote_names(ContainerBuilder& builder) {
  const auto& model = builder.model();
  for (const auto& [target, span, required] : topology::links_of(model, builder.service())) {
    if (!required) continue;
    builder.container.linked_services.push_back({ShellWord::literal(target->name), span});
    const auto hosts = model.hosts_of(model.id_of(target));
    std::vector<std::string> except;
    if (topology::shares_network(model, builder.service(), target)) {
      for (const auto host : builder.hosts()) {
        if (std::ranges::count(hosts, host) > 0) except.push_back(model.hosts[host].address);
      }
    }
    if (except.size() == builder.hosts().size()) continue;
    for (const auto id : target.on()) {
      const auto& host = model.hosts[*id];
      const std::vector origins{span, host.span, id.span()};
      auto& names = builder.container.remote_names;
      names.push_back({target->name,
                       {"add-host", ShellWord::literal(target->name + ":" + host.address), origins},
                       except});
      if (*id == hosts.front()) {
        names.push_back({target->name,
                         {"label", ShellWord::literal(link_label(target->name) + host.address), origins},
                         except});
      }
    }
  }
}

auto declared_networks(const ContainerBuilder& builder) {
  return model::ClusterView(builder.model()[builder.model().cluster]).networks();
}

/// Returns whether `name` follows Docker's rule for the names of containers, and reports it otherwise.
bool check_docker_name(const ContainerBuilder& builder, model::Typed<std::string> name) {
  static const Regex grammar("[A-Za-z0-9][A-Za-z0-9_.-]{0,252}");
  if (grammar.matches(*name)) return true;
  builder.sink().report(
      catalog::bad_text, name.span(), *name, "a Docker name",
      "it must consist of letters, digits, `_`, `.` and `-`, and start with a letter or digit");
  return false;
}

void add_network(ContainerBuilder& builder, model::Typed<std::string> name) {
  if (*name == topology::default_network || !check_docker_name(builder, name)) return;
  std::vector names{std::string(topology::default_network)};
  for (const auto& [key, network] : declared_networks(builder)) {
    names.push_back(key);
    if (key != *name) continue;
    const auto* kind = network.external().is_true()   ? "external"
                       : network.internal().is_true() ? "internal"
                                                      : "own";
    builder.container.networks.push_back({ShellWord::literal(fmt::format("{}:{}", kind, key)), name.span()});
    return;
  }
  builder.sink()
      .report(catalog::engine_rule, name.span(), fmt::format("the cluster has no network `{}`", *name))
      .with_hint(suggest(*name, names, "the networks are"))
      .with_hint(fmt::format("declare it in the `cluster` block: `networks {{ \"{}\" {{}} }}`", *name));
}

/// The labels make the networks and the aliases part of the definition, so a change replaces the container.
void add_networks(ContainerBuilder& builder) {
  const auto service = builder.service();
  auto& container = builder.container;
  const auto joined = topology::networks_of(service);
  container.is_on_cluster_network = std::ranges::count(joined, topology::default_network) > 0;
  for (const auto list : {service.networks(), service.aliases()}) {
    if (list && joined.empty()) {
      return void(builder.sink()
                      .report(catalog::engine_rule, list.span(), "the container joins no Docker network")
                      .with_hint("`networks` and `aliases` need the `bridge` mode and at least one network"));
    }
  }
  std::set<std::string> seen;
  for (const auto name : service.networks()) {
    if (seen.insert(*name).second) add_network(builder, name);
  }
  if (!container.networks.empty()) {
    std::vector<std::string> names(container.is_on_cluster_network ? 1 : 0,
                                   std::string(topology::default_network));
    for (const auto& word : container.networks) names.push_back(word.text.text());
    builder.flag("label", "org.herdc.networks=" + join(names, ","), {service.networks().span()});
  }
  for (const auto alias : service.aliases()) {
    if (check_docker_name(builder, alias)) {
      container.aliases.push_back({ShellWord::literal(*alias), alias.span()});
    }
  }
  if (!container.aliases.empty()) {
    builder.flag("label", "org.herdc.aliases=" + join(service.aliases().to_vector(), ","),
                 {service.aliases().span()});
  }
}

bool has_only_internal_networks(const ContainerBuilder& builder) {
  const auto joined = topology::networks_of(builder.service());
  return !joined.empty() && std::ranges::all_of(joined, [&](const auto& name) {
    return std::ranges::any_of(declared_networks(builder), [&](const auto& entry) {
      return entry.first == name && entry.second.internal().is_true();
    });
  });
}

/// Returns whether the service's hosts can connect to `port` on each other's addresses.
bool is_open_to_peers(const ContainerBuilder& builder, PortView port) {
  return port.protocol() == "tcp" && !port.address() && !topology::is_private(port) &&
         std::ranges::all_of(builder.hosts(), [&](model::HostId host) {
           return topology::admits(port.allow_from(), builder.model().hosts[host]);
         });
}

/// Reports the fields of a port that contradict each other. Returns whether there are none.
bool check_port(const ContainerBuilder& builder, PortView port) {
  constexpr std::int64_t highest_port = 65535;
  const auto report = [&](model::View field, const std::string& why, std::string hint) {
    builder.sink()
        .report(catalog::invalid_port, field.span(), port->key, why)
        .with_hint(std::move(hint))
        .with_fix(diagnostics::removal_fix(field.span()));
    return false;
  };
  if (topology::is_private(port)) {
    if (builder.service().network() == "host") {
      return report(port.publish(), "with host networking, the process opens the port directly on the host",
                    "use the `bridge` network, or restrict the port with `allow_from`");
    }
    for (const auto& [name, field] : {std::pair<const char*, model::View>("host_port", port.host_port()),
                                      std::pair<const char*, model::View>("address", port.address()),
                                      std::pair<const char*, model::View>("allow_from", port.allow_from())}) {
      if (field) {
        return report(field, fmt::format("`{}` applies only to a published port", name),
                      fmt::format("remove either `{}` or `publish = false`", name));
      }
    }
  }
  if (!topology::is_private(port) && has_only_internal_networks(builder)) {
    return report(port, "Docker publishes no port of a container whose networks are all internal",
                  "set `publish = false`, or add \"default\" to `networks`");
  }
  if (port.ipv6().is_true() && port.address().uniform() != std::string(model::everywhere)) {
    return report(port.ipv6(), "`ipv6` applies only to a port on all addresses of the host",
                  "set `address = \"0.0.0.0\"`, or remove `ipv6`");
  }
  if (port.ipv6().is_true() && topology::is_restricted(port.allow_from())) {
    return report(port.ipv6(), "`allow_from` cannot restrict the clients of IPv6",
                  "remove `ipv6`, or put a proxy in front of the service");
  }
  if (port.allow_from() && port.allow_from().empty()) {
    return report(port.allow_from(), "`allow_from` is an empty list",
                  "list the allowed networks, or set `publish = false` instead");
  }
  if (!port.last()) return true;
  if (*port.last() <= *port.listen()) {
    return report(port.last(),
                  fmt::format("the range ends at {}, but starts at {}", *port.last(), *port.listen()),
                  "the last port of a range must be greater than the first");
  }
  if (port.host_port().value_or(1) + *port.last() - *port.listen() > highest_port) {
    return report(port.host_port(), "the range on the host would end after port 65535", "lower `host_port`");
  }
  return true;
}

std::int64_t published_number(PortView port) {
  return port.host_port().value_or(*port.listen());
}

// The default is the host's own address, so that a port is never published on all interfaces by accident.
void publish(ContainerBuilder& builder, PortView port, std::size_t number) {
  const auto address = port.address()
                           ? builder.word(port.address(), fmt::format("publish_{}", number), "`address`", 64)
                           : ShellWord::variable("address");
  const auto rest = fmt::format(":{}:{}/{}", port_numbers(port, published_number(port)),
                                port_numbers(port, *port.listen()), *port.protocol());
  // Without an address, Docker uses IPv4, and IPv6 if the host has that.
  const auto flag = port.ipv6().is_true() ? ShellWord::literal(rest) : address + ShellWord::literal(rest);
  builder.flag("publish", flag, {port.span(), port.address().span()});
  add_restriction(builder, port, address);
}

void add_port(ContainerBuilder& builder, PortView port, std::size_t number) {
  const auto& network = *builder.service().network();
  if (network == "none") {
    builder.sink()
        .report(catalog::ports_need_bridge, port.span(), network, "does not support ports")
        .with_hint("remove the port, or use another network mode");
    return;
  }
  if (!check_port(builder, port)) return;
  // The flag only documents the port. As part of the definition, it replaces a container that is still on the
  // default bridge.
  if (topology::is_private(port)) {
    return builder.flag("expose", fmt::format("{}/{}", port_numbers(port, *port.listen()), *port.protocol()),
                        {port.span()});
  }
  if (!builder.container.ready_port && is_open_to_peers(builder, port)) {
    builder.container.ready_port = {ShellWord::literal(std::to_string(published_number(port))), port.span()};
  }
  if (network == "bridge") return publish(builder, port, number);
  const bool remapped = published_number(port) != *port.listen();
  if (!remapped && !port.address()) {
    const auto numbers = fmt::format("{}/{}", port_numbers(port, *port.listen()), *port.protocol());
    builder.container.host_network_ports.push_back({ShellWord::literal(numbers), port.span()});
    return add_restriction(builder, port, ShellWord::literal(model::everywhere));
  }
  builder.sink()
      .report(catalog::ports_need_bridge, port.span(), network,
              fmt::format("cannot {}: the process opens port {} directly on the host",
                          remapped ? "remap a port" : "bind a port to an address", *port.listen()))
      .with_hint(fmt::format("remove `{}`, or use the `bridge` network", remapped ? "host_port" : "address"))
      .with_fix(diagnostics::replacement_fix(port.span(), std::to_string(*port.listen())));
}

/// Reports the port settings that only schedulers implement.
void check_app_only_fields(DiagnosticSink& sink, const std::string& name, PortView port) {
  if (port.protocol() == "udp,tcp") {
    sink.report(catalog::only_for_apps, port.protocol().span(), "both protocols in port", name)
        .with_hint("declare a second port with the same number, and give each one protocol");
  }
  if (port.service()) {
    sink.report(catalog::only_for_apps, port.service().span(), "the `service` number of port", name)
        .with_hint("use `host_port` to choose the port on the host")
        .with_fix(diagnostics::replacement_fix(port.service().key_span(), "host_port"));
  }
  if (port.labels()) {
    sink.report(catalog::only_for_apps, port.labels().key_span(), "the `labels` of port", name)
        .with_hint("remove them, or move them to the service's `labels`");
  }
}

void report_missing_listen(DiagnosticSink& sink, const std::string& name, PortView port) {
  auto& diagnostic = sink.report(catalog::port_without_number, port.span(), name);
  if (port.host_port()) {
    diagnostic.with_fix(diagnostics::replacement_fix(port.span(), std::to_string(*port.host_port())));
  }
}

/// The host ports that services have published so far.
class PortClaims {
 public:
  PortClaims(const model::Model& model, DiagnosticSink& sink) : model_(model), sink_(sink) {
    for (const auto proxy : model::all<model::ProxyView>(model)) proxy_paths_.insert(proxy->path);
  }

  void add_service(model::DeclId id) {
    const model::ServiceView service(model_[id]);
    for (const auto& [name, port] : service.ports()) {
      for (const auto host : service.on()) {
        const auto taken = model::taken_port(model_, service, *port.raw(), *host);
        // Report a conflict once, not on every host.
        if (!taken || taken->last < taken->number ||
            !add(*host, {&*service, *taken, port.span(), std::string(name)})) {
          break;
        }
      }
    }
  }

 private:
  struct Claim {
    const model::Declaration* service;
    model::TakenPort port;
    Span span;
    std::string port_name;

    /// Returns whether the port is set in the service's file, and not by a component in another file.
    bool is_local() const { return span.file == service->span.file; }
  };

  bool is_proxy(const Claim& claim) const { return proxy_paths_.contains(claim.service->path); }

  std::string title(const Claim& claim) const {
    return fmt::format("{} `{}`", is_proxy(claim) ? "proxy" : "service", claim.service->name);
  }

  /// Returns whether `proxy` is the claim of a proxy that could reach the port of `claim` if it were private.
  bool can_be_behind(const Claim& claim, const Claim& proxy) const {
    if (is_proxy(claim) || !is_proxy(proxy) || model::ServiceView(*claim.service).network() != "bridge") {
      return false;
    }
    const auto hosts = model_.hosts_of(model_.id_of(*claim.service));
    return std::ranges::all_of(model_.hosts_of(model_.id_of(*proxy.service)),
                               [&](model::HostId host) { return std::ranges::count(hosts, host) > 0; });
  }

  std::string hint(const Claim& here, const Claim& there) const {
    const auto& service = is_proxy(here) ? there : here;
    if (can_be_behind(service, is_proxy(here) ? here : there)) {
      return fmt::format(
          "if clients reach `{}` through the proxy, set `publish = false` in its port `{}`; otherwise give "
          "it a different `host_port`",
          service.service->path, service.port_name);
    }
    return is_proxy(here) ? "give one of them a different `port` (`tls.port` for HTTPS)"
                          : "give one of them a different `host_port`";
  }

  /// Records `claim`. Returns false after reporting a conflict.
  bool add(model::HostId host, const Claim& claim) {
    const auto end = claims_.upper_bound({host, claim.port.last});
    for (auto at = claims_.lower_bound({host, claim.port.number - widest_range_}); at != end; ++at) {
      const auto& earlier = at->second;
      if (!model::ports_conflict(earlier.port, claim.port)) continue;
      // A component's default port is usually right, so point at the other one.
      if (claim.is_local() || !earlier.is_local()) {
        report(host, claim, earlier);
      } else {
        report(host, earlier, claim);
      }
      return false;
    }
    claims_.emplace(std::pair(host, claim.port.number), claim);
    widest_range_ = std::max(widest_range_, claim.port.last - claim.port.number);
    return true;
  }

  void report(model::HostId host, const Claim& here, const Claim& there) {
    // If both ports come from components, the user has to change one of the services instead.
    const bool at_services = !here.is_local() && !there.is_local();
    const auto& port = here.port;
    auto& diagnostic =
        sink_
            .report(catalog::port_taken, at_services ? here.service->span : here.span,
                    fmt::format("{}/{}", std::max(port.number, there.port.number), port.protocol),
                    model_.hosts[host].name)
            .with_label("published by " + title(here))
            .with_note(at_services ? there.service->span : there.span, "also published by " + title(there))
            .with_hint(hint(here, there));
    if (here.service->span == there.service->span && !is_proxy(here) && port.protocol == "tcp") {
      diagnostic.with_hint(fmt::format("if one of them is a UDP port, write `\"{}/udp\"`", port.number));
    }
  }

  const model::Model& model_;
  DiagnosticSink& sink_;
  std::set<std::string_view> proxy_paths_;  ///< The service that runs a proxy has the same path.
  std::multimap<std::pair<model::HostId, std::int64_t>, Claim> claims_;  ///< By host and first port.
  std::int64_t widest_range_ = 0;
};

}  // namespace

std::string network_name(const Container& container) {
  return "herd-" + container.cluster + (container.environment.empty() ? "" : "-" + container.environment);
}

std::string link_label(const std::string& name) {
  return "org.herdc.link." + name + "=";
}

std::string port_numbers(PortView port, std::int64_t first, std::string_view separator) {
  if (!port.last()) return std::to_string(first);
  return fmt::format("{}{}{}", first, separator, first + *port.last() - *port.listen());
}

void add_networking(ContainerBuilder& builder) {
  const auto network = builder.service().network();
  if (network == "bridge") {
    add_host_entries(builder);
  } else {
    builder.flag("network", *network, {network.span()});
  }
  add_networks(builder);
  add_remote_names(builder);
  std::size_t number = 0;
  for (const auto& [name, port] : builder.service().ports()) {
    ++number;
    check_app_only_fields(builder.sink(), name, port);
    if (port.listen()) {
      add_port(builder, port, number);
    } else {
      report_missing_listen(builder.sink(), name, port);
    }
  }
}

void check_port_conflicts(const model::Model& model, DiagnosticSink& sink) {
  PortClaims claims(model, sink);
  for (const auto id : model::valid_of_kind(model, schema::BlockType::service)) claims.add_service(id);
}

}  // namespace herdc::docker
