#include "compiler/formats/dockerfile/validate.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <optional>
#include <set>

#include "compiler/formats/dockerfile/arguments.h"
#include "compiler/support/base/json.h"
#include "compiler/support/base/spelling.h"
#include "compiler/support/base/text.h"
#include "compiler/support/base/utf8.h"

namespace herdc::dockerfile {
namespace {

using MaybeError = std::optional<SyntaxError>;

struct InstructionRule {
  std::string_view keyword;
  std::size_t min_arguments;
  bool takes_json;
  std::string_view flags;  ///< `name=` needs a value, `name=*` may also be repeated, `name` is a Boolean.
};

constexpr std::array<InstructionRule, 18> instruction_rules = {{
    {"ADD", 2, true, "checksum= chmod= chown= exclude=* keep-git-dir link unpack"},
    {"ARG", 1, false, ""},
    {"CMD", 0, true, ""},
    {"COPY", 2, true, "chmod= chown= exclude=* from= link parents"},
    {"ENTRYPOINT", 0, true, ""},
    {"ENV", 1, false, ""},
    {"EXPOSE", 1, false, ""},
    {"FROM", 1, false, "platform="},
    {"HEALTHCHECK", 1, false, "interval= retries= start-interval= start-period= timeout="},
    {"LABEL", 1, false, ""},
    {"MAINTAINER", 1, false, ""},
    {"ONBUILD", 1, false, ""},
    {"RUN", 1, true, "device=* mount=* network= security="},
    {"SHELL", 1, true, ""},
    {"STOPSIGNAL", 1, false, ""},
    {"USER", 1, false, ""},
    {"VOLUME", 1, true, ""},
    {"WORKDIR", 1, false, ""},
}};

constexpr std::string_view mount_options =
    "destination dst env from gid id mode readonly readwrite required ro rw sharing size source src target "
    "type uid";

bool has_name(const std::vector<std::string>& names, std::string_view name) {
  return std::find(names.begin(), names.end(), name) != names.end();
}

std::string before_equals(std::string_view text) {
  return std::string(text.substr(0, text.find('=')));
}

MaybeError check_mount_options(const Word& flag, std::string_view value) {
  const auto known = split(mount_options, " ");
  for (const auto& option : split(value, ",")) {
    if (const auto name = before_equals(option); !has_name(known, name)) {
      return SyntaxError{fmt::format("unknown mount option `{}`", name), flag.range,
                         suggest(to_lower(name), known, "the options are").text};
    }
  }
  return std::nullopt;
}

MaybeError check_flag_value(const Word& flag, const std::string& name, bool needs_value) {
  const bool has_value = flag.text.size() > name.size();
  const auto value = has_value ? flag.text.substr(name.size() + 1) : "";
  if (needs_value && value.empty()) {
    return SyntaxError{fmt::format("`{}` requires a value", name), flag.range,
                       fmt::format("write `{}=VALUE`, without spaces", name)};
  }
  if (!needs_value && has_value && to_lower(value) != "true" && to_lower(value) != "false") {
    return SyntaxError{fmt::format("`{}` must be `true` or `false`", name), flag.range,
                       fmt::format("write `{}` without a value to enable it", name)};
  }
  // BuildKit splits flags byte by byte, and takes the bytes 0x85 and 0xA0 of a UTF-8 sequence for spaces.
  if (std::any_of(value.begin(), value.end(), [](char c) { return static_cast<unsigned char>(c) >= 0x80; })) {
    return SyntaxError{fmt::format("the value of `{}` is not ASCII", name), flag.range,
                       "use only ASCII characters; Docker corrupts other characters in flags"};
  }
  return name == "--mount" ? check_mount_options(flag, value) : std::nullopt;
}

MaybeError check_instruction_flags(const Instruction& instruction, const InstructionRule& rule) {
  if (instruction.flags.empty()) return std::nullopt;
  std::vector<std::string> forms, names;
  for (const auto& form : split(rule.flags, " ")) {
    if (form.empty()) continue;
    forms.push_back("--" + form);
    names.push_back("--" + before_equals(form));
  }
  std::set<std::string> seen;
  for (const auto& flag : instruction.flags) {
    const auto name = before_equals(flag.text);
    if (!has_name(names, name)) {
      return SyntaxError{fmt::format("unknown flag `{}` for {}", name, rule.keyword), flag.range,
                         names.empty() ? fmt::format("{} has no flags", rule.keyword)
                                       : suggest(to_lower(name), names, "the flags are").text};
    }
    if (!seen.insert(name).second && !has_name(forms, name + "=*")) {
      return SyntaxError{fmt::format("duplicate flag `{}`", name), flag.range, "remove one of them"};
    }
    if (auto error = check_flag_value(flag, name, !has_name(forms, name))) return error;
  }
  return std::nullopt;
}

/// Returns whether arguments that are not an array of strings were meant as JSON. A shell test such as
/// `[ "$a" = b ]` was not. JSON parsers differ in what they accept, so a builder might still decode them.
bool is_meant_as_json(std::string_view text) {
  if (!text.starts_with('[') || !text.ends_with(']')) return false;
  if (json::parse(text)) return true;
  auto at = text.find_first_not_of(" \t", 1);
  if (text[at] != '"') return false;
  for (++at; at < text.size() && text[at] != '"'; ++at) {
    if (text[at] == '\\') ++at;
  }
  at = text.find_first_not_of(" \t", at + 1);
  return at != text.npos && (text[at] == ',' || at + 1 == text.size());
}

MaybeError check_assignment_list(const Instruction& instruction) {
  const auto& keyword = instruction.keyword;
  const auto [words, closed] = split_quoted(instruction.arguments.text, instruction.escape);
  const auto error = [&](std::string message) {
    return SyntaxError{std::move(message), instruction.arguments.range,
                       fmt::format("write `{} NAME=\"value\"`", keyword)};
  };
  if (!closed) return error("a quote is not closed");
  const auto has_value = [](std::string_view word) { return word.find('=') != word.npos; };
  if (keyword != "ARG" && !has_value(words[0]) && words.size() > 1) return std::nullopt;  // `ENV NAME value`
  for (const auto word : words) {
    if (word.starts_with('=')) return error(fmt::format("{} has a value without a name", keyword));
    if (keyword != "ARG" && !has_value(word)) {
      return error(fmt::format("{} has a name without a value", keyword));
    }
  }
  return std::nullopt;
}

MaybeError check_health_arguments(const Instruction& instruction) {
  const auto type = to_upper(instruction.words[0].text);
  const bool alone = instruction.words.size() == 1;
  if ((type == "CMD" && !alone) || (type == "NONE" && alone)) return std::nullopt;
  return SyntaxError{"invalid arguments for HEALTHCHECK", instruction.arguments.range,
                     "write `HEALTHCHECK CMD command` or `HEALTHCHECK NONE`"};
}

MaybeError check_instruction_arguments(const Instruction& instruction, const InstructionRule& rule) {
  const auto& keyword = instruction.keyword;
  const auto& arguments = instruction.arguments;
  const auto listed = rule.takes_json ? json_arguments(instruction) : std::nullopt;
  if ((listed ? listed->size() : instruction.words.size()) < rule.min_arguments) {
    return SyntaxError{fmt::format("{} requires {}", keyword,
                                   rule.min_arguments == 1 ? "an argument" : "a source and a destination"),
                       instruction.keyword_range,
                       "to continue an instruction on the next line, end the line with `\\`"};
  }
  if (rule.takes_json && !listed && (keyword == "SHELL" || is_meant_as_json(arguments.text))) {
    return SyntaxError{fmt::format("the arguments of {} are not a JSON array of strings", keyword),
                       arguments.range, "write `[\"first\", \"second\"]`, with JSON escapes only"};
  }
  if (keyword == "ENV" || keyword == "LABEL" || keyword == "ARG") return check_assignment_list(instruction);
  return keyword == "HEALTHCHECK" ? check_health_arguments(instruction) : std::nullopt;
}

MaybeError check_stage(const Instruction& from, std::set<std::string>& stages) {
  const auto& words = from.words;
  if (words.size() == 1) return std::nullopt;
  if (words.size() != 3 || to_lower(words[1].text) != "as") {
    return SyntaxError{"invalid arguments for FROM", from.arguments.range,
                       "write `FROM IMAGE` or `FROM IMAGE AS NAME`; a comment needs its own line"};
  }
  const auto name = to_lower(words[2].text);
  if (!is_letter(name[0]) || name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-_.") != name.npos) {
    return SyntaxError{fmt::format("invalid stage name `{}`", words[2].text), words[2].range,
                       "start with a letter, and use only letters, digits, `-`, `_` and `.`"};
  }
  if (stages.insert(name).second) return std::nullopt;
  return SyntaxError{fmt::format("duplicate stage name `{}`", words[2].text), words[2].range,
                     "rename one of the stages"};
}

SyntaxError unknown_instruction(const Instruction& instruction) {
  std::vector<std::string> keywords;
  for (const auto& rule : instruction_rules) keywords.emplace_back(rule.keyword);
  const auto near = did_you_mean(instruction.keyword, keywords);
  return {fmt::format("unknown instruction `{}`", utf8::shortened(instruction.keyword, 40)),
          instruction.keyword_range,
          near.empty() ? "to continue the previous line, end that line with `\\`" : near.text};
}

MaybeError check_instruction(const Instruction& instruction) {
  const auto rule = std::ranges::find(instruction_rules, instruction.keyword, &InstructionRule::keyword);
  if (rule == instruction_rules.end()) return unknown_instruction(instruction);
  if (auto error = check_instruction_flags(instruction, *rule)) return error;
  if (instruction.trigger.empty()) return check_instruction_arguments(instruction, *rule);
  const auto& trigger = instruction.trigger.front();
  if (trigger.keyword == "FROM" || trigger.keyword == "ONBUILD" || trigger.keyword == "MAINTAINER") {
    return SyntaxError{fmt::format("{} is not allowed after ONBUILD", trigger.keyword), trigger.keyword_range,
                       "remove ONBUILD"};
  }
  return check_instruction(trigger);
}

}  // namespace

std::vector<SyntaxError> validate(const std::vector<Instruction>& instructions) {
  std::vector<SyntaxError> errors;
  std::set<std::string> stages;
  // A file without any FROM has its own diagnostic.
  bool before_from = std::any_of(instructions.begin(), instructions.end(),
                                 [](const auto& instruction) { return instruction.keyword == "FROM"; });
  for (const auto& instruction : instructions) {
    const auto& keyword = instruction.keyword;
    auto error = check_instruction(instruction);
    if (!error && keyword == "FROM") error = check_stage(instruction, stages);
    if (!error && before_from && keyword != "ARG" && keyword != "FROM") {
      error = SyntaxError{fmt::format("{} comes before the first FROM", keyword), instruction.keyword_range,
                          "move it below FROM; only ARG can come first"};
    }
    if (keyword != "ARG") before_from = false;
    if (error) errors.push_back(std::move(*error));
  }
  return errors;
}

}  // namespace herdc::dockerfile
