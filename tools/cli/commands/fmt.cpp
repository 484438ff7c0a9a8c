#include <fmt/format.h>

#include <algorithm>
#include <ostream>

#include "compiler/frontend/format/format.h"
#include "compiler/frontend/syntax/parse.h"
#include "compiler/support/base/line_diff.h"
#include "compiler/support/diagnostics/render_text.h"
#include "compiler/support/platform/disk.h"
#include "tools/cli/commands.h"
#include "tools/cli/project.h"
#include "tools/project/file_discovery.h"

namespace herdc::cli {
namespace {

constexpr std::string_view standard_input = "-";

Result<std::string> read(const std::string& path, Environment& environment) {
  if (path == standard_input) return environment.input();
  const auto slash = path.rfind('/');
  const auto files = environment.open(slash == std::string::npos ? "." : path.substr(0, slash + 1));
  if (!files) return files.failure();
  return (*files)->read(path.substr(slash + 1), syntax::max_file_bytes);
}

/// Formats files and tracks the highest exit status.
class Formatter {
 public:
  Formatter(const Options& options, Environment& environment)
      : options_(options), environment_(environment) {}

  int run() {
    for (const auto& path : options_.words.empty() ? std::vector<std::string>{"."} : options_.words) {
      format_all(path);
    }
    return status_;
  }

 private:
  void raise_status(int code) { status_ = std::max(status_, code); }
  void fail(const Failure& failure) { raise_status(report_fatal(failure.message, environment_)); }

  void format_all(const std::string& path) {
    if (path == standard_input) return format_one(path);
    const auto files = tools::find_herd_files(path, environment_);
    if (!files) return fail(files.failure());
    for (const auto& file : *files) format_one(file);
  }

  void format_one(const std::string& path) {
    auto text = read(path, environment_);
    if (!text) return fail(text.failure());
    SourceMap sources;
    DiagnosticSink sink;
    const auto file = sources.add(path == standard_input ? "standard input" : path, std::move(*text));
    const auto formatted = format::format(sources, file, sink, parse_cache_);
    environment_.err << diagnostics::render_text(sink.sorted(), sources, text_style(options_, environment_));
    const auto& before = sources[file].text;
    if (!formatted) {
      raise_status(exit_findings);
      return put(path, before, before);
    }
    if (!formatted->valid) {
      return fail(
          {fmt::format("internal error: formatting would change the meaning of `{}`, so it was left "
                       "unchanged; please report this with the file",
                       path)});
    }
    put(path, before, formatted->text);
  }

  void put(const std::string& path, const std::string& before, const std::string& after) {
    const bool dry_run = options_.dry_run || options_.diff;
    if (path == standard_input && !dry_run) environment_.out << after;
    if (before == after) return;
    if (options_.diff) environment_.out << unified_diff(path, before, after);
    if (options_.dry_run && !options_.diff) environment_.out << path << "\n";
    if (dry_run) return raise_status(exit_findings);
    if (path == standard_input) return;
    const auto file = platform::Destination::in_own_directory(path);
    if (const auto written = platform::rewrite_file(file, after); !written) return fail(written.failure());
    environment_.out << path << "\n";
  }

  const Options& options_;
  Environment& environment_;
  syntax::ParseCache parse_cache_;
  int status_ = exit_success;
};

}  // namespace

int run_fmt(const Options& options, Environment& environment) {
  return Formatter(options, environment).run();
}

}  // namespace herdc::cli
