// mistake_case REPOSITORY FILE: introduces one error into mistakes/cluster.herd and checks that it produces
// exactly one diagnostic.
//
// FILE starts with edits: `-` lines, which must occur exactly once in the cluster, and the `+` lines that
// replace them. The expected output follows after an empty line.
#include <fmt/format.h>

#include <filesystem>
#include <iostream>

#include "compiler/pipeline/compile.h"
#include "compiler/pipeline/presentation.h"
#include "compiler/support/base/line_diff.h"
#include "compiler/support/base/text.h"
#include "compiler/support/diagnostics/render_text.h"
#include "tests/support/files.h"

namespace herdc::testing {
namespace {

constexpr std::string_view entry = "cluster.herd";

struct Edit {
  std::string before;
  std::string after;
};

struct ErrorCase {
  std::vector<Edit> edits;
  std::string head;      ///< the source text of the edits
  std::string expected;  ///< the expected output
};

ErrorCase parse_case(const std::string& text) {
  ErrorCase error_case;
  const auto end = text.find("\n\n");
  error_case.head = end == std::string::npos ? text : text.substr(0, end + 1);
  error_case.expected = end == std::string::npos ? "" : text.substr(end + 2);
  char last = '+';
  for (const auto& line : split_lines(error_case.head)) {
    if (line.empty() || (line[0] != '-' && line[0] != '+')) {
      stop(fmt::format("this line of the edit begins with neither - nor +: {}", line));
    }
    if (error_case.edits.empty() || (line[0] == '-' && last == '+')) error_case.edits.emplace_back();
    (line[0] == '-' ? error_case.edits.back().before : error_case.edits.back().after) +=
        line.substr(1) + "\n";
    last = line[0];
  }
  return error_case;
}

std::string applied(std::string text, const std::vector<Edit>& edits) {
  text.insert(0, "\n");
  for (const auto& [before, after] : edits) {
    const auto at = text.find("\n" + before);
    if (at == std::string::npos || text.find("\n" + before, at + 1) != std::string::npos) {
      stop(fmt::format("these lines do not occur exactly once in mistakes/cluster.herd:\n{}", before));
    }
    text.replace(at + 1, before.size(), after);
  }
  return text.substr(1);
}

int check(const std::string& repository, const std::string& path) {
  const auto text = read_file(path);
  const auto error_case = parse_case(text);
  const auto directory = std::filesystem::path(path).parent_path().string();
  MemoryFileSystem project;
  project.add(std::string(entry), applied(read_file(directory + "/" + std::string(entry)), error_case.edits));
  project.add("files/greet.sh", "#!/bin/sh\necho hello\n", true);
  project.add(std::string(pipeline::lock_file), standard_lock(repository));
  DiagnosticSink sink;
  const auto compilation = pipeline::compile({project, pipeline::standard_library(), std::string(entry)},
                                             pipeline::Phase::artifacts, sink);
  const auto list = pipeline::present(sink, compilation);
  std::string now;
  for (const auto& d : list) now += diagnostics::render_text(d, compilation.sources, {});
  if (update_wanted()) {
    write_file(path, error_case.head + "\n" + now);
  } else if (now != error_case.expected) {
    std::cout << unified_diff(path, error_case.expected, now);
    return 1;
  }
  if (list.size() == 1) return 0;
  std::cout << fmt::format("expected exactly one diagnostic, found {}\n", list.size());
  return 1;
}

}  // namespace
}  // namespace herdc::testing

int main(int argc, char** argv) {
  if (argc != 3) herdc::testing::stop("usage: mistake_case REPOSITORY FILE");
  const int code = herdc::testing::check(argv[1], argv[2]);
  if (code != 0) std::cout << herdc::testing::how_to_go_on(argv);
  return code;
}
