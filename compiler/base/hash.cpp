#include "compiler/base/hash.h"

#include <nettle/base16.h>
#include <nettle/sha2.h>

namespace herdc {

std::string sha256(std::string_view bytes) {
  sha256_ctx context;
  std::uint8_t digest[SHA256_DIGEST_SIZE];
  nettle_sha256_init(&context);
  nettle_sha256_update(&context, bytes.size(), reinterpret_cast<const std::uint8_t*>(bytes.data()));
  nettle_sha256_digest(&context, sizeof digest, digest);
  std::string digits(BASE16_ENCODE_LENGTH(sizeof digest), '0');
  nettle_base16_encode_update(digits.data(), sizeof digest, digest);
  return digits;
}

}  // namespace herdc
