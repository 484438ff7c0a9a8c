#include "compiler/output/fingerprint.h"

#include <fmt/format.h>

#include "compiler/base/hash.h"
#include "compiler/base/in_pieces.h"
#include "compiler/output/file_reader.h"
#include "compiler/output/lock.h"
#include "compiler/output/paths.h"
#include "compiler/output/stage.h"

namespace herdc::output {
namespace {

/// What is hashed: a row for each file. No path holds a NUL.
void add_row(std::string& rows, std::string_view path, unsigned mode, std::string_view sha256) {
  rows.append(path).append(1, '\0').append(std::to_string(mode)).append(1, ' ').append(sha256);
}

using Path = std::vector<std::string>::const_iterator;
std::optional<std::string> rows_of(const Directory& tree, Path begin, Path end) {
  std::string rows;
  FileReader reader(tree);
  for (auto path = begin; path != end; ++path) {
    Entry entry;
    const auto bytes = reader.read(*path, &entry);
    if (!bytes) return std::nullopt;
    add_row(rows, *path, entry.mode, sha256(*bytes));
  }
  return rows;
}

/// Stages of killed builds, beside the tree or in it.
bool has_left_overs(const Directory& output, const Directory& tree) {
  const auto beside = stale_stages(output), within = stale_stages(tree);
  return !beside || !within || !beside->empty() || !within->empty();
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

bool stands(const Fingerprint& fingerprint, const std::string& output_directory,
            const std::string& tree_name) {
  const auto output = LockedOutput::for_reading(output_directory, {});
  if (!output) return false;
  const auto tree = output->directory().open_below(tree_name);
  if (!tree || has_left_overs(output->directory(), *tree)) return false;
  std::string rows;
  for (const auto& piece :
       in_pieces(fingerprint.paths, [&](Path begin, Path end) { return rows_of(*tree, begin, end); })) {
    if (!piece) return false;
    rows += *piece;
  }
  return sha256(rows) == fingerprint.digest;
}

}  // namespace herdc::output
