#include "compiler/frontend/eval/provenance_recorder.h"

#include <utility>

#include "compiler/support/base/assert.h"

namespace herdc::sema {

using model::Value;

namespace {

/// Replaces a container with a copy whose elements have been passed to `update`. The lines of a string count
/// as its elements.
template <class Update>
void update_elements(Value& value, const Update& update) {
  if (const auto* list = value.get<model::List>()) {
    model::List copy = *list;
    for (auto& element : copy) update(element);
    value.data = std::make_shared<const model::List>(std::move(copy));
  } else if (const auto* map = value.get<model::Map>()) {
    model::Map copy = *map;
    for (auto& [key, element] : copy) update(element);
    value.data = std::make_shared<const model::Map>(std::move(copy));
  } else if (const auto* record = value.get<model::Record>()) {
    model::Record copy = *record;
    for (auto& [field, element] : copy.fields) update(element);
    value.data = std::make_shared<const model::Record>(std::move(copy));
  } else if (value.lines != nullptr) {
    auto copy = *value.lines;
    for (auto& origin : copy) {
      Value line{{}, origin};
      update(line);
      origin = line.span;
    }
    value.lines = std::make_shared<const std::vector<Span>>(std::move(copy));
  }
}

}  // namespace

ProvenanceRecorder::Scope ProvenanceRecorder::close_scope() {
  HERDC_ASSERT(!scopes_.empty(), "each `end` has a `begin`");
  auto scope = std::move(scopes_.back());
  scopes_.pop_back();
  return scope;
}

void ProvenanceRecorder::end(std::optional<Value>& value, Span span) {
  if (!enabled()) return;
  auto scope = close_scope();
  if (!value || !value->span.known()) {  // The absence of a value has inputs too.
    for (const auto input : scope.inputs) read(input);
    return;
  }
  if (!scope.conditions.empty()) derive_elements(*value, scope.conditions);
  scope.inputs.push_back(value->span);
  value->span = derive(span.known() ? span : value->span, scope.inputs);
  read(value->span);
}

Span ProvenanceRecorder::end(Span span) {
  if (!enabled()) return span;
  const auto derived = derive(span, close_scope().inputs);
  read(derived);
  return derived;
}

void ProvenanceRecorder::discard(std::size_t from, std::size_t to) {
  if (scopes_.empty()) return;
  auto& inputs = scopes_.back().inputs;
  HERDC_ASSERT(from <= to && to <= inputs.size(), "the marks belong to the current scope");
  inputs.erase(inputs.begin() + static_cast<std::ptrdiff_t>(from),
               inputs.begin() + static_cast<std::ptrdiff_t>(to));
}

void ProvenanceRecorder::apply_conditions(Value& element) const {
  if (scopes_.empty() || scopes_.back().conditions.empty()) return;
  element.span = derive(element.span, scopes_.back().conditions);
  derive_elements(element, scopes_.back().conditions);
}

void ProvenanceRecorder::derive_new_elements(std::optional<Value>& value, Span span) const {
  if (scopes_.empty() || !value) return;
  update_elements(*value, [&](Value& element) {
    if (is_identical(element.span, span)) element.span = derive(span, scopes_.back().inputs);
  });
}

void ProvenanceRecorder::derive_from_reference(Value& value, Span reference) const {
  if (!enabled() || !reference.known()) return;
  const std::vector inputs{reference.without_provenance()};
  update_elements(value, [&](Value& element) {
    if (!element.span.known() || is_inside(element.span, reference)) return;
    element.span = derive(element.span, inputs);
    derive_elements(element, inputs);
  });
}

void ProvenanceRecorder::derive_from_keys(Value& value) const {
  if (!enabled()) return;
  update_elements(value, [&](Value& element) {
    element.span = derive(element.span, {element.key});
    derive_from_keys(element);
  });
}

void ProvenanceRecorder::derive_elements(Value& value, const std::vector<Span>& inputs) const {
  update_elements(value, [&](Value& element) {
    element.span = derive(element.span, inputs);
    element.key = derive(element.key, inputs);
    derive_elements(element, inputs);
  });
}

}  // namespace herdc::sema
