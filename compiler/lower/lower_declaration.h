#pragma once

#include <vector>

#include "compiler/eval/evaluator.h"
#include "compiler/lower/missing_fields.h"

namespace herdc::sema {

/// Makes declarations of the model, one after the other, of what the evaluator finds for their fields.
class DeclarationLowering {
 public:
  DeclarationLowering(Evaluator& evaluator, const SymbolTable& outline, DiagnosticSink& sink)
      : evaluator_(evaluator), outline_(outline), sink_(sink) {}

  /// With all of its fields and outputs. It is not sound when something in it is wrong or missing.
  model::Declaration lower(DeclId id);
  /// Of all declarations so far, those of which nobody wrote what they need. That is not yet reported.
  const std::vector<Lacking>& lacking() const { return lacking_; }

 private:
  model::Declaration without_fields(DeclId id);
  void add_fields(DeclId id, model::Declaration& declaration);
  bool add_field(DeclId id, schema::FieldId field, model::Declaration& declaration);

  bool add_evaluated(DeclId id, const schema::Field& row, model::Declaration& declaration);
  bool is_missing(DeclId id, const schema::Field& row, const model::Declaration& declaration);
  void note_missing(DeclId id);
  bool every_host_has_address(DeclId machines);
  bool complete(DeclId id, const Value& value, const schema::Field& row);
  bool has_broken_part(DeclId id) const;
  bool is_broken_part(DeclId id, Span place) const;
  void add_outputs(DeclId id, model::Declaration& declaration);

  Evaluator& evaluator_;
  const SymbolTable& outline_;
  DiagnosticSink& sink_;

  FieldRows missing_;              ///< required ones, of the declaration at hand
  std::size_t fields_before_ = 0;  ///< of the one before: neighbours are alike
  std::vector<Lacking> lacking_;
};

}  // namespace herdc::sema
