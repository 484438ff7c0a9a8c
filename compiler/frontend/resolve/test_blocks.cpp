#include "compiler/frontend/resolve/test_blocks.h"

#include <fmt/format.h>

#include <algorithm>

namespace herdc::sema {
namespace {

const std::string* constant_text(const ast::Expr& expr) {
  const auto* text = std::get_if<ast::String>(&expr.node);
  return text == nullptr ? nullptr : text->constant();
}

void report_not_literal(const ast::Expr& expr, std::string_view field, std::string_view wanted,
                        DiagnosticSink& sink) {
  sink.report(catalog::wrong_type, expr.span, field, wanted, "another expression")
      .with_hint("use a literal, because this setting is read before evaluation");
}

void add_code(const ast::Expr& expr, TestBlock& test, DiagnosticSink& sink) {
  const auto* text = constant_text(expr);
  if (text == nullptr) return report_not_literal(expr, "diagnostics", "quoted diagnostic codes", sink);
  const auto code = diagnostics::find_code(*text);
  if (code) {
    test.diagnostics.push_back(*code);
  } else {
    sink.report(catalog::unknown_code, expr.span, *text)
        .with_hint("use the code that precedes the message, such as HERD4110");
  }
}

void read_codes(const ast::Expr& value, TestBlock& test, DiagnosticSink& sink) {
  const auto* list = std::get_if<ast::List>(&value.node);
  if (list == nullptr) return report_not_literal(value, "diagnostics", "a list of codes", sink);
  for (const auto& item : list->items) add_code(item, test, sink);
}

void read_environment(const ast::Expr& value, TestBlock& test, DiagnosticSink& sink) {
  const auto* text = constant_text(value);
  if (text == nullptr) return report_not_literal(value, "environment", "a quoted name", sink);
  test.environment = *text;
}

/// Converts a literal to its `--param` form. Returns std::nullopt for any other expression.
std::optional<std::string> as_argument(const ast::Expr& value) {
  if (const auto* text = constant_text(value)) return *text;
  if (const auto* truth = std::get_if<ast::Bool>(&value.node)) return truth->value ? "true" : "false";
  if (const auto* number = std::get_if<ast::Number>(&value.node)) return number->digits + number->unit;
  const auto* negated = std::get_if<ast::Negate>(&value.node);
  const auto inner = negated == nullptr ? std::nullopt : as_argument(*negated->operand);
  if (inner) return "-" + *inner;
  return std::nullopt;
}

void add_param(const ast::Key& key, const ast::Expr& value, TestBlock& test, DiagnosticSink& sink) {
  const auto* name = std::get_if<ast::Name>(&key.value);
  const auto argument = as_argument(value);
  if (name == nullptr || !argument) {
    return report_not_literal(value, name == nullptr ? "params" : name->text,
                              "a string, a number or a boolean", sink);
  }
  const auto same = [&](const TestBlock::Param& other) { return other.name.text == name->text; };
  if (const auto known = std::find_if(test.params.begin(), test.params.end(), same);
      known != test.params.end()) {
    sink.report(catalog::field_written_twice, name->span, name->text)
        .with_note(known->name.span, "first set here");
  } else {
    test.params.push_back({*name, *argument});
  }
}

void read_params(const ast::Expr& value, TestBlock& test, DiagnosticSink& sink) {
  const auto* map = std::get_if<ast::Map>(&value.node);
  if (map == nullptr) return report_not_literal(value, "params", "a map", sink);
  for (const auto& entry : map->entries) add_param(entry.key, entry.value, test, sink);
}

void read_params(const ast::Block& block, TestBlock& test, DiagnosticSink& sink) {
  if (block.condition) {
    sink.report(catalog::misplaced_item, block.condition->span, "`if`")
        .with_hint("a test's params cannot be conditional; write a second test instead");
  }
  for (const auto& item : block.body.items) {
    if (const auto* field = std::get_if<ast::Field>(&item.node)) {
      add_param(field->key, field->value, test, sink);
    } else if (const auto* inner = std::get_if<ast::Block>(&item.node)) {
      sink.report(catalog::misplaced_item, inner->kind.span, fmt::format("`{} {{ … }}`", inner->kind.text))
          .with_hint("a test's params are strings, numbers or booleans: `NAME = VALUE`");
    }
  }
}

void read_field(const ast::Field& field, TestBlock& test, DiagnosticSink& sink) {
  const auto* name = std::get_if<ast::Name>(&field.key.value);
  if (name == nullptr) return;  // `resolve` reports quoted and unknown fields
  if (name->text == "diagnostics") read_codes(field.value, test, sink);
  if (name->text == "environment") read_environment(field.value, test, sink);
  if (name->text == "params") read_params(field.value, test, sink);
}

void check_test_header(const ast::Block& block, DiagnosticSink& sink) {
  const auto report_error = [&](Span span, std::string_view what) {
    sink.report(catalog::misplaced_item, span, what).with_hint("write `test \"description\" { … }`");
  };
  if (block.for_clause) report_error(block.for_clause->span, "`for`");
  if (block.condition) report_error(block.condition->span, "`if`");
  if (block.from) report_error(block.from->span, "`from`");
}

}  // namespace

std::optional<TestBlock> read_test(const ast::Block& block, DiagnosticSink& sink) {
  const auto* text = block.label ? std::get_if<ast::String>(&block.label->value) : nullptr;
  if (text == nullptr || text->constant() == nullptr || text->constant()->empty()) {
    sink.report(catalog::unnamed_block, block.kind.span, block.kind.text)
        .with_hint("name a test with a quoted description: `test \"description\" { … }`");
    return std::nullopt;
  }
  check_test_header(block, sink);
  TestBlock test{*text->constant(), block.label->span, nullptr, {}};
  for (const auto& item : block.body.items) {
    if (const auto* field = std::get_if<ast::Field>(&item.node)) read_field(*field, test, sink);
    const auto* inner = std::get_if<ast::Block>(&item.node);
    if (inner != nullptr && inner->kind.text == "params") read_params(*inner, test, sink);
  }
  return test;
}

}  // namespace herdc::sema
