#include "compiler/model/ledger/local_backups.h"

#include <algorithm>
#include <filesystem>

#include "compiler/model/workloads.h"
#include "compiler/support/base/text.h"

namespace herdc::ledger {
namespace {

/// The `site` of the entries. local_backups.py in the playbook has it too.
constexpr std::string_view local_backups_site = "local backups";

/// Returns whether a path is directly in the location for which a workload has an `external_init_env`.
bool is_in_destination(const Ledger& ledger, const std::string& workload, const std::string& path) {
  const auto parent = std::filesystem::path(path).lexically_normal().parent_path().string();
  return parent.starts_with('/') &&
         std::ranges::any_of(entries_of(ledger, workload, Kind::fixed),
                             [&](const Entry& entry) { return entry.site.ends_with("=" + parent); });
}

/// Returns the locations of the local backups that a new `previous` or a changeable volume excuses.
model::DataLocations excused_backups(const Ledger& before, const Ledger& after,
                                     const std::set<std::string>& changeable_volumes) {
  const auto is_changeable = [&](const Entry& entry) { return changeable_volumes.contains(entry.name); };
  model::DataLocations excused;
  for (const auto& entry : before | std::views::filter(is_local_backups)) {
    if (is_changeable(entry) ||
        std::ranges::any_of(entries_of(before, entry.workload, Kind::data), is_changeable)) {
      excused.insert(entry.location());
    }
  }
  for (const auto& entry : after) {
    if (entry.kind == Kind::previous && entry.subject == "leave" && !has_previous(before, entry)) {
      excused.insert(entry.location());
    }
  }
  return excused;
}

}  // namespace

void mark_local_backups(const model::Model& model, Ledger& ledger) {
  const auto mounts = model::mounts_by_host(model);
  for (std::uint32_t i = 0; i < mounts.size(); ++i) {
    // Not every job that mounts the backups has an image that names their destination.
    std::set<model::DeclId> volumes;
    for (const auto& mount : mounts[i]) {
      if (model::VolumeView(model[mount.volume]).transient().is_true() &&
          is_in_destination(ledger, model[mount.service].name, mount.path)) {
        volumes.insert(mount.volume);
      }
    }
    for (const auto& mount : mounts[i]) {
      if (mount.read_only || !volumes.contains(mount.volume)) continue;
      ledger.insert({.workload = model[mount.service].name,
                     .kind = Kind::exempt,
                     .subject = printable(mount.container),
                     .host = model.hosts[model::HostId{i}].name,
                     .value = printable(mount.path),
                     .name = model[mount.volume].name,
                     .site = std::string(local_backups_site),
                     .span = mount.span});
    }
  }
}

bool is_local_backups(const Entry& entry) {
  return entry.kind == Kind::exempt && entry.site == local_backups_site;
}

const Entry* find_departed_mount(const Ledger& ledger, const model::DataLocation& location) {
  const Entry* departed = nullptr;
  for (const auto& entry : ledger) {
    if (!is_local_backups(entry) || entry.value != location.storage) continue;
    if (entry.host == location.host) return nullptr;
    if (departed == nullptr) departed = &entry;
  }
  return departed;
}

std::vector<Conflict> left_backups(const Ledger& before, const Ledger& after,
                                   const std::set<std::string>& changeable_volumes) {
  if (std::ranges::none_of(before, is_local_backups)) return {};
  const Renames renames(before, after);
  auto settled = excused_backups(before, after, changeable_volumes);
  std::vector<Conflict> found;
  for (const auto& old : before | std::views::filter(is_local_backups)) {
    if (!settled.insert(old.location()).second) continue;
    const auto& host = renames.hosts().contains(old.host) ? renames.hosts().at(old.host) : old.host;
    if (const auto* departed = find_departed_mount(after, {host, old.value})) {
      const Entry lost{departed->workload, Kind::data, old.subject, old.host, old.value, old.name};
      found.push_back({lost, lost, departed});
    }
  }
  return found;
}

}  // namespace herdc::ledger
