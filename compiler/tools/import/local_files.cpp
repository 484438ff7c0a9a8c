#include "compiler/tools/import/local_files.h"

#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>
#include <filesystem>

#include "compiler/formats/dockerfile/git_ignore.h"
#include "compiler/formats/dockerfile/secrets.h"
#include "compiler/frontend/eval/context_files.h"
#include "compiler/support/base/json.h"
#include "compiler/support/base/regex.h"
#include "compiler/support/base/text.h"
#include "compiler/support/platform/disk.h"
#include "compiler/support/platform/git_process.h"
#include "compiler/support/platform/repository.h"
#include "compiler/tools/import/compose_origins.h"

namespace herdc::importer {
namespace {

namespace fs = std::filesystem;
using platform::Environment;
using Words = std::vector<std::string>;

constexpr std::size_t largest_file = 1 << 20;
constexpr auto probe_service = "herdc-import-probe";

/// Runs a git command in the directory of `path`, with the file's name after `last_word`. Returns "" if it
/// fails.
std::string ask_git(const std::string& path, Words words, const std::string& last_word,
                    Environment& environment) {
  const auto repository = platform::GitRepository::open(parent_path(path), environment);
  if (!repository) return "";
  words.push_back(last_word + fs::path(path).filename().string());
  const auto result = (*repository)->run(words);
  return result.exit_code == 0 ? result.output : "";
}

/// Returns the file as the last commit has it. One that git encrypts has no readable value there.
std::string committed_text(const std::string& path, Environment& environment) {
  return ask_git(path, {"cat-file", "blob"}, "HEAD:./", environment);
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
  return !no_filter.matches(ask_git(path, {"check-attr", "filter", "--"}, "", environment));
}

/// One project, and the command that makes Compose read it.
class ComposeReader {
 public:
  ComposeReader(Words compose, std::string directory, Words files, Environment& environment)
      : command_(std::move(compose)),
        directory_(std::move(directory)),
        files_(std::move(files)),
        environment_(environment) {
    for (const auto& file : files_) command_.push_back("--file=" + file);
  }

  Result<ComposeProject> read(const Name& hosts, const std::string& prefix) const {
    const auto model = resolve({}, prefix);
    if (!model) return model.failure();
    if ((*model)["services"].items().empty()) {
      return Failure{fmt::format("`{}` has no active service", files_.back())};
    }
    const auto templates = parse_input(files_.back(), run({"config", "--no-interpolate"}), "");
    if (!templates) return templates.failure();
    Origins origins{.templates = *templates};
    if (const auto probed = probe_variables(origins); !probed) return probed.failure();
    read_files(origins);
    return ComposeProject{.model = *model,
                          .hosts = hosts,
                          .directory = (fs::path(directory_) / "").string(),
                          .origins = origins};
  }

 private:
  Result<std::string> run(const Words& arguments) const {
    auto words = command_;
    words.insert(words.end(), arguments.begin(), arguments.end());
    words.insert(words.end(), {"--format", "json"});
    return output_of(words, environment_);
  }

  Result<Input> resolve(Words options, const std::string& prefix) const {
    options.emplace_back("config");
    auto text = run(options);
    if (text) text = replace_all(*text, "$$", "$");  // `config` escapes each `$` again
    return parse_input(files_.back(), text, prefix);
  }

  /// Asks for the variables as those of a further service. Only Compose knows how it reads `.env`, and
  /// `config --environment` is too recent for Debian 13.
  Status probe_variables(Origins& origins) const {
    const auto names = referenced_variables(origins.templates);
    json::Value::Object questions;
    for (const auto& name : names) questions["variable." + name] = "${" + name + ":-}";
    Words texts;
    for (const auto& service : origins.templates["services"].items()) {
      for (const auto& [name, text] : environment_templates(service)) {
        static const Regex variable_name(R"([A-Za-z_]\w*)"), required(R"((?s).*\$\{\w+:?\?.*)");
        if (!text && variable_name.matches(name)) questions["variable." + name] = "${" + name + ":-}";
        // Compose would fail for a required variable that only an included project sets.
        if (!text || text->find('$') == std::string::npos || required.matches(*text)) continue;
        questions[fmt::format("text.{}", texts.size())] = *text;
        texts.push_back(*text);
      }
    }
    if (questions.empty()) return success();

    using Object = json::Value::Object;
    const Object probe{{"image", "scratch"}, {"network_mode", "none"}, {"environment", questions}};
    const platform::TemporaryDirectory directory;
    const auto file = directory.path() + "/compose.yaml";
    const auto document = json::write(Object{{"services", Object{{probe_service, probe}}}});
    if (const auto written = platform::replace_cache_file(file, document); !written) return written;
    const auto model = resolve({"--file=" + file}, "");
    if (!model) return model.failure();

    const auto answers = (*model)["services"][probe_service]["environment"];
    for (const auto& answer : answers.items()) {
      if (answer.key().starts_with("variable.") && !answer.text().empty()) {
        origins.variables[split(answer.key(), ".").back()] = answer.text();
      }
    }
    for (std::size_t i = 0; i < texts.size(); ++i) {
      origins.expansions[texts[i]] = answers[fmt::format("text.{}", i)].text();
    }
    return success();
  }

  void read_files(Origins& origins) const {
    std::set<std::string> environment_files{directory_ + "/.env"};
    for (const auto& service : origins.templates["services"].items()) {
      for (const auto& file : service["env_file"].items()) {
        environment_files.insert((fs::path(directory_) / file["path"].text(file.text())).lexically_normal());
      }
    }
    for (const auto& path : environment_files) {
      const auto text = committed_text(path, environment_);
      origins.committed_text += text + "\n";
      if (const auto present = output_of({"cat", "--", path}, environment_); present && *present != text) {
        origins.private_files.push_back(path);
      }
    }
    for (const auto& file : files_) {
      const auto path = fs::absolute(file).lexically_normal().string();
      const auto text = output_of({"cat", "--", path}, environment_);
      if (!text || !is_ignored(path, directory_, environment_)) continue;
      origins.private_text += *text + "\n";
      origins.private_files.push_back(path);
    }
  }

  Words command_;
  const std::string directory_;
  const Words files_;
  Environment& environment_;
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
  static const Regex main_file("(docker-)?compose\\.ya?ml");
  std::map<std::string, Words> projects;
  std::string current;
  for (const auto& file : files) {
    const auto path = fs::absolute(file).lexically_normal();
    if (current.empty() || main_file.matches(path.filename().string()) ||
        !path.string().starts_with(current + "/")) {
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
  if (!draft.secrets.empty()) paths.insert(root / draft.secrets_directory);
  const auto ignore_file = sema::find_ignore_file(*project.files, context, image.dockerfile);
  const auto listing = sema::scan_context(*project.files, context, ignore_file);
  for (const auto& entry : listing ? listing->entries : std::vector<model::ContextEntry>{}) {
    const auto path = join_path(context, entry.path);
    if (dockerfile::secret_file_kind(path, entry.head) &&
        std::ranges::count(listing->git_ignored, path) > 0) {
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
    if (entries.empty()) continue;
    const auto own = image.dockerfile + ".dockerignore";
    if (project.files->status(own).kind != FileKind::missing) {
      for (const auto& entry : entries) {
        draft.lose(entry, fmt::format("exclude it from the image in {}", own));
      }
      continue;
    }
    const auto common =
        project.files->read(join_path(normalize_path(image.context), ".dockerignore"), largest_file);
    auto& text = image.files[own];
    if (common) text = std::string(trim(*common, "\n")) + "\n";
    for (const auto& entry : entries) {
      text += ignore_pattern(entry) + "\n";
      if (base_name(entry) == draft.secrets_directory) continue;  // it is new
      draft.approximate(entry,
                        fmt::format("{} keeps it out of the image; mount it if the program reads it", own));
    }
  }
}

}  // namespace herdc::importer
