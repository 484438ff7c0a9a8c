#pragma once

#include <functional>
#include <optional>

#include "compiler/frontend/resolve/functions.h"
#include "tools/lsp/index.h"

namespace herdc::lsp {

/// A proposal for the word at the cursor.
struct Proposal {
  Symbol symbol;
  std::string snippet = {};  ///< in the syntax of the protocol; if empty, the name is inserted
};

struct Completion {
  std::uint32_t begin = 0, end = 0;      ///< the bytes that a proposal replaces
  std::vector<Proposal> proposals = {};  ///< the most likely ones first
};

/// Compiles the project with `text` as the contents of the edited file. The result stays valid until
/// `complete` returns.
using Recompile = std::function<const pipeline::Compilation&(const std::string& text)>;

/// Completes the word at byte `offset` of the file `path`, whose contents are `text`.
///
/// The parser drops what it cannot read, so the word is replaced with a placeholder and the expression around
/// it is closed, before the result is compiled.
Completion complete(const std::string& path, const std::string& text, std::uint32_t offset,
                    const Recompile& recompile);

/// A call whose arguments are being written.
struct OpenCall {
  const sema::FunctionSignature& function;
  std::size_t argument;  ///< zero-based
};
/// Returns the innermost call of a built-in function that is open at byte `offset` of `text`.
std::optional<OpenCall> open_call(const std::string& text, std::uint32_t offset);

}  // namespace herdc::lsp
