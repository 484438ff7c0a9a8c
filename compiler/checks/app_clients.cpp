// The rule about clients that cannot reach the address of an app. frontend/eval/app_addresses.cpp chooses it.

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "compiler/checks/client_hosts.h"
#include "compiler/checks/queries.h"
#include "compiler/checks/rules.h"
#include "compiler/model/instances.h"
#include "compiler/model/schedulers.h"
#include "compiler/model/topology/ports.h"
#include "compiler/model/topology/servers.h"
#include "compiler/model/topology/task_names.h"
#include "compiler/model/workloads.h"

namespace herdc::checks {
namespace {

/// Returns whether `allow_from` has the first and the last of the networks that Docker assigns first.
/// Source: `default-address-pools` in the documentation of dockerd.
bool admits_local_containers(topology::Clients allow_from) {
  return topology::admits(allow_from, host_at("172.17.0.1")) &&
         topology::admits(allow_from, host_at("172.31.0.1"));
}

class AppClientCheck {
 public:
  AppClientCheck(const Model& model, const model::AddressUse& use, const Declaration& client,
                 DiagnosticSink& sink)
      : model_(model),
        use_(use),
        address_(model.app_addresses.at({use.to, use.port})),
        client_(client),
        sink_(sink) {}

  void run() {
    if (const auto kubernetes = model::as<model::KubernetesView>(model_[address_.provider])) {
      check_runs_in(kubernetes);
    } else {
      check_is_admitted(model::ProxyView(model_[address_.provider]));
      check_resolves_name(model_[address_.provider]);
    }
  }

 private:
  diagnostics::Diagnostic& report(const std::string& reason) {
    return sink_.report(catalog::unreachable_service, use_.span, client_.path, model_[use_.to].path, reason);
  }

  void check_runs_in(model::KubernetesView kubernetes) {
    const auto is_same_cluster = [&](model::DeclId scheduler) {
      const auto other = model::as<model::KubernetesView>(model_[scheduler]);
      return other && other.context().optional() == kubernetes.context().optional();
    };
    const auto schedulers = model::schedulers_of(client_);
    if (!schedulers.empty() && std::ranges::all_of(schedulers, is_same_cluster)) return;
    report(
        fmt::format("`{}` resolves only in the pods of `{}`", *address_.endpoints.begin(), kubernetes->path))
        .with_hint("give the port a `service` number, and add `service_ports {}` to a proxy");
  }

  /// Returns whether the proxy sees the address of a Docker network when the client connects on `host`.
  bool has_address_of_docker(model::ProxyView proxy, const model::Host& host) const {
    const auto is_host = [&](auto id) { return model_.hosts[*id].name == host.name; };
    const auto job = model::as<model::JobView>(client_);
    const auto network = job ? job.network() : Workload(client_).network();
    return std::ranges::any_of(proxy.on(), is_host) && (network != "host" || proxy.network() != "host");
  }

  void check_is_admitted(model::ProxyView proxy) {
    const topology::Clients allow_from(address_.allow_from);
    const auto balancers = proxy.proxy_protocol();
    if (!topology::is_restricted(allow_from) && balancers.empty()) return;
    for (const auto& host : client_hosts(model_, client_)) {
      const auto report_refusal = [&]() -> auto& {
        return report(
                   fmt::format("the proxy `{}` does not allow connections from `{}`", proxy->path, host.name))
            .with_note(allow_from.span(), "the allowed clients are listed here");
      };
      if (!balancers.empty() && topology::admits(balancers, host)) {
        report(fmt::format("the proxy `{}` expects a PROXY header from `{}`", proxy->path, host.name))
            .with_note(balancers.span(), "these networks must send it")
            .with_hint("list only the load balancers in `proxy_protocol`");
      } else if (!topology::admits(allow_from, host)) {
        report_refusal().with_hint(fmt::format("add the network of {} to `allow_from`", host.address));
      } else if (has_address_of_docker(proxy, host) && !admits_local_containers(allow_from)) {
        report_refusal().with_hint(
            "add \"172.16.0.0/12\" to `allow_from`; on the proxy's own host, a client has Docker's address");
      } else {
        continue;
      }
      return;
    }
  }

  /// herdc sets the name servers only of the hosts that it installs.
  void check_resolves_name(const Declaration& proxy) {
    const auto is_name = [&](const std::string& endpoint) { return endpoint.starts_with(proxy.name + "."); };
    const auto endpoint = std::ranges::find_if(address_.endpoints, is_name);
    if (endpoint == address_.endpoints.end()) return;
    const auto host = find_host_without_cluster_dns();
    if (host.empty()) return;
    const auto name = endpoint->substr(0, endpoint->find(':'));
    const auto mark = sink_.mark();
    sink_.report(catalog::unresolved_proxy_name, use_.span, client_.path, name, host)
        .with_hint("give the proxy a `vip`, or put those servers into the host's /etc/resolv.conf yourself");
    model::attach_owner(client_, mark, sink_);
  }

  /// Returns the name of such a host, that of the client's scheduler if its hosts are unknown, or "".
  std::string find_host_without_cluster_dns() const {
    const auto hosts = client_hosts(model_, client_);
    for (const auto& host : hosts) {
      if (!host.machines.valid() || !topology::os_of(model_[host.machines])) return host.name;
    }
    if (!hosts.empty() || !topology::has_tasks(client_)) return "";
    const auto schedulers = model::schedulers_of(client_);
    return schedulers.empty() ? std::string(schema::default_engine) : model_[schedulers.front()].path;
  }

  const Model& model_;
  const model::AddressUse& use_;
  const model::AppAddress& address_;
  const Declaration& client_;
  DiagnosticSink& sink_;
};

}  // namespace

void check_app_clients(const Model& model, DiagnosticSink& sink) {
  std::multimap<model::DeclId, const model::AddressUse*> uses;  // by their reader
  for (const auto& use : model.address_uses) {
    if (model[use.to].kind == schema::BlockType::app) uses.emplace(use.from, &use);
  }
  if (uses.empty()) return;
  for (const auto kind : {schema::BlockType::service, schema::BlockType::app, schema::BlockType::job}) {
    for (const auto client : model::valid_of_kind(model, kind)) {
      auto readers = model::image_lineage(model, model[client]);
      readers.push_back(client);
      for (const auto reader : readers) {
        for (auto [use, end] = uses.equal_range(reader); use != end; ++use) {
          AppClientCheck(model, *use->second, model[client], sink).run();
        }
      }
    }
  }
}

}  // namespace herdc::checks
