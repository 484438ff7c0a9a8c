#include "compiler/output/verify.h"

#include <fmt/format.h>

#include <ostream>

#include "compiler/base/text.h"
#include "compiler/diagnostics/render_text.h"
#include "compiler/driver/commands.h"
#include "compiler/driver/project.h"
#include "compiler/output/paths.h"

/// `herdc verify`: generated trees against their manifests, where the sources are not at hand or not trusted.
namespace herdc::driver {
namespace {

using output::Deviation;
using output::Directory;

std::string line(const Directory& tree, const Deviation& deviation) {
  std::vector<std::string> more;
  if (!deviation.owner.empty()) more.push_back(deviation.owner);
  if (!deviation.what.empty()) more.push_back(deviation.what);
  return fmt::format("{:<8} {}{}\n", deviation.kind, printable(tree.shown(deviation.path)),
                     more.empty() ? "" : fmt::format("  ({})", printable(join(more, "; "))));
}

/// What is to be looked at in one DIR: itself, or the trees of several clusters below it.
struct Trees {
  std::vector<Directory> trees;
  std::vector<Deviation> others;  ///< beside the trees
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
    if (below && output::has_manifest(*below))
      found.trees.push_back(std::move(*below));
    else if (is_directory)
      found.others.push_back({"foreign", name + "/", "", fmt::format("it has no {}", output::manifest_name)});
    else
      found.others.push_back({"foreign", name});
  }
  return found;
}

class VerifyCommand {
 public:
  VerifyCommand(const Options& options, Environment& environment)
      : options_(options), environment_(environment) {}

  int run() {
    for (const auto& path : options_.directories) look_at(path);
    if (code_ == exit_findings)
      environment_.out
          << "`git checkout` takes back what was changed here, and `herdc build` writes what is missing; a "
             "change that shall stay belongs into the sources\n";
    return code_;
  }

 private:
  void end_with(int code) { code_ = std::max(code_, code); }
  void fail(const std::string& message) { end_with(could_not_run(message, environment_)); }

  void look_at(const std::string& path) {
    const auto directory = Directory::open(path);
    if (!directory) return fail(directory.failure().message);
    if (output::has_manifest(*directory)) return verify(*directory);
    const auto found = find_trees(*directory);
    if (!found) return fail(found.failure().message);
    if (found->trees.empty())
      return fail(fmt::format("`{}` is no generated tree, and none is in it: there is no {}", path,
                              output::manifest_name));
    for (const auto& tree : found->trees) verify(tree);
    show(*directory, found->others);
  }

  void verify(const Directory& tree) {
    DiagnosticSink sink;
    const auto result = output::verify(tree, sink);
    if (!result) return fail(result.failure().message);
    if (!*result) {
      environment_.err << diagnostics::render_text(sink.sorted(), {}, text_style(options_, environment_));
      return end_with(exit_findings);
    }
    const auto& [files, deviations] = **result;
    show(tree, deviations);
    const auto name = printable(tree.shown());
    if (!deviations.empty())
      environment_.out << fmt::format("{}: {} not as herdc left it\n", name, deviations.size());
    else if (!options_.quiet)
      environment_.out << fmt::format("{}: {} files are as herdc wrote them\n", name, files);
  }

  void show(const Directory& tree, const std::vector<Deviation>& deviations) {
    for (const auto& deviation : deviations) environment_.out << line(tree, deviation);
    if (!deviations.empty()) end_with(exit_findings);
  }

  const Options& options_;
  Environment& environment_;
  int code_ = exit_fine;
};

}  // namespace

int verify(const Options& options, Environment& environment) {
  return VerifyCommand(options, environment).run();
}

}  // namespace herdc::driver
