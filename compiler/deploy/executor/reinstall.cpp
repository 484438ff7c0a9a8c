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
  for (const auto& service : cluster.services) {
    if (!service.keeps_data && !service.is_replicated) stateless.insert(service.name);
  }
  Files files = {{"stateless", one_per_line(stateless)},
                 {"task-paths", one_per_line(hosts[host].is_agent ? cluster.task_paths : Names{})},
                 {"kept-files", one_per_line(cluster.secret_paths)}};
  for (auto& [path, file] :
       hosts.generated({topology::install_script, topology::install_settings(hosts[host].group)})) {
    files["herd" + path.substr(path.rfind('/'))] = std::move(file);
  }
  return {{operation}, std::move(files)};
}

Status export_images(const Hosts& hosts, const std::string& host, ImageArchives& archives) {
  std::vector<Deployment::Image> images;
  for (const auto* service : hosts.scope.services_on(host)) {
    std::ranges::copy_if(service->images, std::back_inserter(images),
                         [&](const auto& image) { return image.architecture == hosts[host].architecture; });
  }
  if (hosts.scope.cluster.has_registry &&
      std::ranges::count(images, "registry", &Deployment::Image::name) == 0) {
    return success();
  }
  for (const auto& image : images) {
    if (!archives.unpack(image)) {
      return Failure{
          fmt::format("this machine cannot export the image {0}, which the new system needs; run the command "
                      "where it was built, or pass `--rebuild {0}`",
                      image.name)};
    }
  }
  return success();
}

Answer fetch_os(const Hosts& hosts, const std::string& host) {
  const auto& os = *hosts[host].os;
  std::string errors;
  for (const auto& server : hosts.scope.cluster.find_service(os.publisher)->hosts) {
    if (!hosts.scope.hosts.contains(server)) continue;
    auto answer = hosts.read(server, {{"read_os", os.publisher}});
    if (answer.ok() && !answer.log.starts_with(fmt::format("# {} {}\n", os.name, os.id))) {
      answer = {1, {}, "it serves another build than herd.lock records"};
    }
    if (answer.ok()) {
      answer = hosts.call(host, {{"fetch_os", fmt::format("http://{}:{}/{}", hosts[server].address, os.port,
                                                          topology::image_location(os.name))},
                                 {{"SHA256SUMS", {answer.log}}}});
    }
    if (answer.ok()) return answer;
    errors += fmt::format("{}: {}\n", server, answer.reason());
  }
  return {1, {}, errors.empty() ? "no boot server is selected; check --limit" : errors};
}

}  // namespace herdc::deploy
