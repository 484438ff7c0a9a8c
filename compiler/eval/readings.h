#pragma once

#include <optional>
#include <vector>

#include "compiler/model/value.h"
#include "compiler/source/origins.h"

namespace herdc::sema {

/// Its parts have places of their own.
inline bool is_container(const model::Value& value) {
  return value.get<model::List>() != nullptr || value.get<model::Map>() != nullptr ||
         value.get<model::Record>() != nullptr;
}

/// Notes what is read while a value is made, so that its place can tell what the value comes from. An element
/// of a container knows what decided on its being there, and not its neighbours. Does nothing until
/// somebody wants to know.
class ProvenanceRecorder {
 public:
  void keep(Origins& origins) { origins_ = &origins; }
  bool on() const { return origins_ != nullptr; }
  Origins* origins() const { return origins_; }
  /// `place`, knowing that what is written there comes from these, too.
  Span derive(Span place, std::initializer_list<Span> from) const {
    return on() ? origins_->derive(place, {from.begin(), from.size()}) : place;
  }

  void begin() {
    if (on()) open_.emplace_back();
  }
  /// The value has been made, by what is written at `at` (or at its own place).
  void end(std::optional<model::Value>& value, Span at = {}) {
    if (on()) finish(value, at);
  }
  /// The same for what is no value: all that was read, at `place`.
  Span end(Span place);

  void read(Span place) {
    if (!open_.empty() && place.known()) open_.back().all.push_back(place);
  }
  /// What the value at hand has in it depends on this one.
  void decide(const model::Value& value) {
    if (!open_.empty() && value.span.known()) open_.back().deciding.push_back(value.span);
  }
  /// Parts that an expression made itself have its place: they come from all that it read.
  void own_parts(std::optional<model::Value>& value, Span at) const;
  /// What is written elsewhere, as in `env = common`: each part comes by the place that names it.
  void come_by(model::Value& value, Span place) const;
  /// An entry of a map comes from its key, too.
  void know_keys(model::Value& value) const;
  /// A part is finished before the value that it goes into: it knows what has decided on it so far.
  void settle(model::Value& part) const;
  /// All that was read since `mark` turned out not to matter.
  std::size_t mark() const { return open_.empty() ? 0 : open_.back().all.size(); }
  void forget(std::size_t from, std::size_t to);
  void forget(std::size_t from) { forget(from, mark()); }

 private:
  struct Open {
    std::vector<Span> all;
    std::vector<Span> deciding;
  };
  void finish(std::optional<model::Value>& value, Span at);
  void spread(model::Value& value, const std::vector<Span>& deciding) const;

  Origins* origins_ = nullptr;
  std::vector<Open> open_;
};

}  // namespace herdc::sema
