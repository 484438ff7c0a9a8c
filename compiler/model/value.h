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

#include "compiler/base/decimal.h"
#include "compiler/base/ids.h"
#include "compiler/base/text.h"
#include "compiler/schema/schema.h"
#include "compiler/source/span.h"

namespace herdc::model {

using DeclId = Id<struct DeclTag>;
using HostId = Id<struct HostTag>;
using InputFileId = Id<struct InputFileTag>;

struct Value;

/// Unit is part of the type, so that memory is never added to time.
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

/// A schema record: one entry per field of its shape that is set or has a default, in the schema's order.
struct Record {
  schema::BlockType shape;
  std::vector<std::pair<schema::FieldId, Value>> fields;
  DeclId owner;     ///< the declaration whose field it is, so that a port knows its endpoints
  std::string key;  ///< its key when it is an entry of a map: the name of a port
  const Value* find(schema::FieldId field) const;
};

/// A file or a directory of the project that goes into an image.
struct Files {
  std::string path;  ///< as named, relative to the project root ("std:…" in the standard library)
  std::vector<InputFileId> files;             ///< the file, or everything below the directory, sorted by path
  std::vector<std::string> git_ignored = {};  ///< Paths of the `files` that a `.gitignore` excludes.
};

/// One value for each host of the service, in the order of its `on`; not all of them are equal.
struct PerHost {
  std::vector<std::pair<HostId, Value>> values;
  /// Returns the value for `host`, or null if it is not one of the hosts.
  const Value* find(HostId host) const;
  /// Returns the value for `host`, which must be one of the hosts.
  const Value& at(HostId host) const;
};

/// An immutable value with the place that wrote it. Copying is cheap: containers are shared.
struct Value {
  template <class T>
  using Shared = std::shared_ptr<const T>;
  /// `std::monostate` is `none`.
  using Data =
      std::variant<std::monostate, bool, std::int64_t, Decimal, std::string, Bytes, Duration, HostId, DeclId,
                   Shared<List>, Shared<Map>, Shared<Record>, Shared<Files>, Shared<PerHost>>;
  [[no_unique_address]] Data data;  // lets `position` use the variant's padding
  std::uint32_t position = 0;       ///< of a map entry: its rank in the written order of that map
  Span span;
  Span key;  ///< of an entry of a map: where its key stands; unknown in other values

  Value() = default;
  Value(Data value, Span place) : data(std::move(value)), span(place) {}

  template <class T>
  const T* get() const {
    if constexpr (std::is_same_v<T, List> || std::is_same_v<T, Map> || std::is_same_v<T, Record> ||
                  std::is_same_v<T, Files> || std::is_same_v<T, PerHost>) {
      const auto* shared = std::get_if<Shared<T>>(&data);
      return shared == nullptr ? nullptr : shared->get();
    } else {
      return std::get_if<T>(&data);
    }
  }
  bool is_none() const { return std::holds_alternative<std::monostate>(data); }
  /// What a message about the key underlines.
  Span key_place() const { return key.known() ? key : span; }
};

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

/// Same data, wherever it was written.
bool same(const Value& left, const Value& right);

/// How `\( )`, `join` and `env` write a scalar: text, bool, int, number. Nothing for the other types, hosts
/// included (their name is the model's to know).
std::optional<std::string> scalar_text(const Value& value);

}  // namespace herdc::model
