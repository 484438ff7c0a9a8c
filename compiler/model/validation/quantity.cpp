#include "compiler/model/validation/quantity.h"

namespace herdc::sema {
namespace {

using model::Unit;

template <class Units>
const Unit* find_unit(const Units& units, std::string_view name) {
  for (const auto& unit : units) {
    if (unit.name == name) return &unit;
  }
  return nullptr;
}

/// Returns `digits * factor`, or std::nullopt if that is not an integer or overflows.
std::optional<std::int64_t> scaled(std::string_view digits, std::int64_t factor) {
  if (digits.find('.') == std::string_view::npos) {
    const auto whole = parse_integer(digits);
    return whole ? multiply(*whole, factor) : std::nullopt;
  }
  __extension__ using Wide = __int128;  // the intermediate product can exceed 64 bits
  const auto number = Decimal::parse(digits);
  if (!number) return std::nullopt;
  const Wide product = Wide{number->millionths()} * factor;
  if (product % Decimal::scale != 0 || product / Decimal::scale > INT64_MAX) return std::nullopt;
  return static_cast<std::int64_t>(product / Decimal::scale);
}

std::optional<model::Value::Data> plain(std::string_view digits) {
  if (digits.find('.') != std::string_view::npos) {
    const auto number = Decimal::parse(digits);
    return number ? std::optional<model::Value::Data>(*number) : std::nullopt;
  }
  const auto integer = parse_integer(digits);
  return integer ? std::optional<model::Value::Data>(*integer) : std::nullopt;
}

}  // namespace

std::optional<model::Value::Data> parse_quantity(std::string_view digits, std::string_view unit) {
  if (unit.empty()) return plain(digits);
  if (const auto* bytes = find_unit(model::byte_units, unit)) {
    const auto count = scaled(digits, bytes->factor);
    return count ? std::optional<model::Value::Data>(model::Bytes{*count}) : std::nullopt;
  }
  const auto* time = find_unit(model::time_units, unit);
  const auto milliseconds = time != nullptr ? scaled(digits, time->factor) : std::nullopt;
  return milliseconds ? std::optional<model::Value::Data>(model::Duration{*milliseconds}) : std::nullopt;
}

std::optional<model::Value::Data> parse_quantity(std::string_view text) {
  const auto end = text.find_first_not_of("0123456789.");
  const auto digits = text.substr(0, end);
  if (digits.size() > 1 && digits[0] == '0' && is_digit(digits[1])) return std::nullopt;
  return parse_quantity(digits, end == std::string_view::npos ? "" : text.substr(end));
}

}  // namespace herdc::sema
