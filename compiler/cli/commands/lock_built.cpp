#include <fmt/format.h>

#include <algorithm>
#include <ostream>

#include "compiler/backend/image/source_context.h"
#include "compiler/backend/output/paths.h"
#include "compiler/cli/commands.h"
#include "compiler/cli/image_sources.h"
#include "compiler/cli/lock_steps.h"
#include "compiler/support/base/text.h"
#include "compiler/support/diagnostics/catalog_audit.h"

namespace herdc::cli {
namespace {

constexpr std::uint64_t max_builds_bytes = 16u << 20;

using Builds = std::map<std::string, model::Build>;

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
      if (cluster.images.missing_pins.contains(id)) continue;  // build.sh skips it
      const auto& image = cluster.model[id];
      const auto found = built_.find(image.name);
      if (found != built_.end() && found->second.reference == context.reference &&
          found->second.context == context.checkout_digest)
        taken[image.name] = merged(image.name, context.build, found->second);
      else if (is_recorded(context))  // build.sh --outdated skips it
        taken[image.name] = *context.build;
      else
        report_not_built(image);
    }
    return taken;
  }

 private:
  void report_not_built(const model::Declaration& image) {
    sink_.report(catalog::not_built, image.span, image.name)
        .with_hint(fmt::format("run `herdc build` and then images/build.sh, which writes `{}`", path_));
  }

  /// Replaces a recorded image ID only after a change of its context, because machines may be running that
  /// image.
  model::Build merged(const std::string& image, const std::optional<model::Build>& known,
                      model::Build built) {
    if (!known || known->context != built.context) return built;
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

/// Reads a build from the first source that has it: the bundle, the Docker engine or the registry. The
/// failure has one line for each source.
Result<oci::Image> fetch_build(const tools::ExpectedBuild& expected, const model::Build& build,
                               const std::string& bundle, const Options& options, Environment& environment) {
  const auto from_registry = [&]() -> Images {
    if (build.digest.empty()) return Failure{"the image was not pushed"};
    const auto repository = build.reference.substr(0, build.reference.rfind(':'));
    std::vector<std::string> command{"skopeo", "copy", "--quiet",
                                     fmt::format("docker://{}@{}", repository, build.digest),
                                     "docker-archive:/dev/stdout"};
    if (const auto parts = split(expected.options.platform, "/"); parts.size() > 1)
      command.push_back("--override-arch=" + parts[1]);
    auto images = read_images_from(command, options, environment);
    if (images) images->front().digests.insert(build.digest);  // skopeo has verified it
    return images;
  };
  const std::pair<std::string_view, std::function<Images()>> sources[] = {
      {"bundle", [&] { return read_images_at(bundle, options, environment); }},
      {"Docker engine",
       [&] {
         return read_images_from({"docker", "save", build.id}, options, environment);
       }},
      {"registry", from_registry}};
  std::vector<std::string> reasons;
  for (const auto& [name, read] : sources) {
    auto images = read();
    if (images)
      for (auto& image : *images)
        if (tools::has_digest(image, build.id)) return std::move(image);
    reasons.push_back(
        fmt::format("{}: {}", name, images ? "it has another image" : images.failure().message));
  }
  return Failure{join(reasons, "\n")};
}

/// Reports an error unless `build` matches the Dockerfile of `expected`. Returns the image's ID in Docker's
/// classic image store, which is the digest of its configuration.
std::string audit_build(const tools::ExpectedBuild& expected, const model::Build& build,
                        const tools::Expectations& expectations, const std::string& directory,
                        DiagnosticSink& sink, const Options& options, Environment& environment) {
  if (environment.terminal && !options.quiet) environment.err << fmt::format("auditing {}\n", expected.name);
  const auto bundle = fmt::format("{}/{}/images/bundle/{}.tar", directory, expected.cluster, expected.name);
  auto image = fetch_build(expected, build, bundle, options, environment);
  if (!image) {
    auto& diagnostic = sink.report(catalog::built_image_unavailable, expected.span, expected.name,
                                   tools::short_digest(build.id));
    for (auto& reason : split(image.failure().message, "\n")) diagnostic.with_note({}, std::move(reason));
    diagnostic.with_hint("run `herdc lock --built` on the build host, or set DOCKER_HOST to its engine")
        .with_hint(
            "or run images/build.sh with --push or --bundle, and copy built.json and the bundles again");
    return build.id;
  }
  image->names = {build.reference};
  for (auto& diagnostic : tools::assess_new_build(*image, expected, expectations).diagnostics)
    sink.add(std::move(diagnostic));
  return image->id;
}

/// Audits the builds of `cluster` that are not among the `known` ones, which have already passed.
void audit_new_builds(const pipeline::Cluster& cluster, const Builds& builds, const Builds& known,
                      const std::string& directory, CompiledProject& run, const Options& options,
                      Environment& environment) {
  const auto expectations = tools::expectations_of(run.compilation);
  for (const auto& expected : expectations.builds) {
    if (expected.cluster != cluster.tree.name || !builds.contains(expected.name)) continue;
    const auto& build = builds.at(expected.name);
    const auto before = known.find(expected.name);
    if (before != known.end() && before->second.id == build.id && before->second.reference == build.reference)
      continue;
    const auto classic_id =
        audit_build(expected, build, expectations, directory, run.sink, options, environment);
    if (classic_id != build.id && !model::ClusterView(cluster.model[cluster.model.cluster]).registry())
      environment.err << fmt::format(
          "herdc: warning: image `{}` has an ID of Docker's containerd image store, so hosts with the "
          "classic "
          "store will reject it; give the cluster a `registry`, or build with the classic store\n",
          expected.name);
  }
}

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

}  // namespace

Status record_builds(const pipeline::Cluster& cluster, const std::string& directory, CompiledProject& run,
                     sema::Lock& lock, const Options& options, Environment& environment) {
  const auto trees = environment.open(directory);
  if (!trees) return trees.failure();
  const auto name = join_path(cluster.tree.name, output::builds_name);
  const auto path = fmt::format("{}/{}", directory, name);
  const auto text = (*trees)->read(name, max_builds_bytes);
  if (!text) return text.failure();
  const auto built = sema::parse_builds(*text);
  if (!built) {
    run.sink.report(catalog::bad_builds, Span{}, path, built.failure().message)
        .with_hint("run images/build.sh to regenerate it");
    return success();
  }
  auto& builds = lock.builds[cluster.tree.name];
  auto taken = BuildImporter(run.compilation, path, *built, run.sink).take(cluster);
  if (!run.sink.has_errors()) audit_new_builds(cluster, taken, builds, directory, run, options, environment);
  if (!options.quiet && !run.sink.has_errors()) show(taken, builds, environment);
  builds = std::move(taken);
  return success();
}

int run_lock_built(const Options& options, Environment& environment) {
  const auto project = open_project(options.file, environment);
  if (!project) return exit_fatal;
  const auto run = compile_project(*project, options, environment);
  if (run->sink.has_errors()) return show_diagnostics(*run, options, environment);
  for (auto& cluster : run->compilation.clusters)
    if (const auto hashed =
            image::hash_checkout(cluster.model, cluster.graph, *project->files, cluster.images);
        !hashed)
      return report_fatal(hashed.failure().message, environment);
  const auto& c = run->compilation;
  auto lock = with_project_id(c.lowered.lock);
  const auto directory = output_directory(*project, options);
  const auto trees = environment.open(directory);
  if (!trees) return report_fatal(trees.failure().message, environment);
  bool any = false;
  for (const auto& cluster : c.clusters) {
    const auto name = fmt::format("{}/{}", cluster.tree.name, output::builds_name);
    if ((*trees)->status(name).kind == FileKind::missing) continue;
    any = true;
    if (const auto recorded = record_builds(cluster, directory, *run, lock, options, environment); !recorded)
      return report_fatal(recorded.failure().message, environment);
  }
  if (!any)
    return report_fatal(fmt::format("no generated directory in `{}` contains {}; run images/build.sh first",
                                    directory, output::builds_name),
                        environment);
  if (run->sink.has_errors()) return show_diagnostics(*run, options, environment);
  const auto status = save_lock(*project, lock, c.lock, options, environment);
  if (status == exit_success && lock != c.lock && environment.terminal && !options.quiet)
    environment.err << "next: run `herdc build`, and commit herd.lock with the generated files\n";
  return status;
}

}  // namespace herdc::cli
