// annotated_case REPOSITORY CASE: compiles CASE (a .herd file, or a directory with a cluster.herd) without
// its annotations, and compares what it reports with them. A CASE named HERDnnnn… must report that code.
#include <fmt/format.h>

#include <filesystem>
#include <iostream>

#include "compiler/pipeline/compile.h"
#include "compiler/pipeline/presentation.h"
#include "compiler/support/base/line_diff.h"
#include "compiler/support/diagnostics/render_text.h"
#include "tests/diagnostics/annotate.h"
#include "tests/support/choices.h"
#include "tests/support/files.h"

namespace herdc::testing {
namespace {

constexpr std::string_view entry = "cluster.herd";

/// The files of a test case, by project path.
struct Case {
  std::string path;
  std::map<std::string, MemoryFileSystem::File> files;

  std::string path_of(const std::string& file) const { return is_directory(path) ? path + "/" + file : path; }
};

Case read_case(const std::string& repository, const std::string& path) {
  Case read{path, {}};
  if (is_directory(path)) {
    read.files = read_tree(path);
  } else {
    read.files[std::string(entry)] = {read_file(path), false};
  }
  read.files.try_emplace(std::string(pipeline::lock_file),
                         MemoryFileSystem::File{standard_lock(repository), false});
  return read;
}

std::optional<diagnostics::Code> code_of(const Case& the_case) {
  return diagnostics::find_code(std::filesystem::path(the_case.path).filename().string().substr(0, 8));
}

bool reports_its_code(const Case& the_case, const std::vector<diagnostics::Diagnostic>& list) {
  const auto code = code_of(the_case);
  if (!code) return true;
  for (const auto& d : list) {
    if (d.code.number == code->number) return true;
  }
  std::cout << fmt::format("{} does not report {}\n", the_case.path, diagnostics::code_text(*code));
  return false;
}

/// Reads the date from a first line such as `# today: 2027-01-02`.
std::string today_of(const std::string& text) {
  constexpr std::string_view word = "# today: ";
  return text.starts_with(word) ? text.substr(word.size(), std::string_view("2027-01-02").size()) : "";
}

int check(const std::string& repository, const std::string& path) {
  const auto the_case = read_case(repository, path);
  MemoryFileSystem project;
  std::map<std::string, std::string> texts;
  for (const auto& [name, file] : the_case.files) {
    texts[name] = without_annotations(file.bytes);
    project.add(name, texts[name], file.executable);
  }
  DiagnosticSink sink;
  sink.set_today(today_of(texts.at(std::string(entry))));
  pipeline::Inputs inputs{project, pipeline::standard_library(), std::string(entry),
                          choices_of(texts[std::string(entry)])};
  if (const auto code = code_of(the_case)) inputs.selected = {code->number};
  const auto compilation = pipeline::compile(inputs, pipeline::Phase::artifacts, sink);
  auto list = pipeline::present(sink, compilation);
  // A case about another code does not have the clients of its ports.
  if (const auto unused = catalog::unused_port.code.number; !inputs.selected.contains(unused)) {
    std::erase_if(list, [&](const auto& d) { return d.code.number == unused; });
  }
  const auto now = annotated(texts, std::string(entry), list, compilation.sources);

  std::string difference;
  for (const auto& [name, text] : now) {
    if (text != the_case.files.at(name).bytes) {
      difference += unified_diff(the_case.path_of(name), the_case.files.at(name).bytes, text);
      if (update_wanted()) write_file(the_case.path_of(name), text, the_case.files.at(name).executable);
    }
  }
  bool good = reports_its_code(the_case, list);
  if (!difference.empty() && update_wanted()) std::cout << fmt::format("rewritten: {}\n", path);
  if (!difference.empty() && !update_wanted()) {
    good = false;
    std::cout << difference << "\nherdc reported:\n\n"
              << diagnostics::render_text(list, compilation.sources, {});
  }
  return good ? 0 : 1;
}

}  // namespace
}  // namespace herdc::testing

int main(int argc, char** argv) {
  if (argc != 3) herdc::testing::stop("usage: annotated_case REPOSITORY CASE");
  const int code = herdc::testing::check(argv[1], argv[2]);
  if (code != 0) std::cout << herdc::testing::how_to_go_on(argv);
  return code;
}
