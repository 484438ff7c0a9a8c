#include <fmt/format.h>

#include "compiler/backend/mesos/agent_pool.h"
#include "compiler/linker/runtime.h"
#include "compiler/support/base/text.h"

namespace herdc::mesos {
namespace {

using runtime::literal;
using runtime::literals;

void add_names(artifact::Lines& lines, const AgentPool& agents) {
  lines.add("");
  lines.add("cluster=" + literal(agents.cluster));
  lines.add("pool=" + literal(agents.pool));
  lines.add("program=" + literal(agents.program) + " # the name of the service and of its directory in /etc",
            agents.layout_span);
}

void add_masters(artifact::Lines& lines, const AgentPool& agents) {
  lines.add("").add("# Addresses of the masters. The route to them determines the agent's IP address.");
  lines.add("masters=(");
  for (const auto& master : agents.master_addresses) {
    lines.add("  " + literal(master.address), master.origins);
  }
  lines.add(")");
  lines.add("# The API of each master, which lists the registered agents.").add("master_endpoints=(");
  for (const auto& master : agents.master_addresses) {
    lines.add("  " + literal(fmt::format("{}:{}", master.address, master.port)), master.origins);
  }
  lines.add(")");
}

void add_flags(artifact::Lines& lines, const AgentPool& agents) {
  lines.add("").add(
      "# The flags of all hosts of the pool. `?NAME` is a boolean; the values of the others are in etc/.");
  lines.add("flags=(");
  for (const auto& setting : agents.settings) lines.add("  " + literal(setting.file), setting.span);
  lines.add(")");
  lines.add("").add("# Flags that can be changed only after the agent has been drained.");
  lines.add("draining=(").add("  " + join(drain_flag_names(), "\n  ")).add(")");
}

void add_deployed_attribute(artifact::Lines& lines, const AgentPool& agents) {
  const auto attribute = fmt::format("{}:{}", backend::deployed_attribute, backend::deployed_value);
  lines.add("").add(
      "# The attribute that a deployment adds, with reconfiguration_policy=additive, and whether apps with "
      "files need it.");
  lines.add("deployed_attribute=" + literal(agents.has_deployed_attribute ? attribute : ""));
  lines.add("apps_require_attribute=" + literal(agents.apps_require_attribute ? "yes" : ""));
}

void add_mesos_logins(artifact::Lines& lines, const model::AgentLogins& logins) {
  if (logins.password) {
    lines.add("").add("# The secret with which the agent logs in to the masters.");
    lines.add("password_secret=" + literal(logins.password.secret->name), logins.password.span);
  }
  if (logins.api_login) {
    lines.add("").add("# The secret with the user:password that the agent's HTTP API requires.");
    lines.add("api_login_secret=" + literal(logins.api_login.secret->name), logins.api_login.span);
  }
}

void add_package(artifact::Lines& lines, const AgentPool& agents) {
  lines.add("").add("# The Mesos package. If the name is empty, Mesos must already be installed.");
  const auto package = agents.package.value_or(Package{});
  const auto source = package.repository + " " + package.suite + " " + join(package.components, " ");
  lines.add("package_name=" + literal(package.name), package.span);
  lines.add("package_version=" + literal(package.version), package.span);
  lines.add("package_release=" + literal(package.release), package.span);
  lines.add("package_source=" + literal(package.key != nullptr ? source : ""), package.span);
  lines.add("package_url=" + literal(package.url), package.span);
  lines.add("package_sha256=" + literal(package.sha256), package.span);
  lines.add("package_key=" + literal(package.key_file), package.span);
}

void add_app_files(artifact::Lines& lines, const AgentPool& agents) {
  if (agents.app_files.empty()) return;
  lines.add("").add(
      "# The files in apps/APP: app, digest of all its files, path, mode, and hosts (empty for all).");
  lines.add("app_files=(");
  for (const auto& [app, config, hosts] : agents.app_files) {
    for (const auto& file : config.files) {
      const auto* mode = file.is_executable() ? "0555" : "0444";
      lines.add(fmt::format("  {} {} {} {} {}", literal(app), literal(config.digest), literal(file.target),
                            mode, literal(join(hosts, " "))),
                file.span);
    }
  }
  lines.add(")");
}

void add_row(artifact::Lines& lines, const AgentHost& host, std::size_t position) {
  std::vector<std::string> words;
  std::vector origins{host.span};
  for (const auto& setting : host.own) {
    words.insert(words.end(), {setting.file, setting.text});
    origins.push_back(setting.span);
  }
  lines.add(fmt::format("    {}) host_index={} address={} host_flags={} ;;", literal(host.name), position,
                        literal(host.address), literals(words)),
            origins);
}

void add_table(artifact::Lines& lines, const AgentPool& agents) {
  lines.add("").add(
      "# For each host: its position in the pool, its address (if set) and its own flags as name-value "
      "pairs.");
  lines.add(fmt::format("host_count={}", agents.hosts.size()), agents.hosts_span);
  std::vector<std::string> qualified;
  for (const auto& host : agents.hosts) {
    if (host.name.find('.') != std::string::npos) qualified.push_back(host.name);
  }
  if (!qualified.empty()) lines.add("qualified_hosts=" + literals(qualified), agents.hosts_span);
  lines.add("at_host() {").add("  case $1 in");
  for (std::size_t i = 0; i < agents.hosts.size(); ++i) add_row(lines, agents.hosts[i], i);
  lines.add("    *) return 1 ;;").add("  esac").add("}");
}

}  // namespace

artifact::Lines provision_script(const AgentPool& agents) {
  auto lines =
      runtime::script_head(fmt::format("Provisions a host of pool {} as a Mesos agent of cluster {}.",
                                       agents.pool, agents.cluster),
                           agents.span);
  runtime::add_import(lines, "mesos/provision", 2);
  add_names(lines, agents);
  add_masters(lines, agents);
  add_flags(lines, agents);
  add_deployed_attribute(lines, agents);
  add_mesos_logins(lines, agents.mesos_logins);
  add_package(lines, agents);
  backend::add_private_entries(lines, agents.private_entries);
  add_app_files(lines, agents);
  lines.append(agents.logins);
  add_table(lines, agents);
  lines.add("").add("provision_main \"$@\"");
  return lines;
}

}  // namespace herdc::mesos
