#pragma once

#include <cstdint>
#include <optional>

#include "compiler/support/base/byte_stream.h"
#include "tools/deploy/executor/events.h"

namespace herdc::deploy {

/// Names work that may be slow, for as long as this object exists. The output shows it only if it is slow.
/// Only one thread may use it at a time.
class Wait {
 public:
  /// `host` is empty for work on this machine. `activity` is a phrase such as "examining the host". If it is
  /// empty, nothing is shown.
  Wait(EventSink emit, std::string host, std::string activity);
  Wait(const Wait&) = delete;
  ~Wait() { set_activity(""); }

  /// Replaces the activity, and removes its detail.
  void set_activity(std::string activity);
  /// Sets the part that changes quickly, such as the present step of a build.
  void set_detail(std::string detail);
  /// Sets the detail of a transfer.
  void set_bytes(std::uint64_t done, std::optional<std::uint64_t> total = {});
  /// Returns a stream that calls `set_bytes` while it is read. It must not outlive this object.
  ByteStream counting(ByteStream stream, std::optional<std::uint64_t> total = {});

 private:
  void publish() const;

  const EventSink emit_;
  const std::string host_;
  std::string activity_, detail_;
};

}  // namespace herdc::deploy
