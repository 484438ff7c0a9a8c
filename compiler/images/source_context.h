#pragma once

#include "compiler/formats/dockerfile/stages.h"
#include "compiler/images/contexts.h"
#include "compiler/model/views.h"
#include "compiler/support/base/file_system.h"
#include "compiler/support/diagnostics/sink.h"

/// Build contexts that stay in the checkout.
namespace herdc::image {

/// Returns whether a COPY or ADD takes `path`, which is relative to the context.
bool is_copied(const dockerfile::Build& build, const std::string& path);

/// Reports secret files that `build` copies out of `context`, symbolic links that leave the context, and
/// files that git ignores.
void check_source_context(model::ImageView image, const model::SourceContext& context,
                          const dockerfile::Build& build, DiagnosticSink& sink);

/// Sets `Context::checkout_digest` of each image that depends on files in `project`, by reading those files.
///
/// The digest covers the path, contents and executable bit of each file, the target of each link, and the
/// digests of the parent images. runtime/images/checkout.sh computes the same value. Fails if a
/// file cannot be read.
Status hash_checkout(const model::Model& model, const graph::DependencyGraph& graph,
                     const FileSystem& project, Contexts& images);

/// Warns about images whose recorded build was made from other files than those in the checkout, unless the
/// project signs its builds. Requires `hash_checkout`.
void report_outdated_builds(const model::Model& model, const Contexts& images, DiagnosticSink& sink);

}  // namespace herdc::image
