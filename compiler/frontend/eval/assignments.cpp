#include "compiler/frontend/eval/assignments.h"

#include <algorithm>

#include "compiler/frontend/resolve/sub_blocks.h"
#include "compiler/support/base/text.h"

namespace herdc::sema {
namespace {

/// Returns the body with the schema's defaults for `type`, or null if it has none.
const ast::Body* schema_defaults(const Evaluator& ev, schema::BlockType type) {
  const auto name = schema::info(type).name;
  for (const auto& item : ev.symbols().program->defaults.items) {
    if (const auto* block = std::get_if<ast::Block>(&item.node);
        block != nullptr && block->kind.text == name) {
      return &block->body;
    }
  }
  return nullptr;
}

/// Returns the name of the field or param that `item` may assign to; empty for other items.
std::string_view assigned_name(const ast::Item& item) {
  if (const auto* block = std::get_if<ast::Block>(&item.node)) return block->kind.text;
  const auto* field = std::get_if<ast::Field>(&item.node);
  const auto* name = field == nullptr ? nullptr : std::get_if<ast::Name>(&field->key.value);
  return name == nullptr ? std::string_view() : name->text;
}

/// `keyed` means that each block called `name` is one entry of the field.
void add_assignments(const ast::Body& body, std::string_view name, bool keyed, const Frame& frame,
                     Assignments& assignments) {
  for (const auto& item : body.items) {
    if (assigned_name(item) != name) continue;
    const auto* block = std::get_if<ast::Block>(&item.node);
    if (block == nullptr || (!keyed && !block->label)) {
      assignments.push_back(to_assignment(item, frame));
    } else if (keyed && is_entry(*block)) {
      assignments.push_back({.kind = Assignment::Kind::entries, .frame = frame, .block = block});
    }
  }
}

/// Removing a whole field drops the assignments of the lower layers, which restores the default.
void add_removals(const BlockDecl& decl, std::string_view name, const Frame& frame,
                  Assignments& assignments) {
  for (const auto& removal : decl.removals) {
    if (removal.target.field != name) continue;
    if (removal.target.entry.empty()) {
      std::erase_if(assignments, [](const Assignment& lower) { return !lower.is_schema_default(); });
    } else {
      assignments.push_back({.kind = Assignment::Kind::remove, .frame = frame, .removal = &removal});
    }
  }
}

}  // namespace

Span Assignment::span() const {
  if (kind == Kind::remove) return removal->span;
  return expr != nullptr ? expr->span : block->body.span;
}

Assignment to_assignment(const ast::Item& item, const Frame& frame) {
  using Kind = Assignment::Kind;
  if (const auto* field = std::get_if<ast::Field>(&item.node)) {
    return {field->append ? Kind::append : Kind::set, frame, &field->value};
  }
  return {.kind = Kind::merge, .frame = frame, .block = &std::get<ast::Block>(item.node)};
}

Assignments assignments_to(const Evaluator& ev, DeclId id, std::string_view name, std::size_t layer_count) {
  Assignments assignments;
  const auto& instance = ev.instance(id);
  const auto field = schema::find_field(instance.kind(), name);
  const bool keyed = field && schema::info(*field).is(schema::keyed);
  if (field && !schema::info(*field).fallback.empty()) {
    assignments.push_back(default_assignment(ev, instance.kind(), schema::info(*field)));
  }
  for (std::size_t i = 0; i < std::min(layer_count, instance.layers.size()); ++i) {
    const auto& decl = *instance.layers[i].decl;
    add_removals(decl, name, body_frame(decl, id), assignments);
    add_assignments(*decl.body, name, keyed, body_frame(decl, id), assignments);
  }
  return assignments;
}

Assignments project_param_assignments(const Evaluator& ev, std::string_view param) {
  const auto& symbols = ev.symbols();
  const Frame frame{symbols.project.get(), symbols.environment};
  Assignments assignments;
  if (symbols.environment != nullptr) {
    add_assignments(*symbols.environment->body, param, false, frame, assignments);
  }
  for (const auto& [declared, value] : symbols.given) {
    if (declared->name.text == param) assignments.push_back({Assignment::Kind::set, frame, value});
  }
  return assignments;
}

Assignment default_assignment(const Evaluator& ev, schema::BlockType type, const schema::Field& field) {
  const auto* defaults = schema_defaults(ev, type);
  HERDC_ASSERT(defaults != nullptr, "a type with defaults has a defaults block");
  const auto item = std::ranges::find(defaults->items, field.name, assigned_name);
  HERDC_ASSERT(item != defaults->items.end(), "the field has a default");
  return to_assignment(*item, {});
}

std::vector<schema::FieldId> assigned_fields(const Evaluator& ev, DeclId id) {
  const auto& instance = ev.instance(id);
  std::vector<schema::FieldId> fields;
  for (const auto field : schema::info(instance.kind()).fields) {
    if (!schema::info(field).fallback.empty()) fields.push_back(field);
  }
  const auto add = [&](std::string_view name) {
    if (const auto field = schema::find_field(instance.kind(), name)) fields.push_back(*field);
  };
  for (const auto& layer : instance.layers) {
    for (const auto& item : layer.decl->body->items) add(assigned_name(item));
    for (const auto& removal : layer.decl->removals) add(removal.target.field);
  }
  std::sort(fields.begin(), fields.end());
  fields.erase(std::unique(fields.begin(), fields.end()), fields.end());
  return fields;
}

bool has_default_value(const Evaluator& ev, DeclId id, schema::FieldId field) {
  if (schema::info(field).fallback.empty()) return false;
  return std::ranges::all_of(assignments_to(ev, id, schema::info(field).name),
                             [](const Assignment& assignment) {
                               return assignment.is_schema_default() || assignment.is_none_literal();
                             });
}

Span argument_span(const Evaluator& ev, DeclId id, schema::FieldId field, Span span) {
  if (span.provenance.valid()) return {};  // The provenance already leads to the argument.
  const auto source = ev.sources().text(span);
  const auto is_name_character = [](char c) { return is_lower(c) || is_digit(c) || c == '_'; };
  if (source.empty() || is_digit(source.front()) || !std::ranges::all_of(source, is_name_character)) {
    return {};
  }
  Span argument;
  auto name = schema::info(field).name;
  // One component may pass the param on to the next.
  for (std::size_t step = 0; step <= ev.instance(id).layers.size(); ++step) {
    const auto assignments = assignments_to(ev, id, name);
    if (assignments.empty() || assignments.back().kind != Assignment::Kind::set) break;
    if (step > 0) argument = assignments.back().span();
    const auto* reference = std::get_if<ast::NameRef>(&assignments.back().expr->node);
    const auto* decl = assignments.back().frame.decl;
    if (reference == nullptr || decl == nullptr || !decl->is_component()) break;
    const auto found = decl->names.find(reference->name);
    if (found == decl->names.end() || found->second.param == nullptr) break;
    name = reference->name;
  }
  return argument;
}

const std::string* constant_key(const ast::Key& key) {
  if (const auto* name = std::get_if<ast::Name>(&key.value)) return &name->text;
  return std::get<ast::String>(key.value).constant();
}

Span key_span(const ast::Item& item) {
  if (const auto* field = std::get_if<ast::Field>(&item.node)) return field->key.span;
  return std::get<ast::Block>(item.node).kind.span;
}

}  // namespace herdc::sema
