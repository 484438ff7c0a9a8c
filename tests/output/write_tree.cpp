// Writes a known directory tree, for tests that inject disk faults:
//
//   write_tree OUTPUT one|two|edit [FILES] [--dry-run] [--impatient]
//
// `one` and `two` differ in every possible way; `edit` is `one` plus a last file. FILES adds that many files
// that are the same in all three. The exit status is that of herdc.
#include <fmt/format.h>

#include <cstdlib>
#include <iostream>
#include <set>
#include <string_view>

#include "compiler/output/write.h"
#include "compiler/support/diagnostics/render_text.h"

namespace {

using herdc::artifact::Tree;

void add(Tree& tree, std::string path, std::string bytes, bool executable = false) {
  auto& artifact = tree.artifacts[path];
  artifact.path = std::move(path);
  artifact.owner = "service zookeeper";
  artifact.executable = executable;
  artifact.bytes = std::move(bytes);
}

Tree make_tree(std::string_view version, int files) {
  Tree tree;
  tree.name = "factual";
  const bool two = version == "two";
  add(tree, "core/lib.sh", "# shared\n");
  add(tree, "core/zookeeper.sh", two ? "echo two\n" : "echo one\n", true);
  add(tree, "images/zookeeper/Dockerfile", two ? std::string(30000, '2') : "FROM scratch\n");
  add(tree, "images/build.sh", "docker build\n", two);
  add(tree, two ? "slaves/pool/ip/address" : "slaves/pool/ip", "10.0.0.1\n");
  add(tree, two ? "marathon" : "marathon/web.json", "{}\n");
  if (two) add(tree, "haproxy/web.cfg", "defaults\n");
  if (!two) add(tree, "old/only.sh", "echo old\n", true);
  for (int i = 0; i < files; ++i) {
    add(tree, fmt::format("many/{:02}/file-{:05}", i % 100, i),
        fmt::format("file {}\n{}\n", i, std::string(1500, 'x')));
  }
  if (version == "edit") add(tree, "zz-last", "edited\n");
  return tree;
}

void print(std::string_view title, const std::vector<std::string>& paths) {
  for (const auto& path : paths) std::cout << title << ' ' << path << '\n';
}

void print(const herdc::output::Outcome& outcome, bool everything) {
  std::cout << (outcome.interrupted         ? "interrupted\n"
                : outcome.changes.nothing() ? "nothing to do\n"
                                            : "changes\n");
  if (!everything) return;
  print("added", outcome.changes.added);
  print("changed", outcome.changes.changed);
  print("mode", outcome.changes.modes);
  print("removed", outcome.changes.removed);
  print("unchanged", outcome.changes.unchanged);
  print("foreign", outcome.changes.foreign);
}

}  // namespace

int main(int argc, char** argv) {
  if (argc < 3) return 2;
  int files = 0;
  std::set<std::string_view> flags;
  for (int i = 3; i < argc; ++i) {
    const std::string_view argument = argv[i];
    if (argument.starts_with("--")) {
      flags.insert(argument);
    } else {
      files = std::atoi(argv[i]);
    }
  }
  const herdc::output::ManifestFacts facts{"0.1.0", "cluster.herd", {{"zookeeper", {{"factual01", 1}}}}};
  const auto tree = make_tree(argv[2], files);
  herdc::DiagnosticSink sink;
  const herdc::output::LockWait wait{flags.contains("--impatient") ? 2 : 300, 50};
  const auto outcome = flags.contains("--dry-run")
                           ? herdc::output::preview_tree(tree, facts, argv[1], sink, wait)
                           : herdc::output::write_tree(tree, facts, argv[1], sink, wait);
  std::cerr << herdc::diagnostics::render_text(sink.sorted(), herdc::SourceMap{}, {});
  if (!outcome) {
    std::cerr << "error: " << outcome.failure().message << '\n';
    return 2;
  }
  print(*outcome, files == 0);
  return sink.has_errors() ? 1 : 0;
}
