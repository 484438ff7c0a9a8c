#pragma once

#include <map>
#include <span>
#include <string_view>
#include <vector>

#include "compiler/formats/oci/layer_entries.h"

namespace herdc::oci {

/// The files that a container of an image starts with. It points into the layers, whose paths it shares.
/// Layers are counted from 0.
struct FileTree {
  struct File {
    const LayerEntry* entry;  ///< For a hard link, the entry of its target.
    std::size_t layer;        ///< The last one that wrote it.
  };
  /// A member that no builder writes, and whose effect depends on the engine's storage driver.
  struct Ambiguity {
    std::string_view path;
    std::size_t layer;
    std::string_view reason;  ///< A clause, such as "it is an invalid whiteout".
  };

  std::map<std::string_view, File> files;
  std::map<std::string_view, std::size_t> removed;  ///< The last layer that deleted each path.
  std::vector<Ambiguity> ambiguities;
};

/// Applies layers from the root layer up. Unlike `docker export`, this keeps files such as /etc/hosts.
/// Source: OCI Image Format Specification 1.1, `layer.md`.
FileTree apply_layers(std::span<const LayerEntries> layers);

}  // namespace herdc::oci
