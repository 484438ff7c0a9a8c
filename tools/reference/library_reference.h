#pragma once

#include <string>
#include <vector>

#include "compiler/support/base/file_system.h"

/// The reference of the standard library, which is taken from its sources and their comments.
namespace herdc::tools {

/// A `param` or an `output` of a component.
struct LibraryValue {
  std::string declaration;  ///< "username : string = \"postgres\"", or the name of an output
  std::string doc;
};

/// A public component or image.
struct LibraryMember {
  std::string name;  ///< "std.postgres.server"
  std::string kind;  ///< "service component" or "image"
  std::string doc;
  std::vector<LibraryValue> inputs = {}, outputs = {};  ///< including inherited ones
};

struct LibraryModule {
  std::string name;  ///< "std.postgres"
  std::string doc;
  std::vector<LibraryMember> members = {};  ///< in source order
};

/// Returns the comment on the lines directly above the line of `offset`, as one line.
std::string comment_above(std::string_view text, std::size_t offset);

/// Reads the modules of `standard`, sorted by name. The comment directly above an item documents it, and the
/// first one of a file its module.
std::vector<LibraryModule> read_library(const FileSystem& standard);

/// Each renders a description for a terminal.
std::string describe(const LibraryModule& module);
std::string describe(const LibraryMember& member);

/// Renders docs/reference/library.md.
std::string library_markdown(const std::vector<LibraryModule>& modules);

}  // namespace herdc::tools
