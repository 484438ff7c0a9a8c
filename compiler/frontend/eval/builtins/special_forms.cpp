#include "compiler/frontend/eval/builtins/special_forms.h"

#include <fmt/format.h>

#include <algorithm>

#include "compiler/frontend/eval/describe.h"
#include "compiler/frontend/eval/expressions.h"
#include "compiler/frontend/eval/hosts.h"
#include "compiler/frontend/eval/instantiate.h"
#include "compiler/support/base/spelling.h"
#include "compiler/support/base/text.h"

namespace herdc::sema {
namespace {

std::optional<std::string> subscript_key(Evaluator& ev, const ast::Selector& step, const Frame& frame) {
  const auto* expr = std::get_if<ast::Box<ast::Expr>>(&step.value);
  if (expr == nullptr) {
    ev.report(frame, catalog::wrong_argument, step.span, "exists", "an element of a collection", "a name")
        .with_hint("select the element by its key: `exists(NAME[\"key\"])`");
    return std::nullopt;
  }
  const auto key = evaluate(ev, **expr, frame);
  return key ? element_key(ev, *key, step.span, frame) : std::nullopt;
}

void report_not_owned(Evaluator& ev, const Instance& owner, const ast::Selector& step, const Frame& frame) {
  const auto* name = std::get_if<ast::Name>(&step.value);
  if (name != nullptr && schema::find_field(owner.kind(), name->text)) {
    ev.report(frame, catalog::wrong_argument, name->span, "exists", "the name of a declaration", "a field");
    return;
  }
  ev.report(frame, catalog::unknown_member, step.span, owner.title(), name == nullptr ? "[…]" : name->text)
      .with_hint(owner.members.empty()
                     ? "`exists` looks for a nested declaration, and this block has none"
                     : suggest(name == nullptr ? "" : name->text, key_list(owner.members), "it declares"));
}

/// Returns whether the declaration exists that `steps` select in `member`, as in `stack.left` or
/// `web["shop"]`.
std::optional<bool> member_exists(Evaluator& ev, Member& member, std::span<const ast::Selector> steps,
                                  Span span, const Frame& frame) {
  if (!evaluate_header(ev, member, steps.empty() ? span : steps.front().span) || member.broken) {
    return std::nullopt;
  }
  if (member.header.value) ev.provenance().read(member.header.value->span);
  ev.provenance().read(member.removed);
  if (member.removed.known() || (!member.collection && !member.single.valid())) return false;
  if (steps.empty()) return true;
  DeclId id = member.single;
  if (member.collection) {
    const auto key = subscript_key(ev, steps.front(), frame);
    if (!key) return std::nullopt;
    if (const auto removed = member.removed_elements.find(*key); removed != member.removed_elements.end()) {
      ev.provenance().read(removed->second);
    }
    const auto element = member.elements.find(*key);
    if (element == member.elements.end() || steps.size() == 1) return element != member.elements.end();
    id = element->second;
    steps = steps.subspan(1);
  }
  if (const auto* name = std::get_if<ast::Name>(&steps.front().value)) {
    if (auto* owned = ev.instances().find_member(id, *member.decl->module, name->text)) {
      return member_exists(ev, *owned, steps.subspan(1), owned->decl->name.span, frame);
    }
  }
  report_not_owned(ev, ev.instance(id), steps.front(), frame);
  return std::nullopt;
}

}  // namespace

EvalResult evaluate_unordered(Evaluator& ev, const ast::Expr& expr, const Frame& frame) {
  const ScopedContext scope(ev);
  ev.context().unordered = true;
  return evaluate(ev, expr, frame);
}

EvalResult evaluate_at(Evaluator& ev, const ast::Expr& expr, const ast::Expr& host, const Frame& frame) {
  const auto value = evaluate(ev, host, frame);
  const auto name = value ? string_form(ev, *value) : std::nullopt;
  const auto id = name ? find_host(ev, *name, host.span, frame) : std::nullopt;
  if (!id) return std::nullopt;
  const ScopedContext scope(ev);
  auto& context = ev.context();
  if (context.host_domain.valid() && std::ranges::count(hosts_of(ev, context.host_domain), *id) > 0) {
    context.host = *id;
  }
  context.at_host = *id;
  return evaluate(ev, expr, frame);
}

EvalResult evaluate_exists(Evaluator& ev, const ast::Expr& expr, const Frame& frame) {
  const auto* access = std::get_if<ast::Access>(&expr.node);
  const auto* name = std::get_if<ast::NameRef>(access != nullptr ? &access->object->node : &expr.node);
  if (name == nullptr) {
    ev.report(frame, catalog::wrong_argument, expr.span, "exists", "the name of a declaration",
              "an expression");
    return std::nullopt;
  }
  auto* member = ev.instances().visible_member(name->name, frame);
  if (member == nullptr && access != nullptr) return std::nullopt;  // reported by name resolution
  if (member == nullptr) return Value{true, expr.span};             // a let or a param
  const auto steps = access != nullptr ? std::span(access->steps) : std::span<const ast::Selector>();
  const auto exists = member_exists(ev, *member, steps, expr.span, frame);
  return exists ? EvalResult(Value{*exists, expr.span}) : std::nullopt;
}

EvalResult evaluate_template(Evaluator& ev, const ast::Call& call, const Frame& frame) {
  if (call.included == nullptr || !call.included->text) return std::nullopt;  // reported before evaluation
  ev.provenance().add_condition(Value{{}, call.included->path.span});
  return evaluate(ev, *call.included->text, frame);
}

EvalResult evaluate_artifact(Evaluator& ev, const ast::Expr& path, Span span, const Frame& frame) {
  const auto value = evaluate(ev, path, frame);
  const auto* files = ev.features().emitted;
  if (!value || files == nullptr) return std::nullopt;
  const auto* name = value->get<std::string>();
  if (name == nullptr) {
    ev.report(frame, catalog::wrong_argument, path.span, "artifact", "the path of a generated file",
              describe(ev, *value));
    return std::nullopt;
  }
  const auto found = files->find(*name);
  if (found == files->end()) {
    ev.report(frame, catalog::no_such_element, path.span, "the generated directory",
              fmt::format("`{}`", *name))
        .with_hint(files->empty() ? "no files were generated because of errors"
                                  : did_you_mean(*name, key_list(*files)));
    return std::nullopt;
  }
  const auto& [text, executable] = found->second;
  if (!ev.budget().spend_bytes(2 * text.size(), span)) return std::nullopt;
  auto lines = split(text, "\n");
  if (lines.back().empty()) lines.pop_back();
  model::List line_values;
  for (auto& line : lines) line_values.push_back(Value{std::move(line), span});
  model::Map file;
  file["text"] = Value{std::string(text), span};
  file["mode"] = Value{std::string(executable ? "0755" : "0644"), span};
  file["lines"] = model::make_shared_value(std::move(line_values), span);
  return model::make_shared_value(std::move(file), span);
}

}  // namespace herdc::sema
