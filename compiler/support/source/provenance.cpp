#include "compiler/support/source/provenance.h"

#include <algorithm>
#include <iterator>
#include <string_view>

namespace herdc {
namespace {

void sort_unique(std::vector<Span>& spans) {
  std::sort(spans.begin(), spans.end(), ProvenanceLess{});
  spans.erase(std::unique(spans.begin(), spans.end(), is_identical), spans.end());
}

}  // namespace

bool ProvenanceGraph::Node::operator==(const Node& other) const {
  return location == other.location && std::ranges::equal(inputs, other.inputs, is_identical);
}

std::size_t ProvenanceGraph::Node::hash() const {
  static_assert(std::has_unique_object_representations_v<Span>);
  const std::string_view bytes(reinterpret_cast<const char*>(inputs.data()), inputs.size() * sizeof(Span));
  return std::hash<std::string_view>{}(bytes) + location.begin + (std::size_t{location.file.index} << 24);
}

Span ProvenanceGraph::derive(Span span, std::span<const Span> inputs) {
  if (!span.known()) return span;
  Node node{span.without_provenance(), {}};
  std::ranges::copy_if(inputs, std::back_inserter(node.inputs), [&](Span input) {
    return input.known() && !is_identical(input, span) && !is_identical(input, node.location);
  });
  if (node.inputs.empty()) return span;
  if (span.provenance.valid()) node.inputs.push_back(span);
  sort_unique(node.inputs);
  span.provenance = intern(std::move(node));
  return span;
}

ProvenanceId ProvenanceGraph::intern(Node node) {
  const auto hash = node.hash();
  for (auto [candidate, end] = ids_by_hash_.equal_range(hash); candidate != end; ++candidate) {
    if (nodes_[candidate->second] == node) return candidate->second;
  }
  return ids_by_hash_.emplace(hash, nodes_.push(std::move(node)))->second;
}

std::span<const Span> ProvenanceGraph::direct_inputs(Span span) const {
  if (!span.provenance.valid()) return {};
  return nodes_[span.provenance].inputs;
}

std::vector<Span> ProvenanceGraph::transitive_inputs(std::span<const Span> spans) const {
  std::vector<Span> pending(spans.begin(), spans.end()), found;
  std::vector<bool> visited(nodes_.size());
  while (!pending.empty()) {
    const auto span = pending.back();
    pending.pop_back();
    if (span.provenance.valid()) {
      if (visited[span.provenance.index]) continue;
      visited[span.provenance.index] = true;
      std::ranges::copy(nodes_[span.provenance].inputs, std::back_inserter(pending));
    }
    if (span.known()) found.push_back(span.without_provenance());
  }
  sort_unique(found);
  return found;
}

// A node is always created after its inputs, so one pass is enough.
std::vector<bool> ProvenanceGraph::reached_by(const Predicate& predicate) const {
  std::vector<bool> reached;
  reached.reserve(nodes_.size());
  const auto is_input_reached = [&](Span input) { return is_reached(input, reached, predicate); };
  for (const auto& node : nodes_) {
    reached.push_back(predicate(node.location) || std::ranges::any_of(node.inputs, is_input_reached));
  }
  return reached;
}

}  // namespace herdc
