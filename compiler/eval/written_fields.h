#pragma once

#include <deque>
#include <string>
#include <string_view>
#include <vector>

#include "compiler/eval/entity.h"
#include "compiler/eval/written_names.h"

namespace herdc::sema {

/// What is written for the fields and params of declarations, before any of it is evaluated. Out come writes,
/// those of the lowest layer first.
class WrittenFields {
 public:
  /// Entities may be added later.
  WrittenFields(const SymbolTable& outline, const SourceMap& sources, const std::deque<Instance>& entities);

  /// What the layers say of a field, from the schema's default upwards.
  std::vector<Write> of(DeclId id, std::string_view name) const {
    return of(id, name, entities_[id.index].layers.size());
  }
  /// Of the lowest `layers` layers.
  std::vector<Write> of(DeclId id, std::string_view name, std::size_t layers) const;
  /// What the environment and the command line say of a param of the project.
  std::vector<Write> of_project(std::string_view param) const;
  /// The schema's default, which the field has.
  Write default_of(const schema::Field& field) const;

  /// Most fields of most declarations. Somebody may write those for which it says no.
  bool is_unwritten(DeclId id, const schema::Field& row) const;
  /// The one item that says what a field of the declaration is; null when none does, or several do.
  const ast::Item* only_item(DeclId id, const schema::Field& row) const;
  /// Whether nobody but the schema's table wrote it.
  bool is_default(DeclId id, schema::FieldId field) const;
  /// `memory = heap` at `place` in a component: where the block made from it says `heap = 2GiB`. Else
  /// unknown.
  Span given_at(DeclId id, schema::FieldId field, Span place) const;

 private:
  const ast::Body* defaults_of(schema::BlockType shape) const {
    return defaults_[static_cast<std::size_t>(shape)];
  }

  const SymbolTable& outline_;
  const SourceMap& sources_;
  const std::deque<Instance>& entities_;
  std::vector<const ast::Body*> defaults_;  ///< by shape; null for one without
  mutable WrittenNames names_;
};

}  // namespace herdc::sema
