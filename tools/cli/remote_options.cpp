// The options of the commands that run a cluster.

#include "compiler/formats/artifact/advice.h"
#include "compiler/pipeline/registry.h"
#include "compiler/support/base/text.h"
#include "tools/cli/option_sets.h"

namespace herdc::cli {
namespace {

/// Lists options under a heading of `--help`, which also hides them from `-h`.
void group_options(CLI::App& app, const char* heading, std::initializer_list<const char*> names) {
  for (const auto* name : names) app.get_option(name)->group(heading);
}

/// Adds the options of the commands that run one cluster.
void add_cluster(CLI::App& app, Options& options) {
  app.add_option("FILE", options.file, "Entry file of the project")->capture_default_str();
  add_choices(app, options);
  add_limits(app, options);
  app.add_option("--cluster", options.remote.cluster, "Cluster to use, if the project has several")
      ->type_name("NAME");
  add_color(app, options);
  group_options(app, "Compilation", {"--param", "--max", "--cluster", "--color"});
}

/// Adds a repeatable option whose values may contain commas.
CLI::Option* add_words(CLI::App& app, const char* name, const char* value, std::vector<std::string>& words,
                       const char* help) {
  return app.add_option(name, words, help)->type_name(value)->allow_extra_args(false);
}

void add_connection(CLI::App& app, Options& options) {
  auto& remote = options.remote;
  const auto group = app.option_defaults()->get_group();
  app.option_defaults()->group("Connection");
  add_ssh_options(app, options);
  auto* file = app.add_option("--sudo-password-file", remote.sudo_password_file,
                              "File with the password for sudo, or a program that prints it")
                   ->type_name("FILE");
  app.add_flag_callback(
         "-K,--ask-sudo-password", [&remote] { remote.sudo_password_file = "prompt"; },
         "Ask for the password for sudo")
      ->excludes(file);
  app.add_option("--parallel", remote.parallel, "Number of hosts to contact at once")
      ->check(CLI::Range(1, 256).description(""))
      ->capture_default_str()
      ->type_name("N");
  app.add_option("--timeout", remote.timeout,
                 "Time limit for each answer of a host [default: 2 minutes for a query, 1 hour for a change]")
      ->check(CLI::Range(1, 30 * 86400).description(""))
      ->type_name("SECONDS");
  app.option_defaults()->group(group);
}

/// Adds the options of the commands that contact hosts.
void add_remote(CLI::App& app, Options& options) {
  add_cluster(app, options);
  add_connection(app, options);
}

void add_secret_options(CLI::App& app, RemoteOptions& remote) {
  add_words(app, "--vault-password-file", "FILE", remote.vault_password_files,
            "File with the key of the secrets or a vault password, or a program that prints it")
      ->group("Secrets");
  app.add_flag_callback(
         "--ask-vault-password", [&remote] { remote.vault_password_files.emplace_back("prompt"); },
         "Ask for the password for Ansible Vault")
      ->group("Secrets");
}

/// Like every validator of CLI11, returns an error message, or "" if `word` is valid.
std::string is_launch_option(const std::string& word) {
  std::vector<std::string> engines;
  for (const auto& one : backend::all()) {
    if (one.engine != nullptr) engines.emplace_back(one.name);
  }
  const bool is_valid =
      std::ranges::any_of(engines, [&](const auto& name) { return word.starts_with(name + "="); });
  return is_valid ? "" : "expected ENGINE=OPTION, where ENGINE is " + enumerate(engines, "or");
}

void add_launch_options(CLI::App& app, RemoteOptions& remote) {
  add_words(app, "--launch-option", "ENGINE=OPTION", remote.launch_options,
            "Further option for ENGINE/launch.sh")
      ->check(is_launch_option)
      ->group("Scripts");
  app.add_option("--launch-host", remote.launch_host, "Host that runs the launchers of Marathon and Chronos")
      ->type_name("HOST")
      ->group("Scripts");
}

/// Returns a validator for the words that match the regular expression `pattern`, which `form` describes.
std::function<std::string(const std::string&)> has_form(const char* pattern, const std::string& form) {
  return [=](const std::string& word) { return Regex(pattern).matches(word) ? "" : "expected " + form; };
}

void add_script_options(CLI::App& app, RemoteOptions& remote) {
  add_words(app, "--service-option", "SERVICE=OPTION", remote.service_options,
            "Further option for core/SERVICE.sh")
      ->check(has_form("[^-=][^=]*=--.+", "SERVICE=OPTION, as in db=--skip-test"))
      ->group("Scripts");
  add_words(app, "--provision-option", "HOSTS=OPTION", remote.provision_options,
            "Further option for provision.sh on these agents")
      ->check(has_form("[^-=][^=]*=.+", "HOSTS=OPTION, as in cow7=--drained"))
      ->group("Scripts");
  add_launch_options(app, remote);
}

std::string is_host_pattern(const std::string& word) {
  return word.find('=') == std::string::npos
             ? ""
             : artifact::advice("it selects hosts; to override a resource limit, use `--max {}`", word);
}

/// Validates the value of `--previous`, which is "true" if the flag has none.
std::string is_container_count(const std::string& word) {
  static const Regex grammar("true|[1-9][0-9]{0,3}");
  return grammar.matches(word) ? "" : "expected a number of containers, as in --previous=2";
}

/// Parses the value of `--since`, or throws the error for CLI11.
LogTime require_since(const std::string& word) {
  if (const auto time = parse_since(word)) return *time;
  throw CLI::ValidationError(
      "--since", "expected a duration such as 1h30m, or a time with its zone such as 2026-05-31T08:00:00Z");
}

/// Returns an expression that matches each line that contains `pattern`, or throws the error for CLI11.
Regex require_search_pattern(const std::string& pattern) {
  const Regex whole_line(".*(?:" + pattern + ").*");
  if (Regex(pattern).valid() && whole_line.valid()) return whole_line;
  throw CLI::ValidationError(
      "--grep", "expected a regular expression in RE2 syntax; escape ( [ * + ? with a backslash");
}

void add_host_limit(CLI::App& app, Options& options) {
  add_names(app, "--limit", "HOST", options.remote.hosts,
            "Select hosts by name, group or pattern, such as 'web*:!web2'")
      ->check(is_host_pattern);
}

CLI::Option* add_dry_run(CLI::App& app, Options& options) {
  return app.add_flag("--dry-run", options.dry_run, "Show what would be done, and change nothing");
}

void add_format(CLI::App& app, Options& options, const char* help) {
  app.add_option("--format", options.format, help)
      ->check(one_of({"text", "json"}))
      ->capture_default_str()
      ->type_name("FORMAT");
}

void add_yes(CLI::App& app, Options& options) {
  app.add_flag("-y,--yes", options.remote.yes, "Do not ask for confirmation");
}

/// Adds the options of the commands that lock the hosts and run a plan.
void add_change(CLI::App& app, Options& options) {
  auto& remote = options.remote;
  add_remote(app, options);
  add_dry_run(app, options);
  add_names(app, "--break-lock", "ID", remote.broken_locks,
            "Take over the lock with this ID from a deployment that is no longer running");
  app.add_option("--wait", remote.wait,
                 "Time limit for an instance to become healthy [default: 120 for services, 600 for apps]")
      ->check(CLI::Range(1, 86400).description(""))
      ->type_name("SECONDS");
  app.add_flag("-v,--verbose", options.verbose, "Show the logs of the builds and the scripts");
  add_format(app, options, "Output format; json prints one event per line");
  add_names(app, "--init-volume", "[HOST:]VOLUME", remote.empty_volumes,
            "Start with an empty volume after its data was lost; deletes nothing");
  add_names(app, "--skip-gate", "SERVICE", remote.skipped_gates,
            "Update these services even if other members are down; this can break a quorum");
  add_names(app, "--skip-route-check", "PROXY", remote.skipped_route_checks,
            "Continue although routes of these proxies have no working server");
  group_options(app, "Overrides", {"--break-lock", "--init-volume", "--skip-gate", "--skip-route-check"});
  add_script_options(app, remote);
}

void add_downtime(CLI::App& app, Options& options) {
  add_names(app, "--allow-downtime", "SERVICE", options.remote.tolerated,
            "Continue although these services or apps lose their quorum or their only copy");
}

/// Adds the options that `deploy` and `rollback` share.
void add_rollout(CLI::App& app, Options& options) {
  auto& remote = options.remote;
  add_change(app, options);
  add_host_limit(app, options);
  add_names(app, "--only", "NAME", remote.only,
            "Deploy only these services, jobs, proxies, agent pools or apps");
  add_yes(app, options);
  app.add_flag("--prune", remote.prune,
               "Remove services, apps, jobs and members that are no longer declared");
  add_names(app, "--start", "SERVICE", remote.started_services,
            "Start these services although `herdc stop` has stopped them");
  add_data_changes(app, options);
  add_names(app, "--delete-old-copy", "VOLUME", remote.deleted_copies,
            "Delete the data that moves and restores of these volumes leave behind");
  add_names(app, "--skip-check", "NAME=CODE", remote.skipped_checks,
            "Deploy this service, job or app although it fails this check of `herdc plan`")
      ->check(has_form("[^=]+=HERD[0-9]{4}", "NAME=CODE, as in db=HERD7053"));
  add_names(app, "--replace", "DEPLOYMENT", remote.replaced,
            "Replace this deployment although the checkout lacks its commit; the refusal shows the ID");
  group_options(app, "Data", {"--move", "--restore", "--allow-data-change", "--delete-old-copy"});
  group_options(app, "Overrides", {"--start", "--skip-check", "--replace"});
  add_secret_options(app, remote);
}

}  // namespace

void add_ssh_options(CLI::App& app, Options& options) {
  auto& remote = options.remote;
  const auto add_ssh = [&](const char* name, const char* flag, const char* value, const char* help) {
    const auto add = [&remote, flag](const std::vector<std::string>& words) {
      for (const auto& word : words) remote.ssh_options.insert(remote.ssh_options.end(), {flag, word});
    };
    app.add_option_function<std::vector<std::string>>(name, add, help)
        ->type_name(value)
        ->group("Connection")
        ->allow_extra_args(false);
  };
  add_ssh("-i,--identity-file", "-i", "FILE", "SSH private key");
  add_ssh("--ssh-config", "-F", "FILE", "SSH configuration to use instead of ~/.ssh/config");
  add_ssh("--ssh-option", "-o", "NAME=VALUE", "SSH setting, as in ssh_config(5)");
}

void add_deploy(CLI::App& app, Options& options) {
  auto& remote = options.remote;
  add_rollout(app, options);
  auto* locked =
      app.add_flag("--locked", options.locked, "Fail instead of updating herd.lock or the generated files");
  auto* adopt =
      app.add_flag("--adopt", remote.adopting_services,
                   "Replace the unmanaged containers that services name in `adopts`, and restore them "
                   "all after a failure; --adopt=SERVICE selects one service, which needs no `adopts`")
          ->delimiter(',')
          ->excludes("--only", "--prune");
  add_names(app, "--discard-changes", "CONTAINER", remote.discarded_containers,
            "Adopt these containers even if they have changed files outside their mounts")
      ->needs(adopt);
  add_names(app, "--take-over", "HOST", remote.take_over,
            "Accept hosts that do not know this deployment by its present name, as after a rename; restarts "
            "nothing");
  add_names(app, "--accept-new-host", "HOST[=FINGERPRINT]", remote.new_hosts,
            "Trust the SSH host key of a newly installed host, if you confirm it or it has this fingerprint")
      ->excludes("--dry-run");
  add_names(app, "--rebuild", "IMAGE", remote.rebuild, "Rebuild these images even if they are up to date")
      ->excludes(locked);
  app.add_option("--build-network", remote.build_network, "Network for image builds, such as host")
      ->type_name("MODE");
  add_names(app, "--build-host", "HOST", remote.build_hosts,
            "Build the images for the architecture of this host on it; by default, the first host does if "
            "this machine has another one");
  app.add_option("--signing-key", remote.signing_key,
                 "SSH key that signs new builds [default: one from herd.signers in the agent or in ~/.ssh]")
      ->type_name("FILE");
  group_options(app, "New hosts and existing containers",
                {"--adopt", "--discard-changes", "--take-over", "--accept-new-host"});
  group_options(app, "Images", {"--rebuild", "--build-network", "--build-host", "--signing-key"});
}

void add_rollback(CLI::App& app, Options& options) {
  add_rollout(app, options);
  app.add_option("--to", options.remote.entry,
                 "Entry of `herdc history`, or git commit [default: the previous successful deployment]")
      ->type_name("ENTRY|COMMIT");
  add_names(app, "--allow-host", "HOST", options.remote.former_hosts,
            "Contact these hosts and send them secrets, although they have left the present source");
}

void add_history(CLI::App& app, Options& options) {
  add_remote(app, options);
  add_host_limit(app, options);
  app.add_option("-n,--tail", options.remote.tail, "Show only the last N entries")
      ->check(CLI::Range(0, 1'000'000'000).description(""))
      ->type_name("N");
  app.add_option("--diff", options.remote.entry,
                 "Print a patch from the working tree to a deployment that was made on this machine")
      ->type_name("ENTRY");
  add_format(app, options, "Output format");
}

void add_exec(CLI::App& app, Options& options) {
  auto& remote = options.remote;
  app.add_option("SERVICE", remote.service,
                 "Service, app, job or proxy; the command follows `--`, and is a shell by default")
      ->required();
  add_remote(app, options);
  app.add_option("--host,--limit", remote.host, "Run on this host [default: the first one that is available]")
      ->type_name("HOST");
  app.add_flag("--rm", remote.is_temporary, "Run in a new container, which is removed afterwards");
  app.add_flag("-T,--no-tty", remote.no_terminal, "Do not give the command a terminal");
  add_dry_run(app, options);
  add_launch_options(app, remote);
}

void add_restart(CLI::App& app, Options& options) {
  app.add_option("SERVICE", options.remote.service, "Service, app or proxy")->required();
  add_change(app, options);
  add_host_limit(app, options);
}

void add_stop(CLI::App& app, Options& options) {
  add_restart(app, options);
  app.get_option("SERVICE")->description("Service or proxy");
}

void add_undrain(CLI::App& app, Options& options) {
  app.add_option("HOST", options.remote.host, "Host, group or pattern")->required();
  add_change(app, options);
}

void add_drain(CLI::App& app, Options& options) {
  add_undrain(app, options);
  add_downtime(app, options);
}

void add_reboot(CLI::App& app, Options& options) {
  add_change(app, options);
  add_host_limit(app, options);
  app.add_flag("--upgrade", options.remote.upgrade, "Upgrade all packages first, including Docker");
  add_downtime(app, options);
  add_yes(app, options);
}

void add_reinstall(CLI::App& app, Options& options) {
  const auto add_hosts = [&options](std::vector<std::string> words) {
    if (words.size() > 1 && words.back().ends_with(".herd")) options.file = words.back(), words.pop_back();
    options.remote.reinstalled = std::move(words);
  };
  app.add_option_function<std::vector<std::string>>("HOST", add_hosts,
                                                    "Hosts, groups or patterns; the source is deployed first")
      ->required();
  add_deploy(app, options);
  // Such changes need a deployment of their own.
  for (const auto* name :
       {"--only", "--adopt", "--discard-changes", "--move", "--restore", "--delete-old-copy"}) {
    app.remove_option(app.get_option(name));
  }
  app.add_flag("--outdated", options.remote.only_outdated,
               "Leave out the hosts that have their current image, or that herdc did not install");
  add_downtime(app, options);
}

void add_status(CLI::App& app, Options& options) {
  add_remote(app, options);
  add_script_options(app, options.remote);
  add_host_limit(app, options);
  app.add_flag("--usage", options.remote.usage, "Also show the CPU, memory and disk use against the limits");
  add_format(app, options, "Output format");
}

void add_alerts(CLI::App& app, Options& options) {
  app.add_option("ACTION", "What to do; `test` sends a message from the report of a host to each receiver")
      ->check(one_of({"test"}))
      ->required();
  add_remote(app, options);
  add_host_limit(app, options);
}

void add_logs(CLI::App& app, Options& options) {
  auto& remote = options.remote;
  auto& logs = options.logs;
  app.add_option("SERVICE", remote.service, "Service, app, job or proxy")->required();
  add_remote(app, options);
  app.add_option("--host,--limit", remote.host, "Show only the logs of this host or group")
      ->type_name("HOST");
  auto* follow = app.add_flag("-f,--follow", logs.follow, "Keep printing new lines");
  // Newer versions of CLI11 validate the default of a flag that is bound to an integer, in every command.
  app.add_flag_function(
         "-p,--previous", [&logs](std::int64_t count) { logs.previous = static_cast<int>(count); },
         "Show the log of the previous container; --previous=2 shows the one before it")
      ->check(is_container_count)
      ->excludes(follow);
  app.add_option("-n,--tail", remote.tail, "Show only the last N lines of each host")
      ->check(CLI::Range(0, 1'000'000'000).description(""))
      ->type_name("N");
  app.add_option_function<std::string>(
         "--since", [&logs](const std::string& word) { logs.since = require_since(word); },
         "Show only the lines since a duration ago, such as 1h30m, or since an RFC 3339 time")
      ->type_name("TIME");
  app.add_option_function<std::string>(
         "--grep", [&logs](const std::string& word) { logs.grep = require_search_pattern(word); },
         "Show only the lines that contain this RE2 regular expression; applies after --tail")
      ->type_name("REGEX");
  app.add_flag("-t,--timestamps", logs.timestamps, "Show the time of each line, in UTC");
}

void add_run(CLI::App& app, Options& options) {
  app.add_option("JOB", options.remote.service, "Job to run; words after `--` are appended to its arguments")
      ->required();
  add_remote(app, options);
  add_host_limit(app, options);
  add_dry_run(app, options);
  add_launch_options(app, options.remote);
}

void add_secret(CLI::App& app, Options& options) {
  app.add_option("ACTION", options.secret.action, "What to do; see below")
      ->check(one_of({"set", "generate", "get", "list", "import", "rekey"}))
      ->required();
  app.add_option("NAME", options.secret.names, "Secrets, by the names that `list` prints");
  app.add_option("--project", options.file, "Entry file of the project")
      ->capture_default_str()
      ->type_name("FILE");
  add_choices(app, options);
  add_limits(app, options);
  add_color(app, options);
  add_secret_options(app, options.remote);
  add_connection(app, options);
  app.footer(
      "Actions:\n"
      "  set NAME            Encrypt the value on standard input\n"
      "  generate [NAME...]  Create missing random values, unless a host has them\n"
      "  get NAME            Print a value\n"
      "  list                List the secrets, without values; needs no key\n"
      "  import [NAME...]    Take over unencrypted files, or the named secrets\n"
      "  rekey               Encrypt all values with a new key\n\n"
      "Exit status:\n  0  success\n  2  invalid usage, or the action failed");
}

void add_up(CLI::App& app, Options& options) {
  add_cluster(app, options);
  add_secret_options(app, options.remote);
  app.add_option("--port", options.local.port, "Port of the proxy on 127.0.0.1; 0 selects a free one")
      ->check(CLI::Range(0, 65535).description(""))
      ->capture_default_str()
      ->type_name("PORT");
  app.add_flag("--print", options.local.print, "Dry run: print compose.yaml, and start nothing");
  app.add_option("--build-network", options.remote.build_network, "Network for image builds, such as host")
      ->type_name("MODE");
}

void add_down(CLI::App& app, Options& options) {
  app.add_option("FILE", options.file, "Entry file of the project")->capture_default_str();
  app.add_flag("--volumes", options.local.volumes, "Also delete the data in the volumes");
}

}  // namespace herdc::cli
