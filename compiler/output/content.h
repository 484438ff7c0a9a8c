#pragma once

#include <map>
#include <set>
#include <string>
#include <string_view>

#include "compiler/formats/artifact/tree.h"
#include "compiler/output/manifest.h"
#include "compiler/support/diagnostics/sink.h"

namespace herdc::output {

struct NewFile {
  std::string_view bytes;  ///< points into the artifact or `Content::manifest_text`
  bool executable = false;
  std::string sha256;
  Span origin;  ///< the primary origin of its first line

  unsigned mode() const { return executable ? 0755 : 0644; }
};

/// The desired contents of a generated directory, including the manifest. Borrows from the artifacts.
struct Content {
  Content() = default;
  Content(const Content&) = delete;
  Content& operator=(const Content&) = delete;

  Manifest manifest;
  std::string manifest_text;
  std::map<std::string, NewFile> files;
};

/// Reports artifacts whose paths are invalid or collide. Does not access the disk.
void validate(const artifact::Tree& tree, DiagnosticSink& sink);

/// Fills `content` with the artifacts of `tree`, a `.gitattributes` file and the manifest of both.
void fill(Content& content, const artifact::Tree& tree, const ManifestFacts& facts);

/// Returns the directories that herdc manages: the ancestors of all old and new files.
std::set<std::string> own_directories(const Manifest& manifest, const Content& content);

}  // namespace herdc::output
