#pragma once

#include <array>
#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace herdc {

/// The `number` type of the language: an exact decimal with up to six fractional digits, stored as 64-bit
/// millionths. Operations never round; they return std::nullopt if the exact result is not representable.
///
/// A parsed number remembers its trailing zeros, because version 1.20 is not version 1.2. They do not affect
/// comparisons, and the result of an operation has none.
class Decimal {
 public:
  static constexpr std::int64_t scale = 1'000'000;

  constexpr Decimal() = default;
  static std::optional<Decimal> from_integer(std::int64_t value);
  static constexpr Decimal from_millionths(std::int64_t value) { return Decimal(value); }
  /// Parses a decimal such as "12" or "-3.25". Returns std::nullopt if it is malformed or not representable.
  static std::optional<Decimal> parse(std::string_view text);
  /// Works like `parse`, but also accepts an exponent ("5e-1") and any zeros after the sixth decimal place.
  static std::optional<Decimal> parse_scientific(std::string_view text);

  constexpr std::int64_t millionths() const { return millionths_; }
  constexpr bool is_integer() const { return millionths_ % scale == 0; }
  constexpr std::int64_t floor() const { return millionths_ / scale - (millionths_ % scale < 0 ? 1 : 0); }
  constexpr Decimal without_trailing_zeros() const { return Decimal(millionths_); }
  /// Formats the value with the digits from which it was parsed, or else with as few as possible: "0.5" or
  /// "2".
  std::string to_text() const;
  /// Works like `to_text`, but returns the exact input of `parse_scientific`, which may have an exponent.
  std::string as_written() const;

  constexpr bool operator==(const Decimal& other) const { return millionths_ == other.millionths_; }
  constexpr auto operator<=>(const Decimal& other) const { return millionths_ <=> other.millionths_; }

 private:
  constexpr explicit Decimal(std::int64_t millionths) : millionths_(millionths) {}
  std::int64_t millionths_ = 0;
  std::uint8_t written_places_ = 0;
  std::array<char, 23> spelling_ = {};  ///< Padded with zeros; empty if `to_text` has the same result.
};

std::optional<Decimal> add(Decimal left, Decimal right);
std::optional<Decimal> subtract(Decimal left, Decimal right);
std::optional<Decimal> multiply(Decimal left, Decimal right);
/// Divides exactly. Returns std::nullopt if `right` is zero or the quotient is not representable.
std::optional<Decimal> divide(Decimal left, Decimal right);

/// Parses a signed decimal integer. Returns std::nullopt if it is malformed or exceeds 64 bits.
std::optional<std::int64_t> parse_integer(std::string_view text);

/// Checked integer arithmetic. Each function returns std::nullopt on overflow.
std::optional<std::int64_t> add(std::int64_t left, std::int64_t right);
std::optional<std::int64_t> subtract(std::int64_t left, std::int64_t right);
std::optional<std::int64_t> multiply(std::int64_t left, std::int64_t right);

}  // namespace herdc
