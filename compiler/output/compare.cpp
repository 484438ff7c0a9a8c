#include "compiler/output/compare.h"

#include <fmt/format.h>

#include <map>
#include <optional>
#include <set>
#include <unordered_set>
#include <vector>

#include "compiler/base/hash.h"
#include "compiler/base/in_pieces.h"
#include "compiler/output/file_reader.h"
#include "compiler/output/in_order.h"
#include "compiler/output/paths.h"

namespace herdc::output {
namespace {

std::string_view kind_word(FileKind kind) {
  switch (kind) {
    case FileKind::directory:
      return "has become a directory";
    case FileKind::symlink:
      return "has become a symbolic link";
    case FileKind::other:
      return "has become a special file";
    default:
      return "was changed by hand";
  }
}

/// "`a` is", "`a` and 2 more files are".
std::string and_more(std::string_view path, std::size_t more, std::string_view verb) {
  auto text = fmt::format("`{}`", path);
  if (more > 0) text += fmt::format(" and {} more {}", more, more == 1 ? "file" : "files");
  return verb.empty() ? text : fmt::format("{} {}", text, verb);
}

class Comparer {
 public:
  Comparer(const Directory& tree, const Content& content, Comparison& comparison, DiagnosticSink& sink)
      : tree_(tree), reader_(tree), content_(content), found_(comparison), sink_(sink) {}

  Status run(bool free_core) {
    find_same(free_core);
    InOrder entries(found_.snapshot.entries);
    for (const auto& [path, file] : content_.files)
      if (const auto status = wanted(path, file, entries.find(path)); !status) return status;
    report_foreign();
    InOrder files(content_.files);
    for (const auto& [path, facts] : found_.manifest->files)
      if (files.find(path) == nullptr)
        if (const auto status = listed(path); !status) return status;
    for (const auto& [path, entry] : found_.snapshot.entries)
      if (entry.kind == FileKind::directory || files.find(path) == nullptr) others(path, entry);
    return success();
  }

 private:
  const Entry* standing(const std::string& path) const {
    const auto found = found_.snapshot.entries.find(path);
    return found == found_.snapshot.entries.end() ? nullptr : &found->second;
  }
  const FileFacts* facts_of(const std::string& path) const {
    const auto found = found_.manifest->files.find(path);
    return found == found_.manifest->files.end() ? nullptr : &found->second;
  }

  /// Most files of most builds, and most of what a comparison waits for.
  void find_same(bool free_core) {
    same_.reserve(content_.files.size());
    for (const auto& piece : in_pieces(
             content_.files, [&](auto begin, auto end) { return same_among(begin, end); }, free_core))
      same_.insert(piece.begin(), piece.end());
  }

  using File = std::map<std::string, NewFile>::const_iterator;
  std::vector<const NewFile*> same_among(File begin, File end) const {
    std::vector<const NewFile*> same;
    FileReader reader(tree_);
    InOrder entries(found_.snapshot.entries);
    for (auto file = begin; file != end; ++file) {
      const auto* entry = entries.find(file->first);
      if (entry != nullptr && entry->kind == FileKind::regular && entry->size == file->second.bytes.size() &&
          holds(file->first, file->second, reader))
        same.push_back(&file->second);
    }
    return same;
  }
  static bool holds(const std::string& path, const NewFile& file, FileReader& reader) {
    const auto bytes = reader.read(path);
    return bytes && *bytes == file.bytes;
  }

  /// One file of the new tree, and what stands in its place, if anything.
  Status wanted(const std::string& path, const NewFile& file, const Entry* entry) {
    if (entry == nullptr) return absent(path, file);
    if (entry->kind == FileKind::directory) return directory_in_the_way(path, file);
    if (entry->kind != FileKind::regular) return occupied(path, file, *entry), success();
    return regular(path, file, *entry);
  }

  Status absent(const std::string& path, const NewFile& file) {
    for (const auto& above : directories_above(path)) {
      const auto* entry = standing(above);
      if (entry != nullptr && entry->kind != FileKind::directory && facts_of(above) == nullptr)
        return in_the_way(above, path, file), success();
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
    if (theirs.empty())
      found_.changes.added.push_back(path);
    else
      foreign(and_more(tree_.shown(theirs[0]), theirs.size() - 1, theirs.size() > 1 ? "are" : "is"),
              and_more(tree_.shown(path), 0, ""), path, file);
    return success();
  }

  Status regular(const std::string& path, const NewFile& file, const Entry& entry) {
    if (same_.contains(&file)) return same_bytes(file, entry).push_back(path), success();
    const auto bytes = reader_.read(path);
    if (!bytes) return bytes.failure();
    if (path == manifest_name && replace_all(*bytes, "\r\n", "\n") == file.bytes)
      found_.changes.converted.insert(path);
    if (path == manifest_name || may_replace(path, *bytes))
      found_.changes.changed.push_back(path);
    else
      occupied(path, file, entry);
    return success();
  }

  std::vector<std::string>& same_bytes(const NewFile& file, const Entry& entry) {
    if (entry.mode == file.mode()) return found_.changes.unchanged;
    const bool executable = (entry.mode & 0111) != 0;
    return executable == file.executable ? found_.changes.modes : found_.changes.changed;
  }

  /// One file of the old manifest that the new tree does not have.
  Status listed(const std::string& path) {
    const auto* entry = standing(path);
    if (entry == nullptr || entry->kind == FileKind::directory) return success();
    if (entry->kind != FileKind::regular) return edited(path, *entry, {}), success();
    const auto bytes = reader_.read(path);
    if (!bytes) return bytes.failure();
    if (!may_replace(path, *bytes)) return edited(path, *entry, {}), success();
    found_.changes.removed.push_back(path);
    found_.removed_digests[path] = sha256(*bytes);
    return success();
  }

  void others(const std::string& path, const Entry& entry) {
    const bool directory = entry.kind == FileKind::directory;
    if (directory && found_.snapshot.own.contains(path)) return;
    if (!directory && facts_of(path) != nullptr) return;
    found_.changes.foreign.push_back(directory ? path + "/" : path);
  }

  /// Returns whether discarding `bytes` loses no manual edit. Records converted line endings.
  bool may_replace(const std::string& path, std::string_view bytes) {
    const auto origin = provenance(*found_.manifest, path, bytes);
    if (origin == Provenance::converted) found_.changes.converted.insert(path);
    return origin != Provenance::unknown;
  }

  void occupied(const std::string& path, const NewFile& file, const Entry& entry) {
    if (facts_of(path) != nullptr || path == manifest_name)
      edited(path, entry, file.origin);
    else
      in_the_way(path, path, file);
  }

  void edited(const std::string& path, const Entry& entry, Span origin) {
    const auto shown = tree_.shown(path);
    auto& diagnostic = sink_.report(catalog::generated_file_edited, {}, shown, kind_word(entry.kind));
    if (origin.known())
      diagnostic.with_note(origin, "it is generated from here: make the change there to keep it");
    diagnostic.with_hint(fmt::format("put it back: `git checkout -- {}`", shown))
        .with_hint(fmt::format("or delete it, to have it written anew: `rm {}`", shown));
  }

  /// One thing may stand in the way of many files: it is reported once, when all of them are known.
  void in_the_way(const std::string& path, const std::string& wanted, const NewFile& file) {
    blocked_[path].push_back({wanted, &file});
  }

  void report_foreign() {
    for (const auto& [path, files] : blocked_)
      foreign(and_more(tree_.shown(path), 0, "is"),
              and_more(tree_.shown(files[0].path), files.size() - 1, ""), files[0].path, *files[0].file);
  }

  void foreign(const std::string& theirs, const std::string& ours, const std::string& wanted,
               const NewFile& file) {
    auto& diagnostic = sink_.report(catalog::foreign_file_in_the_way, {}, theirs, ours);
    if (file.origin.known()) diagnostic.with_note(file.origin, fmt::format("`{}` comes from here", wanted));
    diagnostic.with_hint("move it elsewhere, or delete it: herdc replaces only what it has written itself");
  }

  const Directory& tree_;
  FileReader reader_;
  const Content& content_;
  Comparison& found_;
  DiagnosticSink& sink_;
  std::unordered_set<const NewFile*> same_;  ///< stand there byte for byte
  struct Blocked {
    std::string path;
    const NewFile* file;
  };
  std::map<std::string, std::vector<Blocked>> blocked_;
};

/// Null after a diagnostic.
Result<std::shared_ptr<const Manifest>> manifest_of(const Directory& tree, const Seen& seen,
                                                    DiagnosticSink& sink) {
  if (auto known = seen.manifest_of(tree)) return known;
  auto manifest = read_manifest(tree, sink);
  if (!manifest) return manifest.failure();
  return *manifest ? std::make_shared<const Manifest>(std::move(**manifest)) : nullptr;
}

}  // namespace

Result<Comparison> compare(const Directory& tree, const Content& content, const Seen& seen,
                           DiagnosticSink& sink, bool free_core) {
  Comparison comparison;
  auto manifest = manifest_of(tree, seen, sink);
  if (!manifest) return manifest.failure();
  if (!*manifest) return comparison;
  comparison.manifest = std::move(*manifest);
  auto snapshot = take_snapshot(tree, own_directories(*comparison.manifest, content));
  if (!snapshot) return snapshot.failure();
  comparison.snapshot = std::move(*snapshot);
  if (const auto status = Comparer(tree, content, comparison, sink).run(free_core); !status)
    return status.failure();
  return comparison;
}

}  // namespace herdc::output
