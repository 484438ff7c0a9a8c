#pragma once

#include <optional>
#include <string>
#include <vector>

#include "compiler/formats/oci/match.h"
#include "compiler/pipeline/compile.h"

namespace herdc::tools {

/// An image that the project builds, for one architecture.
struct ExpectedBuild {
  std::string cluster;  ///< The name of its generated directory.
  std::string name;
  Span span;
  const image::Context* context = nullptr;
  dockerfile::File dockerfile;  ///< The generated Dockerfile.
  dockerfile::BuildOptions options;
  std::optional<std::size_t> parent;  ///< The index of the project's image that it is built on.
  oci::BaseImage base;                ///< The third-party image below it and its parents.
  std::string base_repository;
  std::string architecture;
  const pipeline::Cluster* compiled = nullptr;
  model::DeclId id;
};

/// A third-party image that the project pins.
struct ExpectedPin {
  dockerfile::ImageName name;
  std::string digest;
  std::string id;  ///< Empty if herd.lock does not record it.
};

/// The images that a project accounts for.
struct Expectations {
  bool has_project = false;
  std::vector<ExpectedBuild> builds;
  std::vector<ExpectedPin> pins;
};

/// Collects the images of all clusters. `compilation` must have no errors, and must outlive the result.
Expectations expectations_of(const pipeline::Compilation& compilation);

/// Returns the project's images that `build` is built on, starting with the lowest, followed by `build`.
std::vector<const ExpectedBuild*> chain_of(const ExpectedBuild& build, const Expectations& expectations);

/// Returns the source location from which `range` of the generated Dockerfile of `build` comes.
Span origin_of(const ExpectedBuild& build, dockerfile::Range range);

}  // namespace herdc::tools
