#pragma once

#include <map>
#include <memory>

#include "compiler/output/verify.h"
#include "compiler/support/base/file_system.h"
#include "compiler/support/platform/environment.h"

namespace herdc::tools {

/// One call to a `FileSystem`.
struct FileQuery {
  enum class Kind : char { status = 's', contents = 'c', names = 'n', part = 'p', link = 'l' };
  Kind kind = Kind::status;
  std::string path;
  std::uint64_t max_bytes = 0;  ///< for `contents` and `part`
  std::uint64_t offset = 0;     ///< for `part`

  auto operator<=>(const FileQuery&) const = default;
};

/// Repeats `query` and returns a string that identifies its result, including a failure.
std::string answer(const FileSystem& files, const FileQuery& query);

/// A file system that records each query and its result. If all queries give the same results later, the
/// compilation is the same too.
class RecordingFileSystem : public FileSystem {
 public:
  explicit RecordingFileSystem(std::unique_ptr<FileSystem> files) : files_(std::move(files)) {}

  FileStatus status(const std::string& path) const override;
  Result<std::string> read(const std::string& path, std::uint64_t max_bytes) const override;
  Result<std::vector<std::string>> list(const std::string& path) const override;
  Result<std::string> read_part(const std::string& path, std::uint64_t offset,
                                std::size_t size) const override;
  Result<std::string> read_link(const std::string& path) const override;
  std::string location() const override { return files_->location(); }

  const std::map<FileQuery, std::string>& answers() const { return answers_; }

 private:
  void record(FileQuery query, const std::string& answer) const;

  std::unique_ptr<FileSystem> files_;
  /// A query that has had several results, because a file changed meanwhile, gets one that matches none.
  mutable std::map<FileQuery, std::string> answers_;
};

/// The inputs and outputs of a successful build, which let the next one skip compilation if nothing changed.
/// Stored in the user's cache directory, and safe to delete at any time.
struct CachedBuild {
  struct Tree {
    std::string name;
    output::Fingerprint files;
  };
  std::vector<FileQuery> queries;
  std::vector<Tree> trees;
  std::string warnings;  ///< as they were printed before the results of the trees
  std::string notes;     ///< as they were printed after them
  std::string digest;    ///< covers the command line, executable, inputs and outputs
};

/// Returns the cached build for this command line if all its inputs and generated files are unchanged, and so
/// are the other generated directories in `output_directory`.
std::optional<CachedBuild> find_cached_build(const FileSystem& files, const std::string& output_directory,
                                             const std::vector<std::string>& arguments,
                                             const platform::Environment& environment);

/// Stores the trees, the warnings and the notes of `build` in the cache, ignoring I/O errors. Call only if
/// repeating the build would write nothing and print the same messages.
void cache_build(const RecordingFileSystem& files, CachedBuild build, const std::string& output_directory,
                 const std::vector<std::string>& arguments, const platform::Environment& environment);

}  // namespace herdc::tools
