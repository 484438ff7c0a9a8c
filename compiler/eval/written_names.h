#pragma once

#include <string_view>
#include <vector>

#include "compiler/eval/entity.h"

namespace herdc::sema {

/// The fields whose names the layers of a declaration write. Keeps those of the one that was
/// asked for last, since its fields are looked at one after the other.
class WrittenNames {
 public:
  /// `defaults` are the lowest layer, or null.
  const WrittenNames& of(DeclId id, const Instance& declaration, const ast::Body* defaults);
  bool contains(schema::FieldId field) const { return fields_[static_cast<std::size_t>(field)].written; }
  /// The one item above the default that writes it, or the default's when there is none. Else null.
  const ast::Item* only_item(schema::FieldId field) const;

 private:
  struct Field {
    const ast::Item* last = nullptr;  ///< null for a removal
    unsigned times = 0;               ///< without the default
    bool written = false;
  };
  void add(schema::BlockType kind, std::string_view name, const ast::Item* item, bool is_default);
  void add(schema::BlockType kind, const ast::Body& body, bool is_default);

  DeclId id_;
  std::size_t layers_ = 0;
  std::vector<Field> fields_ =
      std::vector<Field>(schema::all_fields().size());  ///< by id; right for those of its kind
};

}  // namespace herdc::sema
