// Converts the volumes, the tmpfs mounts, the secrets and the configs of a Compose service.

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

#include "compiler/model/host_paths.h"
#include "compiler/support/base/regex.h"
#include "compiler/support/base/text.h"
#include "tools/import/compose_converter.h"

namespace herdc::importer {
namespace {

bool is_absolute_below(const std::string& path, const std::string& directory) {
  return (path + "/").starts_with(directory);
}

/// Returns the innermost directory that contains all relative paths of `project`, with a final slash.
std::string top_directory(const ComposeProject& project) {
  auto directory = project.directory;
  for (const auto& path : project.origins.paths_above) {
    while (!is_absolute_below(path, directory)) {
      directory.erase(directory.rfind('/', directory.size() - 2) + 1);
    }
  }
  return directory;
}

/// Converts a size such as "64m" to bytes. The number is limited, so that the result cannot overflow.
std::int64_t tmpfs_bytes(const std::string& size) {
  const auto unit = to_lower(size);
  const int shift = unit.ends_with('k') ? 10 : unit.ends_with('m') ? 20 : unit.ends_with('g') ? 30 : 0;
  return std::min(integer_of(size), std::int64_t{1} << 32) << shift;
}

/// Lets the users read a secret who could read `file`. By default, only that of the container can.
void set_permissions(Block& secret, const LocalFile& file) {
  constexpr unsigned readable_by_group = 040, readable_by_others = 04;
  if ((file.mode & readable_by_others) != 0) return secret.set("mode", "0444");
  if (file.owner != "0:0") secret.set("owner", file.owner);
  if ((file.mode & readable_by_group) != 0) secret.set("mode", "0440");
}

/// Returns whether every host has its own `path`, which a container only uses to see or to control that host.
/// A directory of a program, such as /etc/letsencrypt or /root/shop, is data.
bool belongs_to_host(const std::string& path) {
  static const Regex own(
      "/(etc|home|tmp|usr|var|var/lib|var/log)?|/(boot|dev|proc|run|sys)(/.*)?|.*\\.sock|"
      "/etc/(group|hostname|hosts|machine-id|os-release|passwd|resolv.conf|shadow)|"
      "/etc/ssl/certs(/ca-certificates.crt)?|"
      "/usr/(bin|sbin|lib|share/zoneinfo)(/.*)?|/var/lib/(containerd|dbus)(/.*)?|"
      "/var/lib/docker(/containers|/volumes)?|/var/log/journal");
  return own.matches(model::canonical_host_path(path)) || model::is_time_zone_file(path);
}

List values_of(const Block& block) {
  List values;
  for (const auto& field : block.fields) values.push_back(field.value);
  return values;
}

}  // namespace

/// Reports data that the other hosts lack. A deployment would start the service without it.
void ServiceConverter::list_to_copy(const std::string& what, const std::string& destination) {
  if (!context_.settings.has_other_hosts) return;
  const auto advice = fmt::format("to {} on each host, with its owners and modes", destination);
  draft_.remarks[{Remark::Kind::to_copy, advice}].insert(what);
}

void ServiceConverter::list_named_volume(const Input& volume, const std::string& docker_name) {
  static const Regex shared_or_volatile("nfs4?|cifs|smb3?|ceph|glusterfs|tmpfs");
  const auto options = volume["driver_opts"];
  if (const auto driver = volume["driver"].text("local"); driver != "local") {
    list_to_copy(docker_name, fmt::format("the Docker volume of that name, unless {} shares it,", driver));
  } else if (options["o"].text().find("bind") != std::string::npos) {
    list_to_copy(docker_name, "the `device` of that volume");
  } else if (!shared_or_volatile.matches(options["type"].text())) {
    list_to_copy(docker_name, "the Docker volume of that name");
  }
}

/// Returns the name of the block. It keeps Docker's name of the volume, so that the service finds the data.
Name ServiceConverter::declare_named_volume(const std::string& key) {
  const auto volume = project_.model["volumes"][key];
  const auto docker_name = volume["name"].text(key), driver = volume["driver"].text("local");
  volume["external"].accept();
  Map entries{{"driver", driver}, {"name", docker_name}}, options;
  for (const auto& option : volume["driver_opts"].items()) options.push_back({option.key(), option.text()});
  const auto has_secret = [&](const Entry& option) {
    return draft_.has_secret(option.key, std::get<std::string>(option.value.data));
  };
  if (std::ranges::any_of(options, has_secret)) {
    draft_.lose(volume["driver_opts"].path(),
                "they have a secret; create the volume on a host that lacks it");
  } else if (!options.empty()) {
    entries.push_back({"options", options});
  }
  const auto identity = "volume " + docker_name;  // unlike any path, even if the name looks like one
  if (context_.volumes.contains(identity)) return context_.volumes.at(identity);
  auto& block = draft_.add("volume", context_.has_several_projects ? docker_name : key);
  block.set("external", entries);
  list_named_volume(volume, docker_name);
  context_.volumes.emplace(identity, block.name);
  return block.name;
}

/// Returns `path`, with a variable in place of the Compose project's `top_directory`. The variable's value is
/// that directory if this machine is one of the hosts, and /srv/PROJECT otherwise.
Expression ServiceConverter::host_path_of(const std::string& path) {
  const bool is_relative =
      is_absolute_below(path, project_.directory) || project_.origins.paths_above.contains(path);
  if (project_.directory.size() < 2 || !is_relative) {
    if (!belongs_to_host(path)) list_to_copy(path, "the same path");
    return path;
  }
  const auto directory = top_directory(project_);
  const auto name = project_.model["name"].text();
  const auto on_host =
      context_.settings.is_local ? directory.substr(0, directory.size() - 1) : "/srv/" + name;
  if (!context_.directories.contains(project_.directory)) {
    auto& variable =
        draft_.add("variable", context_.has_several_projects ? name + "_directory" : "directory");
    variable.comment = "The directory on each host to which the relative paths of Compose refer.";
    variable.set("value", on_host);
    context_.directories.emplace(project_.directory, variable.name);
  }

  const auto& variable = context_.directories.at(project_.directory);
  const auto rest = path.substr(directory.size() - 1);
  if (!context_.settings.has_other_hosts) {
    draft_.approximate(relative(path), fmt::format("it is in `{}` on each host", variable.text()));
  }
  // Compose creates a missing directory, so the project runs on another machine, which has the data.
  const bool is_elsewhere = context_.settings.inspect(path).type.empty();
  list_to_copy(relative(path), on_host + rest + (is_elsewhere ? ", from where the project runs," : ""));
  return Interpolation{{variable, rest}};
}

Name ServiceConverter::declare_host_path(const std::string& path, const std::string& type) {
  if (context_.volumes.contains(path)) return context_.volumes.at(path);
  draft_.mounted_paths.insert(path);
  const auto& owner = block_.name.text();
  const auto last = path == "/" ? "host-root" : path.substr(path.rfind('/') + 1);
  const bool is_obvious = path.ends_with(".sock") || path == "/etc/localtime" || path == "/etc/timezone";
  auto& block = draft_.add("volume", is_obvious || last.starts_with(owner) ? last : owner + "-" + last);
  block.set("host_path", host_path_of(path));
  if (type != "directory" && !is_obvious) block.set("type", type);
  context_.volumes.emplace(path, block.name);
  return block.name;
}

/// Returns "file", "socket" or "directory".
std::string ServiceConverter::type_on_host(const std::string& path) const {
  const auto type = context_.settings.inspect(path).type;
  return type.empty() ? "directory" : type;
}

/// `config.mounts` copies a file to the generated directory, so it must be public and have no secret.
bool ServiceConverter::can_deliver(const std::string& path) const {
  constexpr unsigned readable_by_others = 04;
  if (draft_.private_paths.contains(path)) return false;
  const auto file = context_.settings.inspect(path);
  return file.text && (file.mode & readable_by_others) != 0 && !file.is_ignored &&
         !draft_.has_secret("", *file.text);
}

/// Returns whether a path of this machine is no part of the sources: git ignores it, or a container has
/// created it as another user.
bool ServiceConverter::has_data(const std::string& path) const {
  const auto file = context_.settings.inspect(path);
  return file.is_ignored ||
         (file.type == "directory" && file.owner != context_.settings.inspect(project_.directory).owner);
}

void ServiceConverter::add_mount(const Input& mount) {
  const auto type = mount["type"].text(), source = mount["source"].text();
  auto target = std::filesystem::path(mount["target"].text()).lexically_normal().string();
  if (target.size() > 1 && target.ends_with('/')) target.pop_back();
  if (type == "tmpfs") {
    return add_tmpfs(target, integer_of(mount["tmpfs"]["size"].text()), false, mount.path());
  }
  if (type != "bind" && type != "volume") return draft_.lose(mount.path(), "herd has no equivalent");
  const bool is_read_only = mount["read_only"].is_true();
  for (const auto& no_effect : {mount["consistency"], mount["bind"]["create_host_path"]}) no_effect.accept();
  if (!mount["bind"]["selinux"].text().empty()) {
    draft_.approximate(mount.path(), "the files are not relabeled, which matters only with SELinux");
  }
  std::optional<Name> volume;
  if (type == "bind") {
    const auto path =
        source == "/"
            ? source
            : "/" + std::string(trim(std::filesystem::path(source).lexically_normal().string(), "/"));
    if (is_read_only && is_absolute_below(path, context_.settings.directory) && can_deliver(path)) {
      return block_.put("config.mounts", target, relative(path), mount.path());
    }
    if (has_data(path)) draft_.private_paths.insert(path);
    volume = declare_host_path(path, type_on_host(source));
  } else if (source.empty()) {
    volume = draft_.add("volume", block_.name.text() + "-" + target.substr(target.rfind('/') + 1)).name;
    draft_.approximate(
        mount.path(),
        "the anonymous volume has a name; to adopt its data, remove this mount from the source");
    list_to_copy(mount.path(), "the Docker volume CLUSTER_" + volume->text());
  } else {
    volume = declare_named_volume(source);
  }
  Map entries{{"volume", *volume}};
  if (is_read_only) entries.push_back({"read_only", true});
  if (const auto propagation = mount["bind"]["propagation"].text("rprivate"); propagation != "rprivate") {
    entries.push_back({"propagation", propagation});
  }
  block_.put("mounts", target, entries.size() == 1 ? Expression(*volume) : entries, mount.path());
}

void ServiceConverter::add_tmpfs(const std::string& path, std::int64_t size, bool is_executable,
                                 const std::string& source) {
  Map entries;
  if (size > 0) entries.push_back({"size", model::Bytes{size}});
  if (is_executable) entries.push_back({"exec", true});
  block_.put("tmpfs", path, entries, source);
}

/// Converts an item of `tmpfs`, such as "/run:size=64m,exec".
void ServiceConverter::add_tmpfs_entry(const Input& entry) {
  const auto parts = split(entry.text(), ":"), options = split(parts.size() > 1 ? parts[1] : "rw", ",");
  std::int64_t size = 0;
  for (const auto& option : options) {
    static const Regex usual("rw|exec|noexec|nosuid|nodev|mode=1777");
    if (option.starts_with("size=") && !option.ends_with('%')) {
      size = tmpfs_bytes(option.substr(5));
    } else if (!usual.matches(option)) {
      draft_.lose(entry.path(), fmt::format("a tmpfs has no option `{}`", option));
    }
  }
  add_tmpfs(parts.front(), size, std::ranges::count(options, "exec") > 0, entry.path());
}

void ServiceConverter::add_config_file(const Input& use) {
  const auto config = project_.model["configs"][use["source"].text()];
  const auto target = use["target"].text("/" + config.key());
  config["name"].accept();
  if (const auto path = config["file"].text(); config["file"] && can_deliver(path)) {
    block_.put("config.mounts", target, relative(path), use.path());
  } else if (config["file"]) {
    const Map mount{{"volume", declare_host_path(path, type_on_host(path))}, {"read_only", true}};
    block_.put("mounts", target, mount, use.path());
  } else if (config["content"]) {
    const auto parts = secrets_.in(project_.origins.templates["configs"][config.key()]);
    block_.put("config.content", target,
               draft_.hide_secrets(block_.name, config.key(), config["content"].text(), parts), use.path());
  }
}

/// Compose mounts the file of a secret with its owner and its mode. One from a variable is readable by all.
void ServiceConverter::add_secret_file(const Input& use) {
  const auto secret = project_.model["secrets"][use["source"].text()];
  const auto name = replace_all(use["target"].text(secret.key()), "/run/secrets/", "");
  secret["name"].accept();
  if (secret["external"].is_true()) return draft_.lose(use.path(), "only Swarm has external secrets");
  if (name.find('/') != std::string::npos) {
    return draft_.lose(use.path(), "the file of a secret must be directly in /run/secrets");
  }
  Block wanted{"secret", "secret"};
  LocalFile file{.type = "file", .mode = 0444};
  if (const auto path = secret["file"].text(); secret["file"]) {
    file = context_.settings.inspect(path);
    if (!file.is_in_project) {
      return draft_.lose(use.path(),
                         fmt::format("{} is outside the project; declare a `secret` for it", path));
    }
    draft_.private_paths.insert(path);
    draft_.mounted_paths.insert(path);
    wanted.secret_value = file.text.value_or("");
    if (wanted.secret_value.empty()) {
      draft_.lose(use.path(), fmt::format("{} was not read; pass it to `herdc secret set`", relative(path)));
    }
    for (const auto* ignored_by_compose : {"uid", "gid", "mode"}) use[ignored_by_compose].accept();
  } else {
    const auto variable = secret["environment"].text();
    wanted.set("from_env", variable);
    draft_.approximate(use.path(),
                       fmt::format("each deployment sends your variable {} to the hosts", variable));
  }
  set_permissions(wanted, file);

  const auto key = fmt::format("{} {} {}", name, secret["file"].text(), to_source(values_of(wanted)));
  if (!context_.secret_files.contains(key)) {
    auto& block = draft_.add("secret", name);
    block.fields = wanted.fields;
    block.secret_value = wanted.secret_value;
    if (block.name.text() != name) block.set("mount_as", name);
    context_.secret_files.emplace(key, block.name);
  }
  block_.append("secrets", context_.secret_files.at(key), use.path());
}

}  // namespace herdc::importer
