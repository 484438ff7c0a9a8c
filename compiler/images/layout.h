#pragma once

#include <string>
#include <string_view>

#include "compiler/formats/dockerfile/image_name.h"

/// The layout of generated Dockerfiles, which follows that of Docker's official images.
namespace herdc::image {

/// Formats an instruction with continuation lines, without changing its meaning.
///
/// `arguments` must already be quoted. A newline in it requests a line break, and must be outside quotes. A
/// line exceeds 120 columns only if it has a word that fits on no line. The result has no final newline.
std::string wrap_instruction(std::string_view keyword, std::string_view arguments);

/// Formats a pinned image for a Dockerfile: "docker.io/debian:TAG@DIGEST". Builders ignore the tag.
///
/// Omits Docker Hub's default namespace, but not the registry, which buildah would otherwise have to guess.
std::string dockerfile_reference(dockerfile::ImageName name);

}  // namespace herdc::image
