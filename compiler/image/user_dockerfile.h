#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "compiler/artifact/lines.h"
#include "compiler/diagnostics/sink.h"
#include "compiler/source/source_map.h"

namespace herdc::image {

/// Maps the name of a declared base or image to its reference, and any other name to std::nullopt.
using Lookup = std::function<std::optional<std::string>(const std::string& name)>;

/// The contents of the files in a build context, by path.
using ContextFiles = std::map<std::string, std::string_view>;

/// Returns the registry of an image reference, which defaults to "docker.io".
std::string registry_of(std::string_view reference);

/// The image declaration and the project that a user-written Dockerfile belongs to.
struct DockerfileContext {
  Span image;  ///< The span of the declaration.
  std::string name;
  ContextFiles context;
  std::set<std::string> registries;  ///< The registries that the project declares.
  Lookup lookup;
};

/// Checks a user-written Dockerfile, and returns it with declared names replaced by pinned references.
///
/// Every image must trace back to a Dockerfile in this project or to a digest. A source must therefore be
/// `scratch`, an earlier stage, `name@sha256:…` or a declared name, and no archive may be unpacked. Each line
/// of the result is attributed to its line in `file`.
artifact::Lines rewrite_user_dockerfile(const SourceMap& sources, FileId file,
                                        const DockerfileContext& surroundings, DiagnosticSink& sink);

}  // namespace herdc::image
