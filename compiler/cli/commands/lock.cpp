#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <ostream>
#include <set>

#include "compiler/backend/registry.h"
#include "compiler/cli/commands.h"
#include "compiler/cli/lock_steps.h"
#include "compiler/cli/project.h"
#include "compiler/model/topology/architectures.h"
#include "compiler/support/base/overlay_file_system.h"
#include "compiler/support/base/text.h"
#include "compiler/support/platform/random.h"
#include "compiler/tools/pin/git_packages.h"
#include "compiler/tools/pin/pin_addresses.h"
#include "compiler/tools/pin/pin_images.h"
#include "compiler/tools/pin/pin_packages.h"

namespace herdc::cli {
namespace {

constexpr std::uint64_t max_entry_bytes = 16u << 20;

/// Everything that can be pinned, in all clusters and in all compiled environments.
struct Pinnable {
  std::vector<image::ThirdPartyImage> third_party;
  std::vector<pin::PinnedFile> debs;
  std::set<std::string> images, dns_names;
  std::map<std::string, std::string> packages;  ///< digests by directory
};

bool refresh_names(const Options& options, const std::string& name) {
  return std::ranges::find(options.refresh, name) != options.refresh.end();
}

/// Returns the digests of the top-level packages by directory. Nested packages are part of their parent.
std::map<std::string, std::string> packages_of(const sema::Program& program) {
  std::map<std::string, std::string> digests;
  for (const auto& [root, package] : program.packages)
    if (!package.inner) digests[root] = package.digest;
  return digests;
}

/// Returns true if locking resolves all errors. A changed package counts only if `--refresh` names it.
bool can_lock(const CompiledProject& run, const Options& options) {
  const auto& locked = run.compilation.lock.packages;
  const bool accepted = std::ranges::all_of(packages_of(run.compilation.program), [&](const auto& package) {
    const auto known = locked.find(package.first);
    return known == locked.end() || known->second == package.second ||
           refresh_names(options, package.first) || refresh_names(options, "all");
  });
  return accepted && std::ranges::all_of(run.sink.sorted(), [](const auto& d) {
           return !is_error(d.code.severity) || d.code.number == catalog::unlocked_package.code.number ||
                  d.code.number == catalog::changed_package.code.number;
         });
}

std::set<std::string> dns_names_of(const ProjectCheck& check) {
  std::set<std::string> names;
  for (const auto& run : check.runs) names.merge(std::set(run->compilation.lowered.dns_names));
  return names;
}

Pinnable find_pinnable(const ProjectCheck& check, const Options& options) {
  Pinnable found;
  found.dns_names = dns_names_of(check);
  found.packages = packages_of(check.runs.front()->compilation.program);
  for (const auto& run : check.runs)
    for (const auto& cluster : run->compilation.clusters) {
      std::ranges::move(image::third_party_images(cluster.model), std::back_inserter(found.third_party));
      for (const auto& package : image::third_party_packages(cluster.model))
        found.debs.push_back(pin::pinned_file(package, cluster.model, pin_settings(options)));
      for (const auto id : cluster.model.of_kind(schema::BlockType::image))
        found.images.insert(cluster.model[id].name);
    }
  return found;
}

/// Returns herd.lock with the ordinals and node ports that the compilations have assigned.
sema::Lock with_new_ordinals(const ProjectCheck& check) {
  auto lock = check.runs.front()->compilation.lowered.lock;
  DiagnosticSink repeated;
  for (const auto& run : check.runs)
    for (const auto& cluster : run->compilation.clusters) {
      for (const auto& [service, ordinals] : cluster.model.ordinals)
        lock.ordinals[cluster.tree.name][service] = ordinals;
      // Each compilation has chosen its node ports without knowing those of the others.
      backend::assign_node_ports(cluster.model, cluster.tree.name, lock.node_ports, repeated);
    }
  return lock;
}

/// Returns an error message if `--refresh` names something that does not exist.
std::optional<std::string> unknown_refresh(const Options& options, const Pinnable& pinnable) {
  auto names = pinnable.images;
  names.insert(pinnable.dns_names.begin(), pinnable.dns_names.end());
  for (const auto& use : pinnable.third_party)
    if (use.name.digest.empty()) names.insert(use.name.text());
  for (const auto& deb : pinnable.debs) names.insert(deb.name);
  for (const auto& [root, digest] : pinnable.packages) names.insert(root);
  for (const auto& name : options.refresh)
    if (name != "all" && !names.contains(name) &&
        std::ranges::none_of(pinnable.third_party,
                             [&](const auto& use) { return pin::names_image(name, use.name); }))
      return fmt::format(
          "`--refresh {}` does not match a base image, image or package; possible values are: {}", name,
          fmt::join(names, ", "));
  return std::nullopt;
}

/// Increments the rebuild counter of each refreshed image, which changes its tag and those of derived images.
void force_rebuilds(const std::set<std::string>& images, const Options& options, sema::Lock& lock) {
  for (const auto& image : images) {
    if (!refresh_names(options, image)) continue;
    ++lock.rebuilds[image];
    for (auto& [tree, builds] : lock.builds)
      for (const auto* architecture : topology::all_architectures)
        builds.erase(image::build_key(image, architecture));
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

/// Returns whether this run has seen every user of herd.lock. It has not if the options select one variant of
/// the project, or if another entry file in the directory shares the lock.
bool sees_all_users(const Project& project, const pipeline::Compilation& c, const Options& options) {
  if (options.choices != sema::BuildConfig{}) return false;
  const auto is_other_entry = [&](const std::string& name) {
    if (!name.ends_with(".herd") || c.sources.find(name)) return false;
    const auto text = project.files->read(name, max_entry_bytes);
    return !text || ("\n" + *text).find("\ncluster ") != std::string::npos;
  };
  const auto names = project.files->list("");
  return names && std::ranges::none_of(*names, is_other_entry);
}

/// Compiles with the new herd.lock, and prints the diagnostics about third-party images. Returns the exit
/// status.
int report_provenance(const Project& project, const Options& options, Environment& environment) {
  constexpr std::array codes = {
      catalog::handcrafted_image.code.number,   catalog::undeclared_provenance.code.number,
      catalog::not_from_dockerfile.code.number, catalog::latest_tag.code.number,
      catalog::bad_image_reference.code.number, catalog::wrong_architecture.code.number};
  int status = exit_success;
  const auto check = check_project(project, options, environment);
  for (const auto& [diagnostic, run] : check.found) {
    if (std::ranges::find(codes, diagnostic.code.number) == codes.end()) continue;
    environment.err << diagnostics::render_text(diagnostic, run->compilation.sources,
                                                text_style(options, environment, run->root))
                    << "\n";
    if (is_error(diagnostic.code.severity)) status = exit_findings;
  }
  return status;
}

}  // namespace

sema::Lock with_project_id(sema::Lock lock) {
  if (lock.project_id.empty()) lock.project_id = platform::random_hex(32);
  return lock;
}

int update_lock(const Project& project, const Options& options, Environment& environment,
                const LockWriter& write) {
  auto compile_only = options;
  compile_only.print = pipeline::Phase::graph;
  auto check = check_project(project, compile_only, environment);
  const auto previous = check.runs.front()->compilation.lock;
  // The rest of the source cannot be checked before the hosts have their addresses.
  auto overlay = std::make_unique<OverlayFileSystem>(*project.files);
  auto& overlaid = overlay->contents;
  const Project resolved{project.root, project.entry, std::move(overlay)};
  if (auto lock = previous; lock.usable) {
    if (const auto pinned = pin::pin_addresses(dns_names_of(check), pin_settings(options), lock, environment);
        !pinned)
      return report_fatal(pinned.failure().message, environment);
    overlaid[std::string(pipeline::lock_file)] = sema::write_lock(lock);
    if (lock != previous) check = check_project(resolved, compile_only, environment);
  }
  for (const auto& run : check.runs)
    if (!can_lock(*run, options)) return show_diagnostics(*run, options, environment);
  const auto& first = check.runs.front()->compilation;
  const auto pinnable = find_pinnable(check, options);
  if (const auto problem = unknown_refresh(options, pinnable)) return report_fatal(*problem, environment);

  auto lock = with_new_ordinals(check);
  if (!options.quiet) print_packages(lock, pinnable.packages, environment);
  lock.packages = pinnable.packages;
  std::erase_if(lock.git_packages,
                [&](const auto& entry) { return !first.program.git_packages.contains(entry.first); });
  RegistryLogins logins(secret_settings(project, options), environment);
  for (const auto& run : check.runs)
    for (const auto& cluster : run->compilation.clusters) logins.add(cluster.model);
  bool complete = pin::pin_images(pinnable.third_party, logins, pin_settings(options), lock, environment);
  complete &= pin::pin_files(pinnable.debs, pin_settings(options), lock.debs, environment);
  const bool pinned_any =
      lock.bases != first.lock.bases || lock.verdicts != first.lock.verdicts || lock.debs != first.lock.debs;
  if (!complete && !pinned_any) return exit_fatal;
  if (complete && sees_all_users(project, first, options)) {
    std::erase_if(lock.addresses,
                  [&](const auto& entry) { return !pinnable.dns_names.contains(entry.first); });
    pin::prune_pins(pinnable.third_party, pin_settings(options), lock, environment);
    pin::prune_file_pins(pinnable.debs, pin_settings(options), lock.debs, environment);
  }
  force_rebuilds(pinnable.images, options, lock);
  return std::max(write(lock, previous), complete ? exit_success : exit_fatal);
}

int run_lock(const Options& options, Environment& environment) {
  if (options.built) return run_lock_built(options, environment);
  if (options.outdated) return run_lock_outdated(options, environment);
  const auto project = open_project(options.file, environment);
  if (!project) return exit_fatal;
  auto compile_only = options;
  compile_only.print = pipeline::Phase::model;
  const auto first = compile_project(*project, compile_only, environment);
  if (const auto vendored =
          pin::vendor_git_packages(*project, first->compilation, pin_settings(options), environment);
      !vendored)
    return report_fatal(vendored.failure().message, environment);
  bool has_new_pins = false, has_new_id = false;
  const int status = update_lock(*project, options, environment, [&](const auto& lock, const auto& previous) {
    for (const auto& [image, count] : lock.rebuilds)
      if (refresh_names(options, image) && !options.quiet)
        environment.out << fmt::format(
            "{} and the images derived from it must be rebuilt: run `herdc build` and then images/build.sh\n",
            image);
    has_new_pins =
        lock.bases != previous.bases || lock.debs != previous.debs || lock.addresses != previous.addresses;
    has_new_id = previous.project_id.empty();
    const int saved = save_lock(*project, with_project_id(lock), previous, options, environment);
    return saved != exit_success ? saved : report_provenance(*project, options, environment);
  });
  if (status == exit_success && (has_new_pins || has_new_id) && !options.quiet)
    environment.out << fmt::format("run `herdc build` to use the new {}\n",
                                   has_new_pins ? "pins" : "project ID");
  return status;
}

}  // namespace herdc::cli
