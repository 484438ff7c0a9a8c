#include "compiler/driver/fix.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <ostream>
#include <set>

#include "compiler/base/line_diff.h"
#include "compiler/base/replace_file.h"
#include "compiler/base/text.h"

namespace herdc::driver {
namespace {

using diagnostics::Edit;
using diagnostics::Fix;
using Texts = std::map<std::string, std::string>;  // of changed files, by path

constexpr int most_turns = 50;

/// A project with some texts that are not on the disk yet.
class Draft : public FileSystem {
 public:
  explicit Draft(std::unique_ptr<FileSystem> files) : files_(std::move(files)) {}

  FileStatus status(const std::string& path) const override {
    auto status = files_->status(path);
    if (const auto found = texts.find(path); found != texts.end()) status.size = found->second.size();
    return status;
  }
  Result<std::string> read(const std::string& path, std::uint64_t max_bytes) const override {
    const auto found = texts.find(path);
    return found == texts.end() ? files_->read(path, max_bytes) : Result<std::string>(found->second);
  }
  Result<std::vector<std::string>> list(const std::string& path) const override { return files_->list(path); }

  Texts texts;

 private:
  std::unique_ptr<FileSystem> files_;
};

/// One turn: every safe fix that does not touch the place of an earlier one.
class Turn {
 public:
  void add(const Found& found) {
    const auto& sources = found.run->compilation.sources;
    for (const auto& fix : found.diagnostic.fixes) {
      const auto edits = fix.safe ? found.run->edits_of(fix) : std::nullopt;
      if (!edits || !std::all_of(edits->begin(), edits->end(),
                                 [&](const Edit& edit) { return is_free(edit, *found.run); }))
        continue;
      for (const auto& edit : *edits) take(edit, sources);
      done.push_back(fmt::format("fixed {}{}: {} ({})\n", found.run->root,
                                 sources.place(found.diagnostic.span), fix.title,
                                 code_text(found.diagnostic.code)));
      return;
    }
  }

  Texts texts() const {
    Texts result;
    for (const auto& [path, file] : files_) {
      std::vector<Edit> edits(file.edits.begin(), file.edits.end());
      result[path] = diagnostics::edited(file.text, edits);
    }
    return result;
  }

  std::vector<std::string> done;

 private:
  struct ByPlace {
    bool operator()(const Edit& a, const Edit& b) const { return a.span.begin < b.span.begin; }
  };
  struct File {
    std::string text;
    std::set<Edit, ByPlace> edits;
  };

  bool is_free(const Edit& edit, const Run& run) const {
    const auto& own = run.compilation.program.files;
    if (std::none_of(own.begin(), own.end(), [&](const auto& file) { return file.id == edit.span.file; }))
      return false;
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

Turn next_turn(const Project& project, const Selection& selection, const Options& options,
               Environment& environment) {
  Turn turn;
  for (const auto& found : examine(project, options, environment).found)
    if (is_selected(found.diagnostic.code, selection)) turn.add(found);
  return turn;
}

/// What the edits of one file change, for `patch` and for people.
std::string patch(const std::string& path, const std::vector<Edit>& edits, const SourceMap& sources) {
  const auto& text = sources[edits.front().span.file].text;
  auto lines = split(unified_diff(path, text, diagnostics::edited(text, edits)), "\n");
  for (auto& line : lines) line = replace_all(printable(line), "\\u{9}", "\t");
  return join(lines, "\n");
}

}  // namespace

Status apply_fixes(Project& project, const Selection& selection, const Options& options,
                   Environment& environment) {
  auto owned = std::make_unique<Draft>(std::move(project.files));
  auto& draft = *owned;
  project.files = std::move(owned);
  std::set<Texts> known{{}};
  std::vector<std::string> done;
  for (int i = 0; i < most_turns; ++i) {
    auto turn = next_turn(project, selection, options, environment);
    auto texts = draft.texts;
    for (auto& [path, text] : turn.texts()) texts[path] = std::move(text);
    if (turn.done.empty() || !known.insert(texts).second) break;  // two fixes may undo each other
    draft.texts = std::move(texts);
    done.insert(done.end(), turn.done.begin(), turn.done.end());
  }
  for (const auto& [path, text] : draft.texts)
    if (const auto status = replace_file(path_in(project, path), text); !status) return status.failure();
  environment.err << join(done, "") << (done.empty() ? "" : "\n");
  return success();
}

bool upgrade_old_spellings(Project& project, const Run& run) {
  const auto& sources = run.compilation.sources;
  std::map<FileId, std::map<Span, Edit>> files;
  for (const auto& error : run.sink.sorted())
    if (error.code.number == catalog::renamed.code.number)
      for (const auto& edit : run.edits_of(error.fixes.front()).value_or(std::vector<Edit>{}))
        files[edit.span.file].emplace(edit.span, edit);
  if (files.empty()) return false;
  auto upgraded = std::make_unique<Draft>(std::move(project.files));
  for (const auto& [file, by_span] : files) {
    std::vector<Edit> edits;
    for (const auto& [span, edit] : by_span) edits.push_back(edit);
    upgraded->texts[sources[file].path] = diagnostics::edited(sources[file].text, edits);
  }
  project.files = std::move(upgraded);
  return true;
}

bool is_fixable(const Found& found) {
  const auto& own = found.run->compilation.program.files;
  const auto is_own = [&](const Edit& edit) {
    return std::ranges::any_of(own, [&](const auto& file) { return file.id == edit.span.file; });
  };
  return std::ranges::any_of(found.diagnostic.fixes, [&](const Fix& fix) {
    const auto edits = fix.safe ? found.run->edits_of(fix) : std::nullopt;
    return edits && std::ranges::all_of(*edits, is_own);
  });
}

std::string proposals(const Found& found) {
  std::string text;
  const auto& sources = found.run->compilation.sources;
  for (const auto& fix : found.diagnostic.fixes) {
    const auto edits = found.run->edits_of(fix);
    if (!edits || edits->front().span.file != edits->back().span.file) continue;
    const auto path = diagnostics::path_from(found.run->root, sources[edits->front().span.file].path);
    text += fmt::format("perhaps: {}\n{}", printable(fix.title), patch(path, *edits, sources));
  }
  return text;
}

}  // namespace herdc::driver
