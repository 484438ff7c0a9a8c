#include "compiler/frontend/eval/builtins/arithmetic.h"

namespace herdc::sema {
namespace {

using ast::Operator;
using model::Bytes;
using model::Duration;
using model::Value;

template <class T>
ArithmeticResult exact(const std::optional<T>& result) {
  if (!result) return ArithmeticError::inexact;
  return Value::Data(*result);
}

/// Returns an integer if the result is whole, and a decimal otherwise.
ArithmeticResult apply_to_integers(Operator op, std::int64_t l, std::int64_t r) {
  switch (op) {
    case Operator::add:
      return exact(add(l, r));
    case Operator::subtract:
      return exact(subtract(l, r));
    case Operator::multiply:
      return exact(multiply(l, r));
    default:
      break;
  }
  if (r == 0) return ArithmeticError::division_by_zero;
  if (r == -1) return exact(subtract(std::int64_t{0}, l));  // the only quotient that can overflow
  if (l % r == 0) return Value::Data(l / r);
  const auto left = Decimal::from_integer(l), right = Decimal::from_integer(r);
  return left && right ? exact(divide(*left, *right)) : ArithmeticResult(ArithmeticError::inexact);
}

ArithmeticResult apply_to_decimals(Operator op, Decimal l, Decimal r) {
  switch (op) {
    case Operator::add:
      return exact(add(l, r));
    case Operator::subtract:
      return exact(subtract(l, r));
    case Operator::multiply:
      return exact(multiply(l, r));
    default:
      break;
  }
  if (r.millionths() == 0) return ArithmeticError::division_by_zero;
  return exact(divide(l, r));
}

std::optional<Decimal> as_decimal(const Value& value) {
  if (const auto* integer = value.get<std::int64_t>()) return Decimal::from_integer(*integer);
  if (const auto* decimal = value.get<Decimal>()) return *decimal;
  return std::nullopt;
}

bool is_number(const Value& value) {
  return value.get<std::int64_t>() != nullptr || value.get<Decimal>() != nullptr;
}

ArithmeticResult apply_to_numbers(Operator op, const Value& left, const Value& right) {
  const auto* l = left.get<std::int64_t>();
  const auto* r = right.get<std::int64_t>();
  if (l != nullptr && r != nullptr) return apply_to_integers(op, *l, *r);
  const auto a = as_decimal(left), b = as_decimal(right);
  return a && b ? apply_to_decimals(op, *a, *b) : ArithmeticResult(ArithmeticError::inexact);
}

std::int64_t unit_count(Bytes value) {
  return value.count;
}
std::int64_t unit_count(Duration value) {
  return value.milliseconds;
}

template <class Unit>
ArithmeticResult as_unit(const std::optional<std::int64_t>& count) {
  if (!count) return ArithmeticError::inexact;
  return Value::Data(Unit{*count});
}

template <class Unit>
ArithmeticResult scale(Operator op, Unit unit, const Value& factor) {
  __extension__ using Wide = __int128;
  const auto by = as_decimal(factor);
  if (!by) return ArithmeticError::inexact;
  if (op == Operator::divide && by->millionths() == 0) return ArithmeticError::division_by_zero;
  const Wide up = Wide{unit_count(unit)} * (op == Operator::multiply ? by->millionths() : Decimal::scale);
  const Wide down = op == Operator::multiply ? Wide{Decimal::scale} : Wide{by->millionths()};
  if (up % down != 0 || up / down > INT64_MAX || up / down < INT64_MIN) return ArithmeticError::inexact;
  return Value::Data(Unit{static_cast<std::int64_t>(up / down)});
}

/// Combines two values of the same unit, or scales one by a number.
template <class Unit>
ArithmeticResult apply_to_units(Operator op, const Value& left, const Value& right) {
  const auto* l = left.get<Unit>();
  const auto* r = right.get<Unit>();
  if (l != nullptr && r != nullptr) {
    if (op == Operator::add) return as_unit<Unit>(add(unit_count(*l), unit_count(*r)));
    if (op == Operator::subtract) return as_unit<Unit>(subtract(unit_count(*l), unit_count(*r)));
    if (op == Operator::divide) return apply_to_integers(op, unit_count(*l), unit_count(*r));
    return ArithmeticError::wrong_operands;
  }
  if (l != nullptr && is_number(right) && (op == Operator::multiply || op == Operator::divide)) {
    return scale(op, *l, right);
  }
  if (r != nullptr && is_number(left) && op == Operator::multiply) return scale(op, *r, left);
  return ArithmeticError::wrong_operands;
}

bool satisfies(Operator op, std::strong_ordering order) {
  switch (op) {
    case Operator::less:
      return order < 0;
    case Operator::less_equal:
      return order <= 0;
    case Operator::greater:
      return order > 0;
    default:
      return order >= 0;
  }
}

template <class T>
std::optional<std::strong_ordering> compare_as(const Value& left, const Value& right) {
  const auto* l = left.get<T>();
  const auto* r = right.get<T>();
  if (l == nullptr || r == nullptr) return std::nullopt;
  return *l <=> *r;
}

std::optional<std::strong_ordering> compare(const Value& left, const Value& right) {
  if (is_number(left) && is_number(right)) {
    if (const auto integers = compare_as<std::int64_t>(left, right)) return integers;
    const auto l = as_decimal(left), r = as_decimal(right);
    return l && r ? std::optional(*l <=> *r) : std::nullopt;
  }
  if (const auto bytes = compare_as<Bytes>(left, right)) return bytes;
  if (const auto time = compare_as<Duration>(left, right)) return time;
  return compare_as<std::string>(left, right);
}

bool is_comparison(Operator op) {
  return op >= Operator::less && op <= Operator::greater_equal;
}

}  // namespace

ArithmeticResult apply_operator(Operator op, const Value& left, const Value& right) {
  if (is_comparison(op)) {
    const auto comparison = compare(left, right);
    return comparison ? ArithmeticResult(Value::Data(satisfies(op, *comparison)))
                      : ArithmeticResult(ArithmeticError::wrong_operands);
  }
  if (is_number(left) && is_number(right)) return apply_to_numbers(op, left, right);
  const bool bytes = left.get<Bytes>() != nullptr || right.get<Bytes>() != nullptr;
  const bool time = left.get<Duration>() != nullptr || right.get<Duration>() != nullptr;
  if (bytes && !time) return apply_to_units<Bytes>(op, left, right);
  if (time && !bytes) return apply_to_units<Duration>(op, left, right);
  return ArithmeticError::wrong_operands;
}

}  // namespace herdc::sema
