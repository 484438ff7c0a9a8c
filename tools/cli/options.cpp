#include "tools/cli/options.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <array>
#include <memory>

#include "compiler/model/validation/string_types.h"
#include "compiler/pipeline/compile.h"
#include "compiler/support/base/spelling.h"
#include "compiler/support/base/text.h"
#include "tools/cli/command_table.h"
#include "tools/cli/commands.h"
#include "tools/cli/option_sets.h"
#include "tools/cli/picture_output.h"

namespace herdc::cli {
namespace {

constexpr std::array colors = {std::pair{std::string_view("auto"), Color::automatic},
                               std::pair{std::string_view("always"), Color::always},
                               std::pair{std::string_view("never"), Color::never}};

std::string is_date(const std::string& text) {
  return sema::validate_string_type(schema::Scalar::date, text);
}

void add_today(CLI::App& app, Options& options) {
  app.add_option(
         "--today", options.today,
         "Date (YYYY-MM-DD) at which `allow … until` is evaluated; without it, suppressions never expire")
      ->check(is_date)
      ->type_name("DATE");
}

std::vector<std::string> limit_names() {
  std::vector<std::string> names;
  for (const auto& limit : all_limits) names.emplace_back(limit.name);
  return names;
}

const LimitInfo& find_limit(const std::string& name) {
  const auto* found = std::find_if(all_limits.begin(), all_limits.end(),
                                   [&](const auto& limit) { return limit.name == name; });
  if (found != all_limits.end()) return *found;
  const auto names = limit_names();
  throw CLI::ValidationError(
      "--max", fmt::format("unknown limit `{}`; {}", name, suggest(name, names, "the limits are").text));
}

void set_limit(const std::string& word, Limits& limits) {
  const auto equals = word.find('=');
  const auto value = equals == std::string::npos ? std::nullopt : parse_integer(word.substr(equals + 1));
  if (!value) throw CLI::ValidationError("--max", "expected NAME=N, found `" + word + "`");
  const auto& limit = find_limit(word.substr(0, equals));
  if (*value < 1 || static_cast<std::size_t>(*value) > limit.most) {
    throw CLI::ValidationError("--max", fmt::format("`{}` must be between 1 and {}", limit.name, limit.most));
  }
  limits.*limit.member = static_cast<std::size_t>(*value);
}

void add_build_config(CLI::App& app, Options& options) {
  add_choices(app, options);
  add_limits(app, options);
}

/// Like `add_build_config`, for the commands that cover all environments unless one is selected.
void add_all_environments(CLI::App& app, Options& options) {
  add_build_config(app, options);
  app.get_option("--env")->description("Environment to compile for; without it, all environments");
}

constexpr std::string_view layers_word = "layers";

/// Assigns the positional arguments of `check`: NAME.FIELD for `--print=layers`, then the files. `--print`
/// accepts only one file.
void assign_positionals(const std::vector<std::string>& words, bool asks_for_layers, Options& options) {
  if (asks_for_layers && words.empty()) {
    throw CLI::ValidationError("--print", "`layers` needs a field, as in `--print=layers NAME.FIELD`");
  }
  const std::size_t most = asks_for_layers ? 2 : 1;
  if (options.staged) options.files = {"."};
  if (!options.print && !asks_for_layers) {
    if (!words.empty()) options.files = words;
    return;
  }
  if (words.size() > most) {
    throw CLI::ValidationError(
        "FILE", fmt::format("unexpected argument `{}`; only one file is accepted", words[most]));
  }
  if (asks_for_layers) options.layers = words.front();
  if (words.size() == most) options.file = words.back();
}

void add_files_and_print(CLI::App& app, Options& options) {
  const auto words = std::make_shared<std::vector<std::string>>();
  const auto asks_for_layers = std::make_shared<bool>(false);
  app.add_option("FILE", *words,
                 "Entry files, or directories to search for cluster.herd [default: cluster.herd]")
      ->expected(0, CLI::detail::expected_max_vector_size);  // `assign_positionals` checks the count
  auto known = pipeline::phase_names();
  known.emplace_back(layers_word);
  app.add_option_function<std::string>(
         "--print",
         [&options, asks_for_layers](const std::string& name) {
           options.print = pipeline::find_phase(name);
           *asks_for_layers = name == layers_word;
         },
         "Print the result of a compiler phase; `--print=layers NAME.FIELD` shows where a field is set")
      ->check(one_of(known))
      ->type_name("PHASE");
  app.parse_complete_callback(
      [words, asks_for_layers, &options] { assign_positionals(*words, *asks_for_layers, options); });
}

/// Adds the options that `build` and `check` share.
void add_compile_options(CLI::App& app, Options& options) {
  add_all_environments(app, options);
  app.add_flag("--timings", options.timings, "Print the duration of each phase");
  app.add_flag("-v,--verbose", options.verbose, "Print the number of suppressed warnings");
  add_today(app, options);
  app.add_flag("-q,--quiet", options.quiet, "Print only warnings and errors");
  add_color(app, options);
}

void add_audit(CLI::App& app, Options& options) {
  auto& audit = options.audit;
  app.add_option("PATH", audit.inputs,
                 "`docker save` archives, OCI layouts, or `-` for standard input; with --docker, image names "
                 "[default: all builds in herd.lock]");
  auto* docker =
      app.add_flag("--docker", audit.docker,
                   "Audit the images and running containers of the Docker engine (see DOCKER_HOST)");
  app.add_flag("--running", audit.running, "Audit only the images of running containers")->needs(docker);
  add_ssh_options(app, options);  // the hosts have the signed builds
  auto* rebuild = app.add_flag("--rebuild", audit.rebuild,
                               "Build each image of the project again, and compare its files and settings");
  app.add_option("--build-network", options.remote.build_network, "Network for image builds, such as host")
      ->needs(rebuild)
      ->type_name("MODE");
  app.parse_complete_callback([&audit] {
    if (!audit.inputs.empty() && audit.running) {
      throw CLI::ValidationError("--running", "cannot be used with image names");
    }
    if (audit.require == "reproduced" && !audit.rebuild) {
      throw CLI::ValidationError("--require", "the level `reproduced` needs `--rebuild`");
    }
  });
  app.add_option("--require", audit.require, "Exit with status 1 if an image is below this level")
      ->check(one_of({"consistent", "matches", "recorded", "reproduced"}))
      ->type_name("LEVEL");
  app.add_option("--project", audit.project,
                 "Entry file of the project [default: cluster.herd, if it exists]")
      ->type_name("FILE");
  app.add_option("--format", options.format, "Output format; sarif is for code scanning")
      ->check(one_of({"text", "json", "sarif"}))
      ->capture_default_str()
      ->type_name("FORMAT");
  add_build_config(app, options);
  app.add_flag("-q,--quiet", options.quiet, "Print only warnings and errors");
  add_color(app, options);
}

void add_build(CLI::App& app, Options& options) {
  app.add_option("FILE", options.file, "Entry file of the project")->capture_default_str();
  add_compile_options(app, options);
  app.add_option("-o,--output", options.output, "Output directory [default: generated, next to FILE]")
      ->type_name("DIR");
  app.add_flag("--locked", options.locked, "Fail instead of updating herd.lock");
  app.add_flag("--check", options.compare,
               "Dry run: list the files that would change, and exit with status 1 if there are any");
  auto* images = app.add_flag("--images", options.builds_images,
                              "Also build the outdated images, push them or save them as bundles, and record "
                              "them in herd.lock")
                     ->excludes("--check", "--locked");
  app.add_option("--build-network", options.remote.build_network, "Network for image builds, such as host")
      ->needs(images)
      ->type_name("MODE");
}

/// Adds a repeatable option that takes comma-separated diagnostic codes.
void add_codes(CLI::App& app, const std::string& name, std::optional<std::vector<std::string>>& codes,
               std::string (*problem)(const std::string&), const std::string& help) {
  app.add_option_function<std::vector<std::string>>(
         name, [&codes](const std::vector<std::string>& words) { codes = words; }, help)
      ->check(CLI::Validator(problem, ""))
      ->type_name("CODE")
      ->delimiter(',')
      ->allow_extra_args(false);
}

void add_check(CLI::App& app, Options& options) {
  add_files_and_print(app, options);
  add_compile_options(app, options);
  app.add_option(
         "--format", options.format,
         "Output format; short is one line per diagnostic, sarif is for code scanning, github for pull "
         "request annotations, junit for CI")
      ->check(one_of({"text", "json", "sarif", "github", "junit", "short"}))
      ->capture_default_str()
      ->type_name("FORMAT");
  app.add_flag("--fix", options.fix, "Apply safe fixes, and show the other suggested fixes as patches");
  auto& selection = options.selection;
  add_codes(app, "--select", selection.select, tools::validate_code,
            "Report only these codes or code prefixes, such as HERD41");
  add_codes(app, "--ignore", selection.ignore, tools::validate_code,
            "Do not report these codes or code prefixes");
  add_codes(app, "--error-on", selection.error_on, tools::validate_error_on,
            "Exit with status 1 for these warnings; `warning` matches all");
  app.add_option("--survive", options.survive,
                 "Simulate every failure of up to N hosts or racks (1 to 9), and list the affected services")
      ->check(CLI::Range(1, 9).description(""))
      ->type_name("N");
  auto* staged =
      app.add_flag("--staged", options.staged,
                   "Check what git would commit: each cluster.herd, its generated files, and whether "
                   "the change is safe to apply")
          ->excludes("--fix", "--print", "--survive");
  app.add_option("--from", options.from, "Git revision to compare the change with")
      ->needs(staged)
      ->capture_default_str()
      ->type_name("GITREF");
  app.add_option("-o,--output", options.output,
                 "Output directory of the build [default: generated, next to FILE]")
      ->needs(staged)
      ->type_name("DIR");
}

void add_test(CLI::App& app, Options& options) {
  app.add_option("FILE", options.file, "Entry file of the project")->capture_default_str();
  app.add_option("--format", options.format, "Output format; junit is for CI")
      ->check(one_of({"text", "junit"}))
      ->capture_default_str()
      ->type_name("FORMAT");
  add_all_environments(app, options);
  add_today(app, options);
  app.add_flag("-q,--quiet", options.quiet, "Print only failing tests");
  add_color(app, options);
}

void add_plan(CLI::App& app, Options& options) {
  app.add_option("FILE", options.file, "Entry file of the project")->capture_default_str();
  app.add_option("--from", options.from, "Git revision or source directory to compare with")
      ->each([&options](const std::string&) { options.has_from = true; })
      ->capture_default_str()
      ->type_name("GITREF|DIR");
  app.add_option("--format", options.format, "Output format; markdown is for pull request comments")
      ->check(one_of({"text", "json", "markdown"}))
      ->capture_default_str()
      ->type_name("FORMAT");
  app.add_flag("--exit-code", options.exit_code, "Exit with status 1 if the plan contains changes");
  app.add_flag("-v,--verbose", options.verbose,
               "Show all details of each resource, and the totals of each host");
  add_data_changes(app, options);
  add_all_environments(app, options);
  add_color(app, options);
}

void add_blame(CLI::App& app, Options& options) {
  auto* line = app.add_option("PATH", options.generated_location,
                              "Generated file and optional line, such as core/web.sh:12; without a line, "
                              "annotate the whole file");
  app.add_option("FILE", options.file, "Entry file of the project")->capture_default_str();
  auto* impact =
      app.add_option("--impact", options.impact, "List the generated lines that come from a source line")
          ->type_name("FILE:LINE");
  app.parse_complete_callback([line, impact] {
    if (line->empty() && impact->empty()) {
      throw CLI::ValidationError("PATH", "expected a generated file, as in `herdc blame core/web.sh:12`");
    }
  });
  app.add_option("--format", options.format, "Output format; json is never truncated")
      ->check(one_of({"text", "json"}))
      ->capture_default_str()
      ->type_name("FORMAT");
  app.add_option("-o,--output", options.output,
                 "Output directory of the build [default: generated, next to FILE]")
      ->type_name("DIR");
  add_build_config(app, options);
  add_color(app, options);
}

void add_completion(CLI::App& app, Options& options) {
  app.add_option("SHELL", options.shell, "Shell to print the script for")
      ->check(one_of(shells()))
      ->required();
}

void add_man(CLI::App&, Options&) {}

void add_lsp(CLI::App& app, Options&) {
  app.add_flag("--stdio")->description("Has no effect; some editors pass it");
}

void add_explain(CLI::App& app, Options& options) {
  app.add_option("QUERY", options.codes,
                 "Diagnostic codes, such as HERD3001, or keywords to search for; omit to list all codes");
}

void add_fmt(CLI::App& app, Options& options) {
  app.add_option("PATH", options.words,
                 "Files, directories to search for .herd files, or `-` for standard input [default: .]");
  app.add_flag("--check", options.dry_run,
               "Dry run: list unformatted files, and exit with status 1 if there are any");
  app.add_flag("--diff", options.diff, "Dry run: print a diff, and exit with status 1 if it is not empty");
  add_color(app, options);
}

void add_picture_options(CLI::App& app, Options& options) {
  app.add_option("--format", options.picture_format,
                 "Output format [default: inferred from the extension of --output, or text]")
      ->check(one_of(picture_formats()))
      ->type_name("FORMAT");
  app.add_option("-o,--output", options.output, "Write to a file instead of standard output")
      ->type_name("FILE");
  add_build_config(app, options);
  add_today(app, options);
  app.add_flag("-q,--quiet", options.quiet, "Print only warnings and errors");
  add_color(app, options);
}

void add_graph(CLI::App& app, Options& options) {
  app.add_option("FILE", options.file, "Entry file of the project")->capture_default_str();
  app.add_option("--around", options.around,
                 "Show only the dependencies and dependents of a declaration, or the workloads of a host")
      ->type_name("NAME");
  app.add_flag("--all", options.everything, "Include images, secrets and the parts of library components");
  add_picture_options(app, options);
}

void add_lineage(CLI::App& app, Options& options) {
  app.add_option("IMAGE", options.image,
                 "Image, base, service or app whose lineage to show; omit to show all images");
  app.add_option("FILE", options.file, "Entry file of the project")->capture_default_str();
  add_picture_options(app, options);
}

void add_reference(CLI::App& app, Options& options) {
  app.add_option("KIND", options.words,
                 "Block type, field or library component, such as service.memory or std.postgres.server; "
                 "omit to list all block types");
  app.add_option(
         "--format", options.format,
         "Output format; json prints the complete reference, with keywords, functions, types and units")
      ->check(one_of({"text", "json", "markdown"}))
      ->capture_default_str()
      ->type_name("FORMAT");
}

void add_init(CLI::App& app, Options& options) {
  app.add_option("DIR", options.directory, "Directory of the new project")->capture_default_str();
  app.add_option("--hosts", options.new_hosts, "Servers to deploy to over SSH [default: this machine]")
      ->type_name("[USER@]HOST[=ADDRESS]")
      ->delimiter(',')
      ->allow_extra_args(false);
  auto* ci = app.add_option("--ci", options.ci,
                            "Write a workflow that deploys each merge, with herdc or with Ansible; the "
                            "project may already exist")
                 ->check(one_of({"github", "gitlab", "github-ansible", "gitlab-ansible"}))
                 ->type_name("SYSTEM");
  app.add_option("--env", options.choices.environment, "Environment that the workflow deploys")
      ->type_name("NAME")
      ->needs(ci);
  app.add_option("--cluster", options.remote.cluster,
                 "Cluster that the workflow deploys, if the project has several")
      ->type_name("NAME")
      ->needs(ci);
  add_ssh_options(app, options);
}

void add_import(CLI::App& app, Options& options) {
  auto& import = options.import;
  app.add_option("KIND", import.kind, "What to read")
      ->required()
      ->check(one_of({"compose", "inventory", "marathon"}));
  app.add_option("INPUT", import.inputs,
                 "Compose files, an Ansible inventory, or a file or URL with Marathon apps")
      ->required();
  app.add_option("-o,--output", options.output, "Source file to create [default: cluster.herd]")
      ->type_name("FILE");
  app.add_option("--hosts", options.new_hosts, "Servers that run the result [default: this machine]")
      ->type_name("[USER@]HOST[=ADDRESS]")
      ->delimiter(',')
      ->allow_extra_args(false);
  app.add_flag("--traefik-routes", import.routes,
               "Turn Traefik's host and path labels into the routes of a proxy");
  app.add_option("--variables", import.variables, "Variables of an inventory to import, in plain text")
      ->type_name("NAME")
      ->delimiter(',')
      ->allow_extra_args(false);
  app.add_flag("--accept-losses", import.accepts_losses, "Exit with status 0 even if settings are lost");
}

void add_lock(CLI::App& app, Options& options) {
  app.add_option("FILE", options.file, "Entry file of the project")->capture_default_str();
  add_all_environments(app, options);
  auto* refresh =
      app.add_option(
             "--refresh", options.refresh,
             "Update the pin of a third-party image (NAME:TAG), a Debian package (its "
             "name), a herd package (its directory) or a host's DNS name, or force a rebuild of an image")
          ->type_name("NAME")
          ->allow_extra_args(false);  // otherwise it would consume FILE
  auto* update = app.add_flag("--update", options.update,
                              "Update the pins of all third-party images and Debian packages");
  app.add_option("--allow-unsigned", options.unsigned_packages,
                 "Pin this Debian package without verifying the signature of its repository")
      ->type_name("NAME")
      ->allow_extra_args(false);
  app.add_flag("--built", options.built,
               "Audit the images that images/build.sh built, and record their IDs and digests")
      ->excludes(refresh)
      ->excludes(update);
  app.add_flag("--outdated", options.outdated,
               "List newer digests and tags of images and packages, and change nothing")
      ->excludes(refresh)
      ->excludes(update)
      ->excludes("--built");
  app.add_option("--release", options.release,
                 "Use this version of an image that the source names (NAME:TAG or NAME@DIGEST): edit the "
                 "source, pin the image, and build")
      ->check(
          [](const std::string& image) { return image.empty() ? "expected NAME:TAG or NAME@DIGEST" : ""; })
      ->type_name("IMAGE")
      ->excludes(refresh, update)
      ->excludes("--built", "--outdated");
  app.add_option("-o,--output", options.output,
                 "Output directory for --built and --release [default: generated, next to FILE]")
      ->type_name("DIR");
  app.add_flag("-q,--quiet", options.quiet, "Print only warnings and errors");
  add_color(app, options);
  app.footer(
      "Exit status:\n  0  success\n  1  errors were reported\n"
      "  2  invalid usage, or something could not be pinned\n"
      "  3  a package was fetched; review it, and run the command again");
}

constexpr std::array commands = {
    Command{Topic::start, "init", "Create a project with a web app, a database and a proxy", add_init,
            run_init},
    Command{Topic::start, "check", "Report errors and warnings without generating files", add_check,
            run_check},
    Command{Topic::start, "build", "Compile the project and write the generated files", add_build, run_build},
    Command{Topic::start, "import", "Convert Compose projects, Marathon apps or an inventory", add_import,
            run_import},
    Command{Topic::start, "up", "Run the cluster on this machine with Docker Compose", add_up, run_up},
    Command{Topic::start, "down", "Stop and remove the containers of `herdc up`", add_down, run_down},
    Command{Topic::write, "fmt", "Format .herd files", add_fmt, run_fmt},
    Command{Topic::write, "lock", "Pin third-party images and packages in herd.lock (uses the network)",
            add_lock, run_lock},
    Command{Topic::write, "secret",
            "Set, generate, print, list or import encrypted secrets, or change their key", add_secret,
            run_secret},
    Command{Topic::write, "test", "Run the project's tests", add_test, run_test},
    Command{Topic::write, "lsp", "Run the language server for an editor on standard input and output",
            add_lsp, run_lsp},
    Command{Topic::review, "plan", "Preview what a source change will do to the running cluster", add_plan,
            run_plan},
    Command{Topic::review, "graph", "Draw the dependencies and placement of services and apps", add_graph,
            run_graph},
    Command{Topic::review, "blame", "Show which source lines produced a generated line", add_blame,
            run_blame},
    Command{Topic::review, "lineage", "Trace each image to its pinned base images, with all suppressions",
            add_lineage, run_lineage},
    Command{Topic::review, "audit", "Check that built images come from their Dockerfiles and from herd.lock",
            add_audit, run_audit},
    Command{Topic::deploy, "deploy", "Build the images and deploy the cluster to its hosts over SSH",
            add_deploy, run_deploy, true},
    Command{Topic::deploy, "rollback", "Redeploy the previous successful deployment, or an earlier one",
            add_rollback, run_rollback, true},
    Command{Topic::deploy, "history", "Show who deployed or changed what, and when", add_history, run_history,
            true},
    Command{Topic::operate, "status", "Show the health, version, drift and failed checks of each service",
            add_status, run_status, true},
    Command{Topic::operate, "logs", "Show the logs of a service, an app or a job", add_logs, run_logs, true},
    Command{Topic::operate, "exec", "Run a command or a shell in the container of a service or an app",
            add_exec, run_exec, true, true},
    Command{Topic::operate, "run", "Run a deployed job now and print its output", add_run, run_job, true,
            true},
    Command{Topic::operate, "restart", "Restart a service or an app with a rolling update", add_restart,
            run_restart, true},
    Command{Topic::operate, "stop", "Stop a service, and keep it stopped after a reboot", add_stop, run_stop,
            true},
    Command{Topic::operate, "start", "Start a service again after `herdc stop`", add_stop, run_start, true},
    Command{Topic::operate, "drain", "Take hosts out of service for maintenance", add_drain, run_drain, true},
    Command{Topic::operate, "undrain", "Return drained hosts to service", add_undrain, run_undrain, true},
    Command{Topic::operate, "reboot",
            "Drain, reboot and undrain each host in turn, optionally with upgraded packages", add_reboot,
            run_reboot, true},
    Command{Topic::operate, "reinstall",
            "Replace the operating system of running hosts, one at a time, and keep their data disks",
            add_reinstall, run_deploy, true},
    Command{Topic::operate, "alerts", "Send a test message through the deployed alerts", add_alerts,
            run_alerts, true},
    Command{Topic::help, "explain", "Explain a diagnostic code, or search the explanations by keyword",
            add_explain, run_explain},
    Command{Topic::help, "reference",
            "Show the documentation of a block type, a field or a library component", add_reference,
            run_reference},
    Command{Topic::help, "completion", "Print a completion script for bash, zsh or fish", add_completion,
            run_completion},
    Command{Topic::help, "man", "Print the man page in roff format", add_man, run_man},
};

}  // namespace

CLI::Validator one_of(const std::vector<std::string>& words) {
  const auto check = [words](const std::string& word) {
    const bool known = std::find(words.begin(), words.end(), word) != words.end();
    return known ? ""
                 : fmt::format("invalid value `{}`; {}", word,
                               suggest(word, words, "possible values are").text);
  };
  return {check, fmt::format("{{{}}}", fmt::join(words, ","))};
}

void add_color(CLI::App& app, Options& options) {
  const auto set = [&options](const std::string& name) {
    for (const auto& [word, color] : colors) {
      if (word == name) options.color = color;
    }
  };
  app.add_option_function<std::string>("--color", set, "When to use color in diagnostics")
      ->check(one_of({"auto", "always", "never"}))
      ->type_name("WHEN");
}

void add_limits(CLI::App& app, Options& options) {
  app.add_option_function<std::vector<std::string>>(
         "--max",
         [&options](const std::vector<std::string>& words) {
           for (const auto& word : words) set_limit(word, options.limits);
         },
         "Override a resource limit: " + join(limit_names(), ", "))
      ->type_name("NAME=N")
      ->allow_extra_args(false);
}

void add_choices(CLI::App& app, Options& options) {
  app.add_option("--env", options.choices.environment, "Environment to compile for")->type_name("NAME");
  const auto add = [&options](const std::string& word) {
    const auto equals = word.find('=');
    if (equals == std::string::npos) {
      throw CLI::ValidationError("--param", "expected NAME=VALUE, found `" + word + "`");
    }
    options.choices.params.emplace_back(word.substr(0, equals), word.substr(equals + 1));
  };
  app.add_option_function<std::vector<std::string>>(
         "--param",
         [add](const std::vector<std::string>& words) {
           for (const auto& word : words) add(word);
         },
         "Set a project parameter, overriding its value in the source")
      ->type_name("NAME=VALUE")
      ->allow_extra_args(false);
}

CLI::Option* add_names(CLI::App& app, const char* name, const char* value, std::vector<std::string>& names,
                       const char* help) {
  return app.add_option(name, names, help)->type_name(value)->delimiter(',')->allow_extra_args(false);
}

void add_data_changes(CLI::App& app, Options& options) {
  add_names(
      app, "--move", "VOLUME", options.moved_volumes,
      "Take the data of these volumes to their new hosts or paths, with the other volumes of their users");
  add_names(
      app, "--restore", "VOLUME", options.restored_volumes,
      "Fill these volumes from their latest backups, and continue without their old hosts if those are down");
  add_names(app, "--allow-data-change", "VOLUME", options.changeable_volumes,
            "Deploy even if containers lose the data of these volumes");
}

std::span<const Command> all_commands() {
  return commands;
}

const Command* find_command(std::string_view name) {
  const auto found = std::ranges::find(commands, name, &Command::name);
  return found == commands.end() ? nullptr : &*found;
}

}  // namespace herdc::cli
