#pragma once

#include <deque>
#include <map>
#include <memory>
#include <optional>

#include "compiler/support/platform/environment.h"
#include "tools/lsp/edits.h"
#include "tools/lsp/index.h"
#include "tools/project/check.h"
#include "tools/project/comparison.h"

namespace herdc::lsp {

/// The contents of files by path.
using Buffers = std::map<std::string, std::string>;

/// A project as the editor shows it, compiled for each environment, or for one if this is a draft.
struct Analysis {
  tools::Project project;  ///< its root is absolute
  tools::CompileSettings settings;
  tools::ProjectCheck check;
  /// For a draft: the edits since the complete check, from which some of its diagnostics come; see draft.h.
  std::vector<Edit> edits = {};

  /// Returns an index for each environment, which is built on first use.
  const std::deque<Index>& indexes();
  /// Returns `settings` for each environment.
  std::vector<tools::CompileSettings> environments() const;

  std::deque<Index> built_indexes = {};
};

/// Returns whether the entry file or its imports have a `cluster` block, without which they are only a part
/// of a project.
bool declares_cluster(const Analysis& analysis);

/// The open documents and their projects. Compilations are made on demand, and outdated by every edit.
class Workspace {
 public:
  explicit Workspace(platform::Environment& environment) : environment_(environment) {}

  /// By absolute path. Call `invalidate` after any change but `edit`, and after one to a file on disk.
  Buffers documents;
  /// Discards all that is known, so that the next check is complete and reads the build contexts.
  void invalidate();
  /// Replaces a range of the open document `path`.
  void edit(const std::string& path, Range range, std::string_view replacement);

  /// Returns the absolute path of the entry file of the project that imports the document `path`: the nearest
  /// cluster.herd in or above its directory, or another open document. Returns `path` if there is none.
  std::string find_entry(const std::string& path);
  /// Compiles the project with this entry file. The result is valid until `invalidate` or `edit`.
  Analysis& analyze(const std::string& entry);
  /// Works like `analyze`, but returns a draft if that is faster. A draft is also ended by `analyze`.
  const Analysis& analyze_quickly(const std::string& entry);
  /// Opens a project without compiling it. `edits` has paths in the project, and overrides the documents.
  tools::Project open(const std::string& entry, const Buffers& edits = {}) const;
  /// Returns the compilation of the last commit for one environment of `now`, or null if there is none or it
  /// has errors. The result is valid until the next call.
  tools::CompiledProject* baseline(const Analysis& analysis, tools::CompileSettings settings,
                                   const tools::CompiledProject& now);

 private:
  struct Baseline {
    std::string commit;
    std::unique_ptr<tools::CompiledProject> traced;
  };

  /// What is known about one project.
  struct Known {
    Analysis complete;
    std::vector<Edit> edits = {};                 ///< since `complete`, with paths in the project
    std::optional<std::size_t> environment = {};  ///< that of all drafts since `complete`
    std::optional<Analysis> draft = {};           ///< has all of `edits`
  };

  platform::Environment& environment_;
  mutable std::map<std::string, std::unique_ptr<FileSystem>> disks_;   ///< by root; see `RememberedContexts`
  std::map<std::string, Known> analyses_;                              ///< by entry file
  std::map<std::pair<std::string, std::string>, Baseline> baselines_;  ///< by entry file and environment
};

/// Compiles as much of `project` as completion needs. If it has environments, selects the one that contains
/// byte `offset` of the file `path`, or else the first.
std::unique_ptr<tools::CompiledProject> compile_for_completion(const tools::Project& project,
                                                               const std::string& path, std::uint32_t offset);

/// Returns the path of the file `absolute` relative to the directory `root`.
std::string relative_to(const std::string& root, const std::string& absolute);

}  // namespace herdc::lsp
