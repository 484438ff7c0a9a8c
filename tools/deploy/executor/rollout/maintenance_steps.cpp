// The steps that take a whole host out of service, and bring it back.

#include <fmt/format.h>

#include "compiler/formats/artifact/advice.h"
#include "compiler/model/topology/servers.h"
#include "tools/deploy/executor/rollout/steps.h"
#include "tools/deploy/executor/waits/operation_wait.h"

namespace herdc::deploy {
namespace {

/// The waits for a host, unless --wait is longer.
constexpr int reboot_seconds = 900, reinstall_seconds = 1800;

/// Waits until a host that is going down has booted `system`.
Answer await_boot(HostClient::System system, int seconds, const Attempt& attempt) {
  using Clock = std::chrono::steady_clock;
  const auto& rollout = attempt.rollout;
  const auto deadline =
      Clock::now() + std::chrono::seconds(std::max(seconds, rollout.hosts.settings.wait_seconds));
  const Wait wait(rollout.emit, attempt.step.host, boot_activity);
  while (true) {
    platform::pause(std::chrono::seconds(3));
    auto answer = attempt.host.confirm_boot(system);
    const bool is_booting = answer.is_lost() || answer.is_waiting();
    if (!is_booting || rollout.progress.must_stop() || Clock::now() >= deadline) return answer;
  }
}

/// Exports the images of a host's services, because the host may have their only copies. Fails if one cannot
/// be exported, unless a registry elsewhere can provide it.
Status export_images(const Hosts& hosts, const std::string& host, ImageArchives& archives) {
  std::vector<Deployment::Image> images;
  for (const auto* service : hosts.scope.services_on(host)) {
    std::ranges::copy_if(service->images, std::back_inserter(images),
                         [&](const auto& image) { return image.architecture == hosts[host].architecture; });
  }
  // A host that runs the image of stdlib/registry loses the registry too.
  if (hosts.scope.cluster.has_registry &&
      std::ranges::count(images, "registry", &Deployment::Image::name) == 0) {
    return success();
  }
  for (const auto& image : images) {
    if (!archives.unpack(image)) {
      return Failure{artifact::advice(
          "this machine cannot export the image {0}, which the new system needs; run the command "
          "where it was built, or pass `--rebuild {0}`",
          image.name)};
    }
  }
  return success();
}

/// Lets a host download its image from a boot server, if that has the build in herd.lock. The checksums
/// travel over SSH, so the network between the two is not trusted.
Answer download_os(const Deployment::OperatingSystem& os, const std::string& server, const Attempt& attempt) {
  const auto& hosts = attempt.rollout.hosts;
  const auto checksums = HostClient(hosts, server).read_os_checksums(os);
  if (!checksums.ok()) return checksums;
  if (!checksums.text.starts_with(fmt::format("# {} {}\n", os.name, os.id))) {
    return Answer::failure("it serves another build than herd.lock records");
  }
  const auto url =
      fmt::format("http://{}:{}/{}", hosts[server].address, os.port, topology::image_location(os.name));
  return attempt.host.fetch_os({.url = url, .checksums = checksums.text});
}

}  // namespace

// --- Draining ---

void run_batch(const MarkHost& mark, const Batch& batch, Rollout& rollout) {
  run_steps(batch, rollout);
  // This step ends the maintenance of a host. A route to a leader may still be waiting for an election, and
  // the next host must not be taken down before that has ended.
  if (mark.state == HostState::serving && !rollout.progress.must_stop()) rollout.routes.verify_all();
}

Outcome run(const MarkHost& mark, const Attempt& attempt) {
  return Outcome::of(attempt.host.mark(mark.state, attempt.step.is_implied));
}

// --- Rebooting and reinstalling ---

Outcome run(const Reboot& reboot, const Attempt& attempt) {
  if (auto answer = attempt.host.reboot(reboot); !answer.ok()) return Outcome::of(std::move(answer));
  return Outcome::of(await_boot(HostClient::System::same, reboot_seconds, attempt));
}

/// Tries each boot server in turn.
Outcome run(const FetchOs& fetch, const Attempt& attempt) {
  const auto& hosts = attempt.rollout.hosts;
  if (const auto exported = export_images(hosts, attempt.step.host, attempt.rollout.archives); !exported) {
    return Outcome::of(Answer::failure(exported.failure().message));
  }
  std::string errors;
  for (const auto& server : hosts.scope.service(fetch.os->publisher).hosts) {
    if (!hosts.scope.hosts.contains(server)) continue;
    const auto answer = download_os(*fetch.os, server, attempt);
    if (answer.ok()) return Outcome::of(answer);
    errors += fmt::format("{}: {}\n", server, answer.reason());
  }
  return Outcome::of(Answer::failure(errors.empty() ? "no boot server is selected; check --limit" : errors));
}

Outcome run(const Reinstall&, const Attempt& attempt) {
  if (auto answer = attempt.host.reinstall(); !answer.ok()) return Outcome::of(std::move(answer));
  return Outcome::of(await_boot(HostClient::System::reinstalled, reinstall_seconds, attempt));
}

Outcome run(const Redeploy&, const Attempt& attempt) {
  if (attempt.rollout.hooks.redeploy(attempt.step.host)) return Outcome::of(Answer::success());
  return Outcome::of(Answer::failure("fix the error above, and run `herdc deploy`"));
}

}  // namespace herdc::deploy
