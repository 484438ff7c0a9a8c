#include "compiler/tools/project/project.h"

#include <fmt/format.h>

#include "compiler/support/base/overlay_file_system.h"

namespace herdc::tools {

std::string path_in(const Project& project, std::string_view name) {
  return project.root == "." ? std::string(name) : fmt::format("{}/{}", project.root, name);
}

std::unique_ptr<CompiledProject> compile_project(const Project& project, const CompileSettings& settings,
                                                 ProvenanceGraph* origins) {
  auto run = std::make_unique<CompiledProject>();
  run->root = path_in(project, "");
  run->sink.set_today(settings.today);
  run->sink.hide(hidden_codes(settings.selection));
  const pipeline::Inputs inputs{*project.files,
                                pipeline::standard_library(),
                                project.entry,
                                settings.choices,
                                settings.limits,
                                origins,
                                enabled_optional_rules(settings.selection)};
  pipeline::compile_into(run->compilation, inputs, settings.last, run->sink, settings.observe);
  // Recompile without provenance, so that errors look the same as in other commands.
  if (origins != nullptr && run->sink.has_errors()) return compile_project(project, settings);
  return run;
}

bool upgrade_old_spellings(Project& project, const CompiledProject& run) {
  using diagnostics::Edit;
  const auto& sources = run.compilation.sources;
  std::map<FileId, std::map<Span, Edit>> files;
  for (const auto& error : run.sink.sorted())
    if (error.code.number == catalog::renamed.code.number ||
        error.code.number == catalog::removed_installer_field.code.number)
      for (const auto& edit : run.resolve_fix(error.fixes.front()).value_or(std::vector<Edit>{}))
        files[edit.span.file].emplace(edit.span, edit);
  if (files.empty()) return false;
  auto upgraded = std::make_unique<OverlayFileSystem>(std::move(project.files));
  for (const auto& [file, by_span] : files) {
    std::vector<Edit> edits;
    for (const auto& [span, edit] : by_span) edits.push_back(edit);
    upgraded->contents[sources[file].path] = diagnostics::edited(sources[file].text, edits);
  }
  project.files = std::move(upgraded);
  return true;
}

}  // namespace herdc::tools
