#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "compiler/backend/ansible/documents.h"
#include "compiler/model/ssh.h"
#include "compiler/model/topology/engines/launchers.h"
#include "compiler/model/views.h"
#include "compiler/support/base/hash.h"
#include "compiler/support/base/text.h"

namespace herdc::ansible {
namespace {

using artifact::Document;

/// The parent of all other groups. The playbook leaves the hosts of other inventories alone.
constexpr const char* cluster_group = "herd_hosts";
/// The group of the schedulers whose launchers run on the deploying machine.
constexpr const char* schedulers_group = "herd_schedulers";
/// The group of the retired hosts, which are in no other one.
constexpr const char* retired_group = "herd_retired";
/// The group that all hosts join if a run has anything to change.
constexpr const char* changing_group = "herd_changing";

/// Adds a host with a variable that it cannot inherit from a group, by which the role knows its own hosts.
Document& add_inventory_host(const backend::Input& input, Document& hosts, const std::string& name,
                             Span span) {
  auto& host = hosts.object_at(name, span);
  host.put("herd_deployment", Document::string(input.tree, span));
  return host;
}

/// Adds the settings that the hosts of a group share. `target` is that of one of them.
void add_route(const backend::Input& input, const model::Declaration& group, const model::SshTarget& target,
               model::SshView source, Document& variables) {
  if (!target.user.empty()) {
    variables.put("ansible_user", Document::string(target.user, source.user().span()));
  }
  if (!target.jump_host.empty()) {
    variables.put("ansible_ssh_common_args",
                  Document::string("-o ProxyJump=" + target.jump_host, source.jump_host().span()));
  }
  // Ansible names a shared connection after the address, which may lead to another machine behind another
  // jump host. The digest keeps the path within the length limit of a socket.
  const auto route = fmt::format("{} {} {}", input.tree, group.name, target.jump_host);
  variables.put("ansible_control_path_dir",
                Document::string("~/.ansible/cp/" + sha256(route).substr(0, 12), group.span));
}

/// Adds a machine to its group among `groups`.
void add_machine(const backend::Input& input, model::HostId id, Document& groups) {
  const auto& host = input.model.hosts[id];
  const auto& declaration = input.model[host.machines];
  const auto pool = model::as<model::SlavesView>(declaration);
  const auto ssh = pool ? pool.ssh() : model::MachinesView(declaration).ssh();
  const auto target = model::ssh_target(input.model, id);

  auto& group =
      groups.object_at(host.is_retired ? retired_group : group_name(declaration.name), declaration.span);
  auto& own = add_inventory_host(input, group.object_at("hosts", declaration.span), host.name, host.span);
  if (host.is_retired) {
    add_route(input, declaration, target, ssh, own);
  } else if (group.find("vars") == nullptr) {
    add_route(input, declaration, target, ssh, group.object_at("vars", declaration.span));
  }

  if (target.is_local) {
    const auto connection = model::as<model::MachinesView>(declaration).connection();
    own.put("ansible_connection", Document::string("local", connection.span()));
    return;
  }
  if (target.host != host.name) {
    own.put("ansible_host", Document::string(target.host, ssh.host() ? ssh.host().span() : host.span));
  }
  if (target.port) own.put("ansible_port", Document::integer(*target.port, ssh.port().span()));
}

}  // namespace

// Ansible merges the groups of all inventories by name, so without the prefix, the user's hosts could join
// ours. Names contain no underscores, so they stay different.
std::string group_name(const std::string& declared) {
  const auto name = "herd_" + replace_all(declared, "-", "_");
  constexpr std::array reserved = {cluster_group, schedulers_group, retired_group, changing_group,
                                   stopped_group};
  return std::ranges::count(reserved, name) > 0 ? name + "_" : name;
}

Document inventory(const backend::Input& input, const std::vector<Play>& plays) {
  const auto& model = input.model;
  const auto span = model[model.cluster].span;
  auto root = Document::object(span);
  auto& groups = root.object_at(cluster_group, span).object_at("children", span);
  for (const auto kind : {schema::BlockType::machines, schema::BlockType::slaves}) {
    for (const auto id : model.of_kind(kind)) {
      groups.object_at(group_name(model[id].name), model[id].span);
      for (const auto host : model.hosts_of(id)) add_machine(input, host, groups);
    }
  }
  for (const auto host : model.retired_hosts) add_machine(input, host, groups);

  // These hosts are never connected to. A local connection would let other playbooks change this machine.
  auto& schedulers = groups.object_at(schedulers_group, span);
  for (const auto& launcher : topology::launchers_of(model)) {
    if (!launcher.is_local) continue;
    const auto own = model[launcher.scheduler].span;
    add_inventory_host(input, schedulers.object_at("hosts", own), launcher.hosts.front(), own);
  }

  // Ansible warns about a play whose group it does not know.
  for (const auto& play : plays) groups.object_at(play.group, play.span);
  root.object_at(changing_group, span);
  root.object_at(stopped_group, span);
  return root;
}

}  // namespace herdc::ansible
