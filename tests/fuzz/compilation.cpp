#include <fstream>
#include <iterator>

#include "compiler/pipeline/compile.h"
#include "compiler/support/base/assert.h"
#include "compiler/support/base/memory_file_system.h"
#include "compiler/support/base/text.h"
#include "compiler/support/diagnostics/render_text.h"
#include "tests/fuzz/targets.h"

namespace herdc::fuzz {
namespace {

/// Returns a herd.lock that pins the standard library's base image, so that inputs reach the backends.
const std::string& default_lock() {
  static const std::string text = [] {
    std::ifstream file(HERDC_FUZZ_LOCK);
    HERDC_ASSERT(file.is_open(), "the default herd.lock must be readable");
    return std::string(std::istreambuf_iterator<char>(file), {});
  }();
  return text;
}

/// Returns whether a file system on disk could list `path`.
bool is_plain_path(std::string_view path) {
  return path.find('\0') == std::string_view::npos &&
         std::ranges::none_of(split(path, "/"),
                              [](const auto& name) { return name.empty() || name == "." || name == ".."; });
}

MemoryFileSystem project_of(std::string_view input) {
  MemoryFileSystem project;
  project.add(std::string(pipeline::lock_file), default_lock());
  const auto parts = split(input, "\n--- ");
  project.add("cluster.herd", parts.front());
  for (std::size_t i = 1; i < parts.size(); ++i) {
    if (const auto end = parts[i].find('\n');
        end != std::string::npos && is_plain_path(parts[i].substr(0, end))) {
      project.add(parts[i].substr(0, end), parts[i].substr(end + 1));
    }
  }
  return project;
}

/// Returns limits that keep each input fast, and its recursion within the stack of the main thread.
Limits small_limits() {
  Limits limits;
  limits.depth = 200;
  limits.nesting = 64;
  limits.steps = 50'000;
  limits.bytes = limits.output = 2u << 20;
  limits.instances = limits.hosts = 300;
  return limits;
}

}  // namespace

void compilation(std::string_view input) {
  const auto project = project_of(input);
  DiagnosticSink sink;
  const auto result =
      pipeline::compile({project, pipeline::standard_library(), "cluster.herd", {}, small_limits()},
                        pipeline::Phase::artifacts, sink);
  HERDC_ASSERT(sink.find(catalog::unexplained.code) == nullptr, "a missing value must have an error");
  HERDC_ASSERT(sink.has_errors() || !result.clusters.empty(), "a project without errors must have a cluster");
  diagnostics::render_text(sink.sorted(), result.sources, {.width = 80});
}

}  // namespace herdc::fuzz
