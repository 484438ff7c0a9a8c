#pragma once

#include <string>
#include <vector>

#include "compiler/formats/oci/archive.h"
#include "tools/audit/expectations.h"

namespace herdc::tools {

struct FileDifference {
  std::string path;
  std::string difference;    ///< From the image's point of view, such as "mode 4755 instead of 755".
  std::string explanation;   ///< The change of a Debian package that accounts for it; may be empty.
  bool is_volatile = false;  ///< True if `volatile_files` accepts it.
};

/// A build step, and the differences in the files that it wrote or deleted.
struct StepDifferences {
  std::string instruction;  ///< Abbreviated.
  Span span;
  std::vector<FileDifference> files;
};

/// The values are in JSON, or empty if the setting is not set.
struct SettingDifference {
  std::string name;
  std::string audited;
  std::string rebuilt;
};

/// All differences between an image and a new build of it. Its strings are untrusted.
struct Comparison {
  std::vector<StepDifferences> steps;  ///< In build order.
  std::vector<SettingDifference> settings;
};

/// Compares the files and the settings of two images that match the Dockerfiles of `chain`; see `chain_of`.
/// Ignores timestamps. Both images need `oci::Detail::entries`.
Comparison compare_images(const oci::Image& audited, const oci::Image& rebuilt,
                          const std::vector<const ExpectedBuild*>& chain);

}  // namespace herdc::tools
