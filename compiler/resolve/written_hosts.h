#pragma once

#include <string_view>

#include "compiler/resolve/outline.h"

namespace herdc::sema {

/// Whether some `hosts = "ops[1..3]"` makes a host of this name, as far as that is written out: nothing has a
/// value yet.
bool is_written_host(std::string_view name, const Module& home);

}  // namespace herdc::sema
