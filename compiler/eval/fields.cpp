#include "compiler/eval/convert/conversion.h"
#include "compiler/eval/convert/host_names.h"
#include "compiler/eval/plain_keys.h"
#include "compiler/eval/record_fields.h"
#include "compiler/eval/writes.h"
#include "compiler/resolve/unordered_references.h"

namespace herdc::sema {

using Form = schema::Type::Form;

namespace {

/// `remove`, of a map or record that is known as a whole only.
EvalResult without_entry(Evaluator& evaluator, const Value& current, const Write& write) {
  if (const auto* map = current.get<model::Map>()) {
    model::Map rest = *map;
    if (rest.erase(write.key) == 0)
      evaluator.report(write.frame, catalog::nothing_to_remove, write.removed, write.key);
    return model::make_shared_value(std::move(rest), current.span);
  }
  const auto* record = current.get<model::Record>();
  if (record == nullptr) return current;
  auto rest = *record;
  const auto field = schema::find_field(rest.shape, write.key);
  std::erase_if(rest.fields, [&](const auto& entry) { return field && entry.first == *field; });
  return evaluator.complete_record(std::move(rest), current.span);
}

/// Each machine is made once.
bool makes_hosts(const schema::Field& row) {
  return row.id == schema::field::machines::hosts || row.id == schema::field::slaves::hosts;
}

}  // namespace

EvalResult Evaluator::field(DeclId id, schema::FieldId field_id, Span place) {
  const auto here = place.known() ? place : entity(id).blueprint->name.span;
  const auto& row = schema::info(field_id);
  if (writes_.is_unwritten(id, row)) return Value{};
  const auto written = writes_.of(id, row.name);
  const auto compute = [&] { return compute_field(id, row, written); };
  const SlotName name{entity(id).path, row.name};
  if (written.size() == 1 && is_constant(written.front()) && !makes_hosts(row))
    return constant(id, {&row, "", {}}, name, here, std::cref(compute));
  return slot(id, {&row, "", {}}, name, here, std::cref(compute));
}

EvalResult Evaluator::compute_field(DeclId id, const schema::Field& row, const std::vector<Write>& written) {
  context_.resolve_hosts = true;
  if (schema::hosts_field(entity(id).blueprint->kind) == row.id)
    context_.host_domain = {};  // `host` is one of them
  if (row.type.form == Form::map)
    if (const auto keys = plain_keys(written))
      return compute_entries(id, row, written, *keys, place_of(written.back()));
  if (std::all_of(written.begin(), written.end(), [](const Write& write) { return write.expr != nullptr; }))
    return stack_writes(id, row, written, written);  // only blocks have conditions and keys
  const auto there = holding(written);
  return there && refuse_repeated(*there) ? stack_writes(id, row, written, *there) : std::nullopt;
}

/// `writes` are those of the `written` ones whose conditions hold.
EvalResult Evaluator::stack_writes(DeclId id, const schema::Field& row, const std::vector<Write>& written,
                                   const std::vector<Write>& writes) {
  if (makes_hosts(row) && is_trial(id)) return std::nullopt;  // its machines do not exist
  if (makes_hosts(row) && !writes.empty()) {
    if (writes.back().expr == nullptr) return std::nullopt;  // `hosts { }`, reported by resolve
    const auto value = evaluate(*writes.back().expr, writes.back().frame);
    return value ? define_hosts(*this, id, *value, writes.back().expr->span, writes.back().frame)
                 : std::nullopt;
  }
  if (writes.empty()) return Value{};
  if (row.type.form == Form::map) {
    const auto keys = keys_of_entries(id, row, place_of(writes.back()));
    if (!keys) return std::nullopt;
    if (const auto* names = keys->get<model::Map>())
      return compute_entries(id, row, written, *names, place_of(writes.back()));
  }
  Value current;
  const auto conditions = readings_.mark();
  for (const auto& write : writes) {
    const auto below = context_.slot->reads.size();
    const auto read_below = readings_.mark();
    if (write.kind == Write::Kind::remove) {
      auto rest = without_entry(*this, current, write);
      if (!rest) return std::nullopt;
      current = std::move(*rest);
      continue;
    }
    const bool replaces = write.kind == Write::Kind::set;
    auto next = apply(row.type, row.name, replaces ? Value{} : current, write);
    if (!next) return std::nullopt;
    if (replaces && next->is_none()) continue;
    if (replaces) forget_reads(below);
    if (replaces) readings_.forget(conditions, read_below);
    current = std::move(*next);
  }
  return current;
}

/// What a layer below has read is not needed when another value stands there now.
void Evaluator::forget_reads(std::size_t count) {
  auto& reads = context_.slot->reads;
  reads.erase(reads.begin(), reads.begin() + static_cast<std::ptrdiff_t>(count));
}

namespace {

/// `+=`: puts a list behind what the layers below say.
EvalResult append(Evaluator& evaluator, const schema::Type& type, std::string_view what, Value current,
                  const Value& value, const Write& write) {
  if (type.form != Form::list) {
    const auto place = write.expr->span;
    const auto sign =
        static_cast<std::uint32_t>(evaluator.sources()[place.file].text.rfind("+=", place.begin));
    evaluator.report(write.frame, catalog::append_to_other, place, what, type.to_text())
        .with_fix(diagnostics::replacement_fix({place.file, sign, sign + 2}, "="));
    return std::nullopt;
  }
  const auto added = Conversion(evaluator, what, write.expr->span, write.frame).convert(value, type);
  if (!added) return std::nullopt;
  model::List all;
  if (const auto* below = current.get<model::List>()) all = *below;
  const auto& more = *added->get<model::List>();
  all.insert(all.end(), more.begin(), more.end());
  return model::make_shared_value(std::move(all), write.expr->span);
}

}  // namespace

EvalResult Evaluator::apply(const schema::Type& type, std::string_view what, Value current,
                            const Write& write) {
  if (write.kind == Write::Kind::merge) return merge_body(type, what, std::move(current), write);
  if (holds_unordered(*write.expr, type)) return std::nullopt;
  const auto value = evaluate(*write.expr, write.frame);
  if (!value) return std::nullopt;
  if (value->is_none()) return current;
  if (write.kind == Write::Kind::set)
    return Conversion(*this, what, write.expr->span, write.frame).convert(*value, type);
  return append(*this, type, what, std::move(current), *value, write);
}

EvalResult Evaluator::merge_body(const schema::Type& type, std::string_view what, Value current,
                                 const Write& write) {
  if (type.form == Form::record) return merge_record(type, what, std::move(current), write);
  const bool open = type.form == Form::scalar && type.scalar == schema::Scalar::any;
  if (type.form != Form::map && !open)
    return std::nullopt;  // a block where a value belongs: reported by resolve
  model::Map entries;
  if (const auto* below = current.get<model::Map>()) entries = *below;
  auto position = model::next_position(entries);
  const auto items = items_of(*write.body, write.frame);
  bool failed = !items;
  for (const auto* item : items.value_or(Items{})) {
    const auto key = item_key(*item, write.frame);
    const auto below = key && entries.contains(*key) ? entries.at(*key) : Value{};
    auto next = key ? merge_item(type, *key, below, *item, write.frame) : std::nullopt;
    failed |= !next;
    if (next) model::set_entry(entries, *key, std::move(*next), position);
  }
  std::erase_if(entries, [](const auto& e) { return e.second.is_none(); });
  if (failed) return std::nullopt;
  return model::make_shared_value(std::move(entries), write.body->span);
}

EvalResult Evaluator::merge_record(const schema::Type& type, std::string_view what, Value current,
                                   const Write& write) {
  model::Record record{type.shapes.front(), {}, write.frame.entity, std::string(what)};
  if (const auto* below = current.get<model::Record>()) record = *below;
  const auto items = items_of(*write.body, write.frame);
  bool failed = !items;
  for (const auto* item : items.value_or(Items{})) {
    const auto key = item_key(*item, write.frame);
    const auto id = key ? schema::find_field(record.shape, *key) : std::nullopt;
    if (!id) continue;  // reported by resolve
    const auto* below = record.find(*id);
    auto next =
        apply_item(schema::info(*id).type, *key, below != nullptr ? *below : Value{}, *item, write.frame);
    failed |= !next;
    if (next && !next->is_none()) set_field(record, *id, std::move(*next));
  }
  if (failed) return std::nullopt;
  return complete_record(std::move(record), write.body->span);
}

EvalResult Evaluator::merge_item(const schema::Type& type, const std::string& key, Value current,
                                 const ast::Item& item, const Frame& frame) {
  if (type.form == Form::map && !key_fits(*this, key, type.key, key_span(item), frame)) return std::nullopt;
  // What is inside `any` is `any` again.
  const auto& element = type.form == Form::map ? type.element.front() : type;
  return under_key(key_span(item), apply_item(element, key, std::move(current), item, frame));
}

EvalResult Evaluator::apply_item(const schema::Type& type, const std::string& key, Value current,
                                 const ast::Item& item, const Frame& frame) {
  if (const auto* field = std::get_if<ast::Field>(&item.node))
    return apply(
        type, key, std::move(current),
        {field->append ? Write::Kind::append : Write::Kind::set, &field->value, nullptr, frame, nullptr});
  return apply(type, key, std::move(current),
               {Write::Kind::merge, nullptr, &std::get<ast::Block>(item.node).body, frame, nullptr});
}

/// Adds the defaults of the fields that nobody wrote; a service's port is the machine's port too.
EvalResult Evaluator::complete_record(model::Record record, Span place) {
  const auto* listen = record.find(schema::field::port::listen);
  const bool assigned =
      record.owner.valid() && entity(record.owner).blueprint->kind == schema::BlockType::app;
  if (listen != nullptr && !assigned && record.find(schema::field::port::machine) == nullptr)
    set_field(record, schema::field::port::machine, *listen);
  for (const auto id : schema::info(record.shape).fields) {
    if (record.find(id) != nullptr || schema::info(id).fallback.empty()) continue;
    auto value = slot({}, {&schema::info(id), "", {}}, {.name = schema::info(id).name}, place, [&] {
      return apply(schema::info(id).type, schema::info(id).name, {}, writes_.default_of(schema::info(id)));
    });
    if (!value) return std::nullopt;
    set_field(record, id, std::move(*value));
  }
  return model::make_shared_value(std::move(record), place);
}

EvalResult Evaluator::field_on_all_hosts(DeclId id, schema::FieldId field_id) {
  context_ = {};
  context_.host_domain = host_domain_of(id);
  Thunk watch;
  const Leave leave{context_};
  context_.slot = &watch;
  auto constant = field(id, field_id);
  if (!watch.varies) return constant;
  if (auto entries = entries_on_all_hosts(id, schema::info(field_id))) return entries;
  context_.slot = &watch;
  std::vector<std::pair<HostId, Value>> values;
  for (const auto host : hosts_of(context_.host_domain)) {
    context_.host = host;
    auto value = field(id, field_id);
    if (!value) return std::nullopt;
    values.emplace_back(host, std::move(*value));
  }
  return values.empty() ? EvalResult{} : zip(values, known_places());
}

}  // namespace herdc::sema
