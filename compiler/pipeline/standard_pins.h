#pragma once

#include <vector>

#include "compiler/pipeline/compile.h"

/// The default Debian tag, and the pins in the standard library's own herd.lock. They let a new project
/// compile offline. Its first build copies them into its herd.lock, so that a later herdc does not move them.
namespace herdc::pipeline {

/// Makes `sema::locked_debian_tag`, if there is one, the default of `debian_tag`. Call it before lowering.
void use_locked_debian_tag(Compilation& compilation);

/// Adds the digests that the standard library ships to `model`, except for the tags that herd.lock pins.
void add_standard_pins(const FileSystem& standard, model::Model& model);

/// Copies into `lock` the shipped digests that `images` use, and the default tag if one of them has it.
/// `images` are the third-party images of `model`.
void record_standard_pins(const model::Model& model, const std::vector<image::ThirdPartyImage>& images,
                          sema::Lock& lock);

/// Records today's default tag in the new lock if its pin of Debian 12 is for something else, such as Mesos.
/// Otherwise, `sema::locked_debian_tag` would take that pin for the default. Call it after all clusters.
void record_default_beside_debian_12(Compilation& compilation);

}  // namespace herdc::pipeline
