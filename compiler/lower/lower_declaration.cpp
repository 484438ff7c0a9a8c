#include "compiler/lower/lower_declaration.h"
#include "compiler/lower/edges.h"

#include <fmt/format.h>

#include <algorithm>

#include "compiler/lower/removed_fields.h"
#include "compiler/lower/varying.h"
#include "compiler/model/apps.h"

namespace herdc::sema {

using model::Declaration;
using schema::BlockType;

namespace {

bool is_amount(const Value& value) {
  return value.get<model::Bytes>() != nullptr || value.get<Decimal>() != nullptr ||
         value.get<std::int64_t>() != nullptr;
}

/// What is left of a field, be it the default, comes from the `remove`, too.
void know_removals(const Instance& entity, const ProvenanceRecorder& readings, Declaration& declaration) {
  for (const auto& removed : removed_fields(entity))
    for (auto& left : declaration.fields)
      if (left.field == removed.field) left.value.span = readings.derive(left.value.span, {removed.span});
}

/// Adds an app's group to its emitted name, because apps in different groups may have the same `name`.
void qualify_by_group(const ProvenanceRecorder& readings, Declaration& declaration) {
  const auto* group = declaration.find(schema::field::app::group);
  if (group == nullptr) return;
  declaration.name = model::qualified_app_name(*group->get<std::string>(), declaration.name);
  declaration.span = readings.derive(declaration.span, {group->span});
}

}  // namespace

Declaration DeclarationLowering::lower(DeclId id) {
  auto declaration = without_fields(id);
  const auto mark = sink_.mark();
  add_fields(id, declaration);
  qualify_by_group(evaluator_.readings(), declaration);
  if (evaluator_.readings().on()) know_removals(evaluator_.entity(id), evaluator_.readings(), declaration);
  if (!declaration.valid) sink_.left_out(declaration.span);
  evaluator_.evaluate_params(id);
  add_outputs(id, declaration);
  if (!declaration.library)
    evaluator_.budget().spend_edges(count_dependencies(evaluator_, id), declaration.span);
  for (auto& diagnostic : sink_.take_since(mark)) {
    evaluator_.note_instance(id, diagnostic.span, diagnostic);
    sink_.add(std::move(diagnostic));
  }
  return declaration;
}

Declaration DeclarationLowering::without_fields(DeclId id) {
  const auto& entity = evaluator_.entity(id);
  Declaration result;
  result.kind = entity.blueprint->kind;
  result.name = evaluator_.emitted_name(id);
  result.path = entity.path;
  result.span = evaluator_.origin_of(id);
  result.owner = entity.owner;
  for (const auto& layer : entity.layers)
    if (layer.blueprint->is_component() && layer.blueprint != entity.blueprint)
      result.made_from.push_back(layer.blueprint->body->span);
  result.library = entity.blueprint->home->is_library();
  result.valid = !entity.is_broken() && !has_broken_part(id);
  return result;
}

void DeclarationLowering::add_fields(DeclId id, Declaration& declaration) {
  missing_.clear();
  declaration.fields.reserve(fields_before_);
  for (const auto field : schema::info(declaration.kind).fields)
    if (!add_field(id, field, declaration)) declaration.valid = false;
  fields_before_ = declaration.fields.size();
  if (!missing_.empty()) note_missing(id);
}

/// False when it is wrong or missing.
bool DeclarationLowering::add_field(DeclId id, schema::FieldId field, Declaration& declaration) {
  const auto& row = schema::info(field);
  if (!row.is(schema::required) && evaluator_.writes().is_unwritten(id, row)) return true;
  return add_evaluated(id, row, declaration);
}

bool DeclarationLowering::add_evaluated(DeclId id, const schema::Field& row, Declaration& declaration) {
  const auto field = row.id;
  auto value = evaluator_.field_on_all_hosts(id, field);
  for (const auto& [key, number] : evaluator_.host_readings(id, field))
    declaration.host_readings.push_back({field, key, number});
  if (!value) return false;
  if (value->is_none()) return !row.is(schema::required) || !is_missing(id, row, declaration);
  if (!refuse_varying(*value, row, sink_) || !complete(id, *value, row)) return false;
  evaluator_.readings().know_keys(*value);
  if (is_amount(*value))  // which is held against what there is, and changed where it is said
    if (const auto given = evaluator_.writes().given_at(id, field, value->span); given.known())
      value->span = given;
  declaration.fields.push_back({field, std::move(*value), evaluator_.writes().is_default(id, field)});
  return true;
}

/// A required field that nobody wrote, unless what it says is known otherwise.
bool DeclarationLowering::is_missing(DeclId id, const schema::Field& row, const Declaration& declaration) {
  if (row.id == schema::field::machines::address && every_host_has_address(id)) return false;
  const bool tag = row.id == schema::field::base::tag;
  if (!tag || declaration.find(schema::field::base::repository) != nullptr)  // else it stands in there
    missing_.push_back(&row);
  return true;
}

void DeclarationLowering::note_missing(DeclId id) {
  if (evaluator_.entity(id).is_broken() || outline_.program->broken) return;  // it may be what was left out
  lacking_.push_back({id, missing_});
}

bool DeclarationLowering::every_host_has_address(DeclId machines) {
  const auto hosts = evaluator_.hosts_of(machines);
  return std::all_of(hosts.begin(), hosts.end(),
                     [&](HostId h) { return !evaluator_.hosts()[h].address.empty(); });
}

/// Records must have their required fields once all layers have spoken.
bool DeclarationLowering::complete(DeclId id, const Value& value, const schema::Field& row) {
  bool fine = true;
  if (const auto* list = value.get<model::List>())
    for (const auto& item : *list) fine &= complete(id, item, row);
  if (const auto* map = value.get<model::Map>())
    for (const auto& [key, item] : *map) fine &= complete(id, item, row);
  const auto* record = value.get<model::Record>();
  if (record == nullptr) return fine;
  FieldRows missing;
  for (const auto field : schema::info(record->shape).fields)
    if (schema::info(field).is(schema::required) && record->find(field) == nullptr)
      missing.push_back(&schema::info(field));
  if (!missing.empty() && !is_broken_part(id, value.span))  // else it may be what was misspelt there
    sink_.report(catalog::missing_field, value.span, fmt::format("this {}", schema::info(record->shape).name),
                 in_words(missing));
  return fine && missing.empty();
}

/// Something in a sub-block was reported, and what was meant by it is not there.
bool DeclarationLowering::has_broken_part(DeclId id) const {
  const auto& layers = evaluator_.entity(id).layers;
  return std::any_of(layers.begin(), layers.end(),
                     [](const Layer& layer) { return !layer.blueprint->broken_parts.empty(); });
}

/// Something in the sub-block that this is from was reported.
bool DeclarationLowering::is_broken_part(DeclId id, Span place) const {
  const auto& layers = evaluator_.entity(id).layers;
  return std::any_of(layers.begin(), layers.end(), [&](const Layer& layer) {
    const auto& parts = layer.blueprint->broken_parts;
    return std::any_of(parts.begin(), parts.end(), [&](Span part) { return is_inside(place, part); });
  });
}

void DeclarationLowering::add_outputs(DeclId id, Declaration& declaration) {
  if (declaration.kind == BlockType::policy) return;  // looked at when the model is finished
  for (const auto& layer : evaluator_.entity(id).layers)
    for (const auto& item : layer.blueprint->body->items) {
      const auto* binding = std::get_if<ast::Binding>(&item.node);
      if (binding == nullptr) continue;
      auto value = evaluator_.binding(id, *binding);
      if (binding->output && value) declaration.outputs[binding->name.text] = std::move(*value);
    }
}

}  // namespace herdc::sema
