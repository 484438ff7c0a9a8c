// The rule about names that do not resolve in a container.

#include <fmt/format.h>

#include <map>
#include <set>
#include <unordered_map>

#include "compiler/checks/addresses.h"
#include "compiler/checks/queries.h"
#include "compiler/checks/rules.h"
#include "compiler/model/schedulers.h"
#include "compiler/model/start_order.h"
#include "compiler/model/topology/app_addresses.h"
#include "compiler/model/topology/apps.h"
#include "compiler/model/topology/engines/kubernetes.h"
#include "compiler/model/topology/links.h"
#include "compiler/model/topology/mentions.h"
#include "compiler/model/topology/ports.h"
#include "compiler/model/topology/servers.h"
#include "compiler/model/topology/task_names.h"
#include "compiler/support/base/numbered_name.h"

namespace herdc::checks {
namespace {

using topology::Setting;

/// Returns the name of the port whose number occurs in `text`, or else that of the first port.
std::string port_mentioned_in(std::string_view text, Workload target) {
  for (const auto& [name, port] : target.ports()) {
    for (const auto number : {port.listen(), port.host_port()}) {
      if (number && text.find(fmt::format(":{}", *number)) != std::string_view::npos) return name;
    }
  }
  return (*target.ports().begin()).first;
}

std::string address_hint(Workload target, std::string_view text) {
  if (target.ports().empty()) {
    return fmt::format(R"(write `join([for h in {}.hosts: h.name], ",")` to get its host names)",
                       target->path);
  }
  const auto port = port_mentioned_in(text, target);
  auto hint = fmt::format(R"(write `join({}.ports.{}.endpoints, ",")`, which has "HOST:PORT" for each host)",
                          target->path, port);
  if (target.ports()[port].publish() == false) {
    hint += R"(, and replace the port's `publish = false` with `allow_from = "cluster"`)";
  }
  return hint;
}

/// Returns "db" for "https://user@db:443/file", and "" for a path.
std::string_view host_of_url(std::string_view url) {
  const auto slashes = url.find("://");
  if (slashes == url.npos) return {};
  auto authority = url.substr(slashes + 3);
  authority = authority.substr(0, authority.find_first_of("/?#"));
  authority.remove_prefix(authority.rfind('@') + 1);
  return authority.substr(0, authority.find(':'));
}

class ModelReader : public topology::ClusterReader {
 public:
  explicit ModelReader(const Model& model) : model_(model) {}

  std::vector<DeclId> declared(schema::BlockType kind) override { return model_.of_kind(kind); }
  model::Value field_of(DeclId id, schema::FieldId field) override {
    const auto* value = model_[id].find(field);
    return value != nullptr ? *value : model::Value{};
  }
  std::string path_of(DeclId id) override { return model_[id].path; }
  std::vector<std::string> addresses_of(DeclId id) override {
    std::vector<std::string> addresses;
    for (const auto host : model_.hosts_of(id)) addresses.push_back(model_.hosts[host].address);
    return addresses;
  }

 private:
  const Model& model_;
};

/// Describes the use of `word`, the name of `app`, as a host in `text`, into which it points.
topology::AddressRequest address_request(const Model& model, Workload app, std::string_view text,
                                         std::string_view word) {
  topology::AddressRequest request{.app = model.id_of(*app)};
  if (!app.ports().empty()) request.port = port_mentioned_in(text, app);
  const auto begin = static_cast<std::size_t>(word.data() - text.data());
  auto after = text.substr(begin + word.size());
  if (after.starts_with(':')) {
    after.remove_prefix(std::min(after.find_first_not_of("0123456789", 1), after.size()));
  }
  // A hint repeats only a short string that needs no escapes and has no password.
  if (text.size() <= 80 && text.find_first_of("\"\\@") == text.npos && printable(text) == text) {
    request.before = text.substr(0, begin);
    request.after = after;
  }
  return request;
}

class HostNameCheck {
 public:
  HostNameCheck(const Model& model, DiagnosticSink& sink) : model_(model), sink_(sink) {
    for (const auto& host : model.hosts) {
      hosts_.insert(host.name);
      auto& last = last_host_[strip_trailing_digits(host.name)];
      if (last.empty() || natural_less(last, host.name)) last = host.name;
    }
    for (const auto workload : all<Workload>(model)) {
      if (!hosts_.contains(workload->name) && !model.jobs.contains(model.id_of(*workload))) {
        workloads_[workload->name].push_back(workload);
      }
    }
  }

  /// For a job on a scheduler, `process` is that of a copy of `declaration` as a service.
  void check(const Declaration& declaration, const Process& process) {
    std::vector<Setting> settings;
    settings.reserve(process.strings.size());
    for (const auto& string : process.strings) {
      check_host_numbers(process.workload, string);
      check_host_entries(declaration, string);
      settings.push_back({string.name, string.text, string.span});
    }
    for (const auto file : model::as<AppView>(declaration).fetch()) check_download(declaration, file.uri());
    const auto service = model::as<ServiceView>(declaration);
    std::set<std::string_view> linked;
    if (service) {
      settings = topology::settings_of(model_, service);
      for (const auto& link : topology::links_of(model_, service)) {
        linked.insert(link.target->name);
        if (!link.required) check_partial_link(service, link.target, link.span, settings);
      }
      // For a service, an `after` without a common host has a diagnostic of its own.
      for (const auto entry : model::order_entries(service)) {
        if (model_.jobs.contains(model_.id_of(*service)) && !model_.jobs.contains(*entry) &&
            !linked.contains(model_[*entry].name) && mentions(settings, model_[*entry].name)) {
          check_partial_link(service, ServiceView(model_[*entry]), entry.span(), settings);
        }
      }
      for (const auto& [name, address] : service.extra_hosts()) linked.insert(name);
    } else {
      for (const auto& link : topology::task_links_of(model_, declaration)) linked.insert(link.target->name);
      for (const auto& [name, address] : model::as<model::JobView>(declaration).extra_hosts()) {
        linked.insert(name);
      }
    }
    for (const auto& setting : settings) {
      for (const auto word : topology::words_in(setting.text)) {
        if (const auto targets = workloads_.find(word);
            targets != workloads_.end() && !linked.contains(word)) {
          for (const auto target : targets->second) check_workload_name(declaration, setting, word, target);
        }
      }
    }
  }

 private:
  static bool mentions(const std::vector<Setting>& settings, std::string_view name) {
    return std::ranges::any_of(
        settings, [&](const auto& setting) { return contains(topology::words_in(setting.text), name); });
  }

  /// `after` alone provides a name only on common hosts. The client probably uses the name if it occurs in a
  /// setting, or if the target has a private port, which cannot be reached in any other way.
  void check_partial_link(ServiceView client, ServiceView target, Span span,
                          const std::vector<Setting>& settings) {
    if (!topology::has_private_port(target) && !mentions(settings, target->name)) return;
    const auto hosts = model_.hosts_of(model_.id_of(*target));
    for (const auto host : client.on()) {
      if (contains(hosts, *host)) continue;
      sink_
          .report(catalog::unresolvable_name, span, target->name,
                  fmt::format("`{}` also runs on `{}`, and that service does not", client->path,
                              model_.hosts[*host].name))
          .about(client->span)
          .with_hint("run both on the same hosts, or add it to `links` and publish the port that is used");
      return;
    }
  }

  /// Reports `ops4:2181` if the hosts are `ops1` to `ops3`.
  void check_host_numbers(Workload workload, const ProcessString& string) {
    for (const auto& endpoint : find_endpoints(string.text)) {
      const auto series = last_host_.find(strip_trailing_digits(endpoint.host));
      if (series == last_host_.end() || hosts_.contains(endpoint.host)) continue;
      if (const auto& [prefix, last] = *series; prefix != endpoint.host && prefix != last) {
        sink_
            .report(catalog::unresolvable_name, string.span, endpoint.host,
                    fmt::format("there is no such host; did you mean `{}`?", last))
            .about(workload->span);
      }
    }
  }

  /// The Mesos containerizer writes the /etc/hosts of a task that has its own network, and takes no entries.
  void check_host_entries(const Declaration& declaration, const ProcessString& string) {
    const auto app = model::as<AppView>(declaration);
    if (!app || !app.image() || topology::runs_in_docker(app) || app.network() == "host" ||
        topology::server_block<model::DnsView>(model_)) {
      return;
    }
    for (const auto& endpoint : find_endpoints(string.text)) {
      if (!hosts_.contains(endpoint.host)) continue;
      sink_
          .report(catalog::unresolvable_name, string.span, endpoint.host,
                  "the Mesos containerizer adds no hosts to a task with its own network")
          .about(app->span)
          .with_hint("set `network = \"host\"`, or use the `address` of the host");
      return;
    }
  }

  /// The agent resolves the hosts of the cluster, but no service and no app.
  void check_download(const Declaration& app, model::Typed<std::string> uri) {
    const auto text = uri.value_or("");
    const auto targets = workloads_.find(host_of_url(text));
    if (targets == workloads_.end()) return;
    const auto target = targets->second.front();
    auto& finding = sink_
                        .report(catalog::unresolvable_name, uri.span(), target->name,
                                "the agent downloads the file, outside of the task's container")
                        .about(app.span);
    if (!target.is_app() && !target.ports().empty()) {
      finding.with_hint(
          fmt::format("use `{}.ports.{}.endpoints[0]`", target->path, port_mentioned_in(text, target)));
    }
  }

  /// Returns whether `text` leads to a port of the Service of `target`, which the pods in its namespace find
  /// by its name.
  bool names_own_service(const Declaration& client, std::string_view text, Workload target) const {
    const auto app = model::as<AppView>(*target);
    const auto schedulers = model::schedulers_of(client);
    if (!app || app.group() || app.ports().empty() || schedulers.size() != 1 ||
        !contains(model::schedulers_of(*app), schedulers.front()) ||
        model::engine_with(model_, client, &schema::EngineTraits::has_task_network) == nullptr) {
      return false;
    }
    std::set<std::int64_t> numbers;
    for (const auto& [name, number] : topology::pod_ports(app.ports())) {
      numbers.insert(app.ports()[name].service().value_or(number));
    }
    return std::ranges::all_of(topology::endpoints_in(text), [&](const auto& endpoint) {
      return endpoint.host != app->name || numbers.contains(endpoint.port);
    });
  }

  void check_workload_name(const Declaration& workload, const Setting& setting, std::string_view word,
                           Workload target) {
    if (!topology::is_used_as_host(setting, word, target) ||
        names_own_service(workload, setting.text, target)) {
      return;
    }
    const auto client = model::as<ServiceView>(workload);
    const bool is_own = &workload == &*target;
    if (is_own && (word == setting.text || client.network() == "bridge")) return;
    const bool can_link = client && !target.is_app() && !is_own && client.network() != "none";
    const auto reason = can_link          ? fmt::format("`{}` does not reference that service", workload.path)
                        : target.is_app() ? "it is an app name, not a host name"
                                          : "it is a service name, not a host name";
    auto& finding = sink_.report(catalog::unresolvable_name, setting.span, target->name, reason)
                        .with_note(target->span, fmt::format("`{}` is declared here", target->name));
    if (target.is_app()) {
      ModelReader cluster(model_);
      topology::explain_app_address(cluster, address_request(model_, target, setting.text, word), finding);
      return;
    }
    // Containers have no search domain that herdc controls, so only the qualified name is reliable.
    const auto zone = model::ClusterView(model_[model_.cluster]).domain();
    if (zone && topology::server_block<model::DnsView>(model_)) {
      finding.with_hint(fmt::format("the cluster's DNS servers resolve `{}.{}`", target->name, *zone));
    }
    if (!can_link) {
      finding.with_hint(address_hint(target, setting.text));
      return;
    }
    std::vector<std::string> links;
    for (const auto entry : client.links()) links.push_back(model_[*entry].path);
    links.push_back(target->path);
    finding.with_hint(fmt::format("add `links = [{0}]`, or `after = [{0}]` to start it first", target->path))
        .with_fix(diagnostics::insertion_fix(workload.span, fmt::format("links = [{}]", join(links, ", "))));
  }

  const Model& model_;
  DiagnosticSink& sink_;
  std::set<std::string_view> hosts_;
  std::map<std::string_view, std::string_view> last_host_;  ///< "ops" → "ops3"
  std::unordered_map<std::string_view, std::vector<Workload>> workloads_;
};

}  // namespace

/// Unlike in Docker Compose, the name of a service resolves only in the workloads that reference it.
void check_host_names(const Model& model, DiagnosticSink& sink) {
  HostNameCheck names(model, sink);
  for (const auto processes = all_processes(model); const auto& process : *processes) {
    names.check(*process.workload, process);
  }
  for (const auto job : all<model::JobView>(model)) {
    const auto service = model::as_service(*job);
    names.check(*job, {Workload(service), process_strings(Workload(service))});
  }
}

}  // namespace herdc::checks
