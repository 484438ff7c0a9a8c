#pragma once

#include <vector>

#include "compiler/formats/dockerfile/parse.h"

namespace herdc::dockerfile {

/// A shell command or a here-document, split at whitespace.
struct Script {
  std::vector<Word> words;
  bool runs = true;  ///< False for a here-document that is written to a file or read as data.
};

/// Returns the command of RUN, followed by the bodies of the instruction's here-documents.
///
/// A body that another interpreter runs is returned as the equivalent command, such as `python3 -c BODY`.
std::vector<Script> scripts_of(const Instruction& instruction);

}  // namespace herdc::dockerfile
