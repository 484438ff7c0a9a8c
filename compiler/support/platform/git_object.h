#pragma once

#include <fmt/format.h>

#include <string_view>

#include "compiler/support/base/hash.h"

namespace herdc::platform {

/// Returns whether `object` is the ID of a blob with exactly `contents`. Source: git-hash-object(1).
inline bool is_blob_of(std::string_view object, std::string_view contents) {
  constexpr std::size_t sha1_digits = 40;
  const auto stored = fmt::format("blob {}{}{}", contents.size(), '\0', contents);
  return object == (object.size() == sha1_digits ? sha1(stored) : sha256(stored));
}

}  // namespace herdc::platform
