// `herdc build --images`, for projects that apply the generated files without `herdc deploy`.

#include <fmt/format.h>

#include <ostream>

#include "compiler/formats/artifact/advice.h"
#include "compiler/images/source_context.h"
#include "compiler/support/base/text.h"
#include "compiler/support/platform/process.h"
#include "compiler/support/platform/streams.h"
#include "tools/cli/commands.h"
#include "tools/cli/project.h"
#include "tools/deploy/executor/images.h"
#include "tools/lock/builds.h"
#include "tools/lock/shared_builds.h"
#include "tools/lock/update_lock.h"

namespace herdc::cli {
namespace {

/// Publishes the images of one environment. A method that returns an `int` returns the exit status.
class ImagePublisher {
 public:
  ImagePublisher(const Project& project, const Options& options, Environment& environment)
      : project_(project),
        options_(options),
        environment_(environment),
        directory_(output_directory(project, options)),
        run_(compile_project(project, options, environment)) {}

  int run() {
    if (const int code = status_after(use_shared_builds()); code != exit_success) return code;
    run_->sink.take_since(0);  // the build that follows prints the warnings
    // The bundles and built.json go into the generated directory, which must have its manifest by then.
    const auto written = tools::write_generated(project_, *run_, directory_);
    if (const int code = status_after(written ? success() : written.failure()); code != exit_success) {
      return code;
    }

    const auto& previous = run_->compilation.lowered.lock;
    auto lock = pin::with_project_id(previous);
    for (auto& cluster : run_->compilation.clusters) {
      if (cluster.images.contexts.empty()) continue;
      if (const int code = publish(cluster, lock); code != exit_success) return code;
    }
    return save_lock(project_, lock, previous, options_, environment_);
  }

 private:
  /// Prints the failure of a step, or the errors that it has reported.
  int status_after(const Status& step) const {
    if (!step) return report_fatal(step.failure().message, environment_);
    return run_->sink.has_errors() ? show_diagnostics(*run_, options_, environment_) : exit_success;
  }

  /// Records the builds that other environments have made from the same inputs, and compiles again.
  Status use_shared_builds() {
    if (run_->sink.has_errors()) return success();
    auto lock = run_->compilation.lowered.lock;
    for (auto& cluster : run_->compilation.clusters) {
      const bool has_other_builds = lock.builds.size() > lock.builds.count(cluster.tree.name);
      if (!has_other_builds) continue;  // this saves reading the contexts
      const auto hashed = image::hash_checkout(cluster.model, cluster.graph, *project_.files, cluster.images);
      if (!hashed) return hashed;
      RegistryLogins logins(secret_settings(project_, options_), environment_);
      pin::BuildReader reader(directory_, logins, read_settings(options_), environment_);
      const auto shared = pin::find_shared_builds(cluster, run_->compilation, reader);
      for (const auto& note : shared.notes) environment_.err << fmt::format("note: {}\n", printable(note));
      for (const auto& [key, build] : shared.builds) lock.builds[cluster.tree.name][key] = build;
    }
    if (lock.builds == run_->compilation.lowered.lock.builds) return success();
    if (const auto written = tools::write_lock_file(project_, lock); !written) return written;
    run_ = compile_project(project_, options_, environment_);
    return success();
  }

  int publish(pipeline::Cluster& cluster, sema::Lock& lock) {
    RegistryLogins logins(secret_settings(project_, options_), environment_);
    logins.add(cluster.model);
    const auto hashed = image::hash_checkout(cluster.model, cluster.graph, *project_.files, cluster.images);
    if (!hashed) return status_after(hashed);
    pin::audit_parents(cluster, directory_, *run_, logins, read_settings(options_), environment_);
    if (run_->sink.has_errors()) return show_diagnostics(*run_, options_, environment_);
    if (const int code = build(cluster, logins); code != exit_success) return code;

    const int code = status_after(
        pin::record_builds(cluster, directory_, *run_, lock, logins, read_settings(options_), environment_));
    if (code == exit_success) warn_about_unpublished(cluster, lock);
    return code;
  }

  static bool has_registry(const pipeline::Cluster& cluster) {
    return model::ClusterView(cluster.model[cluster.model.cluster]).registry().exists();
  }

  /// A build from another machine is not made again, because that would replace its containers.
  void warn_about_unpublished(const pipeline::Cluster& cluster, const sema::Lock& lock) const {
    for (const auto& [key, recorded] : lock.builds.at(cluster.tree.name)) {
      const auto bundle =
          fmt::format("{}/{}/{}", directory_, cluster.tree.name, image::bundle_path(key, recorded.id));
      const bool is_bundled = platform::read_file(bundle + ".sha256").ok();  // the script writes it last
      if (has_registry(cluster) ? !recorded.digest.empty() : is_bundled) continue;
      environment_.err << artifact::advice(
          "herdc: warning: {} was not published, because this Docker engine lacks its recorded build; if a "
          "host needs it, run `herdc lock --refresh {}` and repeat this command\n",
          key, key.substr(0, key.find('@')));
    }
  }

  int build(const pipeline::Cluster& cluster, const RegistryLogins& logins) const {
    deploy::ImageBuild request;
    request.directory = directory_ + "/" + cluster.tree.name;
    request.options = script_options(cluster);
    auto secrets =
        remote::resolve_secrets(pin::build_secret_sources(cluster, pin::unrecorded_builds(cluster)),
                                secret_settings(project_, options_), environment_);
    if (!secrets) return report_fatal(secrets.failure().message, environment_);
    request.secrets = std::move(*secrets);
    request.secrets.merge(read_passwords(logins));

    const platform::InterruptCounter interrupts;  // so that Ctrl-C leaves no copy of the secrets
    if (deploy::build_images(cluster, nullptr, request, [this](const auto& event) { show(event); })) {
      return exit_success;
    }
    return platform::InterruptCounter::count() > 0 ? platform::interrupted_status : exit_fatal;
  }

  std::vector<std::string> script_options(const pipeline::Cluster& cluster) const {
    std::vector<std::string> words = {"--outdated", "--project=" + project_.root,
                                      "--network=" + options_.remote.build_network};
    if (has_registry(cluster)) {
      words.emplace_back("--push");
    } else {
      for (const auto& [id, context] : cluster.images.contexts) {
        words.push_back("--bundle=" + cluster.model[id].name);
      }
    }
    return words;
  }

  /// Omits a password that is not available, so that the credentials of `docker login` apply.
  remote::Secrets read_passwords(const RegistryLogins& logins) const {
    remote::Secrets passwords;
    for (const auto& source : logins.password_sources()) {
      if (auto value = remote::resolve_secrets({source}, secret_settings(project_, options_), environment_)) {
        passwords.merge(*value);
      } else {
        environment_.err << fmt::format("herdc: warning: continuing without a `login`: {}\n",
                                        printable(value.failure().message));
      }
    }
    return passwords;
  }

  void show(const deploy::Event& event) const {
    using Type = deploy::Event::Type;
    if (event.type == Type::error) {
      if (!options_.verbose) {
        for (const auto& line : event.details) environment_.err << printable(line) << "\n";
      }
      report_fatal(std::string(trim(event.message, "\n")), environment_);
    } else if (event.type == Type::log && options_.verbose) {
      environment_.err << printable(event.message) << "\n";
    } else if (event.type == Type::progress && !options_.verbose && !options_.quiet) {
      environment_.err << printable(event.resource + ": " + event.message) << "\n";
    }
  }

  const Project& project_;
  const Options& options_;
  Environment& environment_;
  const std::string directory_;
  std::unique_ptr<CompiledProject> run_;
};

}  // namespace

int publish_images(const Project& project, const Options& options, Environment& environment) {
  const auto check = check_project(project, options, environment);
  for (const auto& run : check.runs) {
    if (run->sink.has_errors()) return show_diagnostics(*run, options, environment);
  }
  for (const auto& name : check.environments) {  // each is compiled again, because herd.lock changes
    auto selected = options;
    if (!name.empty()) selected.choices.environment = name;
    if (const int code = ImagePublisher(project, selected, environment).run(); code != exit_success) {
      return code;
    }
  }
  return exit_success;
}

}  // namespace herdc::cli
