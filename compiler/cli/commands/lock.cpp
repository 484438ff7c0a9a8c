#include <fmt/format.h>

#include <algorithm>
#include <ostream>

#include "compiler/base/hash.h"
#include "compiler/base/json.h"
#include "compiler/cli/commands.h"
#include "compiler/cli/project.h"
#include "compiler/model/views.h"
#include "compiler/output/paths.h"
#include "compiler/platform/disk.h"

namespace herdc::cli {
namespace {

constexpr std::uint64_t max_builds_bytes = 16u << 20;

using Builds = std::map<std::string, model::Build>;

/// Writes `lock` to herd.lock unless it equals `previous`. Returns the exit status.
int save_lock(const Project& project, const sema::Lock& lock, const sema::Lock& previous,
              const Options& options, Environment& environment) {
  const auto path = path_in(project, pipeline::lock_file);
  const bool current = lock == previous;
  if (!current)
    if (const auto replaced = platform::replace_file(path, sema::write_lock(lock)); !replaced)
      return report_fatal(replaced.failure().message, environment);
  if (!options.quiet) environment.out << (current ? path + " is up to date\n" : "wrote " + path + "\n");
  return exit_success;
}

/// Validates the entries of one cluster's images/built.json and merges them with herd.lock.
class BuildImporter {
 public:
  BuildImporter(const pipeline::Compilation& c, std::string path, const Builds& built, DiagnosticSink& sink)
      : place_(c.sources.find(std::string(pipeline::lock_file))
                   ? Span{*c.sources.find(std::string(pipeline::lock_file)), 0, 0}
                   : Span{}),
        path_(std::move(path)),
        built_(built),
        sink_(sink) {}

  Builds take(const pipeline::Cluster& cluster) {
    Builds taken;
    for (const auto& [id, context] : cluster.images.contexts) {
      const auto& image = cluster.model[id];
      const auto found = built_.find(image.name);
      if (found == built_.end() || found->second.reference != context.reference)
        report_not_built(image);
      else
        taken[image.name] = merged(image.name, context.build, found->second);
    }
    return taken;
  }

 private:
  void report_not_built(const model::Declaration& image) {
    sink_.report(catalog::not_built, image.span, image.name)
        .with_hint(fmt::format("run `herdc build` and then images/build.sh, which writes `{}`", path_));
  }

  /// Never replaces a recorded image ID, because machines may be running that image.
  model::Build merged(const std::string& image, const std::optional<model::Build>& known,
                      model::Build built) {
    if (!known) return built;
    if (known->id != built.id)
      sink_.report(catalog::built_twice, place_, image, shortened(known->id), shortened(built.id), path_)
          .with_hint(
              "to keep the image in herd.lock, run `herdc build` and then images/build.sh, which pulls it")
          .with_hint(fmt::format("to roll out a new image, run `herdc lock --refresh {}` first", image));
    if (built.digest.empty()) built.digest = known->digest;
    return built;
  }

  static std::string shortened(const std::string& id) { return id.substr(0, 19); }

  Span place_;
  std::string path_;
  const Builds& built_;
  DiagnosticSink& sink_;
};

void show(const Builds& builds, const Builds& before, Environment& environment) {
  for (const auto& [image, build] : builds) {
    const auto known = before.find(image);
    const bool same = known != before.end() && known->second == build;
    environment.out << fmt::format("{} {}{}\n", image, build.id,
                                   same                   ? " (unchanged)"
                                   : build.digest.empty() ? " (not pushed)"
                                                          : "");
  }
}

/// Runs `herdc lock --built`.
int lock_builds(const Options& options, Environment& environment) {
  const auto project = open_project(options.file, environment);
  if (!project) return exit_fatal;
  const auto run = compile_project(*project, options, environment);
  if (run->sink.has_errors()) return show_diagnostics(*run, options, environment);
  const auto& c = run->compilation;
  auto lock = c.lowered.lock;
  const auto directory = output_directory(*project, options);
  const auto trees = environment.open(directory);
  if (!trees) return report_fatal(trees.failure().message, environment);
  bool any = false;
  for (const auto& cluster : c.clusters) {
    const auto name = fmt::format("{}/{}", cluster.tree.name, output::builds_name);
    const auto path = fmt::format("{}/{}", directory, name);
    if ((*trees)->status(name).kind == FileKind::missing) continue;
    any = true;
    const auto text = (*trees)->read(name, max_builds_bytes);
    if (!text) return report_fatal(text.failure().message, environment);
    const auto built = sema::parse_builds(*text);
    if (!built) {
      run->sink.report(catalog::bad_builds, Span{}, path, built.failure().message)
          .with_hint("run images/build.sh to regenerate it");
      continue;
    }
    auto& builds = lock.builds[cluster.tree.name];
    auto taken = BuildImporter(c, path, *built, run->sink).take(cluster);
    if (!options.quiet && !run->sink.has_errors()) show(taken, builds, environment);
    builds = std::move(taken);
  }
  if (!any)
    return report_fatal(fmt::format("no generated directory in `{}` contains {}; run images/build.sh first",
                                    directory, output::builds_name),
                        environment);
  if (run->sink.has_errors()) return show_diagnostics(*run, options, environment);
  return save_lock(*project, lock, c.lock, options, environment);
}

/// Extracts the message from skopeo's log line: `time="…" level=fatal msg="…"`.
std::string skopeo_message(std::string_view log) {
  constexpr std::string_view label = "msg=";
  const auto at = log.rfind(label);
  const auto line = at == std::string_view::npos ? log : log.substr(at + label.size());
  const auto text = json::parse(line);
  return text && text->text() != nullptr ? *text->text() : std::string(line);
}

/// Resolves a tag to its digest, which for a multi-platform image is that of the index. Hashes the raw
/// manifest, so the result does not depend on how skopeo selects a platform.
Result<std::string> resolve_digest(const std::string& base, Environment& environment) {
  const auto answer = environment.run({"skopeo", "inspect", "--raw", "docker://" + base});
  if (answer.exit_code == 127)
    return Failure{"`skopeo` is required to query registries; install it with `apt-get install skopeo`"};
  if (answer.exit_code != 0)
    return Failure{fmt::format("cannot resolve `{}`: {}", base, skopeo_message(answer.errors))};
  return "sha256:" + sha256(answer.output);
}

bool wants_refresh(const Options& options, const std::string& base) {
  const auto& names = options.refresh;
  return std::find(names.begin(), names.end(), base) != names.end() ||
         std::find(names.begin(), names.end(), "all") != names.end();
}

std::vector<std::string> bases_of(const model::Model& model) {
  std::vector<std::string> names;
  for (const auto id : model.of_kind(schema::BlockType::base))
    if (const model::BaseView base(model[id]); base.repository() && base.tag())
      names.push_back(sema::lock_name(model[id]));
  std::sort(names.begin(), names.end());
  names.erase(std::unique(names.begin(), names.end()), names.end());
  return names;
}

std::vector<std::string> images_of(const model::Model& model) {
  std::vector<std::string> names;
  for (const auto id : model.of_kind(schema::BlockType::image)) names.push_back(model[id].name);
  return names;
}

/// Increments the rebuild counter of each refreshed image, which changes its tag and those of derived images.
void force_rebuilds(const std::vector<std::string>& images, const Options& options, sema::Lock& lock,
                    Environment& environment) {
  for (const auto& image : images) {
    if (std::find(options.refresh.begin(), options.refresh.end(), image) == options.refresh.end()) continue;
    ++lock.rebuilds[image];
    for (auto& [tree, builds] : lock.builds) builds.erase(image);
    if (!options.quiet)
      environment.out << fmt::format(
          "{} and the images derived from it must be rebuilt: run `herdc build` and then images/build.sh\n",
          image);
  }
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
  const auto& program = run.compilation.program;
  const auto& locked = run.compilation.lock.packages;
  const auto packages = packages_of(program);
  const bool accepted = std::all_of(packages.begin(), packages.end(), [&](const auto& package) {
    const auto known = locked.find(package.first);
    return known == locked.end() || known->second == package.second || wants_refresh(options, package.first);
  });
  const auto list = run.sink.sorted();
  return accepted && std::all_of(list.begin(), list.end(), [](const auto& d) {
           return !is_error(d.code.severity) || d.code.number == catalog::unpinned_base.code.number ||
                  d.code.number == catalog::unlocked_package.code.number ||
                  d.code.number == catalog::changed_package.code.number;
         });
}

/// Returns an error message if `--refresh` names something that does not exist.
std::optional<std::string> unknown_refresh(const Options& options, std::vector<std::string> names,
                                           const std::vector<std::string>& images,
                                           const std::map<std::string, std::string>& packages) {
  names.insert(names.end(), images.begin(), images.end());
  for (const auto& [root, digest] : packages) names.push_back(root);
  for (const auto& name : options.refresh)
    if (name != "all" && std::find(names.begin(), names.end(), name) == names.end())
      return fmt::format(
          "`--refresh {}` does not match a base image, image or package; possible values are: {}", name,
          fmt::join(names, ", "));
  return std::nullopt;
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

int run_lock(const Options& options, Environment& environment) {
  if (options.built) return lock_builds(options, environment);
  const auto project = open_project(options.file, environment);
  if (!project) return exit_fatal;
  auto compile_only = options;
  compile_only.print = pipeline::Phase::graph;
  const auto run = compile_project(*project, compile_only, environment);
  if (!can_lock(*run, options)) return show_diagnostics(*run, options, environment);
  const auto bases = bases_of(run->compilation.lowered.project_model());
  const auto images = images_of(run->compilation.lowered.project_model());
  const auto packages = packages_of(run->compilation.program);
  if (const auto problem = unknown_refresh(options, bases, images, packages))
    return report_fatal(*problem, environment);
  auto lock = run->compilation.lowered.lock;
  if (!options.quiet) print_packages(lock, packages, environment);
  lock.packages = packages;
  for (const auto& base : bases) {
    auto& digest = lock.bases[base];
    if (!digest.empty() && !wants_refresh(options, base)) continue;
    if (environment.terminal) environment.err << fmt::format("resolving {}\n", base);
    auto answer = resolve_digest(base, environment);
    if (!answer) return report_fatal(answer.failure().message, environment);
    if (!options.quiet)
      environment.out << fmt::format("{} {}{}\n", base, *answer, digest == *answer ? " (unchanged)" : "");
    digest = std::move(*answer);
  }
  force_rebuilds(images, options, lock, environment);
  return save_lock(*project, lock, run->compilation.lock, options, environment);
}

}  // namespace herdc::cli
