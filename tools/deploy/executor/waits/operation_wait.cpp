#include "tools/deploy/executor/waits/operation_wait.h"

#include <fmt/format.h>

#include "compiler/support/base/text.h"
#include "tools/deploy/executor/display/renderer.h"

namespace herdc::deploy {
namespace {

constexpr std::string_view activity_marker = "herd:activity ", bytes_marker = "herd:bytes ";

/// The files of a command are mentioned if they have at least this size.
constexpr std::uint64_t large_files_bytes = 1'000'000;

/// The activity of each operation. `{1}` is its first argument. An empty one is shown by the caller.
const std::map<std::string_view, std::string_view> operation_activities = {
    {"identify", "connecting, and checking the owner of the host"},
    {"take_over", "recording the new owner"},
    {"lock", "taking the deployment lock, after any step that is still running"},
    {"renew_lock", "renewing the deployment lock"},
    {"unlock", "storing what was deployed, and releasing the lock"},

    {"record", "reading what was last deployed"},
    {"revision", "reading the deployed commits"},
    {"store_revision", "storing the deployed commits"},
    {"read_log", "reading the history"},
    {"log_command", "writing to the history"},
    {"builds", "reading the signed builds"},

    {"probe", "examining the host and its services"},
    {"measure", "measuring the resource use"},
    {"find_secrets", "looking for copies of secrets"},
    {"digest_secrets", "comparing the copies of secrets"},
    {"find_filled", "looking for data in the volumes"},
    {"connect", "testing the connections to the other hosts"},
    {"deliver", "installing the generated files"},

    {"tunnel", "reading the key of the tunnel"},
    {"set_peers", "setting the peers of the tunnel"},
    {"await_handshakes", "waiting for the handshakes of the tunnel"},
    {"route_peers", "adding the routes of the tunnel"},
    {"drop_cleartext", "blocking cleartext"},
    {"accept_cleartext", "accepting cleartext"},
    {"unroute_peers", "removing the routes of the tunnel"},
    {"delete_tunnel", "removing the tunnel"},

    {"pull", "looking for the images"},
    {"count_layers", "looking for layers that the host already has"},
    {"load", ""},
    {"begin_build", "preparing the build"},
    {"end_build", "writing the built images to the disk"},
    {"find_images", "looking for images"},
    {"collect_images", "removing old images"},

    {"update", "updating {2}"},
    {"revert", "rolling back {2}"},
    {"member", "checking whether its member of {2} is healthy"},
    {"stop", "stopping {3}"},
    {"withdraw", "stopping {1}"},
    {"remove", "removing {3}"},
    {"end_adoptions", "ending the adoptions"},
    {"prune_adopted", "removing the adopted containers"},

    {"offer_volume", "measuring the volume {1}"},
    {"expect_volume", "checking the free space for {1}"},
    {"freeze_volumes", "stopping {1}"},
    {"require_restored", "checking the restored volume {1}"},
    {"seal_volumes", "writing the volumes to the disk"},
    {"forget_runs", "making job {1} pending"},
    {"leave_volumes", "marking the volumes as old"},
    {"thaw_volumes", "starting the stopped services again"},
    {"open_volumes", "releasing the new volumes"},
    {"follow_move", "pointing the clients at the new host"},
    {"forget_lost_host", "forgetting the lost host {1}"},
    {"delete_copy", "deleting the old copy {1}"},

    {"routes", "waiting for the health checks of the routes of {1}"},
    {"certificates", "waiting for the certificates of {1}"},
    {"drain", "waiting for the requests in progress"},
    {"resume", "waiting for the health checks of the proxies"},
    {"restore_routes", "restoring the routes"},
    {"hand_over", "waiting until the proxies no longer use the previous tasks"},
    {"hold", "holding the moving routes of {1}"},
    {"end_holds", "releasing the held routes of {1}"},
    {"await_reload", "waiting for the connections from before the reload of {1}"},
    {"exclude", "waiting for the requests in progress and the health checks of {2}"},

    {"launch", "waiting for the scheduler {2}"},
    {"run_job", "waiting until job {1} has finished"},
    {"notify", "contacting {2}"},
    {"test_alerts", "waiting for the message of the test alert"},

    {"mark", "recording the state of the host"},
    {"reboot", "preparing the reboot"},
    {"rebooted", boot_activity},
    {"check_reinstall", "looking for data that a reinstallation would erase"},
    {"read_os", "reading the checksums of the system image"},
    {"fetch_os", "downloading and verifying the system image"},
    {"reinstall", "starting the installer"},
};

/// The activity of a service's script with each option. `{}` is the service.
constexpr std::pair<std::string_view, std::string_view> option_activities[] = {
    {"--surge", "starting the new container of {}"},
    {"--end-surge", "stopping the temporary container of {}"},
    {"--status", "checking {}"},
    {"--test", "testing {} with its new data"},
    {"--stop", "stopping {}"},
    {"--receive=", "creating the new volume of {}"},
};

std::string describe_service_script(std::string_view service, const Words& words) {
  for (const auto& entry : option_activities) {
    if (std::ranges::any_of(words, [&](const auto& word) { return word.starts_with(entry.first); })) {
      return fmt::format(fmt::runtime(entry.second), service);
    }
  }
  return fmt::format("updating {}", service);
}

/// Returns the activity of a generated script, whose options are among `words`.
std::string describe_script(std::string_view path, const Words& words) {
  constexpr std::string_view services = "core/", extension = ".sh";
  if (path == backend::retirement_script) return "retiring the host";
  if (path.starts_with(services)) {
    const auto name = path.substr(services.size(), path.size() - services.size() - extension.size());
    return describe_service_script(name, words);
  }
  if (path.ends_with("/prepare.sh")) return "setting up the host";
  if (path.ends_with("/provision.sh")) return "configuring the agent, and waiting for it";
  if (path.ends_with("/launch.sh")) return "waiting for the scheduler";
  return fmt::format("running {}", path);
}

std::string describe_operation(const Words& words) {
  const auto word = [&](std::size_t i) { return i < words.size() ? words[i] : std::string(); };
  const auto& operation = words.front();
  if (operation == "run") return describe_script(word(2), words);
  if (operation == "run_script") return describe_script(word(1), words);
  if (operation == "run_deployed") return describe_service_script(word(2), words);
  const auto found = operation_activities.find(operation);
  if (found == operation_activities.end()) return describe_script(operation, words);
  return fmt::format(fmt::runtime(found->second), operation, word(1), word(2), word(3));
}

std::string describe_host_command(const Hosts& hosts, const remote::Command& command) {
  auto activity = describe_operation(command.words);
  const bool takes_lock = std::ranges::count(command.words, hosts.lock_owner) > 0;
  if (takes_lock && command.words.front() == "probe") activity = "taking the lock, and " + activity;

  std::uint64_t bytes = 0;
  for (const auto& [path, file] : command.files) {
    if (!path.starts_with("tree/runtime/")) bytes += file.bytes.size();  // the session has those
  }
  if (bytes >= large_files_bytes) activity += fmt::format(", with {} of files", format_size(bytes));
  return activity;
}

bool is_progress_line(std::string_view line) {
  return line.starts_with(activity_marker) || line.starts_with(bytes_marker);
}

}  // namespace

OperationWait::OperationWait(const Hosts& hosts, const std::string& host, const remote::Command& command)
    : hosts_(hosts),
      activity_(describe_host_command(hosts, command)),
      wait_(hosts.settings.on_wait, host, activity_) {}

bool OperationWait::read_progress(std::string_view line) {
  if (line.starts_with(activity_marker)) {
    const std::string text(line.substr(activity_marker.size()));
    wait_.set_activity(text.empty() ? activity_ : hosts_.redact(text));
  } else if (line.starts_with(bytes_marker)) {
    wait_.set_bytes(std::max<std::int64_t>(0, parse_integer(line.substr(bytes_marker.size())).value_or(0)));
  }
  return is_progress_line(line);
}

std::string without_progress(std::string_view log) {
  auto lines = split(log, "\n");
  std::erase_if(lines, is_progress_line);
  return join(lines, "\n");
}

}  // namespace herdc::deploy
