#pragma once

#include "tools/deploy/executor/hosts.h"
#include "tools/project/project.h"

/// The builds that the hosts record instead of herd.lock. Root on a host can change that record, so a build
/// counts only with the signature of a key that the repository lists.
namespace herdc::deploy {

using pipeline::signers_file;

/// Keeps the signature of a build from being valid for anything else, and the other way round.
inline constexpr const char* signature_namespace = "herdc-build";

/// Returns the file in which a host keeps the signed builds of a deployment; see runtime/deploy/builds.sh.
inline std::string signed_builds_path(const std::string& deployment) {
  return "/var/lib/herd/owners/" + deployment + "/builds";
}

/// Builds by `image::build_key`.
using Builds = std::map<std::string, model::Build>;

/// Returns the contents of herd.signers, or std::nullopt if the project records its builds in herd.lock.
Result<std::optional<std::string>> read_signers(const tools::Project& project);

/// The signed builds of one project. Requires an `InterruptCounter`, because it sends input to ssh-keygen.
class SignedBuilds {
 public:
  /// `signers` is the result of `read_signers`.
  SignedBuilds(std::string signers, std::string project_id);

  /// Adds the lines of a host, which may contain anything. A signature is verified when it is first needed.
  void add(std::string_view lines);
  /// Adds the lines of all hosts, and returns the hosts that have answered.
  Names add_from(const Hosts& hosts);

  /// Returns the build to use for each image of `cluster`, whose contexts must have their digests. `locked`
  /// are the builds in herd.lock.
  ///
  /// The latest signed build takes precedence, because it may have replaced a lost one in herd.lock. If
  /// neither matches the present build context, the result has an earlier build, which counts as outdated.
  Builds select(const pipeline::Cluster& cluster, const Builds& locked);
  /// Returns the keys of the images for which `select` has rejected a signature, and found no other build,
  /// since the last call.
  Names take_rejected() { return std::exchange(rejected_, {}); }

  bool is_signed(const std::string& key, const model::Build& build);
  /// Returns the lines of those of `builds` that are signed, for the hosts to store.
  std::string lines_of(const Builds& builds);

  /// Chooses the key for `sign`: `file`, or else the first listed one in the SSH agent or among `identities`.
  /// Both are paths of private keys. Fails unless a signature of that key is accepted.
  Status choose_key(const std::string& file, const Words& identities);
  /// Signs a build, which is then the latest one of its image.
  Status sign(const std::string& key, const model::Build& build);

 private:
  struct Entry {
    std::string key;
    model::Build build;
    std::int64_t serial;  ///< counts the builds of one reference, so that their order needs no clock
    std::string signature = {};
    std::optional<bool> is_valid = {};
  };

  /// Returns the bytes that the signature covers.
  std::string message_of(const Entry& entry) const;
  std::string line_of(const Entry& entry) const;
  /// Returns the valid entry of an image with the highest serial among those that are `wanted`, or null.
  const Entry* find_latest(const std::string& key, const std::function<bool(const model::Build&)>& wanted);
  const Entry* find(const std::string& key, const model::Build& build);
  std::optional<model::Build> select_one(const std::string& key, const image::Context& context,
                                         const Builds& locked);

  Result<std::string> find_key(const Words& identities) const;
  Result<std::string> signature_of(const std::string& message) const;
  bool verify(const std::string& message, const std::string& signature) const;
  /// Writes a file for ssh-keygen, and returns its path.
  Result<std::string> write_file_for_tool(const std::string& name, std::string_view bytes) const;

  const std::string signers_, project_id_;
  const platform::TemporaryDirectory directory_;
  std::string key_file_;
  std::map<std::string, Entry> entries_;  ///< by their line, of which each host has a copy
  /// The entries of each call of `add`. In each list, the most recently deployed entry is last.
  std::vector<std::vector<Entry*>> lists_;
  Names rejected_;
};

}  // namespace herdc::deploy
