#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "compiler/support/base/result.h"

/// Container images as data. Strings in this namespace come from untrusted images, so pass them through
/// `printable` before display.
namespace herdc::oci {

/// The length above which a history is not analyzed, which limits the time for a hostile image. Docker allows
/// an image 127 layers.
inline constexpr std::size_t max_history_entries = 2000;

/// One step in the creation of an image.
struct HistoryEntry {
  std::string created_by = {};
  std::string comment = {};
  std::string author = {};
  bool empty_layer = false;  ///< True if the step has no entry in `ImageConfig::diff_ids`.

  bool operator==(const HistoryEntry&) const = default;
};

/// The container that Docker created the last history entry from (`container_config`). Both `docker commit`
/// and the classic builder record one.
struct SourceContainer {
  std::string image;  ///< The name or ID that the container was created with.
  std::vector<std::string> cmd;
  bool attached = false;  ///< True if it had a terminal or an attached standard stream.
};

/// An image configuration. Source: OCI Image Format Specification 1.1, `config.md`, with Docker's extensions.
struct ImageConfig {
  std::string os;
  std::string architecture;
  std::string variant;
  std::vector<std::string> diff_ids;  ///< Digests of the uncompressed layers, from the root layer up.
  std::vector<HistoryEntry> history;  ///< Oldest first. May be empty.
  std::map<std::string, std::string> labels;
  std::vector<std::string> on_build;
  std::optional<SourceContainer> container;
  std::vector<std::string> volumes = {};  ///< Sorted.
  std::string user = {};
  std::vector<std::string> health_test = {};  ///< `Healthcheck.Test`
};

/// Parses an image configuration.
///
/// Fails on invalid JSON, a field of the wrong type, a missing `rootfs`, and keys that are repeated in any
/// letter case, because Go's decoder ignores case and an engine could otherwise read other values than herdc.
Result<ImageConfig> parse_config(std::string_view json);

/// Returns the number of layers that the first `entries` history entries create. This is also the zero-based
/// index of the layer of `config.history[entries]`, unless that entry is empty.
std::size_t layers_before(const ImageConfig& config, std::size_t entries);

}  // namespace herdc::oci
