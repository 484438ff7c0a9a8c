#include "compiler/formats/dockerfile/ignore_file.h"
#include "compiler/support/base/text.h"
#include "tests/unit/catch.h"

namespace herdc::dockerfile {
namespace {

IgnoreFile::Match match_path(const std::string& patterns, const std::string& path) {
  const auto file = IgnoreFile::parse(patterns);
  REQUIRE(file);
  IgnoreFile::Match match;
  std::string prefix;
  for (const auto& part : split(path, "/")) {
    prefix += (prefix.empty() ? "" : "/") + part;
    match = file->match(prefix, match);
  }
  return match;
}

bool is_ignored(const std::string& patterns, const std::string& path) {
  return match_path(patterns, path).ignored;
}

TEST_CASE("ignore patterns match as in Docker") {
  const auto [patterns, path, expected] = GENERATE(table<std::string, std::string, bool>({
      {"a", "a/b/c", true},
      {"a", "b/a", false},
      {"*.md", "d/a.md", false},
      {"**/*.md", "a.md", true},
      {"**/*.md", "d/e/a.md", true},
      {"a/**/b", "a/b", true},
      {"a/**/b", "a/xb", false},
      {"a/**", "a", false},
      {"**.log", "d/a.log", true},
      {"**.lo?", "a.log", false},
      {"?", "é", true},
      {"[!a]", "b", false},
      {"[^a]", "b", true},
      {"\\*", "a", false},
      {"a(b)|$", "a(b)|$", true},
      {"#a", "#a", false},
      {" #a\u00a0", "#a", true},
      {"/", "a", false},
      {"a\n!a/b", "a/b/c", false},
      {"a\n!a/b\na/b/c", "a/b/c", true},
      {"**/*.key\n!certs", "certs/a.key", true},
  }));
  CAPTURE(patterns, path);
  CHECK(is_ignored(patterns, path) == expected);
}

TEST_CASE("invalid ignore patterns are rejected") {
  for (const auto* pattern :
       {"!", "[", "[]a]", "[a-", "[z-a]", "a\\", "\\d", "[[:alpha:]]", "^a*", "[é]", "\xff"}) {
    CAPTURE(pattern);
    CHECK_FALSE(IgnoreFile::parse(pattern));
  }
}

TEST_CASE("ignore patterns do not backtrack") {
  CHECK_FALSE(is_ignored(replace_all(std::string(50, 'a'), "a", "*a") + "b", std::string(250, 'a')));
}

TEST_CASE("an ignored directory is listed only if an exception can match inside it") {
  const auto is_listed = [](const std::string& patterns, const std::string& directory) {
    return IgnoreFile::parse(patterns)->has_exception_below(directory, match_path(patterns, directory));
  };
  const auto patterns = "*\n!src/*/keep\n!README.md";
  CHECK(is_listed("node_modules\n!**/.keep", "node_modules"));
  CHECK_FALSE(is_listed("!**/.keep\nnode_modules", "node_modules"));
  CHECK(is_listed(patterns, "src"));
  CHECK(is_listed(patterns, "src/a"));
  CHECK_FALSE(is_listed(patterns, "src/a/b"));
  CHECK_FALSE(is_listed(patterns, "node_modules"));
}

}  // namespace
}  // namespace herdc::dockerfile
