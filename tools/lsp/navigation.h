#pragma once

#include <set>

#include "tools/lsp/protocol.h"
#include "tools/lsp/workspace.h"

/// Definitions, references, renaming and the outline of a file. Each function considers all environments, and
/// takes the position as a path in the project and a byte offset.
namespace herdc::lsp {

/// Returns the declarations of the name at a position, or the file that a `use` imports.
std::set<Location> definitions(Analysis& analysis, const std::string& path, std::uint32_t offset);

/// Returns the occurrences of the name at a position, including its declarations.
std::set<Location> references(Analysis& analysis, const std::string& path, std::uint32_t offset);

/// Returns the range of the name at a position. Fails unless the project itself declares it.
Result<Range> find_renamable(Analysis& analysis, const std::string& path, std::uint32_t offset);

struct Rename {
  std::set<Location> locations;
  std::string warning;  ///< what a deployment would do because of it, or ""
};
/// Plans to rename the name at a position. Fails if this or another open project would have more errors.
Result<Rename> rename(Workspace& workspace, Analysis& analysis, const std::string& path, std::uint32_t offset,
                      const std::string& name);

/// A declaration in the outline of a file.
struct Heading {
  std::string name, detail;
  Symbol::Kind kind;
  Range range, name_range;
  std::vector<Heading> children;
};
/// Returns the declarations of a source file, which may have errors.
std::vector<Heading> outline(const std::string& text);

}  // namespace herdc::lsp
