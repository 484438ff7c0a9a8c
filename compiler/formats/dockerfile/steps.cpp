#include "compiler/formats/dockerfile/steps.h"

#include <algorithm>
#include <array>
#include <optional>
#include <span>
#include <string_view>

#include "compiler/formats/dockerfile/commands.h"
#include "compiler/formats/dockerfile/downloads.h"
#include "compiler/support/base/text.h"

namespace herdc::dockerfile {
namespace {

/// Returns the first fetcher that the command runs, directly or in a substitution.
const Token* fetcher_of(const Command& command, std::size_t from = 0) {
  for (auto at = from; at < command.size(); ++at) {
    if (at > from && command[at - 1].text != substitution) continue;
    const auto program = inner_program_at(command, at);
    if (program < command.size() && is_fetcher(base_name(command[program].text))) return &command[program];
  }
  return nullptr;
}

/// Returns whether the interpreter executes its standard input: `sh -s -- x` does, `sh file` does not.
bool runs_its_input(const Command& command, std::size_t program) {
  const bool shell = is_one_of(shells, base_name(command[program].text));
  for (auto at = program + 1; at < command.size(); ++at) {
    const std::string_view word = command[at].text;
    if (word == "-" || word == "-s" || word == "/dev/stdin") return true;
    if (word == "--" && !shell) {
      return base_name(command[program].text).starts_with("php");  // The others expect a file name.
    }
    if (word.find_first_of("<>") != std::string_view::npos) {
      if (word.ends_with('>') || word.ends_with('<')) ++at;
    } else if (word == "-o" || word == "+o") {
      ++at;  // as in `bash -o pipefail`
    } else if (!shell || !word.starts_with('-') ||
               (!word.starts_with("--") && word.find('c') != std::string_view::npos)) {
      return false;
    } else if (!word.starts_with("--") && word.find('s') != std::string_view::npos) {
      return true;
    }
  }
  return true;
}

std::optional<Download> found(const Token& fetcher, std::string_view interpreter) {
  return Download{std::string(base_name(fetcher.text)), std::string(base_name(interpreter)), fetcher.word};
}

/// Finds `curl … | sh`.
std::optional<Download> in_pipeline(const Pipeline& pipeline) {
  const Token* fetcher = nullptr;
  for (const auto& command : pipeline) {
    const auto program = inner_program_at(command, 0);
    if (fetcher != nullptr && program < command.size()) {
      const auto name = base_name(command[program].text);
      const bool interpreter = is_one_of(shells, name) || is_other_interpreter(name);
      if (interpreter && runs_its_input(command, program)) return found(*fetcher, name);
    }
    if (fetcher == nullptr) fetcher = fetcher_of(command);
  }
  return std::nullopt;
}

/// Finds `sh -c "$(curl …)"`, `eval "$(curl …)"` and `bash <(curl …)`.
std::optional<Download> in_command(const Command& command) {
  const auto program = program_at(command, 0);
  if (program == command.size()) return std::nullopt;
  const auto name = base_name(command[program].text);
  if (!is_one_of(shells, name) && !is_one_of(evaluators, name)) return std::nullopt;
  const auto* fetcher = fetcher_of(command, program + 1);
  return fetcher == nullptr ? std::nullopt : found(*fetcher, name);
}

}  // namespace

std::optional<Download> piped_download(const std::vector<std::string>& words) {
  for (const auto& pipeline : split_commands(words)) {
    if (const auto download = in_pipeline(pipeline)) return download;
    for (const auto& command : pipeline) {
      if (const auto download = in_command(command)) return download;
    }
  }
  return std::nullopt;
}

namespace {

constexpr std::array<std::string_view, 2> privilege_tools = {"sudo", "doas"};
constexpr std::array<std::string_view, 3> installers = {"apt-get", "apt", "aptitude"};
// Programs other than shells and interpreters that run or install the file that they receive.
constexpr std::array<std::string_view, 9> runners = {"dpkg", "rpm",  "apt-get", "apt", "yum",
                                                     "dnf",  "java", "install", "apk"};
constexpr std::array<std::string_view, 15> image_commands = {"bud",  "build",  "commit", "cp",     "create",
                                                             "exec", "export", "from",   "import", "load",
                                                             "pull", "push",   "run",    "save",   "up"};

bool makes_executable(std::string_view mode) {
  if (mode.find('x') != std::string_view::npos) return mode.find_first_of("+=") < mode.find('x');
  const bool octal = mode.size() >= 3 && mode.size() <= 4 && std::all_of(mode.begin(), mode.end(), is_digit);
  return octal && std::any_of(mode.end() - 3, mode.end(), [](char c) { return (c - '0') % 2 == 1; });
}

/// Returns whether `install` has a numeric mode without execute bits. Its default is 755.
bool installs_data(std::span<const Token> arguments) {
  for (std::size_t i = 0; i < arguments.size(); ++i) {
    const std::string_view word = arguments[i].text;
    if (!word.starts_with("--mode") && !has_letter(word, 'm')) continue;
    auto mode =
        word.substr(word.starts_with("--mode") ? std::min<std::size_t>(7, word.size()) : word.find('m') + 1);
    if (mode.empty() && i + 1 < arguments.size()) mode = arguments[i + 1].text;
    return (mode.size() == 3 || mode.size() == 4) && std::ranges::all_of(mode, is_digit) &&
           !makes_executable(mode);
  }
  return false;
}

/// Returns the arguments that the program runs, installs or makes executable.
std::span<const Token> executed_arguments(const Command& command, std::size_t program) {
  const auto name = base_name(command[program].text);
  const auto arguments = std::span(command).subspan(program + 1);
  if (name == "install" && installs_data(arguments)) return {};
  if (is_one_of(runners, name)) return arguments;
  if (name == "chmod") {
    return arguments.first(std::ranges::any_of(arguments, makes_executable, &Token::text) ? arguments.size()
                                                                                          : 0);
  }
  const bool is_other = is_other_interpreter(name);
  if (!is_other && !is_one_of(shells, name) && !is_one_of(evaluators, name)) return {};
  if (is_other && verifies(command, program, false)) return {};
  // The program in `sh -c 'echo FILE'` is analyzed on its own, unless a variable hides it.
  const auto inner = inner_program_at(command, program);
  if (inner > program && inner < command.size() && !command[inner].text.starts_with('$')) return {};
  // In `python3 convert.py data.csv`, only the script runs.
  const bool starts_with_script = !arguments.empty() && arguments[0].text.find_first_of("-+<$") != 0;
  return starts_with_script ? arguments.first(1) : arguments;
}

/// Returns the index of the first package without a version in `apt-get install …`, or `command.size()`.
std::size_t unpinned_package(const Command& command, std::size_t program) {
  bool installs = false;
  for (auto at = program + 1; at < command.size() && command[at].text != substitution; ++at) {
    const std::string_view word = command[at].text;
    const bool takes_operand = word.ends_with('>') || word.ends_with('<');
    if (is_redirection(word)) {
      at += takes_operand ? 1 : 0;
    } else if (is_flag(word)) {
      if (word == "-o" || word == "-t" || word == "-c" || word == "--option" || word == "--target-release") {
        ++at;
      }
    } else if (!installs) {
      if (word != "install") return command.size();
      installs = true;
    } else if (word.find_first_of("=/$*") == std::string_view::npos) {
      return at;
    }
  }
  return command.size();
}

/// Returns whether a container engine is used for more than `docker --version` or `docker completion`.
bool uses_images(const Command& command, std::size_t program) {
  return std::any_of(command.begin() + static_cast<std::ptrdiff_t>(program) + 1, command.end(),
                     [](const Token& token) { return is_one_of(image_commands, token.text); });
}

constexpr std::array<std::string_view, 17> download_apis = {
    "urllib",     "urlopen",   "http.client", "httpx",     "requests.",        "LWP",
    "HTTP::Tiny", "open-uri",  "Net::HTTP",   "URI.open",  "URI.parse",        "fetch(",
    "http.get",   "https.get", "socket",      "curl_exec", "file_get_contents"};
constexpr std::array<std::string_view, 12> execution_apis = {
    "exec",      "eval",  "system",   "popen",      "Popen", "spawn",
    "Function(", "runpy", "compile(", "subprocess", "load(", "__import__("};

/// Finds an inline script that downloads and executes code: `python3 -c "…exec(urlopen(…).read())"`.
std::optional<Finding> fetching_program(const std::vector<std::string>& words) {
  for (std::size_t i = 0; i + 1 < words.size(); ++i) {
    const auto name = words[i].substr(words[i].find_last_of("\"'(;&|`/") + 1);  // npos + 1 is 0
    if (!is_other_interpreter(name)) continue;
    std::string rest;
    for (auto at = i + 1; at < words.size(); ++at) rest += " " + words[at];
    const auto mentions = [&](std::string_view part) { return rest.find(part) != std::string::npos; };
    constexpr std::array<std::string_view, 5> flags = {" -c", " -e", " -r", " -n", " -p"};
    const auto fetcher = std::find_if(download_apis.begin(), download_apis.end(), mentions);
    if (fetcher == download_apis.end() || std::none_of(flags.begin(), flags.end(), mentions) ||
        std::none_of(execution_apis.begin(), execution_apis.end(), mentions)) {
      return std::nullopt;
    }
    return Finding{Finding::Kind::piped_download, name, std::string(*fetcher), i};
  }
  return std::nullopt;
}

/// Simulates the commands of a stage in the order in which a shell would run them.
class StepAnalyzer {
 public:
  using Fetched = std::map<std::string, std::string, std::less<>>;
  explicit StepAnalyzer(Fetched& fetched) : fetched_(fetched) {}

  void read(const Pipeline& pipeline) {
    std::string fetcher;
    for (const auto& command : pipeline) {
      for (const auto program : programs_of(command)) {
        read(command, program);
        if (is_fetcher(base_name(command[program].text))) fetcher = base_name(command[program].text);
      }
      if (!fetcher.empty()) {
        for (const auto& file : files_written(command)) note(file, fetcher);
      }
    }
    if (!verifies(pipeline)) return;
    fetched_.clear();
    executable_.clear();
  }

  /// Returns the findings of the step, after its last pipeline.
  std::vector<Finding> finish() {
    for (const auto& token : executable_) run(token);
    return std::move(findings_);
  }

 private:
  void read(const Command& command, std::size_t program) {
    const auto name = base_name(command[program].text);
    if (is_one_of(privilege_tools, name)) add(Finding::Kind::sudo, name, "", command[program].word);
    if (is_one_of(container_clients, name) && uses_images(command, program)) {
      add(Finding::Kind::docker, name, "", command[program].word);
    }
    if (is_one_of(installers, name)) {
      const auto package = unpinned_package(command, program);
      if (package < command.size()) {
        add(Finding::Kind::unpinned_package, command[package].text, name, command[package].word);
      }
    }
    run(command[program]);
    for (const auto& argument : executed_arguments(command, program)) {
      if (name == "chmod") {
        executable_.push_back(argument);
      } else {
        run(argument);
      }
    }
    follow(command, program);
    if (is_fetcher(name)) {
      for (const auto& file : files_of_fetcher(command, program)) note(file, name);
    }
  }

  /// Tracks unverified downloads through renames and decompression.
  void follow(const Command& command, std::size_t program) {
    const auto name = base_name(command[program].text);
    if (!is_one_of(movers, name) && name.find("zip") == std::string_view::npos &&
        name.find("xz") == std::string_view::npos) {
      return;
    }
    for (auto at = program + 1; at < command.size(); ++at) {
      const auto known = fetched_.find(file_key(command[at].text));
      if (known == fetched_.end()) continue;
      const auto fetcher = known->second;
      if (is_one_of(movers, name)) note(command.back().text, fetcher);
      for (const auto suffix : compression_suffixes) {
        if (command[at].text.ends_with(suffix)) {
          note(std::string_view(command[at].text).substr(0, command[at].text.size() - suffix.size()),
               fetcher);
        }
      }
    }
  }

  void run(const Token& token) {
    const auto known = fetched_.find(file_key(token.text));
    if (known == fetched_.end()) return;
    const auto fetcher = known->second;
    fetched_.erase(known);  // Report each file once.
    add(Finding::Kind::unchecked_download, token.text, fetcher, token.word);
  }

  void note(std::string_view file, std::string_view fetcher) {
    const auto name = file_key(file);
    if (name.empty() || name == "-" || file.starts_with("/dev/") || is_fetcher(name)) return;
    fetched_.insert_or_assign(name, std::string(fetcher));
  }

  void add(Finding::Kind kind, std::string_view subject, std::string_view tool, std::size_t word) {
    findings_.push_back({kind, std::string(subject), std::string(tool), word});
  }

  Fetched& fetched_;
  std::vector<Token> executable_;  ///< The arguments of `chmod +x`; the step may still verify them.
  std::vector<Finding> findings_;
};

}  // namespace

std::vector<Finding> Stage::run(const std::vector<std::string>& words) {
  StepAnalyzer analyzer(fetched_);
  for (const auto& pipeline : split_commands(words)) analyzer.read(pipeline);
  auto findings = analyzer.finish();
  if (const auto download = piped_download(words)) {
    findings.push_back(
        {Finding::Kind::piped_download, download->interpreter, download->fetcher, download->word});
  } else if (auto program = fetching_program(words)) {
    findings.push_back(std::move(*program));
  }
  return findings;
}

bool verifies_download(const std::vector<std::string>& words) {
  return std::ranges::any_of(split_commands(words),
                             [](const Pipeline& pipeline) { return verifies(pipeline); });
}

}  // namespace herdc::dockerfile
