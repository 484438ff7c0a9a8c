#pragma once

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "compiler/output/manifest.h"
#include "compiler/pipeline/compile.h"

namespace herdc::tools {

/// One line of a generated file.
struct Line {
  const artifact::Artifact& file;
  std::size_t number;  ///< zero-based
  std::string_view text;
};
/// Splits a generated file into lines, which borrow from it.
std::vector<Line> lines_of(const artifact::Artifact& file);

/// The origins of a value derived from many inputs, such as an image tag.
struct Aggregate {
  std::string what;           ///< such as "image `zookeeper`"
  std::vector<Span> origins;  ///< of all inputs
};

/// Maps the generated lines of one cluster to the source spans that influence them. Requires a compilation
/// that recorded provenance.
class BlameIndex {
 public:
  BlameIndex(const pipeline::Compilation& compilation, const pipeline::Cluster& cluster,
             const ProvenanceGraph& origins);

  /// Returns the direct origins of `line`: the primary one first, and the owning declaration last.
  std::vector<Span> origins_of(const Line& line) const;
  /// Returns the declarations that use the image to which `file` belongs.
  std::vector<Span> users_of(const artifact::Artifact& file) const;
  /// Returns the aggregates that `line` mentions.
  std::vector<const Aggregate*> aggregates_in(const Line& line) const;
  const std::map<std::string, Aggregate>& aggregates() const { return aggregates_; }
  /// Returns all direct and transitive origins of `line`, without duplicates.
  std::vector<Span> places_of(const Line& line) const;

 private:
  struct Owner {
    std::vector<Span> places;         ///< the declaration, its `name`, and the references to a library image
    std::vector<Span> versions = {};  ///< the `targets` that affect its files
    std::vector<Span> users = {};     ///< for an image, the declarations that use it
  };

  void add_owners();
  void add_lock(const pipeline::Compilation& compilation);
  void add_bases();
  void add_images();
  void add_images_below(model::DeclId id, std::set<model::DeclId>& done);

  const pipeline::Cluster& cluster_;
  const ProvenanceGraph& origins_;
  std::map<std::string, Owner> owners_;                ///< by `Artifact::owner`
  std::map<std::string, std::vector<Span>> recorded_;  ///< by digest, host or ordinal in herd.lock
  std::map<std::string, Aggregate> aggregates_;        ///< by image tag
};

/// The inverse of `BlameIndex`: finds the generated lines that depend on the spans accepted by `wanted`.
class ImpactIndex {
 public:
  ImpactIndex(const BlameIndex& index, const ProvenanceGraph& origins, ProvenanceGraph::Predicate wanted);
  bool reaches(const Line& line) const;

 private:
  bool any(const std::vector<Span>& spans) const;

  const BlameIndex& index_;
  const ProvenanceGraph& origins_;
  ProvenanceGraph::Predicate wanted_;
  std::vector<bool> reached_;
  std::set<const Aggregate*> aggregates_;  ///< those that depend on a wanted span
};

/// Returns the files that the writer adds to `cluster` (the manifest and `.gitattributes`) with the origins
/// of their lines. A file's entry in the manifest originates from everything that the file does.
std::vector<artifact::Artifact> writer_files(const pipeline::Cluster& cluster,
                                             const output::ManifestFacts& facts);

}  // namespace herdc::tools
