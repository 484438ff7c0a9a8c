#include "compiler/formats/dockerfile/scripts.h"

#include "compiler/formats/dockerfile/arguments.h"
#include "compiler/formats/dockerfile/commands.h"

namespace herdc::dockerfile {
namespace {

/// Returns the name of the first shell or other interpreter that `pipeline` runs, or an empty string.
std::string interpreter_in(const Pipeline& pipeline) {
  for (const auto& command : pipeline) {
    for (const auto at : programs_of(command)) {
      const auto name = base_name(command[at].text);
      if (is_one_of(shells, name) || is_other_interpreter(name)) return std::string(name);
    }
  }
  return "";
}

/// Returns the interpreter that runs a here-document of RUN, or an empty string if the body is data.
std::string interpreter_of(const Instruction& run, const Heredoc& heredoc) {
  std::vector<std::string> words;
  std::size_t marker = 0;
  for (const auto& word : run.words) {
    if (word.range.end <= heredoc.marker.begin) marker = words.size() + 1;
    // The placeholder is an assignment, so that it is not taken for the program in `<<EOF bash`.
    words.push_back(
        word.range.begin >= heredoc.marker.begin && word.range.end <= heredoc.marker.end ? "_=" : word.text);
  }
  if (std::ranges::all_of(words, [](const auto& word) { return word == "_="; })) {
    const std::string_view body = heredoc.body.text;
    if (!body.starts_with("#!")) return "sh";
    const auto name =
        interpreter_in(split_commands(shell_words(body.substr(2, body.find('\n') - 2))).front());
    return name.empty() ? "sh" : name;
  }
  for (const auto& pipeline : split_commands(words)) {
    for (const auto& command : pipeline) {
      if (std::ranges::count(command, marker, &Token::word) > 0) return interpreter_in(pipeline);
    }
  }
  return "";
}

}  // namespace

std::vector<Script> scripts_of(const Instruction& instruction) {
  const bool is_run = instruction.keyword == "RUN";
  std::vector<Script> scripts;
  if (is_run) scripts.push_back({run_words(instruction)});
  for (const auto& heredoc : instruction.heredocs) {
    const auto interpreter = is_run ? interpreter_of(instruction, heredoc) : "";
    auto words = located_shell_words(heredoc.body);
    if (is_other_interpreter(interpreter)) {
      words.insert(words.begin(), {Word{interpreter, heredoc.marker}, Word{"-c", heredoc.marker}});
    }
    scripts.push_back({std::move(words), is_one_of(shells, interpreter)});
  }
  return scripts;
}

}  // namespace herdc::dockerfile
