#pragma once

#include <cstdint>
#include <tuple>

#include "compiler/support/base/ids.h"

namespace herdc {

using FileId = Id<struct FileTag>;
/// An index into a `ProvenanceGraph`.
using ProvenanceId = Id<struct ProvenanceTag>;

/// A half-open byte range in one source file. A default-constructed span is unknown: it has no location.
struct Span {
  FileId file;
  std::uint32_t begin = 0;
  std::uint32_t end = 0;
  /// Identifies the inputs of the value at this location. Valid only if the compilation records provenance.
  ProvenanceId provenance = {};

  constexpr bool known() const { return file.valid(); }
  constexpr Span without_provenance() const { return {file, begin, end}; }

  /// Compares locations and ignores provenance. See also `ProvenanceLess`.
  constexpr auto operator<=>(const Span& other) const {
    return std::tie(file, begin, end) <=> std::tie(other.file, other.begin, other.end);
  }
  constexpr bool operator==(const Span& other) const {
    return file == other.file && begin == other.begin && end == other.end;
  }
};

/// Orders spans for containers that must keep spans with equal locations but different provenance apart.
struct ProvenanceLess {
  constexpr bool operator()(const Span& a, const Span& b) const { return key(a) < key(b); }

 private:
  static constexpr std::tuple<FileId, std::uint32_t, bool, ProvenanceId, std::uint32_t> key(
      const Span& span) {
    return {span.file, span.begin, span.provenance.valid(), span.provenance, span.end};
  }
};

/// Returns whether two spans have the same location and the same provenance.
constexpr bool is_identical(Span a, Span b) {
  return a == b && a.provenance == b.provenance;
}

/// Returns whether `outer` contains all of `inner`.
constexpr bool is_inside(Span inner, Span outer) {
  return inner.file == outer.file && outer.begin <= inner.begin && inner.end <= outer.end;
}

/// Returns the span from the start of `first` to the end of `last`. Both must be in the same file.
constexpr Span cover(Span first, Span last) {
  return {first.file, first.begin, last.end};
}

}  // namespace herdc
