#pragma once

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "compiler/images/third_party.h"
#include "compiler/model/model.h"
#include "compiler/support/diagnostics/sink.h"

namespace herdc::image {

/// A diagnostic and the `allow` statement that suppresses it.
struct Suppressed {
  std::string message;
  Span span;  ///< The location of the diagnostic.
  diagnostics::Suppression by;
};

/// An image that another image needs for its build.
struct Parent {
  enum class Relation {
    base,      ///< The final image consists of its layers and further ones.
    stage,     ///< Another build stage starts from it.
    copy,      ///< `COPY --from`
    mount,     ///< `RUN --mount=from=`
    frontend,  ///< `# syntax=`
    unused,    ///< Only a stage that the target does not need refers to it.
  } relation;
  std::string name;  ///< A key of `Lineage::images`, or "scratch".
  Span span;         ///< The reference.
};

/// Where one image comes from: either the project builds it, or it is a pinned third-party image.
struct Ancestry {
  bool is_third_party = false;

  std::string dockerfile;  ///< The path of a user-written Dockerfile; empty if it is generated.
  std::string target;
  bool hermetic = false;
  std::vector<Parent> parents;  ///< Sorted by relation and name, without duplicates.

  std::string digest;                           ///< Empty if the pin is missing.
  std::map<std::string, std::string> verdicts;  ///< The recorded verdict for each platform that is used.
  std::set<std::string> sources;                ///< The URLs that `base` declarations give.
  bool trusted = false;

  std::vector<Suppressed> suppressed;
};

/// The origin of every image in a cluster, for `herdc lineage`.
struct Lineage {
  /// By the name of an `image`, or by the reference of a third-party image ("docker.io/library/debian:12").
  std::map<std::string, Ancestry, NaturalLess> images;
  std::map<model::DeclId, std::string> names;  ///< The key in `images` of each `image` and `base`.
  /// The declarations that may run undeclared images (HERD6080 and HERD6081), by kind and name: "app ci".
  std::map<std::string, std::vector<Suppressed>, NaturalLess> untraced;
};

/// Collects the lineage of a valid model, whose third-party images are `third_party`.
///
/// Takes the suppressions from `sink`, so the rules and `build_contexts` must have run, and their diagnostics
/// must have the notes of `model::name_instances`.
Lineage trace_lineage(const model::Model& model, const std::vector<ThirdPartyImage>& third_party,
                      const DiagnosticSink& sink);

/// The names of a relation: "copy" in JSON, and "copies files from" in text.
struct RelationNames {
  std::string_view key, phrase;
};
RelationNames names_of(Parent::Relation relation);

/// A property of an image, such as "digest" and "sha256:…".
struct Fact {
  std::string label, value;
};
/// Lists the properties of `image` for readers, except for its parents and suppressions.
std::vector<Fact> facts_of(const Ancestry& image);

}  // namespace herdc::image
