#include "compiler/output/write.h"

#include <fmt/format.h>
#include <sys/stat.h>

#include "compiler/output/journal.h"
#include "compiler/output/paths.h"
#include "compiler/output/stage.h"

namespace herdc::output {
namespace {

/// Opens the generated directory. Returns std::nullopt if it does not exist.
Result<std::optional<Directory>> open_tree(const Directory& output, const std::string& name) {
  const auto entry = output.entry(name);
  if (!entry) return entry.failure();
  if (!entry->exists()) return std::optional<Directory>();
  if (entry->kind != FileKind::directory) {
    return Failure{
        fmt::format("cannot write to `{}`: {}", output.display_path(name),
                    entry->kind == FileKind::symlink ? "it is a symbolic link" : "it is not a directory")};
  }
  auto tree = output.open_below(name);
  if (!tree) return tree.failure();
  return std::optional<Directory>(std::move(*tree));
}

Result<Comparison> compare_with(const std::optional<Directory>& tree, const Content& content,
                                DiagnosticSink& sink) {
  if (tree) return compare(*tree, content, sink);
  Comparison fresh;
  for (const auto& [path, file] : content.files) fresh.changes.added.push_back(path);
  fresh.snapshot.own = own_directories({}, content);
  return fresh;
}

Result<Outcome> write_locked(const Directory& output, const std::string& name, const Content& content,
                             DiagnosticSink& sink) {
  const auto errors = sink.errors();
  const auto refused = [&] { return sink.errors() > errors; };
  auto tree = open_tree(output, name);
  if (!tree) return tree.failure();
  if (*tree) {
    if (const auto status = recover_journals(**tree, sink); !status) return status.failure();
  }
  if (refused()) return Outcome{};
  auto comparison = compare_with(*tree, content, sink);
  if (!comparison) return comparison.failure();
  Outcome outcome;
  outcome.wrote = !refused() && !comparison->changes.nothing();
  const WriteJob work{output, name, *tree ? &**tree : nullptr, *comparison, content};
  if (outcome.wrote) {
    if (const auto status = write_by_journal(work); !status) return status.failure();
  }
  outcome.changes = std::move(comparison->changes);
  return outcome;
}

/// Validates `tree` and fills `content`. Returns false after reporting an error.
bool prepare(Content& content, const artifact::Tree& tree, const ManifestFacts& facts, DiagnosticSink& sink) {
  const auto errors = sink.errors();
  validate(tree, sink);
  if (sink.errors() == errors) fill(content, tree, facts);
  return sink.errors() == errors;
}

Result<Outcome> preview_locked(const Directory& output, const std::string& name, const Content& content,
                               DiagnosticSink& sink) {
  auto tree = open_tree(output, name);
  if (!tree) return tree.failure();
  if (*tree) {
    const auto unfinished = has_unfinished_journal(**tree);
    if (!unfinished) return unfinished.failure();
    if (*unfinished) return Outcome{.changes = {}, .interrupted = true};
  }
  const auto errors = sink.errors();
  auto comparison = compare_with(*tree, content, sink);
  if (!comparison) return comparison.failure();
  Outcome outcome{std::move(comparison->changes)};
  if (sink.errors() > errors) return outcome;
  for (const auto& path : outcome.changes.foreign) {
    if (is_unexpected(path.substr(0, path.size() - path.ends_with('/')), comparison->snapshot)) {
      outcome.unexpected.push_back(path);
    }
  }
  return outcome;
}

}  // namespace

Result<Outcome> write_tree(const artifact::Tree& tree, const ManifestFacts& facts,
                           const std::string& output_directory, DiagnosticSink& sink, LockWait wait) {
  Content content;
  if (!prepare(content, tree, facts, sink)) return Outcome{};
  const ScopedZeroUmask modes_as_asked;
  const auto output = LockedOutput::for_writing(output_directory, wait);
  if (!output) return output.failure();
  auto outcome = write_locked(output->directory(), tree.name, content, sink);
  if (outcome) outcome->fingerprint = fingerprint(content);
  return outcome;
}

Result<Outcome> preview_tree(const artifact::Tree& tree, const ManifestFacts& facts,
                             const std::string& output_directory, DiagnosticSink& sink, LockWait wait) {
  Content content;
  if (!prepare(content, tree, facts, sink)) return Outcome{};
  const auto output = LockedOutput::for_reading(output_directory, wait);
  if (output) return preview_locked(output->directory(), tree.name, content, sink);
  if (output.failure().error_number != ENOENT) return output.failure();
  Outcome outcome;
  for (const auto& [path, file] : content.files) outcome.changes.added.push_back(path);
  return outcome;
}

}  // namespace herdc::output
