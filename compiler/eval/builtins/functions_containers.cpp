#include <algorithm>
#include <array>

#include "compiler/base/text.h"
#include "compiler/base/utf8.h"
#include "compiler/eval/builtins/given.h"
#include "compiler/eval/builtins/operations.h"
#include "compiler/eval/builtins/operators.h"

namespace herdc::sema {
namespace {

using ast::Operator;
using model::List;
using model::Map;

EvalResult count_of(const CallContext& given) {
  if (const auto* list = given[0].get<List>()) return given.give(static_cast<std::int64_t>(list->size()));
  if (const auto* map = given[0].get<Map>()) return given.give(static_cast<std::int64_t>(map->size()));
  if (const auto* text = given[0].get<std::string>())
    return given.give(static_cast<std::int64_t>(utf8::length(*text)));
  return given.wrong(0, "a list, a map or text");
}

EvalResult sum_of(const CallContext& given) {
  const auto* list = given.list(0);
  if (list == nullptr) return std::nullopt;
  if (list->empty()) return given.give(std::int64_t{0});
  const auto& first = list->front();
  if (!first.get<std::int64_t>() && !first.get<Decimal>() && !first.get<model::Bytes>() &&
      !first.get<model::Duration>())
    return given.wrong(0, "a list of numbers, of bytes or of durations");
  Value total = list->front();
  for (std::size_t i = 1; i < list->size(); ++i) {
    auto next = apply_operator(Operator::add, total, (*list)[i]);
    if (const auto* refusal = std::get_if<Refusal>(&next))
      return *refusal == Refusal::inexact ? given.inexact()
                                          : given.wrong(0, "numbers, bytes or durations of one kind");
    total.data = std::get<Value::Data>(next);
  }
  return given.give(total.data);
}

/// The element that comes first by `op`, of one list or of all arguments.
EvalResult extreme(const CallContext& given, Operator op) {
  const List all =
      given.size() == 1 && given[0].get<List>() != nullptr ? *given[0].get<List>() : List(given.arguments);
  if (all.empty()) return given.wrong(0, "a list that is not empty");
  const auto* best = &all.front();
  for (const auto& item : all) {
    const auto better = apply_operator(op, item, *best);
    const auto* data = std::get_if<Value::Data>(&better);
    if (data == nullptr) return given.wrong(0, "numbers, texts, bytes or durations of one kind");
    if (std::get<bool>(*data)) best = &item;
  }
  return given.give(best->data);
}

EvalResult min_of(const CallContext& given) {
  return extreme(given, Operator::less);
}

EvalResult max_of(const CallContext& given) {
  return extreme(given, Operator::greater);
}

EvalResult distinct_of(const CallContext& given) {
  const auto* list = given.list(0);
  if (list == nullptr) return std::nullopt;
  if (holds_secret(given.evaluator, given[0])) return given.wrong(0, "a list without secrets");
  List result;
  for (const auto& item : *list) {
    if (!given.evaluator.budget().spend_bytes(result.size(), given.span))
      return std::nullopt;  // comparing costs time too
    const bool known = std::any_of(result.begin(), result.end(),
                                   [&](const Value& v) { return equal(given.evaluator, v, item); });
    if (!known) result.push_back(item);
  }
  return given.give(std::move(result));
}

/// Natural order for texts and hosts, by value for the rest.
EvalResult sort_list(const CallContext& given) {
  const auto* list = given.list(0);
  if (list == nullptr) return std::nullopt;
  if (holds_secret(given.evaluator, given[0])) return given.wrong(0, "a list without secrets");
  List result = *list;
  bool failed = false;
  std::stable_sort(result.begin(), result.end(), [&](const Value& a, const Value& b) {
    const auto left = a.get<std::int64_t>() != nullptr ? std::nullopt : given.evaluator.text_form(a);
    const auto right = b.get<std::int64_t>() != nullptr ? std::nullopt : given.evaluator.text_form(b);
    if (left && right && a.get<Decimal>() == nullptr) return natural_less(*left, *right);
    const auto less = apply_operator(Operator::less, a, b);
    const auto* data = std::get_if<Value::Data>(&less);
    failed |= data == nullptr;
    return data != nullptr && std::get<bool>(*data);
  });
  return failed ? given.wrong(0, "numbers, texts, hosts, bytes or durations of one kind")
                : given.give(std::move(result));
}

EvalResult flatten_list(const CallContext& given) {
  const auto* list = given.list(0);
  if (list == nullptr) return std::nullopt;
  List result;
  for (const auto& item : *list) {
    const auto* inner = item.get<List>();
    if (inner == nullptr) return given.wrong(0, "a list of lists");
    if (!given.evaluator.budget().spend_bytes(inner->size() * value_cost, given.span)) return std::nullopt;
    result.insert(result.end(), inner->begin(), inner->end());
  }
  return given.give(std::move(result));
}

EvalResult concat_lists(const CallContext& given) {
  List result;
  for (std::size_t i = 0; i < given.size(); ++i) {
    const auto* list = given.list(i);
    if (list == nullptr || !given.evaluator.budget().spend_bytes(list->size() * value_cost, given.span))
      return std::nullopt;
    result.insert(result.end(), list->begin(), list->end());
  }
  return given.give(std::move(result));
}

/// Later maps win.
EvalResult merge_maps(const CallContext& given) {
  Map result;
  std::uint32_t next = 0;
  for (std::size_t i = 0; i < given.size(); ++i) {
    const auto* map = given.map(i);
    if (map == nullptr || !given.evaluator.budget().spend_bytes(map->size() * value_cost, given.span))
      return std::nullopt;
    for (const auto* entry : model::in_written_order(*map))
      model::set_entry(result, entry->first, entry->second, next);
  }
  return given.give(std::move(result));
}

EvalResult keys_of(const CallContext& given) {
  const auto* map = given.map(0);
  if (map == nullptr) return std::nullopt;
  List result;
  for (const auto& [key, value] : *map) result.push_back(Value{key, given.span});
  return given.give(std::move(result));
}

EvalResult values_of(const CallContext& given) {
  const auto* map = given.map(0);
  if (map == nullptr) return std::nullopt;
  List result;
  for (const auto& [key, value] : *map) result.push_back(value);
  return given.give(std::move(result));
}

EvalResult get_element(const CallContext& given) {
  const auto* map = given.map(0);
  if (map == nullptr) return std::nullopt;
  const auto key = given.evaluator.text_form(given[1]);
  if (!key) return given.wrong(1, "a key");
  const auto found = map->find(*key);
  return found == map->end() ? given[2] : found->second;
}

EvalResult fold_truth(const CallContext& given, bool stop) {
  const auto* list = given.list(0);
  if (list == nullptr) return std::nullopt;
  bool result = !stop;
  for (const auto& item : *list) {
    const auto* truth = item.get<bool>();
    if (truth == nullptr) return given.wrong(0, "a list of true and false");
    if (*truth == stop) result = stop;
  }
  return given.give(result);
}

EvalResult any_of(const CallContext& given) {
  return fold_truth(given, true);
}

EvalResult all_of(const CallContext& given) {
  return fold_truth(given, false);
}

constexpr std::array container_table = {
    Builtin{"count", count_of, nullptr},       Builtin{"sum", sum_of, nullptr},
    Builtin{"min", min_of, nullptr},           Builtin{"max", max_of, nullptr},
    Builtin{"distinct", distinct_of, nullptr}, Builtin{"sort", sort_list, nullptr},
    Builtin{"flatten", flatten_list, nullptr}, Builtin{"concat", concat_lists, nullptr},
    Builtin{"merge", merge_maps, nullptr},     Builtin{"keys", keys_of, nullptr},
    Builtin{"values", values_of, nullptr},     Builtin{"get", get_element, nullptr},
    Builtin{"any", any_of, nullptr},           Builtin{"all", all_of, nullptr},
};

}  // namespace

std::span<const Builtin> container_functions() {
  return container_table;
}

}  // namespace herdc::sema
