#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "compiler/formats/artifact/tree.h"
#include "compiler/formats/dockerfile/parse.h"
#include "compiler/images/banner.h"
#include "compiler/images/lineage.h"
#include "compiler/images/missing_pins.h"
#include "compiler/images/third_party.h"
#include "compiler/model/graph/dependency_graph.h"
#include "compiler/model/model.h"
#include "compiler/support/diagnostics/sink.h"

/// The build contexts and content-addressed references of images, which all backends share.
namespace herdc::image {

/// The file name that `docker build` uses without `--file`.
inline constexpr std::string_view default_dockerfile = "Dockerfile";

/// An option of the builder, such as "--target=web".
struct BuildFlag {
  std::string name;    ///< The field that it comes from: "target", "build_args VERSION".
  std::string prefix;  ///< "--target=", "--build-arg=VERSION="
  std::string value;
  Span span;
};

/// An entry of `build_secrets`.
struct BuildSecret {
  std::string id;    ///< As in `RUN --mount=type=secret,id=ID`.
  std::string name;  ///< The name of the secret.
  Span span;
};

/// What the target stage of a Dockerfile shows about the shell of its image.
enum class ShellUse {
  none,
  standard,  ///< It runs a command in the shell form, so it has /bin/sh.
  custom,    ///< It has a `SHELL` instruction.
};

/// The build inputs of one image.
struct Context {
  /// Relative to images/NAME/. The Dockerfile comes first, and is the only file if there is a `source`.
  std::vector<artifact::Artifact> files;
  const model::SourceContext* source = nullptr;  ///< The context in the checkout, if any; owned by the model.
  std::vector<model::DeclId> parents;            ///< The images that it is built from, sorted by path.
  /// It or an ancestor has a `source`, so `reference` does not tell which code an image has.
  bool reads_checkout = false;
  dockerfile::BuildOptions options;
  std::vector<BuildFlag> flags;               ///< `options` and `hermetic` as arguments of the builder.
  std::vector<dockerfile::Feature> features;  ///< The Dockerfile features that old builders lack.
  std::vector<BuildSecret> secrets;           ///< `digest` covers neither their names nor their values.
  std::string digest;     ///< The SHA-256 of `flags` and `files`. It does not cover `source`.
  std::string reference;  ///< "REGISTRY/NAME:TAG", where TAG is the first 32 digits of `digest`.
  std::vector<std::string> architectures;      ///< Those that it is built for. Schedulers pull the first.
  std::map<std::string, model::Build> builds;  ///< The builds of `reference` in herd.lock, by architecture.
  bool no_cache = false;                       ///< Set if `herdc lock --refresh` has requested a rebuild.
  std::string checkout_digest;  ///< The current value for `Build::context`; see `hash_checkout`.
  ShellUse shell = ShellUse::none;

  /// Returns the recorded build for `architecture`, or null.
  const model::Build* build_for(const std::string& architecture) const;
  /// Returns the first recorded build, or null.
  const model::Build* any_build() const { return builds.empty() ? nullptr : &builds.begin()->second; }
  /// Returns whether herd.lock records a build of the current source. Requires `hash_checkout`.
  bool is_recorded(const std::string& architecture) const;
  /// Returns the tag under which images/build.sh pushes a build. Unlike `reference`, it differs for each
  /// build of the checkout and for each architecture.
  std::string build_tag(const std::string& architecture) const;
  /// Returns "REGISTRY/NAME@DIGEST" of the build that schedulers pull, or "" if no pushed build is recorded.
  std::string pinned_reference() const;
};

/// Returns the name of a build in herd.lock and in built.json: "web" or "web@arm64".
std::string build_key(const std::string& image, const std::string& architecture);

/// Returns the file of the build `id` in the generated directory: "images/bundle/web-0123456789ab.tar". `key`
/// is its `build_key`. See runtime/docker/bundles.sh.
std::string bundle_path(const std::string& key, const std::string& id);

/// The context of each image, and the reference of each image and base ("docker.io/library/debian@sha256:…").
struct Contexts {
  std::map<model::DeclId, Context> contexts;
  std::map<model::DeclId, std::string> references;
  /// The images and workloads that depend on a missing pin. Their `references` are placeholders.
  MissingPins missing_pins;
  /// The pinned bases that are needed, with the architectures of the builders that need them.
  std::map<model::DeclId, std::set<std::string>> host_bases;
  std::size_t size = 0;  ///< The total bytes of all files in `contexts`.
  Lineage lineage;       ///< Set by the caller of `build_contexts`; see `trace_lineage`.
};

/// Renders the Dockerfile and context of each image, in build order because FROM contains the parent's tag.
///
/// Reports violations of the Dockerfile rules. Stops as soon as the contexts exceed `max_size` bytes.
Contexts build_contexts(const model::Model& model, const graph::DependencyGraph& graph,
                        const std::vector<ThirdPartyImage>& third_party, const SourceMap& sources,
                        DiagnosticSink& sink, std::size_t max_size = SIZE_MAX);

/// Reports the errors that `build_contexts` would report for the valid images, for use when other errors
/// prevent it from running.
void check(const model::Model& model, const SourceMap& sources, DiagnosticSink& sink);

}  // namespace herdc::image
