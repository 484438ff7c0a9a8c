#include "tools/lsp/workspace.h"

#include <filesystem>

#include "compiler/support/base/memory_file_system.h"
#include "compiler/support/base/overlay_file_system.h"
#include "compiler/support/platform/git.h"
#include "compiler/support/platform/repository.h"
#include "tools/lsp/draft.h"
#include "tools/lsp/remembered_contexts.h"

namespace herdc::lsp {

std::string relative_to(const std::string& root, const std::string& absolute) {
  return std::filesystem::path(absolute).lexically_normal().lexically_relative(root).string();
}

const std::deque<Index>& Analysis::indexes() {
  if (built_indexes.empty()) {
    for (const auto& run : check.runs) {
      if (run->compilation.session != nullptr) built_indexes.emplace_back(run->compilation);
    }
  }
  return built_indexes;
}

std::vector<tools::CompileSettings> Analysis::environments() const {
  std::vector<tools::CompileSettings> all;
  for (const auto& name : check.environments) all.emplace_back(settings).choices.environment = name;
  return all;
}

bool declares_cluster(const Analysis& analysis) {
  for (const auto& file : analysis.check.runs.front()->compilation.program.files) {
    for (const auto& item : file.items) {
      if (const auto* block = std::get_if<ast::Block>(&item.node);
          block != nullptr && block->kind.text == "cluster") {
        return true;
      }
    }
  }
  return false;
}

std::unique_ptr<tools::CompiledProject> compile_for_completion(const tools::Project& project,
                                                               const std::string& path,
                                                               std::uint32_t offset) {
  tools::CompileSettings settings{.last = pipeline::Phase::model, .loads_whole_library = true};
  auto run = tools::compile_project(project, settings);
  const auto& compilation = run->compilation;
  if (compilation.session == nullptr) return run;
  const auto& environments = compilation.session->evaluator().symbols().project->environments;
  if (environments.empty()) return run;
  const Span point{compilation.sources.find(path).value_or(FileId{}), offset, offset};
  const auto around =
      std::ranges::find_if(environments, [&](const auto* one) { return touches(one->body->span, point); });
  settings.choices.environment = (around != environments.end() ? *around : environments.front())->name.text;
  return tools::compile_project(project, settings);
}

void Workspace::invalidate() {
  analyses_.clear();
  disks_.clear();
}

void Workspace::edit(const std::string& path, Range range, std::string_view replacement) {
  auto edit = apply_edit(documents.at(path), range, replacement);
  for (auto& [entry, known] : analyses_) {
    edit.replaced.path = relative_to(known.complete.project.root, path);
    known.edits.push_back(edit);
    known.draft.reset();
  }
}

tools::Project Workspace::open(const std::string& entry, const Buffers& edits) const {
  const auto root = std::filesystem::path(entry).parent_path().string();
  auto& disk = disks_[root];
  if (disk == nullptr) {
    auto tree = platform::open_working_tree(root, environment_);
    disk =
        std::make_unique<RememberedContexts>(tree ? std::move(*tree) : std::make_unique<MemoryFileSystem>());
  }
  auto files = std::make_unique<OverlayFileSystem>(*disk);
  files->contents = edits;
  // A document outside the root counts only if it is a file of the same repository.
  for (const auto& [path, text] : documents) {
    if (const auto relative = relative_to(root, path);
        levels_up(relative) == 0 || files->status(relative).kind == FileKind::regular) {
      files->contents.emplace(relative, text);
    }
  }
  return {root, base_name(entry), std::move(files)};
}

Analysis& Workspace::analyze(const std::string& entry) {
  if (const auto known = analyses_.find(entry); known != analyses_.end()) {
    if (known->second.edits.empty()) return known->second.complete;
    analyses_.erase(known);
  }
  auto project = open(entry);
  tools::CompileSettings settings;
  if (auto selection = tools::read_settings(*project.files)) settings.selection = std::move(*selection);
  auto check = tools::check_project(project, settings);
  return analyses_.emplace(entry, Known{{std::move(project), std::move(settings), std::move(check)}})
      .first->second.complete;
}

const Analysis& Workspace::analyze_quickly(const std::string& entry) {
  const auto found = analyses_.find(entry);
  if (found == analyses_.end()) return analyze(entry);
  auto& known = found->second;
  const auto& complete = known.complete;
  if (known.draft) return *known.draft;
  if (known.edits.empty() || complete.check.runs.size() == 1) return analyze(entry);
  // Changing the environment would lose what the earlier drafts have found.
  const auto environment = choose_environment(complete.check, known.edits);
  if (!environment || known.environment.value_or(*environment) != *environment) return analyze(entry);
  known.environment = environment;

  auto project = open(entry);
  auto check = check_draft(project, complete.settings, *environment, complete.check, known.edits);
  if (!check) return analyze(entry);
  return known.draft.emplace(Analysis{std::move(project), complete.settings, std::move(*check), known.edits});
}

std::string Workspace::find_entry(const std::string& path) {
  const auto imports = [&](const std::string& entry) {
    const auto& analysis = analyze_quickly(entry);
    return analysis.check.runs.front()
        ->compilation.sources.find(relative_to(analysis.project.root, path))
        .has_value();
  };
  for (auto directory = std::filesystem::path(path); directory.has_relative_path();) {
    directory = directory.parent_path();
    const auto entry = (directory / tools::default_entry).string();
    std::error_code ignored;
    if (entry == path ||
        ((documents.contains(entry) || std::filesystem::is_regular_file(entry, ignored)) && imports(entry))) {
      return entry;
    }
  }
  for (const auto& [other, text] : documents) {
    if (other != path && other.ends_with(".herd") && imports(other) &&
        declares_cluster(analyze_quickly(other))) {
      return other;
    }
  }
  return path;
}

tools::CompiledProject* Workspace::baseline(const Analysis& analysis, tools::CompileSettings settings,
                                            const tools::CompiledProject& now) {
  const auto& project = analysis.project;
  const auto commit = platform::commit_id(project.root, "HEAD", environment_);
  if (commit.empty()) return nullptr;
  auto& known = baselines_[{join_path(project.root, project.entry), settings.choices.environment}];
  if (known.commit != commit) {
    tools::Notes ignored;
    auto files = platform::open_revision(project.root, commit, ignored, environment_);
    if (!files) return nullptr;
    tools::Project committed{project.root, project.entry, std::move(*files)};
    settings.records_provenance = true;
    known = {commit, tools::compile_baseline(committed, "HEAD", settings, now, ignored)};
  }
  return known.traced->sink.has_errors() ? nullptr : known.traced.get();
}

}  // namespace herdc::lsp
