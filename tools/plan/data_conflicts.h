#pragma once

#include "tools/plan/conflicts.h"

namespace herdc::diff {

/// Reports conflicts of the kind `data`: HERD7052 if a workload changes its scheduler, and otherwise
/// HERD7036.
void report_data_conflicts(const LedgerChange& change, const std::vector<ledger::Conflict>& conflicts,
                           DiagnosticSink& sink);

/// Reports HERD7036 for the local backups that stay behind when their workloads change their host.
void check_local_backups(const LedgerChange& change, const std::set<std::string>& changeable_volumes,
                         DiagnosticSink& sink);

/// Returns the service, app or job behind a workload of the ledger of `model`.
const model::Declaration& declaration_of(const model::Model& model, const std::string& workload);

}  // namespace herdc::diff
