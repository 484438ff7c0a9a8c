#include "compiler/formats/dockerfile/downloaded_roots.h"

#include <algorithm>
#include <array>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "compiler/formats/dockerfile/arguments.h"
#include "compiler/formats/dockerfile/downloads.h"
#include "compiler/formats/dockerfile/expand.h"
#include "compiler/formats/dockerfile/scripts.h"
#include "compiler/formats/dockerfile/stage_files.h"
#include "compiler/support/base/text.h"

namespace herdc::dockerfile {
namespace {

/// A program that unpacks archives, and its options for the destination.
struct Unpacker {
  std::string_view name;
  char letter;
  std::string_view option;
};
constexpr std::array<Unpacker, 6> unpackers = {{{"tar", 'C', "--directory"},
                                                {"bsdtar", 'C', "--directory"},
                                                {"cpio", 'D', "--directory"},
                                                {"unzip", 'd', "-d"},
                                                {"unsquashfs", 'd', "-dest"},
                                                {"7z", 'o', "-o"}}};
constexpr std::array<std::string_view, 3> bootstrappers = {"debootstrap", "mmdebstrap", "pacstrap"};
/// Programs that run their arguments as a command, besides those that `inner_program_at` skips.
constexpr std::array<std::string_view, 5> launchers = {"timeout", "retry", "fakeroot", "eatmydata", "ionice"};
constexpr std::array<std::string_view, 6> system_directories = {"/bin",  "/etc", "/lib",
                                                                "/sbin", "/usr", "/var"};
/// Programs that put no new directory next to unpacked files.
constexpr std::array<std::string_view, 22> file_utilities = {
    "cd",  "mkdir", "rm",   "chmod", "chown",  "echo", "printf", "ls",   "set", "export", "cat",
    "tee", "test",  "true", "gzip",  "gunzip", "zcat", "bzip2",  "zstd", "xz",  "unxz",   "xzcat"};

/// Returns the absolute form of `path`. `DIRECTORY/*` becomes the directory.
std::string absolute_path(std::string_view path, const std::string& directory) {
  if (path == "*" || path.ends_with("/*")) path.remove_suffix(1);
  return "/" +
         path_in_context(path.starts_with('/') ? std::string(path) : directory + "/" + std::string(path));
}

/// Returns whether the spelling of `path` shows that it is a directory.
bool is_spelled_as_directory(std::string_view path) {
  const auto name = base_name(path);
  return name.empty() || name == "." || name == "*";
}

/// Returns the value of the option that is written as `-L VALUE`, `-xLVALUE` or `OPTION=VALUE`, or "".
std::string option_value(const std::vector<std::string>& arguments, char letter, std::string_view option) {
  for (std::size_t at = 0; at < arguments.size(); ++at) {
    const std::string_view word = arguments[at];
    const auto name = word.substr(0, word.find('='));
    if (name != option && !has_letter(word, letter)) continue;
    const auto attached =
        word.substr(name == option ? std::min(name.size() + 1, word.size()) : word.find(letter) + 1);
    if (!attached.empty()) return std::string(attached);
    if (at + 1 < arguments.size()) return arguments[at + 1];
  }
  return "";
}

/// Returns whether the name of a download suggests that it has checksums, signatures or keys for other files.
bool describes_other_files(std::string_view path) {
  const auto name = to_lower(base_name(path));
  constexpr std::array<std::string_view, 7> parts = {"sum", "sha", "key", "sig", ".asc", ".gpg", ".pub"};
  return std::ranges::any_of(parts, [&](auto part) { return name.find(part) != std::string::npos; });
}

bool is_archive_url(std::string_view word) {
  const auto name = base_name(word);
  return word.find("://") != std::string_view::npos &&
         (name.find(".tar") != std::string_view::npos || name.ends_with(".tgz") || name.ends_with(".zip"));
}

/// Removes a launcher and its arguments before a program that downloads or unpacks.
void skip_launcher(Command& command) {
  const auto first = inner_program_at(command, 0);
  if (first == command.size() || !is_one_of(launchers, base_name(command[first].text))) return;
  const auto program = std::ranges::find_if(command, [](const Token& token) {
    return is_fetcher(token.text) || std::ranges::count(unpackers, token.text, &Unpacker::name) > 0;
  });
  if (program != command.end()) command.erase(command.begin(), program);
}

/// Rewrites the traditional options of tar, so that `xfC a b` becomes `-x -f a -C b`.
std::vector<std::string> with_separate_options(const std::vector<std::string>& arguments) {
  if (arguments.empty() || is_flag(arguments[0])) return arguments;
  std::vector<std::string> result;
  auto next = arguments.begin() + 1;
  for (const char letter : arguments[0]) {
    result.push_back({'-', letter});
    const bool takes_value = std::string_view("fCITX").find(letter) != std::string_view::npos;
    if (takes_value && next != arguments.end()) result.push_back(*next++);
  }
  result.insert(result.end(), next, arguments.end());
  return result;
}

/// Applies the commands of one RUN to the files of its stage.
class ScriptTracker {
 public:
  ScriptTracker(StageFiles& files, std::string directory, std::map<std::string, std::string> variables)
      : files_(files), directory_(std::move(directory)), variables_(std::move(variables)) {}

  void run(const std::vector<Word>& words) {
    for (auto& pipeline : split_commands(texts_of(words))) {
      for (auto& command : pipeline) {
        expand_variables(command);
        skip_launcher(command);
        read(command, words);
      }
      if (verifies(pipeline)) verify(pipeline);
      // In `curl … | (cd /out && tar -x)`, the next pipeline reads the download.
      const auto& last = pipeline.back();
      if (last.empty() || (last[0].text != "cd" && last[0].text != "mkdir")) stream_.reset();
    }
  }

 private:
  void expand_variables(Command& command) {
    const auto lookup = [&](const std::string& name) {
      const auto found = variables_.find(name);
      return found == variables_.end() ? std::nullopt : std::optional(found->second);
    };
    constexpr std::size_t longest = 4096;  // of a path; it keeps `a=$a$a` from growing
    for (auto& token : command) {
      if (token.text == substitution || token.text.find('$') == std::string::npos) continue;
      const auto text = expand(token.text, lookup, '\\', Unset::kept);
      if (text && text->size() <= longest) token.text = *text;
    }
    const std::size_t at = !command.empty() && command[0].text == "export" ? 1 : 0;
    const auto equals = at < command.size() ? command[at].text.find('=') : std::string::npos;
    if (equals == std::string::npos) return;
    const auto name = command[at].text.substr(0, equals);
    auto value = command[at].text.substr(equals + 1);
    // A quote ends a token, but not the word.
    for (auto next = at + 1; next < command.size() && command[next].word == command[at].word; ++next) {
      value += command[next].text;
    }
    variables_[name] = value.find(substitution) == std::string::npos ? value : "/${" + name + "}";
  }

  void read(const Command& command, const std::vector<Word>& words) {
    const auto programs = programs_of(command);
    for (const auto program : programs) {
      if (!is_fetcher(base_name(command[program].text))) continue;
      stream_ = words[command[program].word].range;
      for (const auto& file : files_of_fetcher(command, program)) files_.add_file(file, *stream_);
    }
    const auto program = inner_program_at(command, 0);
    if (program < command.size() && !is_fetcher(base_name(command[program].text))) {
      std::vector<std::string> arguments;
      for (auto at = program + 1; at < command.size(); ++at) arguments.push_back(command[at].text);
      const auto name = base_name(command[program].text);
      if (!is_one_of(file_utilities, name)) fetch_archive(arguments, words[command[program].word].range);
      read_program(name, std::move(arguments));
    }
    if (!stream_) return;
    for (const auto& file : files_written(command)) files_.add_file(file, *stream_);
  }

  /// Takes any program that gets the URL of an archive for a download tool, such as `aws s3 cp URL FILE`.
  void fetch_archive(const std::vector<std::string>& arguments, Range program) {
    const auto url = std::ranges::find_if(arguments, is_archive_url);
    if (url == arguments.end()) return;
    stream_ = program;
    const auto destination = std::next(url) == arguments.end() ? "" : *std::next(url);
    if (destination == "-") return;
    files_.add_file(*url, program);
    if (!is_flag(destination)) files_.add_file(destination, program);
  }

  /// Lets a download that `arguments` name flow into the pipeline.
  void open_files(const std::vector<std::string>& arguments) {
    for (const auto& word : arguments) {
      if (word.find('>') != std::string::npos) return;
      // The file may be attached, as in `--file=FILE` or `<FILE`.
      if (const auto file = files_.file(word.substr(word.find_last_of("=<") + 1))) stream_ = file;
    }
  }

  void read_program(std::string_view name, std::vector<std::string> arguments) {
    const auto* unpacker = std::ranges::find(unpackers, name, &Unpacker::name);
    if (unpacker != unpackers.end()) return unpack(*unpacker, std::move(arguments));
    open_files(arguments);
    std::vector<std::string> operands;
    for (const auto& word : arguments) {
      if (is_redirection(word)) break;
      if (!is_flag(word)) operands.push_back(word);
    }
    if (name == "mkdir" || name == "install") {
      for (const auto& path : operands) files_.add_own_path(absolute_path(path, directory_));
    }
    if (is_one_of(movers, name) || name == "rsync") {
      const auto target = name == "rsync" ? "" : option_value(arguments, 't', "--target-directory");
      if (!target.empty()) {
        std::erase(operands, target);
        operands.push_back(target + "/");
      }
      move(operands, name == "rsync");
    } else if (name == "popd" || (name == "cd" && operands == std::vector<std::string>{"-"})) {
      std::swap(directory_, previous_directory_);
    } else if ((name == "cd" || name == "pushd") && !operands.empty()) {
      previous_directory_ = std::exchange(directory_, absolute_path(operands[0], directory_));
    } else if (name == "rm") {
      for (const auto& path : operands) files_.remove_tree(absolute_path(path, directory_));
    } else if (!is_one_of(file_utilities, name)) {
      build(name, arguments, std::move(operands));
    }
  }

  /// Reads a program that may create any path that it names, or install a system in one.
  void build(std::string_view name, const std::vector<std::string>& arguments,
             std::vector<std::string> roots) {
    files_.note_build();
    for (const auto& word : arguments) {
      files_.add_own_path(absolute_path(word.substr(word.find('=') + 1), directory_));
    }
    if (!is_one_of(bootstrappers, name)) {
      roots = {option_value(arguments, name == "apk" ? 'p' : '\0', "--root"),
               option_value(arguments, 0, "--installroot"), option_value(arguments, 0, "DESTDIR")};
    }
    for (const auto& path : roots) {
      if (!path.empty()) files_.add_base(absolute_path(path, directory_));
    }
  }

  void unpack(const Unpacker& unpacker, std::vector<std::string> arguments) {
    const bool is_tar = unpacker.name.ends_with("tar");
    if (is_tar) arguments = with_separate_options(arguments);
    const auto destination = option_value(arguments, unpacker.letter, unpacker.option);
    std::erase(arguments, destination);  // It may have the name of a download.
    open_files(arguments);
    if (is_tar) {
      const auto has = [&](char letter, std::string_view option) {
        return std::ranges::any_of(arguments, [&](std::string_view word) {
          return word == option || has_letter(word.substr(0, word.find_first_of("C/")), letter);
        });
      };
      if (has('c', "--create") && std::ranges::count(arguments, ".") > 0) {
        stream_ = files_.tree(absolute_path(destination, directory_), true);
      }
      if (!has('x', "--extract") || has('O', "--to-stdout")) return;
    }
    const auto target = absolute_path(destination, directory_);
    if (stream_) {
      files_.add_tree(target, *std::exchange(stream_, std::nullopt));
    } else {
      files_.add_base(target);
    }
  }

  void move(const std::vector<std::string>& operands, bool is_rsync) {
    if (operands.size() < 2) return;
    const auto& destination = operands.back();
    if (stream_) files_.add_file(destination, *stream_);
    for (std::size_t at = 0; at + 1 < operands.size(); ++at) {
      const auto& source = operands[at];
      const auto path = absolute_path(source, directory_);
      const auto download = files_.tree(path, is_spelled_as_directory(source));
      const auto target = absolute_path(destination, directory_);
      if (is_one_of(system_directories, path) && path != "/etc") files_.add_base(target);
      if (!download) continue;
      const bool is_content = is_spelled_as_directory(source) && (is_rsync || !source.ends_with('/'));
      const bool keeps_name = !is_content && (is_rsync || is_spelled_as_directory(destination));
      files_.add_tree(keeps_name ? absolute_path(base_name(path), target) : target, *download);
    }
  }

  /// A check that names downloads verifies only those. Any other may read their names from a file, or check
  /// the unpacked files.
  void verify(const Pipeline& pipeline) {
    std::vector<Range> named;
    std::vector<std::string> paths{directory_};
    for (const auto& command : pipeline) {
      for (const auto& token : command) {
        const auto download = files_.file(token.text);
        if (download && describes_other_files(token.text)) return files_.verify_files();
        if (download) named.push_back(*download);
        paths.push_back(absolute_path(token.text, directory_));
      }
    }
    for (const auto download : named) files_.verify(download);
    if (!named.empty()) return;
    files_.verify_files();
    for (const auto& path : paths) files_.verify_tree(path);
  }

  StageFiles& files_;
  std::string directory_;
  std::string previous_directory_ = "/";
  std::map<std::string, std::string> variables_;
  std::optional<Range> stream_;  ///< The download that flows through the current pipeline.
};

/// Applies the instructions of all stages, in the order of the file.
class BuildTracker {
 public:
  std::vector<DownloadedRoot> run(const Build& build) {
    for (const auto& stage : build.stages) {
      states_.push_back(stage.parent ? states_[*stage.parent] : State{});
      if (!stage.starts_empty) states_.back().files.add_base("/");
      if (!stage.is_used) continue;
      for (const auto& step : stage.steps) apply(step);
      if (build.target == states_.size() - 1) check_root();
    }
    return std::move(roots_);
  }

 private:
  struct State {
    StageFiles files;
    std::string directory = "/";
    Range root_copy;                      ///< The last COPY of a download to `/`.
    std::set<std::string> system_copies;  ///< The system directories that come from a download.
  };

  void apply(const StageInstruction& step) {
    auto& state = states_.back();
    const auto& keyword = step.instruction->keyword;
    for (const auto index : step.stages) state.files.add_files_of(states_[index].files);
    if (keyword == "WORKDIR" && !step.operands.empty()) {
      state.directory = absolute_path(step.operands[0].text, state.directory);
    } else if (keyword == "COPY" || keyword == "ADD") {
      for (const auto& source : step.operands) copy(step, source.text);
    } else if (keyword == "RUN") {
      check_root();
      state.files.add_base("/");  // A command can only run in a complete root file system.
      for (const auto& script : scripts_of(*step.instruction)) {
        if (script.runs) ScriptTracker(state.files, state.directory, step.variables).run(script.words);
      }
    }
  }

  void copy(const StageInstruction& step, const std::string& source) {
    auto& state = states_.back();
    const auto path = absolute_path(source, "/"), target = absolute_path(step.destination, state.directory);
    if (step.stages.empty()) {
      state.files.add_own_path(target);
      const bool from_image = !step.instruction->sources.empty();
      const bool unpacks = step.instruction->keyword == "ADD" && source.find(".tar") != std::string::npos;
      if (from_image ? path == "/" : unpacks) state.files.add_base(target);
      return;
    }
    const auto& origin = states_[step.stages[0]].files;
    if (const auto download = origin.file(source)) state.files.add_file(step.destination, *download);
    if (origin.is_base(path)) state.files.add_base(target);
    const auto download = origin.tree(path, is_spelled_as_directory(source));
    if (download) {
      state.files.add_tree(target, *download);
      if (target == "/") state.root_copy = step.instruction->range;
    }
    if (is_one_of(system_directories, target) && path.ends_with(target)) {
      copy_system_directory(step, origin.tree(absolute_path("..", path), true), target);
    }
  }

  /// A root can be copied one directory at a time. A program alone brings at most /bin and /lib.
  void copy_system_directory(const StageInstruction& step, std::optional<Range> download,
                             const std::string& target) {
    auto& state = states_.back();
    if (!download) return;
    state.system_copies.insert(target);
    if (state.system_copies.size() < 3) return;
    state.files.add_tree("/", *download);
    state.root_copy = step.instruction->range;
  }

  void check_root() {
    const auto download = states_.back().files.tree("/", true);
    if (download && reported_.insert(download->begin).second) {
      roots_.push_back({*download, states_.back().root_copy});
    }
  }

  std::vector<State> states_;
  std::set<std::size_t> reported_;
  std::vector<DownloadedRoot> roots_;
};

}  // namespace

std::vector<DownloadedRoot> downloaded_roots(const Build& build) {
  const auto is_empty = [](const BuildStage& stage) { return stage.starts_empty && stage.is_used; };
  return std::ranges::any_of(build.stages, is_empty) ? BuildTracker().run(build)
                                                     : std::vector<DownloadedRoot>{};
}

}  // namespace herdc::dockerfile
