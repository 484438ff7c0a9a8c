#pragma once

#include <string>
#include <vector>

#include "tools/graph/picture.h"

/// The output formats of `herdc graph`. Each function escapes names for its format and returns one document
/// that contains all clusters.
namespace herdc::diagram {

using Pictures = std::vector<Picture>;

std::string write_text(const Pictures& pictures);
std::string write_dot(const Pictures& pictures);
std::string write_mermaid(const Pictures& pictures);
std::string write_json(const Pictures& pictures);

}  // namespace herdc::diagram
