#include <fmt/format.h>
#include <herdc/embedded_ci_templates.h>

#include <filesystem>
#include <ostream>

#include "compiler/backend/api/build_secrets.h"
#include "compiler/formats/artifact/advice.h"
#include "compiler/formats/artifact/shell_words.h"
#include "compiler/model/views.h"
#include "compiler/support/base/assert.h"
#include "compiler/support/base/text.h"
#include "compiler/support/platform/disk.h"
#include "compiler/support/platform/repository.h"
#include "compiler/support/platform/state_directory.h"
#include "compiler/support/platform/streams.h"
#include "tools/cli/commands.h"
#include "tools/cli/remote.h"
#include "tools/project/new_project.h"
#include "tools/secrets/keyring.h"
#include "tools/ssh/ssh_export.h"

/// `herdc init --ci`: the files with which a CI system checks and deploys a project.
namespace herdc::cli {
namespace {

constexpr std::string_view signers_header =
    "# The SSH keys that may sign the builds of images; see \"Allowed signers\" in ssh-keygen(1). A build is "
    "made again\n"
    "# once its key is no longer listed.\n";
constexpr std::string_view ssh_config_header =
    "# How CI connects to the hosts. It trusts only the host keys in ci/known_hosts.\n"
    "UserKnownHostsFile ci/known_hosts\n"
    "GlobalKnownHostsFile /dev/null\n"
    "UpdateHostKeys no\n"
    "StrictHostKeyChecking yes\n"
    "BatchMode yes\n";
constexpr std::string_view playbook_secrets_file = "ci/secrets.yml";
constexpr std::string_view playbook_secrets_header =
    "# Where the playbook finds each secret that is not in the project's secrets file.\n"
    "herd_secrets:\n";

std::string ci_template(std::string_view name) {
  for (const auto& file : embedded::ci_templates) {
    if (file.path == name) return std::string(file.bytes);
  }
  HERDC_UNREACHABLE("tools/CMakeLists.txt embeds each template");
}

/// Returns " OPTION VALUE" for a shell, or "" if `value` is empty.
std::string shell_option(std::string_view option, const std::string& value) {
  return value.empty() ? "" : fmt::format(" {} {}", option, artifact::posix_word(value));
}

/// Returns the line of herd.signers for `public_key`, which is "TYPE BASE64 [COMMENT]".
std::string signer_line(const std::string& principal, std::string_view public_key) {
  auto words = split(trim(public_key, "\n"), " ");
  words.resize(2);
  return fmt::format("{} namespaces=\"{}\" {}\n", principal, deploy::signature_namespace, join(words, " "));
}

class CiSetup {
 public:
  CiSetup(const Project& project, const pipeline::Compilation& compilation, const deploy::Deployment& cluster,
          const Options& options, Environment& environment)
      : project_(project),
        compilation_(compilation),
        cluster_(cluster),
        options_(options),
        environment_(environment) {}

  Status run() {
    if (location_.find('$') != location_.npos) {
      return Failure{"a CI system would expand the `$` in the path of this project; rename its directory"};
    }
    const auto signers = deploy::read_signers(project_);
    if (!signers) return signers.failure();
    if (const auto fits = check_ansible(signers->has_value()); !fits) return fits;
    const auto public_key = create_key();
    if (!public_key) return public_key.failure();

    const auto ssh = export_ssh();
    Files files{{workflow_path(), workflow()},
                {"ci/install.sh", ci_template("install.sh")},
                {"ci/ssh_config", std::string(ssh_config_header) + ssh.config},
                {"ci/known_hosts", ssh.known_hosts}};
    files.merge(uses_ansible() ? release_files() : Files{{"ci/deploy.sh", deploy_script()}});
    auto status = tools::write_new_files(files, project_.root, environment_);
    if (status && !uses_ansible()) status = write_signers(*signers, *public_key);
    if (status && !uses_ansible()) status = drop_builds_of_checkout();
    if (status) show_next_steps(ssh.unknown);
    return status;
  }

 private:
  using Files = std::map<std::string, std::string>;  ///< contents by path

  bool is_github() const { return options_.ci.starts_with("github"); }
  bool uses_ansible() const { return options_.ci.ends_with("-ansible"); }

  const pipeline::Cluster& compiled() const {
    return *std::ranges::find(compilation_.clusters, cluster_.name,
                              [](const pipeline::Cluster& cluster) { return cluster.tree.name; });
  }

  /// Fails if the job that runs the playbook could not deliver the images.
  Status check_ansible(bool signs_builds) const {
    if (!uses_ansible()) return success();
    const auto& model = compiled().model;
    if (!model::ClusterView(model[model.cluster]).registry().exists()) {
      return Failure{artifact::advice(
          "the job keeps no images between its runs, so it needs a registry; set `registry` in "
          "the `cluster` block, and run `herdc init --ci {}` again",
          options_.ci)};
    }
    if (!signs_builds) return success();
    return Failure{
        fmt::format("the playbook cannot use signed builds; delete {} first", deploy::signers_file)};
  }

  /// Creates the key of the deployment outside the project, unless an earlier run has. Returns its public
  /// key.
  Result<std::string> create_key() {
    const auto state = platform::state_directory(environment_);
    if (!state) return state;
    const platform::Destination key{
        *state, fmt::format("ci-keys/{}-{:.8}", cluster_.name, compilation_.lock.project_id)};
    key_file_ = key.display_path();
    if (std::error_code ignored; !std::filesystem::exists(key_file_, ignored)) {
      if (auto made = platform::make_parents(key); !made) return made.failure();
      const auto result = environment_.run({"ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C",
                                            "herdc-ci-" + cluster_.name, "-f", key_file_});
      if (result.exit_code != 0) return Failure{"cannot create an SSH key with ssh-keygen: " + result.errors};
    }
    return platform::read_file(key_file_ + ".pub");
  }

  remote::SshExport export_ssh() const {
    std::vector<model::SshTarget> targets;
    for (const auto& host : cluster_.hosts) {
      if (!host.ssh.is_local) targets.push_back(host.ssh);
    }
    return remote::export_ssh_settings(targets, {options_.remote.ssh_options});
  }

  /// Returns a path relative to the project. Both systems read their files at the top of the repository.
  std::string workflow_path() const {
    const auto top = path_to_top(location_);
    if (is_github()) return join_path(top, ".github/workflows/herdc.yml");
    const auto main_file = join_path(top, ".gitlab-ci.yml");
    return has_gitlab_file_ ? "ci/gitlab-ci.yml" : main_file;
  }

  /// Returns the sources of the secrets that CI delivers or builds with.
  std::map<std::string, deploy::Deployment::Secret> secret_sources() const {
    auto sources = cluster_.secrets;
    for (const auto& [id, context] : compiled().images.contexts) {
      sources.merge(backend::build_secret_sources(compiled().model, id));
    }
    return sources;
  }

  /// Returns the names of the variables that the deployment needs from the secret store of the CI system.
  deploy::Names secret_variables() const {
    deploy::Names names = {"HERD_SSH_KEY", remote::key_variable};
    if (uses_ansible()) names.insert("HERD_PUSH_TOKEN");
    for (const auto& [name, source] : secret_sources()) {
      if (!source.variable.empty()) names.insert(source.variable);
      if (!source.vault_file.empty()) names.insert("HERD_VAULT_PASSWORD");
    }
    return names;
  }

  std::string workflow() const {
    auto variables = secret_variables();
    variables.insert("HERD_SUDO_PASSWORD");
    std::vector<std::string> secrets;
    for (const auto& name : variables) {
      secrets.push_back(is_github() ? fmt::format("          {0}: ${{{{ secrets.{0} }}}}", name)
                                    : "#   " + name);
    }
    const std::string system = is_github() ? "github" : "gitlab";
    const auto steps = ci_template(system + (uses_ansible() ? "-ansible.yml.in" : "-deploy.yml.in"));
    auto text = replace_all(ci_template(system + ".yml.in"), "@STEPS@\n", steps);
    text = replace_all(text, "@SYSTEM@", options_.ci);
    text = replace_all(text, "@SECRETS@", join(secrets, "\n"));
    text = replace_all(text, "@ENVIRONMENT@", shell_option("--env", options_.choices.environment));
    return replace_all(text, "@DIRECTORY@", json::quoted(location_.empty() ? "." : location_));
  }

  std::string deploy_script() const {
    const auto choices = shell_option("--env", options_.choices.environment) +
                         shell_option("--cluster", options_.remote.cluster);
    return replace_all(ci_template("deploy.sh.in"), "@CHOICES@", choices);
  }

  /// Returns the files that only the workflow for Ansible has. An existing herd.toml stays.
  Files release_files() const {
    // Without `--env`, the job would also build the environments whose secrets it lacks.
    const bool has_environments = !tools::environments_of(compilation_.program).empty();
    const auto environment = has_environments ? compiled().model.environment_label() : "";
    auto script =
        replace_all(ci_template("release.sh.in"), "@ENVIRONMENT@", shell_option("--env", environment));
    Files files{
        {"ci/release.sh", replace_all(script, "@TREE@", artifact::posix_word("generated/" + cluster_.name))}};
    if (!has_settings_) files.emplace(tools::settings_file, ci_template(tools::settings_file));

    std::string lookups;
    for (const auto& [name, source] : cluster_.secrets) {
      if (source.variable.empty()) continue;
      lookups += fmt::format("  {}: \"{{{{ lookup('env', '{}') | string }}}}\"\n", json::quoted(name),
                             source.variable);
    }
    if (!lookups.empty()) {
      files.emplace(playbook_secrets_file, std::string(playbook_secrets_header) + lookups);
    }
    return files;
  }

  /// A new file also lists the user's own key, so that deployments from this machine keep working.
  Status write_signers(const std::optional<std::string>& present, const std::string& public_key) const {
    auto text = present ? std::string(trim(*present, "\n")) + "\n" : std::string(signers_header);
    if (const auto line = signer_line("ci", public_key); text.find(line) == text.npos) text += line;
    for (const auto* type : {"ed25519", "ecdsa", "rsa"}) {
      const auto own = platform::read_file(
          fmt::format("{}/.ssh/id_{}.pub", environment_.variable("HOME").value_or(""), type));
      if (present || !own) continue;
      text += signer_line("operator", *own);
      break;
    }
    const platform::Destination file{project_.root, deploy::signers_file};
    const auto written = platform::replace_file(file, text);
    if (written) environment_.out << fmt::format("wrote {}\n", printable(file.display_path()));
    return written;
  }

  /// Nothing would update these entries after a change of code. The others stay valid.
  Status drop_builds_of_checkout() const {
    auto lock = compilation_.lock;
    if (!lock.builds.contains(cluster_.name)) return success();
    const auto is_of_checkout = [](const auto& entry) { return !entry.second.context.empty(); };
    if (std::erase_if(lock.builds.at(cluster_.name), is_of_checkout) == 0) return success();
    environment_.out
        << "removed the builds of your Dockerfiles from herd.lock; the next deployment signs new ones\n";
    return tools::write_lock_file(project_, lock);
  }

  std::string describe_vault_key() const {
    const auto& id = compilation_.clusters.front().model.secret_key_id;
    if (!id.empty()) return "the contents of " + remote::Keyring({}, environment_).path_of(id);
    return fmt::format("the key of {}, once it has values",
                       model::secrets_file_name(options_.choices.environment));
  }

  void say(const std::string& line) const { environment_.out << printable(line) << "\n"; }

  /// Lists what `release_files` could not write.
  void show_ansible_steps() const {
    for (const auto& [name, source] : cluster_.secrets) {
      if (source.is_stored || !source.variable.empty()) continue;
      say(fmt::format(
          "next: add the secret {} to `herd_secrets` in {}, because the playbook ignores its source", name,
          playbook_secrets_file));
    }
    if (!has_settings_) return;
    say(fmt::format("next: add these settings to {}:", tools::settings_file));
    for (const auto& line : split(trim(ci_template(tools::settings_file), "\n"), "\n")) say("  " + line);
  }

  void show_next_steps(const std::vector<std::string>& unknown_hosts) const {
    say("");
    if (uses_ansible()) show_ansible_steps();
    if (!unknown_hosts.empty()) {
      say(
          fmt::format("next: verify the host keys of {}, which this machine does not know, and add them to "
                      "ci/known_hosts",
                      enumerate(unknown_hosts)));
    }
    if (std::ranges::any_of(cluster_.hosts, [](const auto& host) { return host.ssh.is_local; })) {
      say("next: run the deployment on a runner on this machine, because the source deploys to it without "
          "SSH");
    }
    if (has_gitlab_file_ && !is_github()) {
      say(fmt::format("next: add `{}` to the `include` of .gitlab-ci.yml",
                      join_path(location_, workflow_path())));
    }
    say(fmt::format("next: let the key of CI log in to each host: ssh-copy-id -f -i {}.pub USER@HOST",
                    artifact::posix_word(key_file_)));
    say(fmt::format(
        "next: restrict the environment `production` to the default branch, and give it these {}:",
        is_github() ? "secrets" : "protected variables"));
    say(fmt::format("  HERD_SSH_KEY: the contents of {}, which you can then delete", key_file_));
    say(fmt::format("  {}: {}", remote::key_variable, describe_vault_key()));
    if (uses_ansible()) {
      say("  HERD_PUSH_TOKEN: an access token that may push to the protected default branch");
    }
    for (const auto& [name, source] : secret_sources()) {
      if (!source.variable.empty()) {
        say(fmt::format("  {}: the secret {}", source.variable, name));
      } else if (!source.command.empty()) {
        say(fmt::format("  whatever `{}` needs on the runner to print the secret {}",
                        join(source.command, " "), name));
      }
    }
    if (secret_variables().contains("HERD_VAULT_PASSWORD")) {
      say("  HERD_VAULT_PASSWORD: the password of the vaults");
    }
    say("next: unless the runners have herdc, put the URL and the digest of its tarball into ci/install.sh");
    if (uses_ansible()) return say("next: commit all files");
    say(fmt::format("next: run `{}`, and commit all files",
                    "herdc build" + shell_option("--env", options_.choices.environment)));
  }

  const Project& project_;
  const pipeline::Compilation& compilation_;
  const deploy::Deployment& cluster_;
  const Options& options_;
  Environment& environment_;
  const std::string location_ = platform::find_location(project_.root);
  const bool has_gitlab_file_ =
      project_.files->status(join_path(path_to_top(location_), ".gitlab-ci.yml")).kind != FileKind::missing;
  const bool has_settings_ =
      project_.files->status(std::string(tools::settings_file)).kind != FileKind::missing;
  std::string key_file_;
};

}  // namespace

int run_init_ci(const Options& options, Environment& environment) {
  const auto project = open_project(join_path(options.directory, default_entry), environment);
  if (!project) return exit_fatal;
  const auto run = compile_project(*project, options, environment);
  if (run->sink.has_errors()) return show_diagnostics(*run, options, environment), exit_fatal;
  const auto cluster = select_cluster(run->compilation, options);
  if (!cluster) return report_fatal(cluster.failure().message, environment);

  Remote remote(options, environment);
  auto status = remote.select(run->compilation, **cluster);
  if (status) {
    status = CiSetup(*project, run->compilation, remote.scope().cluster, options, environment).run();
  }
  return status ? exit_success : report_fatal(status.failure().message, environment);
}

}  // namespace herdc::cli
