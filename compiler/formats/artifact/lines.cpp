#include "compiler/formats/artifact/lines.h"

#include <algorithm>
#include <array>

namespace herdc::artifact {
namespace {

std::size_t line_count(std::string_view bytes) {
  std::size_t newlines = 0;  // `find` uses vector instructions, unlike `std::count`
  for (auto at = bytes.find('\n'); at != std::string_view::npos; at = bytes.find('\n', at + 1)) ++newlines;
  return newlines + (bytes.empty() || bytes.back() == '\n' ? 0 : 1);
}

}  // namespace

Lines& Lines::add(std::string_view text, std::span<const Span> origins) {
  bytes_ += text;
  end_line(origins);
  for (auto newline = text.find('\n'); newline != std::string_view::npos;
       newline = text.find('\n', newline + 1)) {
    origins_.add(origins, fallback_);
  }
  return *this;
}

Lines& Lines::append(const Lines& other) {
  bytes_ += other.bytes_;
  origins_.append(other.origins_);
  return *this;
}

Artifact Lines::finish(std::string path, std::string owner, bool executable) const& {
  return Lines(*this).finish(std::move(path), std::move(owner), executable);
}

Artifact Lines::finish(std::string path, std::string owner, bool executable) && {
  bytes_.shrink_to_fit();  // The spare capacity adds up over thousands of files.
  origins_.shrink_to_fit();
  return {std::move(path), std::move(owner), executable, std::move(bytes_), std::move(origins_)};
}

Artifact copy(std::string path, std::string owner, bool executable, const SourceMap& sources, FileId source,
              Span named) {
  const auto& text = sources[source].text;
  LineOrigins origins;
  std::uint32_t at = 0;
  for (std::size_t line = 0, count = line_count(text); line < count; ++line) {
    const auto end = static_cast<std::uint32_t>(std::min(text.find('\n', at), text.size()));
    origins.add(std::array{Span{source, at, end}, named});
    at = end + 1;
  }
  return {std::move(path), std::move(owner), executable, text, std::move(origins)};
}

Artifact built_in(std::string path, std::string owner, std::string_view bytes, std::string_view sha256,
                  Span origin) {
  return {std::move(path), std::move(owner), false, std::string(bytes), {line_count(bytes), origin}, sha256};
}

}  // namespace herdc::artifact
