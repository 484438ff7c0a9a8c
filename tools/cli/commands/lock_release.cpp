// `herdc lock --release`, which switches to another version of an image that is built elsewhere.

#include <fmt/format.h>

#include <algorithm>
#include <ostream>

#include "compiler/support/base/overlay_file_system.h"
#include "compiler/support/base/text.h"
#include "compiler/support/platform/disk.h"
#include "tools/cli/commands.h"
#include "tools/cli/project.h"
#include "tools/lock/release.h"
#include "tools/lock/update_lock.h"

namespace herdc::cli {
namespace {

/// Prints the diagnostics of the first environment that has errors. Returns the exit status.
int show_first_errors(const ProjectCheck& check, const Options& options, Environment& environment) {
  for (const auto& run : check.runs) {
    if (run->sink.has_errors()) return show_diagnostics(*run, options, environment);
  }
  return exit_success;
}

/// Pins and checks the project with the edits of `release`, and writes it only if it compiles. Returns the
/// exit status.
int write_release(const Project& project, const pin::Release& release, sema::Lock lock,
                  RegistryLogins& logins, Options options, Environment& environment) {
  const auto previous = lock;
  auto overlay = std::make_unique<OverlayFileSystem>(*project.files);
  auto& contents = overlay->contents;
  const Project edited{project.root, project.entry, std::move(overlay)};
  contents = release.files;
  for (const auto& [reference, digest] : release.pins) lock.bases[reference] = digest;
  const std::string lock_file(pipeline::lock_file);
  contents[lock_file] = sema::write_lock(lock);

  options.choices.environment.clear();  // otherwise the previous version would stay in herd.lock
  const auto update =
      pin::update_lock(edited, settings_of(options, environment), pin_settings(options), logins, environment);
  if (!update) return report_fatal(update.failure().message, environment);
  if (update->invalid) return show_diagnostics(*update->invalid, options, environment);
  if (!update->is_complete) return exit_fatal;
  contents[lock_file] = sema::write_lock(*update->lock);
  const auto check = check_project(edited, options, environment);
  if (const int code = show_first_errors(check, options, environment); code != exit_success) return code;
  // For a trusted publisher, `update_lock` accepts an image whose history it cannot read.
  const auto is_of_release = [&](const auto& verdict) {
    return verdict.first.ends_with(release.image.digest);
  };
  if (std::ranges::none_of(update->lock->verdicts, is_of_release)) return exit_fatal;

  for (const auto& [path, text] : release.files) {
    if (const auto written = platform::rewrite_file({project.root, path}, text); !written) {
      return report_fatal(written.failure().message, environment);
    }
  }
  return save_lock(project, *update->lock, previous, options, environment);
}

}  // namespace

int run_lock_release(const Options& options, Environment& environment) {
  const auto project = open_project(options.file, environment);
  if (!project) return exit_fatal;
  const auto selection = tools::read_settings(*project->files);
  if (!selection) return report_fatal(path_in(*project, "") + selection.failure().message, environment);

  const auto settings = settings_of(options, environment);
  auto everywhere = settings;
  everywhere.choices.environment.clear();
  everywhere.last = pipeline::Phase::graph;  // the present version need not be pinned
  const auto all = tools::check_project(*project, everywhere);
  if (const int code = show_first_errors(all, options, environment); code != exit_success) return code;
  if (const auto& name = options.choices.environment;
      !name.empty() && std::ranges::count(all.environments, name) == 0) {
    return report_fatal(fmt::format("the project has no environment `{}`", name), environment);
  }

  RegistryLogins logins(secret_settings(*project, options), environment);
  for (const auto& run : all.runs) {
    for (const auto& cluster : run->compilation.clusters) logins.add(cluster.model);
  }
  const auto release =
      pin::plan_release(options.release, *project, all.environments, settings, logins, environment);
  if (!release) return report_fatal(release.failure().message, environment);
  const auto& lock = all.runs.front()->compilation.lock;
  if (const int code = write_release(*project, *release, lock, logins, options, environment);
      code != exit_success) {
    report_fatal(fmt::format("`{}` was not released", options.release), environment);
    return code;
  }
  if (!options.quiet) {
    environment.out << fmt::format("released {} -> {}\n", release->previous, release->image.text());
  }
  return selection->builds_after_merge ? exit_success : run_build(options, environment);
}

}  // namespace herdc::cli
