#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "compiler/output/paths.h"
#include "compiler/support/base/text.h"
#include "compiler/support/diagnostics/sink.h"

namespace herdc::output {

/// The format that this herdc reads and writes.
inline constexpr std::int64_t manifest_format = 3;

/// The metadata that the manifest records in addition to the files.
struct ManifestFacts {
  std::string herdc_version;
  std::string entry;  ///< The source file that was compiled, such as `cluster.herd`.
  /// Numbers of the hosts (`host.ordinal`), by service and host.
  std::map<std::string, std::map<std::string, std::int64_t, NaturalLess>> ordinals;
  /// Replacements for `Artifact::owner` where the emitted name differs from the name in the source:
  /// `app site["shop"]` becomes `app shop`. Renaming only the declaration then leaves the manifest unchanged.
  std::map<std::string, std::string> emitted_owners = {};
  /// The lines of the ledger that have no file, by emitted owner. Each goes into the entry of its owner's
  /// first file, where it merges like that file's digest. Only the playbook reads them.
  std::map<std::string, std::string> ledger_lines = {};
};

struct ManifestEntry {
  bool executable = false;  ///< mode 0755; else 0644
  std::string sha256;       ///< Empty if a merge left the contents undetermined.
  std::string owner;        ///< "service zookeeper"

  bool operator==(const ManifestEntry&) const = default;
};

/// The contents of `herd.manifest.json`, which lists the generated files except itself. It contains no
/// timestamp or local host name, so builds are reproducible.
struct Manifest {
  ManifestFacts facts;
  std::map<std::string, ManifestEntry> files;  ///< by path
  bool conflicted = false;  ///< The text has conflict markers; `files` and `facts` combine both sides.
};

/// How the contents of a file on disk relate to the manifest.
enum class Provenance {
  generated,  ///< herdc wrote them, or git produced them by merging generated files.
  converted,  ///< They differ from what herdc wrote only in line endings.
  unknown,    ///< The file was edited manually or is not listed. A build must not discard it.
};

/// Classifies `bytes`, the contents of the file at `path` in the directory that `manifest` describes.
Provenance provenance(const Manifest& manifest, const std::string& path, std::string_view bytes);

/// Renders a manifest as JSON, laid out so that git merges changes to different files without a conflict.
///
/// Git reports a conflict unless an unchanged line separates two changes. Each digest therefore has a stable
/// line on both sides, and files are grouped by owner. The owners are sorted by hash and spread between 256
/// empty ones, so that two new owners are inserted at the same position with a probability of at most 1/256.
std::string render(const Manifest& manifest);

/// Parses a manifest, with or without conflict markers. `display_path` is its path in
/// messages.
///
/// Treats `text` as untrusted. Reports an error and returns std::nullopt for a path that herdc could not have
/// written, an invalid digest or another format.
std::optional<Manifest> parse_manifest(std::string_view text, const std::string& display_path,
                                       DiagnosticSink& sink);

/// Reports an error and returns false if a later version of herdc than `own_version` wrote `manifest`.
/// Replacing its files would undo that version's changes on all hosts.
bool check_not_newer(const Manifest& manifest, const std::string& own_version,
                     const std::string& display_path, DiagnosticSink& sink);

/// Reads the manifest of `tree`. Returns an empty manifest if there is none. Reports an error and returns
/// std::nullopt if it is invalid.
Result<std::optional<Manifest>> read_manifest(const Directory& tree, DiagnosticSink& sink);

/// Reads the manifest of `<output_directory>/<tree_name>`. Returns std::nullopt, without a diagnostic, if the
/// directory or the manifest does not exist.
Result<std::optional<Manifest>> read_manifest(const std::string& output_directory,
                                              const std::string& tree_name, DiagnosticSink& sink);

}  // namespace herdc::output
