// Rules about addresses and ports that will not reach the intended server.

#include <fmt/format.h>

#include <array>
#include <map>
#include <set>

#include "compiler/checks/addresses.h"
#include "compiler/checks/queries.h"
#include "compiler/checks/rules.h"
#include "compiler/model/jobs.h"
#include "compiler/model/topology/routes.h"
#include "compiler/model/workloads.h"
#include "compiler/support/base/regex.h"
#include "compiler/support/base/spelling.h"
#include "compiler/support/diagnostics/replacing.h"

namespace herdc::checks {
namespace {

// Ports on which no service listens

using PortSet = std::set<std::int64_t>;

/// The ports that services publish on each host, for hosts where all of them are known.
class OpenPorts {
 public:
  explicit OpenPorts(const Model& model) {
    std::map<HostId, PortSet> by_host;
    std::set<HostId> unknown;
    for (const auto service : all<ServiceView>(model)) {
      PortSet numbers;
      bool has_range = false;
      for (const auto& [name, port] : service.ports()) {
        if (const auto number = published_number(port)) numbers.insert(*number);
        has_range |= port.last().exists();
        if (port.publish() != false || !port.listen()) continue;
        for (const auto id : service.on()) {
          for (const auto& host : {model.hosts[*id].name, model.hosts[*id].address}) {
            private_ports_.emplace(std::pair(host, *port.listen()), port);
          }
        }
      }
      for (const auto host : service.on()) {
        by_host[*host].insert(numbers.begin(), numbers.end());
        if (has_range || (numbers.empty() && service.network() == "host")) unknown.insert(*host);
      }
    }
    for (const auto machines :
         all<model::MachinesView>(model)) {  // not agents, whose tasks get dynamic ports
      for (const auto id : machines.hosts()) {
        if (const auto& host = model.hosts[*id]; !unknown.contains(*id)) {
          ports_[host.name] = ports_[host.address] = by_host[*id];
        }
      }
    }
  }

  bool empty() const { return ports_.empty(); }

  /// Returns the open ports of the endpoint's host if they do not include its port, and otherwise nothing. A
  /// host without any known port may run servers that herdc does not manage.
  std::vector<std::string> alternatives_to(const Endpoint& endpoint) const {
    std::vector<std::string> numbers;
    if (const auto host = ports_.find(endpoint.host);
        host != ports_.end() && !host->second.contains(endpoint.port)) {
      for (const auto port : host->second) numbers.push_back(std::to_string(port));
    }
    return numbers;
  }

  /// Returns the private port that `endpoint` was probably meant to reach, or an absent view.
  PortView private_port_at(const Endpoint& endpoint) const {
    const auto host = ports_.find(endpoint.host);
    const auto port = private_ports_.find({std::string(endpoint.host), endpoint.port});
    const bool is_closed = host != ports_.end() && !host->second.contains(endpoint.port);
    return is_closed && port != private_ports_.end() ? port->second : PortView();
  }

 private:
  std::map<std::pair<std::string, std::int64_t>, PortView> private_ports_;  ///< by host and number
  std::map<std::string, PortSet, std::less<>> ports_;                       ///< by host name and by address
};

diagnostics::Diagnostic& report_closed_port(const Endpoint& endpoint, const std::vector<std::string>& open,
                                            std::string_view setting, Span span, DiagnosticSink& sink) {
  auto& finding = sink.report(catalog::closed_port, span, setting, endpoint.text)
                      .with_hint(fmt::format("ports that are open on that host: {}", enumerate(open)));
  if (const auto similar = nearest(std::to_string(endpoint.port), open)) {
    const auto fixed = fmt::format("{}:{}", endpoint.host, *similar);
    finding.with_hint(
        diagnostics::replacing(fmt::format("did you mean `{}`?", fixed), std::string(endpoint.text), fixed));
  }
  return finding;
}

void check_route_servers(const OpenPorts& ports, const std::string& name, model::RouteView route,
                         DiagnosticSink& sink) {
  for (const auto server : topology::servers_of(route)) {
    for (const auto& endpoint : find_endpoints(*server)) {
      if (const auto open = ports.alternatives_to(endpoint); !open.empty()) {
        report_closed_port(endpoint, open, name, server.span(), sink)
            .with_hint("use `to = SERVICE.ports.NAME`, which always matches the service");
      }
    }
  }
}

/// A proxy on a bridge network has its own loopback interface.
void check_loopback_route(const std::string& name, PortView target, DiagnosticSink& sink) {
  const auto address = target.address().uniform();
  if (!address || !address->starts_with("127.")) return;
  sink.report(catalog::closed_port, target.span(), name, *address)
      .with_note(address.span(), "the port is published only on the host's loopback interface")
      .with_hint("remove `address` to publish the port on the host's address")
      .with_fix(diagnostics::removal_fix(address.span()));
}

/// Reports only ports that are private or resemble an open one. Hosts run daemons of their own, and not every
/// colon in a string is followed by a port.
void check_mistyped_ports(const Model& model, const OpenPorts& ports, const Process& process,
                          DiagnosticSink& sink) {
  const auto workload = process.workload;
  std::set<std::pair<Span, std::int64_t>> reported;  // a string that differs per host has one span
  for (const auto& [name, text, span] : process.strings) {
    for (const auto& endpoint : find_endpoints(text)) {
      const auto hidden = ports.private_port_at(endpoint);
      if (hidden && reported.emplace(span, endpoint.port).second) {
        sink.report(catalog::closed_port, span, name, endpoint.text)
            .about(workload->span)
            .with_note(hidden.publish().span(), "this port is not published on the host")
            .with_hint(fmt::format("on the same host, use `{}.ports.{}.endpoint`", model[hidden->owner].path,
                                   hidden->key));
      }
      const auto open = ports.alternatives_to(endpoint);
      if (nearest(std::to_string(endpoint.port), open) && reported.emplace(span, endpoint.port).second) {
        report_closed_port(endpoint, open, name, span, sink)
            .about(workload->span)
            .with_hint("use `SERVICE.ports.NAME.endpoints`, which always matches the service");
      }
    }
  }
}

// Connections to localhost

/// Returns whether `text` contains `number` as a whole word, and not inside a longer number or a digest.
bool contains_number(std::string_view text, std::string_view number) {
  const auto is_alphanumeric = [&](std::size_t at) {
    return at < text.size() && (is_letter(text[at]) || is_digit(text[at]));
  };
  for (auto at = text.find(number); at != std::string_view::npos; at = text.find(number, at + 1)) {
    if (!is_alphanumeric(at - 1) && !is_alphanumeric(at + number.size())) return true;
  }
  return false;
}

/// Returns whether `number` occurs anywhere in `value`, including the contents of the files that it names.
bool mentions_number(const Model& model, AnyView value, const std::string& number) {
  const auto search = [&](AnyView part) { return mentions_number(model, part, number); };
  if (value.varies()) return std::ranges::any_of(value.variants(), search);
  if (const auto record = value.as<model::Record>()) {
    return std::ranges::any_of(record->fields,
                               [&](const auto& field) { return search(AnyView(field.second)); });
  }
  if (const auto input = value.as<model::Files>()) {
    return std::ranges::any_of(input->files,
                               [&](auto id) { return contains_number(model.files[id].bytes, number); });
  }
  for (const auto& [key, entry] : value.as_map()) {
    if (search(entry)) return true;
  }
  return std::ranges::any_of(value.as_list(), search) || contains_number(value.text().value_or(""), number);
}

/// Returns whether the service or its image mentions `port` outside of `health` and `ports`. If so, the
/// program is probably configured to listen there.
bool is_configured_port(const Model& model, ServiceView service, std::int64_t port) {
  std::vector<const Declaration*> declarations{&*service};
  for (const auto image : image_chain(model, service.image())) {
    // The files of an application are not read, and any of them can set the port.
    const auto context = model.source_contexts.find(model.id_of(*image));
    if (context != model.source_contexts.end() && context->second->entries.size() > 1) return true;
    declarations.push_back(&*image);
  }
  for (const auto* declaration : declarations) {
    for (const auto& entry : declaration->fields) {
      if (entry.field != schema::field::service::health && entry.field != schema::field::service::ports &&
          mentions_number(model, AnyView(entry.value), std::to_string(port))) {
        return true;
      }
    }
  }
  return false;
}

/// Returns the port of `workload` whose `listen` or `host_port`, as selected by `field`, is `number`.
PortView find_port(Workload workload, model::Typed<std::int64_t> (PortView::*field)() const,
                   std::int64_t number) {
  for (const auto& [name, port] : workload.ports()) {
    if ((port.*field)() == number) return port;
  }
  return {};
}

class LocalhostCheck {
 public:
  LocalhostCheck(const Model& model, DiagnosticSink& sink)
      : model_(model), services_(all<ServiceView>(model)), sink_(sink) {}

  void run() {
    for (const auto processes = all_processes(model_); const auto& [workload, strings] : *processes) {
      if (workload.is_app()) {
        if (has_own_network(workload) && !may_have_sidecar(*workload)) check_settings(workload, strings);
      } else if (workload.network() == "bridge") {
        check_settings(workload, strings);
        check_health(ServiceView(*workload));
      }
    }
    for (const auto job : all<model::JobView>(model_)) {
      const auto service = model::as_service(*job);
      const Workload workload(service);
      if (has_own_network(workload) && !may_have_sidecar(*job)) {
        check_settings(workload, process_strings(workload));
      }
    }
  }

 private:
  static bool has_own_network(Workload workload) {
    return workload.image() && workload.network() != "none" && !host_network(*workload, workload.network());
  }

  /// The raw settings of these schedulers can add a container that shares the task's `localhost`.
  static bool may_have_sidecar(const Declaration& declaration) {
    const auto app = model::as<AppView>(declaration);
    const auto job = model::as<model::JobView>(declaration);
    return app.nomad() || app.kubernetes() || job.nomad() || job.kubernetes();
  }

  void check_settings(Workload workload, const std::vector<ProcessString>& strings) {
    // A bare `localhost:PORT` may be a listen address. A URL scheme, or a variable that is named after the
    // owner of the port, shows that the process connects to it.
    for (const auto& [name, text, span] : strings) {
      const auto number = model::loopback_port_in(text);
      if (number && !is_for_browsers(name, text) &&
          (text.find("://") != std::string::npos || is_named_after_owner(name, *number))) {
        check_declared_port(workload, *number, span);
      }
    }
  }

  void check_health(ServiceView service) {
    for (const auto& [number, word] : model::probed_ports(*service)) {
      if (!is_configured_port(model_, service, number) && !check_declared_port(service, number, word->span) &&
          has_known_contents(model_, service.image())) {
        check_moved_port(service, number, word->span);
      }
    }
  }

  /// Returns whether a variable has the address that users open, which the program only puts into links.
  static bool is_for_browsers(const std::string& variable, const std::string& text) {
    static const Regex name(
        "(?i)(.*[_.-])?(public|external|frontend|origins?|cors|redirect|callback|((root|base|site|app|web|"
        "server|nextauth)[_.-]*(url|uri)))([_.-].*)?|url|domain");
    return (text.starts_with("http://") || text.starts_with("https://")) && name.matches(variable);
  }

  /// Matches CACHE_ADDR to a service `cache` or `shop-cache` that listens on `number`, and DB_ADDR to any.
  bool is_named_after_owner(std::string_view variable, std::int64_t number) const {
    const auto subject = replace_all(to_lower(variable.substr(0, variable.rfind('_'))), "_", "-");
    return std::ranges::any_of(services_, [&](ServiceView owner) {
      return find_port(owner, &PortView::listen, number) &&
             (subject.ends_with("db") ||
              ("-" + owner->name + "-").find("-" + subject + "-") != std::string::npos);
    });
  }

  /// Reports a port that exists only outside the container. Returns whether any service declares the port.
  bool check_declared_port(Workload workload, std::int64_t number, Span span) {
    constexpr const char* published = "that port is published on the host, not inside the container";
    if (find_port(workload, &PortView::listen, number)) return true;
    if (const auto own = find_port(workload, &PortView::host_port, number)) {
      if (own.listen()) report_own_port(workload, number, span, own, published);
      return true;
    }
    for (const auto owner : services_) {
      for (const auto field : {&PortView::host_port, &PortView::listen}) {
        if (const auto port = find_port(owner, field, number)) {
          sink_.report(catalog::wrong_localhost_port, span, workload->path, number)
              .about(workload->span)
              .with_note(port.span(), published)
              .with_hint(fmt::format("use `{0}.ports.{1}.{2}` to reach `{0}`", owner->path, port->key,
                                     published_number(port) ? "endpoints" : "endpoint"));
          return true;
        }
      }
    }
    return false;
  }

  /// A program may have an unpublished port for health checks, usually above its HTTP port. A number just
  /// below the HTTP port, or one that resembles it, is more likely outdated or mistyped.
  void check_moved_port(ServiceView service, std::int64_t number, Span span) {
    constexpr std::array<std::string_view, 5> http_names = {"http", "https", "web", "api", "ui"};
    constexpr std::int64_t max_distance = 20;
    for (const auto& [name, port] : service.ports()) {
      if (!port.listen() || !contains(http_names, name)) continue;
      const auto listen = *port.listen();
      const bool mistyped = nearest(std::to_string(number), {std::to_string(listen)}).has_value();
      if (number < listen && (listen - number <= max_distance || mistyped)) {
        return report_own_port(service, number, span, port, "the service listens on this port");
      }
    }
  }

  void report_own_port(Workload workload, std::int64_t number, Span span, PortView port, const char* note) {
    const auto listen = std::to_string(*port.listen());
    sink_.report(catalog::wrong_localhost_port, span, workload->path, number)
        .about(workload->span)
        .with_note(port.span(), note)
        .with_hint(diagnostics::replacing("inside the container, use port " + listen, std::to_string(number),
                                          listen));
  }

  const Model& model_;
  const std::vector<ServiceView> services_;
  DiagnosticSink& sink_;
};

// Advertised addresses

/// Matches KAFKA_ADVERTISED_LISTENERS, --advertise-address and advertisedAddress, but not ADVERTISER_DB.
bool is_advertise_setting(std::string_view name) {
  constexpr std::string_view word = "advertise";
  const auto at = to_lower(name).find(word);
  if (at == std::string::npos) return false;
  auto rest = name.substr(at + word.size());
  if (rest.starts_with('d') || rest.starts_with('D')) rest.remove_prefix(1);
  return rest.empty() || !is_letter(rest.front()) || (is_lower(name[at + 1]) && is_upper(rest.front()));
}

/// Returns "localhost" for "http://localhost:2379". Returns "" for other hosts and for networks (0.0.0.0/0).
std::string_view local_host_in(std::string_view address) {
  for (const std::string_view name : {"localhost", "127.0.0.1", "0.0.0.0"}) {
    const auto at = address.find(name);
    if (at == std::string_view::npos || (at > 0 && is_host_character(address[at - 1]))) continue;
    const auto rest = address.substr(at + name.size());
    const bool is_network = rest.size() > 1 && rest[0] == '/' && is_digit(rest[1]);
    if (rest.empty() || (!is_host_character(rest[0]) && !is_network)) return name;
  }
  return "";
}

/// Applies `local_host_in` to a comma-separated list. Returns "" if any entry is reachable from other hosts.
std::string_view only_local_host_in(std::string_view list) {
  for (const auto& entry : split(list, ",")) {
    if (local_host_in(entry).empty()) return "";
  }
  return local_host_in(list);
}

/// Returns the local address that `string` advertises, or "". `option` carries an option that still needs its
/// value from one argument to the next.
std::string_view advertised_local_host(const ProcessString& string, std::string& option) {
  if (is_advertise_setting(string.name)) return only_local_host_in(string.text);
  for (const auto& word : split(string.text, " ")) {
    const bool is_option = word.starts_with('-');
    const bool advertised = (!is_option && is_advertise_setting(option)) ||
                            is_advertise_setting(word.substr(0, word.find("://")));
    option = is_option && word.find('=') == std::string::npos ? word : "";
    if (const auto found = advertised ? only_local_host_in(word) : ""; !found.empty()) return found;
  }
  return "";
}

// The PORT variable and the --port option

/// A value of a variable or an option, without the `--option=` in front of it.
struct SettingValue {
  std::optional<std::string> text;  ///< absent if the value differs per host
  Span span;
};

void add_option_values(model::ListView<AnyView> words, std::string_view option,
                       std::vector<SettingValue>& values) {
  for (std::size_t i = 0; i < words.size(); ++i) {
    const auto word = words[i].as_string().value_or("");
    if (word == option && words[i + 1]) values.push_back({words[i + 1].text(), words[i + 1].span()});
    if (word.starts_with(std::string(option) + "=")) {
      values.push_back({word.substr(option.size() + 1), words[i].span()});
    }
  }
}

/// Returns the values of exactly this variable and these options. A longer name may mean another port.
std::vector<SettingValue> setting_values(Workload workload, std::string_view variable,
                                         std::initializer_list<std::string_view> options) {
  std::vector<SettingValue> values;
  if (const auto value = env_var(workload, variable)) values.push_back({value.text(), value.span()});
  for (const auto& words : {model::as<ServiceView>(*workload).entrypoint(), workload.args()}) {
    for (const auto option : options) add_option_values(words, option, values);
  }
  return values;
}

/// Returns whether a specific host is configured as well, so that the port belongs to a remote server.
bool is_client(Workload workload) {
  constexpr std::array<std::string_view, 5> wildcards = {"", "0.0.0.0", "::", "[::]", "*"};
  return std::ranges::any_of(
      setting_values(workload, "HOST", {"--host", "--hostname", "-h"}),
      [&](const auto& host) { return !host.text || !contains(wildcards, *host.text); });
}

void check_port_setting(const Model& model, Workload workload, DiagnosticSink& sink) {
  std::vector<std::int64_t> declared;
  for (const auto& [name, port] : workload.ports()) {
    if (port.listen()) declared.push_back(*port.listen());
  }
  for (const auto& [text, span] : setting_values(workload, "PORT", {"--port"})) {
    const auto number = parse_integer(text.value_or("")).value_or(0);
    if (number == 0 || contains(declared, number) || is_client(workload)) continue;  // 0 disables the port
    Suggestion hint(fmt::format("if the port is correct, declare it with `listen = {}` in `ports`", number));
    if (declared.size() == 1 && !is_set_by_image(model, workload, span)) {
      hint = diagnostics::replacing(hint.text, std::to_string(number), std::to_string(declared.front()));
    }
    sink.report(catalog::port_mismatch, span, workload->path, number)
        .about(workload->span)
        .with_note(workload.ports().span(), "the ports are declared here")
        .with_hint(hint);
  }
}

bool is_in_docker_bridge(std::string_view address) {
  return address.starts_with("172.17.");
}

}  // namespace

/// A hard-coded `HOST:PORT` on one of the cluster's hosts should match a port that a service publishes.
void check_closed_ports(const Model& model, DiagnosticSink& sink) {
  const OpenPorts ports(model);
  for (const auto proxy : all<ProxyView>(model)) {
    for (const auto& [name, route] : proxy.route()) {
      if (proxy.network() != "host") {
        for (const auto port : topology::ports_of(route)) check_loopback_route(name, port, sink);
      }
      check_route_servers(ports, name, route, sink);
    }
  }
  if (ports.empty()) return;
  for (const auto processes = all_processes(model); const auto& process : *processes) {
    check_mistyped_ports(model, ports, process, sink);
  }
}

/// On a bridge network, `localhost` is the container and not its host.
void check_localhost_ports(const Model& model, DiagnosticSink& sink) {
  LocalhostCheck(model, sink).run();
}

/// A client that receives `localhost` as a server's address connects to its own host.
void check_advertised_addresses(const Model& model, DiagnosticSink& sink) {
  constexpr const char* address = "\\(host.address)";
  for (const auto service : all<ServiceView>(model)) {
    if (service.on().size() < 2) continue;
    const auto effective = with_image_defaults(model, service);
    std::string option;
    for (const auto& string : process_strings(Workload(effective))) {
      const std::string found(advertised_local_host(string, option));
      if (found.empty()) continue;
      sink.report(catalog::advertised_localhost, string.span, service->path, found)
          .about(service->span)
          .with_hint(is_set_by_image(model, service, string.span)
                         ? fmt::format("override the value in the service, using `{}`", address)
                         : diagnostics::replacing(fmt::format("use `{}`, the address of each host", address),
                                                  found, address));
    }
  }
}

/// If the process listens on a port that `ports` does not declare, the published port leads nowhere.
void check_port_settings(const Model& model, DiagnosticSink& sink) {
  for (const auto workload : all<Workload>(model)) {
    if (workload.ports()) check_port_setting(model, Workload(with_image_defaults(model, workload)), sink);
  }
}

/// Optional: a health check may use only the ports in `ports`.
void check_health_ports(const Model& model, DiagnosticSink& sink) {
  for (const auto service : all<ServiceView>(model)) {
    for (const auto& [number, word] : model::probed_ports(*service)) {
      if (!find_port(service, &PortView::listen, number)) {
        sink.report(catalog::undeclared_health_port, word->span, service->path, number)
            .about(service->span)
            .with_hint("check one of the declared ports, or add this one to `ports`");
      }
    }
  }
}

/// Reports the first host or route server in 172.17.0.0/16 if the cluster also has a host outside it.
///
/// Docker assigns that network to `docker0` unless the host is attached to it, so the other hosts send
/// packets for these addresses to their own bridge. Source: Docker Engine manual, "Networking overview".
void check_docker_bridge(const Model& model, DiagnosticSink& sink) {
  const auto outside = std::find_if(model.hosts.begin(), model.hosts.end(), [](const auto& host) {
    return !host.address.empty() && !is_in_docker_bridge(host.address);
  });
  if (outside == model.hosts.end()) return;
  const auto report = [&](const std::string& address, Span span) {
    sink.report(catalog::docker_bridge_overlap, span, address)
        .with_note(outside->span, "on `" + outside->name + "`, Docker will route that address to `docker0`")
        .with_hint("set `bip` in /etc/docker/daemon.json to an unused network, then suppress this warning");
  };
  for (const auto& host : model.hosts) {
    if (is_in_docker_bridge(host.address)) return report(host.address, host.span);
  }
  for (const auto proxy : all<ProxyView>(model)) {
    for (const auto& [name, route] : proxy.route()) {
      for (const auto server : topology::servers_of(route)) {
        if (is_in_docker_bridge(*server)) return report(*server, server.span());
      }
    }
  }
}

}  // namespace herdc::checks
