#pragma once

#include <map>

#include "compiler/backend/api/state.h"
#include "compiler/model/model.h"

namespace herdc::backend {

/// The versions of the stored secrets as properties. No generated file has them, so that a new value changes
/// only the secrets file.
class SecretVersions {
 public:
  explicit SecretVersions(const model::Model& model);

  /// Adds the version of `secret` to `resource`, unless it has none. Of several uses, the most disruptive
  /// `effect` counts.
  void add(const std::string& secret, Effect effect, Resource& resource) const;
  /// Adds the versions that an app, a job on a scheduler or an agent receives. Ignores any other `type`.
  void add_scheduled(schema::BlockType type, Resource& resource) const;

 private:
  std::map<std::string, Property> properties_;  ///< by the name of the secret
  /// The secrets of each app, job and agent pool.
  std::map<std::pair<schema::BlockType, std::string>, std::set<std::string>> uses_;
};

}  // namespace herdc::backend
