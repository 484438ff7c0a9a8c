// soundness REPOSITORY DIRECTORY: changes each literal and declaration in DIRECTORY, recompiles, and checks
// that every changed output line blames the edited source line. Also prints the precision, because blaming
// everything would pass trivially.
#include <fmt/format.h>

#include <algorithm>
#include <iostream>
#include <set>

#include "compiler/support/base/text.h"
#include "compiler/support/diagnostics/render_text.h"
#include "compiler/tools/blame/blame_index.h"
#include "tests/blame/changed_lines.h"
#include "tests/blame/edits.h"
#include "tests/support/choices.h"
#include "tests/support/files.h"

namespace herdc::testing {
namespace {

using Files = std::map<std::string, MemoryFileSystem::File>;
/// A source path and line number.
using SourceLine = std::pair<std::string, std::uint32_t>;

/// The line number of an origin that covers a whole file.
constexpr std::uint32_t whole_file = 0;

/// The number of successfully compiling edits to try per span.
constexpr std::size_t edits_per_span = 2;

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
    return violations_.empty() && tried_ > 0 ? 0 : 1;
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
    std::size_t compiled = 0;
    for (const auto& other : edit.others) {
      if (compiled < edits_per_span) compiled += try_one(edit, other) ? 1 : 0;
    }
    if (compiled == 0) {
      ++never_;
    } else {
      tried_places_.merge(places_of(edit.span));
    }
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
    auto places = edit.also;
    places.push_back(edit.span);
    std::sort(places.rbegin(), places.rend());  // back to front keeps the offsets valid
    for (const auto place : places) {
      files[before_.c.sources[place.file].path].bytes.replace(place.begin, place.end - place.begin, other);
    }
    return files;
  }

  /// Returns false if the edited project does not compile, or if it needs `herdc lock` first.
  bool try_one(const Edit& edit, const std::string& other) {
    const Compiled after(edited(edit, other), choices_);
    if (after.sink.has_errors() || after.unpinned_images() > before_.unpinned_images()) return false;
    ++tried_;
    const auto places = places_of(edit.span);
    const auto text = before_.c.sources.text(edit.span);
    what_ = fmt::format("{}:{} {} -> {}", places.begin()->first, places.begin()->second,
                        text.substr(0, text.find('\n')), other.empty() ? "(deleted)" : other);
    const auto& old_trees = before_.c.clusters;
    const auto& new_trees = after.c.clusters;
    for (std::size_t tree = 0; tree < std::min(old_trees.size(), new_trees.size()); ++tree) {
      compare(tree, old_trees[tree].tree, new_trees[tree].tree, edit.removes ? nullptr : &after, places);
    }
    return true;
  }

  /// `after` is null if added lines need not be checked.
  void compare(std::size_t tree, const artifact::Tree& old_tree, const artifact::Tree& new_tree,
               const Compiled* after, const std::set<SourceLine>& places) {
    static const artifact::Artifact none;
    for (const auto& [path, file] : old_tree.artifacts) {
      const auto other = new_tree.artifacts.find(path);
      if (other == new_tree.artifacts.end() && is_shared(file)) continue;
      const auto& now = other == new_tree.artifacts.end() ? none : other->second;
      if (file.bytes == now.bytes) continue;
      const auto old_lines = tools::lines_of(file), new_lines = tools::lines_of(now);
      const auto changes = changed_lines(old_lines, new_lines);
      for (const auto& line : changes.removed) {
        needed_[{tree, path, line.number}].insert(places.begin(), places.end());
        demand(before_, tree, line, equivalent_lines(line, old_lines, new_lines), places, '-');
      }
      if (after == nullptr) continue;
      // A list cannot blame a declaration that was filtered out of it. Its old line has been checked above.
      const bool has_fewer = after->c.clusters[tree].model.declarations.size() <
                             before_.c.clusters[tree].model.declarations.size();
      for (const auto& line : changes.added) {
        if (!has_fewer || !is_shortened(line, changes.removed)) {
          demand(*after, tree, line, equivalent_lines(line, new_lines, old_lines), places, '+');
        }
      }
    }
    if (after == nullptr) return;
    for (const auto& [path, file] : new_tree.artifacts) {
      if (!old_tree.artifacts.contains(path) && !is_shared(file)) {
        for (const auto& line : tools::lines_of(file)) demand(*after, tree, line, {line}, places, '+');
      }
    }
  }

  /// Returns whether deleting characters from one of `removed` results in `line`.
  static bool is_shortened(const tools::Line& line, const std::vector<tools::Line>& removed) {
    return std::ranges::any_of(removed, [&](const tools::Line& old) {
      std::size_t matched = 0;
      for (const char c : old.text) {
        if (matched < line.text.size() && c == line.text[matched]) ++matched;
      }
      return matched == line.text.size();
    });
  }

  /// Returns true for cluster-wide files, which exist as long as any declaration needs them.
  static bool is_shared(const artifact::Artifact& file) { return file.owner.starts_with("cluster "); }

  static bool blames(const Compiled& compiled, std::size_t tree, const tools::Line& line,
                     const std::set<SourceLine>& places) {
    const auto blamed = compiled.places(tree, line);
    return blamed.contains({places.begin()->first, whole_file}) ||
           std::any_of(places.begin(), places.end(),
                       [&](const auto& place) { return blamed.contains(place); });
  }

  /// Records a violation unless `line` or one of `others` blames `places`.
  void demand(const Compiled& compiled, std::size_t tree, const tools::Line& line,
              const std::vector<tools::Line>& others, const std::set<SourceLine>& places, char mark) {
    if (blames(compiled, tree, line, places)) return;
    if (std::any_of(others.begin(), others.end(),
                    [&](const auto& other) { return blames(compiled, tree, other, places); })) {
      return;
    }
    auto& violation = violations_[fmt::format("{} {}", line.file.path, line.text.substr(0, 90))];
    if (violation.empty()) {
      violation = fmt::format("{}{}:{} {}\n      {}, and it blames {}", mark, line.file.path, line.number + 1,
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
        "{} spans, {} edits compiled, {} spans without a valid edit; {} lines with missing origins\n", edits_,
        tried_, never_, violations_.size());
    report_precision();
  }

  void report_precision() const {
    std::vector<std::size_t> counts;
    double needed = 0, blamed = 0;
    const auto& trees = before_.c.clusters;
    for (std::size_t tree = 0; tree < trees.size(); ++tree) {
      for (const auto& [path, file] : trees[tree].tree.artifacts) {
        for (const auto& line : tools::lines_of(file)) {
          const auto places = before_.places(tree, line);
          counts.push_back(places.size());
          const auto found = needed_.find({tree, path, line.number});
          for (const auto& place : places) {
            blamed += tried_places_.contains(place) ? 1 : 0;
            needed += found != needed_.end() && found->second.contains(place) ? 1 : 0;
          }
        }
      }
    }
    std::sort(counts.begin(), counts.end());
    double sum = 0;
    for (const auto count : counts) sum += static_cast<double>(count);
    std::cout << fmt::format(
        "a line blames {} source lines (median), {:.1f} (mean), {} (90th percentile), {} (maximum); "
        "precision over the edited lines is {:.0f} %\n",
        counts[counts.size() / 2], sum / static_cast<double>(counts.size()), counts[counts.size() * 9 / 10],
        counts.back(), 100 * needed / std::max(blamed, 1.0));
  }

  const Files files_;
  const sema::BuildConfig choices_;
  const Compiled before_;
  std::size_t edits_ = 0, tried_ = 0, never_ = 0;
  std::string what_;  ///< describes the current edit
  std::set<SourceLine> tried_places_;
  std::map<std::tuple<std::size_t, std::string, std::size_t>, std::set<SourceLine>> needed_;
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
