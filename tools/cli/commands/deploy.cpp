#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <ostream>

#include "compiler/formats/artifact/advice.h"
#include "compiler/support/base/spelling.h"
#include "compiler/support/platform/process.h"
#include "compiler/support/platform/summary_cache.h"
#include "tools/cli/commands.h"
#include "tools/cli/remote.h"
#include "tools/cli/restoration.h"
#include "tools/deploy/checkout/builds.h"
#include "tools/deploy/checkout/deploy_checkout.h"
#include "tools/deploy/checkout/earlier_version.h"
#include "tools/deploy/planner/eviction.h"
#include "tools/deploy/planner/intent.h"

namespace herdc::cli {
namespace {

using schema::BlockType;

/// Returns a copy of `environment` that prints everything to `stream`.
Environment redirected(const Environment& environment, std::ostream& stream) {
  return {stream,           stream,          environment.terminal, environment.variable,
          environment.open, environment.run, environment.seconds};
}

/// Fails unless each of `names` is that of a declaration of one of the `kinds`, which `noun` describes.
Status check_names(const model::Model& model, const std::vector<std::string>& names,
                   std::initializer_list<BlockType> kinds, std::string_view option, std::string_view noun) {
  std::vector<std::string> known;
  for (const auto kind : kinds) {
    for (const auto id : model.of_kind(kind)) known.push_back(model[id].name);
  }
  for (const auto& name : names) {
    if (std::ranges::find(known, name) == known.end()) {
      return Failure{fmt::format(
          "`{}`: unknown {} `{}`; {}", option, noun, name,
          known.empty() ? "the cluster has none" : suggest(name, known, "possible values are").text)};
    }
  }
  return success();
}

deploy::Checkout::Settings checkout_settings(const Project& project, const Options& options,
                                             const std::optional<std::string>& signers,
                                             Environment& environment) {
  auto images = read_settings(options);
  images.quiet = true;
  return {.compile = settings_of(options, environment),
          .pins = pin_settings(options),
          .secrets = secret_settings(project, options),
          .images = images,
          .output_directory = output_directory(project, options),
          .is_dry_run = options.dry_run,
          .is_locked = options.locked,
          .signers = signers};
}

/// Returns the private keys that ssh would try. Source: OpenSSH 9.2, ssh(1), option -i.
deploy::Words ssh_identities(const Options& options, const Environment& environment) {
  deploy::Words files;
  const auto& words = options.remote.ssh_options;
  for (std::size_t i = 0; i + 1 < words.size(); i += 2) {
    if (words[i] == "-i") files.push_back(words[i + 1]);
  }
  for (const auto* type : {"ed25519", "ed25519_sk", "ecdsa", "ecdsa_sk", "rsa"}) {
    files.push_back(fmt::format("{}/.ssh/id_{}", environment.variable("HOME").value_or(""), type));
  }
  return files;
}

/// Returns the activity of reading secrets. It names those with a command, which may be slow.
std::string describe_reading(const std::map<std::string, deploy::Deployment::Secret>& sources) {
  deploy::Words names;
  for (const auto& [name, source] : sources) {
    if (!source.command.empty()) names.push_back(name);
  }
  return names.empty() ? "reading the secrets" : "running the `command` of secret " + enumerate(names, "or");
}

/// Passes the options to the parts of a deployment, and chooses the exit status. A method that returns false
/// has printed an error.
class DeployCommand {
 public:
  DeployCommand(Project& project, const std::optional<std::string>& signers, Remote& remote,
                const Options& options, Environment& environment)
      : remote_(remote),
        options_(options),
        environment_(environment),
        checkout_(project, checkout_settings(project, options, signers, environment), observer(),
                  environment),
        logins_(checkout_.settings().secrets, environment),
        builds_(checkout_, logins_, [this] { return remote_.hosts(); }, remote_.emit, environment) {}

  int run() {
    const auto entry =
        history_entry(checkout_.project(), options_, environment_);  // before herd.lock changes
    if (!checkout_.compile_with_pins() || !check_options() ||
        !checkout_.force_rebuilds(options_.remote.rebuild) || !checkout_.ensure_project_id() ||
        !checkout_.find_outdated_images()) {
      return exit_fatal;
    }
    show_diagnostics(checkout_.compiled(), options_, environment_);  // the only step that prints warnings
    if ((options_.locked && !checkout_.require_up_to_date()) || !check(remote_.open())) return exit_fatal;

    logins_.add(checkout_.cluster().model);
    auto sources = deploy::needed_secrets(remote_.scope());
    const bool may_build = !checkout_.outdated_images().empty() || checkout_.settings().signers.has_value();
    if (may_build) sources.merge(logins_.password_sources());
    if (!read_secrets(sources) || !check(remote_.accept_host_keys())) return stop(exit_findings);

    // A build may take minutes, so it waits for this. Only its preparation runs meanwhile.
    std::optional<bool> is_connected;
    const auto connect = [&] {
      if (!is_connected) {
        is_connected = identify_hosts() && (!(may_build || has_logins()) || log_in(own_ancestry()));
      }
      return *is_connected;
    };
    // New generated files would be in the way of the `git pull` that a refusal may ask for.
    const bool begins_with_build =
        may_build && !options_.dry_run && !checkout_.settings().signers && checkout_.is_written();
    if (!begins_with_build && !connect()) return stop(exit_findings);

    int status = provide_files_and_images(connect) && connect()
                     ? roll_out(entry, own_ancestry())
                     : stop(is_connected.value_or(true) ? exit_fatal : exit_findings);
    if (status == exit_success && reinstallation_) status = reinstall();
    return discard_unused_builds(status);
  }

  int restore(const Restoration& restoration) {
    if (!compile_earlier_version() || !check_options() ||
        !check(deploy::require_present_hosts(remote_.scope().cluster.hosts, restoration.hosts,
                                             options_.remote.former_hosts))) {
      return stop(exit_fatal);
    }
    builds_.open();
    if (!builds_.use_earlier_builds(restoration.builds)) return stop(exit_fatal);

    logins_.add(checkout_.cluster().model);
    auto sources = deploy::needed_secrets(remote_.scope());
    if (!checkout_.outdated_images().empty()) sources.merge(logins_.password_sources());
    for (auto& [name, source] : sources) {
      if (!restoration.secrets.contains(name)) {
        fail(fmt::format("that version needs the secret `{}`; declare it again in the current source", name));
        return stop(exit_fatal);
      }
      source = restoration.secrets.at(name);
    }
    auto ancestry = with_options(restoration.ancestry);
    ancestry.restored = restoration.entry.commit;
    if (!read_secrets(sources) || !check(remote_.accept_host_keys()) || !identify_hosts() ||
        (has_logins() && !log_in(ancestry))) {
      return stop(exit_findings);
    }
    const auto is_connected = [] { return true; };
    return provide_outdated_images(is_connected) ? roll_out(restoration.entry, ancestry) : stop(exit_fatal);
  }

 private:
  deploy::Checkout::Observer observer() {
    const auto select = [this](pipeline::Compilation& compilation) -> Result<pipeline::Cluster*> {
      const auto cluster = select_cluster(compilation, options_);
      const auto status = cluster ? remote_.select(compilation, **cluster) : success();
      return status ? cluster : status.failure();
    };
    return {.emit = remote_.emit,
            .show_diagnostics = [this](const auto& run) { show_diagnostics(run, options_, environment_); },
            .select = select};
  }

  bool fail(const std::string& message) {
    remote_.emit(Event::error(message));
    return false;
  }
  bool check(const Status& status) { return status || fail(status.failure().message); }
  bool confirm(const std::string& question) { return options_.remote.yes || remote_.confirm(question); }

  int stop(int status) {
    remote_.emit(Event::summary("No host was changed."));
    return deploy::was_interrupted() ? platform::interrupted_status : status;
  }

  bool check_options() {
    if (const auto& patterns = options_.remote.reinstalled; !patterns.empty()) {
      auto change = describe_maintenance(deploy::Maintenance::Kind::reinstall, patterns, remote_, options_);
      if (!change) return fail(change.failure().message);
      reinstallation_ = std::move(*change);
    }
    const auto& model = checkout_.cluster().model;
    // --prune may name a service that is no longer declared. A proxy runs as a service of the same name.
    const auto only = options_.remote.prune ? std::vector<std::string>{} : options_.remote.only;
    return check(check_names(model, only,
                             {BlockType::service, BlockType::slaves, BlockType::app, BlockType::job},
                             "--only", "service, job, proxy, agent pool or app")) &&
           check(check_names(model, options_.remote.rebuild, {BlockType::image}, "--rebuild", "image"));
  }

  Result<remote::Secrets> resolve(const std::map<std::string, deploy::Deployment::Secret>& sources) {
    const bool has_prompt = std::ranges::count(options_.remote.vault_password_files, "prompt") > 0;
    if (has_prompt) remote_.output.flush();
    const Wait wait(remote_.emit, "", has_prompt ? "" : describe_reading(sources));
    return remote::resolve_secrets(sources, checkout_.settings().secrets, environment_);
  }

  bool read_secrets(const std::map<std::string, deploy::Deployment::Secret>& sources) {
    auto secrets = resolve(sources);
    if (!secrets) return fail(secrets.failure().message);
    secrets_ = std::move(*secrets);
    return true;
  }

  bool identify_hosts() {
    // Which host has lost the data is known only from the record on the others. The planner then
    // refuses to continue without any other host.
    auto identities =
        remote_.identify(options_.restored_volumes.empty() ? deploy::Names{} : remote_.scope().hosts, true,
                         deploy::presumably_lost_hosts(remote_.scope().cluster.intent));
    if (identities) identities_ = std::move(*identities);
    return identities.has_value();
  }

  bool compile_earlier_version() {
    if (checkout_.compile()) return true;
    return checkout_.has_errors() &&
           fail(
               "this herdc cannot compile that version\n"
               "Undo the unwanted commits with `git revert`, and deploy the result. If that brings back a "
               "removed spelling, first take its step from the section \"Upgrading\" of the changelog.");
  }

  bool provide_files_and_images(const std::function<bool()>& connect) {
    if (!checkout_.generate()) return false;
    builds_.open();
    return builds_.use_signed_builds() && builds_.use_shared_builds() && builds_.forget_lost_builds() &&
           provide_outdated_images(connect);
  }

  bool provide_outdated_images(const std::function<bool()>& connect) {
    return options_.dry_run ? checkout_.preview_builds()
                            : checkout_.outdated_images().empty() || build_images(connect);
  }

  /// A build that has not gone into service would only cause a commit of its own. A complete deployment also
  /// keeps those that nothing uses, because `--locked` requires them. Returns the exit status.
  int discard_unused_builds(int status) {
    const bool is_complete =
        status == exit_success && !remote_.scope().is_limited() && remote_.scope().only.empty();
    if (is_complete || options_.dry_run || builds_.keep_only_new_builds(images_in_service_)) return status;
    return std::max(status, exit_fatal);
  }

  /// Only an image that is built needs its secrets. They stay out of `secrets_`, which is for the hosts.
  bool add_build_secrets(remote::Secrets& values) {
    auto sources = pin::build_secret_sources(checkout_.cluster(), checkout_.outdated_images());
    for (const auto& [name, value] : secrets_) {
      if (sources.erase(name) > 0) values[name] = value;
    }
    if (sources.empty()) return true;
    auto others = resolve(sources);
    if (others) values.merge(*others);
    return others || fail(others.failure().message);
  }

  bool build_images(const std::function<bool()>& connect) {
    deploy::BuildRequest request{.network = options_.remote.build_network,
                                 .signing_key = options_.remote.signing_key,
                                 .identities = ssh_identities(options_, environment_),
                                 .ask = [this](const auto& question) { return confirm(question); },
                                 .connect = connect};
    if (const auto& patterns = options_.remote.build_hosts; !patterns.empty()) {
      const auto hosts = remote_.find_hosts(patterns, "--build-host");
      if (!hosts) return fail(hosts.failure().message);
      request.build_hosts = *hosts;
    }
    for (const auto& [name, source] : logins_.password_sources()) request.secrets[name] = secrets_.at(name);
    if (!add_build_secrets(request.secrets)) return false;
    const bool is_built = builds_.build_outdated(request);
    remote_.output.flush();
    return is_built;
  }

  deploy::Ancestry with_options(deploy::Ancestry ancestry) const {
    ancestry.replaced = options_.remote.replaced;
    ancestry.is_dry_run = options_.dry_run;
    return ancestry;
  }

  deploy::Ancestry own_ancestry() const {
    return with_options(
        deploy::ancestry_of(checkout_.project().root, checkout_.snapshot(), checkout_.cluster().model));
  }

  /// Returns whether one of `secrets_` is the password of a registry.
  bool has_logins() const {
    return std::ranges::any_of(logins_.password_sources(),
                               [&](const auto& source) { return secrets_.contains(source.first); });
  }

  /// Verifies the logins of the registries. An outdated checkout must neither send a password nor push an
  /// image, so this checks the `ancestry` first. That check is repeated under the lock.
  bool log_in(const deploy::Ancestry& ancestry) {
    if (!check_ancestry(ancestry)) return false;
    const Wait wait(remote_.emit, "", "logging in to the registries");
    return check(logins_.verify(secrets_));
  }

  bool check_ancestry(deploy::Ancestry ancestry) {
    ancestry.needs_only_verdict = true;
    const auto hosts = remote_.hosts();
    const deploy::EventSink ignore = [](const Event&) {};  // the second check prints the warnings
    deploy::KnownHosts known(hosts, identities_, ignore);
    const auto deployed = deploy::read_revisions(hosts, known, "", remote_.emit);
    if (!deployed) return false;
    const Wait wait(remote_.emit, "", deploy::ancestry_activity);
    const auto next = deploy::check_ancestry(ancestry, *deployed, environment_);
    return next || fail(next.failure().message);
  }

  int roll_out(const deploy::HistoryEntry& entry, const deploy::Ancestry& ancestry) {
    const deploy::CheckoutRequest request{
        .identities = identities_,
        .entry = entry,
        .ancestry = ancestry,
        .confirm =
            [this] { return confirm("Apply these changes to " + checkout_.cluster().tree.name + "?"); },
        .ask = [this](const std::string& question) { return confirm(question); },
        .suppliers = builds_.suppliers(),
        .admit = builds_.gate(),
        .builds = builds_.signed_lines(),
        .on_ended = [this](const deploy::Names& images) { images_in_service_ = images; },
        .elapsed_seconds = remote_.elapsed_seconds};
    return Remote::exit_status(
        deploy::deploy_checkout(checkout_, remote_.hosts(secrets_), request, remote_.emit, environment_));
  }

  /// The deployment has given the boot servers the image, and has shown that the source can be deployed.
  int reinstall() {
    auto identities = remote_.identify();  // again, because the deployment may have added hosts
    if (!identities) return Remote::exit_status(false);
    const deploy::Request request{
        .identities = std::move(*identities),
        .directory = checkout_.build_directory(),
        .suppliers = builds_.suppliers(),
        .admit = builds_.gate(),
        .is_dry_run = options_.dry_run,
        .confirm = [this] { return confirm("Reinstall these hosts, one at a time?"); },
        .entry = history_entry(checkout_.project(), options_, environment_),
        .maintenance = reinstallation_,
        .elapsed_seconds = remote_.elapsed_seconds};
    return Remote::exit_status(deploy::deploy(remote_.hosts(secrets_), request, remote_.emit));
  }

  Remote& remote_;
  const Options& options_;
  Environment& environment_;
  deploy::Checkout checkout_;
  RegistryLogins logins_;
  deploy::ImageBuilds builds_;
  deploy::Names images_in_service_;  ///< see `deploy::images_in_service`
  remote::Secrets secrets_;
  deploy::Identities identities_;
  std::optional<deploy::Maintenance> reinstallation_;
};

}  // namespace

int deploy_restored(Project& project, const Restoration& restoration, Remote& remote, const Options& options,
                    Environment& environment) {
  auto as_text = options;
  as_text.format = "text";
  return DeployCommand(project, restoration.signers, remote, as_text, environment).restore(restoration);
}

int run_deploy(const Options& options, Environment& environment) {
  if (const auto status = require_confirmable(options); !status) {
    return report_fatal(status.failure().message, environment);
  }
  auto project = open_project(options.file, environment);
  if (!project) return exit_fatal;
  // The build contexts are compared with herd.lock after each compilation.
  project->files = platform::with_summary_cache(std::move(project->files), project->root, environment);
  const auto signers = deploy::read_signers(*project);
  if (!signers) return report_fatal(signers.failure().message, environment);
  Remote remote(options, environment);
  auto as_text = options;  // with `--format json`, only the events are JSON and go to standard output
  as_text.format = "text";
  auto to_stderr = redirected(environment, environment.err);
  DeployCommand command(*project, *signers, remote, as_text,
                        options.format == "json" ? to_stderr : environment);
  if (options.dry_run || options.locked) return command.run();

  const auto directory = output_directory(*project, options);
  auto before = deploy::read_tracked_files(*project, directory, environment);
  const int status = command.run();
  std::vector<std::string> changed;
  for (const auto& [path, contents] : deploy::read_tracked_files(*project, directory, environment)) {
    if (before[path] != contents) changed.push_back(path);
  }
  if (!changed.empty()) {
    remote.emit(Event::summary("These files changed and should be committed:", changed));
  }
  return status;
}

}  // namespace herdc::cli
