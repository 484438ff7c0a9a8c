// golden_case REPOSITORY DIRECTORY: compiles DIRECTORY/cluster.herd and compares the result with these files:
//
//   expected/<cluster>/…   The generated directory, with executable bits and without the manifest.
//   expected.embedded      The generated files that consist only of embedded scripts, which expected/ omits.
//   expected.artifacts     The source lines behind each generated line, in one case of each backend.
//   expected.model, .graph, .ast, .program
//                          The output of --print.
//
// The last two rows are optional: create an empty file, and an update fills it.
//
// Editing runtime/ changes no golden. The linked library and the playbook's role are left out, and each exact
// copy of another embedded script is folded into a marker line.
// HERDC_UPDATE=1 rewrites the expected files.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <iostream>

#include "compiler/pipeline/compile.h"
#include "compiler/support/base/line_diff.h"
#include "compiler/support/base/text.h"
#include "compiler/support/diagnostics/render_text.h"
#include "tests/support/choices.h"
#include "tests/support/files.h"

namespace herdc::testing {
namespace {

namespace fs = std::filesystem;
using Files = std::map<std::string, MemoryFileSystem::File>;

constexpr std::string_view entry = "cluster.herd";
constexpr std::string_view runtime_prefix = "runtime/";

/// Tests whether a generated file is the same in every project. The committed example has all of these.
bool is_fixed(std::string_view path) {
  return path.starts_with(runtime_prefix) || path.starts_with("ansible/roles/");
}

struct EmbeddedScript {
  std::string marker;
  std::string body;
};

/// Reads the scripts that the compiler and the standard library copy into the output, longest first.
std::vector<EmbeddedScript> embedded_scripts(const std::string& repository) {
  std::vector<EmbeddedScript> scripts;
  const auto add = [&](const std::string& path, std::string_view body) {
    while (body.ends_with('\n')) body.remove_suffix(1);
    if (!body.empty()) scripts.push_back({fmt::format("<<< embedded: {} >>>", path), std::string(body)});
  };
  // Backends drop the first line of a script, which is a shellcheck directive.
  for (const auto& [path, file] : read_tree(repository + "/runtime")) {
    if (path.starts_with("scripts/") || path.starts_with("playbook/") || path.starts_with("installer/")) {
      add("runtime/" + path, std::string_view(file.bytes).substr(file.bytes.find('\n') + 1));
    }
  }
  for (const auto& [path, file] : read_tree(repository + "/stdlib")) {
    if (!path.ends_with(".herd") && !path.ends_with("Dockerfile")) add("stdlib/" + path, file.bytes);
  }
  std::ranges::stable_sort(scripts, std::greater{}, [](const auto& script) { return script.body.size(); });
  return scripts;
}

std::string fold(std::string bytes, const std::vector<EmbeddedScript>& scripts) {
  for (const auto& [marker, body] : scripts) {
    if (const auto at = bytes.find(body); at != std::string::npos) bytes.replace(at, body.size(), marker);
  }
  return bytes;
}

/// Returns the paths in the markers of a folded file, or "" if it has any other line than those, blank lines
/// and comments.
std::string embedded_parts(const std::string& folded) {
  std::string parts;
  for (const auto& line : split_lines(folded)) {
    if (line.starts_with("<<< embedded: ")) {
      parts += " " + split(line, " ")[2];
    } else if (!line.empty() && !line.starts_with('#')) {
      return "";
    }
  }
  return parts;
}

class Golden {
 public:
  Golden(const std::string& repository, std::string directory)
      : repository_(repository), directory_(std::move(directory)), scripts_(embedded_scripts(repository)) {}

  int run() {
    MemoryFileSystem project(read_tree(directory_, "expected"));
    DiagnosticSink sink;
    const auto c = pipeline::compile({project, pipeline::standard_library(), std::string(entry),
                                      choices_of(read_file(directory_ + "/cluster.herd"))},
                                     pipeline::Phase::artifacts, sink);
    if (sink.has_errors()) {
      std::cout << diagnostics::render_text(sink.sorted(), c.sources, {});
      return 1;
    }
    compare_trees(c);
    compare_text("expected.embedded", embedded_, true);
    compare_text("expected.artifacts", provenance(c), false);
    compare_text("expected.diagnostics", diagnostics::render_text(sink.sorted(), c.sources, {}),
                 !sink.sorted().empty());
    for (const auto phase :
         {pipeline::Phase::ast, pipeline::Phase::program, pipeline::Phase::model, pipeline::Phase::graph}) {
      compare_text("expected." + name_of(phase), pipeline::print(c, phase), false);
    }
    if (!differs_) return 0;
    if (update_wanted()) {
      std::cout << fmt::format("rewritten: {}\n", directory_);
      return 0;
    }
    return 1;
  }

 private:
  static std::string name_of(pipeline::Phase phase) {
    for (const auto& name : pipeline::phase_names()) {
      if (pipeline::find_phase(name) == phase) return name;
    }
    return "";
  }

  /// Looks up a generated file by the path that `--print=artifacts` shows.
  static const artifact::Artifact& artifact_at(const pipeline::Compilation& c, const std::string& path) {
    for (const auto& cluster : c.clusters) {
      if (const auto prefix = pipeline::path_prefix(c, cluster); path.starts_with(prefix)) {
        return cluster.tree.artifacts.at(path.substr(prefix.size()));
      }
    }
    stop("no cluster generates " + path);
  }

  /// Condenses `--print=artifacts` so that inserting a line does not shift the others: prints the most common
  /// origin of each file, then the lines with other origins. `*` marks a file that is copied line by line.
  static std::string provenance(const pipeline::Compilation& c) {
    std::map<std::string, std::vector<std::string>> places;
    for (const auto& line : split_lines(pipeline::print(c, pipeline::Phase::artifacts))) {
      const auto arrow = line.find(" <- ");
      places[line.substr(0, line.find(':'))].push_back(line.substr(arrow + 4));
    }
    std::string text;
    for (const auto& [path, of_lines] : places) {
      if (is_fixed(artifact_at(c, path).path)) continue;
      text += provenance(path, of_lines, split_lines(artifact_at(c, path).bytes));
    }
    return text;
  }

  static std::string provenance(const std::string& path, const std::vector<std::string>& places,
                                const std::vector<std::string>& lines) {
    const auto end = std::min(places.front().find(", "), places.front().size());
    const auto source = places.front().substr(0, places.front().rfind(':', end));
    const auto named_by = places.front().substr(end);
    std::map<std::string, std::size_t> uses;
    bool copied = places.size() > 1;
    for (std::size_t i = 0; i < places.size(); ++i) {
      ++uses[places[i]];
      copied = copied && places[i] == fmt::format("{}:{}{}", source, i + 1, named_by);
    }
    if (copied) return fmt::format("{}:* <- {}:*{}\n", path, source, named_by);
    const auto most = std::max_element(uses.begin(), uses.end(),
                                       [](const auto& l, const auto& r) { return l.second < r.second; });
    std::string text = fmt::format("{} <- {}\n", path, most->first);
    for (std::size_t i = 0; i < places.size(); ++i) {
      if (places[i] != most->first) text += fmt::format("| {} <- {}\n", printable(lines[i]), places[i]);
    }
    return text;
  }

  void compare_trees(const pipeline::Compilation& c) {
    auto expected = read_tree(directory_ + "/expected");
    for (const auto& cluster : c.clusters) compare_tree(cluster.tree, expected);
    for (const auto& [path, file] : expected) {
      differ(fmt::format("{} is no longer generated\n", path));
      if (update_wanted()) fs::remove(directory_ + "/expected/" + path);
    }
  }

  /// Lists only the folders of the runtime in `embedded_`. tests/cli/build/linked_runtime.py checks their
  /// contents.
  void list_runtime(const artifact::Tree& tree) {
    std::set<std::string> folders;
    for (const auto& [path, artifact] : tree.artifacts) {
      if (!path.starts_with(runtime_prefix)) continue;
      const auto folder = fs::path(path).stem().string();
      if (folder != "import") folders.insert(folder);
    }
    if (!folders.empty()) embedded_ += fmt::format("{}/runtime: {}\n", tree.name, fmt::join(folders, " "));
  }

  /// Removes the compared files from `expected`.
  void compare_tree(const artifact::Tree& tree, Files& expected) {
    list_runtime(tree);
    for (const auto& [path, artifact] : tree.artifacts) {
      if (is_fixed(path)) continue;
      const auto below = tree.name + "/" + path;
      const auto bytes = fold(artifact.bytes, scripts_);
      if (const auto parts = embedded_parts(bytes); !parts.empty()) {
        embedded_ += fmt::format("{}{}:{}\n", below, artifact.executable ? " (executable)" : "", parts);
        continue;
      }
      const auto found = expected.find(below);
      if (found == expected.end()) {
        differ(fmt::format("{} is new\n", below));
      } else {
        if (found->second.bytes != bytes) {
          differ(unified_diff("expected/" + below, found->second.bytes, bytes));
        }
        if (found->second.executable != artifact.executable) {
          differ(fmt::format("{} is now {}executable\n", below, artifact.executable ? "" : "not "));
        }
        expected.erase(found);
      }
      if (update_wanted()) {
        write_file(fmt::format("{}/expected/{}", directory_, below), bytes, artifact.executable);
      }
    }
  }

  void compare_text(const std::string& name, const std::string& now, bool always) {
    const auto path = directory_ + "/" + name;
    const bool exists = fs::exists(path);
    if (!exists && !always) return;
    const auto expected = exists ? read_file(path) : "";
    if (expected != now || !exists) {
      differ(unified_diff(name, expected, now));
      if (update_wanted()) write_file(path, now);
    }
  }

  void differ(const std::string& report) {
    differs_ = true;
    if (!update_wanted()) std::cout << report;
  }

  std::string repository_;
  std::string directory_;
  std::vector<EmbeddedScript> scripts_;
  std::string embedded_;  ///< the text of expected.embedded
  bool differs_ = false;
};

}  // namespace
}  // namespace herdc::testing

int main(int argc, char** argv) {
  if (argc != 3) herdc::testing::stop("usage: golden_case REPOSITORY DIRECTORY");
  const int code = herdc::testing::Golden(argv[1], argv[2]).run();
  if (code != 0) std::cout << herdc::testing::how_to_go_on(argv);
  return code;
}
