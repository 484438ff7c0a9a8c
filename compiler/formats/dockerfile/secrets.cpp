#include "compiler/formats/dockerfile/secrets.h"

#include <algorithm>
#include <array>
#include <vector>

#include "compiler/formats/dockerfile/commands.h"
#include "compiler/support/base/text.h"

// The word lists were calibrated on the Marathon apps of github.com/mesosphere/universe.
namespace herdc::dockerfile {
namespace {

using NameWords = std::vector<std::string>;

template <class... Word>
constexpr auto word_list(Word... words) {
  return std::array<std::string_view, sizeof...(words)>{words...};
}

// Each name that is recognized below contains one of these. Most names do not, and are not analyzed.
constexpr auto secret_fragments =
    word_list("pass", "pw", "pat", "secret", "credential", "token", "key", "auth", "cookie");
// These also count as the end of a longer word, as in PGPASSWORD.
constexpr auto secret_endings =
    word_list("password", "passwords", "passwd", "passphrase", "secret", "secrets", "credential",
              "credentials", "token", "apikey", "secretkey", "accesskey", "privatekey");
constexpr auto secret_words = word_list("pass", "pw", "pwd", "pat", "requirepass", "masterauth", "bindpw",
                                        "rootpw", "storepass", "keypass");
constexpr auto secret_key_kinds =
    word_list("api", "access", "private", "secret", "encryption", "signing", "master");
// After a secret word, these say whose secret it is or how it is encoded: PASSWORD_ADMIN, SECRET_KEY_BASE.
constexpr auto secret_qualifiers =
    word_list("value", "base", "b64", "base64", "hex", "hash", "json", "pem", "data", "string", "plain",
              "admin", "root", "master", "default", "old", "new", "prod", "production", "staging", "dev",
              "test", "mysql", "postgres", "redis", "github", "ro", "rw", "readonly", "readwrite", "replica",
              "replication", "backup", "slack");
// After a secret word, these make the name a setting about a secret: PASSWORD_FILE, TOKEN_TTL.
constexpr auto setting_words =
    word_list("realm", "service", "endpoint", "region", "attribute", "field", "column", "encryption",
              "duration", "expiration", "expires", "header", "file", "filename", "path", "location", "dir",
              "directory", "name", "username", "id", "arn", "ref", "url", "uri", "host", "server", "ttl",
              "timeout", "expiry", "type", "policy", "age", "lifetime", "audience", "issuer", "hasher",
              "encoder", "encoding", "backend", "algorithm", "alg", "cipher", "method", "scheme", "mode",
              "version", "provider", "resolver", "class", "store", "bucket", "format", "prefix", "manager",
              "engine", "hint", "prompt", "label", "message", "placeholder", "pattern", "regex");
// Directly before a secret word, these make the name a switch or a limit: --no-password, FASTCGI_PASS.
constexpr auto switch_words = word_list("no", "with", "without", "ask", "use", "allow", "skip", "enable",
                                        "disable", "disabled", "empty", "max", "min", "num", "per");
constexpr auto gateway_words = word_list("proxy", "fastcgi", "uwsgi", "scgi", "grpc");
constexpr auto switch_values = word_list("0", "1", "true", "false", "yes", "no", "on", "off", "none", "null",
                                         "enabled", "disabled", "required", "optional");
constexpr auto path_prefixes = word_list("/", "./", "../", "~/", "file:");
constexpr auto token_prefixes =
    word_list("sk_live_", "rk_live_", "ghp_", "github_pat_", "glpat-", "xoxb-", "xoxp-", "AIza", "hvs.");

bool is_alphanumeric(char c) {
  return is_letter(c) || is_digit(c);
}

/// Splits a name into lowercase words at punctuation, before digits at the end, and at camelCase boundaries.
NameWords words_of_name(std::string_view name) {
  NameWords words(1);
  for (std::size_t i = 0; i < name.size(); ++i) {
    const bool boundary = !is_alphanumeric(name[i]) || (i > 0 && is_lower(name[i - 1]) && is_upper(name[i]));
    if (boundary && !words.back().empty()) words.emplace_back();
    if (is_alphanumeric(name[i])) words.back() += to_lower(name.substr(i, 1));
  }
  if (!is_one_of(secret_qualifiers, words.back())) {
    words.back().erase(words.back().find_last_not_of("0123456789") + 1);
  }
  if (words.back().empty()) words.pop_back();
  return words;
}

bool is_secret_word(const NameWords& words, std::size_t i) {
  const auto& word = words[i];
  const std::string_view before = i == 0 ? std::string_view() : words[i - 1];
  if (is_one_of(switch_words, before) || (word == "pass" && is_one_of(gateway_words, before))) return false;
  if (word == "token" && before == "cluster" && i > 1 && words[i - 2] == "initial") {
    return false;  // etcd's cluster name
  }
  return is_one_of(secret_words, word) || (word == "key" && is_one_of(secret_key_kinds, before)) ||
         (word == "cookie" && before == "erlang") ||
         std::ranges::any_of(secret_endings, [&](auto ending) { return word.ends_with(ending); });
}

/// Returns whether `value` is written out, and is not a variable or a placeholder such as `<password>`.
/// A scheme or a user may precede a variable, as in "Bearer ${TOKEN}" and "admin:${PASSWORD}".
bool is_literal(std::string_view value) {
  const auto word_end = value.find_first_of(" :");
  if (word_end != std::string_view::npos && value.substr(word_end + 1).starts_with("${")) return false;
  return !value.empty() && std::string_view("$<`").find(value.front()) == std::string_view::npos &&
         !value.starts_with("{{") && !value.starts_with("%(");
}

/// Returns whether `value` looks like "hunter2", and not like a word, a quantity or a URL.
bool looks_generated(std::string_view value) {
  const auto unit = value.substr(std::min(value.find_first_not_of("0123456789."), value.size()));
  const bool quantity = std::ranges::all_of(unit, is_letter) && unit.size() <= 7;
  // In a CamelCase identifier, far fewer than a third of the letters are uppercase.
  const auto third = std::ssize(value) / 3;
  const bool random_case = value.size() >= 12 && std::ranges::count_if(value, is_upper) >= third &&
                           std::ranges::count_if(value, is_lower) >= third;
  return value.size() >= 6 && !quantity && (random_case || std::ranges::any_of(value, is_digit)) &&
         std::ranges::any_of(value, is_letter) && value.find_first_of(" :") == std::string_view::npos;
}

/// Recognizes BASIC_AUTH=user:password, NEO4J_AUTH=user/password, and `auth` in Docker's config.json.
bool is_login(const NameWords& words, std::string_view value) {
  if (words.back() != "auth") return false;
  if (words.size() == 1) {
    return value.size() >= 12 && value.size() % 4 == 0 && std::ranges::any_of(value, is_upper) &&
           std::ranges::all_of(value,
                               [](char c) { return is_alphanumeric(c) || c == '+' || c == '/' || c == '='; });
  }
  const auto& kind = words[words.size() - 2];
  return (kind == "basic" || kind == "http" || kind == "neo4j") &&
         value.find_first_of(":/") != std::string_view::npos;
}

/// Recognizes the password in a data source name of Go's MySQL driver: "app:hunter2@tcp(db:3306)/shop".
bool has_dsn_password(std::string_view value) {
  const auto end = std::min(value.find("@tcp("), value.find("@unix("));
  if (end == std::string_view::npos) return false;
  const auto colon = value.substr(0, end).rfind(':');
  return colon != std::string_view::npos && is_literal(value.substr(colon + 1, end - colon - 1));
}

bool is_known_secret(std::string_view value) {
  return std::ranges::any_of(token_prefixes, [&](auto prefix) { return value.starts_with(prefix); }) ||
         (value.find("-----BEGIN") != std::string_view::npos &&
          value.find("PRIVATE KEY") != std::string_view::npos) ||
         has_dsn_password(value);
}

bool has_secret_name(const NameWords& words, std::string_view value) {
  auto end = words.size();  // one past the last secret word
  while (end > 0 && !is_secret_word(words, end - 1)) --end;
  if (end == 0) return false;
  if (words[end - 1] == "pass" && value.find("://") != std::string_view::npos) return false;  // an upstream
  const auto rest = std::next(words.begin(), static_cast<std::ptrdiff_t>(end));
  if (std::all_of(rest, words.end(), [](const auto& word) { return is_one_of(secret_qualifiers, word); })) {
    return rest == words.end() || words.back() != "hash" || value.size() > 15;  // PASSWORD_HASH=bcrypt
  }
  return looks_generated(value) &&
         std::none_of(rest, words.end(), [](const auto& word) { return is_one_of(setting_words, word); });
}

bool is_name_part(char c) {
  return is_alphanumeric(c) || c == '_' || c == '-' || c == '.';
}

/// Returns the quoted or unquoted value at the start of `text`; empty for a regular expression, as in sed.
std::string_view leading_value(std::string_view text) {
  if (text.starts_with("\\\"")) text.remove_prefix(1);
  if (text.starts_with('"') || text.starts_with('\'')) {
    text = text.substr(1, text.find(text.front(), 1) - 1);
    if (text.starts_with(' ')) return {};  // the quote closed an earlier string
  } else {
    text = text.substr(0, text.find_first_of(" \t\n\"';&|,)"));
  }
  return text.find_first_of(".*[(\\^%{") == 0 ? std::string_view() : text;
}

/// Returns the value that `rest` assigns to the preceding `name`, or an empty string.
std::string_view assigned_value(std::string_view name, std::string_view rest) {
  const auto after_spaces = [](std::string_view text) {
    return text.substr(std::min(text.find_first_not_of(' '), text.size()));
  };
  if (rest.starts_with('=') && !rest.starts_with("==")) return leading_value(rest.substr(1));
  if (rest.starts_with("\":") && after_spaces(rest.substr(2)).starts_with('"')) {
    return leading_value(after_spaces(rest.substr(2)));
  }
  if (name.starts_with("--") && rest.starts_with(' ') && after_spaces(rest).find_first_of("->") != 0) {
    return leading_value(after_spaces(rest));
  }
  return {};
}

/// Returns whether `login`, the part of a URL before an `@`, is `USER:PASSWORD` or a well-known token.
bool is_literal_login(std::string_view login) {
  const auto colon = login.find(':');
  if (colon == std::string_view::npos) return is_known_secret(login);
  const auto password = login.substr(colon + 1);
  return is_literal(password) && !password.starts_with('{') && password.find("${") == password.npos &&
         password.find("$(") == password.npos;
}

/// Returns whether the text after `SCHEME://` starts with a literal login.
bool starts_with_login(std::string_view rest) {
  const auto authority = rest.substr(0, rest.find_first_of("/?#"));
  if (const auto at = authority.rfind('@'); at != rest.npos) return is_literal_login(authority.substr(0, at));
  // A password with an unescaped `/`, `?` or `#` looks like a port that is not a number.
  const auto colon = authority.find(':');
  if (colon == rest.npos || authority.starts_with('[') || rest.find('@') == rest.npos) return false;
  const auto port = authority.substr(colon + 1);
  return !std::ranges::all_of(port, is_digit) && port.find_first_of(",;") == port.npos &&
         is_literal_login(rest.substr(0, rest.find('@')));
}

/// Returns whether `text` ends with a scheme that may lack its slashes, as in "sftp:USER:PASSWORD@HOST:PATH".
/// Other words with colons are no URLs, such as "jdbc:oracle:thin:@HOST".
bool ends_with_transfer_scheme(std::string_view text) {
  constexpr std::string_view schemes[] = {"ftp", "ftps", "http", "https", "rsync", "scp", "smb", "ssh"};
  return std::ranges::any_of(schemes, [&](auto scheme) { return text.ends_with(scheme); });
}

/// Works like `has_url_password`, but does not decode `text`.
bool has_plain_url_password(std::string_view text) {
  constexpr std::size_t longest_url = 2048;  // keeps the search linear in the length of `text`
  for (auto colon = text.find(':', 1); colon != text.npos; colon = text.find(':', colon + 1)) {
    auto rest = text.substr(colon + 1, longest_url);
    rest =
        rest.substr(0, std::min(rest.find_first_of(" \t\n\"'"), rest.find("@sha256:")));  // an image's digest
    if (rest.starts_with("//")) {
      if (starts_with_login(rest.substr(2))) return true;
    } else if (ends_with_transfer_scheme(text.substr(0, colon))) {
      const auto login = rest.substr(0, rest.find_first_of("@/,;={"));
      if (rest.substr(login.size()).starts_with('@') && is_literal_login(login)) return true;
    }
  }
  return false;
}

}  // namespace

bool looks_like_secret(std::string_view name, std::string_view value) {
  if (is_known_secret(value)) return true;
  const auto lower = to_lower(name);
  if (std::ranges::none_of(secret_fragments,
                           [&](auto part) { return lower.find(part) != std::string::npos; })) {
    return false;
  }
  if (!is_literal(value) || name == "PWD" || name == "OLDPWD") return false;
  if (is_one_of(switch_values, to_lower(value)) ||
      std::ranges::any_of(path_prefixes, [&](auto prefix) { return value.starts_with(prefix); })) {
    return false;
  }
  const auto words = words_of_name(name);
  return is_login(words, value) || has_secret_name(words, value);
}

bool has_url_password(std::string_view text) {
  if (!contains_any(text, "@%")) return false;
  std::string decoded(text);
  for (const auto& [escape, plain] :
       {std::pair{"%3A", ":"}, {"%3a", ":"}, {"%2F", "/"}, {"%2f", "/"}, {"%40", "@"}}) {
    decoded = replace_all(decoded, escape, plain);
  }
  return has_plain_url_password(text) || has_plain_url_password(decoded);
}

std::optional<std::string> find_embedded_secret(std::string_view text) {
  constexpr std::size_t longest_value = 256;  // keeps the search linear in the length of `text`
  for (std::size_t begin = 0, end = 0; begin < text.size(); begin = ++end) {
    while (end < text.size() && is_name_part(text[end])) ++end;
    if (end == text.size()) break;
    const auto name = text.substr(begin, end - begin);
    const auto value = assigned_value(name, text.substr(end, longest_value));
    if (!name.empty() && !value.empty() && looks_like_secret(name, value)) return std::string(name);
  }
  return std::nullopt;
}

std::optional<std::string> find_secret(std::string_view name, std::string_view text,
                                       std::string_view unnamed) {
  if (name.starts_with("--") && text.starts_with('-')) name = {};  // the option is a flag without a value
  if (auto embedded = find_embedded_secret(text)) return embedded;
  if (!looks_like_secret(name, text) && !has_url_password(text)) return std::nullopt;
  return std::string(name.empty() ? unnamed : name);
}

std::string_view pending_option(std::string_view argument) {
  return argument.starts_with("--") && std::ranges::all_of(argument, is_name_part) ? argument
                                                                                   : std::string_view();
}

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
      if (rest.starts_with("\\n") || rest.starts_with("\\r")) {
        rest.remove_prefix(2);
      } else if (std::string_view(" \t\r\n").find(rest[0]) != rest.npos) {
        rest.remove_prefix(1);
      } else {
        break;
      }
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
  const auto name = to_lower(path.substr(path.rfind('/') + 1));
  if (!name.ends_with(".env") && !name.starts_with(".env.") && !name.starts_with(".env-") &&
      name != ".envrc") {
    return false;
  }
  return !is_example_file(path);
}

}  // namespace

bool is_example_file(std::string_view path) {
  constexpr auto templates = word_list("example", "sample", "template", "dist");
  const auto name = to_lower(path.substr(path.rfind('/') + 1));
  return std::ranges::any_of(split(replace_all(name, "-", "."), "."),
                             [&](const auto& part) { return is_one_of(templates, part); });
}

std::optional<std::string_view> secret_file_kind(std::string_view path, std::string_view bytes) {
  if (bytes.starts_with("$ANSIBLE_VAULT;")) return std::nullopt;  // encrypted, whatever its name
  if (is_private_key(bytes)) return "a private key";
  if (is_environment_file(path)) return "an environment file";
  return std::nullopt;
}

}  // namespace herdc::dockerfile
