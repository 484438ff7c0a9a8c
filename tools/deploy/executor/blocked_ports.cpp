#include "tools/deploy/executor/blocked_ports.h"

#include <fmt/format.h>

#include <mutex>

#include "tools/deploy/executor/display/renderer.h"
#include "tools/deploy/executor/host_client.h"

namespace herdc::deploy {
namespace {

/// A port of a service on one host, and the other hosts that connect to it.
struct Listener {
  std::string service, host;
  Deployment::Port port;
  std::string endpoint;  ///< "ADDRESS:PORT"
  Words clients;
};

/// Returns the listeners with those of their connections that begin or end in the scope.
std::vector<Listener> listeners_of(const Hosts& hosts) {
  const auto& scope = hosts.scope;
  std::vector<Listener> listeners;
  for (const auto& service : scope.cluster.services) {
    for (const auto& host : service.hosts) {
      Words clients;
      std::ranges::copy_if(service.client_hosts, std::back_inserter(clients), [&](const auto& client) {
        return client != host && (scope.hosts.contains(host) || scope.hosts.contains(client));
      });
      if (clients.empty() || hosts[host].address.empty()) continue;
      for (const auto& port : service.ports) {
        const auto endpoint = fmt::format("{}:{}", hosts[host].address, port.number);
        listeners.push_back({service.name, host, port, endpoint, clients});
      }
    }
  }
  return listeners;
}

/// Returns the command that admits `address` to a port. Docker forwards a published port to the container, so
/// ufw sees the container's number, in its rules for routed packets. Source: ufw(8).
std::string ufw_rule(const std::string& address, const Deployment::Port& port) {
  return fmt::format("ufw {}allow from {} to any port {} proto tcp", port.forwarded_to ? "route " : "",
                     address, port.forwarded_to.value_or(port.number));
}

/// Returns the listeners that accept connections on their own host, with the clients that cannot reach them.
std::vector<Listener> find_blocked(std::vector<Listener> listeners, const Hosts& hosts) {
  Names involved;
  std::map<std::string, Names> endpoints;  // by the host that tries them
  for (const auto& listener : listeners) {
    for (const auto& host : concat({{listener.host}, listener.clients})) {
      involved.insert(host);
      endpoints[host].insert(listener.endpoint);
    }
  }
  const auto answers = on_each(
      hosts, involved, [&](const HostClient& host) { return host.connect(endpoints.at(host.name())); });

  for (auto& listener : listeners) {
    const bool is_down = !answers.at(listener.host).names.contains(listener.endpoint);
    std::erase_if(listener.clients, [&](const auto& client) {
      const auto& answer = answers.at(client);
      return is_down || !answer.ok() || answer.names.contains(listener.endpoint);
    });
  }
  std::erase_if(listeners, [](const Listener& listener) { return listener.clients.empty(); });
  return listeners;
}

}  // namespace

void report_blocked_ports(const Hosts& hosts, const EventSink& emit) {
  // A service that is just starting, as after a rollback, can refuse one host and accept the next.
  const auto suspects = find_blocked(listeners_of(hosts), hosts);
  for (const auto& listener : find_blocked(suspects, hosts)) {
    Words rules;
    for (const auto& client : listener.clients) {
      rules.push_back(ufw_rule(hosts[client].address, listener.port));
    }
    const auto message = fmt::format(
        "a firewall keeps {} from port {} of {}, which accepts connections on this host. Its clients fail "
        "until the firewalls of this host and of its provider allow that; with ufw, run:",
        list_hosts(listener.clients), listener.port.number, listener.service);
    emit(Event::error(message, rules).on(listener.host));
  }
}

EventSink explaining_blocked_ports(const Hosts& hosts, const EventSink& emit) {
  return [&hosts, &emit, explained = std::make_shared<std::once_flag>()](const Event& event) {
    // Without the tunnel, each port would seem to be blocked.
    if (event.type == Event::Type::error && event.resource != encryption_subject) {
      std::call_once(*explained, report_blocked_ports, hosts, emit);
    }
    emit(event);
  };
}

}  // namespace herdc::deploy
