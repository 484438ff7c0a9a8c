#include "compiler/formats/artifact/document.h"

#include <fmt/format.h>
#include <yaml-cpp/emitter.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>

#include "compiler/support/base/assert.h"
#include "compiler/support/base/json.h"
#include "compiler/support/base/text.h"
#include "compiler/support/base/utf8.h"

namespace herdc::artifact {
namespace {

/// Returns whether a value is a non-empty array or object, which is printed on several lines.
bool has_children(const Document& value) {
  return (value.as_array() != nullptr && !value.as_array()->empty()) ||
         (value.as_object() != nullptr && !value.as_object()->empty());
}

/// Returns the spelling that JSON and YAML share for a value that is not a string and has no children.
std::string_view common_literal(const Document& value) {
  if (const auto* number = value.as_number()) return number->digits;
  if (const auto* flag = value.as_bool()) return *flag ? "true" : "false";
  if (value.as_array() != nullptr) return "[]";
  return value.as_object() != nullptr ? "{}" : "null";
}

/// Returns whether `text` can be written without quotes. The test is deliberately strict: every number and
/// timestamp starts with another character, which leaves only the words for booleans and null.
/// Source: https://yaml.org/type/ for YAML 1.1, and section 10.3 of YAML 1.2.
bool is_plain_yaml(std::string_view text) {
  constexpr std::array<std::string_view, 9> reserved = {"y",   "n",    "yes",   "no",  "on",
                                                        "off", "true", "false", "null"};
  const auto is_safe = [](char c) {
    return is_letter(c) || is_digit(c) || std::string_view("_-./:@").find(c) != std::string_view::npos;
  };
  return !text.empty() && (is_letter(text.front()) || text.front() == '/') && text.back() != ':' &&
         std::ranges::all_of(text, is_safe) &&
         (text.size() > 5 || std::ranges::count(reserved, to_lower(text)) == 0);
}

/// Returns whether yaml-cpp 0.7 preserves a character in a double-quoted scalar. It replaces noncharacters
/// with U+FFFD, and does not escape DEL, the YAML 1.1 line separators or bidirectional controls.
bool emitter_preserves(char32_t c) {
  const bool is_noncharacter = (c >= 0xFDD0 && c <= 0xFDEF) || (c & 0xFFFE) == 0xFFFE;
  return c < 0x20 || (utf8::is_safe_to_show(c) && c != 0xA0 && !is_noncharacter);
}

/// Returns `text` as yaml-cpp writes it between double quotes.
std::string yaml_escaped(std::string_view text) {
  YAML::Emitter emitter;
  emitter << YAML::DoubleQuoted << std::string(text);
  return {emitter.c_str() + 1, emitter.size() - 2};
}

std::string yaml_string(std::string_view text) {
  if (is_plain_yaml(text)) return std::string(text);
  std::string quoted = "\"";
  // Most strings need no escapes, and creating an emitter is slow.
  if (std::ranges::all_of(text, [](char c) { return c >= ' ' && c <= '~' && c != '"' && c != '\\'; })) {
    return quoted.append(text) += '"';
  }
  std::size_t pending = 0;
  for (std::size_t at = 0; at < text.size();) {
    const auto [code_point, size] = utf8::decode(text, at);
    HERDC_ASSERT(size > 0, "a string in a document must be valid UTF-8");
    if (!emitter_preserves(code_point)) {
      const auto number = static_cast<std::uint32_t>(code_point);
      quoted += yaml_escaped(text.substr(pending, at - pending));
      quoted += number > 0xFFFF ? fmt::format("\\U{:08x}", number) : fmt::format("\\u{:04x}", number);
      pending = at + size;
    }
    at += size;
  }
  return quoted + yaml_escaped(text.substr(pending)) + '"';
}

/// The layout of a document. The libraries only escape strings, because they cannot report which value each
/// line of their output comes from.
class DocumentPrinter {
 public:
  explicit DocumentPrinter(Span fallback) : lines_(fallback) {
    constexpr std::size_t typical_lines = 64, typical_bytes = 2048;
    lines_.reserve(typical_lines, typical_bytes);
  }

  /// Continues the current line with `value`, and ends the value's last line with `suffix`.
  void json(const Document& value, std::size_t indent, std::string_view suffix) {
    if (has_children(value) && !value.on_one_line) {
      json_children(value, indent);
    } else {
      json_inline(value);
    }
    line() += suffix;
    end_line(value);
  }

  /// Continues the current line with `value`. If `after_key` is set, the line so far ends with "KEY:";
  /// otherwise it is already indented by `indent` columns.
  void yaml(const Document& value, std::size_t indent, bool after_key) {
    if (has_children(value)) {
      if (after_key) end_line(value);
      yaml_children(value, indent, after_key);
    } else {
      line() += after_key ? " " : "";
      line() += value.as_string() != nullptr ? yaml_string(*value.as_string()) : common_literal(value);
      end_line(value);
    }
  }

  Lines finish() && { return std::move(lines_); }

 private:
  /// Appends `value` to the current line, and adds the origins of everything inside it.
  void json_inline(const Document& value) {
    bool is_first = true;
    const auto begin_child = [&](char bracket, const Document& child) {
      line() += std::exchange(is_first, false) ? std::string(1, bracket) : ", ";
      origins_.push_back(child.span);
      origins_.insert(origins_.end(), child.parts.begin(), child.parts.end());
    };
    if (const auto* text = value.as_string()) {
      json::append_quoted(line(), *text);
    } else if (!has_children(value)) {
      line() += common_literal(value);
    } else if (const auto* items = value.as_array()) {
      for (const auto& item : *items) {
        begin_child('[', item);
        json_inline(item);
      }
      line() += ']';
    } else {
      for (const auto& [name, member] : *value.as_object()) {
        begin_child('{', member);
        json::append_quoted(line(), name);
        line() += ": ";
        json_inline(member);
      }
      line() += '}';
    }
  }

  void json_children(const Document& value, std::size_t indent) {
    const auto* items = value.as_array();
    line() += items != nullptr ? '[' : '{';
    end_line(value);
    if (items != nullptr) {
      for (const auto& item : *items) {
        line().append(indent + 2, ' ');
        json(item, indent + 2, &item == &items->back() ? "" : ",");
      }
    } else {
      for (auto remaining = value.as_object()->size(); const auto& [name, member] : *value.as_object()) {
        json::append_quoted(line().append(indent + 2, ' '), name);
        line() += ": ";
        json(member, indent + 2, --remaining == 0 ? "" : ",");
      }
    }
    line().append(indent, ' ') += items != nullptr ? ']' : '}';
  }

  void yaml_children(const Document& value, std::size_t indent, bool at_line_start) {
    const auto begin_child = [&] { line().append(std::exchange(at_line_start, true) ? indent : 0, ' '); };
    if (const auto* items = value.as_array()) {
      for (const auto& item : *items) {
        begin_child();
        line() += "- ";
        yaml(item, indent + 2, false);
      }
      return;
    }
    for (const auto& [name, member] : *value.as_object()) {
      begin_child();
      yaml_key(yaml_string(name), member, indent);
      yaml(member, indent + 2, true);
    }
  }

  void yaml_key(const std::string& key, const Document& member, std::size_t indent) {
    constexpr std::size_t max_implicit_key = 1000;  // YAML allows 1024 characters up to the colon
    if (key.size() <= max_implicit_key) {
      line() += key;
    } else {
      line() += "? " + key;
      end_line(member);
      line().append(indent, ' ');
    }
    line() += ':';
  }

  std::string& line() { return lines_.open_line(); }
  void end_line(const Document& value) {
    if (origins_.size() == 1 && value.parts.empty()) return lines_.end_line({&value.span, 1});
    origins_.front() = value.span;
    origins_.insert(origins_.end(), value.parts.begin(), value.parts.end());
    lines_.end_line(origins_);
    origins_.resize(1);
  }

  Lines lines_;
  std::vector<Span> origins_{Span{}};  ///< the span of the line's value, then those of its parts
};

}  // namespace

double Number::to_double() const {
  double value = HUGE_VAL;  // from_chars leaves it unchanged on overflow
  std::from_chars(digits.data(), digits.data() + digits.size(), value);
  return value;
}

std::vector<Span> Document::origins() const {
  std::vector spans{span};
  spans.insert(spans.end(), parts.begin(), parts.end());
  return spans;
}

Document& Document::put(std::string name, Document value) {
  HERDC_ASSERT(as_object() != nullptr, "only an object can have members");
  return as_object()->insert_or_assign(std::move(name), std::move(value)).first->second;
}

Document& Document::object_at(const std::string& name, Span origin) {
  HERDC_ASSERT(as_object() != nullptr, "only an object can have members");
  return as_object()->try_emplace(name, object(origin)).first->second;
}

void Document::add(Document item) {
  HERDC_ASSERT(as_array() != nullptr, "only an array can have items");
  as_array()->push_back(std::move(item));
}

const Document* Document::find(std::string_view path) const {
  const auto* members = as_object();
  if (members == nullptr) return nullptr;
  const auto dot = path.find('.');
  const auto member = members->find(path.substr(0, dot));
  if (member == members->end()) return nullptr;
  return dot == std::string_view::npos ? &member->second : member->second.find(path.substr(dot + 1));
}

const Document::Array& Document::array_at(std::string_view path) const {
  static const Array empty;
  const auto* found = find(path);
  return found == nullptr || found->as_array() == nullptr ? empty : *found->as_array();
}

const std::string& Document::string_at(std::string_view path) const {
  static const std::string empty;
  const auto* found = find(path);
  return found == nullptr || found->as_string() == nullptr ? empty : *found->as_string();
}

std::int64_t integer_of(const Document& value) {
  std::int64_t result = 0;
  if (const auto* number = value.as_number(); number != nullptr && number->is_integer()) {
    std::from_chars(number->digits.data(), number->digits.data() + number->digits.size(), result);
  }
  return result;
}

Lines print_json(const Document& document) {
  DocumentPrinter printer(document.span);
  printer.json(document, 0, "");
  return std::move(printer).finish();
}

Lines print_yaml(const Document& document) {
  DocumentPrinter printer(document.span);
  printer.yaml(document, 0, false);
  return std::move(printer).finish();
}

}  // namespace herdc::artifact
