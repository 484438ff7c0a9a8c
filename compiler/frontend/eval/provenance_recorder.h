#pragma once

#include <optional>
#include <vector>

#include "compiler/model/value.h"
#include "compiler/support/source/provenance.h"

namespace herdc::sema {

/// Returns whether `value` is a list, a map or a record, whose elements have spans of their own.
inline bool is_container(const model::Value& value) {
  return value.get<model::List>() != nullptr || value.get<model::Map>() != nullptr ||
         value.get<model::Record>() != nullptr;
}

/// A recorder that attaches provenance to the spans of values while they are computed.
///
/// Each computation is a scope between `begin` and `end`, and its result derives from every span that was
/// read in that scope. An element of a container derives from the conditions that selected it, but not from
/// the other elements. All functions do nothing until `enable` is called.
class ProvenanceRecorder {
 public:
  void enable(ProvenanceGraph& graph) { graph_ = &graph; }
  bool enabled() const { return graph_ != nullptr; }
  /// Returns `span` with `inputs` added to its provenance.
  Span derive(Span span, std::span<const Span> inputs) const {
    return enabled() ? graph_->derive(span, inputs) : span;
  }
  Span derive(Span span, std::initializer_list<Span> inputs) const {
    return derive(span, std::span(inputs.begin(), inputs.size()));
  }

  /// Opens a scope.
  void begin() {
    if (enabled()) scopes_.emplace_back();
  }
  /// Closes the scope that computed `value`, and moves the value to `span` if that is known. The enclosing
  /// scope reads the result.
  void end(std::optional<model::Value>& value, Span span = {});
  /// Closes a scope that has no value. Returns `span`, derived from everything that the scope read.
  Span end(Span span);

  /// Records an input of the current scope.
  void read(Span span) {
    if (!scopes_.empty() && span.known()) scopes_.back().inputs.push_back(span);
  }
  /// Records a value that controls which elements the result has. Every element derives from it.
  void add_condition(const model::Value& value) {
    if (!scopes_.empty() && value.span.known()) scopes_.back().conditions.push_back(value.span);
  }
  /// Returns the number of inputs of the current scope, as a position for `discard`.
  std::size_t mark() const { return scopes_.empty() ? 0 : scopes_.back().inputs.size(); }
  /// Removes the inputs that were recorded between two marks.
  void discard(std::size_t from, std::size_t to);
  void discard(std::size_t from) { discard(from, mark()); }

  /// Derives `element` from the conditions of the current scope, before it is added to its container.
  void apply_conditions(model::Value& element) const;
  /// Derives the elements that the expression at `span` created itself from all inputs of the current scope.
  void derive_new_elements(std::optional<model::Value>& value, Span span) const;
  /// Derives the elements that are defined outside `reference` from it, as in `env = common`.
  void derive_from_reference(model::Value& value, Span reference) const;
  /// Derives each map entry in `value` from its key, recursively.
  void derive_from_keys(model::Value& value) const;

 private:
  struct Scope {
    std::vector<Span> inputs;
    std::vector<Span> conditions;
  };

  Scope close_scope();
  void derive_elements(model::Value& value, const std::vector<Span>& inputs) const;

  ProvenanceGraph* graph_ = nullptr;
  std::vector<Scope> scopes_;
};

}  // namespace herdc::sema
