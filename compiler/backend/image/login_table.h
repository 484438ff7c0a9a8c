#pragma once

#include "compiler/formats/artifact/lines.h"
#include "compiler/model/topology/logins.h"

namespace herdc::image {

/// Returns the Bash array `logins`, and the function `print_docker_config`, which combines it with the
/// passwords. A script contains only the names of their secrets.
artifact::Lines login_table(const model::Model& model, const topology::Logins& logins);

}  // namespace herdc::image
