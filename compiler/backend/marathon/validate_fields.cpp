// Validates an app definition against the schema of Marathon's API.

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "compiler/backend/marathon/api_schema.h"
#include "compiler/backend/marathon/validate.h"
#include "compiler/formats/artifact/document.h"
#include "compiler/support/base/json.h"
#include "compiler/support/base/spelling.h"
#include "compiler/support/base/text.h"
#include "compiler/support/base/utf8.h"

namespace herdc::marathon {
namespace {

bool is_lower_or_digit(char c) {
  return is_lower(c) || is_digit(c);
}

/// Returns whether `text` consists of lowercase letters and digits, with `others` allowed except at the ends.
bool is_label(std::string_view text, std::string_view others) {
  const auto fits = [&](char c) { return is_lower_or_digit(c) || others.find(c) != std::string_view::npos; };
  return !text.empty() && is_lower_or_digit(text.front()) && is_lower_or_digit(text.back()) &&
         std::all_of(text.begin(), text.end(), fits);
}

bool is_executor(std::string_view text) {
  if (text.empty() || text == "//cmd") return true;
  const auto parts = split(text.substr(text.starts_with('/') ? 1 : 0), "/");
  return std::none_of(parts.begin(), parts.end(), [](const auto& part) { return part.empty(); });
}

bool matches(std::string_view text, std::string_view grammar) {
  if (grammar.empty()) return true;
  if (grammar == "name") return is_label(text, "-");
  if (grammar == "network_name") return is_label(text, "-_");
  return grammar != "executor" || is_executor(text);
}

std::string describe_grammar(const std::string& grammar) {
  if (grammar == "executor") return "\"//cmd\" or a path";
  return grammar == "name" ? "lowercase letters, digits and dashes"
                           : "lowercase letters, digits, dashes and `_`";
}

std::string quoted_excerpt(std::string_view text) {
  return "\"" + printable(text.substr(0, 60)) + (text.size() > 60 ? "…" : "") + "\"";
}

bool has_duplicates(const Document::Array& items) {
  if (items.size() < 2) return false;
  std::set<std::string> seen;
  for (const auto& item : items) {
    if (!seen.insert(print_json(item).finish("", "", false).bytes).second) return true;
  }
  return false;
}

/// The path of a value, such as "container.docker.image". It is formatted only when a message needs it.
struct Path {
  const Path* parent = nullptr;
  std::string_view name;

  std::string text() const {
    const auto prefix = parent == nullptr ? "" : parent->text();
    return prefix + (prefix.empty() ? "" : ".") + std::string(name);
  }
  std::string or_app() const { return parent == nullptr ? "app" : text(); }
};

class SchemaValidator {
 public:
  explicit SchemaValidator(const AppBuilder& builder) : builder_(builder) {}

  void check(const Document& value_node, const ApiField& declared, const Path& path) {
    if (!declared.variants.empty()) return check_union(value_node, declared, path);
    if (const auto* text = value_node.as_string()) return check_text(*text, declared, path, value_node.span);
    if (const auto* number = value_node.as_number()) {
      return check_number(*number, declared, path, value_node.span);
    }
    if (const auto* items = value_node.as_array()) return check_list(*items, declared, path, value_node.span);
    if (const auto* members = value_node.as_object()) check_object(*members, declared, path, value_node.span);
  }

 private:
  diagnostics::Diagnostic& report_limit(Span span, const Path& path, std::string_view actual,
                                        std::string_view requirement) {
    const auto typed = typed_field_for(path.text());
    return builder_.sink()
        .report(catalog::platform_limit, span, typed ? std::string(*typed) : path.or_app(), actual,
                "Marathon", requirement)
        .with_fix(diagnostics::removal_fix(span));
  }

  void check_text(const std::string& text, const ApiField& field, const Path& path, Span span) {
    // A character has one to four bytes, so the byte length usually decides without decoding.
    const bool fits = (text.size() + 3) / 4 >= field.min_size.value_or(0) &&
                      text.size() <= field.max_size.value_or(SIZE_MAX);
    const auto length = fits ? text.size() : utf8::length(text);
    if (text.find('\0') != std::string::npos) {
      builder_.sink()
          .report(catalog::nul_byte, span, fmt::format("`{}`", printable(path.text())))
          .with_fix({"remove the NUL byte", false, {{span, "", "\\u{0}"}}});
    } else if (!field.choices.empty() &&
               std::find(field.choices.begin(), field.choices.end(), text) == field.choices.end()) {
      report_limit(span, path, quoted_excerpt(text), enumerate(field.choices, "or"));
    } else if (field.min_size && length < *field.min_size) {
      report_limit(span, path, "empty", "a non-empty string");
    } else if (field.max_size && length > *field.max_size) {
      report_limit(span, path, fmt::format("{} characters long", length),
                   fmt::format("at most {}", *field.max_size));
    } else if (!matches(text, field.grammar)) {
      report_grammar(text, field.grammar, path, span);
    }
  }

  void report_grammar(const std::string& text, const std::string& grammar, const Path& path, Span span) {
    auto& diagnostic = report_limit(span, path, quoted_excerpt(text), describe_grammar(grammar));
    if (const auto dashed = replace_all(text, "_", "-"); matches(dashed, grammar)) {
      diagnostic.with_hint(fmt::format("write `{}`", dashed));
    }
  }

  void check_number(const artifact::Number& number, const ApiField& field, const Path& path, Span span) {
    const auto value = number.to_double();
    const auto format_limit = [](double limit) { return fmt::format("{:.15g}", limit); };
    if (!number.is_integer() && field.type == "integer") {
      report_limit(span, path, number.digits, "an integer");
    } else if (field.minimum && value < *field.minimum) {
      report_limit(span, path, number.digits, "at least " + format_limit(*field.minimum));
    } else if (field.maximum && value > *field.maximum) {
      report_limit(span, path, number.digits, "at most " + format_limit(*field.maximum));
    } else if (value > 9007199254740992.0) {
      report_limit(span, path, number.digits, "a number that a double represents exactly");
    }
  }

  void check_list(const Document::Array& items, const ApiField& field, const Path& path, Span span) {
    if (field.min_size && items.size() < *field.min_size) {
      report_limit(span, path, fmt::format("a list of {}", items.size()),
                   fmt::format("at least {}", *field.min_size));
    } else if (field.max_size && items.size() > *field.max_size) {
      report_limit(span, path, fmt::format("a list of {}", items.size()),
                   fmt::format("at most {}", *field.max_size));
    } else if (field.unique && has_duplicates(items)) {
      report_limit(span, path, "a list with duplicates", "distinct elements");
    }
    for (const auto& item : items) check(item, field.element.front(), path);
  }

  void check_object(const Document::Object& members, const ApiField& field, const Path& path, Span span) {
    for (const auto& [name, member] : members) {
      const Path inner{&path, name};
      if (field.is_map()) {
        check_key(name, inner, member.span);
        check(member, field.element.front(), inner);
      } else if (const auto found = field.members.find(name); found != field.members.end()) {
        if (check_version(found->second, inner, member.key_span.known() ? member.key_span : member.span)) {
          check(member, found->second, inner);
        }
      }
    }
    for (const auto& name : field.required_members) {
      if (!members.contains(name) && is_supported(field.members.at(name))) {
        builder_.sink().report(catalog::missing_marathon_field, span, path.or_app(), snake_case(name));
      }
    }
  }

  void check_key(const std::string& key, const Path& path, Span span) {
    if (key.find('\0') != std::string::npos) {
      builder_.sink().report(catalog::nul_byte, span, fmt::format("`{}`", printable(path.text())));
    }
    if (key.empty()) report_limit(span, path, "an empty key", "a non-empty key");
  }

  void check_union(const Document& value_node, const ApiField& field, const Path& path) {
    const auto best = std::max_element(field.variants.begin(), field.variants.end(),
                                       [&](const ApiField& a, const ApiField& b) {
                                         return match_score(value_node, a) < match_score(value_node, b);
                                       });
    check(value_node, *best, path);
  }

  /// Returns how many members of an object the variant has. A scalar scores 1 if its type matches.
  static int match_score(const Document& value_node, const ApiField& variant) {
    const auto* members = value_node.as_object();
    if (members == nullptr) {
      return variant.type == (value_node.as_string() != nullptr ? "string" : "number") ? 1 : 0;
    }
    return static_cast<int>(std::count_if(members->begin(), members->end(), [&](const auto& member) {
      return variant.members.contains(member.first);
    }));
  }

  bool is_supported(const ApiField& field) const {
    const auto version = builder_.version();
    return field.first <= version && (field.until.empty() || version <= field.last);
  }

  bool check_version(const ApiField& field, const Path& path, Span span) {
    if (is_supported(field)) return true;
    const bool is_newer = builder_.version() < field.first;
    auto& diagnostic = builder_.sink().report(
        catalog::other_marathon_version, span, path.text(),
        is_newer ? fmt::format("since {}", field.since) : fmt::format("until {}", field.until),
        builder_.cluster().version_text);
    if (is_newer) {
      diagnostic.with_hint("set the target version with `cluster { targets { marathon = \"…\" } }`");
    }
    return false;
  }

  const AppBuilder& builder_;
};

}  // namespace

void validate_fields(const AppBuilder& builder) {
  SchemaValidator(builder).check(builder.document, app_schema(), {});
}

}  // namespace herdc::marathon
