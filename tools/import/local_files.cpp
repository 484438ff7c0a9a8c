#include "tools/import/local_files.h"

#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>
#include <filesystem>

#include "compiler/formats/dockerfile/git_ignore.h"
#include "compiler/formats/dockerfile/secrets.h"
#include "compiler/frontend/eval/context_files.h"
#include "compiler/images/source_context.h"
#include "compiler/support/base/json.h"
#include "compiler/support/base/regex.h"
#include "compiler/support/base/text.h"
#include "compiler/support/base/utf8.h"
#include "compiler/support/platform/disk.h"
#include "compiler/support/platform/git_process.h"
#include "compiler/support/platform/repository.h"
#include "tools/import/compose_origins.h"

namespace herdc::importer {
namespace {

namespace fs = std::filesystem;
using platform::Environment;
using Words = std::vector<std::string>;

constexpr std::size_t largest_file = 1 << 20;

/// Runs a git command in the directory of `path`. Its last argument is `name_prefix` and the file's name.
/// Returns the output, or "" if it fails.
std::string run_git(const std::string& path, Words words, const std::string& name_prefix,
                    Environment& environment) {
  const auto repository = platform::GitRepository::open(parent_path(path), environment);
  if (!repository) return "";
  words.push_back(name_prefix + fs::path(path).filename().string());
  const auto result = (*repository)->run(words);
  return result.exit_code == 0 ? result.output : "";
}

/// Returns the file as the last commit has it. One that git encrypts has no readable value there.
std::string committed_text(const std::string& path, Environment& environment) {
  return run_git(path, {"cat-file", "blob"}, "HEAD:./", environment);
}

/// Returns the committed example files that the environment file at `path` may be a copy of: those anywhere
/// in the repository whose name contains "env" or its own.
std::string committed_examples(const std::string& path, Environment& environment) {
  const auto repository = platform::GitRepository::open(parent_path(path), environment);
  if (!repository) return "";
  const auto listing = (*repository)->run({"ls-tree", "-r", "-z", "--name-only", "--full-tree", "HEAD"});
  std::string text;
  for (const auto& file : split(listing.output, std::string_view("\0", 1))) {
    const std::string name(base_name(file));
    const bool is_related =
        name.find("env") != std::string::npos || name.find(base_name(path)) != std::string::npos;
    if (is_related && dockerfile::is_example_file(name)) {
      text += (*repository)->run({"cat-file", "blob", "HEAD:" + file}).output + "\n";
    }
  }
  return text;
}

/// Returns whether git ignores `path`, or passes it through a filter such as git-crypt. Outside a repository,
/// the `.gitignore` files in `directory` count.
bool is_ignored(const std::string& path, const std::string& directory, Environment& environment) {
  const auto top = platform::find_top(parent_path(path)).value_or(directory);
  std::error_code error;
  const auto real = fs::weakly_canonical(parent_path(path), error) / fs::path(path).filename();
  auto relative = real.lexically_relative(fs::weakly_canonical(top, error)).string();
  const auto files = environment.open(top);
  if (!files || relative.empty() || relative == "." || levels_up(relative) > 0) return false;
  if (fs::is_directory(path, error)) relative += "/file";
  if (!dockerfile::git_ignored_files(**files, {relative}).empty()) return true;
  static const Regex no_filter("(?s)|.*: (unspecified|unset|lfs)\n");
  return !no_filter.matches(run_git(path, {"check-attr", "filter", "--"}, "", environment));
}

/// Adds the scalars of `input`, at any depth.
void add_strings(const Input& input, std::set<std::string>& strings) {
  if (!input.is_map() && !input.is_list()) return void(strings.insert(input.text()));
  for (const auto& item : input.items()) add_strings(item, strings);
}

bool has_default_name(const fs::path& file) {
  static const Regex names("(docker-)?compose\\.ya?ml");
  return names.matches(file.filename().string());
}

std::string resolved_path(const std::string& directory, const std::string& path) {
  return (fs::path(directory) / path).lexically_normal();
}

/// Reads one project.
class ComposeReader {
 public:
  ComposeReader(Words compose, std::string directory, Words files, Environment& environment)
      : compose_(std::move(compose)),
        directory_(std::move(directory)),
        files_(std::move(files)),
        environment_(environment) {}

  Result<ComposeProject> read(const Name& hosts, const std::string& prefix) && {
    Words options;
    for (const auto& file : files_) options.push_back("--file=" + file);
    const auto model = resolve(options, prefix);
    if (!model) return model.failure();
    if ((*model)["services"].items().empty()) {
      return Failure{fmt::format("`{}` has no active service", files_.back())};
    }
    const auto templates = parse_input(files_.back(), run_config(options, {"--no-interpolate"}), "");
    if (!templates) return templates.failure();
    origins_.templates = *templates;
    variable_names_ = used_variables(*model, *templates);
    if (const auto probed = probe_variables(directory_, {}); !probed) return probed.failure();
    for (const auto& file : files_) {
      if (const auto done = read_definition(fs::absolute(file).lexically_normal()); !done) {
        return done.failure();
      }
    }
    read_service_files();
    find_omitted_files();
    find_paths_above(options);
    return ComposeProject{.model = *model,
                          .hosts = hosts,
                          .directory = (fs::path(directory_) / "").string(),
                          .origins = std::move(origins_)};
  }

 private:
  Result<std::string> run_config(const Words& options, const Words& flags) const {
    auto words = compose_;
    words.insert(words.end(), options.begin(), options.end());
    words.insert(words.end(), {"config", "--format", "json"});
    words.insert(words.end(), flags.begin(), flags.end());
    return output_of(words, environment_);
  }

  Result<Input> resolve(const Words& options, const std::string& prefix) const {
    auto text = run_config(options, {});
    if (text) text = replace_all(*text, "$$", "$");  // `config` escapes each `$` again
    return parse_input(files_.back(), text, prefix);
  }

  std::optional<std::string> text_of(const std::string& path) const {
    std::error_code ignored;
    if (!fs::is_regular_file(path, ignored)) return std::nullopt;
    const auto text = output_of({"cat", "--", path}, environment_);
    return text ? std::optional(*text) : std::nullopt;
  }

  std::string path_of(const std::string& directory, const Input& value) const {
    return resolved_path(directory, substitute(value["path"].text(value.text()), origins_.variables));
  }

  /// Adds the variables that a project in `directory` sees, by asking for those of a service that has them
  /// all. Only Compose knows how it reads `.env`, and `config --environment` is too recent for Debian 13.
  Status probe_variables(const std::string& directory, Words environment_files) {
    using Object = json::Value::Object;
    Object questions{{"COMPOSE_FILE", "${COMPOSE_FILE:-}"}};
    for (const auto& name : variable_names_) questions[name] = "${" + name + ":-}";
    const Object probe{{"image", "scratch"}, {"environment", questions}};
    const platform::TemporaryDirectory temporary;
    const platform::Destination file{temporary.path(), "compose.yaml"};
    const auto document = json::write(Object{{"name", "probe"}, {"services", Object{{"probe", probe}}}});
    if (const auto written = platform::create_file(file, document); !written) return written;

    Words options{"--file=" + join_path(temporary.path(), file.path), "--project-directory=" + directory};
    for (const auto& path : environment_files) options.push_back("--env-file=" + path);
    const auto model = resolve(options, "");
    if (!model) return model.failure();
    for (const auto& answer : (*model)["services"]["probe"]["environment"].items()) {
      if (!answer.text().empty()) origins_.variables.emplace(answer.key(), answer.text());
    }
    if (environment_files.empty()) environment_files.push_back(directory + "/.env");
    for (const auto& path : environment_files) read_environment_file(path);
    return success();
  }

  void read_environment_file(const std::string& path) {
    if (!seen_.insert(path).second) return;
    const auto committed = committed_text(path, environment_);
    origins_.committed_text += committed + "\n";
    if (text_of(path).value_or(committed) == committed) return;
    origins_.private_files.push_back(path);
    origins_.example_text += committed_examples(path, environment_);
  }

  /// Reads a Compose file, and those that it includes or extends.
  Status read_definition(const std::string& path) {
    const auto text = text_of(path);
    if (!text || !seen_.insert(path).second) return success();
    const auto documents = Input::parse_yaml(*text);
    const bool is_private = is_ignored(path, directory_, environment_);
    if (!documents) {
      // Without its strings or the files that it names, a secret could pass for a public value.
      static const Regex reference("(?s).*(include|extends).*");
      if (!is_private && !utf8::first_invalid(*text) && !reference.matches(*text)) return success();
      return Failure{fmt::format("cannot read `{}`: {}", path, documents.failure().message)};
    }
    if (is_private) origins_.private_files.push_back(path);
    for (const auto& document : *documents) {
      if (is_private) add_strings(document, origins_.private_strings);
      if (auto done = read_references(document, parent_path(path)); !done) return done;
    }
    return success();
  }

  /// Reads the files that a document in the directory `here` includes or extends.
  Status read_references(const Input& document, const std::string& here) {
    Words others;
    for (const auto& service : document["services"].items()) {
      if (service["extends"]["file"]) others.push_back(path_of(here, service["extends"]["file"]));
    }
    for (const auto& entry : document["include"].items()) {
      Words paths, environment_files;
      for (const auto& one : (entry.is_map() ? entry["path"] : entry).items()) {
        paths.push_back(path_of(here, one));
      }
      for (const auto& one : entry["env_file"].items()) environment_files.push_back(path_of(here, one));
      if (paths.empty() || !text_of(paths.front())) continue;  // it is remote
      const auto home = entry["project_directory"];
      const auto probed =
          probe_variables(home ? path_of(here, home) : parent_path(paths.front()), environment_files);
      if (!probed) return probed;
      others.insert(others.end(), paths.begin(), paths.end());
    }
    for (const auto& other : others) {
      if (const auto done = read_definition(other); !done) return done;
    }
    return success();
  }

  void read_service_files() {
    for (const auto& service : origins_.templates["services"].items()) {
      for (const auto& file : service["env_file"].items()) read_environment_file(path_of(directory_, file));
      for (const auto& file : service["label_file"].items()) {
        const auto path = path_of(directory_, file);
        if (!is_ignored(path, directory_, environment_)) continue;
        origins_.private_strings.insert(text_of(path).value_or(""));
        origins_.private_files.push_back(path);
      }
    }
  }

  /// The model has only absolute paths. Compose has the option that keeps relative ones since version 2.19.
  void find_paths_above(const Words& options) {
    const auto model = parse_input(files_.back(), run_config(options, {"--no-path-resolution"}), "");
    if (!model) return;
    const auto depth = split(trim(directory_, "/"), "/").size();
    const auto add = [&](const Input& source) {
      const auto path = normalize_path(source.text());
      const auto levels = levels_up(path);
      // A path that climbs to the root directory names a file of the host, such as /etc/localtime.
      if (source.text().starts_with('/') || levels == 0 || levels >= depth) return;
      origins_.paths_above.insert("/" + std::string(trim(resolved_path(directory_, path), "/")));
    };
    for (const auto& service : (*model)["services"].items()) {
      for (const auto& mount : service["volumes"].items()) add(mount["source"]);
    }
    for (const auto& config : (*model)["configs"].items()) add(config["file"]);
  }

  /// `--file` turns off Compose's own choice of files.
  void find_omitted_files() {
    Words usual;
    if (origins_.variables.contains("COMPOSE_FILE")) {
      usual = split(origins_.variables.at("COMPOSE_FILE"), ":");
    } else if (files_.size() == 1 && has_default_name(files_.front())) {
      usual = {"compose.override.yaml", "compose.override.yml", "docker-compose.override.yaml",
               "docker-compose.override.yml"};
    }
    for (const auto& name : usual) {
      const auto path = resolved_path(directory_, name);
      if (!seen_.contains(path) && text_of(path)) origins_.omitted_files.push_back(name);
    }
  }

  const Words compose_;
  const std::string directory_;
  const Words files_;
  Environment& environment_;
  Origins origins_;
  std::set<std::string> variable_names_;
  std::set<std::string> seen_;  ///< the files that have been read
};

Result<Words> find_compose(Environment& environment) {
  Words compose{"docker", "compose"};
  if (!output_of({"docker", "compose", "version"}, environment)) compose = {"docker-compose"};
  auto version = compose;
  version.insert(version.end(), {"version", "--short"});
  if (const auto text = output_of(version, environment); !text || text->starts_with("1.")) {
    return Failure{"Docker Compose 2 or later is required; see https://docs.docker.com/compose/install/"};
  }
  return compose;
}

/// Compose merges the files of a project in order. A file starts another project if it has a default name in
/// another directory, or is outside the directory of the previous one.
std::map<std::string, Words> files_by_directory(const Words& files) {
  std::map<std::string, Words> projects;
  std::string current;
  for (const auto& file : files) {
    const auto path = fs::absolute(file).lexically_normal();
    if (current.empty() || has_default_name(path) || !path.string().starts_with(current + "/")) {
      current = path.parent_path();
    }
    projects[current].push_back(file);
  }
  return projects;
}

/// Returns whether the file at `path`, with all links resolved, is in one of `directories` and not in `.git`.
bool is_in_any(const std::string& path, const Words& directories) {
  std::error_code error;
  const auto file = fs::weakly_canonical(path, error);
  if (error || std::ranges::count(split(to_lower(file.string()), "/"), ".git") > 0) return false;
  return std::ranges::any_of(directories, [&](const std::string& directory) {
    const auto top = fs::canonical(directory, error);
    return !error && is_within(file.string(), top.string());
  });
}

/// Returns the paths in the build context of `image` that no image may get, relative to that context.
std::set<std::string> private_entries(const Draft& draft, const Block& image, const tools::Project& project) {
  const auto root = fs::absolute(project.root);
  const auto context = normalize_path(image.context);
  auto paths = draft.private_paths;
  const auto ignore_file = sema::find_ignore_file(*project.files, context, image.dockerfile);
  const auto listing = sema::scan_context(*project.files, context, ignore_file);
  for (const auto& entry : listing ? listing->entries : std::vector<model::ContextEntry>{}) {
    const auto path = join_path(context, entry.path);
    if (!entry.secret_kind.empty() && std::ranges::count(listing->git_ignored, path) > 0) {
      paths.insert(root / path);
    }
  }

  std::set<std::string> entries;
  for (const auto& path : paths) {
    const auto entry =
        fs::path(path).lexically_normal().lexically_relative((root / context).lexically_normal()).string();
    const auto is_listed = [&] {
      return std::ranges::count(listing->entries, entry, &model::ContextEntry::path) > 0;
    };
    if (entry == "." || levels_up(entry) > 0) continue;
    // The listing fails for data that only its owner can read.
    if (std::error_code error; !listing || is_listed() || !fs::exists(path, error)) entries.insert(entry);
  }
  return entries;
}

/// Returns whether a program may miss an entry of its build context: the Dockerfile has copied it into the
/// image, and no mount provides it.
bool is_missed(const Draft& draft, const Block& image, const std::string& entry,
               const tools::Project& project) {
  const auto path = (fs::absolute(project.root) / image.context / entry).lexically_normal().string();
  const auto has_path = [&](const std::string& mounted) { return is_within(path, mounted); };
  std::error_code ignored;
  if (!fs::exists(path, ignored) || std::ranges::any_of(draft.mounted_paths, has_path)) return false;
  const auto text = project.files->read(image.dockerfile, largest_file);
  if (!text) return true;
  const auto file = dockerfile::parse(*text);
  return image::is_copied(dockerfile::resolve_stages(file, {}), entry);
}

/// Returns the pattern of an ignore file that matches only `path`.
std::string ignore_pattern(const std::string& path) {
  std::string pattern = "/";
  for (const char c : path) {
    if (std::string_view("*?[\\").find(c) != std::string_view::npos) pattern += '\\';
    pattern += c == '\n' ? '?' : c;
  }
  return pattern;
}

}  // namespace

Result<std::string> output_of(const platform::ProgramResult& result) {
  if (result.exit_code == 0) return result.output;
  return Failure{split(trim(result.errors, " \n"), "\n").back()};
}

Result<std::string> output_of(const Words& words, Environment& environment) {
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

Result<std::vector<ComposeProject>> read_compose_files(const Words& files, const Name& hosts,
                                                       Environment& environment) {
  const auto compose = find_compose(environment);
  if (!compose) return compose.failure();
  const auto groups = files_by_directory(files);
  std::vector<ComposeProject> projects;
  for (const auto& [directory, own_files] : groups) {
    const auto prefix = groups.size() > 1 ? tools::directory_name(directory) : "";
    const auto project = ComposeReader(*compose, directory, own_files, environment).read(hosts, prefix);
    if (!project) return project.failure();
    projects.push_back(*project);
  }
  return projects;
}

LocalFile inspect_file(const std::string& path, const tools::Project& project,
                       const std::vector<ComposeProject>& inputs, Environment& environment) {
  Words directories{join_path(project.root, path_to_top(project.files->location()))};
  auto home = directories.front();
  for (const auto& input : inputs) {
    directories.push_back(input.directory);
    if (path.starts_with(input.directory)) home = input.directory;
  }
  LocalFile file{.type = "", .is_in_project = is_in_any(path, directories)};
  struct stat status = {};
  if (stat(path.c_str(), &status) != 0) return file;
  file.type = S_ISREG(status.st_mode) ? "file" : S_ISSOCK(status.st_mode) ? "socket" : "directory";
  file.owner = fmt::format("{}:{}", status.st_uid, status.st_gid);
  file.mode = status.st_mode & 0777;
  if (!file.is_in_project) return file;
  file.is_ignored = is_ignored(path, home, environment);
  const auto root = (fs::absolute(project.root) / "").lexically_normal();
  if (const auto text = project.files->read(fs::path(path).lexically_relative(root), largest_file)) {
    file.text = *text;
  }
  return file;
}

void keep_secrets_out_of_images(Draft& draft, const tools::Project& project) {
  for (auto& image : draft.blocks) {
    if (image.dockerfile.empty()) continue;
    const auto entries = private_entries(draft, image, project);
    const auto context = normalize_path(image.context);
    const bool has_project = context.empty() || base_name(context) == "..";
    if (entries.empty() && !has_project) continue;
    const auto own = image.dockerfile + ".dockerignore";
    if (project.files->status(own).kind != FileKind::missing) {
      for (const auto& entry : entries) {
        draft.lose(entry, fmt::format("exclude it from the image in {}", own));
      }
      continue;
    }
    const auto common = project.files->read(join_path(context, ".dockerignore"), largest_file);
    auto& text = image.files[own];
    if (common) text = std::string(trim(*common, "\n")) + "\n";
    if (has_project) text += sema::own_file_patterns;
    for (const auto& entry : entries) {
      text += ignore_pattern(entry) + "\n";
      if (is_missed(draft, image, entry, project)) {
        draft.lose(entry, fmt::format("{} keeps it out of the image; if the program reads it, mount it, or "
                                      "pass its values in `env` or `secrets`",
                                      own));
      } else {
        draft.approximate(entry, fmt::format("{} keeps it out of the build context", own));
      }
    }
  }
}

}  // namespace herdc::importer
