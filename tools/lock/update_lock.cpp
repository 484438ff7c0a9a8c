#include "tools/lock/update_lock.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <ostream>
#include <set>

#include "compiler/formats/artifact/advice.h"
#include "compiler/model/topology/architectures.h"
#include "compiler/pipeline/registry.h"
#include "compiler/pipeline/standard_pins.h"
#include "compiler/support/base/overlay_file_system.h"
#include "compiler/support/platform/random.h"
#include "tools/lock/pin_addresses.h"
#include "tools/lock/pin_images.h"
#include "tools/lock/pin_packages.h"
#include "tools/project/check.h"

namespace herdc::pin {
namespace {

using tools::CompiledProject;
using tools::Project;
using tools::ProjectCheck;

/// Everything that can be pinned, in all clusters and in all compiled environments.
struct Pinnable {
  std::vector<image::ThirdPartyImage> third_party;
  std::vector<PinnedFile> debs;
  std::set<std::string> images, dns_names;
  std::map<std::string, std::string> packages;  ///< digests by directory
};

/// Returns the digests of the top-level packages by directory. Nested packages are part of their parent.
std::map<std::string, std::string> packages_of(const sema::Program& program) {
  std::map<std::string, std::string> digests;
  for (const auto& [root, package] : program.packages) {
    if (!package.inner) digests[root] = package.digest;
  }
  return digests;
}

/// Returns true if locking resolves all errors. A changed package counts only if `--refresh` names it.
bool can_lock(const CompiledProject& run, const Settings& settings) {
  const auto& locked = run.compilation.lock.packages;
  const bool accepted = std::ranges::all_of(packages_of(run.compilation.program), [&](const auto& package) {
    const auto known = locked.find(package.first);
    return known == locked.end() || known->second == package.second || settings.refreshes(package.first);
  });
  return accepted && std::ranges::all_of(run.sink.sorted(), [](const auto& d) {
           return !is_error(d.code.severity) || d.code.number == catalog::unlocked_package.code.number ||
                  d.code.number == catalog::changed_package.code.number;
         });
}

/// Fails for a git package that has no digest, which means that it awaits its review.
Status check_reviews(const pipeline::Compilation& compilation, const Settings& settings) {
  if (settings.accepts_fetched_packages || !compilation.lock.usable) return success();
  for (const auto& [root, wanted] : compilation.program.git_packages) {
    if (compilation.lock.packages.contains(root)) continue;
    return Failure{
        fmt::format("the package `{}` has not been accepted; review it, and run `herdc lock`", root)};
  }
  return success();
}

std::set<std::string> dns_names_of(const ProjectCheck& check) {
  std::set<std::string> names;
  for (const auto& run : check.runs) names.merge(std::set(run->compilation.lowered.dns_names));
  return names;
}

Pinnable find_pinnable(const ProjectCheck& check, const Settings& settings) {
  Pinnable found;
  found.dns_names = dns_names_of(check);
  found.packages = packages_of(check.runs.front()->compilation.program);
  for (const auto& run : check.runs) {
    for (const auto& cluster : run->compilation.clusters) {
      std::ranges::move(image::third_party_images(cluster.model), std::back_inserter(found.third_party));
      for (const auto& package : image::third_party_packages(cluster.model)) {
        found.debs.push_back(pinned_file(package, cluster.model, settings));
      }
      for (const auto id : cluster.model.of_kind(schema::BlockType::image)) {
        found.images.insert(cluster.model[id].name);
      }
    }
  }
  return found;
}

/// Returns herd.lock with the ordinals, node ports and standard pins that a build would add.
sema::Lock with_new_entries(const ProjectCheck& check) {
  auto lock = check.runs.front()->compilation.lowered.lock;
  DiagnosticSink repeated;
  for (const auto& run : check.runs) {
    for (const auto& cluster : run->compilation.clusters) {
      for (const auto& [service, ordinals] : cluster.model.ordinals) {
        lock.ordinals[cluster.tree.name][service] = ordinals;
      }
      pipeline::record_standard_pins(cluster.model, image::third_party_images(cluster.model), lock);
      // Each compilation has chosen its node ports without knowing those of the others.
      backend::assign_node_ports(cluster.model, cluster.tree.name, lock.node_ports, repeated);
    }
  }
  return lock;
}

/// Returns an error message if `--refresh` names something that does not exist.
std::optional<std::string> unknown_refresh(const Settings& settings, const Pinnable& pinnable) {
  auto names = pinnable.images;
  names.insert(pinnable.dns_names.begin(), pinnable.dns_names.end());
  for (const auto& use : pinnable.third_party) {
    if (use.name.digest.empty()) names.insert(use.name.text());
  }
  for (const auto& deb : pinnable.debs) names.insert(deb.name);
  for (const auto& [root, digest] : pinnable.packages) names.insert(root);
  for (const auto& name : settings.refresh) {
    if (!names.contains(name) && std::ranges::none_of(pinnable.third_party, [&](const auto& use) {
          return names_image(name, use.name);
        })) {
      return artifact::advice(
          "`--refresh {}` does not match a base image, image or package; possible values are: {}", name,
          fmt::join(names, ", "));
    }
  }
  return std::nullopt;
}

/// Increments the rebuild counter of each refreshed image, which changes its tag and those of derived images.
void force_rebuilds(const std::set<std::string>& images, const Settings& settings, sema::Lock& lock) {
  for (const auto& image : images) {
    if (!settings.refreshes(image)) continue;
    ++lock.rebuilds[image];
    for (auto& [tree, builds] : lock.builds) {
      for (const auto* architecture : topology::all_architectures) {
        builds.erase(image::build_key(image, architecture));
      }
    }
  }
}

void print_packages(const sema::Lock& before, const std::map<std::string, std::string>& packages,
                    Environment& environment) {
  for (const auto& [root, digest] : packages) {
    const auto known = before.packages.find(root);
    const bool same = known != before.packages.end() && known->second == digest;
    if (!same) environment.out << fmt::format("{} {}\n", root, digest);
  }
}

}  // namespace

sema::Lock with_project_id(sema::Lock lock) {
  if (lock.project_id.empty()) lock.project_id = platform::random_hex(32);
  return lock;
}

Result<LockUpdate> update_lock(const Project& project, tools::CompileSettings compile,
                               const Settings& settings, RegistryLogins& logins, Environment& environment) {
  compile.last = pipeline::Phase::graph;
  auto check = check_project(project, compile);
  if (const auto reviewed = check_reviews(check.runs.front()->compilation, settings); !reviewed) {
    return reviewed.failure();
  }
  const auto previous = check.runs.front()->compilation.lock;
  // The rest of the source cannot be checked before the hosts have their addresses.
  auto overlay = std::make_unique<OverlayFileSystem>(*project.files);
  auto& overlaid = overlay->contents;
  const Project resolved{project.root, project.entry, std::move(overlay)};
  if (auto lock = previous; lock.usable) {
    if (const auto pinned = pin_addresses(dns_names_of(check), settings, lock, environment); !pinned) {
      return pinned.failure();
    }
    overlaid[std::string(pipeline::lock_file)] = sema::write_lock(lock);
    if (lock != previous) check = check_project(resolved, compile);
  }
  for (auto& run : check.runs) {
    if (!can_lock(*run, settings)) return LockUpdate{.invalid = std::move(run)};
  }
  const auto& first = check.runs.front()->compilation;
  const auto pinnable = find_pinnable(check, settings);
  if (const auto problem = unknown_refresh(settings, pinnable)) return Failure{*problem};

  auto lock = with_new_entries(check);
  if (!settings.quiet) print_packages(lock, pinnable.packages, environment);
  lock.packages = pinnable.packages;
  std::erase_if(lock.git_packages,
                [&](const auto& entry) { return !first.program.git_packages.contains(entry.first); });
  for (const auto& run : check.runs) {
    for (const auto& cluster : run->compilation.clusters) logins.add(cluster.model);
  }
  bool complete = pin_images(pinnable.third_party, logins, settings, lock, environment);
  complete &= pin_files(pinnable.debs, settings, lock.debs, environment);
  const bool pinned_any =
      lock.bases != first.lock.bases || lock.verdicts != first.lock.verdicts || lock.debs != first.lock.debs;
  if (!complete && !pinned_any) return LockUpdate{};
  if (complete && tools::sees_all_users(project, first, compile.choices)) {
    std::erase_if(lock.addresses,
                  [&](const auto& entry) { return !pinnable.dns_names.contains(entry.first); });
    prune_pins(pinnable.third_party, settings, lock, environment);
    prune_file_pins(pinnable.debs, settings, lock.debs, environment);
  }
  force_rebuilds(pinnable.images, settings, lock);
  return LockUpdate{std::move(lock), previous, complete};
}

}  // namespace herdc::pin
