#pragma once

#include "compiler/backend/image/lineage.h"
#include "compiler/formats/artifact/lines.h"

namespace herdc::runbook {

/// Appends the sections on the origin of images to `lines`.
///
/// Each image has its own subsection, which names only its direct parents and has no line numbers. A change
/// to one image or pin therefore changes one subsection, and git merges changes to different ones.
void add_lineage(artifact::Lines& lines, const image::Lineage& lineage);

}  // namespace herdc::runbook
