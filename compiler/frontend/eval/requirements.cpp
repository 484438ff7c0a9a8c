#include "compiler/frontend/eval/requirements.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "compiler/frontend/eval/describe.h"
#include "compiler/frontend/eval/expressions.h"
#include "compiler/frontend/eval/instantiate.h"
#include "compiler/frontend/eval/names.h"
#include "compiler/support/base/utf8.h"

namespace herdc::sema {
namespace {

/// Returns the source at `span` on one line, truncated for use in a message.
std::string source_excerpt(const Evaluator& ev, Span span) {
  constexpr std::size_t max_characters = 60;
  std::string line;
  for (const char c : ev.sources().text(span)) {
    if (c != ' ' && c != '\t' && c != '\r' && c != '\n') {
      line += c;
    } else if (!line.empty() && line.back() != ' ') {
      line += ' ';
    }
  }
  return utf8::shortened(line, max_characters);
}

bool is_literal(const ast::Expr& expr) {
  if (const auto* list = std::get_if<ast::List>(&expr.node)) {
    return std::ranges::all_of(list->items, is_literal);
  }
  if (const auto* map = std::get_if<ast::Map>(&expr.node)) {
    return std::ranges::all_of(map->entries, is_literal, &ast::MapEntry::value);
  }
  if (const auto* string = std::get_if<ast::String>(&expr.node)) return string->constant() != nullptr;
  if (const auto* negate = std::get_if<ast::Negate>(&expr.node)) return is_literal(*negate->operand);
  return std::holds_alternative<ast::None>(expr.node) || std::holds_alternative<ast::Bool>(expr.node) ||
         std::holds_alternative<ast::Number>(expr.node);
}

/// The evaluation of one `require` condition.
struct ConditionResult {
  std::optional<bool> holds;  ///< empty if it could not be evaluated
  Dependencies dependencies;
  Trace trace;
};

ConditionResult evaluate_requirement(Evaluator& ev, const ast::Require& require, const Frame& frame) {
  ConditionResult result;
  const ScopedContext context(ev, root_context(ev, frame.instance, result.dependencies));
  ev.context().trace = &result.trace;
  result.holds = evaluate_condition(ev, require.condition, "`require`", frame);
  if (result.dependencies.varies && !result.holds) {
    const auto span = result.trace.failed != nullptr ? result.trace.failed->span : require.condition.span;
    const auto source = source_excerpt(ev, span);
    ev.report(frame, catalog::varying_read, span, source, "a requirement")
        .with_hint(fmt::format("use `at({}, \"HOST\")` to read the value on one host", source));
  }
  return result;
}

/// Returns the distinct subexpressions of a failed condition with their values, in source order and outermost
/// first. Literals and names of declarations are left out, because their values are obvious.
std::vector<diagnostics::Part> subexpression_values(const Evaluator& ev, const ast::Require& require,
                                                    Trace trace) {
  std::ranges::stable_sort(trace.values, [](const auto& a, const auto& b) {
    const auto &left = a.first->span, &right = b.first->span;
    return left.begin != right.begin ? left.begin < right.begin : left.end > right.end;
  });
  std::vector<diagnostics::Part> parts;
  std::set<std::string> shown;
  for (const auto& [expr, value] : trace.values) {
    const bool names_declaration =
        std::holds_alternative<ast::NameRef>(expr->node) && value.get<DeclId>() != nullptr;
    if (expr == &require.condition || is_literal(*expr) || names_declaration) continue;
    auto source = source_excerpt(ev, expr->span);
    if (shown.insert(source).second) parts.push_back({std::move(source), format_value(ev, value)});
  }
  return parts;
}

/// Reports a failed requirement of `subject`, such as "service `web`". An empty subject means a policy.
void report_failure(Evaluator& ev, const ast::Require& require, const Frame& frame,
                    const std::string& subject, Trace trace) {
  const auto span = require.condition.span;
  const auto custom = require.message ? evaluate_to_string(ev, *require.message, frame) : std::nullopt;
  const auto message = custom.value_or(fmt::format("`{}`", source_excerpt(ev, span)));
  auto& diagnostic = subject.empty() ? ev.report(frame, catalog::policy_violated, span,
                                                 ev.instance(frame.instance).path, message)
                                     : ev.report(frame, catalog::requirement_failed, span, subject, message);
  diagnostic.parts = subexpression_values(ev, require, std::move(trace));
}

void check_requirement(Evaluator& ev, const ast::Require& require, const Frame& frame,
                       const std::string& subject) {
  const auto mark = ev.sink().mark();
  auto result = evaluate_requirement(ev, require, frame);
  const auto is_invalid = [&](const Read& read) {
    return read.target.valid() && !read.port && !(*ev.features().model)[read.target].valid;
  };
  if (std::ranges::any_of(result.dependencies.reads, is_invalid)) {
    ev.sink().take_since(mark);  // The invalid declaration has its own error.
  } else if (!result.holds) {
    ev.sink().mark_skipped(require.condition.span);
  } else if (!*result.holds) {
    report_failure(ev, require, frame, subject, std::move(result.trace));
  }
}

/// Calls `visit` for each requirement in the body of `param`.
template <class Visit>
void for_each_constraint(const ast::Param& param, const Frame& frame, const Visit& visit) {
  if (!param.body) return;
  for (const auto& item : param.body->items) {
    if (const auto* require = std::get_if<ast::Require>(&item.node)) visit(*require, frame);
  }
}

/// Calls `visit` for each requirement in the layers of `id`, including those of its params.
template <class Visit>
void for_each_requirement(const Evaluator& ev, DeclId id, const Visit& visit) {
  for (const auto& layer : ev.instance(id).layers) {
    for (const auto& item : layer.decl->body->items) {
      const auto frame = body_frame(*layer.decl, id);
      if (const auto* require = std::get_if<ast::Require>(&item.node)) visit(*require, frame);
      if (const auto* param = std::get_if<ast::Param>(&item.node)) for_each_constraint(*param, frame, visit);
    }
  }
}

void check_project_requirements(Evaluator& ev) {
  const Frame scope{ev.symbols().project.get()};
  for (const auto* require : scope.module->requirements) {
    check_requirement(ev, *require, scope, "the project");
  }
  for (const auto& [name, entry] : scope.module->names) {
    if (const auto* param = entry.param) {
      for_each_constraint(*param, scope, [&](const ast::Require& require, const Frame& frame) {
        check_requirement(ev, require, frame, fmt::format("the param `{}`", param->name.text));
      });
    }
  }
}

void check_policy(Evaluator& ev, DeclId id) {
  // Lowering skips the lets of a policy, because they can use `every`.
  ev.instance(id).for_each_item<ast::Binding>(
      id, [&](const ast::Binding& binding, const Frame& scope) { check_binding(ev, binding, scope); });
  for_each_requirement(ev, id, [&](const ast::Require& require, const Frame& frame) {
    check_requirement(ev, require, frame, "");
  });
}

}  // namespace

void check_requirements(Evaluator& ev, const model::Model& model) {
  ev.features().model = &model;
  const bool had_errors = ev.sink().has_errors() || ev.symbols().program->broken;
  for (DeclId id{0}; id.index < model.declarations.size(); ++id.index) {
    if (model[id].kind != schema::BlockType::policy && model[id].valid && model[id].in_use) {
      for_each_requirement(ev, id, [&](const ast::Require& require, const Frame& frame) {
        check_requirement(ev, require, frame, ev.instance(id).title());
      });
    }
  }
  check_project_requirements(ev);
  for (DeclId id{0}; id.index < model.declarations.size() && !had_errors; ++id.index) {
    if (model[id].kind == schema::BlockType::policy) check_policy(ev, id);
  }
  ev.features().model = nullptr;
}

std::vector<diagnostics::Diagnostic> run_test(Evaluator& ev, const TestBlock& test, const model::Model& model,
                                              const Emitted& emitted) {
  ev.features().model = &model;
  ev.features().emitted = &emitted;
  auto& sink = ev.sink();
  const auto start = sink.mark();
  if (const auto id = instantiate_test(ev, *test.block_decl); id.valid()) {
    for_each_requirement(ev, id, [&](const ast::Require& require, const Frame& frame) {
      const auto mark = sink.mark();
      auto result = evaluate_requirement(ev, require, frame);
      if (!result.holds && sink.mark() == mark) {
        sink.report(catalog::undecided_test, require.condition.span, test.name);
      }
      if (result.holds == false) {
        report_failure(ev, require, frame, fmt::format("the test `{}`", test.name), std::move(result.trace));
      }
    });
  }
  ev.features().model = nullptr;
  ev.features().emitted = nullptr;
  return sink.take_since(start);
}

}  // namespace herdc::sema
