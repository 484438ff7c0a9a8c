#pragma once

#include <cstdint>

#include "compiler/formats/oci/layer_entries.h"
#include "compiler/support/base/result.h"

namespace herdc::oci {

/// Limits the time and the memory that reading one untrusted archive can take.
class Budget {
 public:
  /// `allowance` is the number of bytes that may be decompressed in addition to 50 times the bytes read.
  explicit Budget(std::uint64_t allowance, Detail detail = Detail::summary)
      : allowance_(allowance), detail_(detail) {}

  Detail detail() const { return detail_; }
  void count_read(std::uint64_t bytes) { read_ += bytes; }
  /// Counts decompressed bytes. Fails once they exceed the limit, and so does every later call.
  Status count_unpacked(std::uint64_t bytes);
  /// Counts bytes that stay in memory. Fails once they exceed 64 MiB, or 512 MiB with `Detail::entries`, and
  /// so does every later call.
  Status count_kept(std::uint64_t bytes);

 private:
  Status status() const;

  std::uint64_t allowance_;
  Detail detail_;
  std::uint64_t read_ = 0;
  std::uint64_t unpacked_ = 0;
  std::uint64_t kept_ = 0;
  bool is_bomb_ = false;
};

}  // namespace herdc::oci
