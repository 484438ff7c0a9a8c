#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <vector>

namespace herdc {

/// A typed index. `Tag` prevents mixing up indexes of different vectors.
template <class Tag>
struct Id {
  static constexpr std::uint32_t none = std::numeric_limits<std::uint32_t>::max();
  std::uint32_t index = none;

  constexpr bool valid() const { return index != none; }
  constexpr auto operator<=>(const Id&) const = default;
};

/// A vector that can be indexed only with `IdType`.
template <class IdType, class T>
class IdVector {
 public:
  IdType push(T value) {
    items_.push_back(std::move(value));
    return IdType{static_cast<std::uint32_t>(items_.size() - 1)};
  }
  void reserve(std::size_t count) { items_.reserve(count); }
  T& operator[](IdType id) { return items_[id.index]; }
  const T& operator[](IdType id) const { return items_[id.index]; }
  std::size_t size() const { return items_.size(); }
  auto begin() { return items_.begin(); }
  auto end() { return items_.end(); }
  auto begin() const { return items_.begin(); }
  auto end() const { return items_.end(); }

 private:
  std::vector<T> items_;
};

}  // namespace herdc
