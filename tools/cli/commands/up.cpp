#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <ostream>

#include "compiler/pipeline/registry.h"
#include "compiler/support/base/hash.h"
#include "compiler/support/base/text.h"
#include "compiler/support/platform/disk.h"
#include "compiler/support/platform/process.h"
#include "compiler/support/platform/state_directory.h"
#include "tools/cli/commands.h"
#include "tools/cli/local_secrets.h"
#include "tools/cli/lock_steps.h"
#include "tools/cli/remote.h"
#include "tools/up/project.h"

/// `herdc up` and `herdc down`: run a cluster on the local Docker engine.
namespace herdc::cli {
namespace {

namespace fs = std::filesystem;

/// Identifies the project's directory, so that two checkouts share neither containers nor data.
std::string checkout_id(const Project& project) {
  return sha256(fs::canonical(project.root).string()).substr(0, 8);
}

/// Returns the directory that has one Compose project for each cluster. It holds secrets, so it is outside
/// the checkout, where a build context could include it.
Result<fs::path> state_directory(const Project& project, const Environment& environment) {
  const auto state = platform::state_directory(environment);
  if (!state) return state.failure();
  return fs::path(*state) / checkout_id(project);
}

/// Writes `files` to `directory`. Keeps the configuration files that exist, because containers mount them.
Status write_files(const artifact::Tree& files, const fs::path& directory) try {
  fs::create_directories(directory);
  fs::permissions(directory, fs::perms::owner_all);
  if (fs::exists(directory / "images")) {
    for (const auto& entry : fs::directory_iterator(directory / "images")) {
      if (entry.path().filename() != "built.json") fs::remove_all(entry.path());
    }
  }
  for (const auto& [name, file] : files.artifacts) {
    const auto path = directory / name;
    fs::create_directories(path.parent_path());
    // The users in containers need access whatever the umask is.
    for (auto parent = path.parent_path(); parent != directory; parent = parent.parent_path()) {
      fs::permissions(parent, fs::perms{0755});
    }
    if (!name.starts_with("config/") || !fs::exists(path)) {
      if (auto written = platform::replace_file({directory, name}, file.bytes); !written) return written;
    }
    fs::permissions(path, file.executable ? fs::perms{0755} : fs::perms{0644});
  }
  return success();
} catch (const fs::filesystem_error& error) {
  return Failure{fmt::format("cannot write `{}`: {}", error.path1().string(), error.code().message())};
}

backend::Input input_of(const pipeline::Compilation& compilation, const pipeline::Cluster& cluster) {
  return {cluster.model, cluster.graph, cluster.images, compilation.sources, backend::engines()};
}

/// Returns whether herd.lock lacks something that the compilation or a local container needs. A pin whose
/// error is suppressed is not needed if only the schedulers and the hosts use it.
bool needs_lock(CompiledProject& run, const Options& options) {
  if (run.sink.has_errors()) {
    return std::ranges::any_of(run.sink.sorted(), [](const auto& diagnostic) {
      return diagnostic.code.number == catalog::missing_pin.code.number ||
             diagnostic.code.number == catalog::unlocked_package.code.number;
    });
  }
  const auto selected = select_cluster(run.compilation, options);
  return selected && local::lacks_pins(input_of(run.compilation, **selected));
}

int run_script(const fs::path& directory, std::vector<std::string> words, Environment& environment) {
  words.insert(words.begin(), {"bash", (directory / local::run_script).string()});
  environment.out.flush();
  environment.err.flush();
  const auto status = platform::run_attached(words);
  return status ? *status : report_fatal(status.failure().message, environment);
}

}  // namespace

int run_up(const Options& options, Environment& environment) {
  const auto project = open_project(options.file, environment);
  if (!project) return exit_fatal;
  auto run = compile_project(*project, options, environment);
  if (!options.local.print && needs_lock(*run, options)) {
    const auto save = [&](const sema::Lock& lock, const sema::Lock& previous) {
      return save_lock(*project, lock, previous, options, environment);
    };
    const bool is_complete = update_lock(*project, options, environment, save) == exit_success;
    run = compile_project(*project, options, environment);
    if (!is_complete && (run->sink.has_errors() || needs_lock(*run, options))) return exit_fatal;
  }
  if (show_diagnostics(*run, options, environment) != exit_success) return exit_fatal;
  const auto selected = select_cluster(run->compilation, options);
  if (!selected) return report_fatal(selected.failure().message, environment);
  const auto& cluster = **selected;
  const auto local = local::generate(input_of(run->compilation, cluster), cluster.tree,
                                     fmt::format("herd-{}-{}", cluster.tree.name, checkout_id(*project)),
                                     options.local.port);
  environment.err << "Differences from production:\n"
                     "  - All containers share one network, and ports are published only on 127.0.0.1.\n";
  for (const auto& difference : local.differences) {
    environment.err << fmt::format("  - {}\n", printable(difference));
  }
  if (local.containers == 0) return report_fatal("the cluster has nothing that can run locally", environment);
  if (options.local.print) {
    environment.out << local.files.artifacts.at(local::compose_file).bytes;
    return exit_success;
  }
  const auto state = state_directory(*project, environment);
  if (!state) return report_fatal(state.failure().message, environment);
  const auto directory = *state / cluster.tree.name;
  if (const auto written = write_files(local.files, directory); !written) {
    return report_fatal(written.failure().message, environment);
  }
  // Without Compose, not even `herdc down` could delete the secrets.
  if (const int status = run_script(directory, {"check"}, environment); status != exit_success) return status;
  if (const auto provided = provide_local_secrets(local, directory, environment); !provided) {
    return report_fatal(provided.failure().message, environment);
  }
  std::vector<std::string> words{"up", fs::canonical(project->root).string()};
  if (const auto& network = options.remote.build_network; !network.empty()) {
    words.push_back("--network=" + network);
  }
  return run_script(directory, std::move(words), environment);
}

// The sources are not compiled, so that this works even if they have errors.
int run_down(const Options& options, Environment& environment) {
  const auto project = open_project(options.file, environment);
  if (!project) return exit_fatal;
  const auto state = state_directory(*project, environment);
  if (!state) return report_fatal(state.failure().message, environment);
  std::vector<std::string> words{"down"};
  if (options.local.volumes) words.emplace_back("--volumes");
  std::error_code missing;
  for (const auto& entry : fs::directory_iterator(*state, missing)) {
    if (const int status = run_script(entry.path(), words, environment); status != exit_success) {
      return status;
    }
  }
  if (missing) environment.out << "Nothing to stop: `herdc up` has not run in this project.\n";
  return exit_success;
}

}  // namespace herdc::cli
