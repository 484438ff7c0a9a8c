#include <algorithm>
#include <array>

#include "compiler/base/text.h"
#include "compiler/dockerfile/commands.h"
#include "compiler/dockerfile/steps.h"

namespace herdc::dockerfile {
namespace {

constexpr std::array<std::string_view, 6> anywhere = {"password", "passwd",     "passphrase",
                                                      "secret",   "credential", "apikey"};
constexpr std::array<std::string_view, 7> whole_words = {"token", "pass",        "pw",        "pwd",
                                                         "pat",   "requirepass", "masterauth"};
constexpr std::array<std::string_view, 6> with_key = {"api",        "access",  "private",
                                                      "encryption", "signing", "master"};
// PASSWORD_FILE is where it is, TOKEN_TTL how long it lasts.
constexpr std::array<std::string_view, 54> about_it = {
    "realm",    "service",    "endpoint", "region",    "attribute",   "field",    "column",  "encryption",
    "duration", "expiration", "expires",  "seconds",   "minutes",     "hours",    "days",    "header",
    "file",     "path",       "dir",      "directory", "name",        "id",       "url",     "uri",
    "host",     "ttl",        "length",   "size",      "timeout",     "expiry",   "type",    "policy",
    "enabled",  "required",   "age",      "count",     "lifetime",    "audience", "issuer",  "hasher",
    "backend",  "algorithm",  "provider", "store",     "format",      "prefix",   "manager", "engine",
    "hint",     "prompt",     "label",    "message",   "placeholder", "pattern"};
constexpr std::array<std::string_view, 10> answers = {"0",  "1",  "true", "false", "yes",
                                                      "no", "on", "off",  "none",  "null"};
// How keys of well-known services begin, and private keys.
constexpr std::array<std::string_view, 10> beginnings = {
    "sk_live_", "rk_live_", "ghp_", "github_pat_", "glpat-", "xoxb-", "xoxp-", "AIza", "-----BEGIN", "hvs."};

// FASTCGI_PASS is where requests go.
constexpr std::array<std::string_view, 5> gateways = {"proxy", "fastcgi", "uwsgi", "scgi", "grpc"};

/// And nothing that stands for one: `$PASSWORD`, `<password>`.
bool begins_with_word(std::string_view text) {
  return !text.empty() && std::string_view(" $<{;@").find(text.front()) == std::string_view::npos;
}

/// "host=db password=hunter2", "app:hunter2@tcp(db:3306)/shop"
bool holds_password(std::string_view value) {
  for (const std::string_view before : {" password=", ";password="})
    if (const auto at = value.find(before);
        at != std::string_view::npos && begins_with_word(value.substr(at + before.size())))
      return true;
  const auto end = std::min(value.find("@tcp("), value.find("@unix("));
  if (end == std::string_view::npos) return false;
  const auto colon = value.substr(0, end).rfind(':');
  return colon != std::string_view::npos && begins_with_word(value.substr(colon + 1));
}

/// `admin:word` of BASIC_AUTH.
bool is_login(const std::vector<std::string>& name, std::string_view value) {
  return name.size() > 1 && name.back() == "auth" &&
         is_one_of(std::array<std::string_view, 2>{"basic", "http"}, name[name.size() - 2]) &&
         value.find(':') != std::string_view::npos;
}

/// By the `plain` name with its `words`, or by the value; all in small letters.
bool is_of_secret(std::string_view plain, const std::vector<std::string>& words, std::string_view value) {
  if (holds_password(value) || plain.ends_with("erlang_cookie")) return true;
  if (plain == "etcd_initial_cluster_token") return false;  // a name, which everybody may know
  const bool passes_on = value.find("://") != std::string_view::npos || is_one_of(gateways, words.front());
  for (std::size_t i = 0; i < words.size(); ++i) {
    if (is_one_of(whole_words, words[i]) && !(words[i] == "pass" && passes_on)) return true;
    if (i > 0 && (words[i] == "key") && is_one_of(with_key, words[i - 1])) return true;
    if (std::any_of(anywhere.begin(), anywhere.end(),
                    [&](auto part) { return std::string_view(words[i]).find(part) != std::string::npos; }))
      return true;
  }
  return false;
}

}  // namespace

bool looks_like_secret(std::string_view name, std::string_view value) {
  const auto lower = to_lower(value);
  if (value.empty() || value.front() == '$' || value.front() == '/' || is_one_of(answers, lower))
    return false;
  if (std::any_of(beginnings.begin(), beginnings.end(), [&](auto known) { return value.starts_with(known); }))
    return true;
  if (name.empty()) return false;
  auto plain = to_lower(name);
  std::replace_if(
      plain.begin(), plain.end(), [](char c) { return c == '-' || c == '.'; }, '_');
  const auto words = split(plain, "_");
  if (is_login(words, value)) return true;
  if (words.back().empty() || name == "PWD" || name == "OLDPWD") return false;
  return is_of_secret(plain, words, lower) && !is_one_of(about_it, words.back());
}

}  // namespace herdc::dockerfile
