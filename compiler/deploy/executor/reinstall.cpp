#include "compiler/deploy/executor/reinstall.h"

#include <fmt/format.h>

#include "compiler/model/topology/servers.h"

namespace herdc::deploy {
namespace {

File one_per_line(const Names& names) {
  File file;
  for (const auto& name : names) file.bytes += name + "\n";
  return file;
}

}  // namespace

Command reinstall_command(const Hosts& hosts, const std::string& host, const std::string& operation) {
  const auto& cluster = hosts.scope.cluster;
  Names stateless;
  for (const auto& service : cluster.services)
    if (!service.keeps_data && !service.is_replicated) stateless.insert(service.name);
  Files files = {{"stateless", one_per_line(stateless)},
                 {"task-paths", one_per_line(hosts[host].is_agent ? cluster.task_paths : Names{})},
                 {"kept-files", one_per_line(cluster.secret_paths)}};
  for (auto& [path, file] :
       hosts.generated({topology::install_script, topology::install_settings(hosts[host].group)}))
    files["herd" + path.substr(path.rfind('/'))] = std::move(file);
  return {{operation}, std::move(files)};
}

Answer fetch_os(const Hosts& hosts, const std::string& host) {
  const auto& os = *hosts[host].os;
  std::string errors;
  for (const auto& server : hosts.scope.cluster.find_service(os.publisher)->hosts) {
    if (!hosts.scope.hosts.contains(server)) continue;
    auto answer = hosts.read(server, {{"read_os", os.publisher}});
    if (answer.ok() && !answer.log.starts_with(fmt::format("# {} {}\n", os.name, os.id)))
      answer = {1, {}, "it serves another build than herd.lock records"};
    if (answer.ok())
      answer = hosts.call(host, {{"fetch_os", fmt::format("http://{}:{}/{}", hosts[server].address, os.port,
                                                          topology::image_location(os.name))},
                                 {{"SHA256SUMS", {answer.log}}}});
    if (answer.ok()) return answer;
    errors += fmt::format("{}: {}\n", server, answer.reason());
  }
  return {1, {}, errors.empty() ? "no boot server is selected; check --limit" : errors};
}

}  // namespace herdc::deploy
