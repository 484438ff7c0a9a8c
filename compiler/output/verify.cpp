#include "compiler/output/verify.h"

#include <fmt/format.h>

#include <algorithm>

#include "compiler/output/compare.h"
#include "compiler/output/paths.h"
#include "compiler/output/snapshot.h"
#include "compiler/output/stage.h"
#include "compiler/support/base/hash.h"
#include "compiler/support/base/parallel.h"

namespace herdc::output {
namespace {

/// Appends the hash input for one file. NUL is a safe separator because no path contains it.
void add_row(std::string& rows, std::string_view path, unsigned mode, std::string_view sha256) {
  rows.append(path).append(1, '\0').append(std::to_string(mode)).append(1, ' ').append(sha256);
}

/// Returns true if a killed build left a staging directory next to or inside `tree`.
bool has_stale_stages(const Directory& output, const Directory& tree) {
  const auto adjacent = stale_stages(output), within = stale_stages(tree);
  return !adjacent || !within || !adjacent->empty() || !within->empty();
}

}  // namespace

Fingerprint fingerprint(const Content& content) {
  Fingerprint result;
  std::string rows;
  for (const auto& [path, file] : content.files) {
    result.paths.push_back(path);
    add_row(rows, path, file.mode(), file.sha256);
  }
  result.digest = sha256(rows);
  return result;
}

bool matches_disk(const Fingerprint& fingerprint, const std::string& output_directory,
                  const std::string& tree_name) {
  const auto output = LockedOutput::for_reading(output_directory, {});
  if (!output) return false;
  const auto tree = output->directory().open_below(tree_name);
  if (!tree || has_stale_stages(output->directory(), *tree)) return false;
  const auto& paths = fingerprint.paths;
  std::vector<std::string> rows(paths.size());  // stays empty for an unreadable file
  parallel_for_batches(paths.size(), [&](std::size_t begin, std::size_t end) {
    FileReader reader(*tree);
    Entry entry;
    for (auto i = begin; i < end; ++i) {
      if (const auto bytes = reader.read(paths[i], &entry)) {
        add_row(rows[i], paths[i], entry.mode, sha256(*bytes));
      }
    }
  });
  return sha256(join(rows, "")) == fingerprint.digest;
}

namespace {

std::string kind_problem(FileKind kind) {
  if (kind == FileKind::directory) return "it is a directory";
  return kind == FileKind::symlink ? "it is a symbolic link" : "it is a special file";
}

class Verifier {
 public:
  Verifier(const Directory& tree, const Manifest& manifest, const Snapshot& snapshot)
      : reader_(tree), manifest_(manifest), snapshot_(snapshot) {}

  Result<std::vector<Deviation>> run() {
    for (const auto& [path, facts] : manifest_.files) {
      if (const auto status = listed(path, facts); !status) return status.failure();
    }
    for (const auto& [path, entry] : snapshot_.entries) other(path, entry);
    std::stable_sort(found_.begin(), found_.end(),
                     [](const auto& left, const auto& right) { return left.path < right.path; });
    return std::move(found_);
  }

 private:
  Status listed(const std::string& path, const ManifestEntry& facts) {
    const auto entry_at = snapshot_.entries.find(path);
    if (entry_at == snapshot_.entries.end()) {
      return found_.push_back({"missing", path, facts.owner}), success();
    }
    const auto& entry = entry_at->second;
    if (entry.kind != FileKind::regular) {
      return found_.push_back({"changed", path, facts.owner, kind_problem(entry.kind)}), success();
    }
    const bool executable = (entry.mode & 0100) != 0;
    if (executable != facts.executable) {
      found_.push_back({"mode", path, facts.owner, executable ? "it is executable" : "it is not executable"});
    }
    return bytes(path, entry, facts);
  }

  Status bytes(const std::string& path, const Entry& entry, const ManifestEntry& facts) {
    if (entry.size <= max_file_bytes) {
      const auto text = reader_.read(path);
      if (!text) return text.failure();
      if (sha256(*text) == facts.sha256) return success();
      if (provenance(manifest_, path, *text) == Provenance::converted) {
        return found_.push_back({"converted", path}), success();
      }
    }
    found_.push_back({"changed", path, facts.owner});
    return success();
  }

  void other(const std::string& path, const Entry& entry) {
    if (manifest_.files.contains(path) || path == manifest_name || !is_unexpected(path, snapshot_)) return;
    found_.push_back({"foreign", entry.kind == FileKind::directory ? path + "/" : path});
  }

  FileReader reader_;
  const Manifest& manifest_;
  const Snapshot& snapshot_;
  std::vector<Deviation> found_;
};

/// Checks the manifest itself, which no digest covers.
Status check_text(const Directory& tree, const Manifest& manifest, std::vector<Deviation>& found) {
  const std::string name(manifest_name);
  const auto text = tree.read(name, max_file_bytes);
  if (!text) return text.failure();
  const auto expected = render(manifest);
  if (*text == expected) return success();
  if (replace_all(*text, "\r\n", "\n") == expected) {
    found.push_back({"converted", name});
  } else {
    found.insert(found.begin(), {"changed", name, "", "it is not in the format that herdc writes"});
  }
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
  if ((*manifest)->conflicted) {
    return std::optional(Verification{
        files, {{"conflict", std::string(manifest_name), "", "`herdc build` resolves this merge conflict"}}});
  }
  const auto snapshot = take_snapshot(tree, own_directories(**manifest, {}));
  if (!snapshot) return snapshot.failure();
  auto found = Verifier(tree, **manifest, *snapshot).run();
  if (!found) return found.failure();
  if (const auto status = check_text(tree, **manifest, *found); !status) return status.failure();
  summarize_conversions(*found);
  return std::optional(Verification{files, std::move(*found)});
}

bool is_script_output(const std::string& path) {
  if (parent_path(path) != bundle_directory) return path == builds_name;
  return path.ends_with(".tar") || path.ends_with(".tar.sha256") || base_name(path) == ".gitignore";
}

bool is_unexpected(const std::string& path, const Snapshot& snapshot) {
  const auto kind = snapshot.entries.at(path).kind;
  if (kind == FileKind::directory) return snapshot.full_foreign_directories.contains(path);
  return kind != FileKind::regular || !is_script_output(path);
}

bool has_manifest(const Directory& tree) {
  const auto entry = tree.entry(std::string(manifest_name));
  return entry && entry->exists();
}

}  // namespace herdc::output
