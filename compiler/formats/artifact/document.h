#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "compiler/formats/artifact/lines.h"
#include "compiler/support/base/decimal.h"
#include "compiler/support/base/text.h"

namespace herdc::artifact {

/// A decimal number without an exponent. It is stored as its digits so that it is printed exactly.
struct Number {
  std::string digits;

  bool is_integer() const { return digits.find('.') == std::string::npos; }
  /// Returns the nearest double, or infinity if the number is too large.
  double to_double() const;
};

/// A tree of structured data in which every value records its source span. Backends build one for each JSON
/// or YAML file that they generate.
///
/// Object members are sorted bytewise by name, as by `jq -S`. Strings must be valid UTF-8.
struct Document {
  using Array = std::vector<Document>;
  using Object = std::map<std::string, Document, BytewiseLess>;

  std::variant<std::nullptr_t, bool, Number, std::string, Array, Object> data;
  Span span;
  Span key_span = {};            ///< the member's name, if the user wrote it
  std::vector<Span> parts = {};  ///< the other values that this one is made of
  bool is_default = false;       ///< the backend chose the value, and the user may override it
  bool on_one_line = false;      ///< `print_json` prints it on one line, which has all of its origins

  static Document null(Span span) { return {nullptr, span}; }
  static Document boolean(bool value, Span span) { return {value, span}; }
  static Document integer(std::int64_t value, Span span) { return {Number{std::to_string(value)}, span}; }
  static Document number(Decimal value, Span span) { return {Number{value.to_text()}, span}; }
  static Document string(std::string value, Span span) { return {std::move(value), span}; }
  /// Returns a string that is made of several values. `spans` must not be empty, and the first is the main
  /// one.
  static Document joined(std::string value, const std::vector<Span>& spans) {
    return {std::move(value), spans.front(), {}, {spans.begin() + 1, spans.end()}};
  }
  static Document array(Span span) { return {Array{}, span}; }
  static Document object(Span span) { return {Object{}, span}; }

  // Each of these returns null if the value has another type.
  Array* as_array() { return std::get_if<Array>(&data); }
  const Array* as_array() const { return std::get_if<Array>(&data); }
  Object* as_object() { return std::get_if<Object>(&data); }
  const Object* as_object() const { return std::get_if<Object>(&data); }
  const std::string* as_string() const { return std::get_if<std::string>(&data); }
  const Number* as_number() const { return std::get_if<Number>(&data); }
  const bool* as_bool() const { return std::get_if<bool>(&data); }

  /// Returns `span`, followed by `parts`.
  std::vector<Span> origins() const;

  /// Adds or replaces a member of this object and returns it.
  Document& put(std::string name, Document value);
  /// Returns the member `name` of this object. If it is missing, adds an empty object with the span `origin`.
  Document& object_at(const std::string& name, Span origin);
  /// Appends an item to this array.
  void add(Document item);

  /// Returns the value at a dotted path through objects ("container.docker.image"), or null if there is none.
  const Document* find(std::string_view path) const;
  /// Returns the array at `path`, or an empty array if the value is missing or has another type.
  const Array& array_at(std::string_view path) const;
  /// Returns the string at `path`, or "" if the value is missing or has another type.
  const std::string& string_at(std::string_view path) const;
};

/// Returns the value of an integer, or 0 if `value` is not an integer that fits into 64 bits.
std::int64_t integer_of(const Document& value);

/// Prints `document` as JSON with one value per line, indented by two spaces.
///
/// Each line has the origins of its value.
Lines print_json(const Document& document);

/// Prints `document` as block-style YAML, with the same origins as `print_json`.
///
/// YAML 1.1 and 1.2 parsers read the same data: a string is quoted unless both resolve it to a string, and no
/// scalar spans several lines. Template syntax such as `{{ x }}` is quoted but otherwise left as it is.
Lines print_yaml(const Document& document);

}  // namespace herdc::artifact
