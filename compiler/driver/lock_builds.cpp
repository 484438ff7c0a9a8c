#include <fmt/format.h>

#include <ostream>

#include "compiler/base/replace_file.h"
#include "compiler/driver/commands.h"
#include "compiler/driver/project.h"
#include "compiler/output/paths.h"

namespace herdc::driver {
namespace {

constexpr std::uint64_t max_builds_bytes = 16u << 20;

using Builds = std::map<std::string, model::Build>;

/// Takes what was built of one tree's images into herd.lock, or says why not.
class Taker {
 public:
  Taker(const Compilation& c, std::string path, const Builds& built, DiagnosticSink& sink)
      : place_(c.sources.find(std::string(lock_file)) ? Span{*c.sources.find(std::string(lock_file)), 0, 0}
                                                      : Span{}),
        path_(std::move(path)),
        built_(built),
        sink_(sink) {}

  Builds take(const Output& output) {
    Builds taken;
    for (const auto& [id, context] : output.images.contexts) {
      const auto& image = output.model[id];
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
        .with_hint(fmt::format("`herdc build`, then images/build.sh, which writes `{}`", path_));
  }

  /// Whoever recorded an id has machines that run it: another one never takes its place by itself.
  model::Build merged(const std::string& image, const std::optional<model::Build>& known,
                      model::Build built) {
    if (!known) return built;
    if (known->id != built.id)
      sink_.report(catalog::built_twice, place_, image, shortened(known->id), shortened(built.id), path_)
          .with_hint("to keep the one in herd.lock: `herdc build`, then images/build.sh, which fetches it")
          .with_hint(
              fmt::format("for a new one on all machines: `herdc lock --refresh {}`, then the same", image));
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
                                   same                   ? " (as before)"
                                   : build.digest.empty() ? " (not pushed)"
                                                          : "");
  }
}

}  // namespace

int lock_builds(const Options& options, Environment& environment) {
  const auto project = open_project(options.file, environment);
  if (!project) return exit_could_not_run;
  const auto run = compile_project(*project, options, environment);
  if (run->sink.has_errors()) return show_diagnostics(*run, options, environment);
  const auto& c = run->compilation;
  auto lock = c.lowered.lock;
  const auto directory = options.output.empty() ? path_in(*project, "generated") : options.output;
  const auto trees = environment.open(directory);
  if (!trees) return could_not_run(trees.failure().message, environment);
  bool any = false;
  for (const auto& output : outputs(c)) {
    const auto name = fmt::format("{}/{}", output.tree.name, output::builds_name);
    const auto path = fmt::format("{}/{}", directory, name);
    if ((*trees)->status(name).kind == FileKind::missing) continue;
    any = true;
    const auto text = (*trees)->read(name, max_builds_bytes);
    if (!text) return could_not_run(text.failure().message, environment);
    const auto built = sema::parse_builds(*text);
    if (!built) {
      run->sink.report(catalog::bad_builds, Span{}, path, built.failure().message)
          .with_hint("images/build.sh writes it anew");
      continue;
    }
    auto& builds = lock.builds[output.tree.name];
    auto taken = Taker(c, path, *built, run->sink).take(output);
    if (!options.quiet && !run->sink.has_errors()) show(taken, builds, environment);
    builds = std::move(taken);
  }
  if (!any)
    return could_not_run(fmt::format("no tree in `{}` has a file {}: run images/build.sh first", directory,
                                     output::builds_name),
                         environment);
  if (run->sink.has_errors()) return show_diagnostics(*run, options, environment);
  const auto path = path_in(*project, lock_file);
  const bool current = lock == c.lock;
  if (!current)
    if (const auto replaced = replace_file(path, sema::write_lock(lock)); !replaced)
      return could_not_run(replaced.failure().message, environment);
  if (!options.quiet)
    environment.out << fmt::format("{} {}\n", current ? "nothing to change in" : "wrote", path);
  return exit_fine;
}

}  // namespace herdc::driver
