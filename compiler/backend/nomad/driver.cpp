// Translates the command, the container options and the volumes of a task.

#include <fmt/format.h>

#include "compiler/backend/nomad/job_builder.h"
#include "compiler/images/config_entries.h"
#include "compiler/images/data_owner.h"
#include "compiler/images/deployed_reference.h"
#include "compiler/images/run_options.h"
#include "compiler/model/secret_strings.h"
#include "compiler/model/topology/task_names.h"
#include "compiler/support/base/text.h"
#include "compiler/support/base/utf8.h"

namespace herdc::nomad {
namespace {

namespace field = schema::field;

/// Escapes a string of the driver's configuration, which the client evaluates as an HCL template.
std::string escaped(std::string_view value) {
  return replace_all(replace_all(value, "${", "$${"), "%{", "%%{");
}

Document literal(std::string_view value, Span span) {
  return text(escaped(value), span);
}

void put_words(JobBuilder& builder, const std::string& name, model::ListView<model::AnyView> words) {
  if (!words) return;
  auto& list = builder.config.put(name, Document::array(words.span()));
  list.on_one_line = true;
  for (const auto value : words) {
    list.add(model::is_template(value) ? text("${" + model::argument_variable(value) + "}", value.span())
                                       : literal(builder.word(value), value.span()));
  }
}

/// Sets an entry of a map. In JSON, the driver accepts a map only inside a list.
void put_entry(Document& object, const std::string& map, std::string_view key, std::string_view value,
               Span span) {
  auto& list = object.as_object()->try_emplace(map, Document::array(span)).first->second;
  if (list.as_array()->empty()) list.add(Document::object(span));
  list.on_one_line = true;
  list.as_array()->front().put(escaped(key), literal(value, span));
}

void put_shell_arguments(JobBuilder& builder) {
  const auto cmd = builder.app.cmd();
  append(builder.config, "args", text("-c", cmd.span())).on_one_line = true;
  append(builder.config, "args", literal(builder.word(model::AnyView(cmd.raw())), cmd.span()));
}

void put_host_command(JobBuilder& builder) {
  const auto app = builder.app;
  if (!app.cmd()) {
    builder.sink.report(catalog::nothing_to_run, app->span, app->name).with_hint("set `image` or `cmd`");
    return;
  }
  const auto report = [&](Span span, std::string_view what) {
    builder.sink.report(catalog::needs_image, span, what, app->name).with_hint("set `image`");
  };
  for (const auto id :
       {field::app::mounts, field::app::pids, field::app::ulimits, field::app::shm_size,
        field::app::capabilities, field::app::read_only, field::app::tmpfs, field::app::init,
        field::app::sysctls, field::app::secrets, field::app::config, field::app::force_pull}) {
    if (const model::AnyView value(app->find(id)); value && !(value.as_list() && value.as_list().empty())) {
      report(value.span(), schema::info(id).name);
    }
  }
  if (app.network() == "bridge") report(app.network().span(), "network = \"bridge\"");
  if (app.log().driver()) report(app.log().driver().span(), "driver");
  builder.task.put("Driver", text("raw_exec", app.cmd().span()));
  builder.config.put("command", text("/bin/sh", app.cmd().span()));
  put_shell_arguments(builder);
}

void put_command(JobBuilder& builder) {
  if (const auto cmd = builder.app.cmd()) {
    // The driver's `command` would keep the entrypoint of the image.
    append(builder.config, "entrypoint", text("/bin/sh", cmd.span())).on_one_line = true;
    return put_shell_arguments(builder);
  }
  put_words(builder, "entrypoint", builder.job.entrypoint());
  put_words(builder, "args", builder.workload.args());
}

void put_image(JobBuilder& builder) {
  const auto image = builder.workload.image();
  builder.task.put("Driver", text("docker", image.span()));
  builder.config.put("image", text(image::deployed_reference(builder.cluster.images, *image), image.span()));
}

void put_flag(JobBuilder& builder, const char* name, model::Typed<bool> flag) {
  if (flag.exists()) builder.config.put(name, Document::boolean(*flag, flag.span()));
}

void put_tmpfs(JobBuilder& builder, const std::string& path, model::TmpfsView tmpfs) {
  const auto span = tmpfs.span();
  if (tmpfs.exec().is_true()) {
    builder.unsupported(tmpfs.exec().span(), "exec = true",
                        "use a volume; Nomad mounts a tmpfs with `noexec`");
  }
  auto options = record(span);
  if (const auto size = tmpfs.size()) options.put("size", Document::integer(size->count, size.span()));
  options.put("mode", Document::integer(01777, span));
  append(builder.config, "mount",
         record(span, "type", text("tmpfs", span), "target", literal(path, tmpfs.key_span()), "tmpfs_options",
                std::move(options)));
}

void put_container_options(JobBuilder& builder) {
  const auto workload = builder.workload;
  auto& config = builder.config;
  for (const auto& option : image::run_options(builder.model, workload, builder.sink)) {
    const std::string_view value = option.value;
    const auto equals = value.find('=');
    if (option.name == "ulimit" || option.name == "sysctl") {
      put_entry(config, option.name, value.substr(0, equals), value.substr(equals + 1), option.span);
    } else if (option.name.starts_with("cap-")) {
      append(config, replace_all(option.name, "-", "_"), text(to_lower(value), option.span)).on_one_line =
          true;
    }
  }
  for (const auto& [path, tmpfs] : workload.tmpfs()) put_tmpfs(builder, path, tmpfs);
  if (const auto size = workload.shm_size()) {
    config.put("shm_size", Document::integer(size->count, size.span()));
  }
  if (const auto pids = workload.pids()) config.put("pids_limit", Document::integer(*pids, pids.span()));
  put_flag(builder, "readonly_rootfs", workload.read_only());
  put_flag(builder, "init", workload.init());
  put_flag(builder, "force_pull", builder.app.force_pull());
}

void put_logging(JobBuilder& builder) {
  const auto log = builder.workload.log();
  if (!log.driver() && log.options().empty()) return;
  auto& logging = builder.config.put(
      "logging",
      record(log.span(), "type", literal(log.driver().value_or("json-file"), log.driver().span())));
  for (const auto& option : image::log_options(builder.model, log)) {
    if (const auto equals = option.value.find('='); option.name == "log-opt") {
      put_entry(logging, "config", option.value.substr(0, equals), option.value.substr(equals + 1),
                option.span);
    }
  }
}

void put_job_options(JobBuilder& builder) {
  const auto job = builder.job;
  auto& config = builder.config;
  if (const auto path = job.workdir()) config.put("work_dir", literal(*path, path.span()));
  if (const auto name = job.hostname().uniform()) config.put("hostname", literal(*name, name.span()));
  for (const auto server : job.dns()) {
    append(config, "dns_servers", literal(*server.uniform(), server.span()));
  }
  for (const auto& [name, address] : job.extra_hosts()) {
    append(config, "extra_hosts", literal(name + ":" + *address.uniform(), address.span()));
  }
}

/// Writes each file of `config` with a template that has no actions, and mounts it.
void put_config_files(JobBuilder& builder) {
  const auto config = builder.workload.config();
  if (!config) return;
  const auto files = image::config_entries(builder.model, config, builder.declaration, builder.sink);
  if (!files) return;
  for (const auto& entry : files->entries) {
    const auto span = entry.span;
    const auto with_directory = [&](Document target) {
      target.parts = {config.to().span()};
      return target;
    };
    const auto content = entry.bytes();
    const bool is_secret = model::is_template(entry.content.uniform());
    const auto path = (is_secret ? "secrets/config" : "local/config") + entry.target;
    if (utf8::first_invalid(content) || path.find("${") != std::string::npos) {
      builder.sink
          .report(catalog::config_file, span, entry.subject, "Nomad requires UTF-8, and a path without `${`")
          .with_hint("add the file to the image");
    }
    auto file = Document::object(span);
    // Nomad rejects an empty template.
    auto body = is_secret ? text(secret_template(builder, model::assembled_name(content), ""), span)
                          : text(content.empty() ? "{{``}}" : replace_all(content, "{{", "{{`{{`}}"),
                                 image::content_span(entry));
    if (is_secret) file.put("ChangeMode", text("noop", span));
    put_members(file, "DestPath", with_directory(text(path, span)), "EmbeddedTmpl", std::move(body), "Perms",
                text(entry.is_executable() ? "0555" : "0444", span));
    append(builder.task, "Templates", std::move(file));
    auto mount =
        record(span, "type", text("bind", span), "source", with_directory(literal(path, span)), "target",
               with_directory(literal(entry.target, span)), "readonly", Document::boolean(true, span));
    append(builder.config, "mount", std::move(mount));
  }
}

void put_host_directory(JobBuilder& builder, const std::string& target, model::MountView mount,
                        model::VolumeView volume) {
  const auto path = volume.host_path().uniform();
  if (!path) {
    builder.sink.report(catalog::volume_varies_by_host, mount.span(), volume->name)
        .with_note(volume.host_path().span(), "the path is set here")
        .with_hint("mount a volume whose `host_path` is the same on all hosts");
    return;
  }
  append(builder.config, "mount",
         record(mount.span(), "type", text("bind", mount.span()), "source", literal(*path, path.span()),
                "target", literal(target, mount.key_span()), "readonly",
                Document::boolean(mount.read_only().is_true(), mount.read_only().span())));
}

void put_external_volume(JobBuilder& builder, const std::string& target, model::MountView mount,
                         model::VolumeView volume) {
  const auto source = volume.external();
  auto driver = record(source.span(), "name", literal(*source.driver(), source.driver().span()));
  for (const auto& [name, value] : source.options()) {
    put_entry(driver, "options", name, builder.word(value), value.span());
  }
  append(builder.config, "mount",
         record(mount.span(), "type", text("volume", mount.span()), "source",
                literal(source.name().value_or(volume->name),
                        source.name() ? source.name().span() : volume->span),
                "target", literal(target, mount.key_span()), "readonly",
                Document::boolean(mount.read_only().is_true(), mount.read_only().span()), "volume_options",
                record(source.span(), "driver_config", std::move(driver))));
}

/// Requests a dynamic host volume. launch.sh creates one with this name on as many clients as there are
/// tasks.
void put_persistent_volume(JobBuilder& builder, const std::string& target, model::MountView mount,
                           model::VolumeView volume) {
  const auto span = mount.span();
  if (builder.job) {
    return builder.unsupported(span, "size",
                               "mount a volume with a `host_path` or an `external` volume in a job");
  }
  auto request =
      record(span, "Type", text("host", span), "Source", text(builder.id + "." + volume->name, span),
             "AccessMode", text("single-node-single-writer", span), "AttachmentMode",
             text("file-system", span), "Sticky", Document::boolean(true, span));
  builder.group.object_at("Volumes", span).put(volume->name, std::move(request));
  append(
      builder.task, "VolumeMounts",
      record(span, "Volume", text(volume->name, volume->span), "Destination", text(target, mount.key_span()),
             "ReadOnly", Document::boolean(mount.read_only().is_true(), mount.read_only().span())));
  const auto owner = volume.owner().value_or(image::data_owner(builder.model, builder.workload));
  if (owner.empty()) return;
  const auto owner_span =
      volume.owner() ? volume.owner().span() : image::data_owner_span(builder.model, builder.workload);
  builder.root.object_at("Meta", span).put("org.herdc.owner." + volume->name, text(owner, owner_span));
}

void put_mounts(JobBuilder& builder) {
  for (const auto& [target, mount] : builder.workload.mounts()) {
    const model::VolumeView volume(builder.model[*mount.volume()]);
    if (volume.host_path()) {
      put_host_directory(builder, target, mount, volume);
    } else if (volume.external()) {
      put_external_volume(builder, target, mount, volume);
    } else {
      put_persistent_volume(builder, target, mount, volume);
    }
  }
}

}  // namespace

void put_host_entries(const JobBuilder& builder, Document& config) {
  for (const auto& entry : topology::task_host_entries(builder.model, builder.declaration, "nomad")) {
    append(config, "extra_hosts", Document::joined(entry.to_text(), entry.origins));
  }
}

void build_driver(JobBuilder& builder) {
  const auto workload = builder.workload;
  auto& task = builder.task;
  if (const auto user = workload.user()) task.put("User", text(*user, user.span()));
  if (const auto signal = workload.stop_signal()) task.put("KillSignal", text(*signal, signal.span()));
  if (const auto timeout = workload.stop_timeout()) {
    task.put("KillTimeout", nanoseconds(*timeout, timeout.span()));
  }
  if (builder.app.cmd() && !workload.args().empty()) {
    builder.invalid(
        workload.args().span(), "it sets both `cmd` and `args`",
        "`cmd` runs in a shell and replaces the image's entrypoint; `args` are passed to the entrypoint");
  }
  if (!workload.image()) return put_host_command(builder);
  put_image(builder);
  put_command(builder);
  put_container_options(builder);
  put_logging(builder);
  put_job_options(builder);
  put_host_entries(builder, builder.config);
  put_mounts(builder);
  put_config_files(builder);
}

}  // namespace herdc::nomad
