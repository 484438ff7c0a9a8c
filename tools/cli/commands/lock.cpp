#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <ostream>

#include "compiler/support/base/text.h"
#include "tools/cli/commands.h"
#include "tools/cli/lock_steps.h"
#include "tools/lock/git_packages.h"
#include "tools/lock/update_lock.h"

namespace herdc::cli {
namespace {

/// The exit status if a package was fetched, and nothing else was locked.
constexpr int exit_awaits_review = 3;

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

int request_review(const Project& project, const std::vector<std::string>& packages,
                   Environment& environment) {
  environment.err << "herdc: locking has stopped for a review, because a package can run commands on this "
                     "machine and on the hosts\n";
  for (const auto& root : packages) {
    environment.err << fmt::format("review: {}\n", printable(path_in(project, root)));
  }
  environment.err
      << "next: run `herdc lock` again with the same options, to accept the files and finish locking\n";
  return exit_awaits_review;
}

}  // namespace

int update_lock(const Project& project, const Options& options, Environment& environment,
                const LockWriter& write, bool accepts_fetched_packages) {
  auto settings = pin_settings(options);
  settings.accepts_fetched_packages = accepts_fetched_packages;
  RegistryLogins logins(secret_settings(project, options), environment);
  const auto update =
      pin::update_lock(project, settings_of(options, environment), settings, logins, environment);
  if (!update) return report_fatal(update.failure().message, environment);
  if (update->invalid) return show_diagnostics(*update->invalid, options, environment);
  if (!update->lock) return exit_fatal;
  return std::max(write(*update->lock, update->previous), update->is_complete ? exit_success : exit_fatal);
}

int run_lock(const Options& options, Environment& environment) {
  if (options.built) return run_lock_built(options, environment);
  if (options.outdated) return run_lock_outdated(options, environment);
  if (!options.release.empty()) return run_lock_release(options, environment);
  const auto project = open_project(options.file, environment);
  if (!project) return exit_fatal;
  auto compile_only = options;
  compile_only.print = pipeline::Phase::model;
  const auto first = compile_project(*project, compile_only, environment);
  std::vector<std::string> unreviewed;
  const auto vendored =
      pin::vendor_git_packages(*project, first->compilation, pin_settings(options), unreviewed, environment);
  if (!vendored) report_fatal(vendored.failure().message, environment);
  // Even after a failure, because the next run accepts the packages that this one has fetched.
  if (!unreviewed.empty()) return request_review(*project, unreviewed, environment);
  if (!vendored) return exit_fatal;
  bool has_new_pins = false, has_new_id = false;
  const auto write = [&](const sema::Lock& lock, const sema::Lock& previous) {
    for (const auto& [image, count] : lock.rebuilds) {
      if (std::ranges::count(options.refresh, image) > 0 && !options.quiet) {
        environment.out << fmt::format(
            "{} and the images derived from it must be rebuilt: run `herdc build --images`\n", image);
      }
    }
    has_new_pins =
        lock.bases != previous.bases || lock.debs != previous.debs || lock.addresses != previous.addresses;
    has_new_id = previous.project_id.empty();
    const int saved = save_lock(*project, pin::with_project_id(lock), previous, options, environment);
    return saved != exit_success ? saved : report_provenance(*project, options, environment);
  };
  const int status = update_lock(*project, options, environment, write, /*accepts_fetched_packages=*/true);
  if (status == exit_success && (has_new_pins || has_new_id) && !options.quiet) {
    environment.out << fmt::format("run `herdc build` to use the new {}\n",
                                   has_new_pins ? "pins" : "project ID");
  }
  return status;
}

}  // namespace herdc::cli
