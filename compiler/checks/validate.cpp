#include "compiler/checks/validate.h"

#include <fmt/format.h>

#include <map>

#include "compiler/checks/alerts.h"
#include "compiler/checks/jobs.h"
#include "compiler/checks/queries.h"
#include "compiler/checks/subnets.h"
#include "compiler/model/apps.h"
#include "compiler/model/credentials/logins.h"
#include "compiler/model/host_layout.h"
#include "compiler/model/host_paths.h"
#include "compiler/model/instances.h"
#include "compiler/model/jobs.h"
#include "compiler/model/replicas.h"
#include "compiler/model/schedulers.h"
#include "compiler/model/stored_secrets.h"
#include "compiler/model/topology/apps.h"
#include "compiler/model/topology/overlap.h"
#include "compiler/model/units.h"
#include "compiler/model/validation/string_types.h"
#include "compiler/model/workloads.h"
#include "compiler/support/base/regex.h"
#include "compiler/support/base/text.h"

namespace herdc::checks {
namespace {

/// Reports unless exactly one of two fields exists, and returns whether that holds. An invalid declaration
/// always passes, because a field may be missing as the result of another error.
template <class Definition>
bool validate_exactly_one(const Declaration& declaration, const model::View& one, const model::View& other,
                          const Definition& definition, const char* hint, DiagnosticSink& sink) {
  if (one.exists() != other.exists() || !declaration.valid) return true;
  sink.report(definition, declaration.span, std::string_view(one ? "both" : "neither"))
      .with_hint(one ? "remove one of them" : hint);
  return false;
}

void validate_step(model::StepView step, DiagnosticSink& sink) {
  std::vector<std::string> actions;
  if (step.apt()) actions.emplace_back("`apt`");
  if (step.package()) actions.emplace_back("`package`");
  if (step.copy()) actions.emplace_back("`copy`");
  if (step.run()) actions.emplace_back("`run`");
  if (actions.size() != 1) {
    sink.report(catalog::step_form, step.span(),
                "it needs exactly one of `apt`, `package`, `copy` and `run`, but has " +
                    (actions.empty() ? "none" : enumerate(actions)))
        .with_hint("write each action as a separate step; steps run in order");
  } else if (step.package().key()) {
    sink.report(catalog::step_form, step.package().key().span(), "its `package` cannot have a `key`")
        .with_hint("remove `key`; `herdc lock` pins the checksum of the package instead");
  } else if (step.copy() && !step.to()) {
    sink.report(catalog::step_form, step.span(), "`copy` needs a destination")
        .with_hint("set `to` to the path in the image");
  } else if (!step.copy() && (step.to() || step.mode())) {
    sink.report(catalog::step_form, step.span(),
                "`to` and `mode` apply only to `copy`, not to " + actions.front());
  } else if (const auto mode = step.mode(); mode && mode != "0644" && mode != "0755") {
    sink.report(catalog::bad_text, mode.span(), *mode, "a file mode",
                "only \"0644\" and \"0755\" are supported, because a build context preserves only the "
                "executable bit");
  }
}

/// Reports the fields that do not belong to the type of the check. An image can only have a command.
void validate_health_type(model::HealthView health, bool is_of_image, DiagnosticSink& sink) {
  if (!health) return;
  const auto type =
      is_of_image ? "COMMAND" : health.protocol().value_or(health.command() ? "COMMAND" : "HTTP");
  if (type == "COMMAND" && !health.command()) {
    sink.report(catalog::out_of_range, health.span(), "command", "a program and its arguments", "nothing")
        .with_hint(is_of_image ? "an image can only run a command; set an HTTP or TCP check in the service"
                               : "");
    return;
  }
  const auto reject = [&](bool is_wrong, model::View value, std::string_view name) {
    if (is_wrong && value) {
      sink.report(catalog::out_of_range, value.span(), name, fmt::format("unset in a {} check", type), "set")
          .with_fix(diagnostics::removal_fix(value.span()));
    }
  };
  reject(health.protocol() != type, health.protocol(), "protocol");
  reject(type != "COMMAND", health.command(), "command");
  reject(type == "COMMAND", health.port(), "port");
  reject(type != "HTTP", health.path(), "path");
  reject(type != "HTTP", health.host(), "host");
}

void validate_check_command(model::ListView<model::Typed<std::string>> command, DiagnosticSink& sink) {
  constexpr std::string_view expected = "a program and its arguments";
  const auto first = command.front();
  if (command && command.empty()) {
    sink.report(catalog::out_of_range, command.span(), "command", expected, "an empty list");
  }
  if (first != "CMD" && first != "CMD-SHELL") return;
  auto& finding = sink.report(catalog::out_of_range, first.span(), "command", expected,
                              fmt::format("the Docker keyword `{}`", *first));
  if (first == "CMD") {
    finding.with_hint("remove `CMD`").with_fix(diagnostics::removal_fix(first.span()));
  } else {
    finding.with_hint("run the shell explicitly: `[\"sh\", \"-c\", \"…\"]`")
        .with_fix("write `\"sh\", \"-c\"`", "\"sh\", \"-c\"");
  }
}

void validate_check(model::CheckView check, DiagnosticSink& sink) {
  validate_check_command(check.command(), sink);
  const auto timeout = check.timeout();
  if (timeout && (timeout->milliseconds < 1000 || timeout->milliseconds > 60'000)) {
    sink.report(catalog::out_of_range, timeout.span(), "timeout", "from 1s to 1min",
                fmt::format("{} ms", timeout->milliseconds))
        .with_hint("do slow work in a scheduled job, and let the check read its result");
  }
}

void validate_image(ImageView image, DiagnosticSink& sink) {
  namespace field = schema::field::image;
  constexpr schema::FieldId need_dockerfile[] = {field::context, field::target, field::build_args,
                                                 field::build_secrets};
  constexpr schema::FieldId allowed_with_dockerfile[] = {
      field::dockerfile,        field::name,         field::base,       field::reads,
      field::external_init_env, field::keeps,        field::ensemble,   field::replication,
      field::context,           field::target,       field::build_args, field::platform,
      field::hermetic,          field::settings_env, field::init_env,   field::unauthenticated,
      field::safeguards,        field::database,     field::checks,     field::aliases,
      field::volatile_files,    field::build_secrets};
  validate_exactly_one(*image, image.dockerfile(), image.base(), catalog::image_form,
                       "add `base = NAME`, such as `std.debian.base`, or `dockerfile = \"…/Dockerfile\"`",
                       sink);
  if (image.dockerfile()) {
    for (const auto& entry : image->fields) {
      if (!entry.is_default && !contains(allowed_with_dockerfile, entry.field)) {
        sink.report(catalog::image_form, entry.value.span,
                    fmt::format("`dockerfile` and `{}`", schema::info(entry.field).name))
            .with_hint("move this setting into the Dockerfile");
      }
    }
  }
  if (image.base() && !image.dockerfile().is_set()) {
    for (const auto& entry : image->fields) {
      if (contains(need_dockerfile, entry.field)) {
        sink.report(catalog::needs_dockerfile, entry.value.span, schema::info(entry.field).name)
            .with_hint("remove it, or replace `base` with `dockerfile`");
      }
    }
  }
  for (const auto step : image.steps()) validate_step(step, sink);
  validate_health_type(image.health(), true, sink);
  for (const auto& [name, check] : image.checks()) validate_check(check, sink);
}

struct DeclaredMount {
  model::MountView mount;
  bool is_of_task;  ///< of an app, or of a job on a scheduler
};

/// Returns the mounts of all services, apps and jobs.
std::vector<DeclaredMount> all_mounts(const Model& model) {
  std::vector<DeclaredMount> mounts;
  const auto add = [&](auto owner) {
    const bool is_task = owner->kind == schema::BlockType::app || model::scheduler_of(*owner).valid();
    for (const auto& [target, mount] : owner.mounts()) mounts.push_back({mount, is_task});
  };
  std::ranges::for_each(all<Workload>(model), add);
  std::ranges::for_each(all<model::JobView>(model), add);
  return mounts;
}

bool is_mounted_writable(const Model& model, VolumeView volume) {
  return std::ranges::any_of(all_mounts(model), [&](const DeclaredMount& one) {
    return one.mount.volume() == model.id_of(*volume) && !one.mount.read_only().is_true();
  });
}

/// Only services and jobs on a host can have a volume without a form, which is a named Docker volume.
bool is_mounted_by_task(const Model& model, VolumeView volume) {
  return std::ranges::any_of(all_mounts(model), [&](const DeclaredMount& one) {
    return one.is_of_task && one.mount.volume() == model.id_of(*volume);
  });
}

bool validate_volume_form(const Model& model, VolumeView volume, DiagnosticSink& sink) {
  if (!volume->valid) return true;  // A field may be missing as the result of another error.
  std::vector<std::string> forms;
  if (volume.host_path()) forms.emplace_back("`host_path`");
  if (volume.size()) forms.emplace_back("`size`");
  if (volume.external()) forms.emplace_back("`external`");
  if (forms.size() > 1 || (forms.empty() && (volume.requires_mount() || is_mounted_by_task(model, volume)))) {
    sink.report(catalog::volume_form, volume->span, forms.empty() ? "none" : enumerate(forms))
        .with_hint(forms.empty() ? "add `host_path = \"/…\"` to use a directory of the host"
                                 : "keep only one of them");
    return false;
  }
  const auto span = volume.disk() ? volume.disk().span() : volume.max_size().span();
  if (volume.size() || (!volume.disk() && !volume.max_size())) return true;
  sink.report(catalog::out_of_range, span, volume.disk() ? "disk" : "max_size",
              "unset in a volume without `size`", "set")
      .with_fix(diagnostics::removal_fix(span));
  return false;
}

/// Docker's `local` driver passes its options to mount(2), so they can expose anything that the host has.
void check_local_driver(model::ExternalVolumeView external, DiagnosticSink& sink) {
  constexpr std::string_view harmless_types[] = {"ceph", "cifs", "nfs", "nfs4", "smb3", "tmpfs"};
  const auto option = [&](const std::string& name) { return external.options()[name].text().value_or(""); };
  const auto device = external.options()["device"];
  if (!device) return;
  const auto flags = split(option("o"), ",");
  const bool is_bind = contains(flags, "bind") || contains(flags, "rbind");
  if (is_bind ? !option("device").starts_with('/') || model::is_system_path(option("device"))
              : !contains(harmless_types, option("type"))) {
    sink.report(catalog::dangerous_path, device.span(), option("device"))
        .with_hint("mount the file system on the host, and use a directory in it as the `host_path`");
  }
}

/// Docker takes a name that is a path for a bind mount, and other drivers may mount a path in any option.
void check_driver_paths(model::ExternalVolumeView external, DiagnosticSink& sink) {
  const auto check = [&](model::Typed<std::string> path) {
    if (!path || !path->starts_with('/') || !model::is_system_path(*path)) return;
    sink.report(catalog::dangerous_path, path.span(), *path)
        .with_hint("use a dedicated directory, for example below /srv or the mount point of a disk");
  };
  check(external.name());
  if (external.driver() == "local") return check_local_driver(external, sink);
  for (const auto& [name, value] : external.options()) check(value.as_string());
}

/// Schedulers create a missing path as a directory, and have their own settings for propagation.
void validate_bind_mounts(const Model& model, DiagnosticSink& sink) {
  for (const auto& [mount, is_task] : all_mounts(model)) {
    const auto volume = model::as<VolumeView>(model, mount.volume());
    for (const auto& [name, field] :
         {std::pair{"type", volume.type()}, {"propagation", mount.propagation()}}) {
      if (field && volume->valid && (is_task || !volume.host_path()) &&
          sink.find(catalog::out_of_range.code, field.span()) == nullptr) {
        sink.report(catalog::out_of_range, field.span(), name,
                    is_task ? "unset for an app or a job on a scheduler"
                            : "unset for a volume without `host_path`",
                    "set")
            .with_fix(diagnostics::removal_fix(field.span()));
      }
    }
  }
}

/// Returns whether herdc reserves a directory for the service or the job that declares a volume. It has the
/// name of that owner, or that of a declaration inside it which nothing outside has too.
bool is_own_storage(const Model& model, VolumeView volume, const std::string& path) {
  const auto owner = volume->owner;
  if (!owner.valid() || !model::is_server_storage(path)) return false;
  const auto keyword = model::keyword_of(model, model[owner]);
  if (keyword != "service" && keyword != "job") return false;
  if (path == model::server_storage(model[owner].name)) return true;

  bool is_inside = false;
  for (const auto& one : model.declarations) {
    if (model::server_storage(one.name) != path) continue;
    if (one.owner != owner) return false;
    is_inside = true;
  }
  return is_inside;
}

bool validate_volume(const Model& model, VolumeView volume, DiagnosticSink& sink) {
  const bool valid = validate_volume_form(model, volume, sink);
  // A system path does not make the volume invalid, because the error can be suppressed.
  const auto mark = sink.mark();
  for (const auto path : volume.host_path().variants()) {
    // herdc's own servers get their directories as a default.
    if (path.is_set() && model::is_system_path(*path) && !is_own_storage(model, volume, *path) &&
        model::exposes_host(*path, is_mounted_writable(model, volume))) {
      sink.report(catalog::dangerous_path, path.span(), *path)
          .with_hint("use a dedicated directory, for example below /srv or the mount point of a disk");
    }
  }
  check_driver_paths(volume.external(), sink);
  model::attach_owner(*volume, mark, sink);
  return valid;
}

/// Applies the string types of the typed fields to the same settings in an app's `marathon` block.
void validate_raw_names(AppView app, DiagnosticSink& sink) {
  using schema::Scalar;
  const auto check_string = [&](Scalar type, const std::string& text, Span span) {
    if (text.find('\0') != std::string::npos) return;  // reported by the backend, for any string
    if (const auto problem = sema::validate_string_type(type, text); !problem.empty()) {
      sink.report(catalog::bad_text, span, text, sema::string_type_name(type), problem);
    }
  };
  for (const auto& [name, value] : model::raw_variables(*app)) {
    check_string(Scalar::env_name, name, AnyView(value).key_span());
  }
  for (const auto& [key, type] :
       {std::pair("label", Scalar::app_label_name), std::pair("sysctl", Scalar::sysctl_name)}) {
    for (const auto* value : model::raw_docker_parameters(*app, key)) {
      check_string(type, split(*AnyView(value).as_string(), "=").front(), value->span);
    }
  }
}

std::string format_amount(model::Bytes bytes) {
  return to_text(bytes);
}
std::string format_amount(Decimal number) {
  return number.to_text();
}

void validate_cpus(model::Typed<Decimal> cpus, DiagnosticSink& sink) {
  if (cpus && *cpus <= Decimal{}) {
    sink.report(catalog::out_of_range, cpus.span(), "cpus", "greater than zero", format_amount(*cpus));
  }
}

void validate_hosts(std::string_view field, model::ListView<model::Typed<HostId>> hosts,
                    DiagnosticSink& sink) {
  if (hosts && hosts.empty()) {
    sink.report(catalog::out_of_range, hosts.span(), field, "at least one active host", "none");
  }
}

void validate_batch_size(AnyView size, DiagnosticSink& sink) {
  if (!size || size.as<std::int64_t>().value_or(0) > 0 || model::batch_fraction(size)) return;
  const auto text = model::scalar_text(*size.raw()).value_or("");
  sink.report(catalog::out_of_range, size.span(), "batch_size",
              R"(a positive integer or a percentage above "0%" and up to "100%")",
              size.as_string() ? fmt::format("\"{}\"", printable(text)) : text)
      .with_hint(
          R"(write a number of instances such as `2` or a share such as `"25%"`, or remove the field)");
}

void validate_app(AppView app, DiagnosticSink& sink) {
  validate_raw_names(app, sink);
  for (const auto check : topology::health_checks_of(app)) validate_check_command(check.command(), sink);
  validate_batch_size(app.upgrade().batch_size(), sink);
}

/// Returns why several containers of a service cannot share a host, or "".
std::string replica_blocker(const Model& model, ServiceView service) {
  if (auto blocker = topology::colocation_blocker(model, service); !blocker.empty()) return blocker;
  for (const auto& [name, port] : service.ports()) {
    if (port.publish().value_or(true) &&
        (port.last() || port.host_port().value_or(port.listen().value_or(0)) + *service.replicas() > 65536)) {
      return fmt::format("port `{}` has no free number for each of them", name);
    }
  }
  for (const auto kind : {schema::BlockType::service, schema::BlockType::job}) {
    for (const auto id : model.of_kind(kind)) {
      for (std::int64_t number = 2; number <= *service.replicas(); ++number) {
        if (model[id].name == model::replica_name(service->name, number)) {
          return fmt::format("the name `{}` is taken", model[id].name);
        }
      }
    }
  }
  return "";
}

void validate_replicas(const Model& model, ServiceView service, DiagnosticSink& sink) {
  const auto count = service.replicas();
  if (count.value_or(1) == 1 || !service->valid) return;
  if (*count < 1 || *count > 64) {
    sink.report(catalog::out_of_range, count.span(), "replicas", "from 1 to 64", std::to_string(*count));
  } else if (const auto blocker = replica_blocker(model, service); !blocker.empty()) {
    sink.report(catalog::invalid_replicas, count.span(), service->path, blocker)
        .with_hint("remove `replicas`, and run the service on more hosts instead");
  }
}

void validate_service(ServiceView service, DiagnosticSink& sink) {
  validate_cpus(service.cpus(), sink);
  if (const auto memory = service.memory(); memory && memory->count < 6 << 20) {
    sink.report(catalog::out_of_range, memory.span(), "memory", "at least 6MiB, which is Docker's minimum",
                format_amount(*memory));
  }
  if (service.swap() && !service.memory() && service->valid) {
    sink.report(catalog::out_of_range, service.swap().span(), "swap", "unset in a service without `memory`",
                "set")
        .with_fix(diagnostics::removal_fix(service.swap().span()));
  }
  if (const auto pids = service.pids(); pids && *pids < 1) {
    sink.report(catalog::out_of_range, pids.span(), "pids", "at least 1", std::to_string(*pids));
  }
  validate_batch_size(service.upgrade().batch_size(), sink);
  validate_health_type(service.health(), false, sink);
  validate_check_command(service.health().command(), sink);
  for (const auto& [name, check] : service.checks()) validate_check(check, sink);
  validate_check(service.drift_check(), sink);
  validate_hosts("on", service.on(), sink);
}

/// Checks that each service alone fits on its hosts. `field` returns the resource `name` for both services
/// and `machines`. If several different limits exceed the capacity and none fits, the capacity is reported
/// instead.
template <class Field>
void validate_fit(const Model& model, std::string_view name, Field field, std::vector<DeclId>& invalid,
                  DiagnosticSink& sink) {
  std::map<DeclId, std::vector<ServiceView>> services_on;
  for (const auto service : all<ServiceView>(model)) {
    for (const auto host : service.on()) {
      if (auto& services = services_on[model.hosts[*host].machines];
          services.empty() || &*services.back() != &*service) {
        services.push_back(service);
      }
    }
  }
  for (auto& [group, services] : services_on) {
    const auto capacity = field(model::as<model::MachinesView>(model[group]));
    if (!capacity) continue;
    const auto fitting = std::erase_if(
        services, [&](auto service) { return !field(service) || *field(service) <= *capacity; });
    std::map<Span, std::string> limits;
    for (const auto service : services) {
      limits.emplace(field(service).span(),
                     fmt::format("`{}` needs {}", service->path, format_amount(*field(service))));
    }
    if (fitting == 0 && limits.size() > 1) {
      auto& finding =
          sink.report(catalog::out_of_range, capacity.span(), name,
                      "enough for at least one of the services on these hosts", format_amount(*capacity));
      for (const auto& [span, note] : limits) {
        if (finding.notes.size() < 3) finding.with_note(span, note);
      }
      continue;
    }
    for (const auto service : services) {
      const auto limit = field(service);
      sink.report(catalog::out_of_range, limit.span(), name,
                  fmt::format("at most {}, the capacity of a host in `{}`", format_amount(*capacity),
                              model[group].path),
                  format_amount(*limit))
          .with_note(capacity.span(), "the capacity is declared here")
          .with_fix(diagnostics::replacement_fix(limit.span(), format_amount(*capacity)));
      invalid.push_back(model.id_of(*service));
    }
  }
}

/// Returns the span of a host's own `address`, or else of that of its `machines`, or else of its group.
Span address_span(const Model& model, const model::Host& host) {
  if (const auto own = host.fields.find("address"); own != host.fields.end() && !own->second.is_none()) {
    return own->second.span;
  }
  const auto machines = model::as<model::MachinesView>(model[host.machines]);
  return machines ? machines.address().span() : model[host.machines].span;
}

void report_duplicate_address(const Model& model, const model::Host& first, const model::Host& second,
                              DiagnosticSink& sink) {
  const auto &other = model[first.machines], &group = model[second.machines];
  const auto span = address_span(model, second);
  auto& finding = sink.report(catalog::duplicate_address, span, first.name, second.name, second.address);
  const auto is_address = [](const auto& reading) {
    return reading.field == schema::field::machines::address;
  };
  if (first.machines != second.machines) {
    finding.with_note(address_span(model, first), fmt::format("`{}` assigns the address here", other.path))
        .with_hint(fmt::format("the addresses of `{}` and `{}` overlap; move one of them to another range",
                               other.path, group.path));
  } else if (std::ranges::any_of(group.host_readings, is_address)) {
    finding.with_hint(
        fmt::format("both hosts have the same `host.number`; set one address explicitly: `hosts = {{ \"{}\" "
                    "= {{ address = \"…\" }} }}`",
                    second.name));
  } else {
    const auto network = second.address.substr(0, second.address.rfind('.'));
    finding.with_hint("derive the address from `host`, as in \"10.0.0.\\(host.number)\"")
        .with_fix(diagnostics::replacement_fix(span, fmt::format("\"{}.\\(host.number)\"", network)));
  }
}

/// Reports the first duplicate. An address that failed to evaluate is empty.
void validate_addresses(const Model& model, DiagnosticSink& sink) {
  std::map<std::string, const model::Host*> owners;
  for (const auto& host : model.hosts) {
    if (host.address.empty() || !model[host.machines].in_use) continue;
    if (const auto [owner, inserted] = owners.emplace(host.address, &host); !inserted) {
      return report_duplicate_address(model, *owner->second, host, sink);
    }
  }
}

void validate_secret(model::SecretView secret, DiagnosticSink& sink) {
  if (!secret->valid) return;  // A field may be missing as the result of another error.
  std::vector<std::string> sources;
  for (const auto& entry : secret->fields) {
    namespace field = schema::field::secret;
    if (entry.field == field::mount_as || entry.field == field::owner || entry.field == field::mode) continue;
    if (entry.field == field::generate && !model::is_generated(secret)) continue;
    sources.push_back(fmt::format("`{}`", schema::info(entry.field).name));
  }
  if (sources.size() > 1) {
    sink.report(catalog::secret_form, secret->span, enumerate(sources)).with_hint("keep only one of them");
  } else if (const auto command = secret.command();
             command && (command.empty() || command.front()->empty())) {
    sink.report(catalog::empty_command, command.span())
        .with_hint("list the program and its arguments: `command = [\"pass\", \"show\", \"NAME\"]`");
  }
}

/// A container receives the file of a secret, like a read-only volume.
void check_secret_file(model::SecretView secret, DiagnosticSink& sink) {
  const auto path = secret.file();
  if (!path || !model::exposes_host(*path, false) || model::is_placed_secret(*path)) return;
  const auto mark = sink.mark();
  sink.report(catalog::dangerous_path, path.span(), *path)
      .with_hint(fmt::format("place the file in {}", model::placed_secrets_directory));
  model::attach_owner(*secret, mark, sink);
}

void validate_logins(const Model& model, DiagnosticSink& sink) {
  for (const auto& [registry, login] : model::all_logins(model)) {
    auto host = model::registry_host(registry);
    if (host.ends_with(".docker.io") || host.ends_with("hub.docker.com")) host = "docker.io";
    if (host != registry) {
      sink.report(catalog::out_of_range, login.key_span(), "login",
                  "named after the host[:port] in image references", registry)
          .with_hint(fmt::format("write `login \"{}\"`", host));
    }
    if (const auto& name = *login.username();
        name.empty() || name.find(':') != name.npos || printable(name) != name) {
      sink.report(catalog::out_of_range, login.username().span(), "username", "a name without `:`",
                  fmt::format("\"{}\"", printable(name)));
    }
    if (const auto secret = model::password_of(model, login);
        secret.file() || secret.marathon() || model::is_generated(secret)) {
      sink.report(catalog::out_of_range, login.password().span(), "password",
                  "a secret without `generate`, `file` or `marathon`", fmt::format("`{}`", secret->path))
          .with_hint(
              "without a `login`, Docker uses the credentials that `docker login` has stored on each "
              "machine");
    }
  }
}

void validate_build_secrets(const Model& model, ImageView image, DiagnosticSink& sink) {
  static const Regex plain_id("[A-Za-z0-9_.-]+");  // it becomes a field of the builder's `--secret` option
  for (const auto& [id, reference] : image.build_secrets()) {
    if (!plain_id.matches(id)) {
      sink.report(catalog::out_of_range, reference.key_span(), "build_secrets",
                  "a map whose keys consist of letters, digits, `_`, `.` and `-`", fmt::format("\"{}\"", id));
    }
    if (const auto secret = model::as<model::SecretView>(model, reference);
        secret.file() || secret.marathon()) {
      sink.report(catalog::out_of_range, reference.span(), id, "a secret without `file` or `marathon`",
                  fmt::format("`{}`", secret->path))
          .with_hint("herdc reads a build secret on the machine on which it runs; use another source");
    }
  }
}

/// The standard library's images are declared once for all clusters, with the tag of the first one.
void validate_debian_tag(const Model& model, DiagnosticSink& sink) {
  if (!model.cluster.valid()) return;
  const auto tag = model::ClusterView(model[model.cluster]).debian_tag();
  const auto first = std::ranges::find(model.declarations, schema::BlockType::cluster, &Declaration::kind);
  const auto shared = model::ClusterView(*first).debian_tag();
  if (!tag || !shared) return;
  // The other tags move from one release to the next, or do not name it.
  static const Regex named("[a-z]+(-.*)?"), moving("(latest|sid|testing|experimental|rc|[a-z]*stable)(-.*)?");
  if (!named.matches(*tag) || moving.matches(*tag)) {
    sink.report(catalog::out_of_range, tag.span(), "debian_tag",
                "a tag that starts with the code name of a Debian release", fmt::format("\"{}\"", *tag))
        .with_hint("for Debian 13, write \"trixie-slim\"; herd.lock pins its digest");
  } else if (*tag != *shared) {
    sink.report(catalog::out_of_range, tag.span().known() ? tag.span() : model[model.cluster].span,
                "debian_tag", fmt::format("\"{}\", as in the cluster `{}`", *shared, first->path),
                fmt::format("\"{}\"", *tag))
        .with_hint("the clusters of a project share the images of the standard library");
  }
}

}  // namespace

std::vector<DeclId> validate(const Model& model, DiagnosticSink& sink) {
  std::vector<DeclId> invalid;
  const auto validate_one = [&](auto view, auto validator) {
    const auto mark = sink.mark();
    validator(view, sink);
    if (sink.mark() != mark) invalid.push_back(model.id_of(*view));
  };
  validate_addresses(model, sink);
  validate_logins(model, sink);
  validate_bind_mounts(model, sink);
  validate_debian_tag(model, sink);
  // The parser skips Dockerfile instructions in a source file, so an image may lack its base for that reason.
  const bool lines_were_skipped = sink.find(catalog::other_language.code) != nullptr;
  for (const auto image : all<ImageView>(model)) {
    if (lines_were_skipped && !image.base().is_set() && !image.dockerfile().is_set()) {
      invalid.push_back(model.id_of(*image));
    } else {
      validate_one(image, validate_image);
      validate_build_secrets(model, image, sink);
    }
  }
  for (const auto service : all<ServiceView>(model)) validate_one(service, validate_service);
  for (const auto service : all<ServiceView>(model)) validate_replicas(model, service, sink);
  for (const auto id : validate_jobs(model, sink)) invalid.push_back(id);
  for (const auto id : validate_alerts(model, sink)) invalid.push_back(id);
  validate_fit(model, "memory", [](auto view) { return view.memory(); }, invalid, sink);
  validate_fit(model, "cpus", [](auto view) { return view.cpus(); }, invalid, sink);
  for (const auto app : all<AppView>(model)) validate_one(app, validate_app);
  for (const auto machines : all<model::MachinesView>(model)) validate_cpus(machines.cpus(), sink);
  for (const auto pool : all<model::SlavesView>(model)) {
    validate_cpus(pool.cpus(), sink);
    validate_hosts("hosts", pool.hosts(), sink);
  }
  for (const auto volume : all<VolumeView>(model)) {
    if (!validate_volume(model, volume, sink)) invalid.push_back(model.id_of(*volume));
  }
  for (const auto id : validate_networks(model, sink)) invalid.push_back(id);
  for (const auto secret : all<model::SecretView>(model)) {
    validate_one(secret, validate_secret);
    check_secret_file(secret, sink);
  }
  return invalid;
}

}  // namespace herdc::checks
