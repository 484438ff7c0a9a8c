#pragma once

#include <initializer_list>
#include <span>
#include <string>
#include <string_view>

#include "compiler/artifact/tree.h"

namespace herdc::artifact {

/// Writes a text line by line, each with the source places it comes from. Text that holds line feeds becomes
/// several lines of the same origin.
class Lines {
 public:
  explicit Lines(Span fallback) : fallback_(fallback) {}

  Lines& add(std::string_view text) { return add(text, std::span<const Span>{}); }
  Lines& add(std::string_view text, Span origin) { return add(text, std::span<const Span>{&origin, 1}); }
  /// Unknown places are left out; when none remains the line belongs to the fallback.
  Lines& add(std::string_view text, std::span<const Span> origins);
  Lines& add(std::string_view text, std::initializer_list<Span> origins) {
    return add(text, std::span<const Span>{origins.begin(), origins.size()});
  }
  /// The same without a copy, for hundreds of thousands of lines: a text without a line feed is appended to
  /// what `open_line` gives, and `end_line` ends it.
  std::string& open_line() { return bytes_; }
  void end_line(std::span<const Span> origins) {
    bytes_ += '\n';
    origins_.add(origins, fallback_);
  }
  /// For the next text, in the same memory: one of thousands does not grow piece by piece.
  void start_over(Span fallback);
  /// Its lines come from `also`, too.
  Lines& append(const Lines& other, std::span<const Span> also = {});

  Artifact finish(std::string path, std::string owner, bool executable) const&;
  Artifact finish(std::string path, std::string owner, bool executable) &&;

 private:
  Span fallback_;
  std::string bytes_;
  LineOrigins origins_;
};

/// A file taken over byte for byte: line n comes from line n of `source`, and from where the file is `named`.
Artifact copy(std::string path, std::string owner, bool executable, const SourceMap& sources, FileId source,
              Span named);

}  // namespace herdc::artifact
