#pragma once

#include <map>
#include <set>
#include <string>
#include <utility>

#include "compiler/base/file_system.h"
#include "compiler/base/result.h"
#include "compiler/base/spelling.h"
#include "compiler/eval/budget.h"
#include "compiler/eval/builtins/functions.h"
#include "compiler/eval/context_files.h"
#include "compiler/eval/emitted.h"
#include "compiler/model/model.h"
#include "compiler/resolve/outline.h"

namespace herdc::sema {

/// The files that sources name, each read once. In goes a path as it is written at `place`, relative to that
/// source, and the home of the source, which says what it may name. Out comes what is there, or the reason
/// why it cannot be had.
class InputFiles {
 public:
  InputFiles(const FileSystem& project, const FileSystem& standard, SourceMap& sources, Budget& budget,
             DiagnosticSink& sink)
      : project_(project), standard_(standard), sources_(sources), budget_(budget), sink_(sink) {}

  /// What others have read has the same ids here, and is not read again.
  void know(const InputFiles& others);
  /// Reads a file, or the files of a directory that `list_context` selects.
  Result<model::Files> find(const std::string& path, Span place, const Module* home);
  /// Reads a Dockerfile and its build context, as selected by `list_context`.
  Result<model::Files> find_context(const std::string& path, Span place, const Module* home);
  /// What may have been meant by a path that names nothing.
  Suggestion near(const std::string& path, Span place, const Module* home) const;
  /// What a data file holds. Its mistakes are reported once: then there is no value.
  Result<EvalResult> data(const std::string& path, DataFormat format, Span place, const Module* home);

  /// Whether that is in a data file, where a reader mends it.
  bool is_data(Span place) const;
  const IdVector<model::InputFileId, model::InputFile>& all() const { return all_; }

 private:
  /// A path as it is written, found in the project or in the standard library.
  struct Named {
    const FileSystem& files;
    bool standard;
    std::optional<std::string> path;  ///< nothing when it leaves them
  };
  Named named(const std::string& path, Span place, const Module* home) const;
  Result<model::InputFileId> find_one(const std::string& path, Span place, const Module* home);
  Result<model::Files> read_all(const Named& named, const Result<ContextListing>& listing);
  model::InputFileId add(const std::string& name, std::string bytes, bool executable);
  Result<model::InputFileId> read(const Named& named, const std::string& path);
  EvalResult read_data(const model::InputFile& file, DataFormat format);

  const FileSystem& project_;
  const FileSystem& standard_;
  SourceMap& sources_;
  Budget& budget_;
  DiagnosticSink& sink_;
  IdVector<model::InputFileId, model::InputFile> all_;
  std::map<std::string, model::InputFileId> by_path_;
  std::map<std::pair<model::InputFileId, DataFormat>, EvalResult> data_;
  std::set<FileId> data_sources_;
};

}  // namespace herdc::sema
