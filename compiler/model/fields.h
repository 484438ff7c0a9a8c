#pragma once

#include <array>
#include <bit>
#include <cstdint>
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
/// Each rule looks up fields in every declaration. A bit for each field tells whether it is present, and the
/// bits before it give its position. A search would read other values, which do not stay in the CPU's cache.
class Fields {
 public:
  Fields() = default;
  Fields(std::initializer_list<FieldValue> entries) : Fields(std::vector(entries)) {}
  explicit Fields(std::vector<FieldValue> entries);

  /// Returns the entry of `field`, or null if it is absent.
  const FieldValue* find(schema::FieldId field) const {
    return (present_[word_of(field)] & bit_of(field)) != 0 ? &entries_[position_of(field)] : nullptr;
  }
  /// Returns the value of `field`, which must be present.
  Value& at(schema::FieldId field);
  /// Adds or replaces an entry.
  void set(FieldValue entry);
  void reserve(std::size_t count) { entries_.reserve(count); }

  auto begin() const { return entries_.begin(); }
  auto end() const { return entries_.end(); }

 private:
  static constexpr std::size_t word_bits = 64, word_count = schema::field_count / word_bits + 1;

  static constexpr std::size_t word_of(schema::FieldId field) {
    return static_cast<std::size_t>(field) / word_bits;
  }
  static constexpr std::uint64_t bit_of(schema::FieldId field) {
    return std::uint64_t{1} << (static_cast<std::size_t>(field) % word_bits);
  }
  /// Returns the index that the entry of `field` has, or would have.
  std::size_t position_of(schema::FieldId field) const {
    const auto word = word_of(field);
    return in_earlier_words_[word] +
           static_cast<std::size_t>(std::popcount(present_[word] & (bit_of(field) - 1)));
  }

  std::vector<FieldValue> entries_;
  std::array<std::uint64_t, word_count> present_{};
  std::array<std::uint16_t, word_count> in_earlier_words_{};  ///< the number of bits that are set there
};

}  // namespace herdc::model
