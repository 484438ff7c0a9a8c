// `name:value;name:value` as src/common/attributes.cpp reads it. What it does not accept stops the agent with
// an abort.

#include <fmt/format.h>

#include <algorithm>

#include "compiler/backend/mesos/grammar.h"
#include "compiler/backend/mesos/spelling.h"
#include "compiler/base/text.h"
#include "compiler/domain/agents.h"

namespace herdc::mesos {
namespace {

using model::List;
using model::Map;
using model::Value;

bool brackets_match(std::string_view text) {
  int open = 0;
  for (const char c : text) {
    open += c == '(' ? 1 : c == ')' ? -1 : 0;
    if (open < 0) return false;
  }
  return open == 0;
}

std::string name_problem(std::string_view name) {
  if (name.empty()) return "an attribute has no name";
  if (name.find_first_of(":; \t\n") != std::string_view::npos)
    return fmt::format("the name `{}` holds a space, `:` or `;`", name);
  return argument_problem(name);
}

std::string value_problem(std::string_view text) {
  if (text.empty()) return "its value is empty";
  if (text.find(';') != std::string_view::npos) return "`;` begins the next attribute";
  if (auto problem = argument_problem(text); !problem.empty()) return problem;
  if (text.starts_with('[')) return domain::parse_ranges(text).problem;
  if (text.find(' ') != std::string_view::npos) return "Mesos removes spaces from it";
  const bool plain = text.find_first_of("[]{}") == std::string_view::npos && brackets_match(text);
  return plain ? "" : "brackets are for ranges: [1-5,7-9]";
}

std::string ranges_text(std::string_view text) {
  return text.starts_with('[') ? to_text(domain::parse_ranges(text)) : std::string(text);
}

/// Refuses a string that Mesos would parse as ranges or as a number, because attributes have no quoting.
/// Returns the diagnostic, or null. Source: Mesos 1.11, `values::parse` in `src/common/values.cpp`.
diagnostics::Diagnostic* refuse_other_type(const Spelling& s, std::string_view name, const Value& value,
                                           std::string_view text) {
  const bool ranges = text.starts_with('[');
  if (!ranges && !is_number(text)) return nullptr;
  auto& refusal =
      s.sink()
          .report(catalog::attribute_changes_type, s.place(value), name, ranges ? "a range" : "a number")
          .with_hint(
              ranges ? "remove the brackets to keep it a string"
                     : "add a prefix such as `r` to keep it a string, or write a number without quotes in "
                       "`attributes { … }`");
  // The note lets an `allow` in the `slaves` block cover a value that is defined elsewhere.
  if (const auto flag = s.place(Value{}); !is_inside(s.place(value), flag))
    refusal.with_note(flag, "it is used here");
  return &refusal;
}

Word text_value(const Spelling& s, const std::string& name, const Value& value, const std::string& text) {
  if (const auto problem = value_problem(text); !problem.empty())
    return s.bad(value, fmt::format("`{}`: {}", name, problem));
  auto* refusal = refuse_other_type(s, name, value, text);
  if (const auto number = Decimal::parse(text); refusal != nullptr && number && number->to_text() == text)
    refusal->with_fix(diagnostics::replacement_fix(s.place(value), text));
  return ranges_text(text);
}

Word one_value(const Spelling& s, const std::string& name, const Value& value) {
  if (const auto number = s.number(value)) {
    const auto text = scalar(*number);
    return s.checked(value, text, text.empty() ? "Mesos keeps three decimals" : "");
  }
  if (const auto* truth = value.get<bool>()) return *truth ? "true" : "false";
  const auto text = s.text(value);
  if (text) return text_value(s, name, value, *text);
  return s.bad(value, fmt::format("`{}` is {}", name, kind_of(value)),
               "attributes are text, numbers, or ranges such as \"[1-5]\"");
}

/// `rack:r1,zone:a`, which Mesos would take for one attribute. An address has a `//` behind its colon.
bool is_list_of_attributes(std::string_view text) {
  return std::ranges::all_of(domain::split_attributes(text), [](const domain::FlagEntry& entry) {
    const auto value = entry.value.value_or("");
    return name_problem(entry.name).empty() && value_problem(value).empty() && !value.starts_with("//");
  });
}

/// Mesos' own form.
Word spell_text(const Spelling& s, const Value& value, const std::string& text) {
  if (text.starts_with("file://")) return s.checked(value, text, file_problem(text));
  if (const auto meant = with_own_separators(text); meant != text && is_list_of_attributes(meant))
    return s.badly_separated(value, meant);
  for (const auto& entry : domain::split_attributes(text)) {
    if (!entry.value) return s.bad(value, fmt::format("`{}` has no `:`", entry.text));
    auto problem = name_problem(entry.name);
    if (problem.empty()) problem = value_problem(*entry.value);
    if (!problem.empty()) return s.bad(value, fmt::format("`{}`: {}", entry.text, problem));
    refuse_other_type(s, entry.name, value, *entry.value);
  }
  return s.checked(value, text, argument_problem(text));
}

}  // namespace

Word spell_attributes(const Spelling& s, const Value& value) {
  const auto* map = value.get<Map>();
  if (map == nullptr) {
    const auto text = s.text(value);
    return text ? spell_text(s, value, *text) : s.wrong_type(value);
  }
  std::vector<std::string> tokens;
  for (const auto& [name, item] : *map) {
    if (item.is_none()) continue;
    if (const auto problem = name_problem(name); !problem.empty()) return s.bad(item, problem);
    const auto word = one_value(s, name, item);
    if (!word) return std::nullopt;
    tokens.push_back(name + ":" + *word);
  }
  const auto line = join(tokens, ";");
  // An attribute `file` that begins with two slashes would make the whole of it the address of a file.
  return s.checked(value, line, line.empty() ? "it is empty" : text_problem(line));
}

}  // namespace herdc::mesos
