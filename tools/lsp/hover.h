#pragma once

#include <optional>

#include "compiler/formats/artifact/markdown.h"
#include "tools/lsp/index.h"
#include "tools/lsp/protocol.h"

namespace herdc::lsp {

struct Hover {
  Range range;
  artifact::Markdown markdown;
};

/// Describes the key, the name or the expression at byte `offset` of the file `path`: its documentation, its
/// type, and its value in each environment. `indexes` has one entry for each environment.
std::optional<Hover> hover(const std::deque<Index>& indexes, const std::string& path, std::uint32_t offset);

}  // namespace herdc::lsp
