// The operations of `HostClient` for alerts, drains, reboots and reinstallations.

#include "compiler/model/topology/servers.h"
#include "compiler/support/base/text.h"
#include "tools/deploy/executor/host_client.h"
#include "tools/deploy/executor/operations/arguments.h"

namespace herdc::deploy {
namespace {

remote::File one_per_line(const Names& names) {
  remote::File file;
  for (const auto& name : names) file.bytes += name + "\n";
  return file;
}

}  // namespace

// --- Alerts ---

Answer HostClient::notify(const Words& arguments) const {
  const auto& alerts = hosts_.scope.cluster.alerts.value();
  return call(Duration::hint, {concat({{"notify", "15", alerts.notifier}, alerts.command, arguments})});
}

Answer HostClient::test_alerts(std::chrono::seconds limit) const {
  const auto& alerts = hosts_.scope.cluster.alerts.value();
  return call(Duration::change,
              {concat({{"test_alerts", std::to_string(limit.count()), alerts.notifier}, alerts.command})});
}

// --- Maintenance ---

Answer HostClient::mark(HostState state, bool is_temporary) const {
  const auto* drained = is_temporary ? "temporary" : "drained";
  return call(Duration::change, {{"mark", state == HostState::drained ? drained : "serving"}});
}

Answer HostClient::reboot(const Reboot& reboot) const {
  return call(Duration::change, {concat({{"reboot"}, word_if(reboot.upgrades, "--upgrade")})});
}

Answer HostClient::confirm_boot(System system) const {
  return call(Duration::change,
              {{"rebooted", hosts_.lock_owner, system == System::reinstalled ? "--reinstalled" : ""}});
}

remote::Files HostClient::installer_files() const {
  const auto& cluster = hosts_.scope.cluster;
  Names stateless;
  for (const auto& service : cluster.services) {
    if (!service.keeps_data && !service.is_replicated) stateless.insert(service.name);
  }
  remote::Files files = {{"stateless", one_per_line(stateless)},
                         {"task-paths", one_per_line(host_.is_agent ? cluster.task_paths : Names{})},
                         {"kept-files", one_per_line(cluster.secret_paths)}};
  for (auto& [path, file] :
       hosts_.generated({topology::install_script, topology::install_settings(host_.group)})) {
    files["herd" + path.substr(path.rfind('/'))] = std::move(file);
  }
  return files;
}

ReportAnswer HostClient::check_reinstallation() const {
  return call(Duration::change, {{"check_reinstall"}, installer_files()});
}

Answer HostClient::reinstall() const {
  return call(Duration::change, {{"reinstall"}, installer_files()});
}

TextAnswer HostClient::read_os_checksums(const Deployment::OperatingSystem& os) const {
  return read({{"read_os", os.publisher}});
}

Answer HostClient::fetch_os(const Download& download) const {
  return call(Duration::change, {{"fetch_os", download.url}, {{"SHA256SUMS", {download.checksums}}}});
}

}  // namespace herdc::deploy
