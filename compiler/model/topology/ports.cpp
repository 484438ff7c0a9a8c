#include "compiler/model/topology/ports.h"

#include <algorithm>
#include <array>
#include <map>

#include "compiler/model/schedulers.h"
#include "compiler/model/workloads.h"
#include "compiler/support/base/decimal.h"
#include "compiler/support/base/text.h"

namespace herdc::topology {
namespace {

std::int64_t address_number(std::string_view address) {
  std::int64_t number = 0;
  for (const auto& part : split(address, ".")) number = number * 256 + parse_integer(part).value_or(0);
  return number;
}

std::int64_t network_size(std::string_view cidr) {
  return std::int64_t{1} << (32 - parse_integer(cidr.substr(cidr.find('/') + 1)).value_or(32));
}

std::string first_address(std::string_view cidr) {
  return std::string(cidr.substr(0, cidr.find('/')));
}

std::int64_t first_number(std::string_view cidr) {
  return address_number(first_address(cidr));
}

bool is_in_network(std::string_view address, std::string_view cidr) {
  return address_number(address) / network_size(cidr) == first_number(cidr) / network_size(cidr);
}

constexpr std::array internal_networks = {"10.0.0.0/8",  "172.16.0.0/12",  "192.168.0.0/16", "100.64.0.0/10",
                                          "127.0.0.0/8", "169.254.0.0/16", "198.18.0.0/15"};

}  // namespace

bool is_private(model::PortView port) {
  return port.publish() == false;
}

bool has_private_port(model::ServiceView service) {
  for (const auto& [name, port] : service.ports()) {
    if (is_private(port)) return true;
  }
  return false;
}

std::optional<std::int64_t> reachable_number(model::PortView port) {
  return (port.host_port() && !is_private(port) ? port.host_port() : port.listen()).optional();
}

bool is_restricted(Clients allow_from) {
  return allow_from &&
         std::ranges::none_of(allow_from, [](auto network) { return network->ends_with("/0"); });
}

bool names_cluster(Clients allow_from) {
  return std::ranges::any_of(allow_from, [](auto network) { return *network == cluster_clients; });
}

std::vector<model::Typed<std::string>> kubernetes_nodes(const model::Model& model) {
  std::vector<model::Typed<std::string>> nodes;
  for (const auto kubernetes : model::all<model::KubernetesView>(model)) {
    for (const auto node : kubernetes.nodes()) nodes.push_back(node);
  }
  return nodes;
}

bool admits_others(Clients allow_from, Clients other) {
  if (!is_restricted(other)) return false;
  if (!allow_from) return true;
  std::map<std::int64_t, std::int64_t> ends;  // of the blocks of `other`, by their first address
  for (const auto network : other) {
    const auto first = first_number(*network);
    ends[first] = std::max(ends[first], first + network_size(*network));
  }
  return std::ranges::any_of(allow_from, [&](auto network) {
    const auto first = first_number(*network);
    auto uncovered = first;
    for (const auto& [begin, end] : ends) {
      if (begin <= uncovered) uncovered = std::max(uncovered, end);
    }
    return uncovered < first + network_size(*network);
  });
}

bool is_open_to_the_public(Clients networks) {
  std::int64_t addresses = 0;
  for (const auto network : networks) {
    const auto contains_it = [&](const char* cidr) {
      return is_in_network(first_address(*network), cidr) && network_size(*network) <= network_size(cidr);
    };
    if (std::ranges::none_of(internal_networks, contains_it)) addresses += network_size(*network);
  }
  return addresses >= network_size("0.0.0.0/8");
}

std::optional<AgentPort> agent_port(const model::Model& model, const model::Declaration& group,
                                    model::HostId host) {
  const auto pool = model::as<model::SlavesView>(group);
  if (!pool || !model::engine_with(model, group, &schema::EngineTraits::uses_mesos)) return std::nullopt;
  const auto flag = pool.flags().at(host)["port"].at(host);
  const auto number =
      flag.as_string() ? parse_integer(*flag.as_string()) : flag.as<std::int64_t>().optional();
  return AgentPort{number.value_or(5051), flag.span(), "mesos-"};
}

bool admits(Clients allow_from, const model::Host& host) {
  return !is_restricted(allow_from) || std::ranges::any_of(allow_from, [&](auto network) {
    return *network == cluster_clients || is_in_network(host.address, *network);
  });
}

bool is_public_address(const std::string& address) {
  return std::ranges::none_of(internal_networks,
                              [&](const char* cidr) { return is_in_network(address, cidr); });
}

}  // namespace herdc::topology
