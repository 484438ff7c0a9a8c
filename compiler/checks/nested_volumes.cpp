// The rule that root resolves no path through a directory that a container can write to. The container could
// replace a part of that path with a symbolic link to any directory of the host.

#include <map>
#include <set>

#include "compiler/checks/queries.h"
#include "compiler/checks/rules.h"
#include "compiler/model/apps.h"
#include "compiler/model/host_paths.h"
#include "compiler/model/instances.h"
#include "compiler/model/schedulers.h"
#include "compiler/model/topology/engines/kubernetes.h"
#include "compiler/model/topology/engines/nomad.h"

namespace herdc::checks {
namespace {

/// What happens at a path of a host.
enum class PathUse {
  resolved,  ///< root opens or mounts it
  writable,  ///< root mounts it, and a container can write to it
  agent,     ///< an agent follows paths below it as root, and its tasks can write to some of them
};

struct HostPath {
  std::string path;  ///< canonical
  PathUse use;
  Span span;
  const Declaration* user;
};

/// Collects the host paths of one declaration on one host.
class PathCollector {
 public:
  /// `host` is invalid for a task, whose values do not vary.
  PathCollector(const Declaration& user, HostId host, std::vector<HostPath>& paths)
      : user_(user), host_(host), paths_(paths) {}

  void add(std::string_view path, PathUse use, Span span) {
    if (path.starts_with('/')) paths_.push_back({model::canonical_host_path(path), use, span, &user_});
  }

  /// Adds the paths and `file://` URLs in `value`, at any depth.
  void add_all(model::View view, PathUse use) {
    const auto value = AnyView(view).at(host_);
    if (const auto text = value.as_string()) add(replace_all(*text, "file://", ""), use, value.span());
    for (const auto item : value.as_list()) add_all(item, use);
    for (const auto& [key, member] : value.as_map()) add_all(member, use);
  }

  void add_mounts(const Model& model, model::MapView<model::MountView> mounts) {
    for (const auto& [target, mount] : mounts) {
      const auto volume = model::as<VolumeView>(model, mount.volume());
      const auto use = use_of(mount.read_only().is_true());
      add_all(volume.host_path(), use);
      add_all(volume.external().name(), use);
      add_all(volume.external().options(), use);
    }
  }

  void add_raw_mounts() {
    for (const auto item : AnyView(model::raw_field(user_, {"container", "volumes"})).as_list()) {
      add_all(item.as_map()["host_path"],
              use_of(to_upper(item.as_map()["mode"].text().value_or("")) == "RO"));
    }
    for (const auto* value : model::raw_docker_parameters(user_, "volume")) add_volume_flag(AnyView(value));
    for (const auto* value : model::raw_docker_parameters(user_, "mount")) add_mount_flag(AnyView(value));
    for (const auto task : topology::raw_nomad_tasks(user_)) add_nomad_mounts(task["Config"].as_map());
    add_kubernetes_mounts(topology::raw_kubernetes_maps(user_));
  }

 private:
  static PathUse use_of(bool is_read_only) { return is_read_only ? PathUse::resolved : PathUse::writable; }

  /// Adds the value of `docker run --volume`, which is `SOURCE:TARGET[:OPTIONS]`.
  void add_volume_flag(AnyView value) {
    const auto parts = split(value.text().value_or(""), ":");
    if (parts.size() > 1) add(parts.front(), use_of(contains(split(parts.back(), ","), "ro")), value.span());
  }

  /// Adds the value of `docker run --mount`, which is a line of CSV.
  void add_mount_flag(AnyView value) {
    const auto fields = split(replace_all(value.text().value_or(""), "\"", ""), ",");
    const auto use = use_of(contains(fields, "readonly") || contains(fields, "ro"));
    for (const auto& field : fields) {
      const auto key = to_lower(field.substr(0, field.rfind('=')));
      if (key == "source" || key == "src" || key == "volume-opt=device") {
        add(field.substr(field.rfind('=') + 1), use, value.span());
      }
    }
  }

  void add_nomad_mounts(model::MapView<AnyView> config) {
    for (const auto item : config["volumes"].as_list()) add_volume_flag(item);
    for (const auto* key : {"mount", "mounts"}) {
      for (const auto item : config[key].as_list()) {
        const auto use = use_of(item.as_map()["readonly"].as<bool>().is_true());
        add_all(item.as_map()["source"], use);
        add_all(item.as_map()["volume_options"], use);
      }
    }
  }

  void add_kubernetes_mounts(const std::vector<model::MapView<AnyView>>& maps) {
    for (const auto volume : maps) {
      const auto path = volume["hostPath"].as_map()["path"];
      const auto writes = [&](auto mount) {
        return mount["mountPath"] && mount["name"].text() == volume["name"].text() &&
               !mount["readOnly"].template as<bool>().is_true();
      };
      if (path) add_all(path, use_of(std::ranges::none_of(maps, writes)));
    }
  }

  const Declaration& user_;
  HostId host_;
  std::vector<HostPath>& paths_;
};

/// Returns the kinds of hosts on which a task or a pool runs. A task can move, so all hosts of a kind count
/// as one. "" stands for Mesos agents, which Marathon and Chronos share.
std::vector<std::string> agent_kinds(const Model& model, const Declaration& declaration) {
  std::vector<std::string> kinds;
  if (model::engine_with(model, declaration, &schema::EngineTraits::uses_mesos)) kinds.emplace_back("");
  for (const auto& engine : schema::engines) {
    if (!engine.uses_mesos && model::runs_on(model, declaration, engine.name)) {
      kinds.emplace_back(engine.name);
    }
  }
  return kinds;
}

/// Returns the paths of each host, by its name. Agents are listed under `:` and their kind.
std::map<std::string, std::vector<HostPath>> paths_by_host(const Model& model) {
  std::map<std::string, std::vector<HostPath>> paths;
  const auto on_host = [&](const Declaration& user, HostId id) {
    const auto& group = model[model.hosts[id].machines];
    const auto kinds =
        group.kind == schema::BlockType::slaves ? agent_kinds(model, group) : std::vector<std::string>();
    return PathCollector(user, id, paths[kinds.empty() ? model.hosts[id].name : ":" + kinds.front()]);
  };
  for (const auto service : all<ServiceView>(model)) {
    for (const auto host : service.on()) {
      auto collector = on_host(*service, *host);
      collector.add_mounts(model, service.mounts());
      for (const auto device : service.devices()) collector.add_all(device.host_path(), PathUse::resolved);
    }
  }
  const auto add_task = [&](auto task) {
    for (const auto& kind : agent_kinds(model, *task)) {
      PathCollector collector(*task, {}, paths[":" + kind]);
      collector.add_mounts(model, task.mounts());
      collector.add_raw_mounts();
    }
  };
  std::ranges::for_each(all<AppView>(model), add_task);
  std::ranges::for_each(all<model::JobView>(model), add_task);
  for (const auto group : all<model::MachinesView>(model)) {
    for (const auto host : model.hosts_of(model.id_of(*group))) {
      on_host(*group, host).add_all(group.directories(), PathUse::resolved);
    }
  }
  for (const auto pool : all<model::SlavesView>(model)) {
    for (const auto host : model.hosts_of(model.id_of(*pool))) {
      auto collector = on_host(*pool, host);
      collector.add_all(pool.directories(), PathUse::resolved);
      collector.add_all(pool.nomad(), PathUse::resolved);
      const auto flags = pool.flags().at(host);
      if (!flags.contains("work_dir")) collector.add("/var/lib/mesos", PathUse::agent, pool->span);
      for (const auto& [name, value] : flags) {
        const bool holds_tasks = name.ends_with("_dir") && name != "log_dir";
        collector.add_all(value, holds_tasks ? PathUse::agent : PathUse::resolved);
      }
    }
  }
  // Any host may need a secret.
  for (const auto secret : all<model::SecretView>(model)) {
    for (auto& [host, own] : paths) PathCollector(*secret, {}, own).add_all(secret.file(), PathUse::resolved);
  }
  return paths;
}

using WritableDirectories = std::map<std::pair<std::string, PathUse>, const HostPath*>;

/// Returns a directory through which a container can redirect `inner`, or null.
const HostPath* writable_parent(const HostPath& inner, const WritableDirectories& directories) {
  const auto find = [&](const std::string& path, PathUse use) {
    const auto entry = directories.find({path, use});
    return entry == directories.end() ? nullptr : entry->second;
  };
  // A container cannot replace the directory that it mounts, but it can replace an agent's files in it.
  const auto* outer = inner.use == PathUse::agent ? find(inner.path, PathUse::writable) : nullptr;
  const bool is_of_agent = inner.user->kind == schema::BlockType::slaves;  // it may nest its own directories
  for (auto path = inner.path; outer == nullptr && path != "/";) {
    path.erase(std::max<std::size_t>(path.rfind('/'), 1));
    outer = find(path, PathUse::writable);
    if (outer == nullptr && !is_of_agent) outer = find(path, PathUse::agent);
  }
  return outer;
}

}  // namespace

void check_nested_volumes(const Model& model, DiagnosticSink& sink) {
  std::set<std::pair<Span, const Declaration*>> reported;
  for (const auto& [host, paths] : paths_by_host(model)) {
    WritableDirectories directories;
    for (const auto& path : paths) {
      if (path.use != PathUse::resolved) directories.emplace(std::pair(path.path, path.use), &path);
    }
    for (const auto& inner : paths) {
      const auto* outer = writable_parent(inner, directories);
      if (outer == nullptr || !reported.emplace(inner.span, inner.user).second) continue;
      const auto mark = sink.mark();
      sink.report(catalog::nested_volume, inner.span, inner.path, outer->path, outer->user->path)
          .with_note(outer->span, "a container could put a symbolic link to any path of the host in here")
          .with_hint(
              "use directories side by side, such as /srv/app/data and /srv/app/logs, or mount the outer one "
              "with `read_only = true`");
      model::attach_owner(*inner.user, mark, sink);
    }
  }
}

}  // namespace herdc::checks
