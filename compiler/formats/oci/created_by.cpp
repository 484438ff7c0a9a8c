#include "compiler/formats/oci/created_by.h"

#include <algorithm>
#include <set>
#include <utility>
#include <vector>

#include "compiler/formats/dockerfile/arguments.h"
#include "compiler/support/base/regex.h"
#include "compiler/support/base/text.h"

namespace herdc::oci {
namespace {

/// The classic builder and buildah put this after the shell in every entry that is not a RUN.
constexpr std::string_view nop_marker = " #(nop) ";

std::string single_spaced(std::string_view text) {
  std::string result;
  for (const char c : text) {
    if (std::string_view(" \t\r\n").find(c) == std::string_view::npos) {
      result += c;
    } else if (!result.empty() && result.back() != ' ') {
      result += ' ';
    }
  }
  return std::string(trim(result));
}

/// Returns the spellings of the command of `run`, without the shell.
std::vector<std::string> command_spellings(const dockerfile::Instruction& run) {
  const auto& line = run.arguments.text;
  if (const auto words = dockerfile::json_arguments(run)) return {line, join(*words, " ")};
  if (run.heredocs.empty()) return {line};
  std::string with_bodies = line, with_terminators = line;
  for (const auto& heredoc : run.heredocs) {
    with_bodies += "\n" + heredoc.body.text;
    with_terminators += "\n" + heredoc.body.text + heredoc.name;
  }
  std::vector<std::string> spellings = {line, with_bodies, with_terminators};
  // BuildKit passes a lone here-document to the shell, or runs it as a file if it starts with `#!`.
  if (const auto& first = run.heredocs.front(); line.starts_with("<<")) {
    spellings.push_back(trim(first.body.text).starts_with("#!") ? "/dev/pipes/" + first.name
                                                                : first.body.text);
  }
  return spellings;
}

/// Removes what builders append to a command: BuildKit its name, and buildah the checksums of bind mounts.
/// Apply it to the instruction too, because its command may end in the same way. Also normalizes whitespace.
std::string without_suffix(std::string_view command) {
  const auto spaced = single_spaced(command);
  std::string_view text = spaced;
  constexpr std::string_view buildkit = " # buildkit", algorithm = ":sha256";
  constexpr std::size_t checksum_size = 65;
  static const Regex checksum(":[0-9a-f]{64}");
  if (text.ends_with(buildkit)) text.remove_suffix(buildkit.size());
  while (text.size() > checksum_size && checksum.matches(text.substr(text.size() - checksum_size))) {
    text.remove_suffix(checksum_size);
    if (text.ends_with(algorithm)) text.remove_suffix(algorithm.size());
  }
  return std::string(trim(text));
}

bool records_run(std::string_view created_by, const dockerfile::Instruction& run) {
  // Before the command come `|N` with the build arguments, the shell, and in buildah the flags of RUN. A
  // shell ends in an option, or has no `-c` option that could start another command.
  static const Regex before(R"((RUN )?(\|\d+ .* )?|.* -\S+ |(RUN )?[^ -]\S* (([^ -]\S*|-[^c ]\S*) )*)");
  const auto text = without_suffix(created_by);
  return std::ranges::any_of(command_spellings(run), [&](const std::string& spelling) {
    const auto command = without_suffix(spelling);
    return text.ends_with(command) &&
           before.matches(std::string_view(text).substr(0, text.size() - command.size()));
  });
}

/// Returns the runs of ASCII letters and digits in `text`, in lowercase. Quotes do not separate them.
std::set<std::string> plain_words(std::string_view text) {
  std::set<std::string> words;
  std::string word;
  for (const char c : to_lower(text) + " ") {
    if (is_letter(c) || is_digit(c)) {
      word += c;
    } else if (c != '"' && c != '\'' && !word.empty()) {
      words.insert(std::exchange(word, {}));
    }
  }
  return words;
}

/// Returns the part of the arguments that every builder records unchanged, except for punctuation.
std::string_view literal_arguments(const dockerfile::Instruction& instruction) {
  const auto& keyword = instruction.keyword;
  // buildah omits the values of ARG, and Docker omits the host part of a port.
  if (keyword == "ARG" || keyword == "EXPOSE" || instruction.words.empty()) return {};
  const bool copies = keyword == "COPY" || keyword == "ADD";
  const std::string_view text = copies ? instruction.words.back().text : instruction.arguments.text;
  const auto special = std::ranges::find_if(
      text, [&](char c) { return c == '$' || c == '\\' || c == instruction.escape || c < ' ' || c > '~'; });
  auto end = static_cast<std::size_t>(special - text.begin());
  if (text.find("..") != std::string_view::npos) return {};  // paths are normalized
  // The word before a variable continues with its value.
  while (end > 0 && end < text.size() &&
         std::string_view(" =/").find(text[end - 1]) == std::string_view::npos) {
    --end;
  }
  return text.substr(0, end);
}

}  // namespace

std::string recorded_keyword(std::string_view created_by) {
  static const Regex keyword("[A-Z]{3,11}");
  const auto marker = created_by.find(nop_marker);
  const bool marked = marker != std::string_view::npos && !created_by.starts_with("RUN ");
  const auto text = trim(marked ? created_by.substr(marker + nop_marker.size()) : created_by);
  const auto first = text.substr(0, text.find_first_of(" \t"));
  return marked || first.empty() || keyword.matches(first) ? to_upper(first) : "RUN";
}

bool records(std::string_view created_by, const dockerfile::Instruction& instruction) {
  if (recorded_keyword(created_by) != instruction.keyword) return false;
  if (instruction.keyword == "RUN") return records_run(created_by, instruction);
  return std::ranges::includes(plain_words(created_by), plain_words(literal_arguments(instruction)));
}

}  // namespace herdc::oci
