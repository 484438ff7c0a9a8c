#pragma once

#include <fmt/format.h>

#include <span>

#include "compiler/eval/builtins/functions.h"
#include "compiler/eval/evaluator.h"

namespace herdc::sema {

/// One call with all that a function needs to answer or to complain.
struct CallContext {
  Evaluator& evaluator;
  const Frame& frame;
  const ast::Call& call;
  Span span;
  const Arguments& arguments;

  const Value& operator[](std::size_t i) const { return arguments[i]; }
  std::size_t size() const { return arguments.size(); }

  EvalResult give(Value::Data data) const { return Value{std::move(data), span}; }
  EvalResult give(model::List list) const { return model::make_shared_value(std::move(list), span); }
  EvalResult give(model::Map map) const { return model::make_shared_value(std::move(map), span); }
  EvalResult give_text(std::string text) const {
    if (!evaluator.budget().spend_bytes(text.size(), span)) return std::nullopt;
    return Value{std::move(text), span};
  }
  EvalResult wrong(std::size_t i, std::string_view wanted) const {
    evaluator.report(frame, catalog::wrong_argument, call.arguments[i].span, call.function.text, wanted,
                     evaluator.describe(arguments[i]));
    return std::nullopt;
  }
  EvalResult inexact() const {
    evaluator.report(frame, catalog::inexact, span, fmt::format("the result of `{}`", call.function.text));
    return std::nullopt;
  }
  template <class T>
  const T* take(std::size_t i, std::string_view wanted) const {
    const auto* value = arguments[i].get<T>();
    if (value == nullptr) wrong(i, wanted);
    return value;
  }
  const std::string* text(std::size_t i) const { return take<std::string>(i, "text"); }
  const std::int64_t* integer(std::size_t i) const { return take<std::int64_t>(i, "an integer"); }
  const model::List* list(std::size_t i) const { return take<model::List>(i, "a list"); }
  const model::Map* map(std::size_t i) const { return take<model::Map>(i, "a map"); }
};

// The built-in functions by subject, each with its rows for the table.
std::span<const Builtin> text_functions();
std::span<const Builtin> container_functions();
std::span<const Builtin> number_functions();
std::span<const Builtin> data_functions();
std::span<const Builtin> special_forms();

}  // namespace herdc::sema
