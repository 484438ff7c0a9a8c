#pragma once

#include "compiler/support/diagnostics/catalog.h"

namespace herdc::diagnostics::catalog {

#define DIAGNOSTIC(number, severity, name, text, ...) \
  inline constexpr Definition<__VA_ARGS__> name{{number, Severity::severity, #name}, text};
#include "compiler/support/diagnostics/catalog/mesos.def"
#undef DIAGNOSTIC

}  // namespace herdc::diagnostics::catalog
