#pragma once

#include <functional>
#include <span>
#include <unordered_map>
#include <vector>

#include "compiler/support/source/span.h"

namespace herdc {

/// The graph of which source locations each value was computed from, for `herdc blame` and `herdc plan`.
///
/// A span refers to a node through `Span::provenance`. The inputs of a node are spans again.
class ProvenanceGraph {
 public:
  /// Returns `span` with a provenance that includes `inputs` and its previous provenance.
  ///
  /// Returns `span` unchanged if it is unknown or if `inputs` adds nothing. Equal nodes share one id.
  Span derive(Span span, std::span<const Span> inputs);
  /// Returns the direct inputs of `span`; empty if it has no provenance.
  std::span<const Span> direct_inputs(Span span) const;
  /// Returns the locations of `spans` and of all their direct and indirect inputs, sorted and unique.
  std::vector<Span> transitive_inputs(std::span<const Span> spans) const;

  using Predicate = std::function<bool(Span)>;
  /// Returns, for each node, whether its location or one of its transitive inputs satisfies `predicate`.
  std::vector<bool> reached_by(const Predicate& predicate) const;
  /// Returns the same for one span. `reached` must be the result of `reached_by(predicate)`.
  bool is_reached(Span span, const std::vector<bool>& reached, const Predicate& predicate) const {
    return span.provenance.valid() ? reached[span.provenance.index] : span.known() && predicate(span);
  }

 private:
  struct Node {
    Span location;
    std::vector<Span> inputs;  ///< sorted by `ProvenanceLess`
    bool operator==(const Node& other) const;
    std::size_t hash() const;
  };

  ProvenanceId intern(Node node);

  IdVector<ProvenanceId, Node> nodes_;
  std::unordered_multimap<std::size_t, ProvenanceId> ids_by_hash_;
};

}  // namespace herdc
