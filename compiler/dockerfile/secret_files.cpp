#include "compiler/dockerfile/secret_files.h"

#include <algorithm>
#include <array>

#include "compiler/base/text.h"
#include "compiler/dockerfile/commands.h"

namespace herdc::dockerfile {
namespace {

/// Finds a header such as `-----BEGIN RSA PRIVATE KEY-----` (RFC 7468, RFC 4880) that is followed by data,
/// also inside a JSON or YAML string. Source code that only mentions the header does not count.
bool has_armored_private_key(std::string_view bytes) {
  constexpr std::string_view begin = "-----BEGIN ";
  constexpr std::size_t longest_label = 64;
  for (auto at = bytes.find(begin); at != bytes.npos; at = bytes.find(begin, at + 1)) {
    auto rest = bytes.substr(at + begin.size());
    const auto end = rest.substr(0, longest_label).find("-----");
    if (end == rest.npos || rest.substr(0, end).find("PRIVATE KEY") == rest.npos) continue;
    rest.remove_prefix(end + 5);
    const auto size = rest.size();
    while (!rest.empty()) {
      if (rest.starts_with("\\n") || rest.starts_with("\\r"))
        rest.remove_prefix(2);
      else if (std::string_view(" \t\r\n").find(rest[0]) != rest.npos)
        rest.remove_prefix(1);
      else
        break;
    }
    const bool data = !rest.empty() && (is_letter(rest[0]) || is_digit(rest[0]));
    if (data && (rest.size() < size || rest.starts_with('M'))) return true;  // DER in base64 starts with M.
  }
  return false;
}

/// Recognizes a DER sequence that spans the file and starts with the version number of a private key format:
/// PKCS #1, PKCS #8, SEC 1 or PKCS #12. Certificates and public keys start with a nested sequence instead.
bool is_der_private_key(std::string_view bytes) {
  if (bytes.size() < 32 || bytes[0] != 0x30) return false;
  const auto byte = [&](std::size_t at) -> std::size_t { return static_cast<unsigned char>(bytes[at]); };
  const auto header = byte(1) == 0x82 ? 4u : byte(1) == 0x81 ? 3u : 2u;
  const auto length = header == 4 ? byte(2) * 256 + byte(3) : byte(header - 1);
  return header + length == bytes.size() && bytes.substr(header, 2) == "\x02\x01" && byte(header + 2) <= 3;
}

bool is_private_key(std::string_view bytes) {
  return has_armored_private_key(bytes) || is_der_private_key(bytes) ||
         bytes.starts_with("PuTTY-User-Key-File-") ||
         bytes.starts_with("---- BEGIN SSH2 ENCRYPTED PRIVATE KEY") ||
         bytes.starts_with("AGE-SECRET-KEY-1") || bytes.find("\nAGE-SECRET-KEY-1") != bytes.npos;
}

bool is_environment_file(std::string_view path) {
  constexpr std::array<std::string_view, 4> templates = {"example", "sample", "template", "dist"};
  const auto name = to_lower(path.substr(path.rfind('/') + 1));
  if (!name.ends_with(".env") && !name.starts_with(".env.") && !name.starts_with(".env-") && name != ".envrc")
    return false;
  const auto parts = split(replace_all(name, "-", "."), ".");
  return std::none_of(parts.begin(), parts.end(),
                      [&](const auto& part) { return is_one_of(templates, part); });
}

}  // namespace

std::optional<std::string_view> secret_file_kind(std::string_view path, std::string_view bytes) {
  if (is_private_key(bytes)) return "a private key";
  if (is_environment_file(path)) return "an environment file";
  return std::nullopt;
}

}  // namespace herdc::dockerfile
