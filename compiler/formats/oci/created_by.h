#pragma once

#include <string>
#include <string_view>

#include "compiler/formats/dockerfile/parse.h"

/// The ways in which builders record an instruction in the `created_by` field of a history entry.
///
/// Sources: BuildKit, `frontend/dockerfile/dockerfile2llb/convert.go`; buildah, `getCreatedBy` in
/// `imagebuildah/stage_executor.go`; and the output of Docker 20.10 and of buildah 1.28 and 1.43.
namespace herdc::oci {

/// Returns the keyword of the instruction that `created_by` records, in uppercase.
///
/// Returns "RUN" for any plain command, and an empty string if there is no instruction.
std::string recorded_keyword(std::string_view created_by);

/// Returns whether a builder may have written `created_by` for `instruction`.
///
/// The command of RUN must be equal, except for whitespace. Other instructions are compared by their words,
/// up to the first variable or escape sequence, because builders differ in expanding and quoting those.
bool records(std::string_view created_by, const dockerfile::Instruction& instruction);

}  // namespace herdc::oci
