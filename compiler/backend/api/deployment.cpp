#include "compiler/backend/api/deployment.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <ranges>

#include "compiler/backend/api/app_listeners.h"
#include "compiler/backend/api/image_state.h"
#include "compiler/backend/api/route_table_file.h"
#include "compiler/model/alerts.h"
#include "compiler/model/credentials/agent_secrets.h"
#include "compiler/model/credentials/logins.h"
#include "compiler/model/instances.h"
#include "compiler/model/schedulers.h"
#include "compiler/model/secret_strings.h"
#include "compiler/model/start_order.h"
#include "compiler/model/stored_secrets.h"
#include "compiler/model/tables.h"
#include "compiler/model/topology/architectures.h"
#include "compiler/model/topology/encryption.h"
#include "compiler/model/topology/engines/launchers.h"
#include "compiler/model/topology/engines/marathons.h"
#include "compiler/model/topology/ensemble.h"
#include "compiler/model/topology/isolation/access.h"
#include "compiler/model/topology/links.h"
#include "compiler/model/topology/overlap.h"
#include "compiler/model/topology/ports.h"
#include "compiler/model/topology/routes.h"
#include "compiler/model/topology/servers.h"
#include "compiler/model/views.h"
#include "compiler/model/workloads.h"
#include "compiler/support/base/text.h"

namespace herdc::backend {
namespace {

using model::DeclId;
using schema::BlockType;

/// Returns the services, agent pools and apps that a deployment skips, each with the missing pins that it or
/// one of its dependencies needs.
image::MissingPins skipped_declarations(const Input& input) {
  const auto& model = input.model;
  auto pins = input.images.missing_pins;
  if (pins.empty()) return pins;
  const auto inherit = [&](model::DeclId id, model::DeclId needed) {
    if (const auto found = pins.find(needed); found != pins.end()) {
      pins[id].insert(found->second.begin(), found->second.end());
    }
  };
  std::multimap<model::DeclId, model::DeclId> needs;
  for (const auto& edge : model.edges) {
    if (edge.kind == model::EdgeKind::starts) needs.emplace(edge.from, edge.to);
  }
  const auto inherit_from_needs = [&](model::DeclId id) {
    for (auto [need, end] = needs.equal_range(id); need != end; ++need) inherit(id, need->second);
  };

  for (const auto id : input.graph.start_order) inherit_from_needs(id);
  const auto pools = model.of_kind(BlockType::slaves);
  for (const auto id : pools) inherit(id, *model::SlavesView(model[id]).masters());
  // An app or a job needs its scheduler, and one of the pools if the scheduler has any.
  for (const auto& launcher : topology::launchers_of(model)) {
    auto own_pools = pools;
    std::erase_if(own_pools, [&](auto pool) { return !topology::has_pool(model, launcher, pool); });
    if (!std::ranges::all_of(own_pools, [&](auto pool) { return pins.contains(pool); })) own_pools.clear();
    for (const auto id : launcher.workloads) {
      needs.emplace(id, launcher.scheduler);
      for (const auto pool : own_pools) needs.emplace(id, pool);
    }
  }
  for (const auto id : input.graph.launch_order) inherit_from_needs(id);
  for (const auto id : model.of_kind(BlockType::job)) inherit_from_needs(id);
  std::erase_if(pins, [&](const auto& entry) {
    return model[entry.first].kind == BlockType::image || model[entry.first].kind == BlockType::base;
  });
  return pins;
}

/// Returns whether a file is a service's entry in a list of its group or cluster. It is delivered with that
/// list.
bool is_list_entry(const std::string& path) {
  return path.starts_with("ansible/") || path.starts_with("machines/") ||
         parent_path(path).ends_with("-up.d");
}

class DeploymentBuilder {
 public:
  DeploymentBuilder(const Input& input, const artifact::Tree& tree)
      : input_(input), model_(input.model), tree_(tree) {
    for (const auto& [path, file] : tree.artifacts) {
      if (!file.owner.starts_with("app ") && !is_list_entry(path)) {
        paths_by_owner_[file.owner].push_back(path);
      }
    }
    for (const auto proxy : model::all<model::ProxyView>(model_)) {
      if (proxy.network() != "bridge" || proxy.vip()) continue;
      for (const auto host : proxy.on()) bridged_proxy_hosts_.insert(*host);
    }
  }

  Deployment build() && {
    result_.name = tree_.name;
    result_.identity = identity_of(model_);
    result_.has_registry = bool(model::ClusterView(model_[model_.cluster]).registry());
    result_.has_isolation = topology::isolation_of(model_) != topology::Isolation::off;
    for (const auto kind : {BlockType::machines, BlockType::slaves}) {
      for (const auto group : model_.of_kind(kind)) {
        for (const auto host : model_.hosts_of(group)) add_host(host);
      }
    }
    for (const auto host : model_.retired_hosts) add_host(host);
    find_backups();
    for (const auto id : input_.graph.start_order) add_service(id);
    for (auto& service : result_.services) services_[service.id] = &service;
    for (auto& service : result_.services) add_dependencies(service);
    for (const auto proxy : model::all<model::ProxyView>(model_)) add_routes(proxy);
    add_clients();
    if (const auto tunnel = topology::encryption_of(model_)) {
      result_.encryption = {.port = *tunnel.port(), .key_generation = *tunnel.key_generation()};
    }
    if (const auto alerts = model::evaluator_of(model_).alerts()) {
      result_.alerts = {.evaluator = model::evaluator_of(model_)->name,
                        .exporter = model_[*alerts.exporter()].name,
                        .notifier = model_[*alerts.notifier()].name,
                        .command = alerts.command().to_vector(),
                        .interval_seconds = alerts.interval()->milliseconds / 1000,
                        .posts_deployments = alerts.posts_deployments().is_true()};
    }
    add_mounts();
    result_.intent = {model::relocations_of(model_), model_.plan_suppressions};
    for (const auto& delivery : model::secret_deliveries(model_)) add_delivery(delivery);
    for (const auto& launcher : launchers_) add_launcher(launcher);
    add_dependents();
    mark_monitoring();
    for (const auto secret : model::all<model::SecretView>(model_)) {
      if (const auto file = secret.file()) result_.secret_paths.insert(*file);
    }
    result_.requires_missing_pin = model_.requires_missing_pin;
    for (const auto& [id, pins] : skipped_declarations(input_)) {
      result_.unpinned[model_[id].name] = fmt::format("{}", fmt::join(pins, ", "));
    }
    return std::move(result_);
  }

 private:
  void add_host(model::HostId id) {
    const auto& source = model_.hosts[id];
    const auto& group = model_[source.machines];
    const auto pool = model::as<model::SlavesView>(group);
    auto& host = result_.hosts.emplace_back(
        Deployment::Host{source.name, group.name, bool(pool), model::ssh_target(model_, id),
                         topology::architecture_of(group), source.address});
    host.is_retired = source.is_retired;
    if (const auto os = topology::os_of(group); os && pxe_ && !source.mac.empty() && !source.is_retired) {
      const auto context = input_.images.contexts.find(*os);  // `herdc logs` prepares no images
      const auto* build = context == input_.images.contexts.end() ? nullptr : context->second.any_build();
      host.os = {model_[*os].name, build == nullptr ? "" : build->id, topology::publisher_name(model_, *os),
                 *pxe_.port()};
    }
    for (const auto& launcher : launchers_) {
      if (pool && host.scheduler.empty() && topology::has_pool(model_, launcher, model_.id_of(group))) {
        host.scheduler = launcher.name;
      }
    }
    if (pool || !source.public_address.empty() || topology::is_public_address(source.address)) return;
    host.has_private_proxy = bridged_proxy_hosts_.contains(id);
  }

  void add_service(DeclId id) {
    const model::ServiceView view(model_[id]);
    auto& service = result_.services.emplace_back(Deployment::Service{view->name});
    service.id = id;
    service.subjects = model::subjects_of(model_, *view);
    for (const auto host : view.on()) service.hosts.push_back(model_.hosts[*host].name);
    // The configuration of a `proxy` belongs to that block, and that of another server to the service's name.
    Deployment::Names owners = {fmt::format("{} {}", model::keyword_of(model_, *view), view->path)};
    if (const auto block = model_.runners.find(id); block != model_.runners.end()) {
      service.is_proxy = model_[block->second].kind == BlockType::proxy;
      if (const auto proxy = model::as<model::ProxyView>(model_[block->second])) {
        service.virtual_address = proxy.vip().address().value_or("");
        if (const auto login = topology::marathon_login(model_, proxy)) {
          service.marathon_login = model_[*login].name;
        }
      }
      for (const auto& [pattern, uses] : app_listeners_of(model_, block->second)) {
        for (const auto& use : uses) service.app_listeners[pattern].insert(model_[use.from].name);
      }
      owners.insert(service.is_proxy ? "proxy " + model_[block->second].path : "service " + service.name);
    }
    for (const auto& owner : owners) {
      std::ranges::copy(paths_by_owner_[owner], std::back_inserter(service.files));
    }
    if (service.is_proxy) service.route_table = route_table_of(tree_, service.name);
    service.secrets = secrets_of(view);
    add_passwords(id, service.secrets);
    for (const auto image : {view.image(), view.upgrade().image()}) {
      if (!image) continue;
      const auto built = model::as<model::ImageView>(model_[*image]);
      if (const auto found = input_.images.contexts.find(*image); found != input_.images.contexts.end()) {
        if (*image == *view.image()) service.image = built->name;
        for (const auto& architecture : topology::host_architectures(model_, id)) {
          service.images.push_back(describe_image(built->name, found->second, architecture));
        }
      }
    }
    service.overlap_blocker = topology::overlap_blocker(model_, view);
    if (const auto original = model_.replicas.find(id); original != model_.replicas.end()) {
      service.replica_of = model_[original->second].name;
    }
    service.adopts = bool(view.adopts());
    for (const auto& link : topology::links_of(model_, view)) {
      if (!link.required) continue;
      service.links.push_back({link.target->name, topology::shares_network(model_, view, link.target)});
    }
    for (const auto& [name, check] : model::checks_of(model_, *view)) {
      if (check.covers_peers().is_true()) service.peer_checks.emplace(name);
      service.check_seconds += check.timeout()->milliseconds / 1000 + 1;
    }
    if (const auto check = view.drift_check()) {
      service.check_seconds += check.timeout()->milliseconds / 1000 + 1;
    }
    service.watch_seconds = watch_seconds_of(view);
    service.is_marathon = topology::is_marathon(*view);
    service.is_gated = model::is_gated(view);
    service.is_ensemble = bool(topology::ensemble_of(model_, view));
    service.batch_size = model::batch_size_of(view.upgrade().batch_size(), std::ssize(service.hosts));
    service.has_builtin_gate = (service.is_ensemble || service.is_gated || view.leader_check()) &&
                               !view.upgrade().gate() && service.batch_size == 1;

    using enum model::Replication::Mode;
    const auto replication = model::replication_of(model_, *view).mode;
    for (const auto& [path, mount] : view.mounts()) {
      if (const model::VolumeView volume(model_[*mount.volume()]);
          !mount.read_only().is_true() && model::is_data_volume(*volume)) {
        service.volumes.insert(volume->name);
      }
    }
    service.is_replicated = service.is_ensemble || replication == replicated || replication == shared;
    service.keeps_data = !service.is_replicated && replication != stateless && !service.volumes.empty();
    for (const auto& [path, mount] : view.mounts()) {
      service.mounted_volumes.insert(model_[*mount.volume()].name);
    }

    const auto job = model::job_of(model_, view);
    if (job) service.job = model::mode_of(job);
    for (const auto volume : job.restores()) service.restores.insert(model_[*volume].name);
    for (const auto volume : job.guards()) service.guards.insert(model_[*volume].name);
    service.backup_role = job.backup_role().value_or("");
    if (job.backup_role()) service.backup = backup_of(job);
    if (job && !job.schedule()) {
      for (const auto* edge : model::edges_to(model_, id)) {
        if (edge->kind == model::EdgeKind::starts) service.before.push_back(model_[edge->from].name);
      }
    }
  }

  /// Only the user can decide to watch a service for less than the default.
  std::int64_t watch_seconds_of(model::ServiceView service) const {
    const auto ready = service.ready();
    if (!ready.is_set()) return default_watch_seconds;
    const auto seconds = ready->milliseconds / 1000;
    return input_.sources.is_in_standard_library(ready.span()) ? std::max(seconds, default_watch_seconds)
                                                               : seconds;
  }

  void find_backups() {
    for (const auto id : model_.of_kind(BlockType::service)) {
      if (const auto job = model::job_of(model_, model_[id]); job.backup_role() == "backup") {
        for (const auto scope : {id, model_[id].owner}) backups_.try_emplace(scope, job->name);
      }
    }
  }

  /// Returns the name of the job with the role "backup" that encloses `job` or is beside it, or "".
  std::string backup_of(model::JobView job) const {
    if (job.backup_role() == "backup") return job->name;
    const auto found = backups_.find(job->owner);
    return job->owner.valid() && found != backups_.end() ? found->second : "";
  }

  void add_dependencies(Deployment::Service& service) const {
    const auto direct = input_.graph.starts_after.find(service.id);
    if (direct == input_.graph.starts_after.end()) return;
    for (const auto id : direct->second) {
      service.after.insert(model_[id].name);
      if (!model::awaits_health(model::ServiceView(model_[service.id]), id)) {
        service.after_start.insert(model_[id].name);
      }
    }
  }

  /// Sets `dependents`. An app or a job also depends on its scheduler, and on the agents of that.
  void add_dependents() {
    const auto runs = [&](DeclId id) {
      constexpr std::array kinds = {BlockType::service, BlockType::proxy, BlockType::job, BlockType::app};
      return std::ranges::count(kinds, model_[id].kind) > 0;
    };
    const auto add = [&](DeclId needed, DeclId user) {
      result_.dependents[model_[needed].name].insert(model_[user].name);
    };
    for (const auto& edge : model_.edges) {
      if (runs(edge.from) && runs(edge.to)) add(edge.to, edge.from);
    }
    for (const auto& [route, targets] : result_.backends) {
      for (const auto& target : targets) result_.dependents[target].insert(route.first);
    }
    for (const auto& launcher : launchers_) {
      std::vector<DeclId> needed;
      if (launcher.scheduler.valid() && runs(launcher.scheduler)) needed.push_back(launcher.scheduler);
      for (const auto pool : model_.of_kind(BlockType::slaves)) {
        if (topology::has_pool(model_, launcher, pool)) needed.push_back(pool);
      }
      for (const auto id : needed) {
        for (const auto workload : launcher.workloads) add(id, workload);
      }
    }
  }

  /// Sets `is_monitoring`.
  void mark_monitoring() {
    if (!result_.alerts) return;
    const Deployment::Names parts = {result_.alerts->evaluator, result_.alerts->exporter,
                                     result_.alerts->notifier};
    Deployment::Names marked;
    const auto is_marked = [&](const auto& name) { return marked.contains(name); };
    for (auto& service : result_.services | std::views::reverse) {  // each after its dependents
      if (!parts.contains(service.name)) continue;
      service.is_monitoring = std::ranges::all_of(result_.dependents[service.name], is_marked);
      if (service.is_monitoring) marked.insert(service.name);
    }
  }

  /// Returns the hosts of a service, a job, a proxy or an agent pool. Other declarations have none.
  std::vector<model::HostId> hosts_running(DeclId id) const {
    if (const auto service = model::as<model::ServiceView>(model_[id])) return service.on().to_vector();
    if (const auto proxy = model::as<model::ProxyView>(model_[id])) return proxy.on().to_vector();
    if (model_[id].kind != BlockType::slaves) return {};
    const auto agents = model_.hosts_of(id);
    return {agents.begin(), agents.end()};
  }

  /// Sets `client_hosts` and `ports` of each service.
  void add_clients() {
    std::map<DeclId, std::set<DeclId>> clients;
    for (const auto& edge : model_.edges) clients[edge.to].insert(edge.from);
    for (auto& service : result_.services) {
      if (service.is_replicated) clients[service.id].insert(service.id);
      std::set<model::HostId> hosts;
      for (const auto client : clients[service.id]) {
        std::ranges::copy(hosts_running(client), std::inserter(hosts, hosts.end()));
      }
      std::erase_if(hosts, [&](auto host) { return model_.hosts[host].address.empty(); });
      for (const auto host : hosts) service.client_hosts.insert(model_.hosts[host].name);

      const model::ServiceView view(model_[service.id]);
      for (const auto& [name, port] : view.ports()) {
        const auto is_admitted = [&](auto host) {
          return topology::admits(port.allow_from(), model_.hosts[host]);
        };
        const auto number = topology::reachable_number(port);
        if (number && port.protocol() == "tcp" && !topology::is_private(port) && !port.address() &&
            std::ranges::all_of(hosts, is_admitted)) {
          service.ports.push_back(
              {*number, view.network() == "host" ? std::nullopt : port.listen().optional()});
        }
      }
    }
  }

  void add_mounts() {
    const auto by_host = model::mounts_by_host(model_);
    for (std::uint32_t i = 0; i < by_host.size(); ++i) {
      for (const auto& mount : by_host[i]) {
        if (!services_.contains(mount.service)) continue;
        services_.at(mount.service)
            ->mounts[model_.hosts[model::HostId{i}].name]
            .push_back({.target = mount.container,
                        .volume = model_[mount.volume].name,
                        .storage = mount.path,
                        .is_writable = !mount.read_only});
      }
    }
  }

  void add_delivery(const model::SecretDelivery& delivery) {
    auto& entry = result_.agent_secrets.emplace_back();
    entry.pool = model_[delivery.pool].name;
    if (delivery.app) entry.app = delivery.app->name;
    entry.span = delivery.app ? delivery.app->span : model_[delivery.pool].span;
    for (const auto host : delivery.hosts) entry.hosts.insert(model_.hosts[host].name);
    for (const auto& use : delivery.uses) add_secret(use.secret, entry.secrets);
  }

  void add_launcher(const topology::Launcher& source) {
    auto& launcher = result_.launchers.emplace_back(Deployment::Launcher{
        source.name, std::string(source.engine), source.hosts, source.is_local, source.arguments});
    launcher.span = source.span;
    launcher.hosts_span = source.hosts_span;
    const auto add = [&](auto view) {
      for (const auto& [target, mount] : view.mounts()) {
        for (const auto path : model::VolumeView(model_[*mount.volume()]).host_path().variants()) {
          result_.task_paths.insert(*path);
        }
      }
      auto& workload = launcher.workloads[view->name];
      workload = {view->kind == BlockType::job, writable_volumes(view),
                  schema::traits_of(source.engine).uses_mesos ? Deployment::Names{} : secrets_of(view)};
      workload.subjects = model::subjects_of(model_, *view);
      for (const auto& named : named_images(*view, input_.images)) {
        const auto& context = input_.images.contexts.at(named.id);
        workload.images.push_back(
            describe_image(model_[named.id].name, context, context.architectures.front()));
      }
      if (schema::traits_of(source.engine).has_own_nodes) {  // other schedulers pull through their agents
        add_passwords(model_.id_of(*view), workload.secrets);
      }
      // The password of a scheduler that is a service is already on the launcher's host.
      if (schema::traits_of(source.engine).scheduler != BlockType::app) return;
      const auto reference = topology::api_password_of(model_, source.scheduler);
      if (const auto password = model::as<model::SecretView>(model_, reference)) {
        add_secret(password, workload.secrets);
      }
    };
    for (const auto id : source.workloads) {
      if (model_[id].kind == BlockType::app) {
        add(model::AppView(model_[id]));
      } else {
        add(model::JobView(model_[id]));
      }
    }
    auto own = source.workloads;
    std::ranges::sort(own);
    for (const auto& edge : model_.edges) {
      if (edge.kind == model::EdgeKind::starts && std::ranges::binary_search(own, edge.from)) {
        launcher.workloads[model_[edge.from].name].after.insert(model_[edge.to].name);
      }
    }
  }

  template <class View>
  Deployment::Names writable_volumes(View user) const {
    Deployment::Names names;
    for (const auto& [path, mount] : user.mounts()) {
      if (!mount.read_only().is_true()) names.insert(model_[*mount.volume()].name);
    }
    return names;
  }

  template <class View>
  Deployment::Names secrets_of(View user) {
    Deployment::Names names;
    for (const auto secret : user.secrets()) add_secret(model::SecretView(model_[*secret]), names);
    for (const auto value : model::possible_templates(*user)) {
      for (const auto secret : model::secrets_in(model_, value)) add_secret(secret, names);
    }
    return names;
  }

  /// Adds a secret to `names` and records its source, unless it is already on the hosts.
  void add_secret(model::SecretView secret, Deployment::Names& names) {
    if (auto source = source_of(secret)) {
      names.insert(secret->name);
      result_.secrets[secret->name] = std::move(*source);
    }
  }

  /// Adds the passwords of the registries that a workload's images come from.
  void add_passwords(DeclId workload, Deployment::Names& names) {
    for (const auto& [registry, login] : model::logins_of(model_, workload)) {
      add_secret(model::password_of(model_, login), names);
    }
  }

  void add_routes(model::ProxyView proxy) {
    for (const auto& [label, route] : proxy.route()) {
      for (const auto& pattern : topology::patterns_of(label, route)) {
        add_urls(proxy, pattern, topology::is_http(label, route));
      }
      add_backend(proxy, label, route);
      if (route.only()) continue;  // no other server could take the requests of a leader
      for (const auto& target : topology::targets_of(route)) {
        if (!target.port) continue;
        for (const auto port : topology::replica_ports(model_, target.port)) {
          if (!services_.contains(port->owner)) continue;
          auto* service = services_.at(port->owner);
          const bool has_prefix = target.weight || !service->replica_of.empty();
          service->routes.push_back({proxy->name,
                                     fmt::format("{}/{}/{}", proxy->name, topology::backend_name(label),
                                                 has_prefix ? topology::server_prefix(model_, port) : ""),
                                     route.key_span(), topology::is_private(port)});
        }
      }
    }
  }

  void add_backend(model::ProxyView proxy, const std::string& label, model::RouteView route) {
    if (!topology::servers_of(route).empty()) return;
    auto& targets = result_.backends[{proxy->name, topology::backend_name(label)}];
    if (route.maintenance().enabled().is_true()) return;  // its servers may be down
    for (const auto port : topology::ports_of(route)) {
      if (const auto app = model::as<model::AppView>(model_[port->owner]); !app || *app.instances() > 0) {
        targets.insert(model_[port->owner].name);
      }
    }
  }

  /// A pattern without a host name has one URL for each address of the proxy.
  void add_urls(model::ProxyView proxy, const topology::RoutePattern& pattern, bool http) {
    const bool secure = proxy.tls() && pattern.port == 0;
    const auto port = pattern.port != 0 ? pattern.port : *(secure ? proxy.tls().port() : proxy.port());
    const auto suffix = http && port == (secure ? 443 : 80) ? "" : fmt::format(":{}", port);
    const auto add = [&](const std::string& name, Span name_span, const std::string& host = "") {
      result_.urls.push_back(
          {http ? fmt::format("{}://{}{}{}/", secure ? "https" : "http", name, suffix, pattern.path)
                : fmt::format("tcp://{}{}", name, suffix),
           host,
           proxy->name,
           {pattern.span, name_span, (secure ? proxy.tls().port() : proxy.port()).span()}});
    };
    if (!pattern.host.empty() && pattern.host != topology::any_host) return add(pattern.host, pattern.span);
    if (const auto vip = proxy.vip().address()) return add(*vip, vip.span());
    for (const auto host : proxy.on()) {
      const auto& address = model_.hosts[*host].public_address;
      add(address.empty()                          ? model_.hosts[*host].address
          : address.find(':') == std::string::npos ? address
                                                   : "[" + address + "]",
          model_.hosts[*host].span, model_.hosts[*host].name);
    }
  }

  const Input& input_;
  const model::Model& model_;
  const artifact::Tree& tree_;
  const model::PxeView pxe_ = topology::server_block<model::PxeView>(model_);
  const std::vector<topology::Launcher> launchers_ = topology::launchers_of(model_);
  std::map<std::string, std::vector<std::string>> paths_by_owner_;
  std::set<model::HostId> bridged_proxy_hosts_;  ///< except those of a proxy with a virtual IP address
  std::map<DeclId, std::string> backups_;        ///< the first backup job that a declaration is or owns
  Deployment result_;
  std::map<DeclId, Deployment::Service*> services_;  ///< those of `result_`
};

}  // namespace

bool Deployment::Service::runs_on(const std::string& host) const {
  return std::ranges::find(hosts, host) != hosts.end();
}

Deployment::Names Deployment::secrets_on(const Host& host) const {
  Names names;
  const auto add = [&](const Names& more) { names.insert(more.begin(), more.end()); };
  for (const auto& service : services) {
    if (service.runs_on(host.name)) add(service.secrets);
  }
  for (const auto& entry : agent_secrets) {
    const bool is_in_pool = entry.pool == host.group && !host.is_retired;
    if (is_in_pool && (entry.hosts.empty() || entry.hosts.contains(host.name))) add(entry.secrets);
  }
  for (const auto& launcher : launchers) {
    if (std::ranges::count(launcher.hosts, host.name) == 0) continue;
    for (const auto& [workload_name, workload] : launcher.workloads) add(workload.secrets);
  }
  return names;
}

bool Deployment::is_retired(const std::string& host) const {
  // The retired hosts are at the end of the list.
  for (auto one = hosts.rbegin(); one != hosts.rend() && one->is_retired; ++one) {
    if (one->name == host) return true;
  }
  return false;
}

bool Deployment::needs_server(const std::string& proxy, const std::string& backend) const {
  // A backend without an entry has external servers, which are always expected.
  const auto found = backends.find({proxy, backend});
  return found == backends.end() ||
         std::ranges::any_of(found->second, [&](const auto& name) { return !unpinned.contains(name); });
}

const Deployment::Service* Deployment::find_service(const std::string& wanted) const {
  const auto found = std::ranges::find(services, wanted, &Service::name);
  return found == services.end() ? nullptr : &*found;
}

Deployment::Image describe_image(const std::string& name, const image::Context& context,
                                 const std::string& architecture) {
  const auto* build = context.build_for(architecture);
  return {.name = name,
          .reference = context.reference,
          .architecture = architecture,
          .id = build == nullptr ? "" : build->id,
          .build_tag = context.build_tag(architecture),
          .digest = build == nullptr ? "" : build->digest,
          .lacks_build = context.reads_checkout && build == nullptr};
}

std::optional<Deployment::Secret> source_of(model::SecretView secret) {
  Deployment::Secret source;
  source.is_stored = model::is_stored(secret);
  if (source.is_stored) return source;
  if (const auto variable = secret.from_env()) source.variable = *variable;
  for (const auto word : secret.command()) source.command.push_back(*word);
  if (const auto vault = secret.vault()) source.vault_file = vault.file()->path;
  if (const auto key = secret.vault().key()) source.vault_key = *key;
  if (source.variable.empty() && source.command.empty() && source.vault_file.empty()) return std::nullopt;
  return source;
}

std::vector<std::string> route_table_of(const artifact::Tree& tree, const std::string& proxy) {
  const auto file = tree.artifacts.find(route_table_path(proxy));
  if (file == tree.artifacts.end()) return {};
  std::vector<std::string> table;
  for (const auto& line : split(file->second.bytes, "\n")) {
    const auto words = split(line, " ");  // pattern PATTERN backend=BACKEND [targets=TARGET,...]
    if (words.size() < 3 || words[0] != "pattern") continue;
    auto& entry = table.emplace_back(words[1]);
    for (std::size_t i = 2; i < words.size(); ++i) {
      entry += " " + replace_all(words[i].substr(words[i].find('=') + 1), ",", " ");
    }
  }
  return table;
}

bool has_route_to(const model::Model& model, const artifact::Tree& tree, const std::string& name) {
  for (const auto proxy : model::all<model::ProxyView>(model)) {
    for (const auto& line : route_table_of(tree, proxy->name)) {
      const auto words = split(line, " ");  // PATTERN BACKEND TARGET...
      if (words.size() > 2 && std::count(words.begin() + 2, words.end(), name) > 0) return true;
    }
  }
  return false;
}

Deployment describe_without_ledger(const Input& input, const artifact::Tree& tree) {
  return DeploymentBuilder(input, tree).build();
}

Deployment describe_deployment(const Input& input, const artifact::Tree& tree) {
  auto deployment = describe_without_ledger(input, tree);
  deployment.ledger = *model::derived(input.model, ledger::ledger_of);
  return deployment;
}

/// What every host needs, even a retired one.
constexpr std::array shared_paths = {"runtime", project_settings, hosts_settings, host_script};

std::vector<std::string> group_paths(const std::string& group) {
  std::vector<std::string> paths(shared_paths.begin(), shared_paths.end());
  paths.insert(paths.end(), {"core/" + group + "-up.sh", "core/" + group + "-up.d", "machines/" + group,
                             "slaves/" + group});
  return paths;
}

std::vector<std::string> retirement_paths() {
  std::vector<std::string> paths(shared_paths.begin(), shared_paths.end());
  paths.emplace_back(retirement_script);
  return paths;
}

std::vector<std::string> service_paths(const Deployment::Service& service) {
  // The directory is listed instead of its files, so that branches which add files merge without conflict.
  const auto directory = "core/" + service.name;
  auto paths = service.files;
  std::erase_if(paths, [&](const auto& path) { return path.starts_with(directory + "/"); });
  paths.insert(paths.end(), {directory, "images/gc.sh", "images/build.d"});
  return paths;
}

std::set<std::string> release_paths(const Deployment& deployment, const Deployment::Host& host,
                                    const artifact::Tree& tree) {
  std::set<std::string> paths;
  const auto add = [&](const std::string& path) {
    if (tree.artifacts.contains(path)) paths.insert(path);
    const auto directory = path + "/";
    for (auto file = tree.artifacts.lower_bound(directory);
         file != tree.artifacts.end() && file->first.starts_with(directory); ++file) {
      paths.insert(file->first);
    }
  };
  if (host.is_retired) {
    std::ranges::for_each(retirement_paths(), add);
    return paths;
  }
  std::ranges::for_each(group_paths(host.group), add);
  for (const auto& launcher : deployment.launchers) {
    if (std::ranges::count(launcher.hosts, host.name) > 0) add(launcher.engine);
  }
  for (const auto& service : deployment.services) {
    if (service.runs_on(host.name)) std::ranges::for_each(service_paths(service), add);
  }
  return paths;
}

}  // namespace herdc::backend
