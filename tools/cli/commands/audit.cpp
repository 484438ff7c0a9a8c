#include <fmt/format.h>

#include <algorithm>
#include <deque>
#include <ostream>

#include "tools/audit/image_sources.h"
#include "tools/audit/rebuild.h"
#include "tools/cli/commands.h"
#include "tools/cli/remote.h"
#include "tools/lock/build_reader.h"
#include "tools/lock/pin_images.h"

namespace herdc::cli {
namespace {

/// One `docker save` sends shared layers only once, but the metadata of all its images must fit in memory.
constexpr std::size_t images_per_save = 32;

class Audit {
 public:
  Audit(const Options& options, Environment& environment, remote::SecretSettings secrets = {})
      : options_(options), environment_(environment), secrets_(std::move(secrets)) {
    const auto* name = std::ranges::find(tools::level_names, options.audit.require);
    if (name != tools::level_names.end()) {
      required_ = static_cast<tools::Level>(name - tools::level_names.begin());
    }
  }

  /// Audits the archives or the engine that the options name.
  int run(const CompiledProject& project, tools::Expectations expectations) {
    select(project, std::move(expectations));
    if (!options_.audit.docker) {
      for (const auto& path : options_.audit.inputs) audit_path(path);
    } else if (const auto status = audit_engine(); !status) {
      return report_fatal(status.failure().message, environment_);
    }
    print_results();
    return status_;
  }

  /// Audits the builds that herd.lock records, in each environment of `check`.
  int run_on_lock(const Project& project, const ProjectCheck& check) {
    for (const auto& run : check.runs) {
      select(*run, tools::expectations_of(run->compilation));
      RegistryLogins logins(secret_settings(project, options_), environment_);
      for (const auto& cluster : run->compilation.clusters) logins.add(cluster.model);
      pin::BuildReader reader(output_directory(project, options_), logins, read_settings(options_),
                              environment_);
      for (const auto& expected : expectations().builds) {
        audit_build(expected, reader, logins, path_in(project, pipeline::lock_file));
      }
    }
    print_results();
    return status_;
  }

 private:
  void select(const CompiledProject& project, tools::Expectations expectations) {
    project_ = &project;
    expectations_.push_back(std::move(expectations));
  }
  const tools::Expectations& expectations() const { return expectations_.back(); }

  bool is_text() const { return options_.format == "text"; }

  void audit_build(const tools::ExpectedBuild& expected, pin::BuildReader& reader, RegistryLogins& logins,
                   const std::string& source) {
    const auto* build = expected.context->build_for(expected.architecture);
    if (build == nullptr) {
      environment_.err << fmt::format("warning: herd.lock records no build of {} for {}\n",
                                      image::build_key(expected.name, expected.architecture),
                                      expected.cluster);
      return;
    }
    DiagnosticSink sink;
    // The playbook would load the bundle, whatever it contains.
    auto image = reader.has_bundle(expected, build->id) ? reader.read_bundle(expected, build->id, sink)
                                                        : reader.read(expected, *build, sink);
    if (image && !build->digest.empty()) {
      if (const auto verified = pin::verify_pushed_build(*build, logins, environment_); !verified) {
        sink.report(catalog::inconsistent_image, expected.span, expected.name, verified.failure().message)
            .with_hint("check that skopeo can read the registry, and review the entry in herd.lock");
      }
    }
    for (const auto& diagnostic : sink.take_since(0)) report(diagnostic, source);
    if (!image) return;

    // `tools::assess` would accept the ID of any other image of the project, or of a pinned one.
    image->names = {expected.context->reference};
    auto assessment = tools::assess_new_build(*image, expected, expectations());
    if (assessment.level == tools::Level::matches) assessment.level = tools::Level::recorded;
    add(*image, std::move(assessment), source);
  }

  void audit_path(const std::string& path) {
    const auto images = tools::read_images_at(path, read_settings(options_), environment_);
    if (!images) return report_unreadable(images.failure(), path);
    for (const auto& image : *images) add(image, path);
  }

  Status audit_engine() {
    const auto source = environment_.variable("DOCKER_HOST").value_or("docker");
    auto names = options_.audit.inputs;
    if (names.empty()) {
      auto running = tools::running_containers(environment_);
      if (!running) return running.failure();
      containers_ = std::move(*running);
      auto ids = options_.audit.running ? names : tools::engine_image_ids(environment_);
      if (!ids) return ids.failure();
      names = std::move(*ids);
      for (const auto& container : containers_) names.push_back(container.image_id);
    }
    const auto images = tools::inspect_images(names, environment_);
    if (!images) return images.failure();
    for (std::size_t i = 0; i < images->size(); i += images_per_save) {
      audit_saved(std::span(*images).subspan(i, std::min(images_per_save, images->size() - i)), source);
    }
    if (expectations().has_project) report_containers(source);
    return success();
  }

  void audit_saved(std::span<const tools::EngineImage> wanted, const std::string& source) {
    std::vector<std::string> command{"docker", "save"};
    for (const auto& image : wanted) command.push_back(image.id);
    auto saved = tools::read_images_from(command, read_settings(options_), environment_);
    if (!saved && wanted.size() > 1) {  // one image must not prevent the audit of the others
      for (const auto& image : wanted) audit_saved({&image, 1}, source);
      return;
    }
    if (!saved) return report_unreadable(saved.failure(), wanted.front().id);
    for (const auto& known : wanted) {
      const auto before = images_.size();
      for (auto& image : *saved) {
        if (tools::has_digest(image, known.id)) add_from_engine(image, known, source);
      }
      if (images_.size() == before) report_unreadable({"`docker save` returned another image"}, known.id);
    }
  }

  void add_from_engine(oci::Image& image, const tools::EngineImage& known, const std::string& source) {
    image.names.insert(known.tags.begin(), known.tags.end());
    image.digests.insert(known.digests.begin(), known.digests.end());
    add(image, source);
    for (auto& container : containers_) {
      if (container.image_id == known.id && images_.back().level >= tools::Level::recorded) {
        container.is_recorded = true;
      }
    }
  }

  /// Returns a new build, which all images of the same declaration share.
  const Result<oci::Image>& rebuild_of(const tools::ExpectedBuild& build) {
    if (const auto known = rebuilds_.find(&build); known != rebuilds_.end()) return known->second;
    if (environment_.terminal && !options_.quiet) {
      environment_.err << fmt::format("rebuilding {}\n", build.name);
    }
    auto secrets = secrets_;
    secrets.environment = build.compiled->model.environment;
    const tools::RebuildSettings settings{
        .project = project_->root + ".",
        .network = options_.remote.build_network,
        // A host must not supply the build that it is compared with.
        .uses_default_engine = options_.audit.docker && !tools::is_engine_local(environment_),
        .read = read_settings(options_),
        .read_secrets = [&](const auto& sources) {
          return remote::resolve_secrets(sources, secrets, environment_);
        }};
    return rebuilds_.emplace(&build, tools::rebuild_image(build, settings, environment_)).first->second;
  }

  void add(const oci::Image& image, const std::string& source) {
    add(image, tools::assess(image, expectations()), source);
  }

  void add(const oci::Image& image, tools::Assessment assessment, const std::string& source) {
    assessment.source = source;
    if (options_.audit.rebuild && assessment.build != nullptr) {
      tools::assess_rebuild(assessment, image, rebuild_of(*assessment.build), expectations());
    }
    if (required_) tools::require_level(assessment, *required_);
    if (is_text() && !options_.quiet) {
      environment_.out << tools::render_assessment(assessment) << "\n" << std::flush;
    }
    for (const auto& diagnostic : assessment.diagnostics) report(diagnostic, source);
    images_.push_back(std::move(assessment));
  }

  void report_containers(const std::string& source) {
    DiagnosticSink sink;
    for (const auto& container : containers_) {
      if (!container.is_recorded) {
        report(sink.report(catalog::unrecorded_container, {}, container.name, container.image)
                   .with_note({}, "the ID of its image is " + tools::short_digest(container.image_id))
                   .with_hint("deploy the current generated directory, or remove the container"),
               source);
      }
    }
  }

  void report_unreadable(const Failure& failure, const std::string& source) {
    if (failure.error_number != 0) {
      status_ = report_fatal(failure.message, environment_);
      return;
    }
    DiagnosticSink sink;
    report(sink.report(catalog::invalid_archive, {}, source, failure.message)
               .with_hint("do not load this archive; create it again with `docker save` or `skopeo copy`"),
           source);
  }

  void report(const diagnostics::Diagnostic& diagnostic, const std::string& source) {
    const bool fails = is_error(diagnostic.code.severity);
    if (fails) status_ = std::max(status_, exit_findings);
    reported_.push_back(diagnostic);
    if (is_text()) {
      environment_.err << diagnostics::render_text(diagnostic, project_->compilation.sources,
                                                   text_style(options_, environment_, project_->root))
                       << "\n";
    } else {
      results_.findings.push_back(finding_of(*project_, diagnostic, fails, source));
    }
  }

  void print_results() {
    if (is_text()) {
      if (!options_.quiet && (!images_.empty() || status_ == exit_success)) {
        environment_.out << tools::render_level_totals(images_) << std::flush;
      }
      environment_.err << diagnostics::render_summary(reported_);
      return;
    }
    if (expectations().has_project) {
      results_.projects = {options_.audit.project.empty() ? default_entry : options_.audit.project};
    }
    results_.properties = tools::audit_properties(images_, containers_);
    environment_.out << (options_.format == "json" ? tools::render_json(results_)
                                                   : tools::render_sarif(results_));
  }

  const CompiledProject* project_ = nullptr;
  /// The last are those of `project_`. Assessments point into the earlier ones.
  std::deque<tools::Expectations> expectations_;
  const Options& options_;
  Environment& environment_;
  const remote::SecretSettings secrets_;  ///< for the build secrets of a rebuild
  std::optional<tools::Level> required_;
  std::vector<tools::Assessment> images_;
  std::map<const tools::ExpectedBuild*, Result<oci::Image>> rebuilds_;
  std::vector<tools::AuditedContainer> containers_;
  std::vector<diagnostics::Diagnostic> reported_;
  tools::Results results_;
  int status_ = exit_success;
};

bool has_default_project(Environment& environment) {
  const auto files = environment.open(".");
  return files && (*files)->status(default_entry).kind != FileKind::missing;
}

int refuse_invalid_project(const CompiledProject& run, const Options& options, Environment& environment) {
  show_diagnostics(run, options, environment);
  return report_fatal("cannot audit images against a project that has errors", environment);
}

/// Ignores signed builds, as the playbook and a first boot do.
int audit_lock(const Project& project, const Options& options, Environment& environment) {
  const auto check = check_project(project, options, environment);
  for (const auto& run : check.runs) {
    if (run->sink.has_errors()) return refuse_invalid_project(*run, options, environment);
  }
  return Audit(options, environment, secret_settings(project, options)).run_on_lock(project, check);
}

}  // namespace

int run_audit(const Options& options, Environment& environment) {
  const auto& file = options.audit.project;
  const bool has_inputs = !options.audit.inputs.empty() || options.audit.docker;
  if (file.empty() && !has_default_project(environment)) {
    if (!has_inputs) {
      return report_fatal("expected a project, an image archive, an OCI layout or `--docker`", environment);
    }
    if (options.audit.rebuild) {
      return report_fatal("`--rebuild` needs a project; pass `--project`", environment);
    }
    return Audit(options, environment).run({}, {});
  }
  auto project = open_project(file.empty() ? default_entry : file, environment);
  if (!project) return exit_fatal;
  if (!has_inputs) return audit_lock(*project, options, environment);
  auto run = compile_project(*project, options, environment);
  if (run->sink.has_errors()) return refuse_invalid_project(*run, options, environment);
  if (const auto added = add_signed_builds(*project, run, options, environment); !added) {
    return report_fatal(added.failure().message, environment);
  }
  return Audit(options, environment, secret_settings(*project, options))
      .run(*run, tools::expectations_of(run->compilation));
}

}  // namespace herdc::cli
