#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "compiler/formats/oci/tar.h"

namespace herdc::oci {

/// How much of each layer a reader keeps: only its `LayerFiles`, or also its `LayerEntries`.
enum class Detail { summary, entries };

// dpkg's list of packages, and its directory with a file PACKAGE.list for each of them.
inline constexpr std::string_view dpkg_status = "var/lib/dpkg/status";
inline constexpr std::string_view dpkg_info = "var/lib/dpkg/info/";

/// A member of a layer.
struct LayerEntry : TarEntry {
  std::string digest = {};  ///< The SHA-256 of its contents.
  std::string text = {};    ///< The contents of dpkg's lists. Empty for other files.
};

/// All members of a layer, in archive order. The images of an archive share those of a common layer.
using LayerEntries = std::shared_ptr<const std::vector<LayerEntry>>;

}  // namespace herdc::oci
