// Rules about programs that are unsafe without a firewall, or without certain settings.

#include "compiler/checks/queries.h"
#include "compiler/checks/rules.h"
#include "compiler/model/topology/ports.h"
#include "compiler/model/workloads.h"
#include "compiler/support/base/regex.h"
#include "compiler/support/base/text.h"

namespace herdc::checks {
namespace {

bool is_cluster(model::Typed<std::string> network) {
  return *network == topology::cluster_clients;
}

/// Returns whether agents that are outside "cluster" lose a service that they need. They connect to their
/// masters, to ZooKeeper and to the registry, but to no other scheduler.
bool excludes_agents(const Model& model, ServiceView service, model::SlavesView pool) {
  const bool is_needed = pool.masters() == model.id_of(*service) ||
                         (!service.provides() && model::unauthenticated(model, *service));
  if (!is_needed || service.ports().empty()) return false;
  for (const auto& [name, port] : service.ports()) {
    if (!topology::is_private(port) &&
        !(port.allow_from() && std::ranges::all_of(port.allow_from(), is_cluster))) {
      return false;
    }
  }
  return true;
}

/// Returns the variable `name` of a container on each host, with the defaults of its images.
std::vector<AnyView> values_of(const Model& model, Workload workload, const std::string& name) {
  const AnyView value(model::effective_env_value(model, *workload, name));
  if (!value.varies()) return {value};
  const auto variants = value.variants();
  return {variants.begin(), variants.end()};
}

/// A secret may have any value, so it matches.
bool may_match(AnyView value, const Regex& pattern) {
  return value.as_string() ? pattern.matches(*value.as_string()) : value.exists() || pattern.matches("");
}

/// Reports an empty variable `name`, unless one of the conditions in `only_if` does not hold.
void check_safeguard(const Model& model, Workload workload, const std::string& name,
                     model::SafeguardView safeguard, DiagnosticSink& sink) {
  for (const auto& [other, pattern] : safeguard.only_if()) {
    const Regex regex(*pattern);  // an invalid one must not disable the rule
    if (regex.valid() && std::ranges::none_of(values_of(model, workload, other),
                                              [&](AnyView value) { return may_match(value, regex); })) {
      return;
    }
  }
  const auto is_empty = [](AnyView value) {
    return !value || (value.as_string() && trim(*value.as_string(), " \t\n").empty());
  };
  if (std::ranges::any_of(values_of(model, workload, name), is_empty)) {
    sink.report(catalog::missing_safeguard, workload->span, workload->path, *safeguard.risk())
        .with_hint(*safeguard.fix());
  }
}

}  // namespace

/// `allow_from = "cluster"` admits only the declared addresses, so it locks out an agent that has none.
void check_agent_addresses(const Model& model, DiagnosticSink& sink) {
  for (const auto pool : all<model::SlavesView>(model)) {
    if (std::ranges::none_of(model.hosts_of(model.id_of(*pool)),
                             [&](HostId host) { return model.hosts[host].address.empty(); })) {
      continue;
    }
    for (const auto service : all<ServiceView>(model)) {
      if (!excludes_agents(model, service, pool)) continue;
      sink.report(catalog::agents_not_admitted, pool->span, pool->path, service->path)
          .with_note(service->span, "this service admits only the declared addresses of the cluster")
          .with_hint(
              "set `address`, such as `cidr_host(\"10.0.1.0/24\", host.number)`, or add the agents' "
              "network to the `allow_from` of the service's ports");
      break;
    }
  }
}

void check_safeguards(const Model& model, DiagnosticSink& sink) {
  for (const auto workload : all<Workload>(model)) {
    for (const auto id : model::image_lineage(model, *workload)) {
      for (const auto& [name, safeguard] : model::as<ImageView>(model[id]).safeguards()) {
        check_safeguard(model, workload, name, safeguard, sink);
      }
    }
  }
  // The `source` of a DNS, DHCP or PXE server must be a mirror from `std.nginx.git`, which its variables
  // identify. One whose SIGNERS are empty has been reported above.
  const auto check_source = [&](auto server) {
    const auto source = model::as<ServiceView>(model, server.source());
    if (!source || !source->valid ||
        (source.env().contains("SIGNERS") && source.env().contains("DIRECTORY"))) {
      return;
    }
    sink.report(catalog::missing_safeguard, server.source().span(), server->path,
                "it cannot authenticate the configuration that it downloads over plain HTTP")
        .with_hint("use a mirror from `std.nginx.git` with `signers`, or remove `source`");
  };
  std::ranges::for_each(all<model::DnsView>(model), check_source);
  std::ranges::for_each(all<model::DhcpView>(model), check_source);
  std::ranges::for_each(all<model::PxeView>(model), check_source);
}

}  // namespace herdc::checks
