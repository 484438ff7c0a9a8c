#pragma once

#include <deque>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "compiler/frontend/eval/thunk.h"
#include "compiler/frontend/resolve/symbol_table.h"
#include "compiler/support/diagnostics/sink.h"

namespace herdc::sema {

/// A loop variable, linked to the variables of the enclosing loops.
struct Local {
  std::string_view name;
  const Value* value;
  const Local* outer;
};

/// The scope of an expression: where it is written, and for which instance it is evaluated.
struct Frame {
  const Module* module = nullptr;   ///< null for a default from the schema
  const BlockDecl* decl = nullptr;  ///< null at the top level
  DeclId instance = {};
  const Local* locals = nullptr;
};

/// Returns the frame for expressions in the body of `decl`, evaluated for `instance`.
inline Frame body_frame(const BlockDecl& decl, DeclId instance) {
  return {decl.module, &decl, instance};
}

/// One of the bodies that define an instance: a component, the block itself, or a `change`.
struct Layer {
  const BlockDecl* decl;
  DeclId enclosing;          ///< the instance whose scope encloses the body; invalid at the top level
  bool environment = false;  ///< a `change` in an environment
};

/// A declared name, which refers to zero or one instance or, with `for`, for a collection of instances.
///
/// The fields after `header` are valid only after `evaluate_header`.
struct Member {
  const BlockDecl* decl = nullptr;
  DeclId owner;           ///< invalid at the top level
  bool expanded = false;  ///< the members of its instances have been instantiated too
  Thunk header;
  bool collection = false;
  bool broken = false;  ///< its header has an error, so readers fail silently
  DeclId single;        ///< invalid for a collection, and if its `if` is false
  std::map<std::string, DeclId, NaturalLess> elements;
  /// `elements` as a map value, for the span that read it last. Rebuilding it in a loop would be quadratic.
  Value elements_value;
  Span removed;  ///< the `remove` that removed it, if any
  std::map<std::string, Span> removed_elements;
};
using Members = std::map<std::string, Member, std::less<>>;

/// One declaration after `for`, `if` and components have been expanded. It keeps its id in the model.
struct Instance {
  const BlockDecl* decl;
  DeclId owner;
  std::string key;  ///< its key in a collection; otherwise empty
  std::vector<std::pair<std::string, Value>> loop_variables;
  std::vector<Layer> layers = {};  ///< lowest precedence first: components, the block itself, changes
  std::string path = {};           ///< such as `zookeeper.data` or `web["shop"]`
  std::string default_name = {};   ///< the emitted name, unless the `name` field is set
  Members members = {};
  Span origin = {};  ///< the span of its name, with the provenance of its header
  Thunks thunks = {};

  schema::BlockType kind() const { return decl->kind; }
  /// Returns whether an item of one of its layers was dropped because of an error.
  bool is_broken() const;
  /// Returns its kind and path for messages, such as "service `web`".
  std::string title() const;

  /// Calls `visit(node, frame)` for each item of type `Node` in its layers, lowest layer first. `id` is the
  /// id of this instance.
  template <class Node, class Visit>
  void for_each_item(DeclId id, const Visit& visit) const {
    for (const auto& layer : layers) {
      for (const auto& item : layer.decl->body->items) {
        if (const auto* node = std::get_if<Node>(&item.node)) visit(*node, body_frame(*layer.decl, id));
      }
    }
  }
};

/// All instances of a compilation, and the names that refer to them.
class InstanceTable {
 public:
  /// Adds an instance. References to the others stay valid.
  DeclId add(Instance instance);
  Instance& operator[](DeclId id) { return instances_[id.index]; }
  const Instance& operator[](DeclId id) const { return instances_[id.index]; }
  std::size_t size() const { return instances_.size(); }
  auto begin() const { return instances_.begin(); }
  auto end() const { return instances_.end(); }

  /// Marks all instances that are added from now on as trials. A trial exists only to check an unused
  /// component or to run a test, and is not part of the model.
  void begin_trials() { first_trial_ = size(); }
  bool is_trial(DeclId id) const { return id.index >= first_trial_; }
  /// Returns the number of instances that are not trials. They have the lowest ids.
  std::size_t declared_count() const { return std::min(first_trial_, size()); }

  /// Returns the clusters in the order of their creation.
  const std::vector<DeclId>& clusters() const { return clusters_; }
  /// Returns the cluster that `id` belongs to; invalid if `id` is outside all of several clusters.
  DeclId cluster_of(DeclId id) const;
  /// Returns the service, `machines` or `slaves` whose hosts `host` refers to inside `id`; invalid if none.
  DeclId host_domain_of(DeclId id) const;

  Members& top_level(const Module& module) { return top_level_[&module]; }
  /// Returns the member `name` of `owner`, or of `module` if `owner` is invalid. Returns null if there is
  /// none.
  Member* find_member(DeclId owner, const Module& module, std::string_view name);
  /// Returns the member that the bare name `name` refers to in `frame`; null if it is not a declaration.
  Member* visible_member(std::string_view name, const Frame& frame);
  /// Returns the collection that has exactly `elements` and from which `key` was removed, or null.
  const Member* find_collection_without(const model::Map& elements, const std::string& key) const;

  /// Adds notes that name `id` and its owners, if `span` is in a component or change that applies to them.
  void note_instance(DeclId id, Span span, diagnostics::Diagnostic& diagnostic) const;

 private:
  std::deque<Instance> instances_;
  std::map<const Module*, Members> top_level_;
  std::vector<DeclId> clusters_;
  std::size_t first_trial_ = SIZE_MAX;
};

}  // namespace herdc::sema
