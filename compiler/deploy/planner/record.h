#pragma once

#include "compiler/deploy/planner/scope.h"
#include "compiler/pipeline/compile.h"
#include "compiler/support/diagnostics/render_text.h"

/// The deployment record, in which the hosts keep what was deployed. It lets a deployment from any checkout
/// run the checks of `herdc plan`.
namespace herdc::deploy {

/// The inputs of a compilation, reduced to what the checks of `herdc plan` need.
struct Sources {
  std::string entry;    ///< the path of the entry file
  std::string cluster;  ///< the name of the deployed cluster
  sema::BuildConfig choices = {};
  std::map<std::string, std::string> files = {};  ///< the contents by path
  Names executables = {};

  bool operator==(const Sources&) const = default;
};

/// The inputs of a compilation, from which it can be repeated. It has neither secrets nor build contexts.
struct Snapshot {
  Sources sources;
  Names placeholders = {};  ///< the files whose contents are left out
  /// The copied files that git ignores. Only the hosts that use one may receive its contents.
  Names private_files = {};
  std::string private_digest = {};  ///< see `without_private_files`
  /// The paths of all files that the compiler has examined, even of those that `sources` lacks. Not stored.
  Names inputs = {};
};

/// Serializes a snapshot as JSON, without its `inputs`.
std::string write_snapshot(const Snapshot& snapshot);
/// Parses the result of `write_snapshot`. Every empty file counts as a placeholder.
Result<Snapshot> parse_snapshot(std::string_view text);

/// Returns the part of `snapshot` that every host may read, in which the private files are empty.
/// Their digest keeps versions apart that differ only in them. It depends on `secret_key`, so that a host
/// cannot test guesses of their contents.
Snapshot without_private_files(Snapshot snapshot, const std::string& secret_key);

/// Returns the sources for the deployment record, which also lack the large files that `model` copies.
Sources sources_for_record(const Snapshot& snapshot, const model::Model& model);

/// Returns the paths of the files in `snapshot` that `model` uses as data, as opposed to its own source.
Names copied_files(const Snapshot& snapshot, const model::Model& model);

/// Describes every difference that can affect a compilation, mostly as a unified diff. Returns "" if there is
/// none. Fails if the changed files of `after` exceed 4 MiB.
Result<std::string> describe_differences(const Sources& before, const Sources& after);

/// Returns the files of `sources`.
std::unique_ptr<FileSystem> open_sources(const Sources& sources);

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

/// What has been deployed. Each machine has a copy; see `merge_records`.
struct Record {
  struct Version {
    Sources sources;
    Names names;  ///< the services, agent pools, apps and jobs that have this version on some host

    bool operator==(const Version&) const = default;
  };
  using VolumesByHost = std::map<std::string, Names>;
  static constexpr std::size_t max_versions = 8;

  std::uint32_t serial = 0;                   ///< grows with each change, so the highest one is the latest
  std::vector<Version> versions;              ///< oldest first; several only after partial deployments
  std::map<std::string, VolumesByHost> data;  ///< where each service has the only copy of its data
  Names used_intent = {};  ///< identifies the statements that have had their effect; see intent.h
  std::map<std::string, Names> secrets = {};  ///< the names of those that each host has ever had
  /// Where each service and job has been deployed, with its volumes. Only these hosts can be the source of a
  /// move that the project does not declare.
  std::map<std::string, VolumesByHost> placements = {};
  std::set<topology::AppData> app_data = {};

  bool operator==(const Record&) const = default;
};

/// Records that `name` has been deployed to `hosts`. If `is_complete`, it has left all other hosts.
void record_locations(const Deployment& cluster, const std::string& name, const Names& hosts,
                      bool is_complete, Record& record);

/// Serializes a record. Its first line, "SERIAL DIGEST", identifies it.
std::string write_record(const Record& record);
/// Parses the result of `write_record`, or "" as an empty record. The playbook writes the same format,
/// without versions. In a record without placements, `data` is used instead. Fails on an invalid name.
Result<Record> parse_record(std::string_view text);
/// Combines the records of several hosts: the latest one, with the data locations and the secrets of all. No
/// host can then hide where another one keeps data, or what it has received itself. A placement counts only
/// if another host's record has it, or if there is just one record. `records` is keyed by host.
Record merge_records(const std::map<std::string, Record>& records);

/// The compilation that is being deployed, and the settings for checking it.
struct Target {
  const pipeline::Compilation& compilation;
  const pipeline::Cluster& cluster;
  const Sources& sources;
  Limits limits = {};
  diagnostics::TextStyle style = {};
};

/// A rendered diagnostic.
struct Finding {
  std::string text;
  bool is_error = false;

  bool operator==(const Finding&) const = default;
};

/// Compiles each version in `record`, and runs the checks of `herdc plan` on the change to `target`. Reports
/// errors only about the `deployed` names that have that version. A version that does not compile is a
/// warning.
std::vector<Finding> check_against_record(const Record& record, const Target& target, const Names& deployed,
                                          const Overrides& overrides);

}  // namespace herdc::deploy
