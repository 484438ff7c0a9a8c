#include "compiler/frontend/eval/fields.h"

#include <algorithm>

#include "compiler/frontend/eval/conversion.h"
#include "compiler/frontend/eval/expressions.h"
#include "compiler/frontend/eval/hosts.h"
#include "compiler/frontend/eval/merge.h"
#include "compiler/frontend/eval/per_host.h"

namespace herdc::sema {
namespace {

/// The dependencies and provenance of the layers that have been applied so far. They are dropped if the next
/// layer replaces the value.
class LowerLayers {
 public:
  /// `first_input` is the provenance mark from before the lowest layer.
  LowerLayers(Evaluator& ev, std::size_t first_input)
      : ev_(ev),
        dependencies_(ev.context().dependencies),
        read_count_(dependencies_ == nullptr ? 0 : std::ssize(dependencies_->reads)),
        first_input_(first_input),
        end_input_(ev.provenance().mark()) {}

  void drop_reads() const {
    if (read_count_ > 0) {
      dependencies_->reads.erase(dependencies_->reads.begin(), dependencies_->reads.begin() + read_count_);
    }
  }
  void drop() const {
    drop_reads();
    ev_.provenance().discard(first_input_, end_input_);
  }

 private:
  Evaluator& ev_;
  Dependencies* dependencies_;
  std::ptrdiff_t read_count_;
  std::size_t first_input_;
  std::size_t end_input_;
};

// Map entries

/// Returns the key of an item that is always present and has a constant key; otherwise null.
const std::string* static_key(const ast::Item& item) {
  if (const auto* field = std::get_if<ast::Field>(&item.node)) return constant_key(field->key);
  const auto* block = std::get_if<ast::Block>(&item.node);
  return block != nullptr && !block->condition ? &block->kind.text : nullptr;
}

const std::string* static_key(const ast::MapEntry& entry) {
  return constant_key(entry.key);
}

/// Finds the item with `key` without evaluating any key. Returns null if there is no such item, and nullopt
/// if some keys are not static.
template <class Item>
std::optional<const Item*> find_by_static_key(Evaluator& ev, const std::vector<Item>& items,
                                              const std::string& key) {
  const auto [cached, is_new] = ev.features().key_indexes.try_emplace(&items);
  auto& index = cached->second;
  if (is_new && std::ranges::all_of(items, [](const Item& item) { return static_key(item) != nullptr; })) {
    index.emplace();
    for (std::size_t i = 0; i < items.size(); ++i) index->emplace(*static_key(items[i]), i);
  }
  if (!index) return std::nullopt;
  const auto found = index->find(key);
  return found == index->end() ? nullptr : &items[found->second];
}

template <class Item>
std::optional<model::Map> static_keys(const std::vector<Item>& items) {
  constexpr std::size_t max_items = 8;  // The result is not memoized.
  if (items.size() > max_items) return std::nullopt;
  model::Map keys;
  std::uint32_t next = 0;
  for (const auto& item : items) {
    const auto* key = static_key(item);
    if (key == nullptr || keys.contains(*key)) return std::nullopt;
    model::set_entry(keys, *key, {}, next);
  }
  return keys;
}

/// Returns the keys of a map that is one short sub-block or literal with distinct static keys. Such keys
/// depend on nothing, so they need no thunk and add no provenance.
std::optional<model::Map> static_keys(const Assignments& assignments) {
  if (assignments.size() != 1) return std::nullopt;
  const auto& only = assignments.front();
  if (const auto* literal = only.map_literal()) return static_keys(literal->entries);
  if (only.kind != Assignment::Kind::merge || only.block->condition) return std::nullopt;
  return static_keys(only.block->body.items);
}

/// Evaluates the entry `key` of a map literal. Returns `none` if the literal has no such key.
EvalResult literal_entry(Evaluator& ev, const schema::Type& map_type, const ast::Map& literal,
                         const std::string& key, const Frame& frame) {
  auto found = find_by_static_key(ev, literal.entries, key);
  if (!found) {
    const auto match = std::ranges::find_if(literal.entries, [&](const ast::MapEntry& entry) {
      return evaluate_key(ev, entry.key, frame) == key;
    });
    found = match == literal.entries.end() ? nullptr : &*match;
  }
  const auto* entry = *found;
  if (entry == nullptr) return Value{};
  if (!check_key(ev, key, map_type.key, entry->key.span, frame)) return std::nullopt;
  const Assignment assignment{
      .kind = Assignment::Kind::set, .frame = frame, .expr = &entry->value, .is_entry = true};
  auto value = apply_assignment(ev, map_type.element.front(), key, {}, assignment);
  if (value) value->key = entry->key.span;
  return value;
}

/// Applies the part of `assignment` that concerns `key` to `current`, the value of that entry.
EvalResult apply_to_entry(Evaluator& ev, const schema::Type& map_type, Value current,
                          const Assignment& assignment, const std::string& key) {
  const auto& frame = assignment.frame;
  if (assignment.is_none_literal()) return current;
  if (assignment.kind == Assignment::Kind::entries) {
    return apply_entry_block(ev, map_type, std::move(current), assignment, key);
  }
  if (const auto* literal = assignment.map_literal()) {
    return literal_entry(ev, map_type, *literal, key, frame);
  }
  HERDC_ASSERT(assignment.kind == Assignment::Kind::merge, "only sub-blocks and literals have known keys");
  const auto& body = assignment.block->body;
  if (const auto item = find_by_static_key(ev, body.items, key)) {
    return *item == nullptr ? current : merge_entry(ev, map_type, key, std::move(current), **item, frame);
  }
  const auto items = enabled_items(ev, body, frame);
  if (!items) return std::nullopt;
  EvalResult result = std::move(current);
  for (const auto* item : *items) {
    if (result && item_key(ev, *item, frame) == key) {
      result = merge_entry(ev, map_type, key, *result, *item, frame);
    }
  }
  return result;
}

/// Returns the label of an entry block that has a constant one, or null.
const std::string* constant_label(const Assignment& assignment) {
  const bool has_label = assignment.kind == Assignment::Kind::entries && !assignment.block->for_clause &&
                         assignment.block->label;
  return has_label ? constant_key(*assignment.block->label) : nullptr;
}

/// Returns whether `assignment` is an entry block whose constant label is not `key`.
bool is_other_entry(const Assignment& assignment, const std::string& key) {
  const auto* label = constant_label(assignment);
  return label != nullptr && *label != key;
}

/// Returns the assignments for each label, in order, including those without a constant label.
std::map<std::string_view, Assignments> assignments_by_label(const Assignments& assignments) {
  std::map<std::string_view, Assignments> by_label;
  Assignments unlabeled;
  for (const auto& assignment : assignments) {
    if (const auto* label = constant_label(assignment)) {
      by_label.try_emplace(*label, unlabeled).first->second.push_back(assignment);
    } else {
      unlabeled.push_back(assignment);
      for (auto& entry : by_label) entry.second.push_back(assignment);
    }
  }
  return by_label;
}

EvalResult compute_entry(Evaluator& ev, const schema::Type& map_type, const Assignments& all,
                         const std::string& key) {
  Assignments relevant;
  std::ranges::remove_copy_if(all, std::back_inserter(relevant),
                              [&](const auto& one) { return is_other_entry(one, key); });
  const auto assignments = enabled_assignments(ev, relevant);
  if (!assignments) return std::nullopt;
  using Form = schema::Type::Form;
  const auto form = map_type.element.front().form;
  const bool replaces = form != Form::record && form != Form::map && form != Form::list;
  Value current;
  const auto first_input = ev.provenance().mark();
  for (const auto& assignment : *assignments) {
    const LowerLayers lower(ev, first_input);
    if (assignment.kind == Assignment::Kind::remove) {
      if (!assignment.removes(key)) continue;
      current = {};
      lower.drop_reads();
      continue;
    }
    auto next = apply_to_entry(ev, map_type, replaces ? Value{} : current, assignment, key);
    if (!next) return std::nullopt;
    if (replaces && next->is_none() && assignment.map_literal() == nullptr) continue;
    if (replaces) lower.drop();
    current = std::move(*next);
  }
  return current;
}

/// Builds a map field, located at `span`, from its entries.
EvalResult collect_entries(Evaluator& ev, DeclId id, const schema::Field& field,
                           const Assignments& assignments, const model::Map& keys, Span span) {
  model::Map entries;
  bool failed = false;
  const auto by_label = assignments_by_label(assignments);  // A proxy can have thousands of routes.
  for (const auto& [key, placeholder] : keys) {
    const auto own = by_label.find(key);
    auto value = evaluate_entry(ev, id, field, own == by_label.end() ? assignments : own->second, key,
                                ev.instance(id).decl->name.span);
    failed |= !value;
    if (!value || value->is_none()) continue;
    value->position = placeholder.position;
    entries.emplace(key, std::move(*value));
  }
  return failed ? EvalResult{} : model::make_shared_value(std::move(entries), span);
}

/// Evaluates a map field that varies by host, repeating only the entries that vary. Returns an empty result
/// after an error and if the keys vary; the caller then evaluates the whole map for each host.
EvalResult entries_on_all_hosts(Evaluator& ev, DeclId id, const schema::Field& field) {
  const auto assignments = assignments_to(ev, id, field.name);
  const auto span = ev.instance(id).decl->name.span;
  const auto listed = evaluate_entry_keys(ev, id, field, assignments, span);
  const auto* keys = listed ? listed->get<model::Map>() : nullptr;
  if (keys == nullptr) return std::nullopt;
  const auto hosts = hosts_of(ev, ev.context().host_domain);
  model::Map entries;
  for (const auto& entry : *keys) {
    Dependencies dependencies;
    const ScopedContext context(ev, root_context(ev, id, dependencies));
    Span written_key;
    const auto present_entry = [&]() -> EvalResult {
      auto value = evaluate_entry(ev, id, field, assignments, entry.first, span);
      if (!value || value->is_none()) return std::nullopt;
      if (ev.context().host == hosts.front()) written_key = value->key;
      return value;
    };
    auto value = evaluate_entry(ev, id, field, assignments, entry.first, span);
    if (dependencies.varies) {
      value = on_each_host(ev, hosts, present_entry);
      if (value) value->key = written_key;
    }
    if (!value) return std::nullopt;
    if (!value->is_none()) entries[entry.first] = std::move(*value);
  }
  ev.provenance().begin();
  for (const auto& [key, value] : entries) ev.provenance().read(value.span);
  return model::make_shared_value(std::move(entries), ev.provenance().end(assignments.back().span()));
}

// Whole fields

/// Applies `remove FIELD.KEY` to a map or record that was evaluated as a whole.
EvalResult remove_entry(Evaluator& ev, const Value& current, const Assignment& removal) {
  const auto& key = removal.removal->target.entry;
  if (const auto* map = current.get<model::Map>()) {
    model::Map rest = *map;
    if (rest.erase(key) == 0) ev.report(removal.frame, catalog::nothing_to_remove, removal.span(), key);
    return model::make_shared_value(std::move(rest), current.span);
  }
  const auto* record = current.get<model::Record>();
  if (record == nullptr) return current;
  auto rest = *record;
  const auto field = schema::find_field(rest.shape, key);
  std::erase_if(rest.fields, [&](const auto& entry) { return entry.first == field; });
  return add_record_defaults(ev, std::move(rest), current.span);
}

EvalResult apply_in_order(Evaluator& ev, const schema::Field& field, const Assignments& assignments) {
  Value current;
  const auto first_input = ev.provenance().mark();
  for (const auto& assignment : assignments) {
    const LowerLayers lower(ev, first_input);
    const bool replaces = assignment.kind == Assignment::Kind::set;
    auto next = assignment.kind == Assignment::Kind::remove
                    ? remove_entry(ev, current, assignment)
                    : apply_assignment(ev, field.type, field.name, replaces ? Value{} : current, assignment);
    if (!next) return std::nullopt;
    if (replaces && next->is_none()) continue;
    if (replaces) lower.drop();
    current = std::move(*next);
  }
  return current;
}

/// Evaluates the `hosts` field of `machines` or `slaves`. Only the highest layer counts, because evaluating a
/// layer defines its hosts.
EvalResult compute_defined_hosts(Evaluator& ev, DeclId id, const Assignments& assignments) {
  if (ev.instances().is_trial(id)) return std::nullopt;  // A trial must not define hosts.
  if (assignments.empty()) return Value{};
  const auto& highest = assignments.back();
  if (highest.expr == nullptr) return std::nullopt;  // `hosts { }` is reported by name resolution.
  const auto value = evaluate(ev, *highest.expr, highest.frame);
  return value ? define_hosts(ev, id, *value, highest.span(), highest.frame) : std::nullopt;
}

/// Evaluates the field `on`. A layer that a higher one replaces is skipped, because it may name hosts that
/// this environment does not have.
EvalResult compute_placement(Evaluator& ev, const schema::Field& field, Assignments assignments) {
  while (!assignments.empty() && assignments.back().kind == Assignment::Kind::set) {
    auto value = apply_assignment(ev, field.type, field.name, Value{}, assignments.back());
    if (!value || !value->is_none()) return value;
    assignments.pop_back();
  }
  return apply_in_order(ev, field, assignments);
}

bool is_host_definition(const Instance& instance, schema::FieldId field) {
  return schema::defines_hosts(instance.kind()) && schema::hosts_field(instance.kind()) == field;
}

EvalResult compute_field(Evaluator& ev, DeclId id, const schema::Field& field, const Assignments& all) {
  const auto& instance = ev.instance(id);
  ev.context().resolve_hosts = true;
  if (schema::hosts_field(instance.kind()) == field.id) ev.context().host_domain = {};  // It defines `host`.
  const bool is_map = field.type.form == schema::Type::Form::map;
  if (const auto keys = is_map ? static_keys(all) : std::nullopt) {
    return collect_entries(ev, id, field, all, *keys, all.back().span());
  }
  const auto assignments = enabled_assignments(ev, all);
  if (!assignments || !check_unique_keys(ev, *assignments)) return std::nullopt;
  if (is_host_definition(instance, field.id)) return compute_defined_hosts(ev, id, *assignments);
  if (field.name == "on") return compute_placement(ev, field, *assignments);
  if (is_map && !assignments->empty()) {
    const auto span = assignments->back().span();
    const auto listed = evaluate_entry_keys(ev, id, field, all, span);
    if (!listed) return std::nullopt;
    if (const auto* keys = listed->get<model::Map>()) return collect_entries(ev, id, field, all, *keys, span);
  }
  return apply_in_order(ev, field, *assignments);
}

}  // namespace

EvalResult evaluate_field(Evaluator& ev, DeclId id, schema::FieldId field_id, Span span) {
  const auto& instance = ev.instance(id);
  const auto& field = schema::info(field_id);
  const auto assignments = assignments_to(ev, id, field.name);
  if (assignments.empty() && !is_host_definition(instance, field_id)) return Value{};
  const auto compute = [&] { return compute_field(ev, id, field, assignments); };
  return ev.force(id, {field_id}, {instance.path, field.name}, span.known() ? span : instance.decl->name.span,
                  std::cref(compute));
}

EvalResult evaluate_field_on_all_hosts(Evaluator& ev, DeclId id, schema::FieldId field) {
  Dependencies dependencies;
  const ScopedContext context(ev, root_context(ev, id, dependencies));
  auto shared = evaluate_field(ev, id, field);
  if (!dependencies.varies) return shared;
  if (schema::info(field).type.form == schema::Type::Form::map) {
    if (auto entries = entries_on_all_hosts(ev, id, schema::info(field))) return entries;
  }
  return on_each_host(ev, hosts_of(ev, ev.context().host_domain),
                      [&] { return evaluate_field(ev, id, field); });
}

// The keys are a thunk of their own, so a key or condition that reads an entry of the same map is a cycle.
EvalResult evaluate_entry_keys(Evaluator& ev, DeclId id, const schema::Field& field,
                               const Assignments& assignments, Span span) {
  if (auto keys = static_keys(assignments)) return model::make_shared_value(std::move(*keys), span);
  return ev.force(id, {&field}, {ev.instance(id).path, field.name}, span, [&]() -> EvalResult {
    const auto enabled = enabled_assignments(ev, assignments);
    if (!enabled) return std::nullopt;
    const auto mark = ev.sink().mark();
    if (auto keys = assigned_keys(ev, *enabled)) return model::make_shared_value(std::move(*keys), span);
    return ev.sink().mark() == mark ? EvalResult(Value{}) : std::nullopt;
  });
}

EvalResult evaluate_entry(Evaluator& ev, DeclId id, const schema::Field& field,
                          const Assignments& assignments, const std::string& key, Span span) {
  const auto compute = [&] { return compute_entry(ev, field.type, assignments, key); };
  if (key.empty()) {
    return compute();  // An empty key is invalid, and its thunk would be that of the whole field.
  }
  return ev.force(id, {field.id, key}, {ev.instance(id).path, field.name, key}, span, std::cref(compute));
}

std::string emitted_name(Evaluator& ev, DeclId id) {
  const auto field = schema::find_field(ev.instance(id).kind(), "name");
  const auto value = field ? evaluate_field(ev, id, *field) : std::nullopt;
  const auto* name = value ? value->get<std::string>() : nullptr;
  return name != nullptr ? *name : ev.instance(id).default_name;
}

Span declaration_span(Evaluator& ev, DeclId id) {
  const auto& instance = ev.instance(id);
  if (!ev.provenance().enabled()) return instance.decl->name.span;
  ev.provenance().begin();
  ev.provenance().read(instance.origin);
  if (instance.owner.valid()) declaration_span(ev, instance.owner);
  emitted_name(ev, id);
  return ev.provenance().end(instance.decl->name.span);
}

}  // namespace herdc::sema
