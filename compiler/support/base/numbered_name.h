#pragma once

#include <string_view>

namespace herdc {

/// Strips trailing digits from a name: "ops12" becomes "ops".
inline std::string_view strip_trailing_digits(std::string_view name) {
  return name.substr(0, name.find_last_not_of("0123456789") + 1);
}

}  // namespace herdc
