#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "compiler/support/base/decimal.h"
#include "compiler/support/base/result.h"

namespace herdc::json {

/// A JSON value for herdc's own files and reports. Objects are sorted by key. The parser accepts only
/// integers; `Decimal` is for output.
struct Value {
  using Array = std::vector<Value>;
  using Object = std::map<std::string, Value>;
  std::variant<std::nullptr_t, bool, std::int64_t, std::string, Array, Object, Decimal> data = nullptr;

  Value() = default;
  Value(std::nullptr_t) {}
  Value(bool value) : data(value) {}
  Value(int value) : data(std::int64_t{value}) {}
  Value(std::int64_t value) : data(value) {}
  Value(const char* value) : data(std::string(value)) {}
  Value(std::string value) : data(std::move(value)) {}
  Value(Array value) : data(std::move(value)) {}
  Value(Object value) : data(std::move(value)) {}
  Value(Decimal value) : data(value) {}

  const Object* object() const { return std::get_if<Object>(&data); }
  const Array* array() const { return std::get_if<Array>(&data); }
  const std::string* text() const { return std::get_if<std::string>(&data); }
  const std::int64_t* integer() const { return std::get_if<std::int64_t>(&data); }
  /// Returns the member named `key`, or null if there is none or this is not an object.
  const Value* member(const std::string& key) const;
  /// Returns the member named `key` if it is a string, and otherwise "".
  std::string text_at(const std::string& key) const;
  /// Returns the items of the member named `key` if it is an array, and otherwise none.
  const Array& items_at(const std::string& key) const;
  /// Returns `items_at(key)` as strings. An item of another type becomes "".
  std::vector<std::string> texts_at(const std::string& key) const;
  /// Returns whether the member named `key` is `true`.
  bool is_true_at(const std::string& key) const;
};

/// Parses `text`. Fails on syntax errors, fractions, duplicate keys and nesting deeper than 64.
Result<Value> parse(std::string_view text);

/// Formats `value` with two-space indentation and a final newline. Invalid UTF-8 is escaped as by
/// `printable`.
std::string write(const Value& value);
/// Works like `write`, but puts `value` on one line.
std::string write_line(const Value& value);

/// Returns true if `text` is printable ASCII that needs no escaping.
bool is_plain(std::string_view text);

/// Formats `text` as a JSON string literal. Also escapes characters that are unsafe on a terminal, such as
/// bidirectional overrides.
std::string quoted(const std::string& text);
/// Appends `quoted(text)` to `line`.
void append_quoted(std::string& line, std::string_view text);

}  // namespace herdc::json
