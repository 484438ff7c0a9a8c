#pragma once

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <span>
#include <vector>

#include "compiler/support/source/span.h"

namespace herdc::artifact {

/// The source spans that each line of a generated file comes from, with the primary span first.
/// All spans share one vector, because the output can have hundreds of thousands of lines.
class LineOrigins {
 public:
  LineOrigins() = default;
  /// Gives `count` lines the same origin, which must be known.
  LineOrigins(std::size_t count, Span origin) : spans_(count > 0 ? 1 : 0, origin), uniform_lines_(count) {}

  /// Adds the origins of the next line. Unknown spans are dropped; if none is left, `fallback` is used.
  void add(std::span<const Span> spans, Span fallback = {}) {
    const auto before = spans_.size();
    std::copy_if(spans.begin(), spans.end(), std::back_inserter(spans_),
                 [](Span span) { return span.known(); });
    if (spans_.size() == before && fallback.known()) spans_.push_back(fallback);
    ends_.push_back(static_cast<std::uint32_t>(spans_.size()));
  }
  void append(const LineOrigins& other) {
    for (std::size_t line = 0; line < other.size(); ++line) add(other[line]);
  }

  void reserve(std::size_t lines) { spans_.reserve(lines), ends_.reserve(lines); }
  void clear() { *this = {}; }
  void shrink_to_fit() { spans_.shrink_to_fit(), ends_.shrink_to_fit(); }

  std::size_t size() const { return uniform_lines_ + ends_.size(); }
  std::span<const Span> operator[](std::size_t line) const {
    if (line < uniform_lines_) return std::span(spans_).first(1);
    line -= uniform_lines_;
    const std::size_t begin = line > 0 ? ends_[line - 1] : uniform_lines_ > 0 ? 1 : 0;
    return std::span(spans_).subspan(begin, ends_[line] - begin);
  }
  /// Returns the spans of all lines, which may include duplicates.
  std::span<const Span> all() const { return spans_; }

 private:
  std::vector<Span> spans_;
  std::size_t uniform_lines_ = 0;    ///< The number of lines at the start that share the first span.
  std::vector<std::uint32_t> ends_;  ///< For each further line, the end of its range in `spans_`.
};

}  // namespace herdc::artifact
