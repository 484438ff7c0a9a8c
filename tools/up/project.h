#pragma once

#include <string>
#include <vector>

#include "compiler/backend/api/deployment.h"

/// Translates a cluster to a Docker Compose project that runs on one machine, for `herdc up`.
namespace herdc::local {

inline constexpr const char* compose_file = "compose.yaml";
/// The script that builds the images, reads the secrets and runs Compose. See scripts/run.sh.
inline constexpr const char* run_script = "run.sh";

struct Project {
  std::string name;                      ///< in Compose
  artifact::Tree files;                  ///< They contain no secret.
  std::vector<std::string> differences;  ///< One sentence for each difference from production.
  std::size_t containers = 0;
  /// The secrets that run.sh reads from HERD_SECRETS or from local-secrets/, and whether each has `generate`.
  std::map<std::string, bool> secrets;
};

/// Returns whether `generate` would leave out a container because herd.lock has no pin for its image.
bool lacks_pins(const backend::Input& input);

/// Generates the project `name` from a cluster without errors and its `generated` files.
///
/// The first proxy publishes plain HTTP on `port` of the loopback address. Docker chooses all other ports,
/// and this one too if it is 0.
Project generate(const backend::Input& input, const artifact::Tree& generated, const std::string& name,
                 int port);

}  // namespace herdc::local
