#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "compiler/support/source/source_map.h"

/// The language server. Source: Language Server Protocol Specification 3.17.
namespace herdc::lsp {

/// A line and a column, both starting at 0. The column counts UTF-16 code units.
struct Point {
  std::uint32_t line = 0;
  std::uint32_t character = 0;
  auto operator<=>(const Point&) const = default;
};

/// A half-open range.
struct Range {
  Point start, end;
  auto operator<=>(const Range&) const = default;
};

/// A range in a file. Unlike a `Span`, it does not depend on one compilation.
struct Location {
  std::string path;  ///< see `SourceFile::path`
  Range range;
  auto operator<=>(const Location&) const = default;
};

/// Converts a point to a byte offset. A point beyond the end of its line or of the text is moved to that end.
std::uint32_t offset_of(std::string_view text, Point point);

/// Returns the location of a known span.
Location location_of(const SourceMap& sources, Span span);

/// Returns the range of the bytes [begin, end) of `text`.
Range range_in(const std::string& text, std::size_t begin, std::size_t end);

/// Converts an absolute path to a `file:` URI.
std::string uri_of(std::string_view path);
/// Returns the absolute path of a `file:` URI, or "" for any other URI.
std::string path_of(std::string_view uri);

enum ErrorCode {
  parse_error = -32700,
  invalid_request = -32600,
  method_not_found = -32601,
  invalid_params = -32602,
  internal = -32603,
  request_cancelled = -32800,
  request_failed = -32803
};

/// Thrown to end a request with an error response.
struct RequestError {
  ErrorCode code;
  std::string message;
};

/// Splits a stream of bytes into the contents of its messages.
class MessageReader {
 public:
  void append(std::string_view bytes) { buffer_ += bytes; }
  /// Returns the next complete message, if any. Skips everything before a valid `Content-Length` header, so
  /// that a malformed message does not affect later ones.
  std::optional<std::string> next();

 private:
  std::string buffer_;
};

}  // namespace herdc::lsp
