#include <fmt/format.h>

#include <algorithm>

#include "compiler/backend/ansible/documents.h"
#include "compiler/backend/api/deployment.h"
#include "compiler/model/alerts.h"
#include "compiler/model/secrets_file.h"
#include "compiler/model/topology/architectures.h"
#include "compiler/model/topology/encryption.h"
#include "compiler/model/topology/routes.h"

namespace herdc::ansible {
namespace {

using artifact::Document;
using backend::Deployment;
using Words = std::vector<std::string>;

/// An entry of `resources`. It is printed on one line, so that a diff never mixes two of them.
class Resource {
 public:
  Resource(const std::string& kind, const std::string& name, Span span) : document_(Document::object(span)) {
    document_.on_one_line = true;
    text("kind", kind).text("name", name).list("hosts", {}).list("files", {}).list("secrets", {});
  }

  /// Sets a member, unless `value` is empty. `span` is needed if the resource's own does not lead to the
  /// value.
  Resource& text(const std::string& key, const std::string& value, Span span = {}) {
    if (!value.empty()) document_.put(key, Document::string(value, span));
    return *this;
  }

  /// Sets a member, unless `value` is false.
  Resource& flag(const std::string& key, bool value) {
    if (value) document_.put(key, Document::boolean(true, document_.span));
    return *this;
  }

  template <class Strings = Words>
  Resource& list(const std::string& key, const Strings& values, Span span = {}) {
    auto& array = document_.put(key, Document::array(span));
    for (const auto& value : values) array.add(Document::string(value, document_.span));
    return *this;
  }

  void move_to(Document& array) { array.add(std::move(document_)); }

 private:
  Document document_;
};

std::string missing_pins(const Deployment& deployment, const std::string& name) {
  const auto found = deployment.unpinned.find(name);
  return found == deployment.unpinned.end() ? "" : found->second;
}

/// Returns the span of the value that the names of a service's files contain.
Span files_span(const model::Model& model, model::DeclId service) {
  const auto runner = model.runners.find(service);
  const bool has_zones =
      runner != model.runners.end() && model[runner->second].kind == schema::BlockType::dns;
  return has_zones ? model::ClusterView(model[model.cluster]).domain().span()
                   : model::ServiceView(model[service]).config().span();
}

void add_service(const model::Model& model, const Deployment::Service& service, const std::string& pins,
                 const Deployment::Names& tags, Document& resources) {
  const model::ServiceView source(model[service.id]);
  Deployment::Names images, missing_builds;
  for (const auto& image : service.images) {
    images.insert(image.name);
    if (image.lacks_build && pins.empty()) missing_builds.insert(image.name);
  }
  Resource resource("service", service.name, source->span);
  if (!missing_builds.empty()) resource.list("missing_builds", missing_builds);
  if (service.watch_seconds != backend::default_watch_seconds) {
    resource.text("watch_seconds", std::to_string(service.watch_seconds), source.ready().span());
  }
  if (!service.before.empty()) resource.list("before", service.before);
  if (!service.peer_checks.empty()) resource.list("peer_checks", service.peer_checks);
  const Deployment::Names hosts(service.hosts.begin(), service.hosts.end());
  resource.list("hosts", hosts, source.on().span())
      .list("files", backend::service_paths(service), files_span(model, service.id))
      .list("command", {fmt::format("core/{}.sh", service.name)})
      .list("secrets", service.secrets)
      .list("images", images)
      .list("tags", tags)
      .text("claim", service.name)
      .text("unpinned", pins)
      .text("marathon_login", service.marathon_login)
      .text("job", std::string(service.job ? to_text(*service.job) : ""))
      .flag("proxy", service.is_proxy)
      .flag("ensemble", service.is_ensemble)
      .flag("gate", service.has_builtin_gate)
      .move_to(resources);
  for (const auto& route : service.routes) {
    Resource("route", service.name, route.span).text("prefix", route.server_prefix).move_to(resources);
  }
  const auto members = fmt::format("core/{}-members.sh", service.name);
  if (pins.empty() && std::ranges::count(service.files, members) > 0) {
    Resource("members", service.name, source->span)
        .list("hosts", hosts, source.on().span())
        .list("command", {members})
        .list("tags", tags)
        .move_to(resources);
  }
}

/// Returns the images that the scheduler would find by a tag, which every host can move.
Deployment::Names missing_builds_of(const model::Model& model, const Deployment::Launcher& launcher,
                                    const Words& workloads) {
  // Without a registry, the user loads the images into the nodes, and no build has a digest.
  const bool has_registry = model::ClusterView(model[model.cluster]).registry().exists();
  Deployment::Names images;
  for (const auto& name : workloads) {
    for (const auto& image : launcher.workloads.at(name).images) {
      if (image.lacks_build || (has_registry && image.digest.empty())) images.insert(image.name);
    }
  }
  return images;
}

void add_launcher(const model::Model& model, const Deployment& deployment,
                  const Deployment::Launcher& launcher, const Tags& tags, Document& resources) {
  Words workloads, command = {launcher.engine + "/launch.sh"};
  Deployment::Names secrets, images;
  for (const auto& [name, workload] : launcher.workloads) {
    if (deployment.unpinned.contains(name)) continue;
    workloads.push_back(name);
    secrets.insert(workload.secrets.begin(), workload.secrets.end());
    for (const auto& image : workload.images) images.insert(image.name);
  }
  const bool is_partial = workloads.size() < launcher.workloads.size();
  std::ranges::copy(launcher.arguments, std::back_inserter(command));
  // If every workload is skipped, so is the launcher, with the missing pins of the first one as the reason.
  const auto& needed = is_partial && workloads.empty() ? launcher.workloads.begin()->first : launcher.name;
  const auto missing_builds = missing_builds_of(model, launcher, workloads);
  Resource resource("launcher", launcher.name, launcher.span);
  if (!missing_builds.empty()) resource.list("missing_builds", missing_builds);
  if (!images.empty()) resource.list("images", images);
  resource.list("hosts", launcher.hosts, launcher.hosts_span)
      .list("files", Words{launcher.engine, "runtime"})
      .list("command", command)
      .list("secrets", secrets)
      .list("workloads", workloads)
      .list("tags", tags.at(launcher.name))
      .text("engine", launcher.engine)
      .text("unpinned", missing_pins(deployment, needed))
      .flag("partial", is_partial)
      .move_to(resources);
}

/// Adds a resource for each route that needs no healthy server.
void add_idle_routes(const model::Model& model, const Deployment& deployment, Document& resources) {
  for (const auto proxy : model::all<model::ProxyView>(model)) {
    for (const auto& [label, route] : proxy.route()) {
      const auto backend = topology::backend_name(label);
      if (deployment.needs_server(proxy->name, backend)) continue;
      Resource("idle_route", proxy->name + "/" + backend, route.key_span()).move_to(resources);
    }
  }
}

Document describe_service(const backend::Input& input, const Deployment::Service& service,
                          const std::string& pins, const Tags& tags) {
  const auto span = input.model[service.id].span;
  auto root = Document::object(span);
  auto& after = root.put("after", Document::array(span));
  after.on_one_line = true;
  if (const auto direct = input.graph.starts_after.find(service.id);
      direct != input.graph.starts_after.end()) {
    for (const auto id : direct->second) {
      after.add(Document::string(input.model[id].name, input.model[id].span));
    }
  }
  auto& resources = root.put("resources", Document::array(span));
  add_service(input.model, service, pins, tags.at(service.name), resources);
  return root;
}

/// Adds the URLs that the playbook prints after a deployment to the document of their proxy.
void add_proxy_urls(const Deployment& deployment, const Deployment::Service& proxy, Document& document) {
  auto& urls = document.put("urls", Document::array(document.span));
  for (const auto& url : deployment.urls) {
    if (url.proxy == proxy.name) urls.add(Document::joined(url.text, url.spans));
  }
}

Document describe_tunnel(const model::Model& model, model::EncryptionView tunnel) {
  auto root = Document::object(tunnel.span());
  root.put("port", Document::string(std::to_string(*tunnel.port()), tunnel.port().span()));
  root.put("generation",
           Document::string(std::to_string(*tunnel.key_generation()), tunnel.key_generation().span()));
  auto& addresses = root.object_at("addresses", tunnel.span());
  auto hosts = topology::active_hosts(model);
  hosts.insert(hosts.end(), model.retired_hosts.begin(), model.retired_hosts.end());
  for (const auto id : hosts) {
    addresses.put(model.hosts[id].name, Document::string(model.hosts[id].address, model.hosts[id].span));
  }
  return root;
}

/// Names the services that a new host needs in order to be monitored.
Document describe_alerts(const model::Model& model, const Deployment::Alerts& alerts) {
  const auto evaluator = model::evaluator_of(model);
  const auto exporter = evaluator.alerts().exporter();
  auto root = Document::object(evaluator.alerts().span());
  root.on_one_line = true;
  root.put("evaluator", Document::string(alerts.evaluator, evaluator->span));
  root.put("exporter", Document::string(alerts.exporter, model[*exporter].span));
  return root;
}

/// Lists the secrets whose value must not come from the secrets file, which may still have an old one.
Document describe_secrets_with_source(const model::Model& model, const Deployment& deployment) {
  auto names = Document::array(model[model.cluster].span);
  names.on_one_line = true;
  for (const auto secret : model::all<model::SecretView>(model)) {
    const auto source = deployment.secrets.find(secret->name);
    if (source == deployment.secrets.end() || source->second.is_stored) continue;
    names.add(Document::string(secret->name, secret->span));
  }
  return names;
}

/// Lists the images whose recorded build may be older than their code, if there are any.
void add_accepted_builds(const model::Model& model, Document& root) {
  std::map<std::string, Span> images;
  for (const auto& suppression : model.plan_suppressions) {
    if (suppression.code == code_text(catalog::image_out_of_date.code)) {
      images.emplace(suppression.declaration, suppression.region);
    }
  }
  if (images.empty()) return;
  auto& names = root.put("may_be_outdated", Document::array(root.span));
  names.on_one_line = true;
  for (const auto& [name, span] : images) names.add(Document::string(name, span));
}

void add_setup(const model::Model& model, model::DeclId id, Document& resources) {
  const auto& group = model[id];
  Words hosts;
  for (const auto host : model.hosts_of(id)) hosts.push_back(model.hosts[host].name);
  const auto pool = model::as<model::SlavesView>(group);
  Resource resource("setup", group.name, group.span);
  if (const auto architecture = topology::architecture_field(group);
      architecture && architecture != topology::default_architecture) {
    resource.text("bundle_suffix", "@" + *architecture, architecture.span());
  }
  resource.text("group", group.name)
      .list("hosts", hosts, pool ? pool.hosts().span() : model::MachinesView(group).hosts().span())
      .list("files", backend::group_paths(group.name))
      .list("command", {fmt::format("machines/{}/prepare.sh", group.name)})
      .move_to(resources);
}

Document describe_cluster(const model::Model& model, const Deployment& deployment, const Tags& tags) {
  const auto span = model[model.cluster].span;
  auto root = Document::object(span);
  root.put("name", Document::string(deployment.name, span));
  root.put("identity", Document::string(deployment.identity, span));
  if (std::ranges::any_of(deployment.secrets, [](const auto& entry) { return entry.second.is_stored; })) {
    root.put("secrets_file", Document::string(model::secrets_file_name(model.environment), span));
    root.put("secrets_with_source", describe_secrets_with_source(model, deployment));
  }
  if (const auto is_checked = model::ClusterView(model[model.cluster]).check_ancestry();
      is_checked.exists()) {
    root.put("check_ancestry", Document::boolean(*is_checked, is_checked.span()));
  }
  std::set<std::string_view> services;
  for (const auto& service : deployment.services) services.insert(service.name);
  auto& unpinned = root.object_at("unpinned", span);
  unpinned.on_one_line = true;
  for (const auto& declaration : model.declarations) {
    if (const auto pins = missing_pins(deployment, declaration.name);
        !pins.empty() && !services.contains(declaration.name)) {
      unpinned.put(declaration.name, Document::string(pins, declaration.span));
    }
  }

  if (deployment.requires_missing_pin) root.put("requires_missing_pin", Document::boolean(true, span));
  add_accepted_builds(model, root);

  if (const auto tunnel = topology::encryption_of(model)) {
    root.put("encryption", describe_tunnel(model, tunnel));
  }
  if (deployment.has_isolation) {
    const auto mode = model::ClusterView(model[model.cluster]).isolation();
    root.put("isolation", Document::string(*mode, mode.span()));
  }
  if (deployment.alerts) root.put("alerts", describe_alerts(model, *deployment.alerts));

  auto& resources = root.put("resources", Document::array(span));
  for (const auto kind : {schema::BlockType::machines, schema::BlockType::slaves}) {
    for (const auto id : model.of_kind(kind)) add_setup(model, id, resources);
  }
  for (const auto id : model.of_kind(schema::BlockType::slaves)) {
    Resource("agent", model[id].name, model[id].span)
        .text("group", model[id].name)
        .list("command", {fmt::format("slaves/{}/provision.sh", model[id].name)})
        .list("tags", tags.at(model[id].name))
        .text("inventory_group", group_name(model[id].name))
        .text("claim", "agent:" + model[id].name)
        .text("unpinned", missing_pins(deployment, model[id].name))
        .move_to(resources);
  }
  for (const auto& delivery : deployment.agent_secrets) {
    Resource("secrets", delivery.pool, delivery.span)
        .text("group", delivery.hosts.empty() ? delivery.pool : "")
        .list("hosts", delivery.hosts)
        .list("secrets", delivery.secrets)
        .list("tags", tags.at(delivery.pool))
        .text("unpinned", missing_pins(deployment, delivery.pool))
        .move_to(resources);
  }
  for (const auto& launcher : deployment.launchers) {
    add_launcher(model, deployment, launcher, tags, resources);
  }
  add_idle_routes(model, deployment, resources);
  for (const auto id : model.retired_hosts) {
    const auto& host = model.hosts[id];
    Resource("retired", host.name, host.span)
        .list("hosts", {host.name})
        .list("files", backend::retirement_paths())
        .move_to(resources);
  }
  return root;
}

}  // namespace

void add_resources(const backend::Input& input, const Deployment& deployment, const Tags& tags,
                   artifact::Tree& tree) {
  const auto& model = input.model;
  tree.add(artifact::print_json(describe_cluster(model, deployment, tags))
               .finish("ansible/cluster.json", "cluster " + model[model.cluster].name, false));
  const FirstBoot first_boot(deployment);
  for (const auto& service : deployment.services) {
    auto document = describe_service(input, service, missing_pins(deployment, service.name), tags);
    if (service.is_proxy) add_proxy_urls(deployment, service, document);
    first_boot.add_conditions(model, service, document);
    const auto& owner = tree.artifacts.at("core/" + service.name + ".sh").owner;
    tree.add(
        artifact::print_json(document).finish("ansible/cluster.d/" + service.name + ".json", owner, false));
  }
}

}  // namespace herdc::ansible
