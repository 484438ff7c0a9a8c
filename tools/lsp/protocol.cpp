#include "tools/lsp/protocol.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>

#include "compiler/support/base/text.h"
#include "compiler/support/base/utf8.h"

namespace herdc::lsp {
namespace {

constexpr std::string_view file_scheme = "file://",
                           length_header = "Content-Length:", end_of_headers = "\r\n\r\n";
constexpr std::size_t max_header_bytes = 1024, max_message_bytes = 256u << 20;

struct Character {
  std::uint32_t bytes, units;  ///< its length in UTF-8 and in UTF-16
};

/// An invalid byte counts as one code unit, because editors show a replacement character for it.
Character character_at(std::string_view text, std::size_t at) {
  const auto [code_point, size] = utf8::decode(text, at);
  if (at == 0 && size > 0 && code_point == 0xFEFF) return {3, 0};  // editors hide the byte order mark
  return {static_cast<std::uint32_t>(std::max<std::size_t>(size, 1)),
          size > 0 && code_point > 0xFFFF ? 2u : 1u};
}

Point point_of(const SourceFile& file, std::uint32_t offset) {
  const auto line = std::ranges::upper_bound(file.line_starts, offset) - 1;
  Point point{static_cast<std::uint32_t>(line - file.line_starts.begin()), 0};
  for (auto at = *line; at < std::min<std::size_t>(offset, file.text.size());) {
    const auto character = character_at(file.text, at);
    at += character.bytes;
    point.character += character.units;
  }
  return point;
}

}  // namespace

std::uint32_t offset_of(std::string_view text, Point point) {
  const auto line_end = [&](std::size_t from) {
    return std::min(text.find_first_of("\r\n", from), text.size());
  };
  std::size_t at = 0;
  for (auto line = point.line; line > 0 && at < text.size(); --line) {
    at = line_end(at);
    at = std::min(at + (text.substr(at).starts_with("\r\n") ? 2 : 1), text.size());
  }
  const auto end = line_end(at);
  for (std::uint32_t units = 0; at < end && (units < point.character || character_at(text, at).units == 0);) {
    const auto character = character_at(text, at);
    at += character.bytes;
    units += character.units;
  }
  return static_cast<std::uint32_t>(at);
}

Location location_of(const SourceMap& sources, Span span) {
  const auto& file = sources[span.file];
  return {file.path, {point_of(file, span.begin), point_of(file, span.end)}};
}

Range range_in(const std::string& text, std::size_t begin, std::size_t end) {
  SourceMap sources;
  return location_of(sources, {sources.add("", text), static_cast<std::uint32_t>(begin),
                               static_cast<std::uint32_t>(end)})
      .range;
}

std::string uri_of(std::string_view path) {
  std::string uri(file_scheme);
  for (const char c : path) {
    if (is_letter(c) || is_digit(c) || std::string_view("-._~/").find(c) != std::string_view::npos) {
      uri += c;
    } else {
      uri += fmt::format("%{:02X}", static_cast<unsigned char>(c));
    }
  }
  return uri;
}

std::string path_of(std::string_view uri) {
  if (!uri.starts_with(file_scheme) || !uri.substr(file_scheme.size()).starts_with('/')) return "";
  std::string path;
  for (auto at = file_scheme.size(); at < uri.size(); ++at) {
    unsigned char byte = 0;
    const auto* digits = uri.data() + at + 1;
    const bool is_escape = uri[at] == '%' && at + 2 < uri.size() &&
                           std::from_chars(digits, digits + 2, byte, 16).ptr == digits + 2;
    path += is_escape ? static_cast<char>(byte) : uri[at];
    if (is_escape) at += 2;
  }
  return path;
}

std::optional<std::string> MessageReader::next() {
  for (;;) {
    const auto header = buffer_.find(length_header);
    // Keep what may be the start of a header.
    buffer_.erase(0, header != std::string::npos
                         ? header
                         : buffer_.size() - std::min(buffer_.size(), length_header.size()));
    if (header == std::string::npos) return std::nullopt;
    const auto headers = std::string_view(buffer_).substr(0, max_header_bytes);
    const auto end = headers.find(end_of_headers);
    if (end == std::string::npos && headers.size() < max_header_bytes) return std::nullopt;
    const auto digits = trim(headers.substr(0, headers.find('\r')).substr(length_header.size()));
    std::size_t length = 0;
    const auto parsed = std::from_chars(digits.data(), digits.data() + digits.size(), length);
    if (end == std::string::npos || parsed.ec != std::errc() || parsed.ptr != digits.data() + digits.size() ||
        length > max_message_bytes) {
      buffer_.erase(0, length_header.size());
      continue;
    }
    const auto begin = end + end_of_headers.size();
    // If the length is too large, cut the message where the next headers start. They cannot be part of a JSON
    // string, because no quote precedes their blank line and a string has no raw line breaks.
    const auto blank =
        std::string_view(buffer_).substr(0, begin + length + max_header_bytes).find(end_of_headers, begin);
    if (const auto next = blank == std::string::npos ? blank : buffer_.rfind(length_header, blank);
        next != std::string::npos && next >= begin && next < begin + length &&
        buffer_.find('"', next) > blank) {
      length = next - begin;
    }
    if (buffer_.size() < begin + length) return std::nullopt;
    auto message = buffer_.substr(begin, length);
    buffer_.erase(0, begin + length);
    return message;
  }
}

}  // namespace herdc::lsp
