#include <fmt/format.h>

#include <algorithm>

#include "compiler/backend/docker/container_builder.h"
#include "compiler/images/data_owner.h"
#include "compiler/images/quoting.h"
#include "compiler/images/steps.h"
#include "compiler/model/jobs.h"
#include "compiler/model/tables.h"
#include "compiler/model/workloads.h"
#include "compiler/support/base/regex.h"
#include "compiler/support/base/text.h"

namespace herdc::docker {
namespace {

using model::MountView;
using model::VolumeView;

constexpr std::string_view secrets_directory = "/run/secrets";

/// Returns the value of `--mount` for a host path or the name of a Docker volume.
std::string mount_option(const std::string& source, std::string_view target, bool read_only) {
  return (source.starts_with('/') ? "type=bind," : "type=volume,") + csv_field("source=" + source) + "," +
         csv_field("target=" + std::string(target)) + (read_only ? ",readonly" : "");
}

void check_mount_target(DiagnosticSink& sink, const std::string& target, Span span) {
  if (target == "/") sink.report(catalog::mount_over_root, span).with_fix(diagnostics::removal_fix(span));
  if (image::is_kernel_directory(target)) sink.report(catalog::kernel_directory, span, target);
}

/// Returns the services that write to the volume's directory, followed by the jobs that do.
std::vector<model::ServiceView> writers_of(const model::Model& model, VolumeView volume) {
  auto writers = model::services_writing(model, volume);
  std::ranges::stable_partition(writers, [&](auto service) { return !model::job_of(model, service); });
  return writers;
}

/// Returns the comma-separated names of the volume's writers, or "" if there is only one service. The script
/// accepts the marker file of any of them. All jobs share one name, because jobs are often added and deleted.
std::string shared_writers(const model::Model& model, VolumeView volume) {
  const auto writers = writers_of(model, volume);
  if (writers.size() < 2 && (writers.empty() || !model::job_of(model, writers.front()))) return "";
  std::vector<std::string> names;
  for (const auto service : writers) {
    if (model::job_of(model, service)) {
      names.emplace_back("(jobs)");
      break;
    }
    names.push_back(service->name);
  }
  return join(names, ",");
}

/// Returns the container whose user owns a new directory. A job may run before the volume's main writer, and
/// must not take the directory from it.
model::ServiceView owning_container(const ContainerBuilder& builder, VolumeView volume) {
  if (!model::job_of(builder.model(), builder.service())) return builder.service();
  const auto writers = writers_of(builder.model(), volume);
  return writers.empty() ? builder.service() : writers.front();
}

/// Checks that `requires_mount` contains the volume's directory. Any other mount point protects nothing.
void check_required_mount(const ContainerBuilder& builder, VolumeView volume) {
  const auto mount_point = volume.requires_mount();
  for (const auto host : builder.hosts()) {
    const auto& path = *volume.host_path().at(host);
    const auto& parent = *mount_point.at(host);
    if (path == parent || path.starts_with(parent == "/" ? parent : parent + "/")) continue;
    builder.sink()
        .report(catalog::not_on_mount, mount_point.span(), path, parent)
        .with_note(volume.host_path().span(), "the directory is set here")
        .with_hint("set `requires_mount` to the directory or one of its parents, as shown by `findmnt`")
        .with_fix(diagnostics::removal_fix(mount_point.span()));
    return;
  }
}

/// Checks that the service's user can use a directory with mode 0750 that belongs to the volume's `owner`.
void check_access(const ContainerBuilder& builder, VolumeView volume, MountView mount) {
  const auto& owner = *volume.owner();
  const auto user = image::data_owner(builder.model(), builder.service());
  const auto uid = [](std::string_view text) { return text.substr(0, text.find(':')); };
  const auto gid = [](std::string_view text) { return text.substr(text.find(':') + 1); };
  const bool has_full_access = user.empty() || uid(user) == "0" || uid(user) == uid(owner);
  if (has_full_access || (gid(user) == gid(owner) && mount.read_only().is_true())) return;
  builder.sink()
      .report(catalog::closed_directory, mount.span(), builder.service()->name, user, volume->name, owner)
      .with_note(volume.owner().span(), "the owner is set here")
      .with_hint("remove `owner` to give the directory to the user that the service runs as");
}

/// Adds the notes that tell the script when the loss of a volume's files is no error.
void add_loss_notes(const ContainerBuilder& builder, VolumeView volume, Directory& directory) {
  if (volume.transient().is_true()) directory.notes.push_back(ShellWord::literal("transient"));
  if (model::job_of(builder.model(), builder.service())) return;
  const auto replication = model::replication_of(builder.model(), *builder.service());
  if (replication.mode == model::Replication::Mode::replicated) {
    directory.notes.push_back(ShellWord::literal("replicated"));
  }
}

/// Adds the host directory or the Docker volume `place`. If its owner is known, other users get no access.
Directory& add_directory(ContainerBuilder& builder, VolumeView volume, MountView mount, const Word& place,
                         std::size_t number) {
  const auto& model = builder.model();
  const auto container = owning_container(builder, volume);
  const auto owner = volume.owner() ? *volume.owner() : image::data_owner(model, container);
  Directory directory{
      place.text, owner.empty() ? "0:0" : owner, owner.empty() ? "0755" : "0750", {}, {place.span}};
  if (volume.owner()) {
    check_access(builder, volume, mount);
    directory.origins.push_back(volume.owner().span());
  } else {
    directory.origins.push_back(image::data_owner_span(model, container));
  }
  if (const auto mount_point = volume.requires_mount()) {
    check_required_mount(builder, volume);
    directory.notes.push_back(ShellWord::literal("mounted=") +
                              builder.word(mount_point, fmt::format("disk_{}", number), "the path", 16));
    directory.origins.push_back(mount_point.span());
  }
  if (const auto type = model::volume_type(*volume); type != "directory") {
    directory.notes.push_back(ShellWord::literal(type));
  }
  if (mount.read_only().is_true()) {
    directory.notes.push_back(ShellWord::literal("read-only"));
  } else if (const auto names = shared_writers(model, volume); !names.empty()) {
    directory.notes.push_back(ShellWord::literal("shared=" + names));
  }
  if (volume.shared().is_true() || volume.external().shared().is_true()) {
    directory.notes.push_back(ShellWord::literal("other-writers"));
  }
  if (model::is_data_volume(*volume) && !mount.read_only().is_true()) {
    if (const auto action = volume.previous().data()) {
      directory.notes.push_back(ShellWord::literal("previous=" + *action));
      directory.origins.push_back(action.span());
    }
    add_loss_notes(builder, volume, directory);
    directory.volume = volume->name;
  }
  return builder.container.directories.emplace_back(std::move(directory));
}

/// Checks a named volume for fields that Docker has no use for, and for a name that it would reject.
bool check_named_volume(const ContainerBuilder& builder, VolumeView volume, const std::string& name) {
  const auto external = volume.external();
  bool is_valid = true;
  const auto report = [&](Span span, std::string_view field, std::string_view expected,
                          const std::string& found) {
    is_valid = false;
    if (builder.sink().find(catalog::out_of_range.code, span) == nullptr) {  // several services can mount it
      builder.sink().report(catalog::out_of_range, span, field, expected, found);
    }
  };
  // Source: moby, `RestrictedNamePattern`. 64 hexadecimal digits are the name of an anonymous volume.
  if (!Regex("[a-zA-Z0-9][a-zA-Z0-9_.-]+").matches(name) || Regex("[0-9a-f]{64}").matches(name)) {
    report(external.name() ? external.name().span() : volume->span, "name", "the name of a Docker volume",
           "`" + printable(name) + "`");
  }
  if (external.size()) {
    report(external.size().span(), "size", "one of the `options` in a volume of a service", "a field");
  }
  if (volume.requires_mount()) {
    report(volume.requires_mount().span(), "requires_mount", "unset in a volume without `host_path`", "set");
  }
  if (volume.owner() && external && (external.driver() != "local" || !external.options().empty())) {
    report(volume.owner().span(), "owner", "unset in a volume that its driver mounts", "set");
  }
  return is_valid;
}

void add_named_volume(ContainerBuilder& builder, const std::string& target, MountView mount,
                      std::size_t number) {
  const auto& model = builder.model();
  const VolumeView volume(model[*mount.volume()]);
  const auto external = volume.external();
  const auto name = model::docker_volume_name(model, *volume);
  if (!check_named_volume(builder, volume, name)) return;
  check_mount_target(builder.sink(), target, mount.span());
  const auto span = external ? external.span() : volume->span;
  builder.flag("mount", mount_option(name, target, mount.read_only().is_true()), {mount.span(), span});
  auto& entry = add_directory(builder, volume, mount, {ShellWord::literal(name), span}, number);
  entry.is_named = true;
  if (external) entry.notes.push_back(ShellWord::literal("driver=" + *external.driver()));
  for (const auto& [key, value] : external.options()) {
    entry.notes.push_back(ShellWord::literal("option=" + key + "=") +
                          builder.word(value, "", "`" + key + "`", key.size() + 16));
  }
}

/// Checks that a field of a volume, if it is set, has a value on every host of the service.
bool check_on_all_hosts(const ContainerBuilder& builder, MountView mount, std::string_view name,
                        model::PerHostView<model::Typed<std::string>> field) {
  const auto host = std::ranges::find_if(builder.hosts(), [&](auto id) { return field && !field.at(id); });
  if (host == builder.hosts().end()) return true;
  builder.sink()
      .report(catalog::volume_not_on_host, mount.span(), builder.model()[*mount.volume()].path, name,
              builder.model().hosts[*host].name)
      .with_note(field.span(), "the value depends on the host")
      .with_hint("give the volume a value on every host of this service, or mount a different volume");
  return false;
}

void add_volume(ContainerBuilder& builder, const std::string& target, MountView mount, std::size_t number) {
  const VolumeView volume(builder.model()[*mount.volume()]);
  const auto path = volume.host_path();
  if (volume.size()) {
    builder.sink()
        .report(catalog::only_for_apps, mount.span(), "the persistent volume", volume->name)
        .with_note(volume.size().span(), "`size` makes it a Mesos persistent volume")
        .with_hint("use a volume with `host_path` for a service");
    return;
  }
  if (!path) return add_named_volume(builder, target, mount, number);
  if (!check_on_all_hosts(builder, mount, "host_path", path) ||
      !check_on_all_hosts(builder, mount, "requires_mount", volume.requires_mount())) {
    return;
  }
  const bool read_only = mount.read_only().is_true();
  // Monitoring agents mount the host's /sys read-only. Docker allows no mount over /proc.
  const bool views_sys = read_only && (target == "/sys" || target.starts_with("/sys/"));
  if (!views_sys) check_mount_target(builder.sink(), target, mount.span());
  const auto text =
      builder.word(path, fmt::format("mount_{}", number), "the path", 16, [&](const model::Value& source) {
        return mount_option(model::word(builder.model(), source), target, read_only) +
               (mount.propagation() ? ",bind-propagation=" + *mount.propagation() : "");
      });
  if (path.varies()) {
    for (auto& row : builder.container.rows) row.origins.push_back(mount.span());
  }
  builder.flag("mount", text, {mount.span(), path.span()});
  add_directory(builder, volume, mount,
                {builder.word(path, fmt::format("path_{}", number), "the path", 16), path.span()}, number);
}

/// Warns if data is written by a user that is given by name. Packages assign any free UID, so the data may
/// belong to a different user after the next build of the image.
void check_writing_user(const ContainerBuilder& builder) {
  const auto service = builder.service();
  const auto user = image::process_user(builder.model(), service);
  if (!user || image::is_numeric_user(user->text) || user->text == "root") return;
  // Several services can share the image that sets the user.
  if (builder.sink().find(catalog::user_by_name.code, user->span) != nullptr) return;
  const auto image = service.image() ? builder.model()[*service.image()].path : "";
  const bool has_own_user = image.starts_with("std.") && !image.starts_with("std.debian.");
  const auto* hint =
      service.user() && has_own_user
          ? "remove `user`, which replaces the Unix user of the image; an account in a database is a param, "
            "such as `username`"
          : "create the user with a fixed UID in a build step (`useradd --uid 2181 …`) and use the numbers: "
            "\"2181:2181\"";
  for (const auto& [target, mount] : service.mounts()) {
    if (mount.read_only().is_true()) continue;
    builder.sink()
        .report(catalog::user_by_name, user->span, service->name, user->text)
        .with_note(mount.span(),
                   fmt::format("the {} writes to this volume", model::keyword_of(builder.model(), service)))
        .with_hint(hint);
    return;
  }
}

/// Mounts the directory in which service/inputs/inputs.sh keeps the service's files of this `kind`, or the
/// path `inner` below it. Mounting a directory instead of each file lets the script replace a file
/// atomically.
void mount_managed_files(ContainerBuilder& builder, std::string_view kind, std::string_view inner,
                         std::string_view target, Span span) {
  const auto service = builder.service();
  builder.flag("mount",
               mount_option(fmt::format("/var/lib/herd/{}/{}{}", kind, service->name, inner), target, true),
               {span});
  if (const auto volume = service.mounts()[target]) {
    builder.sink().report(catalog::mount_over_inputs, volume.span(), target, service->name);
  }
}

void add_config_mounts(ContainerBuilder& builder) {
  const auto& configuration = builder.container.configuration = add_config_files(builder);
  if (!configuration) return;
  const auto mount = [&](const std::string& inner, const std::string& target) {
    check_mount_target(builder.sink(), target, configuration->span);
    mount_managed_files(builder, "config", inner, target, configuration->span);
  };
  if (configuration->mounts.empty()) mount("", configuration->directory);
  for (const auto& target : configuration->mounts) mount(target, target);
}

void add_secrets_mount(ContainerBuilder& builder) {
  const auto secrets = builder.service().secrets();
  add_secret_files(builder);
  // A container with a configuration always gets the mount, so that adding `auth` to a route does not replace
  // the container.
  const auto& configuration = builder.container.configuration;
  if (secrets.empty() && !configuration) return;
  mount_managed_files(builder, "secrets", "", secrets_directory, secrets.span());
}

}  // namespace

std::string csv_field(std::string_view field) {
  if (field.find_first_of(",\"") == std::string_view::npos) return std::string(field);
  return "\"" + replace_all(field, "\"", "\"\"") + "\"";
}

void add_storage(ContainerBuilder& builder) {
  check_writing_user(builder);
  std::size_t number = 0;
  for (const auto& [target, mount] : builder.service().mounts()) add_volume(builder, target, mount, ++number);
  add_config_mounts(builder);
  add_secrets_mount(builder);
}

}  // namespace herdc::docker
