#include "compiler/backend/pxe/installation.h"

#include <fmt/format.h>
#include <herdc/embedded_pxe_scripts.h>

#include "compiler/backend/pxe/install_settings.h"
#include "compiler/model/topology/servers.h"

namespace herdc::pxe {
namespace {

constexpr std::string_view install_directory = "pxe/install/";
constexpr auto install_scripts = std::to_array<std::string_view>({"first_boot.sh", "install.sh"});

std::string_view answer_file_name(const Role& role) {
  return role.distribution == "debian-12" ? "preseed.cfg" : "autoinstall.yaml";
}

std::string role_file(const model::Model& model, const Role& role, std::string_view name) {
  return fmt::format("{}{}/{}", install_directory, model[role.group].name, name);
}

}  // namespace

Span mac_span(const model::Declaration& group, model::HostId host) {
  const auto pool = model::as<model::SlavesView>(group);
  return (pool ? pool.mac() : model::MachinesView(group).mac()).at(host).span();
}

std::vector<Role> roles(const model::Model& model) {
  std::vector<Role> result;
  for (const auto kind : {schema::BlockType::machines, schema::BlockType::slaves})
    for (const auto id : model.of_kind(kind)) {
      if (!model[id].valid) continue;
      Role role{id, InstallSettings(model[id]).distribution, {}, {}};
      for (const auto host : model.hosts_of(id))
        if (!model.hosts[host].mac.empty()) role.hosts.push_back(host);
      if (!role.distribution || role.hosts.empty()) continue;
      role.mac = mac_span(model[id], role.hosts.front());
      result.push_back(std::move(role));
    }
  return result;
}

KernelArguments kernel_arguments(const model::Model& model, const Role& role, model::HostId host,
                                 std::string_view server_url) {
  const auto& group = model[role.group];
  return {fmt::format("{0}={1}/install/{2}/{3} herd_url={1}/install herd_role={2} herd_host={4}",
                      role.distribution == "debian-12" ? "auto=true priority=critical url"
                                                       : "autoinstall cloud-config-url",
                      server_url, group.name, answer_file_name(role), model.hosts[host].name),
          {role.distribution.span(), group.span, model.hosts[host].span}};
}

InstallationFiles installation_files(const model::Model& model) {
  InstallationFiles files;
  for (const auto& role : roles(model)) {
    files.paths.push_back(role_file(model, role, answer_file_name(role)));
    files.paths.push_back(role_file(model, role, "settings.sh"));
    files.origins.insert(files.origins.end(), {role.distribution.span(), model[role.group].span, role.mac});
  }
  if (!files.paths.empty())
    for (const auto name : install_scripts)
      files.paths.push_back(fmt::format("{}{}", install_directory, name));
  return files;
}

void emit_installations(const model::Model& model, const std::string& owner, artifact::Tree& tree,
                        DiagnosticSink& sink) {
  check_installations(model, sink);
  const auto all = roles(model);
  if (sink.has_errors() || all.empty()) return;
  for (const auto& role : all) {
    const auto& group = model[role.group];
    const auto add = [&](std::string_view name, const artifact::Lines& lines) {
      tree.add(artifact::Lines(group.span)
                   .append(lines, std::array{group.span, role.distribution.span(), role.mac})
                   .finish(role_file(model, role, name), owner, false));
    };
    add(answer_file_name(role),
        role.distribution == "debian-12" ? preseed_file(group) : autoinstall_file(group));
    add("settings.sh", settings_script(model, role));
  }
  const auto span = topology::server_block<model::PxeView>(model)->span;
  for (const auto& file : embedded::pxe_scripts)
    if (std::ranges::count(install_scripts, file.path) > 0)
      tree.add(artifact::Lines(span)
                   .add(image::banner)
                   .add(file.bytes.substr(0, file.bytes.size() - 1))
                   .finish(fmt::format("{}{}", install_directory, file.path), owner, false));
}

}  // namespace herdc::pxe
