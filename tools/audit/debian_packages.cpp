#include "tools/audit/debian_packages.h"

#include <fmt/format.h>

#include <algorithm>

namespace herdc::tools {
namespace {

/// Limits the memory for a hostile image. Debian has about 70,000 packages.
constexpr std::size_t max_packages = 100'000;

/// Removes the first line from `text`, and returns it.
std::string_view take_line(std::string_view& text) {
  const auto line = text.substr(0, text.find('\n'));
  text.remove_prefix(std::min(text.size(), line.size() + 1));
  return line;
}

/// Returns one spelling for "/bin/sh" and "usr/bin/sh", because packages list files under either.
std::string_view without_usr(std::string_view path) {
  if (path.starts_with('/')) path.remove_prefix(1);
  return path.starts_with("usr/") ? path.substr(4) : path;
}

/// Returns the package that a file such as "var/lib/dpkg/info/libc6:amd64.list" describes, or "".
std::string_view described_package(std::string_view path) {
  if (!path.starts_with(oci::dpkg_info)) return {};
  const auto name = path.substr(oci::dpkg_info.size());
  return name.substr(0, std::min(name.find(':'), name.rfind('.')));
}

/// Returns the version of each package. Source: deb822(5), and dpkg's order of the fields.
std::map<std::string_view, std::string_view> package_versions(const oci::FileTree& tree) {
  constexpr std::string_view package_field = "Package: ", version_field = "Version: ";
  std::map<std::string_view, std::string_view> versions;
  const auto status = tree.files.find(oci::dpkg_status);
  if (status == tree.files.end()) return versions;
  std::string_view text = status->second.entry->text, package;
  while (!text.empty() && versions.size() < max_packages) {
    const auto line = take_line(text);
    if (line.starts_with(package_field)) package = line.substr(package_field.size());
    if (line.starts_with(version_field) && !package.empty()) {
      versions[package] = line.substr(version_field.size());
    }
  }
  return versions;
}

/// Calls `visit(package, path)` for each line of dpkg's lists of files.
void for_each_packaged_file(const oci::FileTree& tree, const auto& visit) {
  std::set<const oci::LayerEntry*> seen;  // any number of hard links can share one list
  for (const auto& [path, file] : tree.files) {
    const auto package = described_package(path);
    if (package.empty() || !seen.insert(file.entry).second) continue;
    for (std::string_view text = file.entry->text; !text.empty();) visit(package, take_line(text));
  }
}

}  // namespace

PackageChanges::PackageChanges(const oci::FileTree& audited, const oci::FileTree& rebuilt) {
  const auto before = package_versions(audited), after = package_versions(rebuilt);
  for (const auto& [package, version] : before) {
    if (const auto other = after.find(package); other == after.end()) {
      changes_.emplace(package, fmt::format("the new build lacks package {:.100}", package));
    } else if (other->second != version) {
      changes_.emplace(package, fmt::format("package {:.100} changed from {:.100} to {:.100}", package,
                                            version, other->second));
    }
  }
  for (const auto& [package, version] : after) {
    if (!before.contains(package)) {
      changes_.emplace(package, fmt::format("the new build adds package {:.100}", package));
    }
  }

  for (const auto* tree : {&rebuilt, &audited}) {
    // Only existing files are kept, so that a hostile list cannot fill the memory.
    std::set<std::string_view> existing;
    for (const auto& [path, file] : tree->files) existing.insert(without_usr(path));
    for_each_packaged_file(*tree, [&](std::string_view package, std::string_view listed) {
      const auto path = without_usr(listed);
      if (!existing.contains(path)) return;
      if (tree == &rebuilt) packaged_.insert(path);
      if (const auto change = changes_.find(package); change != changes_.end()) {
        changed_files_.emplace(path, &change->second);
      }
    });
  }
}

std::string PackageChanges::explain(std::string_view path) const {
  if (!changes_.empty() && path.starts_with(oci::dpkg_status)) return "the list of packages changed";
  if (const auto change = changes_.find(described_package(path)); change != changes_.end()) {
    return change->second;
  }
  const auto file = changed_files_.find(without_usr(path));
  return file == changed_files_.end() ? "" : *file->second;
}

bool PackageChanges::is_packaged(std::string_view path) const {
  return packaged_.contains(without_usr(path));
}

}  // namespace herdc::tools
