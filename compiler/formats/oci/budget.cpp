#include "compiler/formats/oci/budget.h"

#include <fmt/format.h>

namespace herdc::oci {
namespace {

/// Layers typically compress by a factor of 3, and gzip reaches 1,000 on zeros.
constexpr std::uint64_t max_compression_ratio = 50;

}  // namespace

Status Budget::count_unpacked(std::uint64_t bytes) {
  unpacked_ += bytes;
  if (unpacked_ > allowance_ && unpacked_ - allowance_ > max_compression_ratio * read_) is_bomb_ = true;
  return status();
}

Status Budget::count_kept(std::uint64_t bytes) {
  kept_ += bytes;
  return status();
}

Status Budget::status() const {
  if (is_bomb_) {
    return Failure{fmt::format("it decompresses to more than {} times its size, like a decompression bomb",
                               max_compression_ratio)};
  }
  const std::uint64_t max_kept_bytes = (detail_ == Detail::entries ? 512u : 64u) << 20;
  if (kept_ > max_kept_bytes) {
    return Failure{fmt::format("its metadata needs more than {} MiB of memory", max_kept_bytes >> 20)};
  }
  return success();
}

}  // namespace herdc::oci
