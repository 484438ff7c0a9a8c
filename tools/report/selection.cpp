#include "tools/report/selection.h"

#include <fmt/format.h>
#include <toml++/toml.h>

#include <algorithm>
#include <array>

#include "compiler/support/base/spelling.h"
#include "compiler/support/base/text.h"

namespace herdc::tools {
namespace {

using Words = std::optional<std::vector<std::string>>;

bool names(const Words& words, const diagnostics::Code& code) {
  const auto text = diagnostics::code_text(code);
  return words && std::any_of(words->begin(), words->end(),
                              [&](const auto& word) { return text.starts_with(to_upper(word)); });
}

/// Requires the full code, so that `--error-on HERD41` does not enable opt-in rules.
bool matches_exactly(const Words& words, const diagnostics::Code& code) {
  return words && std::any_of(words->begin(), words->end(), [&](const auto& word) {
           return to_upper(word) == diagnostics::code_text(code);
         });
}

bool has(const Words& words, std::string_view wanted) {
  return words && std::find(words->begin(), words->end(), wanted) != words->end();
}

/// Returns the distinct code prefixes of `length` characters.
std::vector<std::string> candidates(std::size_t length) {
  std::vector<std::string> all;
  for (const auto& code : diagnostics::all_codes()) {
    all.push_back(diagnostics::code_text(code).substr(0, length));
  }
  all.erase(std::unique(all.begin(), all.end()), all.end());
  return all;
}

}  // namespace

Selection merge_selections(const Selection& upper, const Selection& lower) {
  return {upper.select ? upper.select : lower.select, upper.ignore ? upper.ignore : lower.ignore,
          upper.error_on ? upper.error_on : lower.error_on,
          upper.builds_after_merge || lower.builds_after_merge};
}

std::set<int> enabled_optional_rules(const Selection& selection) {
  std::set<int> numbers;
  for (const auto& code : diagnostics::all_codes()) {
    if (diagnostics::is_optional(code) &&
        (names(selection.select, code) || matches_exactly(selection.error_on, code))) {
      numbers.insert(code.number);
    }
  }
  return numbers;
}

std::string validate_code(const std::string& word) {
  const auto codes = diagnostics::all_codes();
  const bool known = word.size() >= 4 && std::any_of(codes.begin(), codes.end(), [&](const auto& code) {
                       return diagnostics::code_text(code).starts_with(to_upper(word));
                     });
  if (known) return "";
  const auto near = did_you_mean(to_upper(word), candidates(std::clamp<std::size_t>(word.size(), 5, 8))).text;
  return fmt::format("unknown diagnostic code `{}`; {}", word,
                     near.empty() ? "run `herdc explain` to list all codes" : near);
}

std::string validate_error_on(const std::string& word) {
  return word == "warning" || word == "error" ? "" : validate_code(word);
}

bool is_selected(const diagnostics::Code& code, const Selection& selection) {
  // An image is always out of date between a change of its code and the merge.
  if (selection.builds_after_merge && code.number == catalog::image_out_of_date.code.number) return false;
  return (!selection.select || names(selection.select, code)) && !names(selection.ignore, code);
}

std::set<int> hidden_codes(const Selection& selection) {
  std::set<int> numbers;
  for (const auto& code : diagnostics::all_codes()) {
    if (!is_selected(code, selection)) numbers.insert(code.number);
  }
  return numbers;
}

bool fails_check(const diagnostics::Diagnostic& diagnostic, const Selection& selection) {
  const bool is_warning = diagnostic.code.severity == diagnostics::Severity::warning;
  return is_error(diagnostic.code.severity) || (is_warning && has(selection.error_on, "warning")) ||
         names(selection.error_on, diagnostic.code);
}

namespace {

constexpr std::uint64_t max_bytes = 1u << 20;
constexpr std::string_view after_merge_key = "build-after-merge";

struct Key {
  std::string_view name;
  std::optional<std::vector<std::string>> Selection::* member;
  std::string (*problem)(const std::string& word);
};
constexpr std::array keys = {Key{"select", &Selection::select, validate_code},
                             Key{"ignore", &Selection::ignore, validate_code},
                             Key{"error-on", &Selection::error_on, validate_error_on}};

Failure error_at(const toml::source_region& region, std::string_view message) {
  return {fmt::format("{}:{}: {}", settings_file, region.begin.line, message)};
}

/// Reads one key of the `[check]` table into `selection`.
Status read_setting(const toml::key& name, const toml::node& value, Selection& selection) {
  if (name.str() == after_merge_key) {
    if (!value.is_boolean()) {
      return error_at(value.source(), fmt::format("`{}` must be true or false", after_merge_key));
    }
    selection.builds_after_merge = value.as_boolean()->get();
    return success();
  }
  const auto key = std::ranges::find(keys, name.str(), &Key::name);
  if (key == keys.end()) {
    std::vector<std::string> names;
    for (const auto& known : keys) names.emplace_back(known.name);
    names.emplace_back(after_merge_key);
    const auto hint = suggest(std::string(name.str()), names, "expected one of").text;
    return error_at(name.source(), fmt::format("unknown setting `{}`; {}", name.str(), hint));
  }
  const auto wrong_type = fmt::format("`{}` must be an array of strings", key->name);
  if (!value.is_array()) return error_at(value.source(), wrong_type);
  auto& codes = (selection.*key->member).emplace();
  for (const auto& element : *value.as_array()) {
    if (!element.is_string()) return error_at(element.source(), wrong_type);
    codes.push_back(element.as_string()->get());
    if (const auto problem = key->problem(codes.back()); !problem.empty()) {
      return error_at(element.source(), problem);
    }
  }
  return success();
}

Result<Selection> parse_settings(std::string_view text) {
  toml::table document;
  try {
    document = toml::parse(text);
  } catch (const toml::parse_error& error) {
    return error_at(error.source(), fmt::format("invalid TOML: {}", error.description()));
  }
  Selection selection;
  for (const auto& [name, table] : document) {
    if (!table.is_table()) {
      return error_at(name.source(), fmt::format("`{}` must be inside the `[check]` table", name.str()));
    }
    if (name.str() != "check") {
      return error_at(name.source(), fmt::format("unknown table `[{}]`; expected `[check]`", name.str()));
    }
    for (const auto& [key, value] : *table.as_table()) {
      if (const auto status = read_setting(key, value, selection); !status) return status.failure();
    }
  }
  return selection;
}

}  // namespace

Result<Selection> read_settings(const FileSystem& project) {
  const std::string path(settings_file);
  if (project.status(path).kind == FileKind::missing) return Selection{};
  const auto text = project.read(path, max_bytes);
  if (!text) return text.failure();
  return parse_settings(*text);
}

}  // namespace herdc::tools
