#pragma once

#include <map>
#include <string>

#include "compiler/backend/api/backend.h"

namespace herdc::ledger {

/// Adds a file with the entries of each workload, so that edits of different ones merge. Leaves out the
/// `manifest_lines`. Reports no diagnostics.
void emit(const backend::Input& input, artifact::Tree& tree, DiagnosticSink& sink);

/// Returns the line of each app that has no other entry, by owner, such as "app web". The
/// manifest stores these, because a file for each would double the number of files.
std::map<std::string, std::string> manifest_lines(const model::Model& model);

inline constexpr backend::Backend backend = {
    .name = "ledger",
    .summary = "the data, ports, members and fixed values of each workload",
    .honours = {},
    .emit = &emit,
};

}  // namespace herdc::ledger
