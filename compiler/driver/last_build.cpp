#include "compiler/driver/last_build.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>

#include "compiler/base/disk.h"
#include "compiler/base/hash.h"
#include "compiler/base/replace_file.h"
#include "compiler/base/text.h"

namespace herdc::driver {
namespace {

constexpr std::uint64_t max_note_bytes = 256u << 20;
constexpr std::string_view nul("\0", 1);  // the one byte that is in no path and no word

/// "" when the user has no cache.
std::string cache_directory(const Environment& environment) {
  const auto cache = environment.variable("XDG_CACHE_HOME").value_or("");
  if (cache.starts_with('/')) return cache + "/herdc";
  const auto home = environment.variable("HOME").value_or("");
  return home.starts_with('/') ? home + "/.cache/herdc" : "";
}

std::string circumstances(const Options& options, const Environment& environment) {
  return fmt::format("{}{}{}", join(environment.surroundings, nul), nul, join(options.line, nul));
}

/// One of 256 places, by what was asked for: a later build takes the place of an earlier one, and the cache
/// never grows beyond that.
std::string place_of(const std::string& circumstances) {
  return sha256(circumstances).substr(0, 2);
}

std::string digest_of(std::string text, const std::map<Question, std::string>& answers,
                      const LastBuild& build) {
  const auto add = [&](std::string_view word) { text.append(nul).append(word); };
  for (const auto& [question, answer] : answers) {
    add(std::string(1, static_cast<char>(question.about)));
    add(std::to_string(question.max_bytes));
    add(question.path);
    add(answer);
  }
  add(std::to_string(build.allowed));
  for (const auto& tree : build.trees) add(tree.name), add(tree.files.digest);
  return sha256(text);
}

/// Words between NULs: a letter for what it is, then its text.
std::string write(const LastBuild& build) {
  std::string text = "=" + build.digest;
  const auto add = [&](char kind, std::string_view word) { text.append(nul).append(1, kind).append(word); };
  add('a', std::to_string(build.allowed));
  for (const auto& question : build.questions) {
    add('m', std::to_string(question.max_bytes));
    add(static_cast<char>(question.about), question.path);
  }
  for (const auto& tree : build.trees) {
    add('t', tree.name);
    add('d', tree.files.digest);
    for (const auto& path : tree.files.paths) add('f', path);
  }
  return text;
}

LastBuild parse(std::string_view text) {
  LastBuild build;
  std::uint64_t max_bytes = 0;
  for (std::size_t begin = 0; begin < text.size();) {
    const auto end = std::min(text.find('\0', begin), text.size());
    const char kind = text[begin];
    std::string word(text.substr(begin + 1, end - begin - 1));
    begin = end + 1;
    if (kind == '=') build.digest = std::move(word);
    if (kind == 'a') std::from_chars(word.data(), word.data() + word.size(), build.allowed);
    if (kind == 'm') std::from_chars(word.data(), word.data() + word.size(), max_bytes);
    if (kind == 's' || kind == 'c' || kind == 'n')
      build.questions.push_back({static_cast<Question::About>(kind), std::move(word), max_bytes});
    if (kind == 't') build.trees.push_back({std::move(word), {}});
    if (build.trees.empty()) continue;
    if (kind == 'd') build.trees.back().files.digest = std::move(word);
    if (kind == 'f') build.trees.back().files.paths.push_back(std::move(word));
  }
  return build;
}

}  // namespace

std::optional<LastBuild> find_last_build(const FileSystem& files, const std::string& output_directory,
                                         const Options& options, const Environment& environment) {
  const auto directory = cache_directory(environment);
  if (environment.surroundings.empty() || directory.empty()) return std::nullopt;
  const auto asked_for = circumstances(options, environment);
  const auto cache = Disk::open(directory);
  const auto text =
      cache ? cache->read(place_of(asked_for), max_note_bytes) : Result<std::string>(cache.failure());
  if (!text) return std::nullopt;
  auto build = parse(*text);
  std::map<Question, std::string> answers;
  for (const auto& question : build.questions) answers.emplace(question, answer(files, question));
  if (digest_of(asked_for, answers, build) != build.digest) return std::nullopt;
  const bool all_stand = std::all_of(build.trees.begin(), build.trees.end(), [&](const auto& tree) {
    return output::stands(tree.files, output_directory, tree.name);
  });
  return all_stand ? std::optional(std::move(build)) : std::nullopt;
}

void remember_build(const AskedFiles& files, std::vector<LastBuild::Tree> trees, std::size_t allowed,
                    const Options& options, const Environment& environment) {
  const auto directory = cache_directory(environment);
  if (environment.surroundings.empty() || directory.empty() || !make_directories(directory)) return;
  const auto asked_for = circumstances(options, environment);
  LastBuild build;
  for (const auto& [question, answer] : files.answers()) build.questions.push_back(question);
  build.trees = std::move(trees);
  build.allowed = allowed;
  build.digest = digest_of(asked_for, files.answers(), build);
  (void)replace_note(directory + "/" + place_of(asked_for),
                     write(build));  // without it the next build is longer
}

}  // namespace herdc::driver
