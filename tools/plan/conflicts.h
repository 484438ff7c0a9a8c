#pragma once

#include <map>
#include <string>
#include <vector>

#include "compiler/model/ledger/conflicts.h"
#include "compiler/support/diagnostics/sink.h"

/// The diagnostics for the conflicts between two ledgers, which the hook, `plan` and `deploy` share. They
/// need only the source of the new one.
namespace herdc::diff {

/// A change from the ledger `before` to `after`, which is that of `model`.
struct LedgerChange {
  const ledger::Ledger& before;
  const ledger::Ledger& after;
  const model::Model& model;
  /// The advice that replaces that of a move, for the data of which the hosts show that it cannot move.
  std::map<model::DataLocation, std::string> obstacles = {};
};

/// Removes the conflicts whose data a new `previous` block moves or restores, as far as the source shows.
void drop_declared_moves(const LedgerChange& change, std::vector<ledger::Conflict>& conflicts);

/// Reports the conflicts that a deployment cannot resolve, with one error for each cause. It can resolve a
/// change of members that keeps a quorum.
void report_conflicts(const LedgerChange& change, const std::vector<ledger::Conflict>& conflicts,
                      DiagnosticSink& sink);

/// Removes the advice to pass `--allow-data-change` from a conflict, for a command without that option.
void drop_option_hint(diagnostics::Diagnostic& diagnostic);

}  // namespace herdc::diff
