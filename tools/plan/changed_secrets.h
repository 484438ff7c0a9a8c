#pragma once

#include "compiler/model/views.h"
#include "tools/plan/conflicts.h"

namespace herdc::diff {

/// Returns a conflict for each variable that an image reads only once, and whose secret has another value in
/// the secrets file. No ledger has those values, so both entries of such a conflict have the same `value`.
std::vector<ledger::Conflict> changed_secrets(const model::Model& old_model, const LedgerChange& change);

/// Returns the secrets in the secrets file that a variable of `workload` contains, or whose file it names.
std::vector<model::SecretView> stored_secrets_in(const model::Model& model,
                                                 const model::Declaration& workload,
                                                 const std::string& variable);

}  // namespace herdc::diff
