#include "compiler/eval/written_fields.h"

#include <algorithm>

#include "compiler/base/text.h"
#include "compiler/eval/writes.h"
#include "compiler/resolve/sub_blocks.h"

namespace herdc::sema {
namespace {

/// Null for a kind or record without any.
const ast::Body* find_defaults(const Program& program, std::string_view shape) {
  for (const auto& item : program.defaults.items)
    if (const auto* block = std::get_if<ast::Block>(&item.node);
        block != nullptr && block->kind.text == shape)
      return &block->body;
  return nullptr;
}

const ast::Field* as_field(const ast::Item& item, std::string_view name) {
  const auto* field = std::get_if<ast::Field>(&item.node);
  if (field == nullptr) return nullptr;
  const auto* key = std::get_if<ast::Name>(&field->key.value);
  return key != nullptr && key->text == name ? field : nullptr;
}

const ast::Block* as_sub_block(const ast::Item& item, std::string_view name) {
  const auto* block = std::get_if<ast::Block>(&item.node);
  return block != nullptr && !block->label && block->kind.text == name ? block : nullptr;
}

/// `keyed`: blocks of that name with a label are entries of the field.
void add_writes(const ast::Body& body, std::string_view name, bool keyed, const Frame& frame,
                std::vector<Write>& writes) {
  for (const auto& item : body.items) {
    if (const auto* block = std::get_if<ast::Block>(&item.node);
        keyed && block != nullptr && is_entry(*block)) {
      if (block->kind.text == name)
        writes.push_back({Write::Kind::entries, nullptr, &block->body, frame, block});
      continue;
    }
    if (const auto* field = as_field(item, name))
      writes.push_back(
          {field->append ? Write::Kind::append : Write::Kind::set, &field->value, nullptr, frame, nullptr});
    if (const auto* block = keyed ? nullptr : as_sub_block(item, name))
      writes.push_back({Write::Kind::merge, nullptr, &block->body, frame, block});
  }
}

/// As if no layer below had written it.
void add_removals(const BlockDecl& blueprint, std::string_view name, const Frame& frame,
                  std::vector<Write>& writes) {
  for (const auto& removal : blueprint.removals) {
    if (removal.target.field != name) continue;
    if (removal.target.entry.empty())
      std::erase_if(writes, [](const Write& write) { return write.frame.home != nullptr; });
    else
      writes.push_back(
          {Write::Kind::remove, nullptr, nullptr, frame, nullptr, removal.target.entry, removal.span});
  }
}

}  // namespace

WrittenFields::WrittenFields(const SymbolTable& outline, const SourceMap& sources,
                             const std::deque<Instance>& entities)
    : outline_(outline), sources_(sources), entities_(entities) {
  for (const auto& shape : schema::all_block_types())
    defaults_.push_back(find_defaults(*outline.program, shape.name));
}

bool WrittenFields::is_unwritten(DeclId id, const schema::Field& row) const {
  const auto& declaration = entities_[id.index];
  if (row.owner != declaration.blueprint->kind || schema::defines_hosts(row.owner)) return false;
  return !names_.of(id, declaration, defaults_of(row.owner)).contains(row.id);
}

const ast::Item* WrittenFields::only_item(DeclId id, const schema::Field& row) const {
  return names_.of(id, entities_[id.index], defaults_of(row.owner)).only_item(row.id);
}

std::vector<Write> WrittenFields::of(DeclId id, std::string_view name, std::size_t layers) const {
  std::vector<Write> writes;
  const auto& declaration = entities_[id.index];
  const auto field = schema::find_field(declaration.blueprint->kind, name);
  const bool keyed = field && schema::info(*field).is(schema::keyed);
  if (const auto* defaults = defaults_of(declaration.blueprint->kind))
    add_writes(*defaults, name, false, {}, writes);
  for (std::size_t i = 0; i < layers; ++i) {
    const auto& blueprint = *declaration.layers[i].blueprint;
    const Frame frame{blueprint.home, &blueprint, id, nullptr};
    add_removals(blueprint, name, frame, writes);
    add_writes(*blueprint.body, name, keyed, frame, writes);
  }
  return writes;
}

std::vector<Write> WrittenFields::of_project(std::string_view param) const {
  std::vector<Write> writes;
  const Frame frame{outline_.project.get(), outline_.environment, {}, nullptr};
  if (outline_.environment != nullptr) add_writes(*outline_.environment->body, param, false, frame, writes);
  for (const auto& [given, text] : outline_.given)
    if (given->name.text == param) writes.push_back({Write::Kind::set, text, nullptr, frame, nullptr});
  return writes;
}

Write WrittenFields::default_of(const schema::Field& field) const {
  std::vector<Write> writes;
  add_writes(*defaults_of(field.owner), field.name, false, {}, writes);
  return writes.front();
}

bool WrittenFields::is_default(DeclId id, schema::FieldId field) const {
  if (schema::info(field).fallback.empty()) return false;
  const auto writes = of(id, schema::info(field).name);
  return std::all_of(writes.begin(), writes.end(),
                     [](const Write& w) { return w.frame.home == nullptr || is_none_literal(w); });
}

Span WrittenFields::given_at(DeclId id, schema::FieldId field, Span place) const {
  if (place.provenance.valid()) return {};  // the provenance leads there already
  const auto written = sources_.text(place);
  const bool name = std::all_of(written.begin(), written.end(),
                                [](char c) { return is_lower(c) || is_digit(c) || c == '_'; });
  const auto& layers = entities_[id.index].layers;
  if (!name || written.empty() || is_digit(written.front())) return {};
  Span given;
  auto param = schema::info(field).name;
  for (std::size_t step = 0; step <= layers.size(); ++step) {  // one component may pass it on to the next
    const auto writes = of(id, param);
    if (writes.empty() || writes.back().kind != Write::Kind::set) break;
    if (step > 0) given = writes.back().expr->span;
    const auto* read = std::get_if<ast::NameRef>(&writes.back().expr->node);
    const auto* body = writes.back().frame.blueprint;
    if (read == nullptr || body == nullptr || !body->is_component()) break;
    const auto found = body->names.find(read->name);
    if (found == body->names.end() || found->second.param == nullptr) break;
    param = read->name;
  }
  return given;
}

}  // namespace herdc::sema
