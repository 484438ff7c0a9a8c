#pragma once

#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "compiler/formats/dockerfile/parse.h"
#include "compiler/formats/oci/config.h"
#include "compiler/formats/oci/layer_files.h"

/// Compares an image with the Dockerfiles that it claims to be built from.
namespace herdc::oci {

/// One run of a builder.
struct DockerfileBuild {
  dockerfile::File file;
  dockerfile::BuildOptions options = {};
};

/// The third-party image that the first build starts from. It is ignored for `FROM scratch`.
struct BaseImage {
  std::optional<std::vector<std::string>> diff_ids = {};  ///< If unknown, any base is accepted.
  std::vector<std::string> on_build = {};
};

struct Mismatch {
  std::string reason;                           ///< One lowercase clause. It contains no text from the image.
  std::optional<std::size_t> layer = {};        ///< The zero-based index of the first layer that differs.
  std::string created_by = {};                  ///< The command of the history entry that differs, if any.
  std::size_t build = 0;                        ///< The index of the build whose Dockerfile `range` is in.
  std::optional<dockerfile::Range> range = {};  ///< The instruction that was expected.
  std::size_t matched = 0;                      ///< The number of instructions that did match.
};

/// Checks that the history and the layers of an image are those that `builds` produce on `base`.
///
/// Each build is `FROM` the result of the one before it. Accepts the histories of BuildKit, the classic
/// builder and buildah, with any `--label` options. `layers` has one summary per layer, or is empty if the
/// layers were not read. Returns std::nullopt if the image matches. File contents, the values of variables
/// and the sources of COPY are not compared.
std::optional<Mismatch> match(const ImageConfig& config, std::span<const DockerfileBuild> builds,
                              const BaseImage& base, std::span<const LayerFiles> layers = {});

}  // namespace herdc::oci
