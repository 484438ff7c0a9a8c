#pragma once

#include <string>
#include <utility>
#include <variant>

namespace herdc {

/// A failed operation. `message` is shown to the user and has no final period.
struct Failure {
  std::string message;
  int error_number = 0;  ///< errno, or 0 if no system call failed
};

/// A value or a `Failure`. Used for I/O and internal file formats; errors in `.herd` sources are diagnostics
/// instead.
template <class T>
class [[nodiscard]] Result {
 public:
  Result(T value) : state_(std::move(value)) {}
  Result(Failure failure) : state_(std::move(failure)) {}

  bool ok() const { return state_.index() == 0; }
  explicit operator bool() const { return ok(); }
  T& value() { return std::get<0>(state_); }
  const T& value() const { return std::get<0>(state_); }
  T& operator*() { return value(); }
  const T& operator*() const { return value(); }
  T* operator->() { return &value(); }
  const T* operator->() const { return &value(); }
  const Failure& failure() const { return std::get<1>(state_); }

 private:
  std::variant<T, Failure> state_;
};

using Status = Result<std::monostate>;
inline Status success() {
  return std::monostate{};
}

}  // namespace herdc
