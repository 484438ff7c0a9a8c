// Converts the volumes, the tmpfs mounts, the secrets and the configs of a Compose service.

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

#include "compiler/support/base/regex.h"
#include "compiler/support/base/text.h"
#include "compiler/tools/import/compose_converter.h"

namespace herdc::importer {
namespace {

bool is_absolute_below(const std::string& path, const std::string& directory) {
  return (path + "/").starts_with(directory);
}

/// Converts a size such as "64m" to bytes. The number is limited, so that the result cannot overflow.
std::int64_t tmpfs_bytes(const std::string& size) {
  const auto unit = to_lower(size);
  const int shift = unit.ends_with('k') ? 10 : unit.ends_with('m') ? 20 : unit.ends_with('g') ? 30 : 0;
  return std::min(integer_of(size), std::int64_t{1} << 32) << shift;
}

}  // namespace

/// Returns the name of the block. It keeps Docker's name of the volume, so that the service finds the data.
Name ServiceConverter::declare_named_volume(const std::string& key) {
  const auto volume = project_.model["volumes"][key];
  const auto docker_name = volume["name"].text(key), driver = volume["driver"].text("local");
  volume["external"].accept();
  Map entries{{"driver", driver}, {"name", docker_name}}, options;
  for (const auto& option : volume["driver_opts"].items()) options.push_back({option.key(), option.text()});
  if (!options.empty()) entries.push_back({"options", options});
  const auto identity = "volume " + docker_name;  // unlike any path, even if the name looks like one
  if (context_.volumes.contains(identity)) return context_.volumes.at(identity);
  auto& block = draft_.add("volume", context_.has_several_projects ? docker_name : key);
  block.set("external", entries);
  context_.volumes.emplace(identity, block.name);
  return block.name;
}

Name ServiceConverter::declare_host_path(const std::string& path, const std::string& type) {
  if (context_.volumes.contains(path)) return context_.volumes.at(path);
  const auto& owner = block_.name.text();
  const auto last = path == "/" ? "host-root" : path.substr(path.rfind('/') + 1);
  const bool is_obvious = path.ends_with(".sock") || path == "/etc/localtime" || path == "/etc/timezone";
  auto& block = draft_.add("volume", is_obvious || last.starts_with(owner) ? last : owner + "-" + last);
  block.set("host_path", path);
  if (type != "directory" && !is_obvious) block.set("type", type);
  if (is_absolute_below(path, context_.settings.directory)) {
    draft_.approximate(path, "the relative path has become this absolute one, on each host");
  }
  context_.volumes.emplace(path, block.name);
  return block.name;
}

/// Returns "file", "socket" or "directory".
std::string ServiceConverter::type_on_host(const std::string& path) const {
  if (running_ == nullptr) return context_.settings.type_of(path);
  return running_->mount_types.contains(path) ? running_->mount_types.at(path) : "directory";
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
    // `config.mounts` copies the file to the generated directory, so it must be public and have no secret.
    const bool is_local =
        is_read_only && running_ == nullptr && is_absolute_below(path, context_.settings.directory);
    if (const auto text = is_local ? context_.settings.read_public(path) : std::nullopt;
        text && !draft_.has_secret("", *text)) {
      return block_.put("config.mounts", target, relative(path), mount.path());
    }
    volume = declare_host_path(path, type_on_host(source));
  } else if (source.empty()) {
    volume = draft_.add("volume", block_.name.text() + "-" + target.substr(target.rfind('/') + 1)).name;
    draft_.approximate(mount.path(),
                       "the anonymous volume has a name; to adopt its data, use `herdc import host`");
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
  if (config["file"]) {
    block_.put("config.mounts", target, relative(config["file"].text()), use.path());
  } else if (config["content"]) {
    block_.put("config.content", target,
               draft_.hide_secrets(block_.name, config.key(), config["content"].text()), use.path());
  }
}

/// The name of a secret is that of its file in the container.
void ServiceConverter::add_secret_file(const Input& use) {
  const auto secret = project_.model["secrets"][use["source"].text()];
  const auto file = replace_all(use["target"].text(secret.key()), "/run/secrets/", "");
  secret["name"].accept();
  if (secret["external"].is_true()) return draft_.lose(use.path(), "only Swarm has external secrets");
  const auto path = secret["file"].text(), variable = secret["environment"].text();
  if (secret["file"] && !context_.settings.is_in_project(path)) {
    return draft_.lose(use.path(), fmt::format("{} is outside the project; declare a `secret` for it", path));
  }
  const auto argument = (relative(path).starts_with('-') ? "./" : "") + relative(path);  // not an option
  const auto field = secret["file"] ? Field{.key = "command", .value = List{"cat", argument}}
                                    : Field{.key = "from_env", .value = variable};
  auto* block = draft_.find(file);
  if (block == nullptr || block->kind != "secret" || block->fields.front().value != field.value) {
    block = &draft_.add("secret", file);
    block->fields = {field};
  }
  if (block->name.text() != file) {
    draft_.lose(use.path(), fmt::format("its file is now /run/secrets/{}", block->name.text()));
  }
  if (!secret["file"]) {
    draft_.approximate(use.path(),
                       fmt::format("each deployment sends your variable {} to the hosts", variable));
  }
  draft_.approximate(use.path(), "the file has no final newline, and only the container's user can read it");
  block_.append("secrets", block->name, use.path());
}

}  // namespace herdc::importer
