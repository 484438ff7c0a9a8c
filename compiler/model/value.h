#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "compiler/model/schema/schema.h"
#include "compiler/support/base/decimal.h"
#include "compiler/support/base/ids.h"
#include "compiler/support/base/text.h"
#include "compiler/support/source/span.h"

namespace herdc::model {

using DeclId = Id<struct DeclTag>;
using HostId = Id<struct HostTag>;
using InputFileId = Id<struct InputFileTag>;

struct Value;

/// A size in bytes. Sizes and durations are distinct types, so that they cannot be mixed up.
struct Bytes {
  std::int64_t count = 0;
  constexpr auto operator<=>(const Bytes&) const = default;
};
struct Duration {
  std::int64_t milliseconds = 0;
  constexpr auto operator<=>(const Duration&) const = default;
};

using List = std::vector<Value>;
/// Iterates in the natural order of the keys. `in_written_order` gives the order of the source.
using Map = std::map<std::string, Value, NaturalLess>;

/// An instance of a RECORD. It has the fields that are set or have a default, in schema order.
struct Record {
  schema::BlockType shape;
  std::vector<std::pair<schema::FieldId, Value>> fields;
  DeclId owner;     ///< The declaration that contains the record.
  std::string key;  ///< The key if the record is a map entry, such as the name of a port.
  /// Returns the value of `field`, or null if it is absent.
  const Value* find(schema::FieldId field) const;
};

/// A file or a directory of the project. A build context in the checkout lists no files; see `SourceContext`.
struct Files {
  std::string path;                ///< Relative to the project root; "std:…" in the standard library.
  std::vector<InputFileId> files;  ///< The file, or all files below the directory, sorted by path.
  std::vector<std::string> git_ignored = {};  ///< Paths of the `files` that a `.gitignore` excludes.
};

/// One value for each host of a declaration, in the order of its hosts. At least two of them differ.
struct PerHost {
  std::vector<std::pair<HostId, Value>> values;
  /// Returns the value for `host`, or null if it is not one of the hosts.
  const Value* find(HostId host) const;
  /// Returns the value for `host`, which must be one of the hosts.
  const Value& at(HostId host) const;
};

/// A string into which secrets are interpolated. Only the evaluator has this type, so that no string function
/// can be applied to it. See secret_strings.h for its form in the model.
struct SecretString {
  std::string text;             ///< with a placeholder for each secret
  std::vector<DeclId> secrets;  ///< one for each placeholder
};

/// An immutable value and its source span. Copies are cheap, because containers are shared.
struct Value {
  template <class T>
  using Shared = std::shared_ptr<const T>;
  /// `std::monostate` is `none`.
  using Data = std::variant<std::monostate, bool, std::int64_t, Decimal, std::string, Bytes, Duration, HostId,
                            DeclId, Shared<List>, Shared<Map>, Shared<Record>, Shared<Files>, Shared<PerHost>,
                            Shared<SecretString>>;
  [[no_unique_address]] Data data;  // lets `position` use the variant's padding
  bool has_secrets = false;         ///< The string has placeholders; see secret_strings.h.
  bool is_unset_field = false;      ///< The `none` is the value of a field that is not set.
  bool is_default : 1 = false;      ///< Lowering has added it to a record; see `View::is_set`.
  bool is_csv_cell : 1 = false;     ///< CSV has no types, so the field that receives the value decides.
  std::uint32_t position = 0;       ///< For a map entry, its index in source order.
  Span span;
  Span key;  ///< For a map entry, the span of its key.
  /// For a string of several lines, the origin of each line. Null unless provenance is recorded.
  Shared<std::vector<Span>> lines;

  Value() = default;
  Value(Data value, Span origin) : data(std::move(value)), span(origin) {}

  /// Returns the data if it has type `T`, and null otherwise. For the fields of a finished model, use
  /// views.h.
  template <class T>
  const T* get() const {
    if constexpr (std::is_same_v<T, List> || std::is_same_v<T, Map> || std::is_same_v<T, Record> ||
                  std::is_same_v<T, Files> || std::is_same_v<T, PerHost> || std::is_same_v<T, SecretString>) {
      const auto* shared = std::get_if<Shared<T>>(&data);
      return shared == nullptr ? nullptr : shared->get();
    } else {
      return std::get_if<T>(&data);
    }
  }
  bool is_none() const { return std::holds_alternative<std::monostate>(data); }
  /// Returns the span of the key, or that of the value if there is none.
  Span key_span() const { return key.known() ? key : span; }
};

/// Wraps a list, map, record, file set, per-host table or secret string in a value.
template <class T>
Value make_shared_value(T container, Span span) {
  return Value{std::make_shared<const T>(std::move(container)), span};
}

/// Returns the entries of `map` in the order in which they were written, lower layers first.
///
/// Only the ports of an app depend on this order: Marathon numbers them (`$PORT0`, `portIndex`).
std::vector<const Map::value_type*> in_written_order(const Map& map);

/// Returns the position of an entry that is appended to `map`.
std::uint32_t next_position(const Map& map);

/// Sets an entry. An existing key keeps its position; a new key gets `next`, which is then incremented.
void set_entry(Map& map, const std::string& key, Value value, std::uint32_t& next);

/// Returns whether two values have equal data, and numbers the same digits. Spans are ignored.
bool same(const Value& left, const Value& right);

/// Formats a string, bool, int or number as in string interpolation. Returns std::nullopt for other types,
/// including hosts, whose names are stored in the `Model`.
std::optional<std::string> scalar_text(const Value& value);

}  // namespace herdc::model
