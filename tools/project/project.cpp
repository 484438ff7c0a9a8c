#include "tools/project/project.h"

#include <fmt/format.h>

#include "compiler/support/platform/disk.h"

namespace herdc::tools {

std::string path_in(const Project& project, std::string_view name) {
  return project.root == "." ? std::string(name) : fmt::format("{}/{}", project.root, name);
}

Status write_lock_file(const Project& project, const sema::Lock& lock) {
  const auto replaced =
      platform::replace_file({project.root, std::string(pipeline::lock_file)}, sema::write_lock(lock));
  if (!replaced) return replaced;
  const auto directory = platform::Directory::open(project.root + "/.");  // the root may be a link
  return directory ? directory->sync() : Status(directory.failure());
}

std::unique_ptr<CompiledProject> compile_project(const Project& project, CompileSettings settings) {
  auto run = std::make_unique<CompiledProject>();
  run->root = path_in(project, "");
  run->sink.set_today(settings.today);
  run->sink.tolerate_harm(settings.tolerates_harm);
  run->sink.hide(hidden_codes(settings.selection));
  const pipeline::Inputs inputs{*project.files,
                                pipeline::standard_library(),
                                project.entry,
                                settings.choices,
                                settings.limits,
                                settings.records_provenance ? &run->origins : nullptr,
                                enabled_optional_rules(settings.selection),
                                settings.loads_whole_library};
  pipeline::compile_into(run->compilation, inputs, settings.last, run->sink, settings.observe);
  if (!settings.records_provenance || !run->sink.has_errors()) return run;
  // Recompile without provenance, so that errors look the same as in other commands.
  settings.records_provenance = false;
  return compile_project(project, settings);
}

std::unique_ptr<CompiledProject> trace(const Project& project, CompileSettings settings) {
  settings.records_provenance = true;
  return compile_project(project, settings);
}

}  // namespace herdc::tools
