#include "tools/lock/builds.h"

#include <fmt/format.h>

#include <algorithm>
#include <ostream>
#include <set>

#include "compiler/backend/api/build_secrets.h"
#include "compiler/formats/artifact/advice.h"
#include "compiler/images/source_context.h"
#include "compiler/output/paths.h"
#include "tools/audit/passed_audits.h"
#include "tools/lock/build_reader.h"
#include "tools/lock/new_layers.h"

namespace herdc::pin {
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
      for (const auto& architecture : context.architectures) {
        const auto key = image::build_key(image.name, architecture);
        const auto found = built_.find(key);
        if (found != built_.end() && found->second.reference == context.reference &&
            found->second.context == context.checkout_digest) {
          taken[key] = merged(image.name, context.build_for(architecture), found->second);
        } else if (context.is_recorded(architecture)) {  // build.sh --outdated skips it
          taken[key] = context.builds.at(architecture);
        } else {
          report_not_built(image, key);
        }
      }
    }
    return taken;
  }

 private:
  void report_not_built(const model::Declaration& image, const std::string& key) {
    sink_.report(catalog::not_built, image.span, key)
        .with_hint("run `herdc build --images`; for another architecture, set DOCKER_HOST to such an engine");
  }

  /// Replaces a recorded image ID only after a change of its context, because machines may be running that
  /// image.
  model::Build merged(const std::string& image, const model::Build* known, model::Build built) {
    if (!known || known->context != built.context) return built;
    if (known->id != built.id) {
      sink_.report(catalog::built_twice, place_, image, shortened(known->id), shortened(built.id), path_)
          .with_hint("to keep the image in herd.lock, run `herdc build --images`")
          .with_hint(artifact::advice("to roll out a new image, run `herdc lock --refresh {}` first", image));
    }
    if (built.digest.empty()) built.digest = known->digest;
    // The script does not know the origin of a build that it fetches.
    built.is_exclusive = known->is_exclusive;
    return built;
  }

  static std::string shortened(const std::string& id) { return id.substr(0, 19); }

  Span place_;
  std::string path_;
  const Builds& built_;
  DiagnosticSink& sink_;
};

/// Checks builds against their Dockerfiles.
class BuildAuditor {
 public:
  BuildAuditor(tools::CompiledProject& run, const std::string& directory, RegistryLogins& logins,
               const tools::ReadSettings& settings, Environment& environment)
      : expectations_(tools::expectations_of(run.compilation)),
        sink_(run.sink),
        reader_(directory, logins, settings, environment),
        logins_(logins),
        passed_(environment),
        settings_(settings),
        environment_(environment) {}

  /// Audits the builds of `cluster` that are not among the `known` ones, which have already passed.
  void audit_new(const pipeline::Cluster& cluster, const Builds& builds, const Builds& known,
                 EarlierAudits earlier) {
    for (const auto& expected : expectations_.builds) {
      const auto key = image::build_key(expected.name, expected.architecture);
      if (expected.cluster != cluster.tree.name || !builds.contains(key)) continue;
      const auto& build = builds.at(key);
      if (earlier == EarlierAudits::trusted && has_passed(expected, build)) continue;
      const auto before = known.find(key);
      if (before == known.end() || before->second.id != build.id ||
          before->second.reference != build.reference) {
        audit(expected, build, key);
      }
    }
  }

  void audit_parents(const pipeline::Cluster& cluster) {
    std::set<std::string> parents;
    for (const auto& child : unrecorded_builds(cluster)) {
      for (const auto id : cluster.images.contexts.at(child.image).parents) {
        parents.insert(image::build_key(cluster.model[id].name, child.architecture));
      }
    }
    for (const auto& expected : expectations_.builds) {
      const auto key = image::build_key(expected.name, expected.architecture);
      if (expected.cluster != cluster.tree.name || !parents.contains(key)) continue;
      if (!expected.context->is_recorded(expected.architecture)) continue;  // it is built again too
      const auto& build = *expected.context->build_for(expected.architecture);
      if (!has_passed(expected, build)) audit(expected, build, key);
    }
  }

 private:
  bool has_passed(const tools::ExpectedBuild& expected, const model::Build& build) const {
    return passed_.contains(tools::dockerfile_claim(build.id, expected, expectations_));
  }

  /// A failure has been reported to the sink.
  Result<oci::Image> read(const tools::ExpectedBuild& expected, const model::Build& build) {
    const auto read_all = [&]() -> Result<oci::Image> {
      if (auto image = reader_.read(expected, build, sink_)) return std::move(*image);
      return Failure{"the build cannot be read"};
    };
    // A host may load the bundle, so all of it must be checked.
    if (reader_.has_bundle(expected, build.id)) return read_all();
    return read_new_layers(build, settings_.max_unpacked, read_all, logins_, environment_);
  }

  void audit(const tools::ExpectedBuild& expected, const model::Build& build, const std::string& key) {
    if (environment_.terminal && !settings_.quiet) environment_.err << fmt::format("auditing {}\n", key);
    auto image = read(expected, build);
    if (!image) return;
    image->names = {build.reference};
    auto assessment = tools::assess_new_build(*image, expected, expectations_);
    for (auto& diagnostic : assessment.diagnostics) sink_.add(std::move(diagnostic));
    if (assessment.level >= tools::Level::matches) {
      passed_.add(tools::dockerfile_claim(build.id, expected, expectations_));
    }
  }

  const tools::Expectations expectations_;
  DiagnosticSink& sink_;
  BuildReader reader_;
  RegistryLogins& logins_;
  tools::PassedAudits passed_;
  const tools::ReadSettings& settings_;
  Environment& environment_;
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

}  // namespace

void audit_parents(const pipeline::Cluster& cluster, const std::string& directory,
                   tools::CompiledProject& run, RegistryLogins& logins, const tools::ReadSettings& settings,
                   Environment& environment) {
  BuildAuditor(run, directory, logins, settings, environment).audit_parents(cluster);
}

Status record_builds(const pipeline::Cluster& cluster, const std::string& directory,
                     tools::CompiledProject& run, sema::Lock& lock, RegistryLogins& logins,
                     const tools::ReadSettings& settings, Environment& environment, EarlierAudits earlier) {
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
  if (!run.sink.has_errors()) {
    BuildAuditor(run, directory, logins, settings, environment).audit_new(cluster, taken, builds, earlier);
  }
  if (!settings.quiet && !run.sink.has_errors()) show(taken, builds, environment);
  builds = std::move(taken);
  return success();
}

Result<std::vector<OutdatedBuild>> outdated_builds(const tools::Project& project,
                                                   pipeline::Cluster& cluster) {
  if (const auto hashed = image::hash_checkout(cluster.model, cluster.graph, *project.files, cluster.images);
      !hashed) {
    return hashed.failure();
  }
  return unrecorded_builds(cluster);
}

std::vector<OutdatedBuild> unrecorded_builds(const pipeline::Cluster& cluster) {
  std::vector<OutdatedBuild> builds;
  for (const auto id : cluster.graph.build_order) {
    const auto found = cluster.images.contexts.find(id);
    if (found == cluster.images.contexts.end() || cluster.images.missing_pins.contains(id)) continue;
    for (const auto& architecture : found->second.architectures) {
      if (!found->second.is_recorded(architecture)) {
        builds.push_back({id, architecture, image::build_key(cluster.model[id].name, architecture)});
      }
    }
  }
  return builds;
}

std::map<std::string, backend::Deployment::Secret> build_secret_sources(
    const pipeline::Cluster& cluster, const std::vector<OutdatedBuild>& builds) {
  std::map<std::string, backend::Deployment::Secret> sources;
  for (const auto& build : builds) sources.merge(backend::build_secret_sources(cluster.model, build.image));
  return sources;
}

std::vector<std::string> keys_of(const std::vector<OutdatedBuild>& builds) {
  std::vector<std::string> keys;
  for (const auto& build : builds) keys.push_back(build.key);
  return keys;
}

}  // namespace herdc::pin
