#include "tools/secrets/vault.h"

#include <nettle/aes.h>
#include <nettle/ctr.h>
#include <nettle/hmac.h>
#include <nettle/memops.h>
#include <nettle/nettle-meta.h>
#include <nettle/pbkdf2.h>
#include <yaml-cpp/yaml.h>

#include "compiler/support/base/hex.h"
#include "compiler/support/platform/random.h"

namespace herdc::remote {
namespace {

constexpr unsigned pbkdf2_iterations = 10'000;

const std::uint8_t* bytes_of(const std::string& text) {
  return reinterpret_cast<const std::uint8_t*>(text.data());
}

/// The key and the counter for AES and the key for the HMAC, which derive from a password and a salt.
class VaultCipher {
 public:
  VaultCipher(const std::string& password, const std::string& salt) {
    pbkdf2_hmac_sha256(password.size(), bytes_of(password), pbkdf2_iterations, salt.size(), bytes_of(salt),
                       sizeof derived_, derived_);
  }

  std::string sign(const std::string& ciphertext) const {
    hmac_sha256_ctx hmac;
    std::uint8_t digest[SHA256_DIGEST_SIZE];
    hmac_sha256_set_key(&hmac, SHA256_DIGEST_SIZE, derived_ + hmac_key_offset);
    hmac_sha256_update(&hmac, ciphertext.size(), bytes_of(ciphertext));
    hmac_sha256_digest(&hmac, sizeof digest, digest);
    return {std::begin(digest), std::end(digest)};
  }

  /// Encrypts or decrypts, which is the same in counter mode.
  std::string apply(const std::string& input) const {
    aes256_ctx cipher;
    aes256_set_encrypt_key(&cipher, derived_);
    std::vector<std::uint8_t> counter(derived_ + counter_offset, std::end(derived_));
    std::vector<std::uint8_t> output(input.size());
    ctr_crypt(&cipher, nettle_aes256.encrypt, AES_BLOCK_SIZE, counter.data(), output.size(), output.data(),
              bytes_of(input));
    return {output.begin(), output.end()};
  }

 private:
  static constexpr std::size_t hmac_key_offset = AES256_KEY_SIZE;
  static constexpr std::size_t counter_offset = hmac_key_offset + SHA256_DIGEST_SIZE;
  std::uint8_t derived_[counter_offset + AES_BLOCK_SIZE];
};

Result<std::string> decrypt(const std::string& text, const std::vector<std::string>& passwords) {
  const auto envelope = model::VaultEnvelope::parse(text);
  if (!envelope) return Failure{"it is not a valid vault"};
  for (const auto& password : passwords) {
    if (auto plain = open_envelope(*envelope, password)) return std::move(*plain);
  }
  return Failure{std::string(passwords.empty() ? "it needs a password" : "the password is wrong") +
                 "; use --vault-password-file, --ask-vault-password or ANSIBLE_VAULT_PASSWORD_FILE"};
}

}  // namespace

model::VaultEnvelope seal_envelope(std::string value, const VaultKey& key, const std::string& salt) {
  const std::size_t padding = AES_BLOCK_SIZE - value.size() % AES_BLOCK_SIZE;  // PKCS #7
  value.append(padding, static_cast<char>(padding));
  const VaultCipher cipher(key.password, salt);
  const auto ciphertext = cipher.apply(value);
  return {key.id, salt, cipher.sign(ciphertext), ciphertext};
}

std::string random_salt() {
  constexpr std::size_t salt_bytes = 32;
  return from_hex(platform::random_hex(2 * salt_bytes)).value();
}

std::optional<std::string> open_envelope(const model::VaultEnvelope& envelope, const std::string& password) {
  const VaultCipher cipher(password, envelope.salt);
  const auto expected = cipher.sign(envelope.ciphertext);
  if (memeql_sec(expected.data(), envelope.signature.data(), expected.size()) == 0) return std::nullopt;
  const auto padded = cipher.apply(envelope.ciphertext);
  const std::size_t padding = static_cast<unsigned char>(padded.back());
  if (padding > padded.size()) return std::nullopt;
  return padded.substr(0, padded.size() - padding);
}

Result<std::string> read_vault(const std::string& contents, const std::optional<std::string>& key,
                               const std::vector<std::string>& passwords) try {
  const auto plain = contents.starts_with("$ANSIBLE_VAULT;") ? decrypt(contents, passwords) : contents;
  if (!plain || !key) return plain;
  const auto document = YAML::Load(*plain);
  const auto value = document.IsMap() ? document[*key] : YAML::Node();
  if (!value || !value.IsScalar()) return Failure{"it has no string with the key " + *key};
  return value.Tag().starts_with("!vault") ? decrypt(value.Scalar(), passwords) : value.Scalar();
} catch (const YAML::Exception&) {
  return Failure{"it is not valid YAML"};
}

}  // namespace herdc::remote
