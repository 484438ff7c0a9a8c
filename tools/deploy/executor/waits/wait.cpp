#include "tools/deploy/executor/waits/wait.h"

#include <fmt/format.h>

#include "tools/deploy/executor/display/renderer.h"

namespace herdc::deploy {

Wait::Wait(EventSink emit, std::string host, std::string activity)
    : emit_(std::move(emit)), host_(std::move(host)), activity_(std::move(activity)) {
  publish();
}

void Wait::set_activity(std::string activity) {
  activity_ = std::move(activity);
  detail_.clear();
  publish();
}

void Wait::set_detail(std::string detail) {
  if (detail == detail_) return;
  detail_ = std::move(detail);
  publish();
}

void Wait::set_bytes(std::uint64_t done, std::optional<std::uint64_t> total) {
  set_detail(format_size(done) + (total ? " of " + format_size(*total) : ""));
}

ByteStream Wait::counting(ByteStream stream, std::optional<std::uint64_t> total) {
  return [this, stream = std::move(stream), total, done = std::uint64_t{0}]() mutable {
    auto chunk = stream();
    if (chunk && !chunk->empty()) {
      done += chunk->size();
      set_bytes(done, total);
    }
    return chunk;
  };
}

void Wait::publish() const {
  emit_({.type = Event::Type::activity,
         .host = host_,
         .resource = fmt::format("{}", fmt::ptr(this)),
         .message = activity_,
         .details = detail_.empty() ? Event::Details{} : Event::Details{detail_}});
}

}  // namespace herdc::deploy
