#include "tools/deploy/planner/draft.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <ranges>

#include "compiler/formats/artifact/advice.h"
#include "compiler/support/base/text.h"
#include "tools/deploy/planner/data/data_moves.h"

namespace herdc::deploy {
namespace {

bool has_mount(const HostReport& report, const Names& volumes) {
  return std::ranges::any_of(report.all<MountReport>(),
                             [&](const auto* mount) { return volumes.contains(mount->resource); });
}

/// Returns a line for each of `volumes` on `host` with the `previous` block that would allow the deployment.
std::string describe_blocks(const Draft& draft, const std::string& host, const Names& volumes,
                            Draft::Remedy remedy) {
  using enum model::Relocation::Action;
  const auto action = remedy == Draft::Remedy::none      ? leave
                      : remedy == Draft::Remedy::restore ? restore
                                                         : move;
  std::map<std::string, std::string>
      storage;  // by volume; without a report, the present path is the best guess
  for (const auto& service : draft.scope.cluster.services) {
    if (service.hosts.empty()) continue;
    for (const auto& mount : mounts_on(service, service.runs_on(host) ? host : service.hosts.front())) {
      const auto* reported = draft.find<MountReport>(host, mount.volume);
      if (volumes.contains(mount.volume)) {
        storage[mount.volume] = reported == nullptr ? mount.storage : reported->storage;
      }
    }
  }
  std::string lines;
  for (const auto& [volume, place] : storage) {
    const model::Relocation relocation{volume, action, {model::DataLocation{host, place}}};
    const auto& declared = draft.scope.cluster.intent.relocations;
    const bool has_block = std::ranges::count(declared, volume, &model::Relocation::volume) > 0;
    lines += fmt::format("\nTo declare the change in the source instead, add `{}` to volume {}{}.",
                         relocation.text(), volume, has_block ? ", and delete its present `previous`" : "");
  }
  return lines;
}

}  // namespace

bool Draft::may_remove_from(const std::string& host) const {
  return scope.prune || scope.cluster.is_retired(host);
}

bool Draft::is_healthy(const std::string& host, const std::string& service) const {
  const auto* line = find<ServiceReport>(host, service);
  return line != nullptr && line->running && line->is_healthy();
}

bool Draft::is_filled(const model::DataLocation& location) const {
  return reports.contains(location.host) &&
         reports.at(location.host).filled_storage.contains(location.storage);
}

Names Draft::drained_hosts() const {
  Names drained, remembered;
  for (const auto& [host, report] : reports) {
    for (const auto* routes : report.all<RoutesReport>()) {
      remembered.insert(routes->drained.begin(), routes->drained.end());
    }
  }
  for (const auto& host : scope.cluster.hosts) {
    if (const auto* files = find<FilesReport>(host.name);
        !host.is_retired && (files == nullptr ? remembered.contains(host.name) : files->is_drained)) {
      drained.insert(host.name);
    }
  }
  return drained;
}

void Draft::refuse(Remark reason) {
  if (std::ranges::count(plan.refusals, reason) == 0) plan.refusals.push_back(std::move(reason));
}

void Draft::guard_data(const std::string& host, Names volumes, const std::string& problem, Remedy remedy) {
  std::erase_if(volumes, [&](const auto& volume) { return moved[host].contains(volume); });
  if (std::ranges::includes(scope.overrides.changeable_volumes, volumes)) return;
  const auto names = fmt::format("{}", fmt::join(volumes, ","));
  if (remedy == Remedy::move && scope.absent.contains(host)) remedy = Remedy::restore;
  std::string advice;
  if (remedy == Remedy::move && !scope.hosts.contains(host)) {
    advice = artifact::advice(
        "To take the data along, pass `--move {1}`.\n"
        "That needs {0}. If {0} is lost, `--restore {1}` uses the latest backup.\n",
        host, names);
  } else if (remedy == Remedy::move && reports.contains(host) && !has_mount(reports.at(host), volumes)) {
    advice = artifact::advice(
        "A move needs a container that mounts the data, so first deploy the service to {} again, and then "
        "pass `--move {}`.\n",
        host, names);
  } else if (remedy == Remedy::move) {
    advice = artifact::advice("To take the data along, pass `--move {}`.\n", names);
  } else if (remedy == Remedy::restore) {
    advice = artifact::advice("To use the latest backup, pass `--restore {}`.\n", names);
  }
  refuse(
      artifact::advice("{}\n{}{} the change, or put the data in place and pass `--allow-data-change {}`.{}",
                       problem, advice, advice.empty() ? "Undo" : "Otherwise undo", names,
                       host.empty() ? "" : describe_blocks(*this, host, volumes, remedy)));
}

}  // namespace herdc::deploy
