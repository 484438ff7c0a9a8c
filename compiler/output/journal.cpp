#include "compiler/output/journal.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "compiler/formats/artifact/advice.h"
#include "compiler/output/paths.h"
#include "compiler/output/stage.h"
#include "compiler/support/base/hash.h"
#include "compiler/support/base/json.h"
#include "compiler/support/base/parallel.h"
#include "compiler/support/base/result.h"
#include "compiler/support/base/text.h"
#include "compiler/support/platform/background_flush.h"
#include "compiler/support/platform/system.h"

namespace herdc::output {
namespace {

/// The pending changes to a directory, by path. A journal on disk is untrusted input, so its paths are
/// validated.
struct Journal {
  struct Write {
    std::string staged;  ///< name of the file in the stage
    std::string sha256;
    std::string was;  ///< digest of the replaced file; "" for a new file
  };
  std::map<std::string, Write> writes;
  /// Maps each outermost new directory to its name in the stage, where it already has all of its files.
  std::map<std::string, std::string> directories;
  std::map<std::string, std::string> removals;  ///< path → digest
};

using Object = json::Value::Object;

std::string text_of(const json::Value* value) {
  return value == nullptr || value->text() == nullptr ? "" : *value->text();
}

std::map<std::string, std::string> strings_of(const json::Value* value) {
  std::map<std::string, std::string> result;
  if (value != nullptr && value->object() != nullptr) {
    for (const auto& [key, text] : *value->object()) result[key] = text_of(&text);
  }
  return result;
}

Object object_of(const std::map<std::string, std::string>& strings) {
  Object result;
  for (const auto& [key, text] : strings) result[key] = text;
  return result;
}

bool is_number(const std::string& text) {
  return !text.empty() && text.size() < 10 && std::all_of(text.begin(), text.end(), is_digit);
}

std::string validate_entry(const Journal& journal) {
  for (const auto& [path, write] : journal.writes) {
    if (const auto why = generated_path_problem(path); !why.empty()) return why;
    if (!is_number(write.staged) || write.sha256.empty()) {
      return fmt::format("the entry of `{}` is incomplete", path);
    }
  }
  for (const auto& [path, digest] : journal.removals) {
    if (const auto why = generated_path_problem(path); !why.empty()) return why;
  }
  for (const auto& [path, staged] : journal.directories) {
    if (const auto why = generated_path_problem(path); !why.empty()) return why;
    if (!is_number(staged)) return fmt::format("the entry of `{}` is incomplete", path);
  }
  return "";
}

std::string render_journal(const Journal& journal) {
  Object writes;
  for (const auto& [path, write] : journal.writes) {
    writes[path] = Object{{"staged", write.staged}, {"sha256", write.sha256}, {"was", write.was}};
  }
  return json::write(Object{{"format", 1},
                            {"directories", object_of(journal.directories)},
                            {"removals", object_of(journal.removals)},
                            {"writes", writes}});
}

Result<Journal> parse_journal(std::string_view text) {
  const auto root = json::parse(text);
  if (!root) return root.failure();
  const auto* format = root->member("format");
  if (format == nullptr || format->integer() == nullptr || *format->integer() != 1) {
    return Failure{"unsupported journal format"};
  }
  Journal journal;
  journal.directories = strings_of(root->member("directories"));
  journal.removals = strings_of(root->member("removals"));
  if (const auto* writes = root->member("writes"); writes != nullptr && writes->object() != nullptr) {
    for (const auto& [path, write] : *writes->object()) {
      journal.writes[path] = {text_of(write.member("staged")), text_of(write.member("sha256")),
                              text_of(write.member("was"))};
    }
  }
  if (const auto problem = validate_entry(journal); !problem.empty()) return Failure{printable(problem)};
  return journal;
}

constexpr const char* journal_name = "journal";
constexpr const char* draft_name = "journal.draft";
constexpr std::uint64_t max_journal_bytes = 64u << 20;

/// Returns the digest of the regular file at `path`, "" if it is missing or a directory, and "?" otherwise.
Result<std::string> digest_at(const Directory& tree, const std::string& path) {
  const auto parent = tree.open_below(parent_path(path));
  if (!parent) {
    const auto error = parent.failure().error_number;
    if (error == ENOENT || error == ENOTDIR) return std::string();
    return parent.failure();
  }
  const auto entry = parent->entry(base_name(path));
  if (!entry) return entry.failure();
  if (entry->kind == FileKind::missing || entry->kind == FileKind::directory) return std::string();
  if (entry->kind != FileKind::regular) return std::string("?");
  const auto bytes = parent->read(base_name(path), max_file_bytes);
  if (!bytes) return bytes.failure();
  return sha256(*bytes);
}

Result<Directory> parent_in(const Directory& tree, const std::string& path) {
  for (const auto& directory : directories_above(path)) {
    const auto above = tree.open_below(parent_path(directory));
    if (!above) return above.failure();
    const auto status = above->create_directory(base_name(directory), 0755);
    if (!status && status.failure().error_number != EEXIST) return status.failure();
  }
  return tree.open_below(parent_path(path));
}

/// Removes the empty ancestors of `path`, which later builds would otherwise treat as unmanaged.
Status remove_empty_directories(const Directory& tree, const std::string& path) {
  for (auto directory = parent_path(path); !directory.empty(); directory = parent_path(directory)) {
    const auto parent = tree.open_below(parent_path(directory));
    const auto status = parent ? parent->remove_directory(base_name(directory)) : Status(parent.failure());
    const int error = status ? 0 : status.failure().error_number;
    if (error == ENOTEMPTY) return success();
    if (error != 0 && error != ENOENT && error != ENOTDIR) return status;
  }
  return success();
}

Status remove_file(const Directory& tree, const std::string& path, const std::string& digest) {
  const auto found = digest_at(tree, path);
  if (!found) return found.failure();
  if (*found != digest) return success();
  const auto parent = tree.open_below(parent_path(path));
  if (!parent) return parent.failure();
  return parent->remove_file(base_name(path));
}

/// Removes a hierarchy of empty directories. Fails if it contains a file.
Status remove_directories(const Directory& parent, const std::string& name) {
  const auto directory = parent.open_below(name);
  if (!directory) return directory.failure();
  const auto names = directory->names();
  if (!names) return names.failure();
  for (const auto& below : *names) {
    if (const auto status = remove_directories(*directory, below); !status) return status;
  }
  return parent.remove_directory(name);
}

/// Moves a staged file into place, unless an interrupted build has already done so.
Status put_file(const Directory& tree, const Directory& stage, const std::string& path,
                const std::string& staged) {
  const auto entry = stage.entry(staged);
  if (!entry) return entry.failure();
  if (!entry->exists()) return success();
  const auto parent = parent_in(tree, path);
  if (!parent) return parent.failure();
  auto status = stage.rename_to(staged, *parent, base_name(path));
  if (status || status.failure().error_number != EISDIR) return status;
  if (status = remove_directories(*parent, base_name(path)); !status) return status;
  return stage.rename_to(staged, *parent, base_name(path));
}

/// Moves a staged directory into place. During recovery, one that git has restored meanwhile is kept, and the
/// comparison that follows examines its files.
Status put_directory(const Directory& tree, const Directory& stage, const std::string& path,
                     const std::string& staged, bool is_recovery) {
  const auto ready = stage.entry(staged);
  if (!ready) return ready.failure();
  if (!ready->exists()) return success();
  const auto parent = parent_in(tree, path);
  if (!parent) return parent.failure();
  const auto status = stage.rename_to(staged, *parent, base_name(path));
  return !status && is_recovery && status.failure().error_number == ENOTEMPTY ? success() : status;
}

/// Makes the entries of `directories` below `root` durable. One that no longer exists is skipped, because the
/// entries of its ancestor record that.
Status sync_directories(const Directory& root, const std::set<std::string>& directories) {
  for (const auto& path : directories) {
    const auto directory = root.open_below(path);
    const int error = directory ? 0 : directory.failure().error_number;
    if (error == ENOENT || error == ENOTDIR) continue;
    if (const auto status = directory ? directory->sync() : Status(directory.failure()); !status) {
      return status;
    }
  }
  return root.sync();
}

/// Makes the files `paths` durable, with their names in `root` and the directories between.
Status sync_files(const Directory& root, const std::vector<std::string>& paths) {
  std::set<std::string> directories;
  for (const auto& path : paths) {
    const auto file = root.open_regular(path);
    if (!file) return file.failure();
    if (platform::flush_file(file->get()) != 0) {
      return platform::system_failure("sync", root.display_path(path));
    }
    directories.merge(directories_above(path));
  }
  return sync_directories(root, directories);
}

/// Makes the renames and removals of an applied journal durable.
Status sync_applied(const Directory& tree, const Directory& stage, const Journal& journal) {
  auto directories = directories_of(journal.writes);
  directories.merge(directories_of(journal.removals));
  directories.merge(directories_of(journal.directories));
  for (const auto& [path, staged] : journal.directories) directories.insert(path);  // its `..` has changed
  const auto status = sync_directories(tree, directories);
  return status ? stage.sync() : status;
}

enum class Update {
  small,     ///< waits only for its own files and directories
  large,     ///< waits for the whole file system, including the data of other programs, in two calls
  recovery,  ///< like `large`, because it is unknown what the interrupted build has waited for
};

std::size_t count_new_files(const Changes& changes) {
  return changes.added.size() + changes.changed.size() + changes.modes.size();
}

constexpr std::size_t max_small_update = 32;  // each file costs a flush of the disk

Update update_for(const WriteJob& work) {
  const auto& changes = work.comparison.changes;
  const auto count = count_new_files(changes) + changes.removed.size();
  // The name of a new tree, and perhaps of the directories above it, must become durable too.
  return work.tree != nullptr && count <= max_small_update ? Update::small : Update::large;
}

/// Applies a journal. Idempotent, so that it can be repeated after a crash.
Status apply(const Directory& tree, const Directory& stage, const Journal& journal, Update update) {
  const bool is_recovery = update == Update::recovery;
  for (const auto& [path, digest] : journal.removals) {
    if (const auto status = remove_file(tree, path, digest); !status) return status;
  }
  for (const auto& [path, staged] : journal.directories) {
    if (const auto status = put_directory(tree, stage, path, staged, is_recovery); !status) return status;
  }
  for (const auto& [path, write] : journal.writes) {
    if (path != manifest_name) {
      if (const auto status = put_file(tree, stage, path, write.staged); !status) return status;
    }
  }
  const auto manifest = journal.writes.find(std::string(manifest_name));
  if (manifest != journal.writes.end()) {
    if (const auto status = put_file(tree, stage, manifest->first, manifest->second.staged); !status) {
      return status;
    }
  }
  for (const auto& [path, digest] : journal.removals) {
    if (const auto status = remove_empty_directories(tree, path); !status) return status;
  }
  return update == Update::small ? sync_applied(tree, stage, journal) : tree.sync_file_system();
}

Status finish(const Directory& tree, const std::string& stage_name, const Directory& stage,
              const Journal& journal, Update update) {
  if (const auto status = apply(tree, stage, journal, update); !status) {
    return Failure{fmt::format("{}; `{}` is partially written; the next build will complete it",
                               status.failure().message, tree.display_path()),
                   status.failure().error_number};
  }
  auto status = stage.remove_file(journal_name);
  if (status) status = tree.remove_all(stage_name);
  if (status) return status;
  return Failure{
      fmt::format(
          "the new files are in place, but `{}` could not be cleaned up; the next build will retry: {}",
          stage.display_path(), status.failure().message),
      status.failure().error_number};
}

struct StagedFile {
  std::string name;  ///< relative to its directory
  const NewFile* file;
};

/// The files to create in one directory of the stage.
struct StagedDirectory {
  std::string path;  ///< relative to the stage
  std::string display_path;
  std::vector<StagedFile> files;
};

Status create_files(const Directory& stage, const StagedDirectory& staged) {
  auto made = stage.make_below(staged.path);
  if (!made) return made.failure();
  const auto directory = std::move(*made).with_display_path(staged.display_path);
  for (const auto& [name, file] : staged.files) {
    if (const auto status = directory.create_file(name, file->bytes, file->mode()); !status) return status;
  }
  return success();
}

/// Creates the files of all `directories`. After a failure, some of them may be missing or incomplete.
///
/// A directory has only one thread, because the kernel locks it for each new file, and a second one would
/// spin.
Status create_all(const Directory& stage, const std::vector<StagedDirectory>& directories,
                  bool uses_threads) {
  std::vector<Status> results(directories.size(), success());
  const auto create = [&](std::size_t i) { results[i] = create_files(stage, directories[i]); };
  if (uses_threads) {
    parallel_for(directories.size(), create);
  } else {
    for (std::size_t i = 0; i < directories.size(); ++i) create(i);
  }
  const auto failed = std::ranges::find_if_not(results, &Status::ok);
  return failed == results.end() ? success() : *failed;
}

/// Writes the new and changed files to the stage, and returns the journal that moves them into place.
class JournalBuilder {
 public:
  JournalBuilder(const WriteJob& work, const Directory& tree, const Directory& stage)
      : work_(work), tree_(tree), stage_(stage) {}

  Result<Journal> stage_all() {
    const auto& changes = work_.comparison.changes;
    std::map<std::string, std::vector<StagedFile>> by_directory;
    for (const auto* paths : {&changes.added, &changes.changed, &changes.modes}) {
      for (const auto& path : *paths) {
        by_directory[parent_path(path)].push_back({base_name(path), &work_.content.files.at(path)});
      }
    }
    for (auto& [directory, files] : by_directory) {
      if (const auto created = outermost_new_directory(directory); !created.empty()) {
        add_directory(created, directory, std::move(files));
      } else if (const auto status = add_files(directory, files); !status) {
        return status.failure();
      }
    }
    const auto status = create_all(stage_, directories_, count_new_files(changes) > max_small_update);
    if (!status) return status.failure();
    journal_.removals = work_.comparison.removed_digests;
    return std::move(journal_);
  }

  /// Returns the files that `stage_all` has created, relative to the stage.
  const std::vector<std::string>& staged_paths() const { return staged_paths_; }

 private:
  std::string next_name() { return std::to_string(count_++); }

  /// Returns the first directory on the way to `directory` that does not exist yet, or "" if all do.
  std::string outermost_new_directory(const std::string& directory) const {
    const auto& entries = work_.comparison.snapshot.entries;
    auto way = directories_above(directory);
    way.insert(directory);
    for (const auto& path : way) {
      if (const auto found = entries.find(path);
          found == entries.end() || found->second.kind != FileKind::directory) {
        return path;
      }
    }
    return "";
  }

  /// Adds the files of `directory`, which is the new directory `created` or is below it.
  void add_directory(const std::string& created, const std::string& directory,
                     std::vector<StagedFile> files) {
    auto& staged = journal_.directories[created];
    if (staged.empty()) staged = next_name();
    const auto path = staged + directory.substr(created.size());
    for (const auto& file : files) staged_paths_.push_back(join_path(path, file.name));
    directories_.push_back({path, tree_.display_path(directory), std::move(files)});
  }

  /// Adds files of an existing directory, each under a number.
  Status add_files(const std::string& directory, const std::vector<StagedFile>& files) {
    for (const auto& [name, file] : files) {
      const auto path = join_path(directory, name);
      const auto was = digest_at(tree_, path);
      if (!was) return was.failure();
      const auto number = next_name();
      staged_paths_.push_back(number);
      directories_.front().files.push_back({number, file});
      journal_.writes[path] = {number, file->sha256, *was};
    }
    return success();
  }

  const WriteJob& work_;
  const Directory& tree_;
  const Directory& stage_;
  Journal journal_;
  std::vector<StagedDirectory> directories_{
      {"", stage_.display_path(), {}}};  ///< the first is the stage itself
  std::vector<std::string> staged_paths_;
  int count_ = 0;
};

/// Makes the journal and the files `staged` durable. The rename is the commit point.
Status commit(const Directory& tree, const Directory& stage, const Journal& journal,
              std::vector<std::string> staged, Update update) {
  if (const auto status = stage.create_file(draft_name, render_journal(journal), 0600); !status) {
    return status;
  }
  if (update == Update::small) {
    staged.emplace_back(draft_name);
    if (const auto status = sync_files(stage, staged); !status) return status;
    // The tree has the name of this stage, and no longer that of an earlier one.
    if (const auto status = tree.sync(); !status) return status;
  } else if (const auto status = stage.sync_file_system(); !status) {
    return status;
  }
  if (const auto status = stage.rename_to(draft_name, stage, journal_name); !status) return status;
  return stage.sync();
}

/// Rejects mount points inside the tree, across which the renames would fail partway.
Status check_mount_points(const WriteJob& work) {
  for (const auto& path : work.comparison.snapshot.own) {
    const auto found = work.comparison.snapshot.entries.find(path);
    if (found == work.comparison.snapshot.entries.end() || !found->second.mount_point) continue;
    return Failure{fmt::format("cannot write `{}`: it is a mount point inside a generated directory; unmount "
                               "it, or mount the whole directory instead",
                               work.tree->display_path(path)),
                   EXDEV};
  }
  return success();
}

Status write_into(const WriteJob& work, const Directory& tree) {
  if (const auto status = check_mount_points(work); !status) return status;
  auto stage = Stage::create(tree);
  if (!stage) return stage.failure();
  const auto named = stage->directory().open_below("");
  if (!named) return named.failure();
  JournalBuilder builder(work, tree, *named);
  constexpr std::size_t many_files = 2000;  // below that, the further flushes cost what they save
  std::optional<platform::BackgroundFlush> flush;
  if (count_new_files(work.comparison.changes) >= many_files) flush.emplace(*named);
  const auto journal = builder.stage_all();
  if (!journal) return journal.failure();
  if (const auto status = flush ? flush->finish() : success(); !status) return status;
  const auto update = update_for(work);
  if (const auto status = commit(tree, *named, *journal, builder.staged_paths(), update); !status) {
    return status;
  }
  stage->keep();
  return finish(tree, stage->name(), *named, *journal, update);
}

/// Checks that each affected file is missing or has its old or its new contents. Reports the others.
bool untouched(const Directory& tree, const Journal& journal, DiagnosticSink& sink) {
  bool all = true;
  const auto expect = [&](const std::string& path, const std::string& one, const std::string& other) {
    const auto found = digest_at(tree, path);
    if (found && (found->empty() || *found == one || *found == other)) return;
    all = false;
    const auto display_path = tree.display_path(path);
    sink.report(catalog::generated_file_edited, {}, display_path, "was edited manually")
        .with_note(
            {}, "the previous build was interrupted while writing this directory and must be completed first")
        .with_hint(artifact::advice("restore it: `git checkout -- {}`", display_path))
        .with_hint(artifact::advice("or delete it, so that it is regenerated: `rm {}`", display_path));
  };
  for (const auto& [path, write] : journal.writes) expect(path, write.was, write.sha256);
  for (const auto& [path, digest] : journal.removals) expect(path, digest, digest);
  return all;
}

Status recover_journal(const Directory& tree, const std::string& stage_name, DiagnosticSink& sink) {
  const auto stage = tree.open_below(stage_name);
  if (!stage) return stage.failure();
  const auto entry = stage->entry(journal_name);
  if (!entry) return entry.failure();
  if (!entry->exists()) return tree.remove_all(stage_name);
  const auto text = stage->read(journal_name, max_journal_bytes);
  if (!text) return text.failure();
  const auto journal = parse_journal(*text);
  if (!journal) {
    return Failure{fmt::format("cannot complete an interrupted build: `{}`: {}",
                               stage->display_path(journal_name), journal.failure().message)};
  }
  if (!untouched(tree, *journal, sink)) return success();
  return finish(tree, stage_name, *stage, *journal, Update::recovery);
}

}  // namespace

Status write_by_journal(const WriteJob& work) {
  if (work.tree != nullptr) return write_into(work, *work.tree);
  const auto tree = work.output.make_below(work.name);
  const auto status = tree ? write_into(work, *tree) : Status(tree.failure());
  if (!status) (void)work.output.remove_directory(work.name);  // fails harmlessly if it holds a journal
  return status;
}

Status recover_journals(const Directory& tree, DiagnosticSink& sink) {
  const auto stale = stale_stages(tree);
  if (!stale) return stale.failure();
  for (const auto& name : *stale) {
    if (const auto status = recover_journal(tree, name, sink); !status) return status;
  }
  return success();
}

Result<bool> has_unfinished_journal(const Directory& tree) {
  const auto stale = stale_stages(tree);
  if (!stale) return stale.failure();
  for (const auto& name : *stale) {
    const auto stage = tree.open_below(name);
    const auto entry = stage ? stage->entry(journal_name) : Result<Entry>(stage.failure());
    if (!entry) return entry.failure();
    if (entry->exists()) return true;
  }
  return false;
}

}  // namespace herdc::output
