#pragma once

#include <string_view>
#include <vector>

#include "compiler/analysis/entity.h"

namespace herdc::analysis {

/// The fields whose names the layers of a declaration write. Keeps those of the one that was
/// asked for last, since its fields are looked at one after the other.
class WrittenNames {
 public:
  /// `defaults` are the lowest layer, or null.
  const WrittenNames& of(DeclId id, const Entity& declaration, const ast::Body* defaults);
  bool contains(schema::FieldId field) const { return fields_[static_cast<std::size_t>(field)]; }

 private:
  void add(schema::Shape kind, std::string_view name);
  void add(schema::Shape kind, const ast::Body& body);

  DeclId id_;
  std::size_t layers_ = 0;
  std::vector<bool> fields_;  ///< by id
};

}  // namespace herdc::analysis
