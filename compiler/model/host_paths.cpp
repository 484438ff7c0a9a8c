#include "compiler/model/host_paths.h"

#include <algorithm>
#include <array>

#include "compiler/support/base/text.h"

namespace herdc::model {
namespace {

/// These directories and everything in them belong to the operating system, the container engine or the
/// agent.
constexpr auto system_trees = std::to_array<std::string_view>({"/bin",
                                                               "/boot",
                                                               "/dev",
                                                               "/etc",
                                                               "/lib",
                                                               "/lib32",
                                                               "/lib64",
                                                               "/libx32",
                                                               "/proc",
                                                               "/root",
                                                               "/run",
                                                               "/sbin",
                                                               "/sys",
                                                               "/usr",
                                                               "/var/lib/apt",
                                                               "/var/lib/containerd",
                                                               "/var/lib/docker",
                                                               "/var/lib/dpkg",
                                                               "/var/lib/herd/agent",
                                                               "/var/lib/systemd",
                                                               "/var/lock",
                                                               "/var/spool/cron"});
/// These contain one of the above. Their other subdirectories are ordinary.
constexpr auto system_parents =
    std::to_array<std::string_view>({"/", "/var", "/var/lib", "/var/lib/herd", "/var/spool"});
/// Many programs keep files in these. Source: Filesystem Hierarchy Standard 3.0.
constexpr auto shared_directories = std::to_array<std::string_view>(
    {"/home", "/media", "/opt", "/tmp", "/var/cache", "/var/log", "/var/tmp"});
/// Subdirectories of /run that system services own.
constexpr auto system_runtime_trees = std::to_array<std::string_view>(
    {"/run/containerd", "/run/dbus", "/run/docker", "/run/lock", "/run/systemd", "/run/udev", "/run/user"});

bool is_at_or_below(std::string_view path, std::string_view directory) {
  return path.starts_with(directory) && (path.size() == directory.size() || path[directory.size()] == '/');
}

template <class Directories>
bool is_in_any(std::string_view path, const Directories& directories) {
  return std::ranges::any_of(directories, [&](auto directory) { return is_at_or_below(path, directory); });
}

/// Removes empty and `.` components from an absolute path, and resolves the symbolic link /var/run.
std::string canonical_host_path(std::string_view path) {
  if (!path.starts_with('/')) return std::string(path);
  auto parts = split(path, "/");
  std::erase_if(parts, [](const auto& part) { return part.empty() || part == "."; });
  if (parts.size() >= 2 && parts[0] == "var" && parts[1] == "run") parts.erase(parts.begin());
  return "/" + join(parts, "/");
}

bool has_parent_component(std::string_view path) {
  return std::ranges::count(split(path, "/"), "..") > 0;
}

}  // namespace

bool is_system_path(std::string_view path) {
  const auto canonical = canonical_host_path(path);
  return has_parent_component(path) || std::ranges::count(system_parents, canonical) > 0 ||
         is_in_any(canonical, system_trees);
}

bool is_time_zone_file(std::string_view path) {
  return path == "/etc/localtime" || path == "/etc/timezone";
}

bool is_shared_directory(std::string_view path) {
  return std::ranges::count(shared_directories, canonical_host_path(path)) > 0;
}

bool is_private_runtime_directory(std::string_view path) {
  const auto canonical = canonical_host_path(path);
  return canonical.starts_with("/run/") && !has_parent_component(path) &&
         !is_in_any(canonical, system_runtime_trees);
}

}  // namespace herdc::model
