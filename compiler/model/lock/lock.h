#pragma once

#include <array>
#include <map>
#include <set>
#include <string>

#include "compiler/model/model.h"
#include "compiler/support/base/result.h"
#include "compiler/support/diagnostics/sink.h"

namespace herdc::sema {

/// Where a vendored package was fetched from.
struct GitPin {
  std::string url, tag, commit;

  bool operator==(const GitPin&) const = default;
};

/// The contents of herd.lock: state that cannot be derived from the sources.
struct Lock {
  /// 32 random hexadecimal digits that are written once, or empty. Hosts use it to tell projects apart.
  std::string project_id = {};
  /// The default of the cluster's `debian_tag` when the project first used it, or empty.
  std::string debian_tag = {};
  /// "docker.io/library/debian:bookworm-20260824-slim" → "sha256:…"
  std::map<std::string, std::string> bases = {};
  model::Verdicts verdicts = {};  ///< Keyed by digest, so that a verdict never applies to other content.
  std::map<std::string, model::DebPin> debs = {};  ///< by "REPOSITORY SUITE NAME[=VERSION]"
  /// Ordinals by output tree, service and host. Entries of removed hosts are kept, so that ordinals are never
  /// reused.
  std::map<std::string, std::map<std::string, model::Ordinals>> ordinals = {};
  std::map<std::string, std::string> packages = {};  ///< "vendor/metrics" → "sha256:…" of all its files
  std::map<std::string, GitPin> git_packages = {};   ///< by the keys of `packages`
  /// Recorded image builds by output tree and `image::build_key`.
  std::map<std::string, std::map<std::string, model::Build>> builds = {};
  /// The number of rebuilds requested with `--refresh`, by image name.
  std::map<std::string, std::int64_t> rebuilds = {};
  /// Kubernetes node ports by output tree and "APP/PORT". Unused entries are kept.
  std::map<std::string, std::map<std::string, std::int64_t>> node_ports = {};
  std::map<std::string, std::string> addresses =
      {};  ///< of the hosts that are given by DNS name, by that name
  /// The file has version 1, under which a port without `allow_from` was open to everyone.
  bool has_open_ports = false;
  bool usable = true;       ///< false after a parse error, so that missing entries are not reported
  bool conflicted = false;  ///< The file has conflict markers; the members combine both sides.

  bool operator==(const Lock&) const = default;
  /// Returns the recorded ordinals of a service, or null if there are none.
  const model::Ordinals* find(const std::string& tree, const std::string& service) const;
};

/// The default `debian_tag` of herdc 1.0.0 at 5edef2a67, whose locks have its pin but do not record the tag.
inline constexpr const char* unrecorded_debian_tag = "bookworm-20260824-slim";
inline const std::string unrecorded_debian_base =
    std::string("docker.io/library/debian:") + unrecorded_debian_tag;

/// Returns the default of `debian_tag` that `lock` records or implies, or "" if it leaves that to herdc.
inline std::string locked_debian_tag(const Lock& lock) {
  const bool is_implied = lock.debian_tag.empty() && lock.bases.contains(unrecorded_debian_base);
  return is_implied ? unrecorded_debian_tag : lock.debian_tag;
}

/// Returns whether `text` is "sha256:" followed by 64 lowercase hexadecimal digits.
bool is_digest(std::string_view text);

/// Returns whether `pin` has a digest, a version and an HTTP or HTTPS URL, all without spaces or control
/// characters.
bool is_valid(const model::DebPin& pin);

/// Returns the name of a cluster's output tree, which is also its key in herd.lock: `main`, `main-staging`.
std::string tree_name(const std::string& cluster, const std::string& environment);

/// Parses the text of herd.lock, which is `file` in the source map.
///
/// Reports malformed content and duplicate ordinals. Merges the two sides of a git conflict: drops the
/// builds on which they disagree, and reports the other such values.
Lock parse_lock(std::string_view text, FileId file, DiagnosticSink& sink);

/// Serializes `lock` as JSON with sorted keys.
std::string write_lock(const Lock& lock);

/// The spans of the ordinals in herd.lock, by output tree, service and host.
using OrdinalSpans = std::map<std::array<std::string, 3>, Span>;
OrdinalSpans ordinal_spans(std::string_view text, FileId file);

/// Parses images/built.json, which images/build.sh writes. Returns the builds by image name.
Result<std::map<std::string, model::Build>> parse_builds(std::string_view text);

/// The names that currently exist, used to detect renames.
struct CurrentNames {
  std::set<std::string> trees;     ///< of all clusters and environments
  std::set<std::string> services;  ///< of the current tree
};
/// Finds the ordinals of a renamed service or cluster, so that its hosts keep the ordinals of their data.
///
/// A candidate is a lock entry that shares a host with `hosts` and whose service or tree no longer exists.
/// Returns an empty map if there is none, or if the candidates disagree.
model::Ordinals earlier_ordinals(const Lock& lock, const std::string& tree, const std::string& service,
                                 const std::set<std::string>& hosts, const CurrentNames& present);

/// Returns `known` extended with the new `hosts`, which receive the next unused ordinals in order.
model::Ordinals assign_ordinals(const model::Ordinals& known, const std::vector<std::string>& hosts);

}  // namespace herdc::sema
