#include "tools/lsp/fields.h"

#include <algorithm>

#include "compiler/frontend/eval/assignments.h"
#include "compiler/frontend/resolve/sub_blocks.h"
#include "compiler/frontend/resolve/types.h"

namespace herdc::lsp {
namespace {

using Form = schema::Type::Form;

std::string key_text(const ast::Key& key) {
  const auto* text = sema::constant_key(key);
  return text != nullptr ? *text : "";
}

std::set<std::string> keys_of(const ast::Body& body) {
  std::set<std::string> keys;
  for (const auto& item : body.items) {
    if (const auto* field = std::get_if<ast::Field>(&item.node)) keys.insert(key_text(field->key));
    if (const auto* block = std::get_if<ast::Block>(&item.node)) keys.insert(block->kind.text);
  }
  return keys;
}

/// Returns the names, with their modules, among which the params of `block` are.
std::vector<std::pair<const sema::Names*, const sema::Module*>> param_scopes(const sema::BlockDecl& block) {
  if (block.role == sema::BlockDecl::Role::environment) return {{&block.module->names, block.module}};
  std::vector<std::pair<const sema::Names*, const sema::Module*>> scopes;
  for (const auto* layer : sema::lower_layers(block)) scopes.emplace_back(&layer->names, layer->module);
  return scopes;
}

/// Descends through sub-blocks, maps and lists to one position, and follows their types.
class FieldWalker {
 public:
  FieldWalker(const Index& index, Span point)
      : index_(index), point_(point), context_{index.block_at(point)} {}

  FieldContext walk() && {
    if (context_.block != nullptr) body(*context_.block->body);
    return std::move(context_);
  }

 private:
  void body(const ast::Body& body) {
    for (const auto& item : body.items) {
      if (!touches(item.span, point_)) continue;
      context_.siblings = keys_of(body);
      if (const auto* field = std::get_if<ast::Field>(&item.node)) return entry(field->key, field->value);
      const auto* block = std::get_if<ast::Block>(&item.node);
      if (block == nullptr) break;
      enter(block->kind.text, block->kind.span);
      if (context_.key.known()) return;
      if (!touches(block->body.span, point_)) break;
      if (sema::is_entry(*block)) enter(block->label ? key_text(*block->label) : "", {});
      return this->body(block->body);
    }
    context_.type.reset();
  }

  void entry(const ast::Key& key, const ast::Expr& expr) {
    enter(key_text(key), key.span);
    context_.value = &expr;
    if (!context_.key.known()) value(expr);
  }

  void value(const ast::Expr& expr) {
    auto& type = context_.type;
    if (const auto* map = std::get_if<ast::Map>(&expr.node)) {
      context_.siblings.clear();
      for (const auto& one : map->entries) context_.siblings.insert(key_text(one.key));
      for (const auto& one : map->entries) {
        if (touches(cover(one.key.span, one.value.span), point_)) return entry(one.key, one.value);
      }
    } else if (const auto* list = std::get_if<ast::List>(&expr.node)) {
      if (type && type->form == Form::list) type = schema::Type(type->element.front());
      for (const auto& item : list->items) {
        if (touches(item.span, point_)) return value(item);
      }
    } else if (const auto* choice = std::get_if<ast::If>(&expr.node)) {
      for (const auto* branch : {&*choice->then, &*choice->otherwise}) {
        if (touches(branch->span, point_)) return value(*branch);
      }
    } else if (std::holds_alternative<ast::NameRef>(expr.node)) {
      return;  // a name, such as the placeholder of a completion, has the expected type
    }
    type.reset();
  }

  /// Moves the context to the value of `key`, which is written at `span`.
  void enter(const std::string& key, Span span) {
    const bool is_in_block = context_.path.empty();
    context_.path.push_back(key);
    context_.key = touches(span, point_) ? span : Span{};
    context_.value = nullptr;
    context_.symbol.reset();
    const auto container = std::exchange(context_.type, std::nullopt);
    if (is_in_block) return enter_block_key(key);
    context_.container = container.value_or(schema::Type{});
    if (container && container->form == Form::map) context_.type = container->element.front();
    if (container && container->form == Form::record) enter_field(container->shapes.front(), key);
  }

  void enter_block_key(const std::string& key) {
    const auto& block = *context_.block;
    if (block.role != sema::BlockDecl::Role::environment) enter_field(block.kind, key);
    DiagnosticSink ignored;
    for (const auto& [names, module] : param_scopes(block)) {
      if (const auto found = names->find(key); found != names->end() && found->second.param != nullptr) {
        context_.symbol = index_.declared_at(found->second.span);
        context_.type = sema::type_of(found->second.param->type, index_.symbols(), *module, ignored);
      }
    }
  }

  void enter_field(schema::BlockType owner, const std::string& key) {
    const auto field = schema::find_field(owner, key);
    if (!field) return;
    context_.symbol = symbol_of(schema::info(*field));
    context_.type = schema::info(*field).type;
  }

  const Index& index_;
  Span point_;
  FieldContext context_;
};

}  // namespace

FieldContext field_context(const Index& index, Span point) {
  return FieldWalker(index, point).walk();
}

std::vector<Symbol> params_of(const Index& index, const sema::BlockDecl& block) {
  std::vector<Symbol> params;
  for (const auto& [names, module] : param_scopes(block)) {
    for (const auto& [name, entry] : *names) {
      if (entry.param != nullptr) params.push_back(index.declared_at(entry.span));
    }
  }
  return params;
}

std::vector<std::string> required_keys(schema::BlockType kind,
                                       const std::vector<const sema::BlockDecl*>& layers) {
  std::vector<std::string> keys;
  for (const auto field : schema::info(kind).fields) {
    if (schema::info(field).is(schema::required)) keys.emplace_back(schema::info(field).name);
  }
  for (const auto* layer : layers) {
    const auto written = keys_of(*layer->body);
    std::erase_if(keys, [&](const std::string& key) { return written.contains(key); });
    for (const auto& item : layer->body->items) {
      if (const auto* param = std::get_if<ast::Param>(&item.node); param != nullptr && !param->fallback) {
        keys.push_back(param->name.text);
      }
    }
  }
  return keys;
}

}  // namespace herdc::lsp
