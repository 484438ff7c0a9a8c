#include "compiler/support/base/decimal.h"

#include <algorithm>
#include <charconv>

#include "compiler/support/base/text.h"

namespace herdc {
namespace {

__extension__ using Wide = __int128;

std::optional<std::int64_t> narrow(Wide value) {
  if (value > INT64_MAX || value < INT64_MIN) return std::nullopt;
  return static_cast<std::int64_t>(value);
}

std::optional<Decimal> decimal(Wide millionths) {
  const auto value = narrow(millionths);
  if (!value) return std::nullopt;
  return Decimal::from_millionths(*value);
}

}  // namespace

std::optional<Decimal> Decimal::from_integer(std::int64_t value) {
  return decimal(Wide{value} * scale);
}

std::optional<Decimal> Decimal::parse(std::string_view text) {
  const bool negative = text.starts_with('-');
  if (negative) text.remove_prefix(1);
  const auto point = text.find('.');
  const std::string_view whole = text.substr(0, point);
  const std::string_view fraction = point == std::string_view::npos ? "" : text.substr(point + 1);
  if (whole.empty() || whole.size() > 18 || fraction.size() > 6 || text.ends_with('.')) return std::nullopt;
  Wide value = 0;
  for (const char c : std::string(whole) + std::string(fraction) + std::string(6 - fraction.size(), '0')) {
    if (!is_digit(c)) return std::nullopt;
    value = value * 10 + (c - '0');
  }
  auto result = decimal(negative ? -value : value);
  if (result) result->written_places_ = static_cast<std::uint8_t>(fraction.size());
  return result;
}

std::optional<Decimal> Decimal::parse_scientific(std::string_view text) {
  if (const auto plain = parse(text)) return plain;
  if (text.size() > std::tuple_size_v<decltype(spelling_)>) return std::nullopt;
  const auto mark = std::min(text.find_first_of("eE"), text.size());
  auto power = mark == text.size() ? std::string_view("0") : text.substr(mark + 1);
  if (power.starts_with('+') && !power.starts_with("+-")) power.remove_prefix(1);
  const auto exponent = parse_integer(power);
  const bool negative = text.starts_with('-');
  std::string digits(text.substr(0, mark).substr(negative ? 1 : 0));
  const auto point = std::min(digits.find('.'), digits.size());
  if (!exponent || *exponent < -99 || *exponent > 99 || point == 0 || digits.ends_with('.')) {
    return std::nullopt;
  }
  digits.erase(point, 1);
  if (!std::ranges::all_of(digits, is_digit)) return std::nullopt;
  Wide value = 0;
  for (const char c : digits) value = value * 10 + (c - '0');
  auto shift = *exponent + 6 - static_cast<std::int64_t>(digits.size() - point);
  for (; shift < 0 && value % 10 == 0; ++shift) value /= 10;
  for (; shift > 0 && narrow(value); --shift) value *= 10;
  auto result = shift == 0 ? decimal(negative ? -value : value) : std::nullopt;
  if (result) std::ranges::copy(text, result->spelling_.begin());
  return result;
}

std::string Decimal::as_written() const {
  if (spelling_.front() == '\0') return to_text();
  return {spelling_.begin(), std::ranges::find(spelling_, '\0')};
}

std::string Decimal::to_text() const {
  if (is_integer() && written_places_ == 0) return std::to_string(floor());
  const bool negative = millionths_ < 0;
  const auto magnitude =
      negative ? 0 - static_cast<std::uint64_t>(millionths_) : static_cast<std::uint64_t>(millionths_);
  auto fraction = std::to_string(scale + magnitude % scale);  // the leading 1 preserves leading zeros
  fraction.front() = '.';
  fraction.erase(std::max<std::size_t>(fraction.find_last_not_of('0'), written_places_) + 1);
  return (negative ? "-" : "") + std::to_string(magnitude / scale) + fraction;
}

std::optional<Decimal> add(Decimal l, Decimal r) {
  return decimal(Wide{l.millionths()} + r.millionths());
}
std::optional<Decimal> subtract(Decimal l, Decimal r) {
  return decimal(Wide{l.millionths()} - r.millionths());
}

std::optional<Decimal> multiply(Decimal l, Decimal r) {
  const Wide product = Wide{l.millionths()} * r.millionths();
  if (product % Decimal::scale != 0) return std::nullopt;
  return decimal(product / Decimal::scale);
}

std::optional<Decimal> divide(Decimal l, Decimal r) {
  if (r.millionths() == 0) return std::nullopt;
  const Wide dividend = Wide{l.millionths()} * Decimal::scale;
  if (dividend % r.millionths() != 0) return std::nullopt;
  return decimal(dividend / r.millionths());
}

std::optional<std::int64_t> parse_integer(std::string_view text) {
  std::int64_t value = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
  if (text.empty() || error != std::errc() || end != text.data() + text.size()) return std::nullopt;
  return value;
}

std::optional<std::int64_t> add(std::int64_t l, std::int64_t r) {
  return narrow(Wide{l} + r);
}
std::optional<std::int64_t> subtract(std::int64_t l, std::int64_t r) {
  return narrow(Wide{l} - r);
}
std::optional<std::int64_t> multiply(std::int64_t l, std::int64_t r) {
  return narrow(Wide{l} * r);
}

}  // namespace herdc
