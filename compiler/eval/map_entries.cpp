#include <fmt/format.h>

#include <algorithm>

#include "compiler/eval/convert/conversion.h"
#include "compiler/eval/plain_keys.h"

/// Fields that are maps: each entry is a value of its own, so entries may read each other.
namespace herdc::sema {

using Form = schema::Type::Form;

namespace {

/// Where each key stands in the list; nothing when that depends on values.
template <class Listed>
std::optional<std::map<std::string, std::size_t>> places_of_keys(const std::vector<Listed>& list) {
  std::map<std::string, std::size_t> places;
  for (std::size_t i = 0; i < list.size(); ++i) {
    const auto* key = listed_key(list[i]);
    if (key == nullptr) return std::nullopt;
    places.emplace(*key, i);
  }
  return places;
}

}  // namespace

/// Of a body or a literal whose keys are all known: what stands under `key` without a look at the others.
/// False when they are not.
template <class Listed>
bool Evaluator::find_constant(const std::vector<Listed>& list, const std::string& key, const Listed*& found) {
  if (list.size() <= few) {
    const auto one = find_among_few(list, key);
    found = one.value_or(nullptr);
    return one.has_value();
  }
  const auto [places, fresh] = places_of_keys_.try_emplace(&list);
  if (fresh) places->second = places_of_keys(list);
  if (!places->second) return false;
  const auto place = places->second->find(key);
  found = place == places->second->end() ? nullptr : &list[place->second];
  return true;
}

EvalResult Evaluator::compute_entries(DeclId id, const schema::Field& row, const std::vector<Write>& writes,
                                      const model::Map& keys, Span place) {
  model::Map entries;
  bool failed = false;
  for (const auto& [key, listed] : keys) {
    auto value = entry(id, row, writes, key, entity(id).blueprint->name.span);
    failed |= !value;
    if (!value || value->is_none()) continue;
    value->position = listed.position;
    entries.emplace_hint(entries.end(), key, std::move(*value));
  }
  if (failed) return std::nullopt;
  return model::make_shared_value(std::move(entries), place);
}

/// Only what differs is computed for each host: the others would be copied as often. Nothing when it has
/// other entries on some hosts, or something failed: the whole map says what.
EvalResult Evaluator::entries_on_all_hosts(DeclId id, const schema::Field& row) {
  if (row.type.form != Form::map) return std::nullopt;
  const auto writes = writes_.of(id, row.name);
  const auto place = entity(id).blueprint->name.span;
  const auto listed = keys_of_entries(id, row, place);
  const auto* keys = listed ? listed->get<model::Map>() : nullptr;
  if (keys == nullptr) return std::nullopt;
  const auto hosts = hosts_of(context_.host_domain);
  model::Map entries;
  for (const auto& [key, unused] : *keys) {
    Thunk watch;
    context_.slot = &watch;
    context_.host = {};
    auto value = entry(id, row, writes, key, place);
    if (watch.varies) value = entry_on_all_hosts(id, row, writes, key, hosts);
    if (!value) return std::nullopt;
    if (!value->is_none()) entries[key] = std::move(*value);
  }
  readings_.begin();
  for (const auto& [key, value] : entries) readings_.read(value.span);
  const auto span = readings_.end(place_of(writes.back()));
  return model::make_shared_value(std::move(entries), span);
}

EvalResult Evaluator::entry_on_all_hosts(DeclId id, const schema::Field& row,
                                         const std::vector<Write>& writes, const std::string& key,
                                         const std::vector<HostId>& hosts) {
  std::vector<std::pair<HostId, Value>> values;
  for (const auto host : hosts) {
    context_.host = host;
    auto value = entry(id, row, writes, key, entity(id).blueprint->name.span);
    if (!value || value->is_none()) return std::nullopt;
    values.emplace_back(host, std::move(*value));
  }
  if (values.empty()) return std::nullopt;
  auto together = zip(values, known_places());
  together.key = values.front().second.key;
  return together;
}

/// One entry of a map field: only what the layers write under its key is evaluated, so entries may read each
/// other.
EvalResult Evaluator::entry(DeclId id, const schema::Field& row, const std::vector<Write>& writes,
                            const std::string& key, Span place) {
  const auto compute = [&]() -> EvalResult {
    std::vector<Write> own;  // there may be thousands of others
    std::copy_if(writes.begin(), writes.end(), std::back_inserter(own),
                 [&](const Write& write) { return !is_plainly_another(write, key); });
    const auto there = holding(own);
    if (!there) return std::nullopt;
    const auto form = row.type.element.front().form;
    const bool replaces = form != Form::record && form != Form::map && form != Form::list;
    Value current;
    const auto conditions = readings_.mark();
    for (const auto& write : *there) {
      const auto below = context_.slot->reads.size();
      const auto read_below = readings_.mark();
      if (write.kind == Write::Kind::remove) {
        if (write.key != key) continue;
        current = {};
        forget_reads(below);
        continue;
      }
      auto next = apply_to_entry(row, replaces ? Value{} : current, write, key);
      if (!next) return std::nullopt;
      if (replaces && next->is_none() && map_literal(write) == nullptr) continue;
      if (replaces) forget_reads(below);
      if (replaces) readings_.forget(conditions, read_below);
      current = std::move(*next);
    }
    return current;
  };
  if (key.empty()) return compute();  // refused as a key, and the slot without a key is the whole field's
  const SlotName name{entity(id).path, row.name, key};
  const auto as_written = [&] { return apply_to_entry(row, {}, writes.front(), key); };
  if (is_constant_entry(writes, key))
    return constant(id, {&row, key, {}}, name, place, std::cref(as_written));
  return slot(id, {&row, key, {}}, name, place, std::cref(compute));
}

EvalResult Evaluator::apply_to_entry(const schema::Field& row, Value current, const Write& write,
                                     const std::string& key) {
  if (is_none_literal(write)) return current;
  if (write.kind == Write::Kind::entries) return apply_entries(row, std::move(current), write, key);
  if (const auto* literal = map_literal(write)) return literal_entry(row.type, *literal, key, write.frame);
  const ast::Item* found = nullptr;
  if (find_constant(write.body->items, key, found))
    return found == nullptr ? current : merge_item(row.type, key, std::move(current), *found, write.frame);
  const auto items = items_there(*write.body, write.frame);
  if (!items) return std::nullopt;
  EvalResult result = std::move(current);
  for (const auto* item : *items)
    if (result && item_key(*item, write.frame) == key)
      result = merge_item(row.type, key, *result, *item, write.frame);
  return result;
}

/// What `{ … }` has under the key; `none` when it has nothing there.
EvalResult Evaluator::literal_entry(const schema::Type& map, const ast::Map& literal, const std::string& key,
                                    const Frame& frame) {
  const ast::MapEntry* found = nullptr;
  if (!find_constant(literal.entries, key, found)) {
    const auto at = std::find_if(literal.entries.begin(), literal.entries.end(),
                                 [&](const auto& entry) { return key_text(entry.key, frame) == key; });
    found = at == literal.entries.end() ? nullptr : &*at;
  }
  if (found == nullptr) return Value{};
  if (!key_fits(*this, key, map.key, found->key.span, frame)) return std::nullopt;
  return under_key(found->key.span, apply(map.element.front(), key, {},
                                          {Write::Kind::set, &found->value, nullptr, frame, nullptr}));
}

/// As keys of a map; `none` when only the whole field knows. A value of its own: a key or a condition that
/// reads an entry of its own map is a circle.
EvalResult Evaluator::keys_of_entries(DeclId id, const schema::Field& row, Span place) {
  if (auto plain = plain_keys(writes_.of(id, row.name)))  // which read nothing, and are soon told again
    return model::make_shared_value(std::move(*plain), place);
  return slot(id, {&row.name, "", {}}, {entity(id).path, row.name}, place, [&]() -> EvalResult {
    const auto there = holding(writes_.of(id, row.name));
    if (!there) return std::nullopt;
    const auto mark = sink_.mark();
    auto keys = known_keys(*there);
    if (!keys) return sink_.mark() == mark ? EvalResult(Value{}) : std::nullopt;
    return model::make_shared_value(std::move(*keys), place);
  });
}

/// The keys that the layers leave, when they can be told without evaluating values.
std::optional<model::Map> Evaluator::known_keys(const std::vector<Write>& writes) {
  model::Map keys;
  std::uint32_t next = 0;
  const auto add = [&](const std::string& key) { model::set_entry(keys, key, {}, next); };
  for (const auto& write : writes) {
    if (is_none_literal(write)) continue;
    if (write.kind == Write::Kind::remove) {
      keys.erase(write.key);
      continue;
    }
    if (write.kind == Write::Kind::entries) {
      each_entry(write, [&](const std::string& key, const Frame&) { add(key); });
      continue;
    }
    if (write.kind == Write::Kind::merge) {
      const auto items = items_of(*write.body, write.frame);
      if (!items) return std::nullopt;
      for (const auto* item : *items) {
        const auto key = item_key(*item, write.frame);
        if (!key) return std::nullopt;
        add(*key);
      }
      continue;
    }
    const auto* literal = map_literal(write);
    if (literal == nullptr) return std::nullopt;
    keys.clear();
    for (const auto& item : literal->entries) {
      const auto key = key_text(item.key, write.frame);
      if (!key) return std::nullopt;
      if (keys.contains(*key)) report(write.frame, catalog::duplicate_key, item.key.span, *key);
      add(*key);
    }
  }
  return keys;
}

std::optional<std::string> Evaluator::key_text(const ast::Key& key, const Frame& frame) {
  if (const auto* name = std::get_if<ast::Name>(&key.value)) return name->text;
  const auto value = text(std::get<ast::Text>(key.value), key.span, frame);
  return value ? std::optional(*value->get<std::string>()) : std::nullopt;
}

std::optional<std::string> Evaluator::item_key(const ast::Item& item, const Frame& frame) {
  if (const auto* field = std::get_if<ast::Field>(&item.node)) return key_text(field->key, frame);
  if (const auto* block = std::get_if<ast::Block>(&item.node)) return block->kind.text;
  return std::nullopt;
}

}  // namespace herdc::sema
