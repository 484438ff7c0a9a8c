#include "compiler/backend/docker/backend.h"

#include <algorithm>

#include "compiler/backend/docker/decide.h"
#include "compiler/backend/docker/port_conflicts.h"
#include "compiler/backend/docker/scripts.h"
#include "compiler/image/users.h"

namespace herdc::docker {
namespace {

namespace field = schema::field;
using model::DeclId;

/// "" on a host that has none.
std::string text_at(const model::Value& value, model::HostId host) {
  const auto* table = value.get<model::PerHost>();
  if (table == nullptr) return *value.get<std::string>();
  for (const auto& [id, own] : table->values)
    if (id == host) return *own.get<std::string>();
  return "";
}

class Emission {
 public:
  Emission(const backend::Input& input, artifact::Tree& tree, DiagnosticSink& sink)
      : model_(input.model),
        graph_(input.graph),
        images_(input.images),
        sources_(input.sources),
        cluster_(model_[model_.cluster]),
        tree_(tree),
        sink_(sink) {}

  void run() {
    check_port_conflicts(model_, sink_);
    add_images();
    add_services();
    for (const auto id : groups(model_)) add_machines(id);
  }

 private:
  void put(const artifact::Lines& lines, const std::string& path, const std::string& owner,
           bool executable = true) {
    tree_.add(lines.finish(path, owner, executable));
  }

  /// For a file whose name the source chose: it must not be another one's.
  void put_named(const artifact::Lines& lines, const std::string& path, const std::string& owner,
                 Span place) {
    if (const auto taken = tree_.artifacts.find(path); taken != tree_.artifacts.end())
      sink_.report(catalog::script_name_taken, place, path, taken->second.owner);
    else
      put(lines, path, owner);
  }

  std::string cluster_owner() const { return "cluster " + cluster_.name; }

  void add_images() {
    ImageBuilds builds{cluster_.name, registry(), model::place(cluster_, field::cluster::registry),
                       cluster_.span, {},         {}};
    for (const auto id : model_.of_kind(schema::BlockType::base))
      if (const auto found = images_.references.find(id); found != images_.references.end())
        builds.bases.push_back({"", found->second, "", places_of_image(id)});
    for (const auto id : graph_.build_order)
      if (const auto found = images_.contexts.find(id); found != images_.contexts.end()) {
        builds.images.push_back({model_[id].name, found->second.reference, found->second.dockerfile(),
                                 places_of_image(id), found->second.build, found->second.again});
        add_context("images/" + model_[id].name + "/", found->second);
      }
    if (builds.images.empty() && builds.bases.empty()) return;
    put(images_library(cluster_.span), "images/lib.sh", cluster_owner(), false);
    put(build_script(builds), "images/build.sh", cluster_owner());
    put(image_removal_script(builds), "images/gc.sh", cluster_owner());
  }

  /// Where it is declared, what needs it, and what gives it its turn.
  std::vector<Span> places_of_image(DeclId id) const {
    auto places = image::places_of_only_user(model_, id);
    places.insert(places.begin(), model_[id].span);
    const auto& waits = graph_.places_of_waits(id);
    places.insert(places.end(), waits.begin(), waits.end());
    return places;
  }

  void add_context(const std::string& directory, const image::Context& context) {
    for (auto file : context.files) {
      file.path = directory + file.path;
      tree_.add(std::move(file));
    }
  }

  std::string registry() const {
    const auto* text = model::find_text(cluster_, field::cluster::registry);
    return text == nullptr ? "" : *text;
  }

  void add_services() {
    const auto services = model_.of_kind(schema::BlockType::service);
    if (!services.empty() || !model_.of_kind(schema::BlockType::machines).empty())
      put(library(cluster_.span), "core/lib.sh", cluster_owner(), false);
    for (const auto id : services) {
      if (tree_.is_too_large()) return;
      const auto& service = model_[id];
      const auto container = decide(model_, images_, id, sink_);
      const auto owner = "service " + service.path;
      put_named(service_script(container), "core/" + service.name + ".sh", owner, service.span);
      if (container.gate && !container.gate->members.empty())
        put_named(members_script(container), "core/" + service.name + "-members.sh", owner, service.span);
      for (const auto& file : container.copies)
        tree_.add(artifact::copy(file.path, owner, file.executable, sources_, file.source, file.named));
    }
  }

  std::vector<HostAddress> addresses(const std::vector<model::HostId>& hosts) const {
    std::vector<HostAddress> rows;
    for (const auto id : hosts)
      rows.push_back({model_.hosts[id].name, model_.hosts[id].address, model_.hosts[id].span});
    return rows;
  }

  void add_machines(DeclId id) {
    if (tree_.is_too_large()) return;
    const auto& machines = model_[id];
    const auto owner = std::string(schema::info(machines.kind).name) + " " + machines.path;
    const auto directory = "machines/" + machines.name + "/";
    const auto group = group_up(id);
    auto script = preparation(id);
    if (!group.services.empty()) {
      script.boot_unit = boot_unit_name(group);
      script.boot_places = places_of_only_service(group);
      put(boot_unit(group), directory + script.boot_unit, owner, false);
    }
    // Also for machines that no service runs on any more: it says what is left there.
    if (!group.services.empty() || machines.kind == schema::BlockType::machines)
      put_named(group_script(group), "core/" + machines.name + "-up.sh", owner, machines.span);
    put(prepare_script(script), directory + "prepare.sh", owner);
  }

  Preparation preparation(DeclId id) const {
    const auto* domain = model::find_text(cluster_, field::cluster::domain);
    Preparation result{cluster_.name,
                       cluster_.span,
                       domain == nullptr ? "" : *domain,
                       model::place(cluster_, field::cluster::domain),
                       model_[id].name,
                       model_[id].span,
                       addresses(model_.hosts_of(id)),
                       {},
                       {},
                       ""};
    const auto slaves = model_[id].kind == schema::BlockType::slaves;
    const auto field = slaves ? field::slaves::directories : field::machines::directories;
    for (const auto& path : model::list(model_[id], field))
      result.directories.push_back({*path.get<std::string>(), path.span});
    for (const auto group : groups(model_))
      for (const auto& host : addresses(model_.hosts_of(group)))
        if (!host.address.empty()) result.machines.push_back(host);
    return result;
  }

  /// Every service that runs on one of the group's hosts, with those of its hosts.
  GroupUp group_up(DeclId id) const {
    GroupUp group{cluster_.name,
                  cluster_.span,
                  model_[id].name,
                  model_[id].span,
                  addresses(model_.hosts_of(id)),
                  {},
                  {}};
    for (const auto service : graph_.start_order) {
      GroupUp::Service row{model_[service].name,
                           {},
                           {model_[service].span, model::place(model_[service], field::service::name),
                            model::place(model_[service], field::service::on),
                            model::place(model_[service], field::service::after)},
                           model::place(model_[service], field::service::on)};
      const auto& waits = graph_.places_of_waits(service);
      row.origins.insert(row.origins.end(), waits.begin(), waits.end());
      for (const auto host : model_.hosts_of(service))
        if (model_.hosts[host].machines == id) row.hosts.push_back(model_.hosts[host].name);
      if (row.hosts.empty()) continue;
      group.services.push_back(std::move(row));
      add_disks(id, model_[service], group);
    }
    return group;
  }

  /// Where the data of a service lies on the hosts of the group, each path once.
  void add_disks(DeclId machines, const model::Declaration& service, GroupUp& group) const {
    for (const auto& [target, mount] : model::map(service, field::service::mounts)) {
      const auto volume = *mount.get<model::Record>()->find(field::mount::volume)->get<DeclId>();
      const auto* path = model_[volume].find(field::volume::host_path);
      if (path == nullptr) continue;
      for (const auto host : model_.hosts_of(machines)) {
        const auto text = text_at(*path, host);
        const auto is_same = [&](const auto& disk) { return disk.path == text; };
        if (!text.empty() && std::none_of(group.disks.begin(), group.disks.end(), is_same))
          group.disks.push_back({text, {path->span, mount.span, model::place(service, field::service::on)}});
      }
    }
  }

  const model::Model& model_;
  const graph::DependencyGraph& graph_;
  const image::Contexts& images_;
  const SourceMap& sources_;
  const model::Declaration& cluster_;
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

void emit(const backend::Input& input, artifact::Tree& tree, DiagnosticSink& sink) {
  Emission(input, tree, sink).run();
}

void check(const model::Model& model, DiagnosticSink& sink) {
  check_port_conflicts(model, sink);
  for (const auto id : model::sound_of_kind(model, schema::BlockType::service)) decide(model, {}, id, sink);
}

}  // namespace herdc::docker
