#include "compiler/frontend/eval/expressions.h"

#include <fmt/format.h>

#include "compiler/frontend/eval/access.h"
#include "compiler/frontend/eval/builtins/functions.h"
#include "compiler/frontend/eval/builtins/operators.h"
#include "compiler/frontend/eval/describe.h"
#include "compiler/frontend/eval/names.h"
#include "compiler/frontend/eval/string_builder.h"
#include "compiler/model/validation/quantity.h"

namespace herdc::sema {
namespace {

/// Explains why a number literal cannot be represented.
std::string_view literal_range_hint(const ast::Number& number) {
  const bool fraction = number.digits.find('.') != std::string::npos;
  if (number.unit.empty()) {
    return fraction ? "a number has at most six decimal places, and its maximum is 9223372036854.775807"
                    : "the largest integer is 9223372036854775807";
  }
  const bool bytes = number.unit.ends_with('B');
  if (fraction) {
    return bytes ? "it must be a whole number of bytes" : "it must be a whole number of milliseconds";
  }
  return bytes ? "the largest size is 9223372036854775807B" : "the longest duration is 9223372036854775807ms";
}

/// A visitor that evaluates the expression node at `span`.
struct ExprVisitor {
  Evaluator& ev;
  Span span;
  const Frame& frame;

  EvalResult operator()(const ast::None&) const { return Value{{}, span}; }
  EvalResult operator()(const ast::Bool& node) const { return Value{node.value, span}; }
  EvalResult operator()(const ast::NameRef& node) const {
    return count_copy(look_up(ev, node.name, span, frame));
  }
  EvalResult operator()(const ast::Access& node) const {
    return count_copy(evaluate_access(ev, node, frame));
  }
  EvalResult operator()(const ast::Call& node) const { return evaluate_call(ev, node, span, frame); }

  EvalResult operator()(const ast::Number& node) const {
    if (auto data = parse_quantity(node.digits, node.unit)) return Value{std::move(*data), span};
    ev.report(frame, catalog::inexact, span, fmt::format("`{}{}`", node.digits, node.unit))
        .with_hint(std::string(literal_range_hint(node)));
    return std::nullopt;
  }

  EvalResult operator()(const ast::String& node) const {
    StringBuilder result(ev);
    bool failed = false;
    for (const auto& part : node.parts) {
      if (!part.expr) {
        result.add(part);
        continue;
      }
      const auto value = evaluate(ev, **part.expr, frame);
      failed |= !value || !result.add(*value, (*part.expr)->span, frame);
    }
    return failed ? std::nullopt : std::move(result).finish(span);
  }

  EvalResult operator()(const ast::List& node) const {
    model::List items;
    items.reserve(node.items.size());
    for (const auto& item : node.items) {
      if (auto value = evaluate(ev, item, frame)) items.push_back(std::move(*value));
    }
    return items.size() == node.items.size() ? make_container(std::move(items)) : std::nullopt;
  }

  EvalResult operator()(const ast::Map& node) const {
    model::Map entries;
    for (const auto& entry : node.entries) {
      ev.provenance().begin();
      const auto key = evaluate_key(ev, entry.key, frame);
      const auto key_span = ev.provenance().end(entry.key.span);
      auto value = evaluate(ev, entry.value, frame);
      if (!key || !value) continue;
      value->key = key_span;
      value->position = static_cast<std::uint32_t>(entries.size());
      if (!entries.emplace(*key, std::move(*value)).second) {
        ev.report(frame, catalog::duplicate_key, entry.key.span, *key);
      }
    }
    return entries.size() == node.entries.size() ? make_container(std::move(entries)) : std::nullopt;
  }

  EvalResult operator()(const ast::Comprehension& node) const {
    const auto source = evaluate(ev, node.header->source, frame);
    const auto iterations = source ? iterate(ev, *node.header, *source, frame) : std::nullopt;
    if (!iterations) return std::nullopt;
    const ScopedContext scope(ev);
    ev.context().trace = nullptr;  // The body has a different value in each iteration.
    model::List list;
    model::Map map;
    for (const auto& [first, second] : *iterations) {
      const LoopScope body(*node.header, first, second, frame);
      // A map that is derived from a map keeps its written order, although the loop visits the keys sorted.
      const auto position =
          source->get<model::Map>() != nullptr ? second.position : static_cast<std::uint32_t>(map.size());
      ev.provenance().begin();
      const bool ok = add_element(node, body.frame(), position, list, map);
      ev.provenance().end(span);
      if (!ok) return std::nullopt;
    }
    return node.key ? make_container(std::move(map)) : make_container(std::move(list));
  }

  EvalResult operator()(const ast::If& node) const {
    const auto holds = evaluate_condition(ev, *node.condition, "`if`", frame);
    return holds ? evaluate(ev, *holds ? *node.then : *node.otherwise, frame) : std::nullopt;
  }

  EvalResult operator()(const ast::Not& node) const {
    const auto holds = evaluate_condition(ev, *node.operand, "`not`", frame);
    return holds ? EvalResult(Value{!*holds, span}) : std::nullopt;
  }

  EvalResult operator()(const ast::Negate& node) const {
    // The digits of the smallest integer do not fit without their sign, and a subtraction drops trailing
    // zeros.
    if (const auto* literal = std::get_if<ast::Number>(&node.operand->node);
        literal != nullptr && literal->unit.empty()) {
      if (auto negative = parse_quantity("-" + literal->digits, "")) return Value{std::move(*negative), span};
    }
    const auto value = evaluate(ev, *node.operand, frame);
    if (!value) return std::nullopt;
    if (value->get<std::int64_t>() != nullptr || value->get<Decimal>() != nullptr) {
      return evaluate_binary(ev, ast::Operator::subtract, Value{std::int64_t{0}, span}, *value, span, frame);
    }
    ev.report(frame, catalog::wrong_operands, span, "-", describe(ev, *value))
        .with_hint("only numbers can be negated");
    return std::nullopt;
  }

  EvalResult operator()(const ast::Chain& chain) const {
    const auto op = chain.links.front().op;
    if (op == ast::Operator::and_ || op == ast::Operator::or_) return short_circuit(chain, op);
    auto value = evaluate(ev, *chain.first, frame);
    for (const auto& link : chain.links) {
      const auto operand = evaluate(ev, link.operand, frame);
      if (value && operand && link.op == ast::Operator::equal) record_comparison(*value, link.operand);
      value = value && operand ? evaluate_binary(ev, link.op, *value, *operand, span, frame) : std::nullopt;
    }
    ev.provenance().derive_new_elements(value, span);
    return value;
  }

  /// The keys are emitted names, or paths if several clusters could emit the same name. The services that are
  /// generated for proxies are left out.
  EvalResult operator()(const ast::EveryKind& every) const {
    const auto kind = schema::find_kind(every.kind.text);
    const auto* finished = ev.features().model;
    if (!kind || frame.decl == nullptr || !is_policy_or_test(*frame.decl) || finished == nullptr) {
      return std::nullopt;
    }
    const bool by_path = ev.instances().clusters().size() > 1;
    model::Map found;
    for (const auto id : finished->of_kind(*kind)) {
      if (!finished->runners.contains(id)) {
        found[by_path ? ev.instance(id).path : (*finished)[id].name] = Value{id, span};
      }
    }
    return make_container(std::move(found));
  }

 private:
  template <class Container>
  EvalResult make_container(Container container) const {
    if (!ev.budget().spend_bytes(container.size() * value_cost, span)) return std::nullopt;
    return model::make_shared_value(std::move(container), span);
  }

  /// Counts a string against the byte limit, because reading it makes a copy. Containers are shared.
  EvalResult count_copy(EvalResult value) const {
    const auto* string = value ? value->get<std::string>() : nullptr;
    if (string != nullptr && !ev.budget().spend_bytes(string->size(), span)) return std::nullopt;
    return value;
  }

  /// Evaluates one iteration of a comprehension into `list` or `map`. Returns false after an error.
  bool add_element(const ast::Comprehension& node, const Frame& body, std::uint32_t position,
                   model::List& list, model::Map& map) const {
    if (node.condition) {
      const auto selected = evaluate_condition(ev, **node.condition, "the `if` of a comprehension", body);
      if (!selected || !*selected) return selected.has_value();
    }
    auto value = evaluate(ev, *node.value, body);
    if (!value) return false;
    ev.provenance().apply_conditions(*value);
    if (!node.key) {
      list.push_back(std::move(*value));
      return true;
    }
    const auto key = evaluate_to_string(ev, **node.key, body);
    if (!key) return false;
    value->key = ev.provenance().derive((*node.key)->span, {value->span});
    value->position = position;
    if (map.emplace(*key, std::move(*value)).second) return true;
    ev.report(body, catalog::duplicate_key, (*node.key)->span, *key);
    return false;
  }

  /// Evaluates `and` or `or` from left to right and stops early, so that `exists(x) and x.y` is safe.
  EvalResult short_circuit(const ast::Chain& chain, ast::Operator op) const {
    const auto construct = fmt::format("`{}`", spelling(op));
    auto result = evaluate_condition(ev, *chain.first, construct, frame);
    for (const auto& link : chain.links) {
      if (!result || *result == (op == ast::Operator::or_)) break;
      result = evaluate_condition(ev, link.operand, construct, frame);
    }
    return result ? EvalResult(Value{*result, span}) : std::nullopt;
  }

  /// Records `left == "literal"` for `report_misspelled_comparisons`, if `left` comes from a data file.
  void record_comparison(const Value& left, const ast::Expr& right) const {
    const auto* string = left.get<std::string>();
    const auto* literal = std::get_if<ast::String>(&right.node);
    if (string != nullptr && literal != nullptr && literal->constant() != nullptr &&
        ev.files().is_data(left.span)) {
      ev.features().compared_strings[&right].insert(*string);
    }
  }
};

}  // namespace

EvalResult evaluate(Evaluator& ev, const ast::Expr& expr, const Frame& frame) {
  const Budget::Nesting nesting(ev.budget());
  if (!ev.budget().spend_step(expr.span)) return std::nullopt;
  ev.provenance().begin();
  auto value = std::visit(ExprVisitor{ev, expr.span, frame}, expr.node);
  ev.provenance().end(value, expr.span);
  if (auto* trace = ev.context().trace) {
    if (value) {
      trace->values.emplace_back(&expr, *value);
    } else if (trace->failed == nullptr && !std::holds_alternative<ast::NameRef>(expr.node)) {
      trace->failed = &expr;
    }
  }
  return value;
}

std::optional<bool> evaluate_condition(Evaluator& ev, const ast::Expr& expr, std::string_view construct,
                                       const Frame& frame) {
  const auto value = evaluate(ev, expr, frame);
  if (!value || ev.budget().is_exhausted()) return std::nullopt;
  ev.provenance().add_condition(*value);
  if (const auto* holds = value->get<bool>()) return *holds;
  ev.report(frame, catalog::not_a_condition, expr.span, construct, describe(ev, *value));
  return std::nullopt;
}

std::optional<bool> is_block_enabled(Evaluator& ev, const ast::Block& block, const Frame& frame) {
  if (!block.condition) return true;
  return evaluate_condition(ev, *block.condition, "the `if` of a block", frame);
}

std::optional<std::string> evaluate_to_string(Evaluator& ev, const ast::Expr& expr, const Frame& frame) {
  const auto value = evaluate(ev, expr, frame);
  if (!value) return std::nullopt;
  auto string = string_form(ev, *value);
  if (!string) report_no_string_form(ev, *value, expr.span, frame);
  return string;
}

std::optional<std::string> evaluate_key(Evaluator& ev, const ast::Key& key, const Frame& frame) {
  if (const auto* name = std::get_if<ast::Name>(&key.value)) return name->text;
  const auto value = ExprVisitor{ev, key.span, frame}(std::get<ast::String>(key.value));
  return value ? std::optional(*value->get<std::string>()) : std::nullopt;
}

std::optional<std::vector<Iteration>> iterate(Evaluator& ev, const ast::ForClause& loop, const Value& source,
                                              const Frame& frame) {
  std::vector<Iteration> iterations;
  if (const auto* list = source.get<model::List>(); list != nullptr && !loop.second) {
    for (const auto& item : *list) iterations.emplace_back(item, Value{});
    return iterations;
  }
  if (const auto* map = source.get<model::Map>()) {
    for (const auto& [key, value] : *map) {
      iterations.emplace_back(Value{key, ev.provenance().derive(loop.source.span, {value.key_span()})},
                              value);
    }
    return iterations;
  }
  ev.report(frame, catalog::wrong_type, loop.source.span, "for",
            loop.second ? "a map when it has two variables" : "a list, a range or a map",
            describe(ev, source));
  return std::nullopt;
}

LoopScope::LoopScope(const ast::ForClause& loop, const Value& first, const Value& second, const Frame& outer)
    : first_{loop.first.text, &first, outer.locals},
      second_{loop.second ? loop.second->text : std::string_view{}, &second, &first_},
      frame_{outer.module, outer.decl, outer.instance, loop.second ? &second_ : &first_} {}

std::optional<std::string> element_key(Evaluator& ev, const Value& key, Span span, const Frame& frame) {
  const auto* string = key.get<std::string>();
  if (string != nullptr && string->empty()) {
    ev.report(frame, catalog::bad_name, span, "", "an element", "it is empty");
    return std::nullopt;
  }
  if (string != nullptr || key.get<std::int64_t>() != nullptr || key.get<HostId>() != nullptr) {
    return string_form(ev, key);
  }
  ev.report(frame, catalog::wrong_type, span, "for", "strings, integers or hosts as element names",
            describe(ev, key));
  return std::nullopt;
}

void report_misspelled_comparisons(Evaluator& ev) {
  for (const auto& [expr, strings] : ev.features().compared_strings) {
    const auto& literal = *std::get<ast::String>(expr->node).constant();
    if (strings.contains(literal)) continue;
    const auto suggestion = did_you_mean(literal, {strings.begin(), strings.end()});
    if (suggestion.sure) {
      ev.sink()
          .report(catalog::never_equal, expr->span, "the value from the data file",
                  fmt::format("\"{}\"", literal))
          .with_hint(suggestion);
    }
  }
}

}  // namespace herdc::sema
