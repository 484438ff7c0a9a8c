// soundness REPOSITORY DIRECTORY: changes each literal in DIRECTORY, recompiles, and checks that every output
// line which contains the literal blames its source line. Also prints how many lines an output line blames,
// because blaming everything would pass trivially.
#include <fmt/format.h>

#include <algorithm>
#include <iostream>
#include <set>

#include "compiler/support/base/regex.h"
#include "compiler/support/base/text.h"
#include "compiler/support/diagnostics/render_text.h"
#include "tests/blame/edits.h"
#include "tests/support/choices.h"
#include "tests/support/files.h"
#include "tools/blame/blame_index.h"

namespace herdc::testing {
namespace {

using Files = std::map<std::string, MemoryFileSystem::File>;
/// A source path and line number.
using SourceLine = std::pair<std::string, std::uint32_t>;

/// The line number of an origin that covers a whole file.
constexpr std::uint32_t whole_file = 0;

/// The text of a literal before and after an edit, without the unit of a number.
class Replacement {
 public:
  Replacement(std::string_view before, std::string_view after)
      : shorter_(without_unit(before)), longer_(without_unit(after)) {
    if (shorter_.size() > longer_.size()) std::swap(shorter_, longer_);
  }

  /// Returns the same string for two lines that differ only in this replacement. One text may contain the
  /// other.
  std::string unified(std::string_view line) const { return replace_all(line, longer_, shorter_); }

 private:
  static std::string without_unit(std::string_view literal) {
    static const Regex quantity("[0-9.]+[A-Za-z]+");
    return std::string(quantity.matches(literal) ? literal.substr(0, literal.find_first_not_of("0123456789."))
                                                 : literal);
  }

  std::string shorter_, longer_;
};

/// Returns the lines of `after` that contain an edited literal: those that are new, and that result from a
/// line of `before` by the replacement alone. A number that merely follows from the literal usually does not
/// qualify.
std::vector<tools::Line> lines_with(const Replacement& replacement, const artifact::Artifact& before,
                                    const artifact::Artifact& after) {
  std::set<std::string_view> old_lines;
  std::set<std::string> unified;
  for (const auto& line : tools::lines_of(before)) {
    old_lines.insert(line.text);
    unified.insert(replacement.unified(line.text));
  }
  std::vector<tools::Line> found;
  for (const auto& line : tools::lines_of(after)) {
    if (!old_lines.contains(line.text) && unified.contains(replacement.unified(line.text))) {
      found.push_back(line);
    }
  }
  return found;
}

/// A compilation with provenance.
struct Compiled {
  Compiled(const Files& files, const sema::BuildConfig& choices) {
    const MemoryFileSystem project(files);
    c = pipeline::compile({project, pipeline::standard_library(), "cluster.herd", choices, {}, &origins},
                          pipeline::Phase::artifacts, sink);
    if (sink.has_errors()) return;
    for (const auto& cluster : c.clusters) indexes.emplace_back(c, cluster, origins);
  }

  std::set<SourceLine> places(std::size_t tree, const tools::Line& line) const {
    std::set<SourceLine> found;
    for (const auto span : indexes[tree].places_of(line)) {
      if (const auto& file = c.sources[span.file]; !file.path.starts_with("std:")) {
        found.emplace(file.path, is_whole(span, file) ? whole_file : c.sources.start(span).line);
      }
    }
    return found;
  }

  /// Counts the uses of images without a digest. A project may suppress their errors.
  std::ptrdiff_t unpinned_images() const {
    std::ptrdiff_t count = 0;
    for (const auto& cluster : c.clusters) {
      count += std::ranges::count(cluster.third_party, "", &image::ThirdPartyImage::digest);
    }
    return count;
  }

  std::set<std::string> declared_names() const {
    std::set<std::string> names;
    for (const auto& cluster : c.clusters) {
      for (const auto& declaration : cluster.model.declarations) names.insert(declaration.name);
    }
    return names;
  }

  static bool is_whole(Span span, const SourceFile& file) {
    return span.begin == 0 && span.end == file.text.size();
  }

  ProvenanceGraph origins;
  DiagnosticSink sink;
  pipeline::Compilation c;
  std::vector<tools::BlameIndex> indexes;
};

class Soundness {
 public:
  Soundness(Files files, sema::BuildConfig choices)
      : files_(std::move(files)), choices_(std::move(choices)), before_(files_, choices_) {}

  int run() {
    if (before_.sink.has_errors()) {
      stop(diagnostics::render_text(before_.sink.sorted(), before_.c.sources, {}));
    }
    if (!matches_plain_build()) stop("recording provenance changed the output");
    for (const auto& edit : edits()) try_all(edit);
    report();
    return violations_.empty() && checked_ > 0 ? 0 : 1;
  }

 private:
  /// Checks that recording provenance does not change the output.
  bool matches_plain_build() const {
    const MemoryFileSystem project(files_);
    DiagnosticSink sink;
    const auto built = pipeline::compile({project, pipeline::standard_library(), "cluster.herd", choices_},
                                         pipeline::Phase::artifacts, sink);
    const auto same = [](const pipeline::Cluster& a, const pipeline::Cluster& b) {
      return std::equal(a.tree.artifacts.begin(), a.tree.artifacts.end(), b.tree.artifacts.begin(),
                        b.tree.artifacts.end(),
                        [](const auto& x, const auto& y) { return x.second.bytes == y.second.bytes; });
    };
    const auto& left = before_.c.clusters;
    const auto& right = built.clusters;
    return std::equal(left.begin(), left.end(), right.begin(), right.end(), same);
  }

  std::vector<Edit> edits() const {
    auto all = edits_of(before_.c.program, before_.c.sources);
    for (std::uint32_t i = 0; i < before_.c.sources.size(); ++i) {
      const auto& path = before_.c.sources[FileId{i}].path;
      if (path.ends_with(".yml") && files_.contains(path)) {  // the standard library has YAML files too
        for (auto& edit : edits_of_yaml(FileId{i}, before_.c.sources)) all.push_back(std::move(edit));
      }
    }
    return all;
  }

  void try_all(const Edit& edit) {
    ++edits_;
    const auto compiles = [&](const std::string& other) { return try_one(edit, other); };
    if (std::ranges::any_of(edit.others, compiles)) ++tried_;
  }

  /// Returns the lines that `span` covers.
  std::set<SourceLine> places_of(Span span) const {
    std::set<SourceLine> places;
    const auto& path = before_.c.sources[span.file].path;
    const auto last = before_.c.sources.start({span.file, span.end, span.end}).line;
    for (auto line = before_.c.sources.start(span).line; line <= last; ++line) places.emplace(path, line);
    return places;
  }

  Files edited(const Edit& edit, const std::string& other) const {
    auto files = files_;
    const auto span = edit.span;
    files[before_.c.sources[span.file].path].bytes.replace(span.begin, span.end - span.begin, other);
    return files;
  }

  /// Returns false if the edited project does not compile, or if it needs `herdc lock` first.
  bool try_one(const Edit& edit, const std::string& other) {
    const Compiled after(edited(edit, other), choices_);
    if (after.sink.has_errors() || after.unpinned_images() > before_.unpinned_images()) return false;
    // docs/how-to/blame.md: a line that mentions a declaration is not attributed to the source of its name.
    if (after.declared_names() != before_.declared_names()) return true;
    const auto places = places_of(edit.span);
    const auto text = before_.c.sources.text(edit.span);
    what_ = fmt::format("{}:{} {} -> {}", places.begin()->first, places.begin()->second,
                        text.substr(0, text.find('\n')), other);
    const auto& old_trees = before_.c.clusters;
    const auto& new_trees = after.c.clusters;
    for (std::size_t tree = 0; tree < std::min(old_trees.size(), new_trees.size()); ++tree) {
      const auto& new_files = new_trees[tree].tree.artifacts;
      for (const auto& [path, file] : old_trees[tree].tree.artifacts) {
        const auto now = new_files.find(path);
        if (now == new_files.end() || now->second.bytes == file.bytes) continue;
        for (const auto& line : lines_with({text, other}, file, now->second)) {
          demand(after, tree, line, places);
        }
      }
    }
    return true;
  }

  static bool blames(const Compiled& compiled, std::size_t tree, const tools::Line& line,
                     const std::set<SourceLine>& places) {
    const auto blamed = compiled.places(tree, line);
    return blamed.contains({places.begin()->first, whole_file}) ||
           std::any_of(places.begin(), places.end(),
                       [&](const auto& place) { return blamed.contains(place); });
  }

  /// Records a violation unless `line` blames one of `places`.
  void demand(const Compiled& compiled, std::size_t tree, const tools::Line& line,
              const std::set<SourceLine>& places) {
    ++checked_;
    if (blames(compiled, tree, line, places)) return;
    auto& violation = violations_[fmt::format("{} {}", line.file.path, line.text.substr(0, 90))];
    if (violation.empty()) {
      violation = fmt::format("{}:{} {}\n      {}, and it blames {}", line.file.path, line.number + 1,
                              line.text, what_, in_words(compiled.places(tree, line)));
    }
  }

  static std::string in_words(const std::set<SourceLine>& places) {
    std::vector<std::string> words;
    for (const auto& [path, line] : places) words.push_back(fmt::format("{}:{}", path, line));
    return words.empty() ? "nothing" : join(words, ", ");
  }

  void report() const {
    std::size_t shown = 0;
    for (const auto& [line, violation] : violations_) {
      if (++shown <= 40) std::cout << violation << '\n';
    }
    std::cout << fmt::format(
        "{} literals, {} with a valid edit, in {} generated lines; {} lines with missing origins\n", edits_,
        tried_, checked_, violations_.size());
    report_precision();
  }

  void report_precision() const {
    std::vector<std::size_t> counts;
    const auto& trees = before_.c.clusters;
    for (std::size_t tree = 0; tree < trees.size(); ++tree) {
      for (const auto& [path, file] : trees[tree].tree.artifacts) {
        for (const auto& line : tools::lines_of(file)) {
          counts.push_back(before_.places(tree, line).size());
        }
      }
    }
    std::sort(counts.begin(), counts.end());
    double sum = 0;
    for (const auto count : counts) sum += static_cast<double>(count);
    std::cout << fmt::format(
        "a line blames {} source lines (median), {:.1f} (mean), {} (90th percentile), {} (maximum)\n",
        counts[counts.size() / 2], sum / static_cast<double>(counts.size()), counts[counts.size() * 9 / 10],
        counts.back());
  }

  const Files files_;
  const sema::BuildConfig choices_;
  const Compiled before_;
  std::size_t edits_ = 0, tried_ = 0, checked_ = 0;
  std::string what_;  ///< describes the current edit
  std::map<std::string, std::string> violations_;
};

int check(const std::string& repository, const std::string& directory) {
  auto files = read_tree(directory, "generated");
  files.try_emplace(std::string(pipeline::lock_file),
                    MemoryFileSystem::File{standard_lock(repository), false});
  int failed = 0;
  for (auto& choices : all_choices_of(files.at("cluster.herd").bytes)) {
    failed += Soundness(files, std::move(choices)).run();
  }
  return failed == 0 ? 0 : 1;
}

}  // namespace
}  // namespace herdc::testing

int main(int argc, char** argv) {
  if (argc != 3) herdc::testing::stop("usage: soundness REPOSITORY DIRECTORY");
  return herdc::testing::check(argv[1], argv[2]);
}
