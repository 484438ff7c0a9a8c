// Converts Compose projects: declares their services, and orders the steps that convert each one.

#include <algorithm>
#include <filesystem>

#include "tools/import/compose_converter.h"
#include "tools/import/traefik.h"

namespace herdc::importer {
namespace {

bool runs_to_completion(const Input& project, const std::string& name) {
  return std::ranges::any_of(project["services"].items(), [&](const Input& service) {
    return service["depends_on"][name]["condition"].text() == "service_completed_successfully";
  });
}

/// Declares the services of a project first, so that they keep their names and can refer to each other.
std::map<std::string, Block*> declare_services(ComposeContext& context, const Input& project,
                                               const std::multiset<std::string>& all_names) {
  std::map<std::string, Block*> blocks;
  for (const auto& service : project["services"].items()) {
    if (context.settings.converts_routes && is_traefik(service)) {
      service.accept();
      context.draft.lose(service.path(), "a proxy replaces Traefik; add its `tls` settings");
      continue;
    }
    if (service["scale"].text(service["deploy"]["replicas"].text()) == "0") {
      service.accept();
      context.draft.approximate(service.path(), "it has no container, so it is left out");
      continue;
    }
    const auto prefix = all_names.count(service.key()) > 1 ? project["name"].text() + "-" : "";
    // A container has the name of its block.
    const auto container = service["container_name"].text();
    const bool is_job = runs_to_completion(project, service.key());  // which adopts no container
    const bool keeps_name =
        !is_job && context.draft.is_available(container) && !all_names.contains(container);
    blocks[service.key()] =
        &context.draft.add(is_job ? "job" : "service", keeps_name ? container : prefix + service.key());
  }
  return blocks;
}

}  // namespace

void ServiceConverter::run() {
  add_image();
  block_.set("on", is_job() ? project_.hosts.member("hosts").item(0) : project_.hosts);
  if (!is_job()) block_.set("adopts", project_.model["name"].text() + "/" + service_.key());
  add_restart_policy();
  add_process();
  add_limits();
  add_ulimits();
  add_networks();
  add_container_name();
  add_dependencies();
  add_ports();
  for (const auto& mount : service_["volumes"].items()) add_mount(mount);
  for (const auto& entry : service_["tmpfs"].items()) add_tmpfs_entry(entry);
  for (const auto& use : service_["secrets"].items()) add_secret_file(use);
  for (const auto& use : service_["configs"].items()) add_config_file(use);
  add_environment();
  add_labels();
  add_health_check();
  add_host_options();
  add_logging();
  add_flags();
}

void ServiceConverter::copy(const Name& field, const Input& value, Expression converted) {
  if (value) block_.set(field, std::move(converted), value.path());
}

std::string relative_path(const ComposeSettings& settings, const std::string& path) {
  return std::filesystem::path(path).lexically_proximate(settings.directory).string();
}

void add_compose_projects(Draft& draft, const std::vector<ComposeProject>& projects,
                          const ComposeSettings& settings) {
  ComposeContext context{.draft = draft, .settings = settings, .has_several_projects = projects.size() > 1};
  std::multiset<std::string> names;
  for (const auto& project : projects) {
    for (const auto& service : project.model["services"].items()) names.insert(service.key());
    for (const auto& network : project.model["networks"].items()) {
      if (network["external"].is_true()) context.external_networks.insert(network["name"].text());
    }
  }
  std::vector<std::map<std::string, Block*>> blocks;
  for (const auto& project : projects) blocks.push_back(declare_services(context, project.model, names));
  if (settings.converts_routes && !projects.empty()) {
    context.proxy = &draft.add("proxy", "edge");
    context.proxy->set("on", projects.front().hosts);
  }
  // Secrets and builds come first, because any service may use those of another.
  std::vector<ProjectSecrets> secrets;
  for (const auto& project : projects) {
    secrets.emplace_back(draft, project);
    for (const auto& file : project.origins.omitted_files) {
      draft.lose(file,
                 "`docker compose up` also reads this file; if it applies, import again and name it too");
    }
    draft.private_paths.insert(project.origins.private_files.begin(), project.origins.private_files.end());
    for (const auto& service : project.model["services"].items()) declare_build(context, project, service);
  }
  for (std::size_t i = 0; i < projects.size(); ++i) {
    const auto& model = projects[i].model;
    for (const auto& service : model["services"].items()) {
      if (!blocks[i].contains(service.key())) continue;
      ServiceConverter(context, projects[i], secrets[i], blocks[i], service).run();
    }
    model["name"].accept();
    for (const auto* kind : {"networks", "volumes", "secrets", "configs"}) {
      for (const auto& item : model[kind].items()) item["name"].accept();
    }
    draft.lose_unread(model);
  }
  drop_ambiguous_aliases(context);
  lose_former_names(context);
  draft.drop_exposed_secrets();
}

}  // namespace herdc::importer
