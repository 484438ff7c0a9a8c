#include "compiler/artifact/lines.h"

#include <algorithm>
#include <array>

namespace herdc::artifact {
namespace {

std::size_t line_count(std::string_view bytes) {
  const auto feeds = static_cast<std::size_t>(std::count(bytes.begin(), bytes.end(), '\n'));
  return feeds + (bytes.empty() || bytes.back() == '\n' ? 0 : 1);
}

}  // namespace

Lines& Lines::add(std::string_view text, std::span<const Span> origins) {
  bytes_ += text;
  end_line(origins);
  for (auto feed = text.find('\n'); feed != std::string_view::npos; feed = text.find('\n', feed + 1))
    origins_.add(origins, fallback_);
  return *this;
}

void Lines::start_over(Span fallback) {
  fallback_ = fallback;
  bytes_.clear();
  origins_.clear();
}

Lines& Lines::append(const Lines& other, std::span<const Span> also) {
  bytes_ += other.bytes_;
  std::vector<Span> places;
  for (std::size_t line = 0; line < other.origins_.size(); ++line) {
    const auto own = other.origins_[line];
    places.assign(own.begin(), own.end());
    places.insert(places.end(), also.begin(), also.end());
    origins_.add(places);
  }
  return *this;
}

Artifact Lines::finish(std::string path, std::string owner, bool executable) const& {
  return Lines(*this).finish(std::move(path), std::move(owner), executable);
}

Artifact Lines::finish(std::string path, std::string owner, bool executable) && {
  bytes_.shrink_to_fit();  // it grew by doubling, and a tree has thousands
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

}  // namespace herdc::artifact
