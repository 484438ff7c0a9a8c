// page_case REPOSITORY PAGE: checks the examples of docs/diagnostics/HERDnnnn.md. Each ```herd bad block must
// report only the page's code, and each ```herd fixed block nothing. ```yaml bad FILE blocks (also `fixed`
// and `json`) become files of those examples. Pages without examples must be listed in
// pages_without_example.txt.
#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <iostream>

#include "compiler/pipeline/compile.h"
#include "compiler/support/diagnostics/render_text.h"
#include "tests/support/choices.h"
#include "tests/support/fences.h"
#include "tests/support/files.h"

namespace herdc::testing {
namespace {

constexpr std::string_view entry = "cluster.herd";

/// Returns the code blocks whose info string is `words`.
std::vector<std::string> blocks(const std::string& page, std::string_view words) {
  std::vector<std::string> found;
  for (const auto& fence : fences(page)) {
    if (fence.words == words) found.push_back(fence.text);
  }
  return found;
}

/// Returns the data files for the `which` examples, by path.
std::map<std::string, std::string> data_files(const std::string& page, std::string_view which) {
  std::map<std::string, std::string> found;
  for (const auto& fence : fences(page)) {
    for (const auto* format : {"yaml", "json"}) {
      if (const auto head = fmt::format("{} {} ", format, which); fence.words.starts_with(head)) {
        found[fence.words.substr(head.size())] = fence.text;
      }
    }
  }
  return found;
}

class Page {
 public:
  Page(const std::string& repository, const std::string& path)
      : repository_(repository), name_(std::filesystem::path(path).stem().string()), text_(read_file(path)) {}

  int check() {
    const auto code = diagnostics::find_code(name_);
    if (!code) stop(fmt::format("{} is not a diagnostic code", name_));
    const auto bad = blocks(text_, "herd bad");
    const auto fixed = blocks(text_, "herd fixed");
    const bool listed = is_listed();
    if (!text_.starts_with(fmt::format("# {}: ", name_))) {
      fail(fmt::format("the page does not begin with `# {}: `", name_));
    }
    if (listed && !(bad.empty() && fixed.empty())) {
      fail("it has examples: remove it from pages_without_example.txt");
    }
    if (!listed && (bad.empty() || fixed.empty())) {
      fail("it lacks a block ```herd bad or ```herd fixed (or a row in pages_without_example.txt)");
    }
    for (const auto& example : bad) {
      compile(example, "bad", fmt::format("reports only {}", name_), [&](const auto& list) {
        return !list.empty() && std::all_of(list.begin(), list.end(),
                                            [&](const auto& d) { return d.code.number == code->number; });
      });
    }
    for (const auto& example : fixed) {
      compile(example, "fixed", "compiles without diagnostics",
              [](const auto& list) { return list.empty(); });
    }
    return failed_ ? 1 : 0;
  }

 private:
  bool is_listed() const {
    for (const auto& line :
         split_lines(read_file(repository_ + "/tests/diagnostics/pages_without_example.txt"))) {
      if (line.starts_with(name_ + " ")) return true;
    }
    return false;
  }

  void fail(const std::string& why) {
    failed_ = true;
    std::cout << fmt::format("docs/diagnostics/{}.md: {}\n", name_, why);
  }

  template <class Good>
  void compile(const std::string& example, std::string_view which, const std::string& expected, Good good) {
    MemoryFileSystem project;
    for (const auto& [path, text] : data_files(text_, which)) project.add(path, text);
    project.add(std::string(entry), example);
    project.add(std::string(pipeline::lock_file), standard_lock(repository_));
    DiagnosticSink sink;
    pipeline::Inputs inputs{project, pipeline::standard_library(), std::string(entry), choices_of(example)};
    inputs.selected = {diagnostics::find_code(name_)->number};
    const auto c = pipeline::compile(inputs, pipeline::Phase::artifacts, sink);
    auto list = sink.sorted();
    // An example has no secrets file, and some components declare secrets.
    std::erase_if(list,
                  [](const auto& d) { return d.code.number == catalog::missing_secret_values.code.number; });
    // Nor does it have the clients of its ports.
    if (name_ != diagnostics::code_text(catalog::unused_port.code)) {
      std::erase_if(list, [](const auto& d) { return d.code.number == catalog::unused_port.code.number; });
    }
    if (good(list)) return;
    fail(fmt::format("expected an example that {}:\n\n{}\nherdc reported:\n\n{}", expected, example,
                     list.empty() ? "nothing\n" : diagnostics::render_text(list, c.sources, {})));
  }

  std::string repository_;
  std::string name_;
  std::string text_;
  bool failed_ = false;
};

}  // namespace
}  // namespace herdc::testing

int main(int argc, char** argv) {
  if (argc != 3) herdc::testing::stop("usage: page_case REPOSITORY PAGE");
  return herdc::testing::Page(argv[1], argv[2]).check();
}
