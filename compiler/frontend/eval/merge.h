#pragma once

#include <optional>
#include <string>
#include <vector>

#include "compiler/frontend/eval/assignments.h"
#include "compiler/frontend/eval/evaluator.h"

/// Merges the assignment of one layer into the value of the layers below it.
///
/// An empty result or `false` means that an error has been reported.
namespace herdc::sema {

/// Applies an assignment other than `remove` to `current` and converts the result to `type`. `name` is
/// the field, param or key, for messages. Assigning `none` keeps `current`.
EvalResult apply_assignment(Evaluator& ev, const schema::Type& type, std::string_view name, Value current,
                            const Assignment& assignment);

/// Applies `item`, which has the key `key` in a sub-block of type `map_type`, to the entry's `current` value.
EvalResult merge_entry(Evaluator& ev, const schema::Type& map_type, const std::string& key, Value current,
                       const ast::Item& item, const Frame& frame);

/// Applies an `entries` assignment to the `current` value of the entry `key`, if it defines that entry.
EvalResult apply_entry_block(Evaluator& ev, const schema::Type& map_type, Value current,
                             const Assignment& assignment, const std::string& key);

/// Returns whether an `entries` assignment defines the entry `key`.
bool defines_entry(Evaluator& ev, const Assignment& assignment, const std::string& key);

/// Returns the keys that enabled `assignments` leave in a map, with `none` values. Also returns nullopt,
/// without an error, if the keys are known only once a value is evaluated.
std::optional<model::Map> assigned_keys(Evaluator& ev, const Assignments& assignments);

/// Returns `assignments` without the sub-blocks whose `if` is false.
std::optional<Assignments> enabled_assignments(Evaluator& ev, const Assignments& assignments);

/// Returns the items of a sub-block without the nested sub-blocks whose `if` is false.
std::optional<std::vector<const ast::Item*>> enabled_items(Evaluator& ev, const ast::Body& body,
                                                           const Frame& frame);

/// Evaluates the key of a field or nested sub-block. Returns nullopt for other items.
std::optional<std::string> item_key(Evaluator& ev, const ast::Item& item, const Frame& frame);

/// Checks that no layer among enabled `assignments` sets a key twice. Name resolution reports duplicate
/// constant keys; this covers computed keys, conditional sub-blocks and loops.
bool check_unique_keys(Evaluator& ev, const Assignments& assignments);

/// Sets a field of `record`, keeping the fields in schema order.
void set_field(model::Record& record, schema::FieldId field, Value value);

/// Adds the default of each field that `record` lacks, and returns the record as a value at `span`.
EvalResult add_record_defaults(Evaluator& ev, model::Record record, Span span);

}  // namespace herdc::sema
