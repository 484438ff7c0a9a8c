#include "compiler/output/verify.h"

#include <fmt/format.h>

#include <algorithm>

#include "compiler/base/hash.h"
#include "compiler/output/compare.h"
#include "compiler/output/file_reader.h"
#include "compiler/output/paths.h"

namespace herdc::output {
namespace {

/// Written by scripts of the tree, and by no build.
bool is_of_scripts(const std::string& path) {
  return path == builds_name || path == bundle_directory ||
         path.starts_with(std::string(bundle_directory) + "/");
}

std::string kind_problem(FileKind kind) {
  if (kind == FileKind::directory) return "it is a directory";
  return kind == FileKind::symlink ? "it is a symbolic link" : "it is a special file";
}

class Verifier {
 public:
  Verifier(const Directory& tree, const Manifest& manifest, const Snapshot& snapshot)
      : reader_(tree), manifest_(manifest), snapshot_(snapshot) {}

  Result<std::vector<Deviation>> run() {
    for (const auto& [path, facts] : manifest_.files)
      if (const auto status = listed(path, facts); !status) return status.failure();
    for (const auto& [path, entry] : snapshot_.entries) other(path, entry);
    std::stable_sort(found_.begin(), found_.end(),
                     [](const auto& left, const auto& right) { return left.path < right.path; });
    return std::move(found_);
  }

 private:
  Status listed(const std::string& path, const FileFacts& facts) {
    const auto standing = snapshot_.entries.find(path);
    if (standing == snapshot_.entries.end())
      return found_.push_back({"missing", path, facts.owner}), success();
    const auto& entry = standing->second;
    if (entry.kind != FileKind::regular)
      return found_.push_back({"changed", path, facts.owner, kind_problem(entry.kind)}), success();
    const bool executable = (entry.mode & 0100) != 0;
    if (executable != facts.executable)
      found_.push_back(
          {"mode", path, facts.owner, executable ? "it can be executed" : "it cannot be executed"});
    return bytes(path, entry, facts);
  }

  Status bytes(const std::string& path, const Entry& entry, const FileFacts& facts) {
    if (entry.size <= max_file_bytes) {
      const auto text = reader_.read(path);
      if (!text) return text.failure();
      if (sha256(*text) == facts.sha256) return success();
      if (provenance(manifest_, path, *text) == Provenance::converted)
        return found_.push_back({"converted", path}), success();
    }
    found_.push_back({"changed", path, facts.owner});
    return success();
  }

  void other(const std::string& path, const Entry& entry) {
    if (manifest_.files.contains(path) || path == manifest_name || is_of_scripts(path)) return;
    const bool directory = entry.kind == FileKind::directory;
    if (!directory) return found_.push_back({"foreign", path});
    // git knows no empty directories
    if (snapshot_.full_foreign_directories.contains(path)) found_.push_back({"foreign", path + "/"});
  }

  FileReader reader_;
  const Manifest& manifest_;
  const Snapshot& snapshot_;
  std::vector<Deviation> found_;
};

/// What the digests cannot see: the manifest's own text.
Status check_text(const Directory& tree, const Manifest& manifest, std::vector<Deviation>& found) {
  const std::string name(manifest_name);
  const auto text = tree.read(name, max_file_bytes);
  if (!text) return text.failure();
  const auto expected = render(manifest);
  if (manifest.format != manifest_format || *text == expected) return success();
  if (replace_all(*text, "\r\n", "\n") == expected)
    found.push_back({"converted", name});
  else
    found.insert(found.begin(), {"changed", name, "", "herdc does not write it like this"});
  return success();
}

/// Replaces the deviations of all files with converted line endings by one that names the cause.
void summarize_conversions(std::vector<Deviation>& found) {
  const auto count = std::erase_if(found, [](const Deviation& one) { return one.kind == "converted"; });
  if (count == 0) return;
  found.insert(found.begin(), {"converted", "", "",
                               fmt::format("the line endings of {} {} were converted, probably by git's "
                                           "`core.autocrlf`; `herdc build` restores them",
                                           count, count == 1 ? "file" : "files")});
}

}  // namespace

Result<std::optional<Verification>> verify(const Directory& tree, DiagnosticSink& sink) {
  const auto manifest = read_manifest(tree, sink);
  if (!manifest) return manifest.failure();
  if (!*manifest) return std::optional<Verification>();
  const auto files = (*manifest)->files.size() + 1;
  if ((*manifest)->conflicted)
    return std::optional(Verification{
        files, {{"conflict", std::string(manifest_name), "", "`herdc build` resolves this merge conflict"}}});
  const auto snapshot = take_snapshot(tree, own_directories(**manifest, {}));
  if (!snapshot) return snapshot.failure();
  auto found = Verifier(tree, **manifest, *snapshot).run();
  if (!found) return found.failure();
  if (const auto status = check_text(tree, **manifest, *found); !status) return status.failure();
  summarize_conversions(*found);
  return std::optional(Verification{files, std::move(*found)});
}

bool has_manifest(const Directory& tree) {
  const auto entry = tree.entry(std::string(manifest_name));
  return entry && entry->exists();
}

}  // namespace herdc::output
