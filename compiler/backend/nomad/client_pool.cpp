#include "compiler/backend/nomad/client_pool.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "compiler/model/credentials/logins.h"
#include "compiler/model/instances.h"
#include "compiler/model/schedulers.h"
#include "compiler/model/workloads.h"
#include "compiler/support/base/text.h"

namespace herdc::nomad {
namespace {

using artifact::Document;

/// The default of `allow_caps`. Source: Nomad 1.11, `drivers/shared/capabilities/defaults.go`.
constexpr std::array default_capabilities = {"AUDIT_WRITE", "CHOWN",  "DAC_OVERRIDE",     "FOWNER",  "FSETID",
                                             "KILL",        "MKNOD",  "NET_BIND_SERVICE", "SETFCAP", "SETGID",
                                             "SETPCAP",     "SETUID", "SYS_CHROOT"};

/// The keys that a pool's `nomad` cannot set, with hints.
constexpr std::array<std::pair<std::string_view, std::string_view>, 13> reserved_client_keys = {{
    {"name", "a client is named after its host"},
    {"region", "the certificates are for the region `global`"},
    {"advertise", "set the pool's `address`"},
    {"addresses", "the client's API is available only on its own host"},
    {"server", "declare a service from `std.nomad.server`"},
    {"acl.enabled", "the clients use ACLs if their servers do"},
    {"tls.ca_file", "the clients take it from the secrets of their servers"},
    {"tls.cert_file", "the clients take it from the secrets of their servers"},
    {"tls.key_file", "the clients take it from the secrets of their servers"},
    {"client.enabled", "the hosts of a pool are always clients"},
    {"client.servers", "set the pool's `masters`"},
    {"client.meta", "set the pool's `attributes`"},
    {"client.network_interface", "the client uses the interface that has the route to its servers"},
}};

/// Returns "UID:GID" for a numeric user, and "" for a user name, which the host cannot resolve.
std::string numeric_owner(const std::string& user) {
  const auto parts = split(user, ":");
  if (!std::ranges::all_of(parts, [](const auto& part) { return parse_integer(part).has_value(); })) {
    return "";
  }
  return parts.size() == 1 ? user + ":0" : user;
}

class ClientPoolBuilder {
 public:
  ClientPoolBuilder(const model::Model& model, model::DeclId pool, DiagnosticSink& sink)
      : model_(model), pool_(model[pool]), service_(*pool_.masters()), span_(pool_->span), sink_(sink) {}

  ClientPool build() && {
    add_defaults();
    add_servers();
    find_package();
    for (const auto app : model::all<model::AppView>(model_)) add_needs(app);
    for (const auto id : model_.of_kind(schema::BlockType::job)) add_needs(model::JobView(model_[id]));
    auto& allowed = set("plugin.docker.config.allow_caps", Document::array(span_));
    for (const auto& [name, span] : capabilities_) allowed.add(Document::string(name, span));
    for (const auto& [registry, login] : model::logins_of(model_, model_.id_of(*pool_))) {
      set("plugin.docker.config.auth.config",
          Document::string(fmt::format("{}/config.json", model::agent_docker_directory), login.key_span()));
    }
    merge(result_.config, pool_.nomad(), "");
    result_.private_entries = backend::private_entries(model_, model_.id_of(*pool_), sink_);
    return std::move(result_);
  }

 private:
  /// Sets the value at a dotted path, and returns it.
  Document& set(std::string_view path, Document value) {
    auto* object = &result_.config;
    for (auto dot = path.find('.'); dot != std::string_view::npos; dot = path.find('.')) {
      object = &object->object_at(std::string(path.substr(0, dot)), value.span);
      path.remove_prefix(dot + 1);
    }
    return object->put(std::string(path), std::move(value));
  }

  void enable(std::string_view path, Span reason) {
    if (result_.config.find(path) == nullptr) set(path, Document::boolean(true, reason));
  }

  void add_defaults() {
    set("data_dir", Document::string("/var/lib/nomad", span_));
    set("addresses.http", Document::string("127.0.0.1", span_));
    set("consul.auto_advertise", Document::boolean(false, span_));
    set("consul.client_auto_join", Document::boolean(false, span_));
    enable("disable_update_check", span_);
    enable("client.enabled", span_);
    set("client.preferred_address_family", Document::string("ipv4", span_));
    // The driver would also delete the images of services, and those that a rollback needs.
    set("plugin.docker.config.gc.image", Document::boolean(false, span_));
    if (const auto cpus = pool_.cpus()) {  // jobs request 1000 MHz for each CPU
      set("client.cpu_total_compute", Document::integer(cpus->millionths() / 1000, cpus.span()));
    }
    if (const auto memory = pool_.memory()) {
      set("client.memory_total_mb", Document::integer(memory->count >> 20, memory.span()));
    }
    for (const auto* name : default_capabilities) capabilities_.emplace(name, span_);
  }

  void report_servers(const std::string& problem, const std::string& hint) {
    sink_
        .report(catalog::incomplete_nomad_service, pool_.masters().span(), pool_->path, model_[service_].path,
                problem)
        .with_note(model_[service_].span, "the service is declared here")
        .with_hint(hint);
  }

  void add_servers() {
    const auto servers = topology::nomad_servers(model_, service_);
    result_.servers = servers.rpc;
    if (!model::ServiceView(model_[service_]).ports().contains("rpc")) {
      report_servers("it has no port `rpc`", "add `ports { rpc = 4647 }`, or use `std.nomad.server`");
    }
    auto& list = set("client.servers", Document::array(pool_.masters().span()));
    for (const auto& server : servers.rpc) {
      list.add(Document::joined(fmt::format("{}:{}", server.address, server.port), server.origins));
    }
    if (servers.token) enable("acl.enabled", servers.token.span);
    if (!servers.ca) return;
    if (!servers.client_certificate) {
      return report_servers(
          "it has the output `ca`, but not `client_certificate`",
          "add that output, with the name of a secret that holds a certificate and its key");
    }
    for (const auto* key : {"tls.http", "tls.rpc", "tls.verify_server_hostname", "tls.verify_https_client"}) {
      enable(key, servers.ca.span);
    }
    const auto add_file = [&](std::string_view key, const model::SecretOutput& output) {
      set(key, Document::string("/var/lib/herd/agent/secrets/" + output.secret->name, output.span));
    };
    add_file("tls.ca_file", servers.ca);
    add_file("tls.cert_file", servers.client_certificate);
    add_file("tls.key_file", servers.client_certificate);
  }

  /// Chooses the pool's own package, or else the one that the image of its servers installs.
  void find_package() {
    result_.package = pool_.package();
    for (const auto* image :
         model::image_ancestry(model_, model::ServiceView(model_[service_]).image().raw())) {
      for (const auto step : model::ImageView(*image).steps()) {
        if (!result_.package && step.package().name() == "nomad") result_.package = step.package();
      }
    }
    if (!result_.package) {
      sink_.report(catalog::no_nomad_package, span_, pool_->path)
          .with_hint(
              "set `package` to a Debian package that contains /usr/bin/nomad, or use `std.nomad.server`");
    } else if (const auto key = result_.package.key()) {
      sink_.report(catalog::out_of_range, key.span(), "key", "unset for Nomad clients", key->path)
          .with_hint("remove `key`, so that `herdc lock` pins the package by its checksum");
    }
  }

  /// Enables the features that an app or a job needs, if it runs on the pool's servers.
  template <class Task>
  void add_needs(Task task) {
    if (!task->valid || model::scheduler_on(model_, *task, "nomad") != service_) return;
    if (!task.image()) enable("plugin.raw_exec.config.enabled", task->span);
    for (const auto name : task.capabilities().add()) capabilities_.emplace(*name, name.span());
    if (const auto timeout = task.stop_timeout(); timeout && timeout->milliseconds > kill_timeout_) {
      kill_timeout_ = timeout->milliseconds;
      set("client.max_kill_timeout", Document::string(fmt::format("{}ms", kill_timeout_), timeout.span()));
    }
    for (const auto& [path, mount] : task.mounts()) {
      const auto volume = model::as<model::VolumeView>(model_, mount.volume());
      if (volume.host_path() || volume.external()) {
        enable("plugin.docker.config.volumes.enabled", mount.span());
      }
      add_directory(volume, task.user() ? task.user() : image_user(task.image()));
    }
    add_raw_needs(task.nomad().task()["Config"].as_map());
  }

  void add_raw_needs(model::MapView<model::AnyView> config) {
    if (config["privileged"].as<bool>().is_true()) {
      enable("plugin.docker.config.allow_privileged", config["privileged"].span());
    }
    for (const auto* key : {"volumes", "mount", "mounts"}) {
      if (config[key]) enable("plugin.docker.config.volumes.enabled", config[key].span());
    }
    for (const auto name : config["cap_add"].as_list()) {
      if (const auto text = name.as_string()) capabilities_.emplace(*text, name.span());
    }
  }

  model::Typed<std::string> image_user(model::Typed<model::DeclId> image) const {
    for (const auto* ancestor : model::image_ancestry(model_, image.raw())) {
      if (const auto user = model::ImageView(*ancestor).user()) return user;
    }
    return {};
  }

  void add_directory(model::VolumeView volume, model::Typed<std::string> user) {
    const auto path = volume.host_path().uniform();
    if (!path) return;
    const auto owner = numeric_owner(volume.owner().value_or(user.value_or("0")));
    result_.directories.try_emplace(
        *path, HostDirectory{owner.empty() ? "0:0" : owner,
                             {path.span(), volume.owner() ? volume.owner().span() : user.span()}});
  }

  /// Merges the keys of `raw` into `object`, whose dotted path is `prefix`.
  void merge(Document& object, model::MapView<model::AnyView> raw, const std::string& prefix) {
    for (const auto& [key, value] : raw) {
      if (!value) continue;
      const auto path = prefix + key;
      const auto* existing = object.as_object()->contains(key) ? &object.as_object()->at(key) : nullptr;
      const bool is_block = existing != nullptr && existing->as_object() != nullptr;
      const auto reserved =
          std::ranges::find_if(reserved_client_keys, [&](const auto& row) { return row.first == path; });
      if (reserved != reserved_client_keys.end()) {
        sink_
            .report(catalog::reserved_raw_key, value.key_span(), path, "the Nomad clients",
                    "herdc manages it")
            .with_hint(std::string(reserved->second));
      } else if (is_block && value.as_map()) {
        merge(object.object_at(key, value.span()), value.as_map(), path + ".");
      } else if (is_block) {
        sink_.report(catalog::wrong_type, value.span(), path, "a map", "another value")
            .with_hint("write a block, which is merged with the generated one");
      } else {
        object.put(key, convert(value, path));
      }
    }
  }

  Document convert(model::AnyView value, const std::string& path) {
    if (const auto flag = value.as<bool>(); flag.exists()) return Document::boolean(*flag, value.span());
    if (const auto integer = value.as<std::int64_t>()) return Document::integer(*integer, value.span());
    if (const auto number = value.as<Decimal>()) return Document::number(*number, value.span());
    if (const auto text = value.as_string()) return Document::string(*text, value.span());
    if (const auto time = value.as<model::Duration>()) {
      return Document::string(fmt::format("{}ms", time->milliseconds), value.span());
    }
    auto result = value.as_list() ? Document::array(value.span()) : Document::object(value.span());
    for (const auto item : value.as_list()) result.add(convert(item, path));
    if (value.as_map()) {
      merge(result, value.as_map(), path + ".");
    } else if (!value.as_list()) {
      sink_
          .report(catalog::wrong_type, value.span(), path, "a string, number, bool, duration, list or map",
                  "another value")
          .with_hint("write a size as `mib(SIZE)`; list a secret in `secrets` and refer to its file");
    }
    return result;
  }

  const model::Model& model_;
  const model::SlavesView pool_;
  const model::DeclId service_;
  const Span span_;
  DiagnosticSink& sink_;
  ClientPool result_{pool_, {}, {}, Document::object(span_), {}, {}};
  std::map<std::string, Span> capabilities_;
  std::int64_t kill_timeout_ = 30'000;  ///< in milliseconds; starts at Nomad's default
};

}  // namespace

ClientPool build_client_pool(const model::Model& model, model::DeclId pool, DiagnosticSink& sink) {
  const auto mark = sink.mark();
  auto clients = ClientPoolBuilder(model, pool, sink).build();
  model::attach_owner(model[pool], mark, sink);
  return clients;
}

Document host_config(const model::Model& model, model::SlavesView pool, model::HostId id) {
  const auto& host = model.hosts[id];
  auto config = Document::object(host.span);
  config.on_one_line = true;
  config.put("name", Document::string(host.name, host.span));
  for (const auto& [name, value] : model::host_attributes(model, pool, id)) {
    config.object_at("client", host.span)
        .object_at("meta", host.span)
        .put(name, Document::string(model::word(model, value), value.span));
  }
  return config;
}

}  // namespace herdc::nomad
