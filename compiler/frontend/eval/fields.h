#pragma once

#include <string>

#include "compiler/frontend/eval/assignments.h"
#include "compiler/frontend/eval/evaluator.h"

/// Evaluates the fields of instances by combining the assignments of all layers.
///
/// Each entry of a map field is a thunk of its own, so that entries can refer to each other.
namespace herdc::sema {

/// Evaluates `field` of `id` for the current host, converted to the field's type. Returns `none` if it is not
/// set. `span` is the reference, for cycle errors.
EvalResult evaluate_field(Evaluator& ev, DeclId id, schema::FieldId field, Span span = {});

/// Evaluates `field` of `id` in a new context, for all of its hosts. The innermost values that differ between
/// hosts become `model::PerHost` tables.
EvalResult evaluate_field_on_all_hosts(Evaluator& ev, DeclId id, schema::FieldId field);

/// Evaluates the keys of a map field without its values. `assignments` must be all assignments to the field.
///
/// Returns a map whose values are `none`, or `none` itself if the keys are known only once the whole field is
/// evaluated, as in `env = common`.
EvalResult evaluate_entry_keys(Evaluator& ev, DeclId id, const schema::Field& field,
                               const Assignments& assignments, Span span);

/// Evaluates the entry `key` of a map field. `assignments` must be all assignments to the field.
EvalResult evaluate_entry(Evaluator& ev, DeclId id, const schema::Field& field,
                          const Assignments& assignments, const std::string& key, Span span);

/// Returns the name of `id` in the generated files: its `name` field, or else its default name.
std::string emitted_name(Evaluator& ev, DeclId id);

/// Returns the span of the name of `id`. Its provenance covers why the instance exists and how it is named.
Span declaration_span(Evaluator& ev, DeclId id);

}  // namespace herdc::sema
