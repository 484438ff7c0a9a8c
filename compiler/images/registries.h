#pragma once

#include <string_view>

#include "compiler/model/model.h"
#include "compiler/support/diagnostics/sink.h"

namespace herdc::image {

/// Returns whether `host` is a well-known registry on which anyone can publish, or a mirror of one.
bool is_public_registry(std::string_view host);

/// Reports a `registry` that Docker resolves to the repositories of others, and each whole public registry in
/// `trusted_publishers`.
void check_registries(const model::Model& model, DiagnosticSink& sink);

}  // namespace herdc::image
