#pragma once

#include <initializer_list>
#include <span>
#include <string>
#include <string_view>

#include "compiler/formats/artifact/tree.h"

namespace herdc::artifact {

/// A builder for a generated file that records the source spans of each line.
class Lines {
 public:
  explicit Lines(Span fallback) : fallback_(fallback) {}

  Lines& add(std::string_view text) { return add(text, std::span<const Span>{}); }
  Lines& add(std::string_view text, Span origin) { return add(text, std::span<const Span>{&origin, 1}); }
  /// Appends `text` and a newline. If `text` has several lines, they share the origins. Unknown spans are
  /// dropped; if none is left, the line is attributed to the fallback span.
  Lines& add(std::string_view text, std::span<const Span> origins);
  Lines& add(std::string_view text, std::initializer_list<Span> origins) {
    return add(text, std::span<const Span>{origins.begin(), origins.size()});
  }
  /// Returns the buffer, so that a line can be formatted in place. Append no newline, then call `end_line`.
  std::string& open_line() { return bytes_; }
  void end_line(std::span<const Span> origins) {
    bytes_ += '\n';
    origins_.add(origins, fallback_);
  }
  void reserve(std::size_t lines, std::size_t bytes) {
    origins_.reserve(lines);
    bytes_.reserve(bytes);
  }
  /// Appends the lines of `other` with their origins.
  Lines& append(const Lines& other);

  /// Returns the finished file; see `Artifact` for the parameters.
  Artifact finish(std::string path, std::string owner, bool executable) const&;
  Artifact finish(std::string path, std::string owner, bool executable) &&;

 private:
  Span fallback_;
  std::string bytes_;
  LineOrigins origins_;
};

/// Copies the source file `source` unchanged. Each line is attributed to its line in `source` and to `named`,
/// the expression that names the file.
Artifact copy(std::string path, std::string owner, bool executable, const SourceMap& sources, FileId source,
              Span named);

/// Returns a file that is compiled into herdc with its digest. Each line is attributed to `origin`.
Artifact built_in(std::string path, std::string owner, std::string_view bytes, std::string_view sha256,
                  Span origin);

}  // namespace herdc::artifact
