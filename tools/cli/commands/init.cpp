#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <ostream>

#include "compiler/model/topology/ports.h"
#include "compiler/model/validation/declared_names.h"
#include "compiler/support/base/text.h"
#include "compiler/support/platform/disk.h"
#include "compiler/support/platform/process.h"
#include "compiler/support/platform/repository.h"
#include "herdc/embedded_ci_templates.h"
#include "herdc/embedded_starter_app.h"
#include "herdc/embedded_starter_source.h"
#include "tools/cli/commands.h"
#include "tools/cli/project.h"
#include "tools/import/printer.h"
#include "tools/lock/update_lock.h"
#include "tools/project/new_project.h"
#include "tools/secrets/secret_store.h"

namespace herdc::cli {
namespace {

/// The names of the template's own declarations, which the cluster cannot have.
constexpr auto starter_names = std::to_array<std::string_view>(
    {"servers", "app", "db", "web", "edge", "migrate", "db-data", "db-password", "backups", "backup-key"});

/// Derives the cluster's name from the name of its directory.
importer::Name starter_cluster_name(const std::string& directory) {
  auto name = tools::directory_name(directory);
  if (!sema::validate_declared_name(name).empty()) name = sema::suggest_declared_name(name);
  const bool is_free =
      !sema::is_root(name) && !schema::find_kind(name) && std::ranges::count(starter_names, name) == 0;
  return is_free ? importer::Name::parse(name).value_or("demo") : "demo";
}

constexpr auto encryption_line =
    "  encryption = true # WireGuard between the hosts, which needs UDP port 51820\n";

bool needs_encryption(const Options& options, const std::vector<tools::NewHost>& hosts) {
  return !options.new_hosts.empty() &&
         std::ranges::any_of(hosts, topology::is_public_address, &tools::NewHost::address);
}

/// Each update of a server drains it in every proxy, so a proxy on each host would make a rolling update
/// quadratic in hosts.
constexpr std::size_t max_starter_proxies = 3;

/// Returns the value of the proxy's `on`, with its comment.
std::string starter_proxy_hosts(const std::vector<tools::NewHost>& hosts) {
  if (hosts.size() == 1) return "servers";
  const std::string comment = " # use at most three hosts: each update of a server involves every proxy";
  if (hosts.size() <= max_starter_proxies) return "servers" + comment;
  std::vector<std::string> names;
  for (std::size_t i = 0; i < max_starter_proxies; ++i) names.push_back(importer::to_source(hosts[i].name));
  return "[" + join(names, ", ") + "]" + comment;
}

std::string starter_source(const Options& options, const std::vector<tools::NewHost>& hosts) {
  const auto access = hosts.size() == 1 ? "publish = false" : R"(allow_from = "cluster")";
  std::string text(embedded::starter_source.front().bytes);
  importer::Draft machines;
  machines.add_machines(hosts, options.new_hosts.empty());
  text = replace_all(text, "@MACHINES@\n", importer::render(machines).text);
  text = replace_all(text, "@NAME@", importer::to_source(starter_cluster_name(options.directory)));
  text = replace_all(text, "@DB_HOST@", importer::to_source(hosts.front().name));
  text = replace_all(text, "@PROXY_HOSTS@", starter_proxy_hosts(hosts));
  text = replace_all(text, "@ACCESS@", access);
  text = replace_all(text, "@ENCRYPTION@\n", needs_encryption(options, hosts) ? encryption_line : "");
  return tools::format_source(text);
}

Result<std::vector<tools::NewHost>> starter_hosts(const Options& options, Environment& environment) {
  auto hosts = tools::parse_new_hosts(options.new_hosts, environment);
  if (!hosts) return hosts;
  // In a container, the name of a host would hide the service of the same name.
  for (auto& host : *hosts) {
    if (std::ranges::count(starter_names, host.name) > 0) {
      host = {host.name + "-server", host.address, host.user};
    }
  }
  return hosts;
}

/// Writes the configuration of pre-commit, which reads it at the top of the repository. An existing one
/// stays.
void write_hooks(const std::string& directory, Environment& environment) {
  const auto top = path_to_top(platform::find_location(directory));
  const platform::Destination file{directory, join_path(top, ".pre-commit-config.yaml")};
  const auto hooks =
      std::ranges::find(embedded::ci_templates, "pre-commit-config.yaml", &embedded::File::path);
  if (const auto created = platform::create_file(file, hooks->bytes)) {
    environment.out << fmt::format("wrote {}; run `pre-commit install` to check each commit\n",
                                   printable(file.display_path()));
  } else {
    environment.out << fmt::format("note: {}; add these hooks to it:\n\n{}",
                                   printable(created.failure().message), hooks->bytes);
  }
}

void show_first_steps(const Options& options, const std::vector<tools::NewHost>& hosts,
                      Environment& environment) {
  const bool is_local = options.new_hosts.empty();
  std::vector<std::string> names, missing;
  for (const auto& host : hosts) names.push_back(fmt::format("{} ({})", host.name, host.address));
  environment.out << fmt::format("\nThe project runs a web app, PostgreSQL and a proxy on {}{}.\n",
                                 is_local ? "this machine, " : "", enumerate(names));
  environment.out << "The backups stay on the database's host, so they do not survive its loss.\n";
  const auto need = [&](const std::string& program, const std::string& package) {
    if (!platform::is_installed(program, environment.variable("PATH").value_or(""))) {
      missing.push_back(package);
    }
  };
  // Since Debian 13, docker.io only recommends its client.
  const bool has_daemon = platform::is_installed("dockerd", environment.variable("PATH").value_or(""));
  need("docker", has_daemon ? "docker-cli docker-buildx" : "docker.io");
  need("skopeo", "skopeo");
  if (!is_local) need("ssh", "openssh-client");
  if (!missing.empty()) environment.out << fmt::format("next: apt-get install {}\n", join(missing, " "));
  if (options.directory != ".") environment.out << fmt::format("next: cd {}\n", printable(options.directory));
  environment.out << fmt::format("next: {}herdc deploy\n", is_local && ::geteuid() != 0 ? "sudo " : "");
}

}  // namespace

int run_init(const Options& options, Environment& environment) {
  if (!options.ci.empty() && options.new_hosts.empty()) {
    const auto files = environment.open(options.directory);
    if (files && (*files)->status(default_entry).kind != FileKind::missing) {
      return run_init_ci(options, environment);
    }
    return report_fatal("`--ci` needs an existing project, or `--hosts` with the servers of a new one",
                        environment);
  }
  const auto hosts = starter_hosts(options, environment);
  if (!hosts) return report_fatal(hosts.failure().message, environment);
  std::map<std::string, std::string> files{
      {default_entry, starter_source(options, *hosts)},
      {std::string(pipeline::lock_file), sema::write_lock(pin::with_project_id({}))}};
  for (const auto& file : embedded::starter_app) files.emplace(file.path, file.bytes);
  if (const auto checked = tools::check_new_files(files, options.directory); !checked) {
    return report_fatal(checked.failure().message, environment);
  }
  const remote::Secrets secrets{{"db-password", remote::random_secret()},
                                {"backup-key", remote::random_secret()}};
  const auto key_notice = remote::create_secret_store(options.directory, secrets, environment);
  if (!key_notice) return report_fatal(key_notice.failure().message, environment);
  if (const auto written = tools::write_new_files(files, options.directory, environment); !written) {
    return report_fatal(written.failure().message, environment);
  }
  write_hooks(options.directory, environment);
  environment.out << *key_notice;
  show_first_steps(options, *hosts, environment);
  if (options.ci.empty()) return exit_success;
  environment.out << "\n";
  return run_init_ci(options, environment);
}

}  // namespace herdc::cli
