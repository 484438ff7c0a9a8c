#pragma once

#include <array>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "compiler/model/views.h"

/// CPU architectures, by the names that Docker and Debian use.
namespace herdc::topology {

inline constexpr std::array<const char*, 2> all_architectures = {"amd64", "arm64"};
inline constexpr const char* default_architecture = all_architectures[0];

/// Returns the `architecture` field of a `machines`, `slaves` or `kubernetes` block.
model::Typed<std::string> architecture_field(const model::Declaration& group);

/// Returns the architecture of such a block.
std::string architecture_of(const model::Declaration& group);

/// Returns the architectures of the hosts of a service, sorted.
std::vector<std::string> host_architectures(const model::Model& model, model::DeclId service);

/// Returns the architecture in a platform such as "linux/arm64/v8".
std::string platform_architecture(std::string_view platform);

/// An index of the architectures on which workloads and images run.
class Architectures {
 public:
  explicit Architectures(const model::Model& model);

  /// Returns the architectures of a workload's hosts. For an image, returns those of all workloads that need
  /// it, with those of apps and jobs first. Without known hosts, the result is the architecture that all
  /// groups share, or else the default.
  const std::vector<std::string>& of(model::DeclId id) const;

 private:
  std::vector<std::string> fallback_ = {default_architecture};
  std::map<model::DeclId, std::vector<std::string>> mixed_;  ///< empty if all groups have one architecture
};

}  // namespace herdc::topology
