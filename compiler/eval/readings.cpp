#include "compiler/eval/readings.h"

#include <array>
#include <utility>

#include "compiler/eval/change_parts.h"

namespace herdc::sema {

using model::Value;

void ProvenanceRecorder::forget(std::size_t from, std::size_t to) {
  if (open_.empty()) return;
  auto& all = open_.back().all;
  all.erase(all.begin() + static_cast<std::ptrdiff_t>(from), all.begin() + static_cast<std::ptrdiff_t>(to));
}

Span ProvenanceRecorder::end(Span place) {
  if (!on()) return place;
  const auto done = std::move(open_.back());
  open_.pop_back();
  const auto derived = origins_->derive(place, done.all);
  read(derived);
  return derived;
}

void ProvenanceRecorder::finish(std::optional<Value>& value, Span at) {
  auto done = std::move(open_.back());
  open_.pop_back();
  if (!value || !value->span.known()) {  // an absent value was decided on, too
    for (const auto span : done.all) read(span);
    return;
  }
  if (!done.deciding.empty()) spread(*value, done.deciding);
  done.all.push_back(value->span);
  value->span = origins_->derive(at.known() ? at : value->span, done.all);
  read(value->span);
}

void ProvenanceRecorder::settle(Value& part) const {
  if (open_.empty() || open_.back().deciding.empty()) return;
  part.span = origins_->derive(part.span, open_.back().deciding);
  spread(part, open_.back().deciding);
}

void ProvenanceRecorder::own_parts(std::optional<Value>& value, Span at) const {
  if (open_.empty() || !value || !is_container(*value)) return;
  change_parts(*value, [&](Value& part) {
    if (is_identical(part.span, at)) part.span = origins_->derive(at, open_.back().all);
  });
}

void ProvenanceRecorder::come_by(Value& value, Span place) const {
  if (!on() || !place.known() || !is_container(value)) return;
  const std::vector named_at{place.without_provenance()};
  change_parts(value, [&](Value& part) {
    if (!part.span.known() || is_inside(part.span, named_at.front())) return;
    part.span = origins_->derive(part.span, named_at);
    spread(part, named_at);
  });
}

void ProvenanceRecorder::know_keys(Value& value) const {
  if (!on() || !is_container(value)) return;
  change_parts(value, [&](Value& part) {
    if (part.key.known()) part.span = origins_->derive(part.span, std::array{part.key});
    know_keys(part);
  });
}

/// Into everything that is inside.
void ProvenanceRecorder::spread(Value& value, const std::vector<Span>& deciding) const {
  change_parts(value, [&](Value& part) {
    part.span = origins_->derive(part.span, deciding);
    if (part.key.known()) part.key = origins_->derive(part.key, deciding);
    spread(part, deciding);
  });
}

}  // namespace herdc::sema
