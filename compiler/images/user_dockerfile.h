#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>

#include "compiler/formats/artifact/lines.h"
#include "compiler/formats/dockerfile/parse.h"
#include "compiler/support/diagnostics/sink.h"
#include "compiler/support/source/source_map.h"

namespace herdc::image {

/// Returns the pinned reference that replaces an image reference in the generated Dockerfile, and reports a
/// reference that cannot be pinned.
using Resolve = std::function<std::string(const dockerfile::Reference&, Span)>;

/// Maps each path in a build context to its `dockerfile::packed_root_evidence`.
using ContextFiles = std::map<std::string, std::string>;

/// Converts a range of the Dockerfile `file` to a span.
inline Span span_in(FileId file, dockerfile::Range range) {
  return {file, static_cast<std::uint32_t>(range.begin), static_cast<std::uint32_t>(range.end)};
}

/// The image declaration and the project that a user-written Dockerfile belongs to.
struct DockerfileContext {
  Span image;  ///< The span of the declaration.
  ContextFiles context;
  dockerfile::BuildOptions options;
  Resolve resolve;
  std::set<std::string> secrets = {};  ///< The IDs in `build_secrets`.
};

/// Checks a user-written Dockerfile, and returns the generated copy.
///
/// In the copy, each image reference is replaced by the result of `resolve`, each mount of a declared secret
/// is required, and the banner follows the parser directives. Each line is attributed to its line in `file`.
artifact::Lines rewrite_user_dockerfile(const SourceMap& sources, FileId file,
                                        const DockerfileContext& surroundings, DiagnosticSink& sink);

}  // namespace herdc::image
