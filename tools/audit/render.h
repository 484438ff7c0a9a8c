#pragma once

#include <string>
#include <vector>

#include "compiler/support/base/json.h"
#include "tools/audit/assess.h"

namespace herdc::tools {

/// A running container.
struct AuditedContainer {
  std::string id;
  std::string name;
  std::string image;  ///< The name that it was created with.
  std::string image_id;
  bool is_recorded = false;
};

/// Renders the level of an image and the reason for it, for a terminal.
std::string render_assessment(const Assessment& assessment);

/// Renders the number of images at each level, such as "3 images: 2 recorded, 1 consistent".
std::string render_level_totals(const std::vector<Assessment>& images);

/// Returns the members `images` and `containers` of the JSON report; see docs/reference/reports.md.
json::Value::Object audit_properties(const std::vector<Assessment>& images,
                                     const std::vector<AuditedContainer>& containers);

}  // namespace herdc::tools
