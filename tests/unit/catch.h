#pragma once

/// Includes Catch2, whose headers differ between version 2 (Debian 12) and version 3 (Debian 13).
#if __has_include(<catch2/catch_test_macros.hpp>)
#include <algorithm>  // which version 2 includes
#include <catch2/catch_test_macros.hpp>
#include <catch2/generators/catch_generators_range.hpp>
#include <catch2/matchers/catch_matchers_string.hpp>

namespace Catch {
using Matchers::ContainsSubstring;
using Matchers::EndsWith;
using Matchers::StartsWith;
}  // namespace Catch
#else
#include <catch2/catch.hpp>

namespace Catch {
inline auto ContainsSubstring(const std::string& text) {
  return Contains(text);
}
}  // namespace Catch
#endif
