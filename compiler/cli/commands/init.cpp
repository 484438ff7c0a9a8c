#include <fmt/format.h>

#include <ostream>

#include "compiler/cli/commands.h"
#include "compiler/cli/project.h"
#include "compiler/platform/disk.h"
#include "herdc/embedded_first_cluster.h"

namespace herdc::cli {

namespace {

/// Returns the contents of a template file. Drops the host ordinals from herd.lock, because the user will
/// rename the hosts.
std::string template_contents(std::string_view path, std::string_view bytes) {
  if (path != pipeline::lock_file) return std::string(bytes);
  DiagnosticSink sink;
  auto lock = sema::parse_lock(bytes, FileId{}, sink);
  lock.ordinals.clear();
  return sema::write_lock(lock);
}

}  // namespace

int run_init(const Options& options, Environment& environment) {
  if (const auto made = platform::make_directories(options.directory); !made)
    return report_fatal(made.failure().message, environment);
  const auto directory = environment.open(options.directory);
  if (!directory) return report_fatal(directory.failure().message, environment);
  for (const auto& file : embedded::first_cluster)
    if ((*directory)->status(std::string(file.path)).kind != FileKind::missing)
      return report_fatal(fmt::format("`{}` already exists; nothing was written", file.path), environment);
  for (const auto& file : embedded::first_cluster) {
    const auto path = options.directory == "." ? std::string(file.path)
                                               : fmt::format("{}/{}", options.directory, file.path);
    const auto created = platform::create_file(path, template_contents(file.path, file.bytes));
    if (!created) return report_fatal(created.failure().message, environment);
    environment.out << fmt::format("wrote {}\n", path);
  }
  const auto prefix = options.directory == "." ? "" : options.directory + "/";
  environment.out << fmt::format(
      "Next, set the host name and address in cluster.herd, then run: herdc deploy {}cluster.herd\n", prefix);
  return exit_success;
}

}  // namespace herdc::cli
