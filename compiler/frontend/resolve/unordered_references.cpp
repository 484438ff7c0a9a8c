#include "compiler/frontend/resolve/unordered_references.h"

#include <algorithm>

namespace herdc::sema {
namespace {

using schema::Type;

bool contains_references(const Type& type) {
  if (type.form == Type::Form::reference) return true;
  if (type.form == Type::Form::record) {
    const auto& fields = schema::info(type.shapes.front()).fields;
    return std::any_of(fields.begin(), fields.end(),
                       [](schema::FieldId id) { return contains_references(schema::info(id).type); });
  }
  return std::any_of(type.element.begin(), type.element.end(), contains_references);
}

/// Finds `unordered` calls whose result becomes the value or one of its elements.
struct Finder {
  std::vector<Span> found = {};

  void search(const ast::Expr& expr) {
    std::visit([&](const auto& node) { visit(node, expr.span); }, expr.node);
  }
  void visit(const ast::Call& call, Span span) {
    if (call.function.text == "unordered") return found.push_back(span);
    for (const auto& argument : call.arguments) search(argument);
  }
  void visit(const ast::List& list, Span) {
    for (const auto& item : list.items) search(item);
  }
  void visit(const ast::Map& map, Span) {
    for (const auto& entry : map.entries) search(entry.value);
  }
  void visit(const ast::Comprehension& node, Span) { search(*node.value); }
  void visit(const ast::If& node, Span) {
    search(*node.then);
    search(*node.otherwise);
  }
  template <class Other>
  void visit(const Other&, Span) {}
};

std::vector<Span> unordered_in(const ast::Expr& value, const Type& type) {
  Finder finder;
  finder.search(value);
  return !finder.found.empty() && contains_references(type) ? finder.found : std::vector<Span>{};
}

}  // namespace

bool has_misplaced_unordered(const ast::Expr& value, const Type& type) {
  return !unordered_in(value, type).empty();
}

void check_unordered(const ast::Expr& value, const Type& type, std::string_view field, DiagnosticSink& sink) {
  for (const auto span : unordered_in(value, type)) {
    if (field == "after" || field == "after_start") {
      sink.report(catalog::unordered_reference, span, field, "which defines the start order")
          .with_hint("remove `unordered` to start after it, or omit it from `" + std::string(field) +
                     "` to start independently")
          .with_hint(
              "reading a value also creates a dependency; write `unordered(x.value)` where it is read");
    } else {
      sink.report(catalog::unordered_reference, span, field, "which expects a declaration")
          .with_hint("remove `unordered`; it only applies to a value that is read from a service")
          .with_fix({"remove `unordered`", false, {{span, "", "unordered"}}});
    }
  }
}

}  // namespace herdc::sema
