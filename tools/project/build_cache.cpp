#include "tools/project/build_cache.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>

#include "compiler/support/base/hash.h"
#include "compiler/support/base/text.h"
#include "compiler/support/platform/disk.h"
#include "compiler/support/platform/state_directory.h"

namespace herdc::tools {
namespace {

std::string text_of(const FileStatus& status) {
  return fmt::format("{} {} {}", static_cast<int>(status.kind), status.executable, status.size);
}
std::string text_of(const Result<std::string>& contents) {
  return contents ? sha256(*contents) : contents.failure().message;
}
std::string text_of(const Result<std::vector<std::string>>& names) {
  return names ? sha256(join(*names, "/")) : names.failure().message;
}

}  // namespace

std::string answer(const FileSystem& files, const FileQuery& query) {
  switch (query.kind) {
    case FileQuery::Kind::status:
      return text_of(files.status(query.path));
    case FileQuery::Kind::contents:
      return text_of(files.read(query.path, query.max_bytes));
    case FileQuery::Kind::names:
      return text_of(files.list(query.path));
    case FileQuery::Kind::part:
      return text_of(files.read_part(query.path, query.offset, query.max_bytes));
    case FileQuery::Kind::link:
      return text_of(files.read_link(query.path));
  }
  return "";
}

void RecordingFileSystem::record(FileQuery query, const std::string& answer) const {
  auto& known = answers_.emplace(std::move(query), answer).first->second;
  if (known != answer) known = "changed during the build";
}

FileStatus RecordingFileSystem::status(const std::string& path) const {
  auto found = files_->status(path);
  record({FileQuery::Kind::status, path}, text_of(found));
  return found;
}

Result<std::string> RecordingFileSystem::read(const std::string& path, std::uint64_t max_bytes) const {
  auto found = files_->read(path, max_bytes);
  record({FileQuery::Kind::contents, path, max_bytes}, text_of(found));
  return found;
}

Result<std::vector<std::string>> RecordingFileSystem::list(const std::string& path) const {
  auto found = files_->list(path);
  record({FileQuery::Kind::names, path}, text_of(found));
  return found;
}

Result<std::string> RecordingFileSystem::read_part(const std::string& path, std::uint64_t offset,
                                                   std::size_t size) const {
  auto found = files_->read_part(path, offset, size);
  record({FileQuery::Kind::part, path, size, offset}, text_of(found));
  return found;
}

Result<std::string> RecordingFileSystem::read_link(const std::string& path) const {
  auto found = files_->read_link(path);
  record({FileQuery::Kind::link, path}, text_of(found));
  return found;
}

namespace {

constexpr std::uint64_t max_cache_bytes = 256u << 20;
constexpr std::string_view nul("\0", 1);  // cannot occur in a path or an argument

std::string cache_key(const std::vector<std::string>& arguments, const platform::Environment& environment) {
  return fmt::format("{}{}{}", join(environment.process_identity, nul), nul, join(arguments, nul));
}

/// Hashes the key to one of 256 file names, which limits the size of the cache.
std::string cache_file_name(const std::string& cache_key) {
  return sha256(cache_key).substr(0, 2);
}

/// Identifies the generated directories next to those of `build`, which can cause a note or an error.
std::string describe_other_trees(const CachedBuild& build, const std::string& output_directory) {
  const auto files = platform::DiskFileSystem::open(output_directory);
  if (!files) return files.failure().message;
  const auto names = files->list("");
  if (!names) return names.failure().message;
  std::string text;
  for (const auto& name : *names) {
    if (std::ranges::count(build.trees, name, &CachedBuild::Tree::name) > 0) continue;
    const auto manifest = files->read(join_path(name, output::manifest_name), output::max_file_bytes);
    if (manifest) text.append(name).append(nul).append(sha256(*manifest));
  }
  return text;
}

std::string digest_of(std::string text, const FileSystem& files,
                      const std::map<FileQuery, std::string>& answers, const CachedBuild& build,
                      const std::string& output_directory) {
  const auto add = [&](std::string_view word) { text.append(nul).append(word); };
  add(files.location());
  add(describe_other_trees(build, output_directory));
  add(build.warnings);
  add(build.notes);
  for (const auto& [query, answer] : answers) {
    add(std::string(1, static_cast<char>(query.kind)));
    add(std::to_string(query.max_bytes));
    add(std::to_string(query.offset));
    add(query.path);
    add(answer);
  }
  for (const auto& tree : build.trees) add(tree.name), add(tree.files.digest);
  return sha256(text);
}

/// Serializes `build` as NUL-separated records, each starting with a type letter.
std::string write(const CachedBuild& build) {
  std::string text = "=" + build.digest;
  const auto add = [&](char kind, std::string_view word) { text.append(nul).append(1, kind).append(word); };
  add('w', build.warnings);
  add('r', build.notes);
  for (const auto& query : build.queries) {
    add('m', std::to_string(query.max_bytes));
    add('o', std::to_string(query.offset));
    add(static_cast<char>(query.kind), query.path);
  }
  for (const auto& tree : build.trees) {
    add('t', tree.name);
    add('d', tree.files.digest);
    for (const auto& path : tree.files.paths) add('f', path);
  }
  return text;
}

CachedBuild parse(std::string_view text) {
  CachedBuild build;
  std::uint64_t max_bytes = 0, offset = 0;
  for (std::size_t begin = 0; begin < text.size();) {
    const auto end = std::min(text.find('\0', begin), text.size());
    const char kind = text[begin];
    const std::string word(text.substr(begin + 1, end - begin - 1));
    begin = end + 1;
    if (kind == '=') build.digest = word;
    if (kind == 'w') build.warnings = word;
    if (kind == 'r') build.notes = word;
    if (kind == 'm') std::from_chars(word.data(), word.data() + word.size(), max_bytes);
    if (kind == 'o') std::from_chars(word.data(), word.data() + word.size(), offset);
    if (kind == 's' || kind == 'c' || kind == 'n' || kind == 'p' || kind == 'l') {
      build.queries.push_back({static_cast<FileQuery::Kind>(kind), word, max_bytes, offset});
    }
    if (kind == 't') build.trees.push_back({word, {}});
    if (build.trees.empty()) continue;
    if (kind == 'd') build.trees.back().files.digest = word;
    if (kind == 'f') build.trees.back().files.paths.push_back(word);
  }
  return build;
}

}  // namespace

std::optional<CachedBuild> find_cached_build(const FileSystem& files, const std::string& output_directory,
                                             const std::vector<std::string>& arguments,
                                             const platform::Environment& environment) {
  const auto directory = platform::cache_directory(environment);
  if (environment.process_identity.empty() || directory.empty()) return std::nullopt;
  const auto key = cache_key(arguments, environment);
  const auto cache = platform::DiskFileSystem::open(directory);
  const auto text =
      cache ? cache->read(cache_file_name(key), max_cache_bytes) : Result<std::string>(cache.failure());
  if (!text) return std::nullopt;
  auto build = parse(*text);
  std::map<FileQuery, std::string> answers;
  for (const auto& query : build.queries) answers.emplace(query, answer(files, query));
  if (digest_of(key, files, answers, build, output_directory) != build.digest) return std::nullopt;
  const bool all_match = std::all_of(build.trees.begin(), build.trees.end(), [&](const auto& tree) {
    return output::matches_disk(tree.files, output_directory, tree.name);
  });
  return all_match ? std::optional(std::move(build)) : std::nullopt;
}

void cache_build(const RecordingFileSystem& files, CachedBuild build, const std::string& output_directory,
                 const std::vector<std::string>& arguments, const platform::Environment& environment) {
  const auto directory = platform::cache_directory(environment);
  if (environment.process_identity.empty() || directory.empty() || !platform::make_directories(directory)) {
    return;
  }
  const auto key = cache_key(arguments, environment);
  for (const auto& [query, answer] : files.answers()) build.queries.push_back(query);
  build.digest = digest_of(key, files, files.answers(), build, output_directory);
  (void)platform::replace_cache_file(directory + "/" + cache_file_name(key),
                                     write(build));  // a failure only slows down the next build
}

}  // namespace herdc::tools
