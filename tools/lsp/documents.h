#pragma once

#include <map>
#include <optional>
#include <string>

#include "compiler/support/platform/subprocess.h"
#include "tools/lsp/workspace.h"

namespace herdc::lsp {

/// The document of a request.
struct Document {
  std::string entry;  ///< the absolute path of its project's entry file
  std::string path;   ///< in the project
  const std::string& text;
  std::uint32_t offset = 0;  ///< of the request's position, if it has one
};

/// Maps the editor's URIs to the files of projects, and back. Failures are thrown as `RequestError`.
class Documents {
 public:
  explicit Documents(Workspace& workspace) : workspace_(workspace) {}

  /// Each takes the absolute path of a document. The caller invalidates the workspace after the first two.
  void open(const std::string& path, std::string uri, std::string text);
  void close(const std::string& path);
  const std::string& text_of(const std::string& path);

  /// Finds the project of the open document at the absolute `path`. A copy of a file of the standard library
  /// belongs to the project that was selected last.
  Document select(const std::string& path);
  /// Looks up the project of each open document again, except for copies. Returns the entry files by URI.
  std::map<std::string, std::string> refresh_entries();

  /// Returns the URI of a read-only copy of a file that exists only in memory.
  std::string uri_of_copy(const std::string& name, std::string_view bytes);
  /// Returns the URI of a source file, as the editor spells it if it is open.
  std::string uri_in(const Analysis& analysis, const std::string& path);

 private:
  bool is_copy(const std::string& path) const { return copies_ && is_within(path, copies_->path()); }

  Workspace& workspace_;
  std::map<std::string, std::string> uris_;  ///< by absolute path, because editors differ in what they escape
  std::map<std::string, std::string> entries_;  ///< the entry file of each document, by absolute path
  std::string last_entry_;
  std::optional<platform::TemporaryDirectory> copies_;
};

}  // namespace herdc::lsp
