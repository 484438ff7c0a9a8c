#pragma once

#include <map>
#include <set>
#include <string>
#include <utility>

#include "compiler/frontend/eval/budget.h"
#include "compiler/frontend/eval/context_files.h"
#include "compiler/frontend/eval/thunk.h"
#include "compiler/frontend/resolve/symbol_table.h"
#include "compiler/model/model.h"
#include "compiler/support/base/file_system.h"
#include "compiler/support/base/result.h"
#include "compiler/support/base/spelling.h"

namespace herdc::sema {

enum class DataFormat : std::uint8_t { yaml, json, csv };

/// The files that the sources refer to: build contexts, copied files and data files. Each is read once.
///
/// A `path` argument is relative to the source file that contains `span`. It must stay inside the project or,
/// if `module` is a package, inside that package. A failure holds the reason for use in a message.
class InputFiles {
 public:
  InputFiles(const FileSystem& project, const FileSystem& standard, SourceMap& sources, Budget& budget,
             DiagnosticSink& sink)
      : project_(project), standard_(standard), sources_(sources), budget_(budget), sink_(sink) {}

  /// Reads a file, or those files of a directory that its `.dockerignore` does not exclude.
  Result<model::Files> read_path(const std::string& path, Span span, const Module* module);
  /// Reads a Dockerfile. One of the standard library comes with the other files of its directory.
  Result<model::Files> read_dockerfile(const std::string& path, Span span, const Module* module);
  /// Resolves the path of a directory, without reading its files.
  Result<model::Files> find_directory(const std::string& path, Span span, const Module* module) const;
  /// Reads and parses a data file. Errors in the file are reported once and give an empty value.
  Result<EvalResult> read_data(const std::string& path, DataFormat format, Span span, const Module* module);
  /// Suggests an existing file for a path that does not exist.
  Suggestion suggest_path(const std::string& path, Span span, const Module* module) const;

  /// Returns whether `span` is in a data file.
  bool is_data(Span span) const { return span.known() && data_sources_.contains(span.file); }
  const IdVector<model::InputFileId, model::InputFile>& all() const { return all_; }

 private:
  struct Location {
    const FileSystem& files;
    bool standard;                    ///< whether `files` is the standard library
    std::optional<std::string> path;  ///< empty if it is outside `files`
  };

  Location locate(const std::string& path, Span span, const Module* module) const;
  Result<model::InputFileId> read_single(const std::string& path, Span span, const Module* module);
  Result<model::Files> read_all(const Location& location, const Result<DirectoryListing>& listing);
  Result<model::InputFileId> read(const Location& location, const std::string& path);
  model::InputFileId add(const std::string& name, std::string bytes, bool executable);
  EvalResult parse_data(const model::InputFile& file, DataFormat format);

  const FileSystem& project_;
  const FileSystem& standard_;
  SourceMap& sources_;
  Budget& budget_;
  DiagnosticSink& sink_;
  IdVector<model::InputFileId, model::InputFile> all_;
  std::map<std::string, model::InputFileId> by_path_;
  std::map<std::pair<model::InputFileId, DataFormat>, EvalResult> data_;
  std::set<FileId> data_sources_;
  std::set<std::string> committed_;  ///< the paths that have passed `check_committed`
};

}  // namespace herdc::sema
