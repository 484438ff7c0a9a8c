#include "compiler/tools/import/import_project.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <ostream>
#include <sstream>

#include "compiler/support/base/overlay_file_system.h"
#include "compiler/support/base/regex.h"
#include "compiler/support/base/text.h"
#include "compiler/support/platform/disk.h"
#include "compiler/support/platform/process.h"
#include "compiler/support/platform/repository.h"
#include "compiler/tools/import/import.h"
#include "compiler/tools/pin/pin_images.h"
#include "compiler/tools/pin/update_lock.h"
#include "compiler/tools/project/new_project.h"

namespace herdc::importer {
namespace {

using platform::Environment;

/// Returns the output of a program that has succeeded, or else its last error.
Result<std::string> output_of(const platform::ProgramResult& result) {
  if (result.exit_code == 0) return result.output;
  return Failure{split(trim(result.errors, " \n"), "\n").back()};
}

/// Runs a program on this machine, and returns its output or its last error.
Result<std::string> output_of(const std::vector<std::string>& words, Environment& environment) {
  const auto result = environment.run(words);
  if (result.exit_code == 127) return Failure{fmt::format("`{}` is required", words.front())};
  return output_of(result);
}

Result<Input> parse_input(const std::string& name, const Result<std::string>& text,
                          const std::string& prefix) {
  const auto input = text ? Input::parse(*text, prefix) : Result<Input>(text.failure());
  if (!input) return Failure{fmt::format("cannot read `{}`: {}", name, input.failure().message)};
  return input;
}

class ProjectImporter {
 public:
  ProjectImporter(const Request& request, Environment& environment)
      : request_(request), environment_(environment) {}

  Result<Outcome> run() && {
    if (const auto read = start(); !read) return read.failure();
    const auto compile = [&](const Rendering& source, DiagnosticSink& sink) {
      set_files(source, source.text);
      return compile_files(sink);
    };
    repair(draft_, compile, tried_);
    // An image without a pin may fall back to a Dockerfile, whose base images need pins in turn.
    for (int round = 0; round < 2 && has_images(); ++round) {
      DiagnosticSink ignored;
      pin(compile(render(draft_), ignored));
      repair(draft_, compile, tried_);
    }
    return finish();
  }

 private:
  bool has_images() const { return request_.kind != "inventory"; }
  bool exists(const std::string& path) const {
    return project_.files->status(path).kind != FileKind::missing;
  }

  Status start() {
    const auto entry = platform::Destination::from_argument(path_in(project_, project_.entry));
    if (auto made = platform::make_parents(entry); !made) return made;
    auto files = platform::open_working_tree(project_.root, environment_);
    if (!files) return files.failure();
    project_.files = std::move(*files);
    for (const auto& path : {project_.entry, std::string(pipeline::lock_file)}) {
      if (exists(path)) {
        return Failure{fmt::format("`{}` already exists; use `-o` to import into another directory",
                                   path_in(project_, path))};
      }
    }
    if (has_images() && !platform::is_installed("skopeo", environment_.variable("PATH").value_or(""))) {
      return Failure{"`skopeo` is required to pin images; install it with `apt-get install skopeo`"};
    }
    if (exists(draft_.secrets_directory)) draft_.secrets_directory = "imported-secrets";
    draft_.add("cluster", "-");  // it must be the first block, and gets its name below
    const auto& kind = request_.kind;
    const auto read = kind == "compose" ? read_compose() : kind == "host" ? read_hosts() : read_documents();
    // The cluster is named last, so that it takes no name from another block. The temporary block only finds
    // a free name.
    const auto name = draft_.add("cluster", tools::directory_name(project_.root)).name;
    draft_.blocks.pop_back();
    draft_.blocks.front().name = name;
    keep_secrets_out_of_images();
    lock_ = pin::with_project_id({.bases = draft_.pins});
    return read;
  }

  /// Gives each image whose build context contains the project an ignore file that also excludes the secrets.
  void keep_secrets_out_of_images() {
    namespace fs = std::filesystem;
    if (draft_.secrets.empty()) return;
    const auto root = fs::weakly_canonical(fs::absolute(project_.root));
    for (auto& block : draft_.blocks) {
      if (block.dockerfile.empty()) continue;
      const auto context = normalize_path(block.context);
      const auto secrets =
          (root / draft_.secrets_directory).lexically_relative((root / context).lexically_normal()).string();
      if (levels_up(secrets) > 0) continue;
      const auto common = project_.files->read(join_path(context, ".dockerignore"), 1 << 20);
      block.files[block.dockerfile + ".dockerignore"] =
          fmt::format("{}\n/{}\n", common ? *common : "", secrets);
    }
  }

  /// Returns whether the file at `path`, with all links resolved, is in the repository of the new project or
  /// in the directory of a Compose project, and not in `.git`.
  bool is_in_project(const std::string& path) const {
    namespace fs = std::filesystem;
    std::error_code error;
    const auto file = fs::weakly_canonical(path, error);
    if (error || std::ranges::count(split(to_lower(file.string()), "/"), ".git") > 0) return false;
    auto directories = compose_directories_;
    directories.insert(join_path(project_.root, path_to_top(project_.files->location())));
    return std::ranges::any_of(directories, [&](const std::string& directory) {
      const auto top = fs::canonical(directory, error);
      return !error && is_within(file.string(), top.string());
    });
  }

  ComposeSettings compose_settings() const {
    namespace fs = std::filesystem;
    const auto type_of = [](const std::string& path) {
      std::error_code ignored;
      return fs::is_regular_file(path, ignored) ? "file"
             : fs::is_socket(path, ignored)     ? "socket"
                                                : "directory";
    };
    const auto directory = (fs::absolute(project_.root) / "").lexically_normal();
    const auto read_public = [this, directory](const std::string& path) -> std::optional<std::string> {
      std::error_code ignored;
      const auto text = project_.files->read(fs::path(path).lexically_relative(directory), 1 << 20);
      if (!text || (fs::status(path, ignored).permissions() & fs::perms::others_read) == fs::perms::none) {
        return {};
      }
      return *text;
    };
    return {.directory = directory,
            .type_of = type_of,
            .read_public = read_public,
            .is_in_project = [this](const std::string& path) { return is_in_project(path); },
            .converts_routes = request_.converts_routes};
  }

  /// Compose merges the files of a project in order. A file starts another project if it has a default name
  /// in another directory, or is outside the directory of the previous one.
  Status read_compose() {
    std::vector<std::string> compose{"docker", "compose"};
    if (!output_of({"docker", "compose", "version"}, environment_)) compose = {"docker-compose"};
    auto version = compose;
    version.insert(version.end(), {"version", "--short"});
    if (const auto text = output_of(version, environment_); !text || text->starts_with("1.")) {
      return Failure{"Docker Compose 2 or later is required; see https://docs.docker.com/compose/install/"};
    }
    auto hosts = tools::parse_new_hosts(request_.hosts, environment_);
    if (!hosts) return hosts.failure();
    const auto machines = draft_.add_machines(*hosts, request_.hosts.empty()).name;
    std::map<std::string, std::vector<std::string>> commands;
    std::string current;
    for (const auto& file : request_.inputs) {
      static const Regex main_file("(docker-)?compose\\.ya?ml");
      const auto path = std::filesystem::absolute(file).lexically_normal();
      if (current.empty() || main_file.matches(path.filename().string()) ||
          !path.string().starts_with(current + "/")) {
        current = path.parent_path();
      }
      compose_directories_.insert(current);
      commands.try_emplace(current, compose).first->second.push_back("--file=" + file);
    }
    std::vector<ComposeProject> projects;
    for (auto& [directory, words] : commands) {
      const auto file = words.back().substr(words.back().find('=') + 1);
      words.insert(words.end(), {"config", "--format", "json"});
      auto text = output_of(words, environment_);
      if (text) text = replace_all(*text, "$$", "$");  // `config` escapes each `$` again
      const auto model = parse_input(file, text, commands.size() > 1 ? tools::directory_name(directory) : "");
      if (!model) return model.failure();
      if ((*model)["services"].items().empty()) {
        return Failure{fmt::format("`{}` has no active service", file)};
      }
      projects.push_back({*model, machines});
    }
    add_compose_projects(draft_, projects, compose_settings());
    return success();
  }

  /// `localhost` is this machine, which needs no SSH server.
  Status read_hosts() {
    const bool is_local = request_.inputs == std::vector<std::string>{"localhost"};
    auto hosts =
        tools::parse_new_hosts(is_local ? std::vector<std::string>{} : request_.inputs, environment_);
    if (!hosts) return Failure{replace_all(hosts.failure().message, "`--hosts`: ", "")};
    if (!is_local &&
        !platform::is_installed("ssh", environment_.variable("PATH").value_or("/usr/bin:/bin"))) {
      return Failure{"`ssh` was not found; install it with `apt-get install openssh-client`"};
    }
    const platform::InterruptCounter interrupts;
    deploy::SshTransport transport(request_.ssh);
    // The script calls sudo itself, and only if the user has no access to Docker.
    const deploy::Command census{.words = {"sh", "-c", std::string(census_script())},
                                 .user = deploy::Command::User::any,
                                 // `docker diff` may list many files, and takes a while.
                                 .limits = {.time = std::chrono::minutes(15), .output_bytes = 64u << 20}};
    std::map<std::string, std::string> outputs;
    for (const auto& host : *hosts) {
      const topology::SshTarget target{.host = host.is_resolved ? host.name : host.address,
                                       .user = host.user,
                                       .jump_host = "",
                                       .port = {},
                                       .is_local = is_local};
      const auto result = transport.run({.name = host.name, .group = "", .ssh = target}, census);
      const auto output = result ? output_of(*result) : result.failure();
      if (!output) {
        return Failure{
            fmt::format("cannot list the containers of {}: {}", host.name, output.failure().message)};
      }
      outputs[host.name] = *output;
    }
    const auto projects = read_census(draft_, outputs, draft_.add_machines(*hosts, is_local).name);
    if (!projects) return projects.failure();
    add_compose_projects(draft_, *projects, compose_settings());
    return success();
  }

  Status read_documents() {
    const bool is_inventory = request_.kind == "inventory";
    std::vector<Input> documents;
    for (const auto& name : request_.inputs) {
      // Without this setting, Ansible takes an invalid inventory for an empty one.
      const auto text =
          is_inventory ? output_of({"env", "ANSIBLE_INVENTORY_UNPARSED_FAILED=true", "ansible-inventory",
                                    "--inventory=" + name, "--list"},
                                   environment_)
          : name.find("://") == std::string::npos
              ? output_of({"cat", "--", name}, environment_)
              : output_of({"curl", "--fail", "--silent", "--show-error", "--location", "--url", name},
                          environment_);
      const auto document =
          parse_input(name, text, is_inventory || name.find("://") != std::string::npos ? "" : name);
      if (!document) return document.failure();
      documents.push_back(*document);
      if (const auto added = is_inventory ? add_inventory(draft_, *document) : success(); !added) {
        return Failure{fmt::format("cannot read `{}`: {}", name, added.failure().message)};
      }
    }
    return is_inventory ? success() : add_marathon_apps(draft_, documents);
  }

  void set_files(const Rendering& source, const std::string& text) {
    overlay_ = std::make_unique<OverlayFileSystem>(*project_.files);
    for (const auto* block : source.blocks) {
      overlay_->contents.insert(block->files.begin(), block->files.end());
    }
    overlay_->contents[project_.entry] = text;
    overlay_->contents[std::string(pipeline::lock_file)] = sema::write_lock(lock_);
  }

  pipeline::Compilation compile_files(DiagnosticSink& sink) const {
    return pipeline::compile({*overlay_, pipeline::standard_library(), project_.entry, {}, request_.limits},
                             pipeline::Phase::artifacts, sink);
  }

  void pin(const pipeline::Compilation& compilation) {
    std::ostringstream discarded;
    Environment quiet{discarded,         environment_.err, environment_.terminal, environment_.variable,
                      environment_.open, environment_.run, environment_.seconds};
    pin::RegistryLogins logins({project_.root, {}}, quiet);
    for (const auto& cluster : compilation.clusters) {
      auto images = image::third_party_images(cluster.model);
      std::erase_if(images, [&](const auto& use) { return !tried_.insert(use.name.text()).second; });
      pin::pin_images(images, logins, {}, lock_, quiet);
    }
  }

  Result<Outcome> finish() {
    const auto source = render(draft_);
    set_files(source, tools::format_source(source.text));
    DiagnosticSink sink;
    const auto compilation = compile_files(sink);
    for (const auto& cluster : compilation.clusters) {
      for (const auto& [service, ordinals] : cluster.model.ordinals) {
        lock_.ordinals[cluster.tree.name][service] = ordinals;
      }
    }
    overlay_->contents[std::string(pipeline::lock_file)] = sema::write_lock(lock_);
    if (const auto written =
            tools::write_new_files(overlay_->contents, project_.root, draft_.secrets_directory, environment_);
        !written) {
      return written.failure();
    }
    Outcome outcome{std::move(draft_)};
    for (const auto& diagnostic : sink.sorted()) {
      (is_resolved_by_lock(diagnostic) ? outcome.needs_lock : outcome.has_errors) |=
          is_error(diagnostic.code.severity);
    }
    return outcome;
  }

  const Request& request_;
  Environment& environment_;
  tools::Project project_{request_.root, request_.entry, nullptr};
  std::set<std::string> compose_directories_;
  Draft draft_;
  sema::Lock lock_;
  std::set<std::string> tried_;  ///< the images whose registries have been asked
  std::unique_ptr<OverlayFileSystem> overlay_;
};

}  // namespace

Result<Outcome> import_project(const Request& request, Environment& environment) {
  return ProjectImporter(request, environment).run();
}

}  // namespace herdc::importer
