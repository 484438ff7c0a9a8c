#include <fmt/format.h>

#include <map>
#include <set>

#include "compiler/checks/reading.h"
#include "compiler/checks/rules.h"

namespace herdc::checks {
namespace {

using model::DeclId;
using model::Model;
namespace field = schema::field;

struct Disk {
  std::string mount_point;
  Span span;
};

/// The disks of each machine that some volume waits for.
std::vector<std::vector<Disk>> disks_by_host(const Model& model,
                                             const std::vector<std::vector<Mounted>>& mounted) {
  std::vector<std::vector<Disk>> disks(mounted.size());
  for (std::uint32_t host = 0; host < mounted.size(); ++host)
    for (const auto& mount : mounted[host])
      if (const auto* value = model[mount.volume].find(field::volume::requires_mount)) {
        const auto& own = model::for_host(*value, model::HostId{host});
        disks[host].push_back({*own.get<std::string>(), own.span});
      }
  return disks;
}

}  // namespace

/// Where one volume waits for its disk and another on the same disk does not, the second was forgotten.
void unguarded_disks(const Model& model, DiagnosticSink& sink) {
  const auto mounted = model::mounted_by_host(model);
  const auto disks = disks_by_host(model, mounted);
  std::set<DeclId> reported;
  for (std::size_t host = 0; host < mounted.size(); ++host)
    for (const auto& mount : mounted[host])
      for (const auto& disk : disks[host]) {
        const auto& volume = model[mount.volume];
        if (volume.find(field::volume::requires_mount) != nullptr || !is_within(mount.path, disk.mount_point))
          continue;
        if (!reported.insert(mount.volume).second) continue;
        sink.report(catalog::unguarded_disk, model::place(volume, field::volume::host_path), volume.path,
                    disk.mount_point)
            .with_note(disk.span, "another volume waits until it is mounted")
            .with_hint(fmt::format("write `requires_mount = \"{}\"` here, too", disk.mount_point))
            .with_fix(diagnostics::insertion_fix(volume.span,
                                                 fmt::format("requires_mount = \"{}\"", disk.mount_point)));
      }
}

/// The strict form: each volume says which disk it lies on.
void any_disk(const Model& model, DiagnosticSink& sink) {
  std::set<DeclId> reported;
  for (const auto& mounts : model::mounted_by_host(model))
    for (const auto& mount : mounts) {
      const auto& volume = model[mount.volume];
      if (!volume.is_set(field::volume::host_path) || volume.find(field::volume::requires_mount) != nullptr)
        continue;
      if (reported.insert(mount.volume).second)
        sink.report(catalog::any_disk, model::place(volume, field::volume::host_path), volume.path)
            .with_hint(
                "`requires_mount = \"/disk/ssd\"` keeps data off the system's disk while that is away");
    }
}

}  // namespace herdc::checks
