#pragma once

#include <set>

#include "compiler/support/platform/environment.h"
#include "tools/audit/expectations.h"

namespace herdc::tools {

/// Returns the claim that the image `id` matches the Dockerfiles and the base of `build`.
std::string dockerfile_claim(const std::string& id, const ExpectedBuild& build,
                             const Expectations& expectations);

/// Returns the claim that a pull of the registry's `digest` yields the image `id`.
std::string digest_claim(const std::string& id, const std::string& digest);

/// Returns the claim that `summary` describes the layer with the digest `diff_id`; see `KnownLayers`.
std::string layer_claim(const std::string& diff_id, const std::string& summary);

/// The claims about images that this user has verified, in `$XDG_STATE_HOME/herdc/audits`. A failed audit is
/// not stored, so that each refusal shows its evidence.
class PassedAudits {
 public:
  explicit PassedAudits(const platform::Environment& environment);

  bool contains(const std::string& claim) const;
  /// If the directory cannot be written, the claim lasts only as long as this object.
  void add(const std::string& claim);

 private:
  std::string directory_;  ///< empty if the user has no home directory
  std::set<std::string> added_;
};

}  // namespace herdc::tools
