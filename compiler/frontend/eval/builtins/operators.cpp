#include "compiler/frontend/eval/builtins/operators.h"

#include <fmt/format.h>

#include <algorithm>

#include "compiler/frontend/eval/builtins/arithmetic.h"
#include "compiler/frontend/eval/describe.h"
#include "compiler/support/base/text.h"

namespace herdc::sema {

using ast::Operator;

namespace {

/// Counts `value` and its nested elements, up to `limit`.
std::size_t count_elements(const Value& value, std::size_t limit) {
  std::size_t count = 1;
  const auto add = [&](const Value& part) {
    if (count < limit) count += count_elements(part, limit - count);
  };
  if (const auto* list = value.get<model::List>()) {
    for (const auto& item : *list) add(item);
  }
  if (const auto* map = value.get<model::Map>()) {
    for (const auto& [key, item] : *map) add(item);
  }
  return count;
}

/// Returns "a string", "a bool" or "a number"; empty for other types, which can be compared with anything.
std::string_view scalar_category(const Value& value) {
  if (value.get<std::string>() != nullptr) return "a string";
  if (value.get<bool>() != nullptr) return "a bool";
  return value.get<std::int64_t>() != nullptr || value.get<Decimal>() != nullptr ? "a number" : "";
}

/// Returns false for a string that does not look like a value of the `other` category. Comparing such a
/// string is plausible, because data files mix types; `"true" == true` and `1 == "1"` are not.
bool could_be_mistaken_for(const Value& text, std::string_view other) {
  const auto* written = text.get<std::string>();
  if (written == nullptr) return true;
  return other == "a number" ? parse_integer(*written).has_value()
                             : *written == "true" || *written == "false";
}

bool is_never_equal(const Value& left, const Value& right) {
  const auto a = scalar_category(left), b = scalar_category(right);
  return a != b && !a.empty() && !b.empty() && could_be_mistaken_for(left, b) &&
         could_be_mistaken_for(right, a);
}

/// Examines at most `remaining` elements.
bool search_secret(Evaluator& ev, const Value& value, std::size_t& remaining) {
  if (remaining == 0) return false;
  --remaining;
  if (value.get<model::SecretString>() != nullptr) return true;
  if (const auto* id = value.get<DeclId>()) return ev.instance(*id).kind() == schema::BlockType::secret;
  if (const auto* list = value.get<model::List>()) {
    return std::any_of(list->begin(), list->end(),
                       [&](const Value& item) { return search_secret(ev, item, remaining); });
  }
  const auto* map = value.get<model::Map>();
  return map != nullptr && std::any_of(map->begin(), map->end(), [&](const auto& item) {
           return search_secret(ev, item.second, remaining);
         });
}

diagnostics::Diagnostic& report_operands(Evaluator& ev, std::string_view sign, const Value& left,
                                         const Value& right, Span span, const Frame& frame) {
  return ev.report(frame, catalog::wrong_operands, span, sign,
                   fmt::format("{} and {}", describe(ev, left), describe(ev, right)));
}

bool report_secret_operand(Evaluator& ev, Operator op, const Value& left, const Value& right, Span span,
                           const Frame& frame) {
  if (left.is_none() || right.is_none()) return false;  // Whether an optional secret is set reveals nothing.
  if (!contains_secret(ev, left) && !contains_secret(ev, right)) return false;
  report_operands(ev, spelling(op), left, right, span, frame)
      .with_hint("a secret can only be passed on; it cannot be compared");
  return true;
}

EvalResult evaluate_in(Evaluator& ev, const Value& container, const Value& item, Span span,
                       const Frame& frame) {
  if (const auto* list = container.get<model::List>()) {
    for (const auto& candidate : *list) {
      if (values_equal(ev, candidate, item)) return Value{true, span};
    }
    return Value{false, span};
  }
  const auto key = string_form(ev, item);
  if (const auto* map = container.get<model::Map>(); map != nullptr && key) {
    return Value{map->contains(*key), span};
  }
  report_operands(ev, "in", item, container, span, frame)
      .with_hint("`in` tests for an element of a list or a key of a map");
  return std::nullopt;
}

EvalResult evaluate_range(Evaluator& ev, const Value& from, const Value& to, Span span, const Frame& frame) {
  const auto* first = from.get<std::int64_t>();
  const auto* last = to.get<std::int64_t>();
  if (first == nullptr || last == nullptr) {
    report_operands(ev, "..", from, to, span, frame).with_hint("both ends of a range must be integers");
    return std::nullopt;
  }
  model::List items;
  const auto count = subtract(*last, *first);
  if (!count ||
      !ev.budget().spend_bytes(*count < 0 ? 0 : static_cast<std::size_t>(*count) * value_cost, span)) {
    return std::nullopt;
  }
  for (std::int64_t i = 0; i <= *count; ++i) items.push_back(Value{*first + i, span});
  return model::make_shared_value(std::move(items), span);
}

/// Replaces `a / b` with `div(a, b)`, if both are positive integers and the result is not 0.
diagnostics::Fix div_call_fix(const Value& left, const Value& right, Span span, std::string_view text) {
  const auto* dividend = left.get<std::int64_t>();
  const auto* divisor = right.get<std::int64_t>();
  if (dividend == nullptr || divisor == nullptr || *divisor < 1 || *dividend < *divisor) return {};
  const auto sign = text.rfind(" / ");
  if (sign == std::string_view::npos) return {};
  return diagnostics::replacement_fix(
      span, fmt::format("div({}, {})", text.substr(0, sign), text.substr(sign + 3)));
}

std::string_view division_hint(const Value& left) {
  if (left.get<model::Bytes>() != nullptr) {
    return "a size must be a whole number of bytes; use `div(mib(SIZE), 3) * 1MiB` to round down";
  }
  if (left.get<model::Duration>() != nullptr) {
    return "a duration must be a whole number of milliseconds; use `div(seconds(TIME), 3) * 1s` to round "
           "down";
  }
  return "numbers have at most six decimal places and are never rounded; use `div` and `mod` for integer "
         "division";
}

void report_wrong_arithmetic(Evaluator& ev, Operator op, const Value& left, const Value& right, Span span,
                             const Frame& frame) {
  auto& diagnostic = report_operands(ev, spelling(op), left, right, span, frame);
  diagnostic.with_note(left.span, "the left operand").with_note(right.span, "the right operand");
  const bool strings = left.get<std::string>() != nullptr || right.get<std::string>() != nullptr;
  if (op == Operator::add && strings) {
    diagnostic.with_hint("use interpolation to concatenate strings: \"\\(a)\\(b)\"");
  }
  if (op == Operator::add && left.get<model::List>() != nullptr) {
    diagnostic.with_hint("use `concat(a, b)` to concatenate lists");
  }
}

EvalResult evaluate_arithmetic(Evaluator& ev, Operator op, const Value& left, const Value& right, Span span,
                               const Frame& frame) {
  auto outcome = apply_operator(op, left, right);
  if (auto* data = std::get_if<Value::Data>(&outcome)) return Value{std::move(*data), span};
  switch (std::get<ArithmeticError>(outcome)) {
    case ArithmeticError::division_by_zero:
      ev.report(frame, catalog::division_by_zero, span);
      break;
    case ArithmeticError::inexact:
      ev.report(frame, catalog::inexact, span, fmt::format("the result of `{}`", spelling(op)))
          .with_hint(std::string(division_hint(left)))
          .with_fix(div_call_fix(left, right, span, ev.sources().text(span)));
      break;
    case ArithmeticError::wrong_operands:
      report_wrong_arithmetic(ev, op, left, right, span, frame);
      break;
  }
  return std::nullopt;
}

}  // namespace

bool contains_secret(Evaluator& ev, const Value& value) {
  auto remaining = ev.budget().limits().compared;
  return search_secret(ev, value, remaining);
}

bool values_equal(Evaluator& ev, const Value& left, const Value& right) {
  const auto limit = ev.budget().limits().compared;
  if (count_elements(left, limit) >= limit) {  // Sharing can make a value exponentially large.
    ev.budget().exceed(left.span, fmt::format("{} elements in a comparison", limit), "compared");
    return false;
  }
  if (left.get<HostId>() != nullptr && right.get<std::string>() != nullptr) {
    return string_form(ev, left) == *right.get<std::string>();
  }
  if (right.get<HostId>() != nullptr && left.get<std::string>() != nullptr) {
    return values_equal(ev, right, left);
  }
  if (model::same(left, right)) return true;
  const auto less_equal = apply_operator(Operator::less_equal, left, right),
             greater_equal = apply_operator(Operator::greater_equal, left, right);
  const auto holds = [](const auto& outcome) {
    const auto* data = std::get_if<Value::Data>(&outcome);
    return data != nullptr && std::get<bool>(*data);
  };
  return holds(less_equal) && holds(greater_equal);
}

EvalResult evaluate_binary(Evaluator& ev, Operator op, const Value& left, const Value& right, Span span,
                           const Frame& frame) {
  switch (op) {
    case Operator::equal:
    case Operator::not_equal:
      if (report_secret_operand(ev, op, left, right, span, frame)) return std::nullopt;
      if (is_never_equal(left, right)) {
        ev.report(frame, catalog::never_equal, span, scalar_category(left), scalar_category(right))
            .as_harm(string_form(ev, left) == string_form(ev, right))  // otherwise the result is as intended
            .with_hint("strings are quoted, but numbers, `true` and `false` are not");
      }
      return Value{values_equal(ev, left, right) == (op == Operator::equal), span};
    case Operator::in:
      if (report_secret_operand(ev, op, left, right, span, frame)) return std::nullopt;
      return evaluate_in(ev, right, left, span, frame);
    case Operator::range:
      return evaluate_range(ev, left, right, span, frame);
    default:
      return evaluate_arithmetic(ev, op, left, right, span, frame);
  }
}

std::string_view spelling(Operator op) {
  switch (op) {
    case Operator::or_:
      return "or";
    case Operator::and_:
      return "and";
    case Operator::equal:
      return "==";
    case Operator::not_equal:
      return "!=";
    case Operator::less:
      return "<";
    case Operator::less_equal:
      return "<=";
    case Operator::greater:
      return ">";
    case Operator::greater_equal:
      return ">=";
    case Operator::in:
      return "in";
    case Operator::range:
      return "..";
    case Operator::add:
      return "+";
    case Operator::subtract:
      return "-";
    case Operator::multiply:
      return "*";
    case Operator::divide:
      return "/";
  }
  return "";
}

}  // namespace herdc::sema
