#include "tools/blame/source_chain.h"

#include <fmt/format.h>

#include <algorithm>
#include <numeric>
#include <set>

#include "compiler/support/base/text.h"
#include "compiler/support/base/utf8.h"

namespace herdc::tools {
namespace {

std::string name_of(const ast::Key& key) {
  if (const auto* name = std::get_if<ast::Name>(&key.value)) return name->text;
  const auto* text = std::get<ast::String>(key.value).constant();
  return text == nullptr ? "…" : *text;
}

std::string path_of(const ast::Path& path) {
  auto text = path.first.text;
  for (const auto& step : path.steps) {
    if (const auto* name = std::get_if<ast::Name>(&step.value)) text += "." + name->text;
  }
  return text;
}

class ConstructFinder {
 public:
  explicit ConstructFinder(Span place) : place_(place) {}

  std::string in(const std::vector<ast::Item>& items, const std::string& around) {
    for (const auto& item : items) {
      if (is_inside(place_, item.span)) {
        return std::visit([&](const auto& node) { return visit(node, around); }, item.node);
      }
    }
    return around;
  }

 private:
  std::string visit(const ast::Binding& binding, const std::string& around) const {
    return fmt::format("{} `{}`{}", binding.output ? "output" : "let", binding.name.text, of(around));
  }
  std::string visit(const ast::Param& param, const std::string& around) const {
    return fmt::format("param `{}`{}", param.name.text, of(around));
  }
  std::string visit(const ast::Field&, const std::string& around) const { return around; }
  std::string visit(const ast::Component& component, const std::string&) {
    return in(component.body.items, fmt::format("component `{}`", component.name.text));
  }
  std::string visit(const ast::Change& change, const std::string& around) {
    const auto what = change.every    ? "every " + change.every->text
                      : change.target ? path_of(*change.target)
                                      : "";
    return in(change.body.items, fmt::format("change of `{}`{}", what, of(around)));
  }
  /// A labeled block is a declaration; an unlabeled one is a field of the enclosing block.
  std::string visit(const ast::Block& block, const std::string& around) {
    if (!block.label) return in(block.body.items, around);
    const auto name = fmt::format("{} `{}`", block.kind.text, name_of(*block.label));
    return in(block.body.items, name + (around.starts_with("component") ? of(around) : ""));
  }
  template <class T>
  std::string visit(const T&, const std::string& around) const {
    return around;
  }

  static std::string of(const std::string& around) { return around.empty() ? "" : " of " + around; }

  Span place_;
};

/// Describes the construct at `place`, such as "let `size`" or "service `shop`".
std::string describe_location(const sema::Program& program, const SourceMap& sources, Span place) {
  const auto& path = sources[place.file].path;
  if (path.starts_with("std:defaults/")) return "default";
  const auto look = [&](const ast::File& file) { return ConstructFinder(place).in(file.items, ""); };
  for (const auto& file : program.files) {
    if (file.id == place.file) return look(file);
  }
  for (const auto& [module, files] : program.standard) {
    for (const auto& file : files) {
      if (file.id == place.file) return look(file);
    }
  }
  return path.starts_with(standard_prefix) ? "standard library file" : "project file";
}

/// The number of lines in text output. JSON output is complete.
constexpr std::size_t most_shown = 24;

class ChainBuilder {
 public:
  ChainBuilder(const pipeline::Compilation& compilation, const ProvenanceGraph& origins)
      : program_(compilation.program), sources_(compilation.sources), origins_(origins) {}

  void follow(Span span) {
    if (!span.known() || !seen_.insert(span).second) return;
    add(span);
    for (const auto from : origins_.direct_inputs(span)) follow(from);
  }
  std::vector<SourceLine> take() { return std::move(source_lines_); }

 private:
  void add(Span place) {
    const auto line = sources_.start(place).line;
    if (!lines_.emplace(place.file, line).second) return;
    source_lines_.push_back({sources_[place.file].path, line, describe_location(program_, sources_, place),
                             printable(trim(sources_.line(place.file, line)))});
  }

  const sema::Program& program_;
  const SourceMap& sources_;
  const ProvenanceGraph& origins_;
  std::set<Span, ProvenanceLess> seen_;
  std::set<std::pair<FileId, std::uint32_t>> lines_;
  std::vector<SourceLine> source_lines_;
};

std::string place_of(const SourceLine& reason) {
  return fmt::format("{}:{}", reason.file, reason.line);
}

/// Ranks project sources before data files and the standard library, because users can edit them.
int distance(const SourceLine& reason) {
  if (reason.file.starts_with(standard_prefix)) return 2;
  return reason.file.ends_with(".herd") ? 0 : 1;
}

/// Selects the lines to show: the primary origin and the best-ranked others.
std::vector<SourceLine> nearest(const std::vector<SourceLine>& source_lines) {
  std::vector<std::size_t> order(source_lines.size());
  std::iota(order.begin(), order.end(), std::size_t{0});
  if (order.size() > most_shown) {
    std::stable_sort(order.begin() + 1, order.end(), [&](std::size_t a, std::size_t b) {
      return distance(source_lines[a]) < distance(source_lines[b]);
    });
    order.resize(most_shown);
    std::sort(order.begin(), order.end());
  }
  std::vector<SourceLine> shown;
  for (const auto i : order) shown.push_back(source_lines[i]);
  return shown;
}

}  // namespace

std::vector<SourceLine> source_lines(const pipeline::Compilation& compilation, const ProvenanceGraph& origins,
                                     const std::vector<Span>& from) {
  ChainBuilder chain(compilation, origins);
  for (const auto span : from) chain.follow(span);
  return chain.take();
}

std::string format_source_lines(const std::vector<SourceLine>& source_lines) {
  std::size_t place = 0, what = 0;
  const auto shown = nearest(source_lines);
  for (const auto& reason : shown) {
    place = std::max(place, place_of(reason).size());
    what = std::max(what, utf8::width(reason.what));
  }
  std::string out;
  for (const auto& reason : shown) {
    const std::string gap(what - utf8::width(reason.what), ' ');
    out += fmt::format("  {:<{}}  {}{}  {}\n", place_of(reason), place, reason.what, gap, reason.text);
  }
  if (source_lines.size() > shown.size()) {
    out += fmt::format("  and {} more lines; use `--format json` to list all\n",
                       source_lines.size() - shown.size());
  }
  return out;
}

}  // namespace herdc::tools
