#pragma once

#include <memory>
#include <string>
#include <string_view>

namespace herdc {

/// Returns the SHA-256 digest of `bytes` as 64 lowercase hexadecimal digits.
std::string sha256(std::string_view bytes);

/// Returns the SHA-1 digest in the same format. It serves only to compute the IDs of git's objects.
std::string sha1(std::string_view bytes);

/// Encodes `bytes` in Base64, with padding and without line breaks.
std::string base64(std::string_view bytes);

/// Computes a SHA-256 digest incrementally.
class Sha256 {
 public:
  Sha256();
  ~Sha256();
  void update(std::string_view bytes);
  /// Returns the digest of all bytes so far, in the format of `sha256`, and starts again.
  std::string finish();

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace herdc
