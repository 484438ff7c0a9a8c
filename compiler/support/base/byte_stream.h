#pragma once

#include <functional>
#include <string_view>
#include <utility>

#include "compiler/support/base/result.h"

namespace herdc {

/// Returns the next chunk of a sequence of bytes, or an empty chunk at the end. A chunk is valid until the
/// next call.
using ByteStream = std::function<Result<std::string_view>()>;

/// Returns a stream of `bytes`, which must outlive it.
inline ByteStream stream_of(std::string_view bytes) {
  return [bytes]() mutable -> Result<std::string_view> { return std::exchange(bytes, {}); };
}

/// Reads `stream` to its end and discards the bytes.
inline Status drain(const ByteStream& stream) {
  for (;;) {
    const auto chunk = stream();
    if (!chunk) return chunk.failure();
    if (chunk->empty()) return success();
  }
}

}  // namespace herdc
