#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "compiler/eval/budget.h"
#include "compiler/model/model.h"
#include "compiler/syntax/ast.h"

namespace herdc::sema {

/// `cpus = 0.25` stands in thousands of apps. What is written without a name in it means the same in each, so
/// the value of one is that of the next, at other places. For apps only: no field of theirs takes a text for
/// a host or a file, which would depend on who says it.
class RepeatedFields {
 public:
  RepeatedFields(const SourceMap& sources, Budget& budget) : sources_(sources), budget_(budget) {}

  /// What `item`, which alone writes a field of `app`, comes to, if that is known. It costs of the budget
  /// what it cost before.
  std::optional<model::FieldValue> recall(const ast::Item& item, model::DeclId app);
  /// It came to `field` and nothing was reported. The budget stood at `before` when that began.
  void remember(const ast::Item& item, const model::FieldValue& field, const Budget::Spent& before);

 private:
  struct Known {
    Span item;
    std::optional<model::FieldValue> field = {};  ///< once it has come twice
    Budget::Spent cost = {};
  };
  Known& place_for(Span item);
  bool is_same(Span item, const Known& known) const;

  const SourceMap& sources_;
  Budget& budget_;
  std::vector<Known> known_;  ///< by the hash of its text: a later one takes the place of an earlier one
};

}  // namespace herdc::sema
