#pragma once

#include "compiler/diagnostics/sink.h"
#include "compiler/model/model.h"

namespace herdc::model {

/// Attributes the suppressible errors reported since `mark` to `declaration`. All instances of a component
/// report at the same span, but each has its own `allow`, so `name_instances` must know the instance.
inline void attach_owner(const Declaration& declaration, std::size_t mark, DiagnosticSink& sink) {
  if (sink.mark() == mark) return;
  for (auto& found : sink.take_since(mark)) {
    if (found.code.severity == diagnostics::Severity::refused) found.made_for = {declaration.path};
    sink.add(std::move(found));
  }
}

}  // namespace herdc::model
