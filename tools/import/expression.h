#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "compiler/model/value.h"

/// The values of a new source file. No type holds source text: a `std::string` is always data, which the
/// printer quotes. `Name` and `Number` are printed without quotes, so they cannot be invalid.
namespace herdc::importer {

/// An identifier, or a path that starts with one, such as `web.ports.http` or `servers.hosts[0]`.
class Name {
 public:
  /// Takes a literal of herdc itself, with dots between its words. An invalid one is an internal error.
  Name(const char* literal);
  /// Returns std::nullopt unless `word` is one identifier that is not reserved.
  static std::optional<Name> parse(std::string_view word);

  Name member(const Name& name) const;
  Name item(std::size_t index) const;

  const std::string& text() const { return text_; }
  /// Returns the parts between the dots.
  std::vector<std::string> words() const;
  auto operator<=>(const Name&) const = default;

 private:
  Name() = default;
  std::string text_;
};

/// A number, a size or a duration.
class Number {
 public:
  Number(std::int64_t integer);
  Number(model::Bytes size);
  Number(model::Duration duration);
  /// Returns std::nullopt unless `digits` is a decimal number, and `unit` is a unit of the language or "".
  static std::optional<Number> parse(std::string_view digits, std::string_view unit = "");

  const std::string& text() const { return text_; }
  bool operator==(const Number&) const = default;

 private:
  Number() = default;
  std::string text_;
};

/// A string with references in it.
struct Interpolation {
  std::vector<std::variant<std::string, Name>> parts;
  bool operator==(const Interpolation&) const = default;
};

struct Expression;
struct Entry;
using List = std::vector<Expression>;
using Map = std::vector<Entry>;  ///< in the order of the source

/// A call of `merge`.
struct Merge {
  List maps;
  bool operator==(const Merge&) const;
};

/// A value. A `Name` is a reference.
struct Expression {
  std::variant<bool, Number, std::string, Name, Interpolation, List, Map, Merge> data;

  Expression(bool value);
  Expression(int integer);
  Expression(std::int64_t integer);
  Expression(model::Bytes size);
  Expression(model::Duration duration);
  Expression(Number number);
  Expression(std::string text);
  Expression(const char* text);
  Expression(Name reference);
  Expression(Interpolation text);
  Expression(List items);
  Expression(const std::vector<std::string>& items);
  Expression(Map entries);
  Expression(Merge call);

  /// Returns the first word of each reference, at any depth.
  std::vector<std::string> uses() const;
  /// Returns whether a string or a key at any depth contains `part`.
  bool has_text(const std::string& part) const;
  bool operator==(const Expression&) const;
};

struct Entry {
  std::string key;
  Expression value;
  bool operator==(const Entry&) const = default;
};

/// Returns a number without an exponent and without zeros after its last decimal place, so that "8081.0"
/// becomes "8081". Returns any other text unchanged.
std::string plain_digits(const std::string& text);

/// Converts `digits` from the input to a number with `unit`. Anything else becomes a string, which the
/// compiler rejects where it expects a number.
Expression number_of(const std::string& digits, std::string_view unit = "");

}  // namespace herdc::importer
