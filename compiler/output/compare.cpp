#include "compiler/output/compare.h"

#include <fmt/format.h>

#include <map>
#include <optional>
#include <set>
#include <unordered_set>
#include <vector>

#include "compiler/formats/artifact/advice.h"
#include "compiler/output/paths.h"
#include "compiler/output/snapshot.h"
#include "compiler/output/verify.h"
#include "compiler/support/base/hash.h"
#include "compiler/support/base/parallel.h"
#include "compiler/support/base/text.h"

namespace herdc::output {
namespace {

std::string_view describe_modification(FileKind kind) {
  switch (kind) {
    case FileKind::directory:
      return "was replaced by a directory";
    case FileKind::symlink:
      return "was replaced by a symbolic link";
    case FileKind::other:
      return "was replaced by a special file";
    default:
      return "was edited manually";
  }
}

/// Formats "`a`" or "`a` and 2 more files".
std::string and_more(std::string_view path, std::size_t more) {
  auto text = fmt::format("`{}`", path);
  if (more > 0) text += fmt::format(" and {} more {}", more, more == 1 ? "file" : "files");
  return text;
}

/// Reports an error and returns false if `tree`, which has no manifest, is in use for something else. A
/// directory that has only lost its manifest is accepted, and so is a new repository or file system.
bool check_not_in_use(const Directory& tree, const Snapshot& snapshot, const Content& content,
                      DiagnosticSink& sink) {
  std::vector<std::string> others;
  for (const auto& [path, entry] : snapshot.entries) {
    if (content.files.contains(path) || snapshot.own.contains(path)) continue;
    if (path == ".git" || path == "lost+found" || is_stage_name(path)) continue;
    if (is_unexpected(path, snapshot)) others.push_back(path);
  }
  if (others.empty()) return true;
  sink.report(catalog::directory_not_generated, {}, tree.display_path(),
              and_more(printable(others.front()), others.size() - 1))
      .with_hint("choose another output directory with `-o`, or move these files")
      .with_hint(fmt::format("if herdc generated the directory, restore `{}` from git", manifest_name));
  return false;
}

class Comparer {
 public:
  Comparer(const Directory& tree, const Content& content, Comparison& comparison, DiagnosticSink& sink)
      : tree_(tree), reader_(tree), content_(content), found_(comparison), sink_(sink) {}

  Status run() {
    find_identical();
    for (const auto& [path, file] : content_.files) {
      if (const auto status = classify(path, file, entry_at(path)); !status) return status;
    }
    report_foreign();
    for (const auto& [path, facts] : found_.manifest.files) {
      if (!content_.files.contains(path)) {
        if (const auto status = classify_obsolete(path); !status) return status;
      }
    }
    for (const auto& [path, entry] : found_.snapshot.entries) {
      if (entry.kind == FileKind::directory || !content_.files.contains(path)) {
        classify_unmanaged(path, entry);
      }
    }
    return success();
  }

 private:
  const Entry* entry_at(const std::string& path) const {
    const auto found = found_.snapshot.entries.find(path);
    return found == found_.snapshot.entries.end() ? nullptr : &found->second;
  }
  const ManifestEntry* facts_of(const std::string& path) const {
    const auto found = found_.manifest.files.find(path);
    return found == found_.manifest.files.end() ? nullptr : &found->second;
  }

  /// Finds the files that are already on disk with the right contents. Reading them dominates the run time.
  void find_identical() {
    std::vector<std::pair<const std::string*, const NewFile*>> candidates;
    for (const auto& [path, file] : content_.files) {
      if (const auto* entry = entry_at(path);
          entry != nullptr && entry->kind == FileKind::regular && entry->size == file.bytes.size()) {
        candidates.emplace_back(&path, &file);
      }
    }
    parallel_for_batches(candidates.size(), [&](std::size_t begin, std::size_t end) {
      FileReader reader(tree_);
      for (auto i = begin; i < end; ++i) {
        auto& [path, file] = candidates[i];
        if (const auto bytes = reader.read(*path); !bytes || *bytes != file->bytes) file = nullptr;
      }
    });
    for (const auto& [path, file] : candidates) {
      if (file != nullptr) identical_.insert(file);
    }
  }

  /// Classifies a desired file. `entry` is the entry at its path, or null.
  Status classify(const std::string& path, const NewFile& file, const Entry* entry) {
    if (entry == nullptr) return classify_missing(path, file);
    if (entry->kind == FileKind::directory) return directory_in_the_way(path, file);
    if (entry->kind != FileKind::regular) return report_occupied(path, file, *entry), success();
    return regular(path, file, *entry);
  }

  Status classify_missing(const std::string& path, const NewFile& file) {
    for (const auto& above : directories_above(path)) {
      const auto* entry = entry_at(above);
      if (entry != nullptr && entry->kind != FileKind::directory && facts_of(above) == nullptr) {
        return in_the_way(above, path, file), success();
      }
    }
    found_.changes.added.push_back(path);
    return success();
  }

  Status directory_in_the_way(const std::string& path, const NewFile& file) {
    if (found_.snapshot.foreign_directories.contains(path)) return in_the_way(path, path, file), success();
    std::vector<std::string> theirs;
    for (auto below = found_.snapshot.entries.upper_bound(path + "/");
         below != found_.snapshot.entries.end() && below->first.starts_with(path + "/"); ++below) {
      const bool ours = facts_of(below->first) != nullptr || found_.snapshot.own.contains(below->first);
      if (!ours) theirs.push_back(below->first);
    }
    if (theirs.empty()) {
      found_.changes.added.push_back(path);
    } else {
      foreign(and_more(tree_.display_path(theirs[0]), theirs.size() - 1),
              and_more(tree_.display_path(path), 0), path, file);
    }
    return success();
  }

  Status regular(const std::string& path, const NewFile& file, const Entry& entry) {
    if (identical_.contains(&file)) return same_bytes(file, entry).push_back(path), success();
    const auto bytes = reader_.read(path);
    if (!bytes) return bytes.failure();
    if (path == manifest_name && replace_all(*bytes, "\r\n", "\n") == file.bytes) {
      found_.changes.converted.insert(path);
    }
    if (path == manifest_name || may_replace(path, *bytes)) {
      found_.changes.changed.push_back(path);
    } else {
      report_occupied(path, file, entry);
    }
    return success();
  }

  std::vector<std::string>& same_bytes(const NewFile& file, const Entry& entry) {
    if (entry.mode == file.mode()) return found_.changes.unchanged;
    const bool executable = (entry.mode & 0111) != 0;
    return executable == file.executable ? found_.changes.modes : found_.changes.changed;
  }

  /// Classifies a file of the old manifest that is no longer generated.
  Status classify_obsolete(const std::string& path) {
    const auto* entry = entry_at(path);
    if (entry == nullptr || entry->kind == FileKind::directory) return success();
    if (entry->kind != FileKind::regular) return report_edited(path, *entry, {}), success();
    const auto bytes = reader_.read(path);
    if (!bytes) return bytes.failure();
    if (!may_replace(path, *bytes)) return report_edited(path, *entry, {}), success();
    found_.changes.removed.push_back(path);
    found_.removed_digests[path] = sha256(*bytes);
    return success();
  }

  void classify_unmanaged(const std::string& path, const Entry& entry) {
    const bool directory = entry.kind == FileKind::directory;
    if (directory && found_.snapshot.own.contains(path)) return;
    if (!directory && facts_of(path) != nullptr) return;
    found_.changes.foreign.push_back(directory ? path + "/" : path);
  }

  /// Returns whether discarding `bytes` loses no manual edit. Records converted line endings.
  bool may_replace(const std::string& path, std::string_view bytes) {
    const auto origin = provenance(found_.manifest, path, bytes);
    if (origin == Provenance::converted) found_.changes.converted.insert(path);
    return origin != Provenance::unknown;
  }

  void report_occupied(const std::string& path, const NewFile& file, const Entry& entry) {
    if (facts_of(path) != nullptr || path == manifest_name) {
      report_edited(path, entry, file.origin);
    } else {
      in_the_way(path, path, file);
    }
  }

  void report_edited(const std::string& path, const Entry& entry, Span origin) {
    const auto display_path = tree_.display_path(path);
    auto& diagnostic =
        sink_.report(catalog::generated_file_edited, {}, display_path, describe_modification(entry.kind));
    if (origin.known()) {
      diagnostic.with_note(origin, "generated from here; edit this source to keep the change");
    }
    diagnostic.with_hint(artifact::advice("restore it: `git checkout -- {}`", display_path))
        .with_hint(artifact::advice("or delete it, so that it is regenerated: `rm {}`", display_path));
  }

  /// Defers the error, so that an entry that blocks many files is reported once.
  void in_the_way(const std::string& path, const std::string& wanted, const NewFile& file) {
    blocked_[path].push_back({wanted, &file});
  }

  void report_foreign() {
    for (const auto& [path, files] : blocked_) {
      foreign(and_more(tree_.display_path(path), 0),
              and_more(tree_.display_path(files[0].path), files.size() - 1), files[0].path, *files[0].file);
    }
  }

  void foreign(const std::string& theirs, const std::string& ours, const std::string& wanted,
               const NewFile& file) {
    auto& diagnostic = sink_.report(catalog::foreign_file_in_the_way, {}, theirs, ours);
    if (file.origin.known()) {
      diagnostic.with_note(file.origin, fmt::format("`{}` is generated from here", wanted));
    }
    diagnostic.with_hint("move or delete it; herdc only overwrites files that it generated");
  }

  const Directory& tree_;
  FileReader reader_;
  const Content& content_;
  Comparison& found_;
  DiagnosticSink& sink_;
  std::unordered_set<const NewFile*> identical_;  ///< already on disk with the right contents
  struct Blocked {
    std::string path;
    const NewFile* file;
  };
  std::map<std::string, std::vector<Blocked>> blocked_;
};

}  // namespace

Result<Comparison> compare(const Directory& tree, const Content& content, DiagnosticSink& sink) {
  Comparison comparison;
  auto manifest = read_manifest(tree, sink);
  if (!manifest) return manifest.failure();
  if (!*manifest) return comparison;
  const auto& own_version = content.manifest.facts.herdc_version;
  if (!check_not_newer(**manifest, own_version, tree.display_path(manifest_name), sink)) return comparison;
  comparison.manifest = std::move(**manifest);
  auto snapshot = take_snapshot(tree, own_directories(comparison.manifest, content));
  if (!snapshot) return snapshot.failure();
  comparison.snapshot = std::move(*snapshot);
  if (!has_manifest(tree) && !check_not_in_use(tree, comparison.snapshot, content, sink)) return comparison;
  if (const auto status = Comparer(tree, content, comparison, sink).run(); !status) return status.failure();
  return comparison;
}

}  // namespace herdc::output
