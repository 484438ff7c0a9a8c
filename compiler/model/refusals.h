#pragma once

#include "compiler/diagnostics/sink.h"
#include "compiler/model/model.h"

namespace herdc::model {

/// What was refused since `mark` is refused of `declaration`. Blocks of one component have it at the same
/// place, and each allows it for itself alone: `model::name_instances` has to know which is meant.
inline void attach_owner(const Declaration& declaration, std::size_t mark, DiagnosticSink& sink) {
  if (sink.mark() == mark) return;
  for (auto& found : sink.take_since(mark)) {
    if (found.code.severity == diagnostics::Severity::refused) found.made_for = {declaration.path};
    sink.add(std::move(found));
  }
}

}  // namespace herdc::model
