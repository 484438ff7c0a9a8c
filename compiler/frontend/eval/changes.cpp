#include "compiler/frontend/eval/changes.h"

#include <fmt/format.h>

#include <algorithm>

#include "compiler/frontend/eval/describe.h"
#include "compiler/frontend/eval/expressions.h"
#include "compiler/frontend/eval/merge.h"
#include "compiler/frontend/eval/names.h"
#include "compiler/support/base/spelling.h"

namespace herdc::sema {
namespace {

/// Returns the body that contains `change`, skipping enclosing changes. All changes in it form one layer.
const BlockDecl* containing_body(const BlockDecl& change) {
  const auto* body = change.parent;
  while (body->role == BlockDecl::Role::change) body = body->parent;
  return body;
}

/// Collects the first span of each constant path that `body` sets, such as `memory` or `env.LOG_LEVEL`.
void collect_set_paths(const ast::Body& body, const std::string& prefix, std::map<std::string, Span>& paths) {
  for (const auto& item : body.items) {
    if (const auto* field = std::get_if<ast::Field>(&item.node)) {
      if (const auto* key = constant_key(field->key)) paths.emplace(prefix + *key, field->key.span);
    } else if (const auto* block = std::get_if<ast::Block>(&item.node); block != nullptr && !block->label) {
      collect_set_paths(block->body, fmt::format("{}{}.", prefix, block->kind.text), paths);
    }
  }
}

/// Reports paths that several of `changes` set. Duplicates within one change are reported by name resolution.
void check_conflicting_changes(const std::vector<const BlockDecl*>& changes, DiagnosticSink& sink) {
  if (changes.size() < 2) return;
  std::map<std::string, Span> all;
  for (const auto* change : changes) {
    std::map<std::string, Span> paths;
    collect_set_paths(*change->body, "", paths);
    for (const auto& [path, span] : paths) {
      if (const auto [first, is_new] = all.emplace(path, span); !is_new) {
        sink.report(catalog::field_written_twice, span, path)
            .with_note(first->second, "first set here, in the same layer");
      }
    }
  }
}

/// Returns whether `key` is a literal other than `element`. Without this test, a collection and one `change`
/// for each of its elements would take a quadratic number of steps.
bool is_other_literal(const ast::Expr& key, std::string_view element) {
  if (const auto* string = std::get_if<ast::String>(&key.node)) {
    return string->constant() != nullptr && *string->constant() != element;
  }
  const auto* number = std::get_if<ast::Number>(&key.node);
  return number != nullptr && number->unit.empty() && !number->digits.starts_with('0') &&
         std::ranges::all_of(number->digits, is_digit) && number->digits != element;
}

std::optional<std::string> evaluate_target_key(Evaluator& ev, const ast::Expr& key, const Frame& frame) {
  const ScopedContext context(ev, {.in_header = true});
  const auto value = evaluate(ev, key, frame);
  return value ? element_key(ev, *value, key.span, frame) : std::nullopt;
}

/// Returns whether `target`, written in `frame`, refers to the instance of `decl` with `key` in `owner`.
bool matches_target(Evaluator& ev, const Target& target, const Frame& frame, const BlockDecl& decl,
                    std::string_view key, DeclId owner) {
  if (target.block_decl != &decl) return false;
  std::string_view name = decl.name.text;
  for (auto step = target.path.rbegin(); step != target.path.rend(); ++step) {
    if (step->name != name) return false;
    if (step->key != nullptr &&
        (is_other_literal(*step->key, key) || evaluate_target_key(ev, *step->key, frame) != key)) {
      return false;
    }
    if (step + 1 == target.path.rend()) return owner == frame.instance;
    if (!owner.valid()) return false;
    const auto& outer = ev.instance(owner);
    name = outer.decl->name.text;
    key = outer.key;
    owner = outer.owner;
  }
  return false;
}

/// Checks that each element on the path of `target` exists or has been removed. `verb` is "change" or
/// "remove".
void check_target(Evaluator& ev, const Target& target, std::string_view verb, const Frame& frame) {
  DeclId owner = frame.instance;
  for (const auto& step : target.path) {
    auto* member = ev.instances().find_member(owner, *ev.symbols().project, step.name);
    if (member == nullptr || member->removed.known() || member->broken) return;
    if (!member->collection && !member->single.valid()) {
      evaluate_member(ev, *member, step.span, frame);  // reports why it is absent
      return;
    }
    owner = member->single;
    if (!member->collection) continue;
    if (step.key == nullptr) return;  // all elements
    const auto key = evaluate_target_key(ev, *step.key, frame);
    if (!key || member->removed_elements.contains(*key)) return;
    const auto element = member->elements.find(*key);
    if (element == member->elements.end()) {
      ev.report(frame, catalog::no_such_target, step.key->span, fmt::format("{}[\"{}\"]", step.name, *key),
                verb)
          .with_hint(suggest(*key, key_list(member->elements), "its elements are"));
      return;
    }
    owner = element->second;
  }
}

void check_removed_field(Evaluator& ev, DeclId id, std::size_t layer, const Removal& removal) {
  const auto& instance = ev.instance(id);
  const auto& target = removal.target;
  const auto lower = assignments_to(ev, id, target.field, layer);
  std::vector<std::string> candidates;
  if (target.entry.empty()) {
    if (!std::ranges::all_of(lower, &Assignment::is_schema_default)) return;
  } else {
    const auto field = schema::find_field(instance.kind(), target.field);
    if (!field || schema::info(*field).type.form != schema::Type::Form::map) return;
    const auto enabled = enabled_assignments(ev, lower);
    const auto keys = enabled ? assigned_keys(ev, *enabled) : std::nullopt;
    if (!keys || keys->contains(target.entry)) return;
    candidates = key_list(*keys);
  }
  const auto path = target.entry.empty() ? target.field : fmt::format("{}.{}", target.field, target.entry);
  ev.report(body_frame(*instance.layers[layer].decl, id), catalog::nothing_to_remove, removal.span, path)
      .with_hint(candidates.empty() ? "" : suggest(target.entry, candidates, "its entries are"))
      .with_fix(diagnostics::removal_fix(removal.span));
}

}  // namespace

void add_change_layers(Evaluator& ev, DeclId id) {
  auto& instance = ev.instances()[id];
  const auto& decl = *instance.decl;
  const bool library = decl.module->is_library() && !instance.owner.valid();
  std::vector<Layer> from_owners, for_every, by_name;
  const auto collect = [&](const BlockDecl& body, DeclId scope, bool environment) {
    for (const auto* change : body.changes) {
      const Layer layer{change, scope, environment};
      if (change->is_for_every()) {
        if (change->kind == decl.kind && !library) for_every.push_back(layer);
      } else if (matches_target(ev, change->target, body_frame(body, scope), decl, instance.key,
                                instance.owner)) {
        (environment ? by_name : from_owners).push_back(layer);
      }
    }
  };
  for (DeclId owner = instance.owner; owner.valid(); owner = ev.instance(owner).owner) {
    for (const auto& layer : ev.instance(owner).layers) collect(*layer.decl, owner, layer.environment);
  }
  if (const auto* environment = ev.symbols().environment) collect(*environment, {}, true);
  for (const auto* group : {&from_owners, &for_every, &by_name}) {
    std::map<const BlockDecl*, std::vector<const BlockDecl*>> by_body;
    for (const auto& layer : *group) by_body[containing_body(*layer.decl)].push_back(layer.decl);
    for (const auto& [body, changes] : by_body) check_conflicting_changes(changes, ev.sink());
    instance.layers.insert(instance.layers.end(), group->begin(), group->end());
  }
}

const Removal* find_removal(Evaluator& ev, const BlockDecl& decl, std::string_view key, DeclId owner) {
  const auto find_in = [&](const BlockDecl& body, DeclId scope) -> const Removal* {
    for (const auto& removal : body.removals) {
      const auto& path = removal.target.path;
      const bool applies = key.empty() || path.empty() || path.back().key != nullptr;
      if (applies && matches_target(ev, removal.target, body_frame(body, scope), decl, key, owner)) {
        return &removal;
      }
    }
    return nullptr;
  };
  for (DeclId scope = owner; scope.valid(); scope = ev.instance(scope).owner) {
    for (const auto& layer : ev.instance(scope).layers) {
      if (const auto* removal = find_in(*layer.decl, scope)) return removal;
    }
  }
  return ev.symbols().environment != nullptr ? find_in(*ev.symbols().environment, {}) : nullptr;
}

void check_targets(Evaluator& ev, const BlockDecl& body, DeclId scope) {
  for (const auto* change : body.changes) check_target(ev, change->target, "change", body_frame(body, scope));
  for (const auto& removal : body.removals) {
    check_target(ev, removal.target, "remove", body_frame(body, scope));
  }
}

void check_removed_fields(Evaluator& ev, DeclId id, std::size_t layer) {
  for (const auto& removal : ev.instance(id).layers[layer].decl->removals) {
    if (!removal.target.field.empty() && !ev.instance(id).is_broken()) {
      check_removed_field(ev, id, layer, removal);
    }
  }
}

}  // namespace herdc::sema
