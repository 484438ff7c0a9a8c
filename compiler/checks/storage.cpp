// Rules about volumes, mounts and persistent data.

#include <fmt/format.h>

#include <map>
#include <set>

#include "compiler/checks/data_directories.h"
#include "compiler/checks/queries.h"
#include "compiler/checks/rules.h"
#include "compiler/model/instances.h"
#include "compiler/model/jobs.h"
#include "compiler/model/official_images.h"
#include "compiler/model/tables.h"
#include "compiler/model/topology/ensemble.h"
#include "compiler/model/topology/overlap.h"
#include "compiler/model/topology/routes.h"
#include "compiler/model/workloads.h"

namespace herdc::checks {
namespace {

using model::HostMount;
using PathView = model::Typed<std::string>;

// Directories that prepare.sh creates

/// Returns the entry of `directories` that is a parent or a child of `path`. The result is absent if there is
/// none, or if `path` itself is listed.
PathView similar_directory(model::MachinesView machines, const std::string& path) {
  PathView similar;
  for (const auto directory : machines.directories()) {
    if (directory == path) return {};
    if (path.starts_with(*directory + "/") || directory->starts_with(path + "/")) similar = directory;
  }
  return similar;
}

void check_prepared_directory(const Model& model, DeclId service, PathView path,
                              const std::set<std::string>& volume_paths, DiagnosticSink& sink) {
  std::set<DeclId> groups;
  for (const auto host : model.hosts_of(service)) groups.insert(model.hosts[host].machines);
  for (const auto id : groups) {
    const auto machines = model::as<model::MachinesView>(model[id]);
    // A list without any volume's path has only parent directories, such as the mount point of a disk.
    if (std::ranges::none_of(machines.directories(),
                             [&](PathView entry) { return volume_paths.contains(*entry); })) {
      continue;
    }
    if (const auto similar = similar_directory(machines, *path)) {
      sink.report(catalog::unprepared_directory, path.span(), *path, machines->path)
          .with_note(similar.span(), fmt::format("`{}` is created instead", *similar))
          .with_hint("use the prepared directory; otherwise the data may end up on another disk")
          .with_fix(diagnostics::replacement_fix(path.span(), fmt::format("\"{}\"", *similar)));
    }
  }
}

// Directories with two writers

Span host_path_span(const Model& model, const HostMount& mount) {
  const VolumeView volume(model[mount.volume]);
  return volume.host_path() ? volume.host_path().span() : volume->span;
}

bool writes_overlap(const HostMount& one, const HostMount& other) {
  if (one.read_only || other.read_only || one.path.empty() || other.path.empty()) return false;
  if (one.service == other.service) return one.path == other.path;
  return is_within(one.path, other.path) || is_within(other.path, one.path);
}

/// Returns the directories on the host in which a service keeps a database through `mount`.
std::vector<std::string> database_paths(const Model& model, const HostMount& mount) {
  const Workload workload(model[mount.service]);
  std::vector<std::string> paths;
  if (!is_exclusive_writer(model, workload)) return paths;
  for (const auto& directory : vital_directories(model, workload)) {
    if (mount_holding(model, workload, directory.path) == mount.container) {
      paths.push_back(mount.path + directory.path.substr(mount.container.size()));
    }
  }
  return paths;
}

bool mixes_databases(const Model& model, const HostMount& one, const HostMount& other) {
  if (one.service == other.service) return false;
  const auto paths = database_paths(model, one);
  return !paths.empty() && std::ranges::any_of(database_paths(model, other),
                                               [&](const auto& path) { return contains(paths, path); });
}

/// Indexes into the mounts of a host, by their paths.
using MountsByPath = std::multimap<std::string_view, std::size_t>;

/// Returns the mounts whose paths are `path`, one of its parents, or below it.
std::set<std::size_t> related_mounts(const MountsByPath& mounts, const std::string& path) {
  std::set<std::size_t> found;
  const auto add_equal = [&](std::string_view other) {
    for (auto [at, end] = mounts.equal_range(other); at != end; ++at) found.insert(at->second);
  };
  add_equal(path);
  for (auto slash = path.find('/'); slash != std::string::npos; slash = path.find('/', slash + 1)) {
    add_equal(path.substr(0, std::max<std::size_t>(slash, 1)));
  }
  const auto prefix = path == "/" ? path : path + "/";
  for (auto at = mounts.lower_bound(prefix); at != mounts.end() && at->first.starts_with(prefix); ++at) {
    found.insert(at->second);
  }
  return found;
}

/// Calls `visit` with each two mounts that write to one directory of a host, in the order of the source.
template <class Visitor>
void for_each_overlap(const Model& model, const Visitor& visit) {
  for (const auto& mounts : model::mounts_by_host(model)) {
    MountsByPath earlier;
    for (std::size_t i = 0; i < mounts.size(); ++i) {
      if (mounts[i].read_only) continue;
      for (const auto k : related_mounts(earlier, mounts[i].path)) {
        const auto &one = mounts[k], &other = mounts[i];
        // Preparing or restoring the data of another container is a purpose of jobs.
        if (one.service != other.service &&
            (model.jobs.contains(one.service) || model.jobs.contains(other.service))) {
          continue;
        }
        if (!writes_overlap(one, other)) continue;
        const bool in_source_order = host_path_span(model, one) < host_path_span(model, other) ||
                                     (one.volume == other.volume && one.span < other.span);
        visit(in_source_order ? one : other, in_source_order ? other : one);
      }
      earlier.emplace(mounts[i].path, i);
    }
  }
}

void report_overlap(const Model& model, const HostMount& first, const HostMount& second, bool has_databases,
                    DiagnosticSink& sink) {
  const bool same_volume = first.volume == second.volume;
  const auto span_of = [&](const HostMount& mount) {
    return same_volume ? mount.span : host_path_span(model, mount);
  };
  const auto &service = model[first.service].path, &volume = model[first.volume].path;
  if (first.service != second.service) {
    const auto& inner = first.path.size() < second.path.size() ? second.path : first.path;
    sink.report(catalog::shared_data, span_of(second), service, model[second.service].path, inner)
        .as_harm(has_databases)
        .with_note(span_of(first), fmt::format("`{}` writes here", service))
        .with_hint(
            has_databases
                ? "give each service its own volume; two databases corrupt each other's files"
                : "give each service its own volume, or mount it with `{ volume = …, read_only = true }`");
  } else if (same_volume) {
    sink.report(catalog::mounted_twice, second.span, service, volume)
        .with_note(first.span, fmt::format("it is also mounted at `{}`", first.container))
        .with_hint("both paths refer to the same directory; give each mount its own volume");
  } else {
    sink.report(catalog::shared_data, span_of(second), volume, model[second.volume].path, first.path)
        .with_note(span_of(first),
                   fmt::format("`{}` has the same path, and `{}` mounts both", volume, service))
        .with_hint("give each volume its own directory");
  }
}

// Mounts that hide files of the image

/// Returns a path of the image that a mount at `target` hides. A tmpfs counts as hiding only the entrypoint,
/// because other files that were copied there may have been needed only during the build.
PathView hidden_path(const Model& model, ImageRef reference, const std::string& target, bool is_tmpfs) {
  for (const auto image : image_chain(model, reference)) {
    for (const auto step : image.steps()) {
      if (!is_tmpfs && step.to() && is_within(*step.to(), target)) return step.to();
    }
    if (const auto program = image.entrypoint().front(); program && is_within(*program, target)) {
      return program;
    }
  }
  return {};
}

void check_mount_target(const Model& model, Workload workload, const std::string& target, Span span,
                        bool is_tmpfs, DiagnosticSink& sink) {
  constexpr std::string_view system_directories[] = {"/bin",     "/sbin",    "/lib",      "/lib64", "/usr",
                                                     "/usr/bin", "/usr/lib", "/usr/sbin", "/etc"};
  const auto hidden = hidden_path(model, workload.image(), target, is_tmpfs);
  if (!hidden && !contains(system_directories, target)) return;
  auto& finding =
      sink.report(catalog::hidden_files, span, target, hidden ? "`" + *hidden + "`" : "system files");
  if (hidden) finding.with_note(hidden.span(), "the image uses that path here");
  finding.with_note(workload->span, "the mount belongs to this container")
      .with_hint("mount it at a dedicated directory, such as /data")
      .with_fix(diagnostics::removal_fix(span));
}

// Persistent data

/// Returns whether `service` keeps a database in `volume` that a copy of its changing files would corrupt.
/// `std.backup.files` copies the logs of Redis and Valkey consistently.
bool has_database_in(const Model& model, ServiceView service, DeclId volume) {
  if (model::job_of(model, service) || !model::is_database(model, *service)) return false;
  auto directories = data_directories(model, Workload(*service));
  if (const auto official = model::official_database(model, *service)) {
    const auto& facts = *official->facts;
    if (facts.may_be_cache) return false;
    const auto moved = model::AnyView(service.env()[facts.data_variable]).text();
    directories.push_back({moved ? *moved : facts.data_path, official->span});
  }
  for (const auto& [target, mount] : service.mounts()) {
    if (*mount.volume() != volume) continue;
    if (directories.empty()) return true;  // the image does not say which volume has the database
    for (const auto& directory : directories) {
      if (is_within(directory.path, target) || is_within(target, directory.path)) return true;
    }
  }
  return false;
}

/// Returns whether the image of `job` is `std.backup.restic`, or is built on it.
bool runs_restic(const Model& model, ServiceView job) {
  const auto is_restic = [&](DeclId image) { return model[image].library && model[image].name == "restic"; };
  return std::ranges::any_of(model::image_lineage(model, *job), is_restic);
}

// Data that is split between instances

/// Returns the mounts through which a workload writes data.
std::vector<model::MountView> data_mounts(const Model& model, Workload workload) {
  std::vector<model::MountView> mounts;
  for (const auto& [target, mount] : workload.mounts()) {
    if (!mount.read_only().is_true() && model::is_data_volume(model[*mount.volume()])) {
      mounts.push_back(mount);
    }
  }
  return mounts;
}

/// Returns whether the source explains why any instance can answer a request.
bool explains_instances(const Model& model, Workload workload) {
  using enum model::Replication::Mode;
  const auto mode = model::replication_of(model, *workload).mode;
  if (mode == single) return instance_count(workload) > 1;  // check_single_instance reports that
  return mode != unknown || topology::ensemble_of(model, *workload).has_value();
}

/// Counts the instances that have a copy of the data of `workload`: its own, and those of the other `targets`
/// of a route that write to one of its volumes.
std::int64_t count_copies(const Model& model, Workload workload, const std::map<DeclId, PortView>& targets) {
  std::set<DeclId> volumes;
  for (const auto mount : data_mounts(model, workload)) volumes.insert(*mount.volume());
  std::int64_t count = 0;
  for (const auto& [id, port] : targets) {
    const auto other = model::as<Workload>(model[id]);
    const auto is_common = [&](model::MountView mount) { return volumes.contains(*mount.volume()); };
    if (id == model.id_of(*workload) || std::ranges::any_of(data_mounts(model, other), is_common)) {
      count += instance_count(other);
    }
  }
  return count;
}

void check_route_targets(const Model& model, const std::string& name, model::RouteView route,
                         std::set<DeclId>& reported, DiagnosticSink& sink) {
  std::map<DeclId, PortView> targets;
  for (const auto port : topology::ports_of(route)) {
    if (model::as<Workload>(model[port->owner])) targets.emplace(port->owner, port);
  }
  for (const auto& [id, port] : targets) {
    const auto target = model::as<Workload>(model[id]);
    const auto mounts = data_mounts(model, target);
    if (mounts.empty() && data_directories(model, target).empty()) continue;
    const auto copies = count_copies(model, target, targets);
    if (copies <= 1 || explains_instances(model, target) || !reported.insert(id).second) continue;

    const auto mark = sink.mark();
    auto& error = sink.report(catalog::unknown_replication, port.span(), name, copies, target->path);
    if (mounts.empty()) {
      error.with_note(target->span, "its image keeps data");
    } else {
      error.with_note(mounts.front().span(), fmt::format("each instance writes to its own `{}`",
                                                         model[*mounts.front().volume()].path));
    }
    error.with_hint("run one instance, or keep the files in object storage")
        .with_hint(fmt::format(
            "or set the `replication` of `{}` to \"shared\" for shared storage, \"replicated\" if "
            "the program copies the data, or \"independent\" if no instance needs that of another",
            target->path));
    model::attach_owner(*target, mark, sink);
  }
}

}  // namespace

/// If `directories` lists the paths of volumes, a volume just above or below an entry is probably a typo.
void check_prepared_directories(const Model& model, DiagnosticSink& sink) {
  std::set<std::string> volume_paths;
  for (const auto volume : all<VolumeView>(model)) {
    if (const auto path = volume.host_path().uniform()) volume_paths.insert(*path);
  }
  for (const auto& edge : model.edges) {
    if (edge.kind != model::EdgeKind::mounts || model[edge.from].kind != schema::BlockType::service) continue;
    if (const auto path = VolumeView(model[edge.to]).host_path().uniform()) {
      check_prepared_directory(model, edge.from, path, volume_paths, sink);
    }
  }
}

/// Two writers that do not know about each other can corrupt a directory.
void check_shared_directories(const Model& model, DiagnosticSink& sink) {
  std::set<DeclId> reported;  // the volumes of the outer directories
  const auto is_new = [&](const HostMount& one, const HostMount& other) {
    return !reported.contains(one.volume) && !reported.contains(other.volume);
  };
  const auto report = [&](const HostMount& one, const HostMount& other, bool has_databases) {
    if (one.path.size() <= other.path.size()) reported.insert(one.volume);
    if (other.path.size() <= one.path.size()) reported.insert(other.volume);
    report_overlap(model, one, other, has_databases, sink);
  };
  // Each directory is reported once, so the errors come first.
  for_each_overlap(model, [&](const HostMount& one, const HostMount& other) {
    if (is_new(one, other) && mixes_databases(model, one, other)) report(one, other, true);
  });
  for_each_overlap(model, [&](const HostMount& one, const HostMount& other) {
    if (is_new(one, other)) report(one, other, false);
  });
}

/// A mount replaces everything that the image has below its target.
void check_hidden_files(const Model& model, DiagnosticSink& sink) {
  for (const auto workload : all<Workload>(model)) {
    for (const auto& [target, mount] : workload.mounts()) {
      check_mount_target(model, workload, target, mount.key_span(), false, sink);
    }
    for (const auto& [target, tmpfs] : workload.tmpfs()) {
      check_mount_target(model, workload, target, tmpfs.key_span(), true, sink);
    }
  }
}

/// The rules about data directories and their owners need the `ImageSettings` of each base. A digest in
/// the source pins an image without recording them.
void check_recorded_settings(const Model& model, DiagnosticSink& sink) {
  std::set<DeclId> reported;
  for (const auto workload : all<Workload>(model)) {
    const auto lineage = model::image_lineage(model, *workload);
    if (lineage.empty()) continue;
    const auto& base = model[lineage.back()];
    if (base.kind != schema::BlockType::base || base.library ||
        model::settings_of(model, lineage.back()) != nullptr) {
      continue;
    }
    const auto name = model::name_of_base(base);
    if (!name || is_plain_distribution(name->repository) || model::digest_for(model, *name).empty() ||
        !reported.insert(lineage.back()).second) {
      continue;
    }
    sink.report(catalog::unknown_image_settings, base.is_inline ? workload.image().span() : base.span,
                name->text())
        .with_hint("run `herdc lock` with access to the registry; it keeps the digest");
  }
}

/// Data outside of volumes is lost with the container, or stays in a volume that nothing refers to.
void check_persistent_data(const Model& model, DiagnosticSink& sink) {
  for (const auto workload : all<Workload>(model)) {
    if (model::job_of(model, workload)) continue;  // it may only run a client, such as pg_dump
    const auto mounts = workload.mounts();
    auto lost = data_directories(model, workload);
    for (const auto& mount : mounts) {
      std::erase_if(lost, [&](const auto& directory) {
        return directory.is_volume ? directory.path == mount.first : is_within(directory.path, mount.first);
      });
    }
    std::erase_if(lost, [&](const auto& directory) {
      return directory.is_volume && workload.tmpfs().contains(directory.path);
    });
    auto vital = vital_directories(model, workload);
    std::erase_if(vital, [&](const auto& directory) {
      return mount_holding(model, workload, directory.path).has_value();
    });
    if (lost.empty() && vital.empty()) continue;
    const auto declared = (lost.empty() ? vital : lost).front().span;
    if (!vital.empty()) lost = vital;  // a volume for the others would not help
    std::vector<std::string> paths;
    for (const auto& directory : lost) paths.push_back(fmt::format("`{}`", printable(directory.path)));
    sink.report(catalog::lost_data, mounts.empty() ? workload->span : mounts.span(), workload->path,
                enumerate(paths))
        .as_harm(!vital.empty())
        .with_note(declared, "the image declares its data directory here")
        .with_hint(fmt::format("mount a volume: `mounts {{ \"{}\" = … }}`", lost.front().path))
        .with_hint(
            vital.empty() ? "" : "if it already runs, save its data first, because the volume starts empty");
  }
}

/// Replication is no backup, because it also replicates a mistaken deletion.
void check_backups(const Model& model, DiagnosticSink& sink) {
  std::set<DeclId> backed_up;
  for (const auto& declaration : model.declarations) {
    const auto on_host = model::job_of(model, declaration);
    if (const auto job = on_host ? on_host : model::as<model::JobView>(declaration);
        job && declaration.in_use && model::mode_of(job) == model::JobMode::scheduled) {
      for (const auto service : job.backs_up()) backed_up.insert(*service);
    }
  }
  for (const auto service : all<ServiceView>(model)) {
    if (backed_up.contains(model.id_of(service)) || model::job_of(model, service) ||
        service.mounts().empty() || !model::is_database(model, *service)) {
      continue;
    }
    sink.report(catalog::no_backup, service->span, service->path)
        .with_hint(
            model::official_database(model, *service)
                ? "for PostgreSQL, MySQL and MariaDB, add a job from `std.backup.dump`; otherwise, list "
                  "the service in the `backs_up` of a scheduled job"
                : "set the `backup` of its component, or list the service in the `backs_up` of a "
                  "scheduled job");
  }
}

/// A copy of a running database mixes several moments. Its test passes, because it only verifies the copy.
void check_copied_databases(const Model& model, DiagnosticSink& sink) {
  for (const auto runner : all<ServiceView>(model)) {
    const auto job = model::job_of(model, runner);
    if (!job || !runs_restic(model, runner)) continue;
    const auto& backup = job->owner.valid() ? model[job->owner] : *job;
    for (const auto volume : job.restores()) {
      for (const auto service : model::services_mounting(model, VolumeView(model[*volume]))) {
        if (!has_database_in(model, service, *volume)) continue;
        const auto mark = sink.mark();
        sink.report(catalog::copied_database_files, backup.span, backup.path, service->path)
            .with_hint("use the `backup` of `std.postgres`, `std.backup.dump`, or the database's own tool");
        model::attach_owner(backup, mark, sink);
      }
    }
  }
}

/// If one volume requires a disk to be mounted, the other volumes on that disk should as well.
void check_forgotten_requires_mount(const Model& model, DiagnosticSink& sink) {
  const auto by_host = model::mounts_by_host(model);
  std::set<DeclId> reported;
  for (std::uint32_t host = 0; host < by_host.size(); ++host) {
    std::vector<PathView> disks;
    for (const auto& mount : by_host[host]) {
      if (const auto disk = VolumeView(model[mount.volume]).requires_mount().at(HostId{host})) {
        disks.push_back(disk);
      }
    }
    for (const auto& mount : by_host[host]) {
      for (const auto disk : disks) {
        const VolumeView volume(model[mount.volume]);
        if (volume.requires_mount() || !is_within(mount.path, *disk) ||
            !reported.insert(mount.volume).second) {
          continue;
        }
        const auto field = fmt::format("requires_mount = \"{}\"", *disk);
        sink.report(catalog::forgotten_requires_mount, volume.host_path().span(), volume->path, *disk)
            .with_note(disk.span(), "another volume on the same disk requires it")
            .with_hint(fmt::format("add `{}` to this volume", field))
            .with_fix(diagnostics::insertion_fix(volume->span, field));
      }
    }
  }
}

/// Optional: every host directory must name its disk.
void check_requires_mount(const Model& model, DiagnosticSink& sink) {
  std::set<DeclId> reported;
  for (const auto& mounts : model::mounts_by_host(model)) {
    for (const auto& mount : mounts) {
      const VolumeView volume(model[mount.volume]);
      if (volume.host_path().is_set() && !volume.requires_mount() && reported.insert(mount.volume).second) {
        sink.report(catalog::no_requires_mount, volume.host_path().span(), volume->path)
            .with_hint(
                "add a mount point, such as `requires_mount = \"/disk/ssd\"`, so that no data is written to "
                "the root disk while that disk is not mounted");
      }
    }
  }
}

/// A route over instances that each store their own data gives inconsistent answers.
void check_balanced_state(const Model& model, DiagnosticSink& sink) {
  std::set<DeclId> reported;
  for (const auto proxy : all<ProxyView>(model)) {
    for (const auto& [name, route] : proxy.route()) {
      if (!route.only()) check_route_targets(model, name, route, reported, sink);
    }
  }
}

/// Two database servers corrupt their directory. Their lock files do not help, because each container has its
/// own process IDs.
void check_shared_volumes(const Model& model, DiagnosticSink& sink) {
  for (const auto service : all<ServiceView>(model)) {
    const auto field = service.upgrade().share_volumes();
    if (!field.is_true()) continue;
    if (const auto blocker = topology::sharing_blocker(model, service); !blocker.empty()) {
      sink.report(catalog::unshareable_volumes, field.span(), service->path, blocker)
          .with_hint("remove `share_volumes`, so that the previous container stops first");
    }
  }
}

/// Only a volume driver can give several hosts the same files.
void check_shared_storage(const Model& model, DiagnosticSink& sink) {
  for (const auto workload : all<Workload>(model)) {
    const auto replication = model::replication_of(model, *workload);
    if (replication.mode != model::Replication::Mode::shared) continue;
    for (const auto mount : data_mounts(model, workload)) {
      const VolumeView volume(model[*mount.volume()]);
      const bool is_local = volume.external().driver() == "local" && !volume.external().options();
      if (volume.external() && !is_local) continue;
      sink.report(catalog::volume_not_shared, mount.span(), workload->path, volume->path)
          .with_note(replication.span, "they are declared to share their data here")
          .with_hint(
              "make it an `external` volume, such as `external { driver = \"local\", options { type = "
              "\"nfs\", … } }`");
    }
  }
}

}  // namespace herdc::checks
