#include "compiler/formats/dockerfile/git_ignore.h"

#include <map>

#include "compiler/formats/dockerfile/ignore_file.h"
#include "compiler/support/base/text.h"

namespace herdc::dockerfile {
namespace {

constexpr std::uint64_t max_gitignore_bytes = 1 << 20;

/// One line of a `.gitignore`, translated to Docker's pattern syntax.
struct GitPattern {
  IgnoreFile glob;
  bool negated;
  bool directories_only;
};

std::vector<GitPattern> read_gitignore(const FileSystem& files, const std::string& path) {
  std::vector<GitPattern> patterns;
  if (files.status(path).kind != FileKind::regular) return patterns;
  const auto contents = files.read(path, max_gitignore_bytes);
  if (!contents) return patterns;
  for (auto line : split(*contents, "\n")) {
    line.erase(line.find_last_not_of(" \r") + 1);
    if (line.starts_with('#')) continue;
    const bool negated = line.starts_with('!'), directories_only = line.ends_with('/');
    if (negated) line.erase(0, 1);
    if (directories_only) line.pop_back();
    if (line.empty()) continue;
    if (auto glob = IgnoreFile::parse(line.find('/') == line.npos ? "**/" + line : line)) {
      patterns.push_back({std::move(*glob), negated, directories_only});
    }
  }
  return patterns;
}

/// Returns the path to the same file that leads through the top of the repository.
std::string via_top(const std::string& location, const std::string& path) {
  return join_path(path_to_top(location), normalize_path(join_path(location, path)));
}

}  // namespace

std::vector<std::string> git_ignored_files(const FileSystem& files, const std::vector<std::string>& paths,
                                           const std::string& root) {
  std::map<std::string, std::vector<GitPattern>> by_directory;  // A key is empty or ends with a slash.
  // The last matching pattern decides, and deeper files take precedence.
  const auto is_excluded = [&](const std::string& path, std::size_t top, bool is_directory) {
    bool excluded = false;
    for (std::size_t start = top;;) {
      const auto [entry, is_new] = by_directory.try_emplace(path.substr(0, start));
      if (is_new) entry->second = read_gitignore(files, entry->first + ".gitignore");
      for (const auto& pattern : entry->second) {
        if ((is_directory || !pattern.directories_only) &&
            pattern.glob.has_match(std::string_view(path).substr(start))) {
          excluded = !pattern.negated;
        }
      }
      const auto slash = path.find('/', start);
      if (slash == path.npos) return excluded;
      start = slash + 1;
    }
  };
  std::map<std::string, bool> excluded_directories;
  std::vector<std::string> ignored;
  for (const auto& given : paths) {
    const auto path = root.empty() && levels_up(given) > 0 ? via_top(files.location(), given) : given;
    const auto top = root.empty() ? 3 * levels_up(path) : root.size() + 1;
    bool excluded = is_excluded(path, top, false);
    for (auto slash = path.find('/', top); !excluded && slash != path.npos;
         slash = path.find('/', slash + 1)) {
      const auto [directory, is_new] = excluded_directories.try_emplace(path.substr(0, slash));
      if (is_new) directory->second = is_excluded(directory->first, top, true);
      excluded = directory->second;
    }
    if (excluded) ignored.push_back(given);
  }
  return ignored;
}

}  // namespace herdc::dockerfile
