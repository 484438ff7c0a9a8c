#pragma once

#include <fmt/format.h>

#include "compiler/frontend/eval/describe.h"
#include "compiler/frontend/eval/evaluator.h"

namespace herdc::sema {

/// One call with its evaluated arguments. The typed accessors report a wrong type and return null.
struct CallContext {
  Evaluator& ev;
  const Frame& frame;
  const ast::Call& node;
  Span span;
  const model::List& arguments;

  const Value& operator[](std::size_t i) const { return arguments[i]; }
  std::size_t size() const { return arguments.size(); }

  template <class T>
  const T* argument(std::size_t i, std::string_view expected) const {
    const auto* value = arguments[i].get<T>();
    if (value == nullptr) wrong_argument(i, expected);
    return value;
  }
  const std::string* string(std::size_t i) const { return argument<std::string>(i, "a string"); }
  const std::int64_t* integer(std::size_t i) const { return argument<std::int64_t>(i, "an integer"); }
  const model::List* list(std::size_t i) const { return argument<model::List>(i, "a list"); }
  const model::Map* map(std::size_t i) const { return argument<model::Map>(i, "a map"); }

  bool spend_bytes(std::size_t bytes) const { return ev.budget().spend_bytes(bytes, span); }
  EvalResult result(Value::Data data) const { return Value{std::move(data), span}; }
  EvalResult result(model::List list) const { return model::make_shared_value(std::move(list), span); }
  EvalResult result(model::Map map) const { return model::make_shared_value(std::move(map), span); }
  EvalResult string_result(std::string text) const {
    return spend_bytes(text.size()) ? result(Value::Data(std::move(text))) : std::nullopt;
  }

  EvalResult wrong_argument(std::size_t i, std::string_view expected) const {
    ev.report(frame, catalog::wrong_argument, node.arguments[i].span, node.function.text, expected,
              describe(ev, arguments[i]));
    return std::nullopt;
  }
  EvalResult inexact() const {
    ev.report(frame, catalog::inexact, span, fmt::format("the result of `{}`", node.function.text));
    return std::nullopt;
  }
};

}  // namespace herdc::sema
