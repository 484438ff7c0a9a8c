#pragma once

#include <map>
#include <string>
#include <vector>

#include "compiler/model/model.h"

namespace herdc::model {

/// The bases and images of a model, by the words that a Dockerfile can use for them.
class DeclaredImages {
 public:
  explicit DeclaredImages(const Model& model);
  /// Works like `declared_image`, which is slow until the model is finished.
  DeclId find(DeclId image, const std::string& reference) const;

 private:
  const Model& model_;
  std::vector<DeclId> ids_;
  std::multimap<std::string, std::size_t> positions_;  ///< in `ids_`, by path, name and alias
};

/// Returns the `base` or `image` that `reference` means in the Dockerfile of `image`, or an invalid id. That
/// is the declaration with this path, or else with this name or alias. An image never refers to itself, so
/// that `image nginx` can start with `FROM nginx`.
DeclId declared_image(const Model& model, DeclId image, const std::string& reference);

/// Returns the host in the image references of a cluster that has no registry. It never resolves (RFC 6761,
/// section 6.4), whereas Docker would look for a reference without a host on Docker Hub.
inline std::string placeholder_registry(const std::string& cluster_name) {
  return cluster_name + ".invalid";
}

}  // namespace herdc::model
