// The rules about ports whose source names no clients, and which therefore admit only the cluster.

#include "compiler/checks/default_clients.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "compiler/checks/queries.h"
#include "compiler/checks/rules.h"
#include "compiler/model/schedulers.h"
#include "compiler/model/topology/ensemble.h"
#include "compiler/model/topology/isolation/access.h"
#include "compiler/model/topology/links.h"
#include "compiler/model/topology/mentions.h"
#include "compiler/model/topology/ports.h"
#include "compiler/model/topology/routes.h"
#include "compiler/model/workloads.h"

namespace herdc::checks {
namespace {

using schema::BlockType;

bool is_default_list(topology::Clients allow_from) {
  return allow_from && !allow_from.is_set();
}

/// Returns whether `service_ports` gives `proxy` a listener for `port` that has the default clients.
bool has_default_listener(ProxyView proxy, PortView port) {
  return port.service() && is_default_list(proxy.route()[fmt::format(":{}", *port.service())].allow_from());
}

// Clients that are not in "cluster"

/// Why "cluster" may not admit a workload, and how else to solve that.
struct UnknownClient {
  std::string reason;
  std::string alternative = {};
};

class UnknownClientCheck {
 public:
  UnknownClientCheck(const Model& model, DiagnosticSink& sink) : model_(model), sink_(sink) {
    for (const auto& use : model.address_uses) uses_.emplace(use.from, &use);
  }

  void run() {
    for (const auto kind : {BlockType::service, BlockType::app, BlockType::job}) {
      for (const auto client : model::valid_of_kind(model_, kind)) {
        if (!model_.runners.contains(client)) check(client, find_unknown_hosts(model_[client]));
      }
    }
    std::set<DeclId> outsiders;
    for (const auto& edge : model_.outside_edges) {
      const auto kind = model_[edge.from].kind;
      const bool connects = kind == BlockType::service || kind == BlockType::app || kind == BlockType::job ||
                            kind == BlockType::proxy;
      if (connects && outsiders.insert(edge.from).second) {
        check(edge.from, UnknownClient{fmt::format("`{}` is in another cluster", model_[edge.from].path)});
      }
    }
  }

 private:
  /// Returns the pools that can run an app or a job on `scheduler`, which is invalid for an implied Marathon.
  std::vector<DeclId> pools_for(DeclId scheduler) const {
    using Traits = schema::EngineTraits;
    const bool is_mesos =
        !scheduler.valid() || schema::traits_of(model::engine_of(model_[scheduler])).uses_mesos;
    auto pools = model_.of_kind(BlockType::slaves);
    std::erase_if(pools, [&](DeclId pool) {
      return is_mesos ? model::engine_with(model_, model_[pool], &Traits::uses_mesos) == nullptr
                      : model::SlavesView(model_[pool]).masters() != scheduler;
    });
    return pools;
  }

  /// Remembers the result, because all apps ask about the same pools.
  model::HostId first_without_address(DeclId group) {
    const auto [found, is_new] = without_address_.try_emplace(group);
    if (is_new) {
      const auto hosts = model_.hosts_of(group);
      const auto host =
          std::ranges::find_if(hosts, [&](auto id) { return model_.hosts[id].address.empty(); });
      if (host != hosts.end()) found->second = *host;
    }
    return found->second;
  }

  std::optional<UnknownClient> find_unknown_hosts(const Declaration& client) {
    const auto unknown = [&](std::string alternative) {
      return UnknownClient{fmt::format("herdc does not know the addresses of `{}`", client.path),
                           std::move(alternative)};
    };
    std::vector groups{model_.id_of(client)};
    auto schedulers = model::schedulers_of(client);
    if (client.kind == BlockType::app && schedulers.empty()) schedulers.emplace_back();
    for (const auto scheduler : schedulers) {
      if (scheduler.valid() && model_[scheduler].kind == BlockType::kubernetes) {
        if (!model::KubernetesView(model_[scheduler]).nodes().empty()) continue;
        return unknown(fmt::format("or list all `nodes` of `{}`", model_[scheduler].path));
      }
      const auto pools = pools_for(scheduler);
      if (pools.empty()) return unknown("or declare the agents that run it, with their `address`");
      groups.insert(groups.end(), pools.begin(), pools.end());
    }
    for (const auto group : groups) {
      if (const auto id = first_without_address(group); id.valid()) {
        return unknown(fmt::format("or set the `address` of `{}`", model_[model_.hosts[id].machines].path));
      }
    }
    return std::nullopt;
  }

  void check(DeclId client, const std::optional<UnknownClient>& unknown) {
    if (!unknown) return;
    const auto& declaration = model_[client];
    std::vector<DeclId> readers;
    if (declaration.kind != BlockType::proxy) readers = model::image_lineage(model_, declaration);
    readers.push_back(client);
    std::vector<const model::AddressUse*> uses;
    for (const auto reader : readers) {
      for (auto [use, end] = uses_.equal_range(reader); use != end; ++use) uses.push_back(use->second);
    }
    for (const auto* use : uses) {
      const auto names_port = [&](const auto* other) { return other->to == use->to && !other->port.empty(); };
      const auto& target = model_[use->to];
      if (target.in_use && target.valid && (!use->port.empty() || std::ranges::none_of(uses, names_port))) {
        check_use(*use, *unknown);
      }
    }
  }

  void check_use(const model::AddressUse& use, const UnknownClient& unknown) {
    const auto report = [&](PortView port, const std::string& place) {
      sink_.report(catalog::unknown_client, use.span, port->key, model_[use.to].path, unknown.reason)
          .with_hint(fmt::format("set `allow_from` in {}, such as `[\"cluster\", \"10.2.0.0/16\"]`", place))
          .with_hint(unknown.alternative);
    };
    if (const auto address = model_.app_addresses.find({use.to, use.port});
        address != model_.app_addresses.end()) {
      const auto proxy = model::as<ProxyView>(model_[address->second.provider]);
      const auto port = AppView(model_[use.to]).ports()[use.port];
      if (has_default_listener(proxy, port)) {
        report(port, fmt::format("the `service_ports` of `{}`", proxy->path));
      }
      return;
    }
    // A client that names no port may mean any of them.
    std::vector<PortView> ports;
    for (const auto& [name, port] : model::as<ServiceView>(model_[use.to]).ports()) {
      if (!topology::is_private(port) && (use.port.empty() || use.port == name)) ports.push_back(port);
    }
    const auto is_closed = [](PortView port) { return is_default_list(port.allow_from()); };
    if (!ports.empty() && std::ranges::all_of(ports, is_closed)) report(ports.front(), "that port");
  }

  const Model& model_;
  DiagnosticSink& sink_;
  std::multimap<DeclId, const model::AddressUse*> uses_;  ///< by their reader
  std::map<DeclId, model::HostId> without_address_;
};

// Ports without a client

/// Everything in the source that may connect to a port. It errs towards a use.
class PortUses {
 public:
  explicit PortUses(const Model& model) : model_(model) {
    for (const auto& use : model.address_uses) ports_.emplace(use.to, use.port);
    for (const auto service : all<ServiceView>(model)) add_client(service);
    for (const auto processes = all_processes(model); const auto& [workload, strings] : *processes) {
      if (workload.is_app()) add_strings(strings);
    }
    for (const auto job : all<model::JobView>(model)) {
      const auto service = model::as_service(*job);
      add_strings(process_strings(Workload(service)));
    }
    for (const auto proxy : all<ProxyView>(model)) add_proxy(proxy);
  }

  bool has_client(PortView port, std::initializer_list<model::Typed<std::int64_t>> numbers) const {
    const auto is_mentioned = [&](auto number) { return number && numbers_.contains(*number); };
    return ports_.contains({port->owner, ""}) || ports_.contains({port->owner, port->key}) ||
           std::ranges::any_of(numbers, is_mentioned);
  }

 private:
  void add_endpoints(std::string_view text) {
    for (const auto& [host, number, is_implied] : topology::endpoints_in(text)) {
      const bool is_own = host == "localhost" || host == model::everywhere || host.starts_with("127.");
      if (!is_own && !is_implied) numbers_.insert(number);
    }
  }

  void add_strings(const std::vector<ProcessString>& strings) {
    for (const auto& string : strings) add_endpoints(string.text);
  }

  void add_client(ServiceView service) {
    const auto id = model_.id_of(*service);
    if (service.provides() || topology::ensemble_of(model_, *service)) ports_.emplace(id, "");
    for (const auto& link : topology::links_of(model_, service)) {
      ports_.emplace(model_.id_of(*link.target), "");
    }
    for (const auto& setting : topology::settings_of(model_, service)) add_endpoints(setting.text);
    for (const auto entry : service.host_links()) {
      if (const auto link = topology::parse_host_link(entry.text().value_or(""))) numbers_.insert(link->port);
    }
  }

  void add_proxy(ProxyView proxy) {
    for (const auto& [label, route] : proxy.route()) {
      if (topology::names_cluster(route.allow_from())) continue;  // the listener of a service port
      for (const auto port : topology::ports_of(route)) {
        ports_.emplace(port->owner, port->key);
        if (const auto name = route.check_port().as_string()) ports_.emplace(port->owner, *name);
      }
      if (const auto number = route.check_port().as<std::int64_t>()) numbers_.insert(*number);
      for (const auto server : topology::servers_of(route)) add_endpoints(*server);
      for (const auto line : route.haproxy()) add_endpoints(*line);
    }
    for (const auto line : proxy.haproxy().sections()) add_endpoints(*line);
  }

  const Model& model_;
  std::set<std::pair<DeclId, std::string>> ports_;  ///< by owner and name; "" stands for all
  std::set<std::int64_t> numbers_;                  ///< of addresses that are written out
};

}  // namespace

void check_unknown_clients(const Model& model, DiagnosticSink& sink) {
  if (!model.address_uses.empty()) UnknownClientCheck(model, sink).run();
}

void report_unused_ports(const Model& model, const std::set<FileId>& own_files, DiagnosticSink& sink) {
  const PortUses uses(model);
  const auto report = [&](Span span, const std::string& port, const Declaration& owner,
                          std::string_view place) {
    if (!own_files.contains(span.file)) return;
    sink.report(catalog::unused_port, span, port, owner.path)
        .about(owner.span)
        .with_hint(fmt::format("for other clients, add a `route` to a proxy, or set `allow_from` in {} to "
                               "their networks or to \"{}\"",
                               place, topology::all_clients))
        .with_hint("if the clients are in the cluster, write `allow_from = \"cluster\"`");
  };
  for (const auto service : all<ServiceView>(model)) {
    const auto id = model.id_of(*service);
    if (model.replicas.contains(id) || model.runners.contains(id)) continue;
    for (const auto& [name, port] : service.ports()) {
      if (is_default_list(port.allow_from()) && !uses.has_client(port, {port.listen(), port.host_port()})) {
        report(port.span(), fmt::format("port `{}`", name), *service, "the port");
      }
    }
  }
  for (const auto proxy : all<ProxyView>(model)) {
    for (const auto& [label, route] : proxy.route()) {
      const auto port = route.to();
      if (is_default_list(route.allow_from()) && !uses.has_client(port, {port.service()})) {
        report(port.service().span(), fmt::format("service port {}", *port.service()), model[port->owner],
               "`service_ports`");
      }
    }
  }
}

}  // namespace herdc::checks
