#include "compiler/eval/builtins/operations.h"

#include <fmt/format.h>

#include <algorithm>

#include "compiler/base/text.h"
#include "compiler/eval/builtins/operators.h"

namespace herdc::sema {

using ast::Operator;

namespace {

/// How many values `value` consists of; counting stops at `limit`.
std::size_t part_count(const Value& value, std::size_t limit) {
  std::size_t count = 1;
  const auto add = [&](const Value& part) {
    if (count < limit) count += part_count(part, limit - count);
  };
  if (const auto* list = value.get<model::List>())
    for (const auto& item : *list) add(item);
  if (const auto* map = value.get<model::Map>())
    for (const auto& [key, item] : *map) add(item);
  return count;
}

/// "" for what may well be held against something else.
std::string_view sort_of(const Value& value) {
  if (value.get<std::string>() != nullptr) return "text";
  if (value.get<bool>() != nullptr) return "a bool";
  return value.get<std::int64_t>() != nullptr || value.get<Decimal>() != nullptr ? "a number" : "";
}

/// `"true" == true`, `1 == "1"`: nobody asks that who knows the answer. Other text may be one of several
/// kinds of data.
bool looks_equal(const Value& text, std::string_view other) {
  const auto* written = text.get<std::string>();
  if (written == nullptr) return true;
  return other == "a number" ? parse_integer(*written).has_value()
                             : *written == "true" || *written == "false";
}

bool is_never_equal(const Value& left, const Value& right) {
  const auto a = sort_of(left), b = sort_of(right);
  return a != b && !a.empty() && !b.empty() && looks_equal(left, b) && looks_equal(right, a);
}

/// Looks at `parts` parts at most.
bool holds_secret(Evaluator& evaluator, const Value& value, std::size_t& parts) {
  if (parts == 0) return false;
  --parts;
  if (const auto* id = value.get<DeclId>())
    return evaluator.entity(*id).blueprint->kind == schema::BlockType::secret;
  if (const auto* list = value.get<model::List>())
    return std::any_of(list->begin(), list->end(),
                       [&](const Value& item) { return holds_secret(evaluator, item, parts); });
  const auto* map = value.get<model::Map>();
  return map != nullptr && std::any_of(map->begin(), map->end(), [&](const auto& item) {
           return holds_secret(evaluator, item.second, parts);
         });
}

}  // namespace

bool holds_secret(Evaluator& evaluator, const Value& value) {
  auto parts = evaluator.budget().limits().compared;
  return holds_secret(evaluator, value, parts);
}

bool equal(Evaluator& evaluator, const Value& left, const Value& right) {
  const auto most = evaluator.budget().limits().compared;
  if (part_count(left, most) >= most) {  // shared parts may stand for any number of them
    evaluator.budget().exceed(left.span, fmt::format("{} parts to compare", most), "compared");
    return false;
  }
  if (left.get<HostId>() != nullptr && right.get<std::string>() != nullptr)
    return evaluator.text_form(left) == *right.get<std::string>();
  if (right.get<HostId>() != nullptr && left.get<std::string>() != nullptr)
    return equal(evaluator, right, left);
  if (model::same(left, right)) return true;
  const auto less_equal = apply_operator(Operator::less_equal, left, right),
             greater_equal = apply_operator(Operator::greater_equal, left, right);
  const auto holds = [](const auto& outcome) {
    const auto* data = std::get_if<Value::Data>(&outcome);
    return data != nullptr && std::get<bool>(*data);
  };
  return holds(less_equal) && holds(greater_equal);
}

namespace {

diagnostics::Diagnostic& report_operands(Evaluator& evaluator, std::string_view sign, const Value& left,
                                         const Value& right, Span span, const Frame& frame) {
  return evaluator.report(frame, catalog::wrong_operands, span, sign, evaluator.describe(left),
                          evaluator.describe(right));
}

bool refuses_secrets(Evaluator& evaluator, Operator op, const Value& left, const Value& right, Span span,
                     const Frame& frame) {
  if (!holds_secret(evaluator, left) && !holds_secret(evaluator, right)) return false;
  report_operands(evaluator, spelling(op), left, right, span, frame)
      .with_hint("a secret is handed on, and nothing depends on it");
  return true;
}

EvalResult contains(Evaluator& evaluator, const Value& container, const Value& item, Span span,
                    const Frame& frame) {
  if (const auto* list = container.get<model::List>()) {
    for (const auto& candidate : *list)
      if (equal(evaluator, candidate, item)) return Value{true, span};
    return Value{false, span};
  }
  const auto key = evaluator.text_form(item);
  if (const auto* map = container.get<model::Map>(); map != nullptr && key)
    return Value{map->contains(*key), span};
  report_operands(evaluator, "in", item, container, span, frame)
      .with_hint("`in` looks for a member of a list or a key of a map");
  return std::nullopt;
}

EvalResult range(Evaluator& evaluator, const Value& from, const Value& to, Span span, const Frame& frame) {
  const auto* first = from.get<std::int64_t>();
  const auto* last = to.get<std::int64_t>();
  if (first == nullptr || last == nullptr) {
    report_operands(evaluator, "..", from, to, span, frame).with_hint("a range runs over integers");
    return std::nullopt;
  }
  model::List items;
  const auto count = subtract(*last, *first);
  if (!count ||
      !evaluator.budget().spend_bytes(*count < 0 ? 0 : static_cast<std::size_t>(*count) * value_cost, span))
    return std::nullopt;
  for (std::int64_t i = 0; i <= *count; ++i) items.push_back(Value{*first + i, span});
  return model::make_shared_value(std::move(items), span);
}

/// `a / b`: `div(a, b)`.
diagnostics::Fix as_division(Span place, std::string_view text) {
  const auto sign = text.rfind(" / ");
  if (sign == std::string_view::npos) return {};
  return diagnostics::replacement_fix(
      place, fmt::format("div({}, {})", text.substr(0, sign), text.substr(sign + 3)));
}

/// How to divide what does not go in whole parts.
std::string_view division_hint(const Value& left) {
  if (left.get<model::Bytes>() != nullptr) return "bytes are whole; `div(mib(SIZE), 3) * 1MiB` rounds down";
  if (left.get<model::Duration>() != nullptr)
    return "durations are whole; `div(seconds(TIME), 3) * 1s` rounds down";
  return "numbers are exact, with six fractional digits; `div` and `mod` divide whole ones";
}

void refuse_operands(Evaluator& evaluator, Operator op, const Value& left, const Value& right, Span span,
                     const Frame& frame) {
  auto& diagnostic = report_operands(evaluator, spelling(op), left, right, span, frame);
  diagnostic.with_note(left.span, "the left side").with_note(right.span, "the right side");
  const bool texts = left.get<std::string>() != nullptr || right.get<std::string>() != nullptr;
  if (op == Operator::add && texts) diagnostic.with_hint("texts are joined by interpolation: \"\\(a)\\(b)\"");
  if (op == Operator::add && left.get<model::List>() != nullptr)
    diagnostic.with_hint("`concat(a, b)` joins lists");
}

EvalResult arithmetic(Evaluator& evaluator, Operator op, const Value& left, const Value& right, Span span,
                      const Frame& frame) {
  auto outcome = apply_operator(op, left, right);
  if (auto* data = std::get_if<Value::Data>(&outcome)) return Value{std::move(*data), span};
  switch (std::get<Refusal>(outcome)) {
    case Refusal::division_by_zero:
      evaluator.report(frame, catalog::division_by_zero, span);
      break;
    case Refusal::inexact:
      evaluator.report(frame, catalog::inexact, span, fmt::format("the result of `{}`", spelling(op)))
          .with_hint(std::string(division_hint(left)))
          .with_fix(left.get<std::int64_t>() == nullptr ? diagnostics::Fix{}
                                                        : as_division(span, evaluator.sources().text(span)));
      break;
    case Refusal::wrong_operands:
      refuse_operands(evaluator, op, left, right, span, frame);
      break;
  }
  return std::nullopt;
}

}  // namespace

EvalResult combine(Evaluator& evaluator, Operator op, const Value& left, const Value& right, Span span,
                   const Frame& frame) {
  switch (op) {
    case Operator::equal:
    case Operator::not_equal:
      if (refuses_secrets(evaluator, op, left, right, span, frame)) return std::nullopt;
      if (is_never_equal(left, right))
        evaluator.report(frame, catalog::never_equal, span, sort_of(left), sort_of(right))
            .with_hint("text is quoted, numbers and `true` are not");
      return Value{equal(evaluator, left, right) == (op == Operator::equal), span};
    case Operator::in:
      if (refuses_secrets(evaluator, op, left, right, span, frame)) return std::nullopt;
      return contains(evaluator, right, left, span, frame);
    case Operator::range:
      return range(evaluator, left, right, span, frame);
    default:
      return arithmetic(evaluator, op, left, right, span, frame);
  }
}

}  // namespace herdc::sema
