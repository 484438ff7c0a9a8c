#pragma once

#include <array>
#include <map>
#include <set>
#include <string>

#include "compiler/base/result.h"
#include "compiler/diagnostics/sink.h"
#include "compiler/model/model.h"

namespace herdc::sema {

/// herd.lock: what the source cannot say. Plain data, compared as a whole to see whether it must be written.
struct Lock {
  /// "docker.io/library/debian:bookworm-20260824-slim" → "sha256:…"
  std::map<std::string, std::string> bases = {};
  /// tree → service → host → number. A host that left keeps its row: its number is never given again.
  std::map<std::string, std::map<std::string, model::Ordinals>> ordinals = {};
  std::map<std::string, std::string> packages = {};  ///< "vendor/metrics" → "sha256:…" of all its files
  /// tree → image → what was built of it
  std::map<std::string, std::map<std::string, model::Build>> builds = {};
  /// image → how often `--refresh` asked to build the same source again
  std::map<std::string, std::int64_t> rebuilds = {};
  bool usable = true;       ///< false after a diagnostic: then nobody complains of what it lacks
  bool conflicted = false;  ///< The file has conflict markers; the members combine both sides.

  bool operator==(const Lock&) const = default;
  const model::Ordinals* find(const std::string& tree, const std::string& service) const;
};

/// "sha256:" and 64 hexadecimal digits.
bool is_digest(std::string_view text);

/// What a cluster's tree and its rows in herd.lock are called: `coordination`, `coordination-staging`.
std::string tree_name(const std::string& cluster, const std::string& environment);

/// Reads the text of herd.lock. Malformed text and two hosts with one number are reported; `file` is its
/// place in the source map. Combines the sides of a merge conflict, or reports the values that differ.
Lock parse_lock(std::string_view text, FileId file, DiagnosticSink& sink);
std::string write_lock(const Lock& lock);

/// Where herd.lock says the numbers: by tree, service and host.
using OrdinalPlaces = std::map<std::array<std::string, 3>, Span>;
OrdinalPlaces ordinal_places(std::string_view text, FileId file);

/// images/built.json, which images/build.sh writes: what was built, by image.
Result<std::map<std::string, model::Build>> parse_builds(std::string_view text);

/// What is there now, for telling what is there no more.
struct Present {
  std::set<std::string> trees;     ///< of all clusters and environments
  std::set<std::string> services;  ///< of the tree at hand
};
/// For a service that has no rows: those of one that ran on one of its hosts and is there no more, under
/// another name, or in a tree of another name. There lie its data, under its numbers. Empty when several
/// contradict.
model::Ordinals earlier_ordinals(const Lock& lock, const std::string& tree, const std::string& service,
                                 const std::set<std::string>& hosts, const Present& present);

/// Numbers for `hosts` in this order: known ones are kept, a new host gets the next number that was never
/// given.
model::Ordinals assign_ordinals(const model::Ordinals& known, const std::vector<std::string>& hosts);

}  // namespace herdc::sema
