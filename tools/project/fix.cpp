#include "tools/project/fix.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "compiler/support/base/line_diff.h"
#include "compiler/support/base/overlay_file_system.h"
#include "compiler/support/base/text.h"
#include "compiler/support/diagnostics/render_text.h"
#include "compiler/support/platform/disk.h"

namespace herdc::tools {
namespace {

using diagnostics::Edit;
using diagnostics::Fix;
using FileContents = std::map<std::string, std::string>;  // new contents by path

constexpr int max_passes = 50;

/// Returns whether `edit` is in a file that `--fix` may change: a source of the project, or an ignore file.
/// herd.lock pins the files of packages.
bool is_editable(const Edit& edit, const pipeline::Compilation& c) {
  if (std::ranges::count(c.program.files, edit.span.file, &ast::File::id) > 0) return true;
  const auto& path = c.sources[edit.span.file].path;
  const auto has_file = [&](const auto& package) { return is_within(path, package.first); };
  return path.ends_with(".dockerignore") && std::ranges::none_of(c.program.packages, has_file);
}

/// One pass of `--fix`: collects the safe fixes that do not overlap.
class FixPass {
 public:
  void add(const CheckedDiagnostic& found) {
    const auto& sources = found.run->compilation.sources;
    for (const auto& fix : found.diagnostic.fixes) {
      const auto edits = fix.safe ? found.run->resolve_fix(fix) : std::nullopt;
      if (!edits || !std::all_of(edits->begin(), edits->end(),
                                 [&](const Edit& edit) { return is_free(edit, *found.run); })) {
        continue;
      }
      for (const auto& edit : *edits) take(edit, sources);
      done.push_back(fmt::format("fixed {}{}: {} ({})\n", found.run->root,
                                 sources.place(found.diagnostic.span), fix.title,
                                 code_text(found.diagnostic.code)));
      return;
    }
  }

  FileContents contents() const {
    FileContents result;
    for (const auto& [path, file] : files_) {
      std::vector<Edit> edits(file.edits.begin(), file.edits.end());
      result[path] = diagnostics::edited(file.text, edits);
    }
    return result;
  }

  std::vector<std::string> done;

 private:
  struct ByOffset {
    bool operator()(const Edit& a, const Edit& b) const { return a.span.begin < b.span.begin; }
  };
  struct File {
    std::string text;
    std::set<Edit, ByOffset> edits;
  };

  bool is_free(const Edit& edit, const CompiledProject& run) const {
    if (!is_editable(edit, run.compilation)) return false;
    const auto file = files_.find(run.compilation.sources[edit.span.file].path);
    return file == files_.end() ||
           std::none_of(file->second.edits.begin(), file->second.edits.end(), [&](const Edit& other) {
             return edit.span.begin <= other.span.end && other.span.begin <= edit.span.end;
           });
  }

  void take(const Edit& edit, const SourceMap& sources) {
    auto& file = files_[sources[edit.span.file].path];
    if (file.edits.empty()) file.text = sources[edit.span.file].text;
    file.edits.insert(edit);
  }

  std::map<std::string, File> files_;
};

FixPass next_pass(const Project& project, const CompileSettings& settings) {
  FixPass pass;
  for (const auto& found : check_project(project, settings).found) {
    if (is_selected(found.diagnostic.code, settings.selection)) pass.add(found);
  }
  return pass;
}

/// Renders the edits of one file as a unified diff.
std::string patch(const std::string& path, const std::vector<Edit>& edits, const SourceMap& sources) {
  const auto& text = sources[edits.front().span.file].text;
  auto lines = split(unified_diff(path, text, diagnostics::edited(text, edits)), "\n");
  for (auto& line : lines) line = replace_all(printable(line), "\\u{9}", "\t");
  return join(lines, "\n");
}

}  // namespace

Result<std::vector<std::string>> apply_fixes(Project& project, const CompileSettings& settings) {
  auto owned = std::make_unique<OverlayFileSystem>(std::move(project.files));
  auto& overlay = *owned;
  project.files = std::move(owned);
  std::set<FileContents> known{{}};
  std::vector<std::string> done;
  for (int i = 0; i < max_passes; ++i) {
    auto pass = next_pass(project, settings);
    auto contents = overlay.contents;
    for (auto& [path, text] : pass.contents()) contents[path] = std::move(text);
    if (pass.done.empty() || !known.insert(contents).second) break;  // two fixes may undo each other
    overlay.contents = std::move(contents);
    done.insert(done.end(), pass.done.begin(), pass.done.end());
  }
  for (const auto& [path, text] : overlay.contents) {
    if (const auto status = platform::replace_file({project.root, path}, text); !status) {
      return status.failure();
    }
  }
  return done;
}

bool is_fixable(const CheckedDiagnostic& found) {
  const auto is_own = [&](const Edit& edit) { return is_editable(edit, found.run->compilation); };
  return std::ranges::any_of(found.diagnostic.fixes, [&](const Fix& fix) {
    const auto edits = fix.safe ? found.run->resolve_fix(fix) : std::nullopt;
    return edits && std::ranges::all_of(*edits, is_own);
  });
}

std::string suggested_patches(const CheckedDiagnostic& found) {
  std::string text;
  const auto& sources = found.run->compilation.sources;
  for (const auto& fix : found.diagnostic.fixes) {
    const auto edits = found.run->resolve_fix(fix);
    if (!edits || edits->front().span.file != edits->back().span.file) continue;
    const auto path = diagnostics::path_from(found.run->root, sources[edits->front().span.file].path);
    text += fmt::format("suggested fix: {}\n{}", printable(fix.title), patch(path, *edits, sources));
  }
  return text;
}

}  // namespace herdc::tools
