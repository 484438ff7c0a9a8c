#include "compiler/frontend/syntax/characters.h"

#include <fmt/format.h>

#include <algorithm>

#include "compiler/support/base/utf8.h"

namespace herdc::syntax {
namespace {

std::string code_point_name(char32_t code_point) {
  return fmt::format("U+{:04X}", static_cast<std::uint32_t>(code_point));
}

bool is_control(char32_t c) {
  return c < 0x20 || (c >= 0x7F && c < 0xA0);
}

bool is_invisible(char32_t c) {
  return c == 0xAD || (c >= 0x200B && c <= 0x200D) || (c >= 0x2060 && c <= 0x2064);
}

void report_character(Reporter& reporter, std::size_t at, utf8::Decoded found) {
  const auto begin = static_cast<std::uint32_t>(at);
  const auto end = static_cast<std::uint32_t>(at + found.size);
  const auto name = code_point_name(found.code_point);
  if (is_control(found.code_point)) {
    reporter.report(catalog::control_character, begin, end, name)
        .with_hint(found.code_point == 0 ? "the file appears to be binary"
                                         : "in a string, write it as `\\u{…}`")
        .with_fix({"remove it", false, {{reporter.span(begin, end), ""}}});
    return;
  }
  auto& diagnostic = reporter.report(catalog::misleading_character, begin, end, name);
  if (found.code_point == 0xFEFF) {
    diagnostic.with_hint("a byte order mark is only allowed at the start of the file");
  } else {
    diagnostic.with_hint(
        "it can make the source look different from what is compiled; in a string, write it as `\\u{…}`");
  }
  diagnostic.with_fix({"remove it", false, {{reporter.span(begin, end), ""}}});
}

}  // namespace

bool is_reported_character(char32_t c) {
  if (c == '\t' || c == '\n' || c == '\r') return false;
  return !utf8::is_safe_to_show(c) || is_invisible(c);
}

bool is_unusual_space(char32_t c) {
  return c == 0xA0 || c == 0x1680 || (c >= 0x2000 && c <= 0x200A) || c == 0x202F || c == 0x205F ||
         c == 0x3000;
}

bool is_plain_ascii(std::string_view text) {
  const auto is_other = [](unsigned char c) { return (c >= 0x7F) | ((c < ' ') & (c != '\n')); };
  constexpr std::size_t chunk = 64;  // a fixed-size, branch-free loop can be vectorized
  unsigned char others = 0;
  for (; text.size() >= chunk && others == 0; text.remove_prefix(chunk)) {
    for (std::size_t i = 0; i < chunk; ++i) others |= is_other(text[i]);
  }
  return others == 0 && std::ranges::none_of(text, is_other);
}

bool check_encoding(Reporter& reporter) {
  const auto at = utf8::first_invalid(reporter.text());
  if (!at) return true;
  const auto begin = static_cast<std::uint32_t>(*at);
  const auto byte = fmt::format("0x{:02X}", static_cast<unsigned char>(reporter.text()[*at]));
  reporter.report(catalog::invalid_utf8, begin, begin + 1, byte, *at)
      .with_hint("save the file as UTF-8; the rest of the file was not checked");
  return false;
}

void check_characters(Reporter& reporter) {
  const auto text = reporter.text();
  std::size_t at = text.starts_with(byte_order_mark) ? byte_order_mark.size() : 0;
  while (at < text.size() && !reporter.limit_exceeded()) {
    const auto byte = static_cast<unsigned char>(text[at]);
    if ((byte >= 0x20 && byte < 0x7F) || byte == '\n') {
      ++at;
      continue;
    }
    const auto found = utf8::decode(text, at);
    if (is_reported_character(found.code_point)) report_character(reporter, at, found);
    at += found.size;
  }
}

}  // namespace herdc::syntax
