#include "compiler/formats/dockerfile/downloads.h"

#include <algorithm>
#include <optional>

#include "compiler/support/base/text.h"

namespace herdc::dockerfile {
namespace {

constexpr std::array<std::string_view, 7> checksum_tools = {
    "sha224sum", "sha256sum", "sha384sum", "sha512sum", "shasum", "b2sum", "b3sum"};
constexpr std::array<std::string_view, 4> verifiers = {"gpgv", "cosign", "minisign", "signify"};

/// Returns the output file in `curl -o FILE`, `wget -OFILE` or `--output=FILE`.
std::optional<std::string_view> file_of_flag(const Command& command, std::size_t at, char letter) {
  const std::string_view flag = command[at].text;
  const auto next = at + 1 < command.size() ? std::string_view(command[at + 1].text) : std::string_view();
  if (flag == "--output" || flag == "--output-document" || flag == "--out") return next;
  for (const std::string_view name : {"--output=", "--output-document=", "--out="}) {
    if (flag.starts_with(name)) return flag.substr(name.size());
  }
  if (!has_letter(flag, letter)) return std::nullopt;
  const auto attached = flag.substr(flag.find(letter) + 1);
  return attached.empty() ? next : attached;
}

/// Recognizes the algorithm in `openssl dgst -sha512`, `hash_file('sha384', …)` and `hashlib.sha256(…)`.
bool names_strong_hash(std::string_view word) {
  const auto lower = to_lower(word);
  return lower.ends_with("sha256") || lower.ends_with("sha384") || lower.ends_with("sha512");
}

}  // namespace

bool is_flag(std::string_view word) {
  return word.size() > 1 && word.front() == '-';
}

bool has_letter(std::string_view flag, char letter) {
  return is_flag(flag) && flag[1] != '-' && flag.find(letter) != std::string_view::npos;
}

bool is_redirection(std::string_view word) {
  return word.find_first_of("<>") != std::string_view::npos;
}

std::vector<std::string> files_of_fetcher(const Command& command, std::size_t program) {
  const auto name = base_name(command[program].text);
  bool named = false, remote = name == "wget" || name == "aria2c";
  std::vector<std::string> files, urls;
  for (auto at = program + 1; at < command.size(); ++at) {
    const std::string_view word = command[at].text;
    if (const auto file = file_of_flag(command, at, name == "wget" ? 'O' : 'o')) {
      named = true;
      files.emplace_back(*file);
    } else if (name == "curl" && (has_letter(word, 'O') || word.starts_with("--remote-name"))) {
      remote = true;
    } else if (word == "-P" || word == "--directory-prefix" || word == "--output-dir") {
      ++at;
    } else if (!is_flag(word) && !is_redirection(word)) {
      urls.emplace_back(word.substr(0, word.find_first_of("?#")));
    }
  }
  if (remote && !named) files.insert(files.end(), urls.begin(), urls.end());
  return files;
}

std::vector<std::string> files_written(const Command& command) {
  std::vector<std::string> files;
  for (std::size_t at = 0; at < command.size(); ++at) {
    std::string_view word = command[at].text;
    if (word.starts_with('1')) word.remove_prefix(1);
    if (word.starts_with('>')) {
      word.remove_prefix(std::min(word.find_first_not_of(">|"), word.size()));
      if (!word.empty()) {
        files.emplace_back(word);
      } else if (at + 1 < command.size()) {
        files.push_back(command[at + 1].text);
      }
    } else if (base_name(command[0].text) == "tee" && at > 0 && !is_flag(word)) {
      files.emplace_back(word);
    }
  }
  return files;
}

std::string file_key(std::string_view path) {
  std::string key(base_name(path));
  std::erase_if(key, [](char c) { return c == '{' || c == '}'; });
  return key;
}

bool verifies(const Command& command, std::size_t program, bool is_piped) {
  const auto name = base_name(command[program].text);
  const auto any_argument = [&](auto fits) {
    return std::any_of(command.begin() + static_cast<std::ptrdiff_t>(program) + 1, command.end(),
                       [&](const Token& token) { return fits(std::string_view(token.text)); });
  };
  if (is_one_of(verifiers, name)) return true;
  if (name == "gpg" || name == "gpg2") return any_argument([](auto word) { return word == "--verify"; });
  const bool hashes = is_one_of(checksum_tools, name) ||
                      ((name == "openssl" || is_other_interpreter(name)) && any_argument(names_strong_hash));
  if (!hashes) return name == "openssl" && any_argument([](auto word) { return word == "-verify"; });
  const bool is_captured =
      std::any_of(command.begin(), command.begin() + static_cast<std::ptrdiff_t>(program),
                  [](const Token& token) { return token.text == substitution; });
  return is_piped || is_captured || is_other_interpreter(name) || any_argument([](auto word) {
           return has_letter(word, 'c') || word == "--check" || word == "-verify" || word.starts_with('>');
         });
}

bool verifies(const Pipeline& pipeline) {
  // In `test "$(cat x | sha512sum)" = …`, the substitution starts in an earlier command.
  bool in_substitution = false;
  for (const auto& command : pipeline) {
    for (const auto program : programs_of(command)) {
      if (verifies(command, program, in_substitution || &command != &pipeline.back())) return true;
    }
    in_substitution = in_substitution || std::ranges::count(command, substitution, &Token::text) > 0;
  }
  return false;
}

}  // namespace herdc::dockerfile
