#pragma once

#include "compiler/support/diagnostics/catalog.h"

namespace herdc::diagnostics::catalog {

#define DIAGNOSTIC(number, severity, name, text, ...)                                       \
  inline constexpr Definition<__VA_ARGS__> name{{number, Severity::severity, #name}, text}; \
  static_assert(!is_optional(name.code) || !is_error(Severity::severity), "an error cannot be optional");
#include "compiler/support/diagnostics/catalog/rules.def"
#undef DIAGNOSTIC

}  // namespace herdc::diagnostics::catalog
