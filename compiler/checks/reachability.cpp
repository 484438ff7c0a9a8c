// Rules about who can connect to a port: by the name of its service, through a proxy or from the internet.

#include <fmt/format.h>

#include <map>
#include <set>

#include "compiler/checks/addresses.h"
#include "compiler/checks/client_hosts.h"
#include "compiler/checks/queries.h"
#include "compiler/checks/rules.h"
#include "compiler/model/tables.h"
#include "compiler/model/topology/encryption.h"
#include "compiler/model/topology/ensemble.h"
#include "compiler/model/topology/links.h"
#include "compiler/model/topology/mentions.h"
#include "compiler/model/topology/ports.h"
#include "compiler/model/topology/routes.h"
#include "compiler/model/topology/task_names.h"
#include "compiler/model/workloads.h"
#include "compiler/support/base/text.h"
#include "compiler/support/diagnostics/replacing.h"

namespace herdc::checks {
namespace {

/// Returns the hosts in `hosts` that are not in `others`.
std::vector<HostId> hosts_outside(std::vector<HostId> hosts, const std::vector<HostId>& others) {
  const std::set<HostId> excluded(others.begin(), others.end());
  std::erase_if(hosts, [&](HostId host) { return excluded.contains(host); });
  return hosts;
}

/// Reports a client that is not on the Docker network of a private port. `why` completes "so …".
void report_private_port(PortView port, ServiceView target, Span span, const std::string& why,
                         std::string_view alternative, DiagnosticSink& sink) {
  sink.report(catalog::private_port, span, port->key, target->path, why)
      .with_note(port.publish().span(), "only the cluster's containers on the same host can reach this port")
      .with_hint(
          fmt::format("{}, or replace `publish = false` with `allow_from = \"cluster\"`", alternative));
}

/// Returns the first host of `client` that the port's `allow_from` excludes. The port's own hosts are always
/// admitted.
std::optional<model::Host> find_refused_host(const Model& model, PortView port, const Declaration& client) {
  if (!topology::is_restricted(port.allow_from()) || topology::names_cluster(port.allow_from())) {
    return std::nullopt;
  }
  const auto own = model.hosts_of(port->owner);
  for (const auto& host : client_hosts(model, client)) {
    const auto is_same = [&](HostId id) { return model.hosts[id].address == host.address; };
    if (!topology::admits(port.allow_from(), host) && std::ranges::none_of(own, is_same)) return host;
  }
  return std::nullopt;
}

void check_admitted(const Model& model, PortView port, const Declaration& client, Span span,
                    DiagnosticSink& sink) {
  const auto host = find_refused_host(model, port, client);
  if (!host) return;
  sink.report(catalog::unreachable_service, span, client.path, model[port->owner].path,
              fmt::format("port `{}` does not allow connections from `{}`", port->key, host->name))
      .with_note(port.allow_from().span(), "the allowed clients are listed here")
      .with_hint("add \"cluster\" to `allow_from`");
}

bool is_on_address_of(const Model& model, PortView port, HostId host) {
  const auto address = port.address().at(host);
  return !address || address == model::everywhere || address == model.hosts[host].address;
}

/// Checks that one service, job or app can reach one service by its name.
class LinkCheck {
 public:
  LinkCheck(const Model& model, const Declaration& client, const std::vector<topology::Setting>& settings,
            const topology::Link& link, DiagnosticSink& sink)
      : model_(model),
        client_(client),
        service_(model::as<ServiceView>(client)),
        target_(link.target),
        settings_(settings),
        span_(link.span),
        remote_(model.hosts_of(model.id_of(client))),
        sink_(sink) {
    if (service_ && topology::shares_network(model, service_, target_)) {
      remote_ = hosts_outside(remote_, model.hosts_of(model.id_of(target_)));
    }
  }

  void run() {
    if (const auto hosts = model::hosts_named(model_, target_->name); !hosts.empty()) {
      return report_host_name(model_.hosts[hosts.front()]);
    }
    if (service_.network() == "bridge" && target_.network() == "bridge" &&
        !topology::have_common_network(service_, target_) &&
        model::share_a_host(model_, model_.id_of(client_), model_.id_of(target_))) {
      return void(
          report(span_, "they have no network in common").with_hint("add one to the `networks` of both"));
    }
    if (check_endpoints() || !leads_to_hosts()) return;
    if (target_.ports().empty()) return check_without_ports();
    // The port is in a setting of its own, or is the default of the program.
    auto ports = ports_in_settings(&PortView::listen);
    if (ports.empty() && !ports_in_settings(&PortView::host_port).empty()) {
      return;  // the name is only a label
    }
    if (ports.empty()) {
      for (const auto& [name, port] : target_.ports()) ports.push_back(port);
    }
    if (std::ranges::none_of(ports, [&](PortView port) { return is_reachable(port); })) {
      report_port(ports.front(), span_);
    }
  }

 private:
  diagnostics::Diagnostic& report(Span span, const std::string& why) {
    return sink_.report(catalog::unreachable_service, span, client_.path, target_->path, why);
  }

  /// Returns whether the name leads to host addresses in any container of the client, as it does in all
  /// tasks.
  bool leads_to_hosts() const { return !service_ || !remote_.empty(); }

  void report_host_name(const model::Host& host) {
    report(span_, "its name leads to the host of the same name instead")
        .with_note(host.span, "the host is declared here")
        .with_hint("rename the service");
  }

  /// Checks each `NAME:PORT` in the client's settings. Returns whether there is any.
  bool check_endpoints() {
    std::set<std::int64_t> checked;
    for (const auto& setting : settings_) {
      for (const auto& endpoint : find_endpoints(setting.text)) {
        if (endpoint.host == target_->name && !checked.contains(endpoint.port) &&
            check_endpoint(endpoint.port, setting.span)) {
          checked.insert(endpoint.port);
        }
      }
    }
    return !checked.empty();
  }

  /// Returns false if the target has no port with that number.
  bool check_endpoint(std::int64_t number, Span span) {
    for (const auto field : {&PortView::listen, &PortView::host_port}) {
      for (const auto& [name, port] : target_.ports()) {
        if ((port.*field)() != number || !port.listen()) continue;
        if (leads_to_hosts()) {
          if (!is_reachable(port)) report_port(port, span);
        } else if (port.listen() != number) {
          report(span,
                 fmt::format("the name leads to the container, which listens on port {}", *port.listen()))
              .with_note(port.host_port().span(), "this port exists only on the host")
              .with_hint(diagnostics::replacing(fmt::format("use port {}", *port.listen()),
                                                std::to_string(number), std::to_string(*port.listen())));
        }
        return true;
      }
    }
    return false;
  }

  std::vector<PortView> ports_in_settings(model::Typed<std::int64_t> (PortView::*field)() const) const {
    std::set<std::string_view> words;
    for (const auto& setting : settings_) {
      for (const auto word : topology::words_in(setting.text)) words.insert(word);
    }
    std::vector<PortView> ports;
    for (const auto& [name, port] : target_.ports()) {
      if ((port.*field)() && words.contains(std::to_string(*(port.*field)()))) ports.push_back(port);
    }
    return ports;
  }

  bool is_on_host_addresses(PortView port) const {
    return std::ranges::all_of(target_.on(),
                               [&](auto host) { return is_on_address_of(model_, port, *host); });
  }

  bool is_reachable(PortView port) const {
    return published_number(port) == port.listen().optional() && is_on_host_addresses(port) &&
           !find_refused_host(model_, port, client_);
  }

  /// Describes the containers of the client in which the name leads to host addresses.
  std::string where() const {
    if (!service_) return "in a task";
    if (service_.network() == "host") return "with host networking";
    return fmt::format("on `{}`", model_.hosts[remote_.front()].name);
  }

  std::string_view share_hosts() const {
    return service_ ? "run both on the same hosts" : "run the client on the same hosts without a scheduler";
  }

  void check_without_ports() {
    if (target_.network() == "host") return;
    report(span_,
           fmt::format("{} the name leads to host addresses, but the service publishes no port", where()))
        .with_note(target_.on().span(), fmt::format("`{}` runs here", target_->path))
        .with_hint(
            fmt::format("{}, or add the port to `ports` with `allow_from = \"cluster\"`", share_hosts()));
  }

  void report_port(PortView port, Span span) {
    if (topology::is_private(port)) {
      return report_private_port(
          port, target_, span, fmt::format("`{}` cannot reach it {}", client_.path, where()),
          service_.network() == "host" ? "use the `bridge` network" : share_hosts(), sink_);
    }
    const auto because =
        fmt::format("{} the name leads to host addresses, so port `{}` needs", where(), port->key);
    if (published_number(port) != port.listen().optional()) {
      report(span, because + " `host_port` equal to `listen`")
          .with_note(port.host_port().span(), "the port has another number on the host")
          .with_hint(fmt::format("remove `host_port`, or use `{}.ports.{}.endpoints` instead of the name",
                                 target_->path, port->key))
          .with_fix(diagnostics::removal_fix(port.host_port().span()));
    } else if (!is_on_host_addresses(port)) {
      report(span, because + " to be published there")
          .with_note(port.address().span(), "the port is published only on this address")
          .with_hint("remove `address`")
          .with_fix(diagnostics::removal_fix(port.address().span()));
    } else {
      check_admitted(model_, port, client_, span, sink_);
    }
  }

  const Model& model_;
  const Declaration& client_;
  const ServiceView service_;  ///< The client, unless it runs on a scheduler.
  const ServiceView target_;
  const std::vector<topology::Setting>& settings_;
  const Span span_;
  std::vector<HostId> remote_;  ///< The hosts of the client on which the name leads to host addresses.
  DiagnosticSink& sink_;
};

/// Checks the `endpoints` of a port, if one of them is in the `settings` of the client that `use` is from.
void check_host_endpoints(const Model& model, const model::AddressUse& use,
                          const std::vector<topology::Setting>& settings, DiagnosticSink& sink) {
  const auto target = model::as<ServiceView>(model[use.to]);
  const auto port = target.ports()[use.port];
  const auto& client = model[use.from];
  if (!port || !target->in_use || (!port.address() && !find_refused_host(model, port, client))) return;
  for (const auto& setting : settings) {
    for (const auto& endpoint : find_endpoints(setting.text)) {
      if (endpoint.port != published_number(port)) continue;
      for (const auto host : target.on()) {
        if (endpoint.host != model.hosts[*host].name) continue;
        if (is_on_address_of(model, port, *host)) return check_admitted(model, port, client, use.span, sink);
        sink.report(
                catalog::unreachable_service, use.span, client.path, target->path,
                fmt::format("port `{}` is not published on the address of `{}`", port->key, endpoint.host))
            .with_note(port.address().span(), "the port is published only on this address")
            .with_hint("remove `address`");
        return;
      }
    }
  }
}

/// Each proxy sends the requests for a private port to the container on its own host, so an instance on any
/// other host would receive none.
void check_route(const Model& model, ProxyView proxy, model::PortView port, DiagnosticSink& sink) {
  const auto target = port ? model::as<ServiceView>(model[port->owner]) : ServiceView();
  if (!target) return;
  const auto own = model.hosts_of(model.id_of(*proxy)), others = model.hosts_of(port->owner);
  if (!topology::is_private(port)) return check_admitted(model, port, *proxy, port.span(), sink);
  const auto report = [&](const std::string& where, std::string_view alternative) {
    report_private_port(port, target, port.span(), fmt::format("`{}` cannot reach it {}", proxy->path, where),
                        alternative, sink);
  };
  if (proxy.network() == "host") return report("with host networking", "use the `bridge` network");
  if (std::ranges::count(topology::networks_of(target), topology::default_network) == 0) {
    return report("from the network \"default\"", "add that network to the service's `networks`");
  }
  for (const auto& [word, hosts] :
       {std::pair("from", hosts_outside(own, others)), std::pair("on", hosts_outside(others, own))}) {
    if (!hosts.empty()) {
      return report(fmt::format("{} `{}`", word, model.hosts[hosts.front()].name),
                    "run both on the same hosts");
    }
  }
}

/// A proxy is meant for external clients, but a TCP route to a port that is not would open it to them.
void check_public_routes(const Model& model, model::ProxyView proxy, DiagnosticSink& sink) {
  std::string address;
  for (const auto host : proxy.on()) {
    if (address.empty()) address = model.hosts[*host].public_address;
  }
  for (const auto& [label, route] : proxy.route()) {
    for (const auto port : topology::ports_of(route)) {
      // The route has a copy of the port, without the default clients.
      const auto clients = model::as<ServiceView>(model[port->owner]).ports()[port->key].allow_from();
      if (!address.empty() && !route.allow_from() && !topology::is_http(label, route) &&
          (topology::is_private(port) || topology::is_restricted(clients))) {
        sink.report(catalog::public_port, route.span(), port->key, model[port->owner].path, address)
            .about(proxy->span)
            .with_hint("set `allow_from` in the route to a list of networks, or to \"0.0.0.0/0\"");
      }
    }
  }
}

enum class Remote { no, possibly, yes };

/// Returns whether `client` runs on another host than `host`. The source need not declare those of a
/// scheduler.
Remote runs_elsewhere(const Model& model, DeclId client, HostId host) {
  const auto answer = [](bool is_remote) { return is_remote ? Remote::yes : Remote::no; };
  if (!topology::has_tasks(model[client])) {
    return answer(std::ranges::any_of(model.hosts_of(client), [&](HostId own) { return own != host; }));
  }
  const auto agents = client_hosts(model, model[client]);
  const auto is_other = [&](const model::Host& agent) { return agent.address != model.hosts[host].address; };
  return agents.empty() ? Remote::possibly : answer(std::ranges::any_of(agents, is_other));
}

bool is_plain_and_published(PortView port) {
  return !topology::is_private(port) && port.speaks() != "https";
}

/// Returns whether `use` gives the tasks of its reader the address of a service of this cluster for
/// connections without HTTPS.
bool gives_tasks_a_plain_address(const Model& model, const model::AddressUse& use) {
  const auto& client = model[use.from];
  const auto target = model::as<ServiceView>(model[use.to]);
  if (!client.in_use || !topology::has_tasks(client) || !target || !target->in_use) return false;
  if (const auto port = target.ports()[use.port]; port && !is_plain_and_published(port)) return false;
  for (const auto& setting : topology::task_settings_of(model, client)) {
    for (const auto word : topology::words_in(setting.text)) {
      const auto is_named = [&](auto host) {
        return word == model.hosts[*host].name || word == model.hosts[*host].address;
      };
      if (std::ranges::any_of(target.on(), is_named) ||
          (word == target->name && topology::is_used_as_host(setting, word, target))) {
        return true;
      }
    }
  }
  return false;
}

/// Returns whether a service shows any sign of encrypting its connections itself.
bool may_use_tls(const Model& model, ServiceView service) {
  constexpr std::string_view signs[] = {"tls", "ssl", "cert", "certs", "certificate"};
  constexpr std::string_view negations[] = {"disable", "disabled", "false", "no", "off", "skip"};
  if (std::ranges::any_of(service.ports(),
                          [](const auto& port) { return port.second.speaks() == "https"; })) {
    return true;
  }
  auto settings = settings_text(model, Workload(*service));
  for (const auto secret : service.secrets()) settings += "\n" + model[*secret].name;
  std::ranges::replace_if(settings, [](char c) { return !is_letter(c) && c != '\n'; }, '_');
  return std::ranges::any_of(split(settings, "\n"), [&](const std::string& line) {
    return name_has_word(line, signs) && !name_has_word(line, negations);
  });
}

}  // namespace

/// There is no overlay network, so a client on another host can reach only what the host publishes.
void check_links(const Model& model, DiagnosticSink& sink) {
  std::multimap<DeclId, const model::AddressUse*> uses;  // by their reader
  for (const auto& use : model.address_uses) uses.emplace(use.from, &use);
  const auto check = [&](const Declaration& client, const std::vector<topology::Setting>& settings,
                         const std::vector<topology::Link>& links) {
    for (const auto& link : links) {
      if (link.required) LinkCheck(model, client, settings, link, sink).run();
    }
    for (auto [use, end] = uses.equal_range(model.id_of(client)); use != end; ++use) {
      check_host_endpoints(model, *use->second, settings, sink);
    }
  };
  for (const auto client : all<ServiceView>(model)) {
    check(*client, topology::settings_of(model, client), topology::links_of(model, client));
  }
  for (const auto kind : {schema::BlockType::app, schema::BlockType::job}) {
    for (const auto id : model.of_kind(kind)) {
      const auto links = topology::task_links_of(model, model[id]);
      if (!links.empty() || uses.contains(id)) {
        check(model[id], topology::task_settings_of(model, model[id]), links);
      }
    }
  }
  for (const auto proxy : all<ProxyView>(model)) {
    for (const auto& [name, route] : proxy.route()) {
      for (const auto port : topology::ports_of(route)) check_route(model, proxy, port, sink);
    }
  }
}

/// Reports each service once. Whether a program encrypts its connections is known only if its ports speak
/// HTTPS.
void check_public_traffic(const Model& model, DiagnosticSink& sink) {
  const bool is_encrypted = static_cast<bool>(topology::encryption_of(model));
  std::set<DeclId> reported;
  const auto check = [&](DeclId client, DeclId id, Span span) {
    // The nodes of such an engine are no hosts of the cluster, so they are outside its tunnel.
    const bool can_use_tunnel =
        !topology::has_tasks(model[client]) ||
        model::engine_with(model, model[client], &schema::EngineTraits::has_own_nodes) == nullptr;
    if (is_encrypted && can_use_tunnel) return;
    const auto target = model::as<ServiceView>(model[id]);
    const auto is_plain = [](const auto& entry) { return is_plain_and_published(entry.second); };
    if (!target || std::ranges::none_of(target.ports(), is_plain)) return;
    for (const auto host : target.on()) {
      const auto& address = model.hosts[*host].address;
      if (!topology::is_public_address(address)) continue;
      const auto remote = runs_elsewhere(model, client, *host);
      if (remote == Remote::no) continue;
      if (!reported.insert(id).second) return;
      auto& finding = sink.report(catalog::public_traffic, span, model[client].path, target->path, address)
                          .as_harm(remote == Remote::yes && !may_use_tls(model, target))
                          .about(target->span);
      if (can_use_tunnel) {
        finding.with_hint("set `encryption = true` in the `cluster` block");
      } else {
        finding.with_note({}, "`encryption` does not cover the nodes of its scheduler");
      }
      finding
          .with_hint(
              fmt::format("{}set `address` to that of a private network, and `public_address` to this one",
                          can_use_tunnel ? "or " : ""))
          .with_hint("if the programs encrypt the connections themselves, suppress this");
      return;
    }
  };
  for (const auto client : all<ServiceView>(model)) {
    const auto id = model.id_of(client);
    for (const auto& link : topology::links_of(model, client)) {
      const auto hosts = model.hosts_of(model.id_of(link.target));
      const auto is_local = [&](auto host) { return std::ranges::count(hosts, *host) > 0; };
      if (link.required && !(topology::shares_network(model, client, link.target) &&
                             std::ranges::all_of(client.on(), is_local))) {
        check(id, model.id_of(link.target), link.span);
      }
    }
    if (topology::ensemble_of(model, client)) check(id, id, client.on().span());
  }
  for (const auto proxy : all<ProxyView>(model)) {
    for (const auto& [name, route] : proxy.route()) {
      for (const auto port : topology::ports_of(route)) {
        if (!route.backend_tls() && !topology::is_private(port)) {
          check(model.id_of(proxy), port->owner, route.span());
        }
      }
    }
  }
  const auto has_public_host = [&](DeclId id) {
    return std::ranges::any_of(model.hosts_of(id), [&](HostId host) {
      return topology::is_public_address(model.hosts[host].address);
    });
  };
  for (const auto& use : model.address_uses) {
    if (!reported.contains(use.to) && has_public_host(use.to) && gives_tasks_a_plain_address(model, use)) {
      check(use.from, use.to, use.span);
    }
  }
  // A service can also find another one by its hosts or addresses.
  for (const auto& edge : model.edges) {
    if (edge.kind == model::EdgeKind::starts && !edge.named_in_after && !edge.name_use.known() &&
        !topology::has_tasks(model[edge.from])) {
      check(edge.from, edge.to, edge.span);
    }
  }
}

void check_public_ports(const Model& model, DiagnosticSink& sink) {
  for (const auto proxy : all<model::ProxyView>(model)) check_public_routes(model, proxy, sink);
}

}  // namespace herdc::checks
