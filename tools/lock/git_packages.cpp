#include "tools/lock/git_packages.h"

#include <fmt/format.h>

#include <algorithm>
#include <ostream>

#include "compiler/formats/artifact/advice.h"
#include "compiler/formats/dockerfile/git_ignore.h"
#include "compiler/frontend/load/packages.h"
#include "compiler/frontend/load/paths.h"
#include "compiler/support/platform/disk.h"
#include "compiler/support/platform/git.h"
#include "compiler/support/platform/subprocess.h"

namespace herdc::pin {
namespace {

/// Replaces the directory `root` of the project with the regular files of `package`.
Status install_package(const FileSystem& package, const tools::Project& project, const std::string& root) {
  std::vector<std::string> paths;
  if (const auto problem = sema::collect_files(package, "", paths)) return Failure{*problem};
  // Neither the digest nor a review with git would cover these.
  for (const auto& ignored : dockerfile::git_ignored_files(package, paths)) std::erase(paths, ignored);
  const auto top = platform::Directory::open(project.root + "/.");
  const auto parent = top ? top->make_below(parent_path(root)) : top.failure();
  if (!parent) return parent.failure();
  const auto name = base_name(root), staging = "." + name + ".herd-new";
  const auto remove = [&](const std::string& entry) {
    const auto found = parent->entry(entry);
    return found && found->exists() ? parent->remove_all(entry) : success();
  };
  if (auto removed = remove(staging); !removed) return removed;
  for (const auto& path : paths) {
    const auto bytes = package.read(path, sema::max_input_bytes);
    const auto directory =
        bytes ? parent->make_below(join_path(staging, parent_path(path))) : bytes.failure();
    if (!directory) return directory.failure();
    const unsigned mode = package.status(path).executable ? 0755 : 0644;
    if (auto made = directory->create_file(base_name(path), *bytes, mode); !made) return made;
  }
  if (auto removed = remove(name); !removed) return removed;
  return parent->rename_to(staging, *parent, name);
}

/// Returns the commit that was installed, which must be `expected` unless that is empty.
Result<std::string> fetch_package(const sema::GitPackage& wanted, const std::string& expected,
                                  const tools::Project& project, const std::string& root,
                                  Environment& environment) {
  const platform::TemporaryDirectory clone;
  const auto commit = platform::fetch_tag(wanted.url, wanted.tag, clone, environment);
  if (!commit) return commit;
  if (!expected.empty() && *commit != expected) {
    return Failure{artifact::advice("the tag has moved from {} to {}; to accept that, pass `--refresh {}`",
                                    expected.substr(0, 12), commit->substr(0, 12), root)};
  }
  std::vector<std::string> notes;
  const auto files = platform::open_revision(clone.path(), *commit, notes, environment);
  if (!files) return files.failure();
  if ((*files)->status(std::string(sema::package_file)).kind != FileKind::regular) {
    return Failure{fmt::format("the repository has no `{}` file", sema::package_file)};
  }
  const auto installed = install_package(**files, project, root);
  return installed ? commit : installed.failure();
}

/// Returns whether the directory `root` has exactly the files that herd.lock records for a git package.
bool is_unmodified(const pipeline::Compilation& compilation, const std::string& root) {
  const auto& lock = compilation.lock;
  const auto package = compilation.program.packages.find(root);
  return lock.git_packages.contains(root) && package != compilation.program.packages.end() &&
         (!lock.packages.contains(root) || lock.packages.at(root) == package->second.digest);
}

/// Returns the digest that the package had before this run, or "" if it is new.
std::string known_digest(const pipeline::Compilation& compilation, const std::string& root) {
  if (compilation.lock.packages.contains(root)) return compilation.lock.packages.at(root);
  return compilation.program.packages.contains(root) ? compilation.program.packages.at(root).digest : "";
}

}  // namespace

Status vendor_git_packages(const tools::Project& project, const pipeline::Compilation& compilation,
                           const Settings& settings, std::vector<std::string>& unreviewed,
                           Environment& environment) {
  auto lock = compilation.lock;
  if (!lock.usable) return success();  // reported by the next step
  for (const auto& [root, wanted] : compilation.program.git_packages) {
    const bool refreshes = settings.refreshes(root);
    const bool exists = project.files->status(root).kind != FileKind::missing;
    auto& pin = lock.git_packages[root];
    const bool is_pinned = pin.url == wanted.url && pin.tag == wanted.tag && !refreshes;
    if (is_pinned && exists) continue;
    if (exists && !refreshes && !is_unmodified(compilation, root)) {
      return Failure{artifact::advice(
          "`{0}` has files that herdc did not fetch; to replace them, pass `--refresh {0}`", root)};
    }
    const auto commit = fetch_package(wanted, is_pinned ? pin.commit : "", project, root, environment);
    if (!commit) {
      return Failure{
          fmt::format("cannot fetch {} of {}: {}", wanted.tag, wanted.url, commit.failure().message)};
    }
    // The commit alone proves nothing, because a branch can pair any commit with harmless files.
    const auto digest = sema::package_digest(root, *project.files);
    if (*commit != pin.commit || !digest || *digest != known_digest(compilation, root)) {
      lock.packages.erase(root);
      unreviewed.push_back(root);
    }
    pin = {wanted.url, wanted.tag, *commit};
    if (auto saved = tools::write_lock_file(project, lock); !saved) return saved;
    if (!settings.quiet) {
      environment.out << fmt::format("fetched {} ({:.12}) into {}\n", wanted.tag, *commit, root);
    }
  }
  return success();
}

}  // namespace herdc::pin
