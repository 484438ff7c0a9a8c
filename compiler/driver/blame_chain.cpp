#include "compiler/driver/blame_chain.h"

#include <fmt/format.h>

#include <algorithm>
#include <numeric>
#include <set>

#include "compiler/base/text.h"
#include "compiler/base/utf8.h"
#include "compiler/driver/landmarks.h"

namespace herdc::driver {
namespace {

/// As many as one reads; the others are in `--format json`.
constexpr std::size_t most_shown = 24;

std::string trimmed(std::string_view line) {
  const auto begin = std::min(line.find_first_not_of(" \t"), line.size());
  line.remove_prefix(begin);
  return printable(line.substr(0, line.find_last_not_of(" \t") + 1));
}

class Chain {
 public:
  Chain(const Compilation& compilation, const Origins& origins)
      : program_(compilation.program), sources_(compilation.sources), origins_(origins) {}

  void follow(Span span) {
    if (!span.known() || !seen_.insert(span).second) return;
    add(origins_.plain(span));
    for (const auto from : origins_.behind(span)) follow(from);
  }
  std::vector<Reason> take() { return std::move(reasons_); }

 private:
  void add(Span place) {
    const auto line = sources_.start(place).line;
    if (!lines_.emplace(place.file, line).second) return;
    reasons_.push_back({sources_[place.file].path, line, landmark(program_, sources_, place),
                        trimmed(sources_.line(place.file, line))});
  }

  const sema::Program& program_;
  const SourceMap& sources_;
  const Origins& origins_;
  std::set<Span, ProvenanceLess> seen_;
  std::set<std::pair<FileId, std::uint32_t>> lines_;
  std::vector<Reason> reasons_;
};

std::string place_of(const Reason& reason) {
  return fmt::format("{}:{}", reason.file, reason.line);
}

/// What people write themselves is what they can change.
int distance(const Reason& reason) {
  if (reason.file.starts_with(standard_prefix)) return 2;
  return reason.file.ends_with(".herd") ? 0 : 1;
}

/// As many as are shown: the first one says what the line was written from, and the nearest ones follow.
std::vector<Reason> nearest(const std::vector<Reason>& reasons) {
  std::vector<std::size_t> order(reasons.size());
  std::iota(order.begin(), order.end(), std::size_t{0});
  if (order.size() > most_shown) {
    std::stable_sort(order.begin() + 1, order.end(), [&](std::size_t a, std::size_t b) {
      return distance(reasons[a]) < distance(reasons[b]);
    });
    order.resize(most_shown);
    std::sort(order.begin(), order.end());
  }
  std::vector<Reason> shown;
  for (const auto i : order) shown.push_back(reasons[i]);
  return shown;
}

}  // namespace

std::vector<Reason> reasons(const Compilation& compilation, const Origins& origins,
                            const std::vector<Span>& from) {
  Chain chain(compilation, origins);
  for (const auto span : from) chain.follow(span);
  return chain.take();
}

std::string layout(const std::vector<Reason>& reasons) {
  std::size_t place = 0, what = 0;
  const auto shown = nearest(reasons);
  for (const auto& reason : shown) {
    place = std::max(place, place_of(reason).size());
    what = std::max(what, utf8::length(reason.what));
  }
  std::string out;
  for (const auto& reason : shown) {
    const std::string gap(what - utf8::length(reason.what), ' ');
    out += fmt::format("  {:<{}}  {}{}  {}\n", place_of(reason), place, reason.what, gap, reason.text);
  }
  if (reasons.size() > shown.size())
    out += fmt::format("  and {} lines more; `--format json` has them all\n", reasons.size() - shown.size());
  return out;
}

}  // namespace herdc::driver
