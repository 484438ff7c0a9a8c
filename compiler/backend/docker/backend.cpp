#include "compiler/backend/docker/backend.h"

#include <fmt/format.h>

#include <algorithm>

#include "compiler/backend/api/deployment.h"
#include "compiler/backend/docker/container.h"
#include "compiler/backend/docker/encryption.h"
#include "compiler/backend/docker/isolation.h"
#include "compiler/backend/docker/jobs.h"
#include "compiler/backend/docker/scripts.h"
#include "compiler/linker/runtime.h"
#include "compiler/model/alerts.h"
#include "compiler/model/start_order.h"
#include "compiler/model/topology/architectures.h"
#include "compiler/model/topology/encryption.h"
#include "compiler/model/topology/servers.h"
#include "compiler/model/views.h"
#include "compiler/support/base/hash.h"

namespace herdc::docker {
namespace {

using model::DeclId;

class Emitter {
 public:
  Emitter(const backend::Input& input, artifact::Tree& tree, DiagnosticSink& sink)
      : model_(input.model),
        graph_(input.graph),
        images_(input.images),
        sources_(input.sources),
        cluster_(model_[model_.cluster]),
        identity_{std::string(input.tree), cluster_->name, backend::identity_of(model_), cluster_->span},
        tree_(tree),
        sink_(sink) {}

  void run() {
    check_port_conflicts(model_, sink_);
    check_vault_files(model_, sink_);
    check_identities(model_, access_, tree_.name, sink_);
    check_shared_access(model_, access_, sink_);
    add_images();
    add_services();
    auto services = services_by_group();
    for (const auto id : groups(model_)) add_machines(id, services[id]);
    if (!model_.retired_hosts.empty()) {
      put(retirement_script(addresses(model_.retired_hosts), identity_), backend::retirement_script,
          cluster_owner());
      import_module("group/retire");
    }
    if (!groups(model_).empty() || !model_.retired_hosts.empty()) {
      put(deploy_script(cluster_->span), backend::host_script, cluster_owner());
      put(hosts_settings(model_), backend::hosts_settings, cluster_owner(), false);
      import_module(backend::host_script_module);
    }
  }

 private:
  void put(const artifact::Lines& lines, const std::string& path, const std::string& owner,
           bool executable = true) {
    tree_.add(lines.finish(path, owner, executable));
  }

  /// Adds a module of the runtime, and project.conf, which each of this backend's modules reads.
  void import_module(std::string_view module) {
    runtime::add_module(tree_, module, *cluster_);
    if (!tree_.artifacts.contains(backend::project_settings)) {
      put(project_settings(model_, identity_), backend::project_settings, cluster_owner(), false);
    }
  }

  /// Adds a script that is named after a declaration, or reports that the name is taken.
  void put_named(const artifact::Lines& lines, const std::string& path, const std::string& owner, Span span) {
    if (const auto taken = tree_.artifacts.find(path); taken != tree_.artifacts.end()) {
      sink_.report(catalog::script_name_taken, span, path, taken->second.owner);
    } else {
      put(lines, path, owner);
    }
  }

  std::string cluster_owner() const { return "cluster " + cluster_->name; }

  std::string owner_of(DeclId id) const {
    return fmt::format("{} {}", model::keyword_of(model_, model_[id]), model_[id].path);
  }

  void add_images() {
    if (images_.contexts.empty() && images_.host_bases.empty()) return;
    for (const auto& [id, architectures] : images_.host_bases) {
      const auto& name = model_[id].name;  // of an inline base, this is its reference
      const auto file = model_[id].is_inline ? "inline." + sha256(name).substr(0, 12) : name;
      put(base_entry(images_.references.at(id), architectures, model::BaseView(model_[id])),
          "images/bases.d/" + file + ".conf", owner_of(id), false);
    }
    for (const auto id : graph_.build_order) {
      if (const auto found = images_.contexts.find(id); found != images_.contexts.end()) {
        add_image(id, found->second);
      }
    }
    import_module("images/build");
    put(build_script(*cluster_, cluster_.registry().value_or(""), cluster_.registry().span()),
        "images/build.sh", cluster_owner());
    put(image_removal_script(identity_), "images/gc.sh", cluster_owner());
  }

  void add_image(DeclId id, const image::Context& context) {
    ImageBuild image{model_[id].name, &context, {}, model::ImageView(model_[id])};
    for (const auto parent : context.parents) image.parents.push_back(model_[parent].name);
    for (const auto group : groups(model_)) {
      if (topology::os_of(model_[group]) == id) image.is_host_image = true;
    }
    if (const auto pins = images_.missing_pins.find(id); pins != images_.missing_pins.end()) {
      image.missing_pins = pins->second;
    }
    put(image_entry(image), "images/build.d/" + image.directory + ".conf", owner_of(id), false);
    for (auto file : context.files) {
      file.path = "images/" + image.directory + "/" + file.path;
      tree_.add(std::move(file));
    }
  }

  void add_services() {
    const auto services = model_.of_kind(schema::BlockType::service);
    if (!services.empty() || !model_.of_kind(schema::BlockType::machines).empty()) {
      // A probe loads the modules of jobs even if the cluster has only services.
      for (const auto* module : {"service/main", "job/main", "group/main"}) import_module(module);
    }
    for (const auto id : services) {
      if (tree_.is_too_large()) return;
      const auto& service = model_[id];
      DiagnosticSink repeated;
      const auto container =
          build_container(model_, images_, id, model_.replicas.contains(id) ? repeated : sink_,
                          access_.clients.contains(service.name));
      const auto owner = owner_of(id);
      const auto job = model::job_of(model_, service);
      put_named(job ? job_script(container, job_settings(model_, id, images_)) : service_script(container),
                "core/" + service.name + ".sh", owner, service.span);
      if (container.gate && !container.gate->members.empty()) {
        put_named(members_script(container), "core/" + service.name + "-members.sh", owner, service.span);
      }
      for (const auto& file : container.copies) {
        tree_.add(artifact::copy(file.path, owner, file.executable, sources_, file.source, file.named));
      }
      for (auto file : container.contents) {
        file.owner = owner;
        tree_.add(std::move(file));
      }
    }
  }

  std::vector<HostAddress> addresses(const std::vector<model::HostId>& hosts) const {
    std::vector<HostAddress> rows;
    for (const auto id : hosts) {
      rows.push_back({model_.hosts[id].name, model_.hosts[id].address, model_.hosts[id].span});
    }
    return rows;
  }

  void add_machines(DeclId id, const std::vector<DeclId>& services) {
    if (tree_.is_too_large()) return;
    const auto& machines = model_[id];
    const auto owner = std::string(schema::info(machines.kind).name) + " " + machines.path;
    const auto directory = "machines/" + machines.name + "/";
    const auto group = group_services(id, services);
    auto script = host_setup(id);
    if (!group.services.empty()) {
      script.boot_unit = boot_unit_name(group);
      put(boot_unit(group), directory + script.boot_unit, owner, false);
    }
    // A group without services also gets the script, which reports leftover containers.
    if (!group.services.empty() || machines.kind == schema::BlockType::machines) {
      put_named(group_script(group), "core/" + machines.name + "-up.sh", owner, machines.span);
    }
    for (const auto& service : group.services) {
      put(group_entry(service), fmt::format("core/{}-up.d/{}.conf", machines.name, service.name),
          service.owner, false);
    }
    if (has_isolation(model_, id) || !access_.guarded.empty()) {
      script.is_isolated = true;
      put(isolation_settings(model_, access_, id), isolation_path(machines.name), owner, false);
    }
    if (topology::encryption_of(model_)) {
      script.is_encrypted = true;
      put(encryption_settings(model_), encryption_path(machines.name), owner, false);
    }
    put(prepare_script(script), directory + "prepare.sh", owner);
    import_module("prepare/main");
  }

  HostSetup host_setup(DeclId id) const {
    HostSetup result{.cluster = cluster_->name,
                     .group = model_[id].name,
                     .span = model_[id].span,
                     .hosts = addresses(model_.hosts_of(id)),
                     .architecture = std::string(topology::architecture_of(model_[id])),
                     .architecture_span = topology::architecture_field(model_[id]).span(),
                     .agent = agent_restriction(model_, id),
                     .tasks = task_restriction(model_, id)};
    result.report_interval = evaluator_.alerts().interval();
    for (const auto path : directories_of(model_[id])) result.directories.push_back({*path, path.span()});
    return result;
  }

  /// Returns the services that run on the hosts of each group, in start order.
  std::map<DeclId, std::vector<DeclId>> services_by_group() const {
    std::map<DeclId, std::vector<DeclId>> services;
    for (const auto service : graph_.start_order) {
      for (const auto host : model_.hosts_of(service)) {
        auto& own = services[model_.hosts[host].machines];
        if (own.empty() || own.back() != service) own.push_back(service);
      }
    }
    return services;
  }

  /// Describes the `services` that run on the hosts of a group.
  GroupServices group_services(DeclId id, const std::vector<DeclId>& services) const {
    GroupServices group{cluster_->name, identity_.deployment, model_[id].name, model_[id].span, {}};
    for (const auto service : services) {
      const model::ServiceView view(model_[service]);
      GroupServices::Service row{view->name, owner_of(service), view->span, view.on().span()};
      row.runs_once = model::runs_once(model_, view);
      for (const auto host : model_.hosts_of(service)) {
        if (model_.hosts[host].machines == id) row.hosts.push_back(model_.hosts[host].name);
      }
      row.after = dependencies_in(id, service);
      for (const auto entry : view.after_start()) {
        if (!model::awaits_health(view, *entry)) row.after_start.insert(model_[*entry].name);
      }
      group.services.push_back(std::move(row));
    }
    return group;
  }

  /// Returns the nearest dependencies of `service` in a group, which may be indirect ones through other
  /// groups.
  std::set<std::string> dependencies_in(DeclId machines, DeclId service) const {
    std::set<std::string> names;
    std::set<DeclId> seen;
    for (std::vector pending{service}; !pending.empty();) {
      const auto direct = graph_.starts_after.find(pending.back());
      pending.pop_back();
      if (direct == graph_.starts_after.end()) continue;
      for (const auto id : direct->second) {
        if (!seen.insert(id).second) continue;
        const model::ServiceView view(model_[id]);
        if (std::ranges::any_of(model_.hosts_of(id),
                                [&](auto host) { return model_.hosts[host].machines == machines; })) {
          names.insert(view->name);
        } else {
          pending.push_back(id);
        }
      }
    }
    return names;
  }

  const model::Model& model_;
  const graph::DependencyGraph& graph_;
  const image::Contexts& images_;
  const SourceMap& sources_;
  model::ClusterView cluster_;
  Identity identity_;
  const topology::AccessMatrix access_ = topology::access_matrix(model_);
  const model::ServiceView evaluator_ = model::evaluator_of(model_);
  artifact::Tree& tree_;
  DiagnosticSink& sink_;
};

}  // namespace

std::vector<DeclId> groups(const model::Model& model) {
  auto found = model.of_kind(schema::BlockType::machines);
  const auto slaves = model.of_kind(schema::BlockType::slaves);
  found.insert(found.end(), slaves.begin(), slaves.end());
  return found;
}

model::ListView<model::Typed<std::string>> directories_of(const model::Declaration& group) {
  const auto pool = model::as<model::SlavesView>(group);
  return pool ? pool.directories() : model::MachinesView(group).directories();
}

void emit(const backend::Input& input, artifact::Tree& tree, DiagnosticSink& sink) {
  Emitter(input, tree, sink).run();
}

void expand(model::Model& model, const backend::Engines&, ProvenanceGraph*) {
  model::expand_jobs(model);
}

void check(const model::Model& model, const backend::Engines&, DiagnosticSink& sink) {
  check_port_conflicts(model, sink);
  check_vault_files(model, sink);
  for (const auto id : model::valid_of_kind(model, schema::BlockType::service)) {
    build_container(model, {}, id, sink);
  }
}

}  // namespace herdc::docker
