#pragma once

#include "compiler/pipeline/compile.h"
#include "tools/deploy/planner/scope.h"

/// The sources of a deployment, from which a rollback can repeat it. They never leave this machine.
namespace herdc::deploy {

/// The inputs of a compilation.
struct Sources {
  std::string entry;  ///< the path of the entry file
  sema::BuildConfig choices = {};
  std::map<std::string, std::string> files = {};  ///< the contents by path
  Names executables = {};

  bool operator==(const Sources&) const = default;
};

/// The inputs of a compilation, from which it can be repeated. It has neither secrets nor build contexts.
struct Snapshot {
  Sources sources;
  Names placeholders = {};   ///< the files whose contents are left out
  Names private_files = {};  ///< the copied files that git ignores; not stored
  /// The paths of all files that the compiler has examined, even of those that `sources` lacks. Not stored.
  Names inputs = {};
};

/// Serializes a snapshot as JSON.
std::string write_snapshot(const Snapshot& snapshot);
/// Parses the result of `write_snapshot`.
Result<Snapshot> parse_snapshot(std::string_view text);

/// Returns the paths of the files in `snapshot` that `model` uses as data, as opposed to its own source.
Names copied_files(const Snapshot& snapshot, const model::Model& model);

/// Returns the files of `sources`.
std::unique_ptr<FileSystem> open_sources(const Sources& sources);

/// Compiles sources that are already deployed. They may break rules that herdc has gained since, so this
/// suppresses every error that allows it. Errors hide those of later phases, so it takes several attempts.
Result<pipeline::Compilation> compile_deployed(const pipeline::Inputs& inputs);

/// Treats the recorded builds of `cluster` as up to date, for sources whose build contexts are placeholders.
void trust_recorded_builds(pipeline::Cluster& cluster);

/// A view of a project that remembers what the compiler reads. The files of build contexts are only examined
/// in parts, so they are remembered as empty.
class SourceCollector : public FileSystem {
 public:
  explicit SourceCollector(const FileSystem& files) : files_(files) {}

  FileStatus status(const std::string& path) const override;
  Result<std::string> read(const std::string& path, std::uint64_t max_bytes) const override;
  Result<std::vector<std::string>> list(const std::string& path) const override { return files_.list(path); }
  Result<std::string> read_part(const std::string& path, std::uint64_t offset,
                                std::size_t size) const override {
    return files_.read_part(path, offset, size);
  }
  Result<std::string> read_link(const std::string& path) const override { return files_.read_link(path); }
  std::string location() const override { return files_.location(); }

  /// Returns the sources of `model`, which was compiled from this view. The `.gitignore` files determine
  /// which are private.
  Snapshot snapshot(const model::Model& model, const std::string& entry,
                    const sema::BuildConfig& choices) const;

 private:
  const FileSystem& files_;
  mutable Sources seen_;
  mutable Names unread_;  ///< the files in `seen_` whose contents were not read
};

}  // namespace herdc::deploy
