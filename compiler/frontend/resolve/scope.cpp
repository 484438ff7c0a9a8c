#include "compiler/frontend/resolve/scope.h"

#include <algorithm>

#include "compiler/model/validation/declared_names.h"

namespace herdc::sema {

bool is_environment_name(const ast::Expr& expr) {
  const auto* access = std::get_if<ast::Access>(&expr.node);
  const auto* object = access == nullptr ? nullptr : std::get_if<ast::NameRef>(&access->object->node);
  if (object == nullptr || object->name != "environment" || access->steps.size() != 1) return false;
  const auto* name = std::get_if<ast::Name>(&access->steps.front().value);
  return name != nullptr && name->text == "name";
}

const ast::ForClause* loop_of(const BlockDecl& block_decl) {
  if (block_decl.block == nullptr || !block_decl.block->for_clause) return nullptr;
  return &*block_decl.block->for_clause;
}

std::optional<Span> find_visible(std::string_view name, const Scope& scope) {
  for (const auto* local = scope.locals; local != nullptr; local = local->outer) {
    if (local->name->text == name) return local->name->span;
  }
  for (const auto* at = scope.block_decl; at != nullptr; at = at->parent) {
    if (const auto found = at->names.find(name); found != at->names.end()) return found->second.span;
    const auto* loop = loop_of(*at);
    if (loop == nullptr) continue;
    if (loop->first.text == name) return loop->first.span;
    if (loop->second && loop->second->text == name) return loop->second->span;
  }
  if (const auto found = scope.module->names.find(name); found != scope.module->names.end()) {
    return found->second.span;
  }
  return is_root(name) ? std::optional(Span{}) : std::nullopt;
}

const std::vector<schema::BlockType>* wanted_kinds(const Scope& scope) {
  const auto* type = scope.wanted;
  while (type != nullptr && !type->element.empty()) type = &type->element.front();
  return type != nullptr && type->form == schema::Type::Form::reference ? &type->shapes : nullptr;
}

namespace {

/// Returns whether `member` is a field of services or apps that `kind` lacks. Any other name could be an
/// output.
bool lacks(schema::BlockType kind, std::string_view member) {
  const bool of_what_runs = schema::find_field(schema::BlockType::service, member) ||
                            schema::find_field(schema::BlockType::app, member);
  return of_what_runs && !schema::find_field(kind, member);
}

}  // namespace

void collect_names(const Scope& scope, std::vector<std::string>& names, std::string_view member) {
  const auto* kinds = wanted_kinds(scope);
  const auto fits = [&](schema::BlockType kind) {
    return !lacks(kind, member) &&
           (kinds == nullptr || std::find(kinds->begin(), kinds->end(), kind) != kinds->end());
  };
  const auto add = [&](const Names& declared) {
    for (const auto& [name, entry] : declared) {
      if (entry.kind != NameEntry::Kind::declaration || fits(entry.block_decl->kind)) names.push_back(name);
    }
  };
  for (const auto* local = scope.locals; local != nullptr; local = local->outer) {
    names.push_back(local->name->text);
  }
  for (const auto* at = scope.block_decl; at != nullptr; at = at->parent) add(at->names);
  add(scope.module->names);
  for (const auto root : root_names()) names.emplace_back(root);
}

}  // namespace herdc::sema
