#include "compiler/support/base/hash.h"

#include <nettle/base16.h>
#include <nettle/base64.h>
#include <nettle/sha1.h>
#include <nettle/sha2.h>

#include <span>

namespace herdc {
namespace {

std::string digits_of_digest(std::span<const std::uint8_t> digest) {
  std::string digits(BASE16_ENCODE_LENGTH(digest.size()), '0');
  nettle_base16_encode_update(digits.data(), digest.size(), digest.data());
  return digits;
}

}  // namespace

struct Sha256::State : sha256_ctx {};

Sha256::Sha256() : state_(std::make_unique<State>()) {
  nettle_sha256_init(state_.get());
}

Sha256::~Sha256() = default;

void Sha256::update(std::string_view bytes) {
  if (bytes.empty()) return;  // the data may be null
  nettle_sha256_update(state_.get(), bytes.size(), reinterpret_cast<const std::uint8_t*>(bytes.data()));
}

std::string Sha256::finish() {
  std::uint8_t digest[SHA256_DIGEST_SIZE];
  nettle_sha256_digest(state_.get(), sizeof digest, digest);
  return digits_of_digest(digest);
}

std::string sha1(std::string_view bytes) {
  sha1_ctx state;
  nettle_sha1_init(&state);
  if (!bytes.empty()) {
    nettle_sha1_update(&state, bytes.size(), reinterpret_cast<const std::uint8_t*>(bytes.data()));
  }
  std::uint8_t digest[SHA1_DIGEST_SIZE];
  nettle_sha1_digest(&state, sizeof digest, digest);
  return digits_of_digest(digest);
}

std::string base64(std::string_view bytes) {
  std::string text(BASE64_ENCODE_RAW_LENGTH(bytes.size()), '\0');
  base64_encode_raw(text.data(), bytes.size(), reinterpret_cast<const std::uint8_t*>(bytes.data()));
  return text;
}

std::string sha256(std::string_view bytes) {
  Sha256 hash;
  hash.update(bytes);
  return hash.finish();
}

}  // namespace herdc
