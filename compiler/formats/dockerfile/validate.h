#pragma once

#include <vector>

#include "compiler/formats/dockerfile/parse.h"

namespace herdc::dockerfile {

/// Checks keywords, flags, the form of arguments and stage names against the Dockerfile grammar.
///
/// Returns at most one error per instruction. Anything that the grammar does not list is an error, because a
/// builder might give it a meaning that herdc has not checked.
/// Source: BuildKit 0.32, `frontend/dockerfile/parser` and `frontend/dockerfile/instructions`.
std::vector<SyntaxError> validate(const std::vector<Instruction>& instructions);

}  // namespace herdc::dockerfile
