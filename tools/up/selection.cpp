#include "tools/up/selection.h"

#include <fmt/format.h>

#include <algorithm>

#include "compiler/model/jobs.h"
#include "compiler/model/schedulers.h"
#include "compiler/model/topology/engines/kubernetes.h"
#include "compiler/model/topology/ensemble.h"
#include "compiler/model/topology/mentions.h"
#include "compiler/model/topology/ports.h"
#include "compiler/model/topology/routes.h"
#include "compiler/model/workloads.h"
#include "compiler/support/base/text.h"

namespace herdc::local {
namespace {

using model::DeclId;
using model::HostId;
using schema::BlockType;

constexpr std::size_t max_instances = 3;
/// The first port that a Mesos agent offers by default.
constexpr std::int64_t first_assigned_port = 31000;

model::ProxyView proxy_of(const model::Model& model, DeclId service) {
  const auto found = model.runners.find(service);
  return found == model.runners.end() ? model::ProxyView()
                                      : model::as<model::ProxyView>(model[found->second]);
}

bool publishes_port(const Unit& unit) {
  for (const auto& [name, port] : unit.view.ports()) {
    if (!topology::is_private(port)) return true;
  }
  return false;
}

/// Returns the container that represents `host`, or "". Hosts beyond the limit share the containers.
std::string container_on(const Unit& unit, HostId host) {
  const auto index = static_cast<std::size_t>(std::ranges::find(unit.hosts, host) - unit.hosts.begin());
  return index == unit.hosts.size() ? "" : unit.containers[index % unit.containers.size()];
}

/// Returns the word that starts at `at`, which could be a host name, an address or a number.
std::string_view word_at(std::string_view text, std::size_t at) {
  const auto rest = text.substr(at);
  const auto end = std::ranges::find_if_not(
      rest, [](char c) { return is_letter(c) || is_digit(c) || c == '.' || c == '-' || c == '_'; });
  return {rest.begin(), end};
}

/// Returns the ports on which the containers listen. Other pods may rely on the numbers of Kubernetes.
std::map<std::string, std::int64_t> port_numbers(const model::Model& model, model::Workload workload) {
  if (workload.is_app() && model::engine_with(model, *workload, &schema::EngineTraits::has_task_network)) {
    return topology::pod_ports(workload.ports());
  }
  std::map<std::string, std::int64_t> numbers;
  for (const auto& [name, port] : workload.ports().in_written_order()) {
    const auto assigned = first_assigned_port + std::ssize(numbers);
    numbers.emplace(name, port.listen().value_or(port.host_port().value_or(assigned)));
  }
  return numbers;
}

}  // namespace

Selection::Selection(const backend::Input& input)
    : model(input.model), engines(input.engines), input_(input) {
  for (const auto& edge : model.edges) edges_.emplace(edge.from, &edge);
  const auto domain = model::ClusterView(model[model.cluster]).domain();
  for (HostId id{0}; id.index < model.hosts.size(); ++id.index) {
    const auto& host = model.hosts[id];
    hosts_.emplace(host.name, id);
    if (domain) hosts_.emplace(host.name + "." + *domain, id);
    if (!host.address.empty()) hosts_.emplace(host.address, id);
  }
  for (const auto proxy : model::all<model::ProxyView>(model)) {
    for (const auto& [name, span] : topology::host_names(proxy)) route_names_.insert(name);
  }
  omit_infrastructure();
  for (const bool proxies : {false, true}) {
    for (const auto* order : {&input.graph.start_order, &input.graph.launch_order}) {
      for (const auto id : *order) {
        if (bool(proxy_of(model, id)) == proxies) add(id);
      }
    }
  }
  // As in the launchers, the jobs of schedulers run after the apps.
  for (const auto id : model.of_kind(BlockType::job)) add(id);
  add_app_addresses();
}

/// Lets the address of an app lead to its first task.
void Selection::add_app_addresses() {
  for (const auto& [port, address] : model.app_addresses) {
    const auto& [app, name] = port;
    const auto* unit = find(app);
    if (unit == nullptr) continue;
    for (const auto& endpoint : address.endpoints) {
      app_addresses_[endpoint] = fmt::format("{}:{}", unit->containers.front(), unit->ports.at(name));
    }
  }
}

const Unit* Selection::find(DeclId id) const {
  const auto found = positions_.find(id);
  return found == positions_.end() ? nullptr : &units[found->second];
}

void Selection::omit_infrastructure() {
  for (const auto id : model.of_kind(BlockType::slaves)) infrastructure_.insert(id);
  std::set<std::string> holders;
  for (const auto proxy : model::all<model::ProxyView>(model)) {
    if (proxy.vip()) holders.insert(proxy->name + "-address");
  }
  for (const auto kind : {BlockType::service, BlockType::app}) {
    for (const auto id : model.of_kind(kind)) {
      if (model::Workload(model[id]).provides() || (model.runners.contains(id) && !proxy_of(model, id)) ||
          (kind == BlockType::service && holders.contains(model[id].name))) {
        infrastructure_.insert(id);
      }
    }
  }
  for (const auto id : infrastructure_) {
    note("Left out, because it schedules containers or manages hosts", model[id].name);
  }

  std::map<DeclId, std::vector<DeclId>> users;
  for (const auto& edge : model.edges) {
    if (edge.from != edge.to && model[edge.from].in_use) users[edge.to].push_back(edge.from);
  }
  const auto& order = input_.graph.start_order;
  for (auto id = order.rbegin(); id != order.rend(); ++id) {
    if (const auto& own = users[*id]; !own.empty() && std::ranges::all_of(own, [&](auto user) {
          return infrastructure_.contains(user);
        }) && infrastructure_.insert(*id).second) {
      note("Left out, because only schedulers and host management use it", model[*id].name);
    }
  }
}

std::string Selection::reason_to_omit(DeclId id, model::JobView job) const {
  const auto app = model::as<model::AppView>(model[id]);
  // A job of Chronos without a schedule can depend on a scheduled one.
  if (const auto* engine = model::engine_with(model, model[id], &schema::EngineTraits::runs_apps, false)) {
    return fmt::format("{} runs it", engine->title);
  }
  if (app && !app.image()) return "it has no image";
  if (app ? *app.instances() == 0 : !job && model.hosts_of(id).empty()) return "it has no instances";
  if (job && model::mode_of(job) != model::JobMode::once) return "it is a scheduled or manual job";
  if (!job.guards().empty()) return "it checks the data on the hosts";
  return "";
}

void Selection::add(DeclId id) {
  const auto& declaration = model[id];
  const bool is_app = declaration.kind == BlockType::app;
  const auto scheduled_job = model::as<model::JobView>(declaration);
  if ((!is_app && !scheduled_job && declaration.kind != BlockType::service) || !declaration.in_use ||
      model.replicas.contains(id) || infrastructure_.contains(id) || !visited_.insert(id).second) {
    return;
  }
  const auto job = scheduled_job ? scheduled_job : model::job_of(model, declaration);
  if (const auto reason = reason_to_omit(id, job); !reason.empty()) {
    return note("Left out, because " + reason, declaration.name);
  }
  const model::Workload view(scheduled_job ? job_services_.emplace_back(model::as_service(declaration))
                                           : declaration);
  if (input_.images.missing_pins.contains(id) || input_.images.missing_pins.contains(*view.image())) {
    lacks_pins = true;
    return note("Left out, because herd.lock lacks a pin for its image", declaration.name);
  }

  Unit unit{id, view, model.hosts_of(id), {}, {}, {}, false, proxy_of(model, id), job};
  for (const auto from : {id, unit.proxy ? model.runners.at(id) : DeclId{}}) {
    for (auto [at, end] = edges_.equal_range(from); at != end; ++at) {
      const auto& edge = *at->second;
      unit.references.insert(edge.to);
      if (edge.kind != model::EdgeKind::starts && edge.kind != model::EdgeKind::routes) continue;
      add(edge.to);
      if (find(edge.to) != nullptr) unit.after.push_back(edge.to);
    }
  }
  unit.has_peers =
      !job && ((!is_app && topology::ensemble_of(model, declaration)) ||
               model::replication_of(model, declaration).mode == model::Replication::Mode::replicated);
  const auto declared = is_app ? static_cast<std::size_t>(*model::AppView(declaration).instances())
                               : std::max<std::size_t>(unit.hosts.size(), 1);
  const auto count = unit.has_peers ? declared : std::min(declared, unit.proxy ? 1 : max_instances);
  if (count < declared) {
    note("Runs fewer instances", fmt::format("{} ({} of {})", declaration.name, count, declared));
  }
  for (std::size_t i = 0; i < count; ++i) {
    unit.containers.push_back(is_app          ? fmt::format("{}.task{}", declaration.name, i + 1)
                              : scheduled_job ? declaration.name + ".job"
                              : count == 1    ? declaration.name
                                              : declaration.name + "." + model.hosts[unit.hosts[i]].name);
  }
  unit.ports = port_numbers(model, view);
  add_sockets(unit);
  positions_[id] = units.size();
  units.push_back(std::move(unit));
}

void Selection::add_sockets(const Unit& unit) {
  for (std::size_t i = 0; i < unit.hosts.size(); ++i) {
    for (const auto& [name, port] : unit.view.ports()) {
      if (const auto taken = model::taken_port(model, unit.view, *port.raw(), unit.hosts[i])) {
        sockets_[{unit.hosts[i], std::to_string(taken->number)}] =
            fmt::format("{}:{}", unit.containers[i % unit.containers.size()], *port.listen());
      }
    }
  }
}

/// Returns the unit that `client` means by a host without a port in `text`, or null if there is none or
/// several.
const Unit* Selection::unit_on(const Unit& client, HostId host, bool is_own, std::string_view text) const {
  if (is_own) return &client;
  std::vector<const Unit*> candidates;
  for (const auto id : client.references) {
    if (const auto* unit = find(id);
        unit != nullptr && publishes_port(*unit) && !container_on(*unit, host).empty()) {
      candidates.push_back(unit);
    }
  }
  // A list of hosts means the unit that runs on all of them.
  for (std::size_t at = 0; at < text.size() && candidates.size() > 1; at += word_at(text, at).size() + 1) {
    if (const auto other = hosts_.find(word_at(text, at)); other != hosts_.end()) {
      const auto is_absent = [&](const Unit* unit) { return container_on(*unit, other->second).empty(); };
      if (!std::ranges::all_of(candidates, is_absent)) std::erase_if(candidates, is_absent);
    }
  }
  if (candidates.empty() && !container_on(client, host).empty()) return &client;
  return candidates.size() == 1 ? candidates.front() : nullptr;
}

std::string Selection::localize(const Unit& unit, const std::string& setting, const std::string& text,
                                HostId own) {
  const topology::Setting context{setting, text, {}};
  const std::string_view all = context.text;
  std::string result;
  for (std::size_t at = 0; at < all.size();) {
    const auto word = word_at(all, at);
    const auto found = hosts_.find(word);
    auto size = std::max<std::size_t>(word.size(), 1);
    std::string replacement;
    const auto rest = all.substr(at + size);
    const auto port = rest.starts_with(':') ? word_at(rest, 1) : "";
    const auto endpoint = all.substr(at, size + 1 + port.size());
    if (const auto app = app_addresses_.find(endpoint); app != app_addresses_.end()) {
      replacement = app->second;
      size = endpoint.size();
      note("The address of an app leads to its first task", fmt::format("{} ({})", unit.view->name, setting));
    } else if (found != hosts_.end()) {
      const auto host = found->second;
      const auto socket = sockets_.find({host, std::string(port)});
      const bool is_peer = unit.has_peers && !container_on(unit, host).empty();
      const bool is_network = rest.size() > 1 && rest[0] == '/' && is_digit(rest[1]);
      // A short host name can also be an ordinary word, such as the name of a database.
      const bool is_host = word == model.hosts[host].name
                               ? is_peer || (!port.empty() && std::ranges::all_of(port, is_digit)) ||
                                     topology::is_used_as_host(context, word, unit.view)
                               : !is_network;
      if (socket != sockets_.end()) {
        replacement = socket->second;
        size += 1 + port.size();
      } else if (const auto* target = is_host ? unit_on(unit, host, is_peer || host == own, all) : nullptr) {
        replacement = container_on(*target, host);
      }
      const auto subject = fmt::format("{} ({})", unit.view->name, setting);
      if (!replacement.empty()) {
        note("Hosts are replaced with the names of containers", subject);
      } else if (is_host) {
        note("Still refers to a production host, which has no matching container", subject);
      }
    } else if (route_names_.contains(word) && topology::is_used_as_host(context, word, unit.view)) {
      note("Still refers to a route of the production proxy",
           fmt::format("{} ({})", unit.view->name, setting));
    }
    result += replacement.empty() ? all.substr(at, size) : std::string_view(replacement);
    at += size;
  }
  return result;
}

}  // namespace herdc::local
