#include "compiler/backend/haproxy/raw_lines.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "compiler/formats/dockerfile/commands.h"
#include "compiler/formats/dockerfile/secrets.h"
#include "compiler/model/instances.h"
#include "compiler/support/base/text.h"

namespace herdc::haproxy {
namespace {

using dockerfile::is_one_of;
using RawWords = std::vector<std::string>;

// Source: the calls of REGISTER_CONFIG_SECTION in HAProxy 3.5-dev5, and `program` of older versions.
constexpr auto section_keywords = std::to_array<std::string_view>(
    {"acme",   "backend",     "cache",       "crt-store", "defaults",    "fcgi-app",    "frontend",
     "global", "healthcheck", "http-errors", "listen",    "log-forward", "log-profile", "mailers",
     "peers",  "program",     "resolvers",   "ring",      "traces",      "userlist"});
// The word after one of these is a secret.
constexpr auto secret_keywords =
    std::to_array<std::string_view>({"insecure-password", "dynamic-cookie-key", "cluster-secret"});
// These are followed by a name and its value.
constexpr auto assigning_keywords =
    std::to_array<std::string_view>({"set-header", "add-header", "hdr", "setenv", "presetenv"});

/// Returns whether `value` is written out, and is not read from a variable or a sample such as a map.
bool is_written_out(std::string_view value) {
  return !value.empty() && value.find("%[") == value.npos && value.find("${") == value.npos;
}

bool is_credential(const std::string& name, const std::string& value) {
  return to_lower(name).ends_with("authorization") || dockerfile::looks_like_secret(name, value);
}

/// Returns the name of the setting that has a literal secret in HAProxy's own syntax, if there is one.
std::optional<std::string> secret_argument(const RawWords& words) {
  for (std::size_t i = 0; i + 1 < words.size(); ++i) {
    const auto& next = words[i + 1];
    const bool is_hash = words[i] == "password" && words[0] == "user";
    if ((is_hash || is_one_of(secret_keywords, words[i])) && is_written_out(next)) return words[i];
    if (i + 2 == words.size() || !is_written_out(words[i + 2])) continue;
    if (words[i] == "stats" && next == "auth") return "stats auth";
    if (is_one_of(assigning_keywords, words[i]) && is_credential(next, words[i + 2])) return next;
  }
  return std::nullopt;
}

void check_raw_secret(model::ProxyView proxy, const SpannedString& line, DiagnosticSink& sink) {
  auto name = secret_argument(raw_words(line.text));
  if (!name) name = dockerfile::find_secret("", line.text, "haproxy");
  if (!name) return;
  const auto mark = sink.mark();
  (dockerfile::has_url_password(line.text) ? sink.report(catalog::url_password, line.span, *name)
                                           : sink.report(catalog::literal_secret, line.span, *name))
      .about(proxy->span)
      .with_hint(
          "list a `secret` in `haproxy { secrets = [NAME] }`, and read it with `http_auth(NAME)`, "
          "`map(/run/secrets/NAME)` or `-f /run/secrets/NAME`");
  model::attach_owner(*proxy, mark, sink);
}

bool is_raw_control(char c) {
  return (static_cast<unsigned char>(c) < 0x20 && c != '\t') || c == 0x7f;
}

/// Returns the lines of all strings, without their indentation. Empty lines are dropped.
std::vector<SpannedString> checked_lines(model::ProxyView proxy,
                                         model::ListView<model::Typed<std::string>> source,
                                         DiagnosticSink& sink) {
  std::vector<SpannedString> result;
  for (const auto item : source) {
    for (const auto& text : split(*item, "\n")) {
      const SpannedString line{std::string(trim(text)), item.span()};
      if (std::ranges::any_of(line.text, is_raw_control)) {
        sink.report(catalog::invalid_raw_line, line.span, "contains a control character")
            .with_hint(
                "remove it, or use an escape sequence of HAProxy, such as `\\\\r` for a carriage return");
      } else if (!line.text.empty()) {
        check_raw_secret(proxy, line, sink);
        result.push_back(line);
      }
    }
  }
  return result;
}

}  // namespace

RawWords raw_words(std::string_view line) {
  RawWords words(1);
  char quote = 0;
  for (std::size_t i = 0; i < line.size(); ++i) {
    const char c = line[i];
    if (c == '\\' && quote != '\'' && i + 1 < line.size()) {
      words.back() += line[++i];
    } else if (quote == 0 ? c == '"' || c == '\'' : c == quote) {
      quote = quote == 0 ? c : '\0';
    } else if (quote != 0 || (c != ' ' && c != '\t')) {
      words.back() += c;
    } else if (!words.back().empty()) {
      words.emplace_back();
    }
  }
  return words;
}

bool starts_section(std::string_view line) {
  return is_one_of(section_keywords, line.substr(0, line.find_first_of(" \t#")));
}

std::vector<SpannedString> build_raw_lines(model::ProxyView proxy,
                                           model::ListView<model::Typed<std::string>> source,
                                           DiagnosticSink& sink) {
  auto lines = checked_lines(proxy, source, sink);
  for (const auto& line : lines) {
    if (starts_section(line.text)) {
      sink.report(catalog::invalid_raw_line, line.span,
                  "starts a new section, which would receive the generated lines after it")
          .with_hint("move the section to `haproxy { sections = [...] }` in the proxy");
    }
  }
  return lines;
}

RawLines build_raw_block(model::ProxyView proxy, DiagnosticSink& sink) {
  const auto source = proxy.haproxy();
  RawLines raw{build_raw_lines(proxy, source.global(), sink), build_raw_lines(proxy, source.defaults(), sink),
               build_raw_lines(proxy, source.frontend(), sink),
               checked_lines(proxy, source.sections(), sink)};
  const auto first = std::ranges::find_if(raw.sections, [](const auto& line) {
    return !line.text.starts_with('#') && !line.text.starts_with('.');  // comments and conditionals
  });
  if (first != raw.sections.end() && !starts_section(first->text)) {
    sink.report(catalog::invalid_raw_line, first->span, "is not in a section")
        .with_hint("begin `sections` with a line such as \"cache NAME\" or \"backend NAME\"");
  }
  return raw;
}

void check_header_secret(model::ProxyView proxy, const std::string& name, model::Typed<std::string> value,
                         DiagnosticSink& sink) {
  if (value->empty() || !is_credential(name, *value)) return;
  const auto mark = sink.mark();
  sink.report(catalog::literal_secret, value.span(), name)
      .about(proxy->span)
      .with_hint(fmt::format(
          "list a `secret` with the line `value VALUE` in `haproxy {{ secrets = [NAME] }}`, and add "
          "\"http-request set-header {} %[str(value),map(/run/secrets/NAME)]\" to the route's `haproxy`",
          name));
  model::attach_owner(*proxy, mark, sink);
}

void add_raw_lines(artifact::Lines& lines, const std::vector<SpannedString>& raw) {
  for (const auto& line : raw) lines.add((starts_section(line.text) ? "\n" : "  ") + line.text, line.span);
}

}  // namespace herdc::haproxy
