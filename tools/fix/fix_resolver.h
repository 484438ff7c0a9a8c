#pragma once

#include <map>
#include <optional>
#include <vector>

#include "compiler/frontend/syntax/tokens.h"
#include "compiler/support/diagnostics/fix.h"

namespace herdc::tools {

/// Resolves the symbolic edits of fixes to byte ranges in the sources of one compilation.
class FixResolver {
 public:
  explicit FixResolver(const SourceMap& sources) : sources_(sources) {}

  /// Returns the sorted, resolved edits of `fix`. Returns std::nullopt if an edit cannot be located, is in
  /// the standard library or overlaps another.
  std::optional<std::vector<diagnostics::Edit>> operator()(const diagnostics::Fix& fix) const;

 private:
  std::optional<diagnostics::Edit> exact(const diagnostics::Edit& edit) const;
  const std::vector<syntax::Token>& tokens(FileId file) const;

  const SourceMap& sources_;
  mutable std::map<FileId, std::vector<syntax::Token>> tokens_;  // filled lazily
};

}  // namespace herdc::tools
