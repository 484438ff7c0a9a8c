#include "compiler/remote/vault.h"

#include <nettle/aes.h>
#include <nettle/ctr.h>
#include <nettle/hmac.h>
#include <nettle/memops.h>
#include <nettle/nettle-meta.h>
#include <nettle/pbkdf2.h>
#include <yaml-cpp/yaml.h>

#include "compiler/support/base/hex.h"
#include "compiler/support/base/text.h"

namespace herdc::remote {
namespace {

constexpr unsigned pbkdf2_iterations = 10'000;

struct Envelope {
  std::string salt, signature, ciphertext;
};

const std::uint8_t* bytes_of(const std::string& text) {
  return reinterpret_cast<const std::uint8_t*>(text.data());
}

/// After the header line comes the hexadecimal form of three lines, which are hexadecimal themselves.
std::optional<Envelope> parse_envelope(const std::string& text) {
  auto digits = text.substr(text.find('\n') + 1);
  std::erase_if(digits, [](char c) { return c == '\n' || c == '\r' || c == ' '; });
  auto parts = split(from_hex(digits).value_or(""), "\n");
  for (auto& part : parts) part = from_hex(part).value_or("");
  if (parts.size() != 3 || parts[1].size() != SHA256_DIGEST_SIZE || parts[2].empty()) return std::nullopt;
  return Envelope{parts[0], parts[1], parts[2]};
}

/// Returns std::nullopt if the password is wrong or the ciphertext was altered.
std::optional<std::string> open_envelope(const Envelope& envelope, const std::string& password) {
  const auto& [salt, signature, ciphertext] = envelope;
  std::uint8_t derived[AES256_KEY_SIZE + SHA256_DIGEST_SIZE + AES_BLOCK_SIZE];
  pbkdf2_hmac_sha256(password.size(), bytes_of(password), pbkdf2_iterations, salt.size(), bytes_of(salt),
                     sizeof derived, derived);
  auto *cipher_key = derived, *hmac_key = cipher_key + AES256_KEY_SIZE,
       *counter = hmac_key + SHA256_DIGEST_SIZE;

  hmac_sha256_ctx hmac;
  std::uint8_t expected[SHA256_DIGEST_SIZE];
  hmac_sha256_set_key(&hmac, SHA256_DIGEST_SIZE, hmac_key);
  hmac_sha256_update(&hmac, ciphertext.size(), bytes_of(ciphertext));
  hmac_sha256_digest(&hmac, sizeof expected, expected);
  if (memeql_sec(expected, signature.data(), sizeof expected) == 0) return std::nullopt;

  aes256_ctx cipher;
  aes256_set_encrypt_key(&cipher, cipher_key);
  std::vector<std::uint8_t> plain(ciphertext.size());
  ctr_crypt(&cipher, nettle_aes256.encrypt, AES_BLOCK_SIZE, counter, plain.size(), plain.data(),
            bytes_of(ciphertext));
  const std::size_t padding = plain.back();  // PKCS #7
  if (padding > plain.size()) return std::nullopt;
  return std::string(plain.begin(), plain.end() - padding);
}

Result<std::string> decrypt(const std::string& text, const std::vector<std::string>& passwords) {
  const auto envelope = parse_envelope(text);
  if (!envelope) return Failure{"it is not a valid vault"};
  for (const auto& password : passwords) {
    if (auto plain = open_envelope(*envelope, password)) return std::move(*plain);
  }
  return Failure{std::string(passwords.empty() ? "it needs a password" : "the password is wrong") +
                 "; use --vault-password-file, --ask-vault-password or ANSIBLE_VAULT_PASSWORD_FILE"};
}

}  // namespace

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
