#pragma once

#include <optional>
#include <span>
#include <string_view>

#include "compiler/model/model.h"
#include "compiler/support/diagnostics/sink.h"

namespace herdc::checks {

/// A named check of a model that has no errors. The general rules are listed in checks/rules.cpp; a backend
/// lists its own in `Backend::rules`.
struct Rule {
  std::string_view name;
  /// Reports the rule's findings. Rules run in parallel, each with an empty sink of its own.
  void (*run)(const model::Model& model, DiagnosticSink& sink);
  /// The code of a more specific diagnostic for the same error. A finding is dropped if that diagnostic is
  /// shown at the finding's span, or at the span that the finding's fix edits.
  std::optional<diagnostics::Code> superseded_by = {};
  /// Whether to show only the first finding at each span, for values that many workloads share.
  bool once_per_span = false;
};

/// Runs `rules` on `model` and adds their findings to `sink`. The result does not depend on their order.
void run_rules(std::span<const Rule> rules, const model::Model& model, DiagnosticSink& sink);

}  // namespace herdc::checks
