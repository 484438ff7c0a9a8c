// The flags whose value is JSON. A map is formatted as one line, and a string must already be a JSON object.
// Source of the rules: Mesos 1.11, `src/slave/flags.cpp` and `src/slave/main.cpp`.

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "compiler/backend/mesos/flag_formatter.h"
#include "compiler/backend/mesos/flag_syntax.h"
#include "compiler/support/base/json.h"
#include "compiler/support/base/text.h"
#include "compiler/support/base/utf8.h"

namespace herdc::mesos {
namespace {

constexpr auto required_capabilities = std::to_array<std::string_view>(
    {"MULTI_ROLE", "HIERARCHICAL_ROLE", "RESERVATION_REFINEMENT", "AGENT_OPERATION_FEEDBACK",
     "RESOURCE_PROVIDER", "AGENT_DRAINING", "TASK_RESOURCE_LIMITS"});

bool has_capability(const json::Value& features, std::string_view wanted) {
  const auto* list = features.member("capabilities");
  const auto* items = list == nullptr ? nullptr : list->array();
  return items != nullptr && std::any_of(items->begin(), items->end(), [&](const json::Value& item) {
           const auto* type = item.member("type");
           return type != nullptr && type->text() != nullptr && *type->text() == wanted;
         });
}

std::string validate_features(const json::Value& features) {
  std::vector<std::string> missing;
  for (const auto wanted : required_capabilities) {
    if (!has_capability(features, wanted)) missing.emplace_back(wanted);
  }
  return missing.empty() ? "" : "an agent does not start without the capability " + enumerate(missing);
}

bool has_name(const json::Value& fault_domain, const std::string& part) {
  const auto* member = fault_domain.member(part);
  const auto* name = member == nullptr ? nullptr : member->member("name");
  return name != nullptr && name->text() != nullptr && !name->text()->empty();
}

std::string validate_domain(const json::Value& domain) {
  const auto* fault_domain = domain.member("fault_domain");
  if (fault_domain == nullptr) return "it has no `fault_domain`";
  for (const auto* part : {"region", "zone"}) {
    if (!has_name(*fault_domain, part)) {
      return fmt::format("its `fault_domain` has no `{}` with a `name`", part);
    }
  }
  return "";
}

std::string validate_variables(const json::Value& variables) {
  const auto& all = *variables.object();
  const bool are_strings =
      std::all_of(all.begin(), all.end(), [](const auto& m) { return m.second.text() != nullptr; });
  if (!are_strings) return "all its values must be strings";
  for (const auto& [name, value] : all) {
    if (name.empty()) return "a variable has no name";
    if (name.find_first_of(std::string_view("=\0", 2)) != std::string::npos) {
      return fmt::format("`{}` is not a valid variable name",
                         replace_all(name, std::string_view("\0", 1), "?"));
    }
    if (value.text()->find('\0') != std::string::npos) {
      return fmt::format("the value of `{}` contains a NUL byte", name);
    }
  }
  return "";
}

struct JsonRule {
  std::string_view flag;
  std::string (*problem)(const json::Value& value);
};
constexpr auto json_rules = std::to_array<JsonRule>({{"agent_features", validate_features},
                                                     {"domain", validate_domain},
                                                     {"executor_environment_variables", validate_variables}});

using model::AnyView;

/// Returns a `\uXXXX` escape, or a surrogate pair for a code point outside the BMP.
std::string escape(char32_t point) {
  if (point < 0x10000) return fmt::format("\\u{:04x}", static_cast<unsigned>(point));
  const auto rest = static_cast<unsigned>(point) - 0x10000;
  return fmt::format("\\u{:04x}\\u{:04x}", 0xD800 + (rest >> 10), 0xDC00 + (rest & 0x3FF));
}

std::string quoted(std::string_view text) {
  std::string result = "\"";
  for (std::size_t at = 0; at < text.size();) {
    const auto decoded = utf8::decode(text, at);
    const auto piece = text.substr(at, decoded.size);
    if (piece == "\"" || piece == "\\") result += "\\";
    result += utf8::is_safe_to_show(decoded.code_point) ? std::string(piece) : escape(decoded.code_point);
    at += std::max<std::size_t>(decoded.size, 1);
  }
  return result + "\"";
}

Formatted json_list(const FlagFormatter& out, model::ListView<AnyView> list) {
  std::vector<std::string> items;
  for (const auto item : list) {
    auto text = json_line(out, item);
    if (!text) return std::nullopt;
    items.push_back(*text);
  }
  return "[" + join(items, ",") + "]";
}

Formatted json_map(const FlagFormatter& out, model::MapView<AnyView> map) {
  std::vector<std::string> members;
  for (const auto& [key, value] : map) {
    if (!value) continue;
    auto text = json_line(out, value);
    if (!text) return std::nullopt;
    members.push_back(quoted(key) + ":" + *text);
  }
  return "{" + join(members, ",") + "}";
}

std::string validate_variables(model::MapView<AnyView> map) {
  for (const auto& [name, value] : map) {
    if (!value.as_string()) {
      return fmt::format("`{}` is {}, but all values must be strings", name, type_name(value));
    }
  }
  return "";
}

Formatted format_json_string(const FlagFormatter& out, AnyView value, const std::string& text) {
  if (text.starts_with("file://")) return out.checked(value, text, validate_file(text));
  if (text.starts_with('/')) {
    return out.invalid(value, "a plain path is deprecated here", "write `file://` before it");
  }
  const auto json = json::parse(text);
  if (!json.ok()) {
    return out.invalid(value, json.failure().message, "write it as a map: `{ name = \"value\" }`");
  }
  // JSON allows a raw newline only between tokens, where it is equivalent to a space.
  const auto line = replace_all(text, "\n", " ");
  const auto problem = validate_argument(line);
  return out.checked(value, line,
                     problem.empty() ? validate_json_flag(out.flag().name, json.value()) : problem);
}

}  // namespace

std::string validate_json_flag(std::string_view flag, const json::Value& value) {
  if (value.object() == nullptr) return "it is not a JSON object";
  const auto rule =
      std::find_if(json_rules.begin(), json_rules.end(), [&](const JsonRule& r) { return r.flag == flag; });
  return rule == json_rules.end() ? "" : rule->problem(value);
}

Formatted json_line(const FlagFormatter& out, AnyView value) {
  if (const auto list = value.as_list()) return json_list(out, list);
  if (const auto map = value.as_map()) return json_map(out, map);
  if (const auto number = out.number(value)) return number->to_text();
  if (const auto flag_value = value.as<bool>(); flag_value.exists()) return *flag_value ? "true" : "false";
  if (const auto text = value.as_string()) return quoted(*text);
  if (const auto text = out.text(value)) return quoted(*text);
  return out.invalid(value, fmt::format("JSON cannot represent {}", type_name(value)),
                     "write the number or string that the agent expects");
}

Formatted format_json(const FlagFormatter& out, AnyView value) {
  const auto map = value.as_map();
  if (!map) {
    const auto text = out.text(value);
    return text ? format_json_string(out, value, *text) : out.wrong_type(value);
  }
  const bool variables = out.flag().name == "executor_environment_variables";
  if (const auto problem = variables ? validate_variables(map) : ""; !problem.empty()) {
    return out.invalid(value, problem);
  }
  auto line = json_map(out, map);
  if (!line) return line;
  const auto problem = validate_argument(*line);
  const auto json = json::parse(*line);  // fails for fractions, which no rule concerns
  return out.checked(value, *line,
                     problem.empty() && json ? validate_json_flag(out.flag().name, *json) : problem);
}

}  // namespace herdc::mesos
