#include <fmt/format.h>

#include <ostream>

#include "compiler/cli/commands.h"
#include "compiler/cli/project.h"
#include "compiler/output/paths.h"
#include "compiler/output/verify.h"
#include "compiler/support/base/text.h"
#include "compiler/support/diagnostics/render_text.h"

/// `herdc verify`: checks generated directories against their manifests, without reading the sources.
namespace herdc::cli {
namespace {

using output::Deviation;
using output::Directory;

std::string line(const Directory& tree, const Deviation& deviation) {
  std::vector<std::string> more;
  if (!deviation.owner.empty()) more.push_back(deviation.owner);
  if (!deviation.what.empty()) more.push_back(deviation.what);
  return fmt::format("{:<8} {}{}\n", deviation.kind, printable(tree.display_path(deviation.path)),
                     more.empty() ? "" : fmt::format("  ({})", printable(join(more, "; "))));
}

/// The contents of an output directory.
struct Trees {
  std::vector<Directory> trees;
  std::vector<Deviation> others;  ///< entries that are not generated directories
};

Result<Trees> find_trees(const Directory& directory) {
  Trees found;
  const auto names = directory.names();
  if (!names) return names.failure();
  for (const auto& name : *names) {
    const auto entry = directory.entry(name);
    if (!entry) return entry.failure();
    const bool is_directory = entry->kind == FileKind::directory;
    auto below = is_directory ? directory.open_below(name) : Result<Directory>(Failure{""});
    if (below && output::has_manifest(*below)) {
      found.trees.push_back(std::move(*below));
    } else if (is_directory) {
      found.others.push_back({"foreign", name + "/", "", fmt::format("it has no {}", output::manifest_name)});
    } else {
      found.others.push_back({"foreign", name});
    }
  }
  return found;
}

class VerifyCommand {
 public:
  VerifyCommand(const Options& options, Environment& environment)
      : options_(options), environment_(environment) {}

  int run() {
    for (const auto& path : options_.directories) verify_path(path);
    if (status_ == exit_findings) {
      environment_.out << "restore modified files with `git checkout` and missing files with `herdc build`; "
                          "to keep a change, make it in the sources\n";
    }
    return status_;
  }

 private:
  void raise_status(int code) { status_ = std::max(status_, code); }
  void fail(const std::string& message) { raise_status(report_fatal(message, environment_)); }

  void verify_path(const std::string& path) {
    const auto directory = Directory::open(path);
    if (!directory) return fail(directory.failure().message);
    if (output::has_manifest(*directory)) return verify(*directory);
    const auto found = find_trees(*directory);
    if (!found) return fail(found.failure().message);
    if (found->trees.empty()) {
      return fail(fmt::format("`{}` is not a generated directory: no {} found in it or its subdirectories",
                              path, output::manifest_name));
    }
    for (const auto& tree : found->trees) verify(tree);
    show(*directory, found->others);
  }

  void verify(const Directory& tree) {
    DiagnosticSink sink;
    const auto result = output::verify(tree, sink);
    if (!result) return fail(result.failure().message);
    if (!*result) {
      environment_.err << diagnostics::render_text(sink.sorted(), {}, text_style(options_, environment_));
      return raise_status(exit_findings);
    }
    const auto& [files, deviations] = **result;
    show(tree, deviations);
    const auto name = printable(tree.display_path());
    if (!deviations.empty()) {
      environment_.out << fmt::format("{}: {} from the manifest\n", name,
                                      count_noun(deviations.size(), "difference"));
    } else if (!options_.quiet) {
      environment_.out << fmt::format("{}: {} files match the manifest\n", name, files);
    }
  }

  void show(const Directory& tree, const std::vector<Deviation>& deviations) {
    for (const auto& deviation : deviations) environment_.out << line(tree, deviation);
    if (!deviations.empty()) raise_status(exit_findings);
  }

  const Options& options_;
  Environment& environment_;
  int status_ = exit_success;
};

}  // namespace

int run_verify(const Options& options, Environment& environment) {
  return VerifyCommand(options, environment).run();
}

}  // namespace herdc::cli
