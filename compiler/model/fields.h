#pragma once

#include <bitset>
#include <initializer_list>
#include <vector>

#include "compiler/model/value.h"

namespace herdc::model {

/// One field of a declaration.
struct FieldValue {
  schema::FieldId field;
  Value value;
  bool is_default = false;  ///< The value is the default from blocks.def.
};

/// The fields of a declaration, in schema order.
///
/// Most lookups are for a field that is absent, and each rule makes them for every declaration. A bit for
/// each field answers those without reading the values, which would not stay in the CPU's cache.
class Fields {
 public:
  Fields() = default;
  Fields(std::initializer_list<FieldValue> entries) : Fields(std::vector(entries)) {}
  explicit Fields(std::vector<FieldValue> entries);

  /// Returns the entry of `field`, or null if it is absent.
  const FieldValue* find(schema::FieldId field) const {
    return present_[static_cast<std::size_t>(field)] ? &entries_[position_of(field)] : nullptr;
  }
  /// Returns the value of `field`, which must be present.
  Value& at(schema::FieldId field);
  /// Adds or replaces an entry.
  void set(FieldValue entry);
  void reserve(std::size_t count) { entries_.reserve(count); }

  auto begin() const { return entries_.begin(); }
  auto end() const { return entries_.end(); }

 private:
  /// Returns the index that the entry of `field` has, or would have.
  std::size_t position_of(schema::FieldId field) const;

  std::vector<FieldValue> entries_;
  std::bitset<schema::field_count> present_;
};

}  // namespace herdc::model
