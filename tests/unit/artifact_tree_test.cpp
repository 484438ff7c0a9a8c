#include <array>

#include "compiler/formats/artifact/lines.h"
#include "tests/unit/catch.h"

namespace herdc::artifact {
namespace {

TEST_CASE("valid output paths") {
  for (const auto* path : {"a", "a/b", "core/web.sh", "a.b_c+d-e", ".hidden", "images/x/.dockerignore",
                           "console", "com10", "a@b", "a/.gitkeep", "..a", "a..b"}) {
    CAPTURE(path);
    CHECK(validate_path(path).empty());
  }
  CHECK(validate_path(std::string(255, 'a')).empty());
}

TEST_CASE("invalid output paths") {
  for (const std::string path : {"",           "/",     "/a",      "a/",          "a//b",
                                 ".",          "..",    "a/..",    "a/../b",      "./a",
                                 "a b",        "a\nb",  "é",       "a\\b",        "a:b",
                                 "-a",         "a/-rf", ".git",    ".GIT/config", "a/.gitmodules",
                                 "git~1/x/..", "con",   "CON",     "con.txt",     "a/aux",
                                 "nul.sh",     "com1",  "LPT9.x",  "a.",          "a/b./c",
                                 "*",          "?",     "a/?no-b", "a?b",         "~",
                                 "$HOME",      "a\x1b"}) {
    CAPTURE(path);
    CHECK_FALSE(validate_path(path).empty());
  }
  CHECK_FALSE(validate_path(std::string(256, 'a')).empty());
  std::string deep = "a";
  while (deep.size() <= 1024) deep += "/a";
  CHECK_FALSE(validate_path(deep).empty());
}

TEST_CASE("colliding paths") {
  CHECK(collisions({"a", "b/a", "b/c"}).empty());
  CHECK(collisions({"core/Web.sh", "core/web.sh"}).size() == 1);
  CHECK(collisions({"A/b", "a/c", "a/d"}).size() == 1);
  CHECK(collisions({"a", "a/b"}).size() == 1);
  CHECK(collisions({"a", "A/b"}).size() == 1);
  CHECK(collisions({"a", "a/b/c"}).size() == 1);
  CHECK(collisions({"a.b", "a/b", "a-b"}).empty());
}

TEST_CASE("each line has its origins") {
  SourceMap sources;
  const auto file = sources.add("x.herd", "one\ntwo\nthree\n");
  const Span one{file, 0, 3}, two{file, 4, 7};
  Lines lines(one);
  lines.add("first").add("second\nthird", two).add("fourth", std::vector<Span>{two, Span{}, one});
  Lines all(two);
  all.append(lines).add("").add("last", Span{});
  const auto artifact = all.finish("a/b", "service x", true);
  CHECK(artifact.bytes == "first\nsecond\nthird\nfourth\n\nlast\n");
  REQUIRE(artifact.origins.size() == 6);
  Tree tree;
  tree.artifacts[artifact.path] = artifact;
  CHECK(dump(tree, sources) ==
        "a/b:1 <- x.herd:1\na/b:2 <- x.herd:2\na/b:3 <- x.herd:2\na/b:4 <- x.herd:2, x.herd:1\n"
        "a/b:5 <- x.herd:2\na/b:6 <- x.herd:2\n");
}

TEST_CASE("a copy keeps bytes and line numbers") {
  SourceMap sources;
  const std::string text = "#!/bin/sh\nexit 0";
  const auto file = sources.add("run.sh", text);
  const auto artifact =
      copy("images/x/run.sh", "image x", true, sources, file, {sources.add("x.herd", "image x"), 0, 5});
  CHECK(artifact.bytes == text);
  CHECK(artifact.executable);
  REQUIRE(artifact.origins.size() == 2);
  CHECK(sources.place(artifact.origins[1][0]) == "run.sh:2");
  CHECK(sources.place(artifact.origins[1][1]) == "x.herd:1");
}

TEST_CASE("lines can follow those that share one origin") {
  const Span shared{FileId{0}, 1, 2}, own{FileId{0}, 3, 4};
  LineOrigins origins(2, shared);
  origins.add(std::array{own, shared});
  origins.add(std::array{own});
  const auto of_line = [&](std::size_t line) {
    return std::vector(origins[line].begin(), origins[line].end());
  };
  REQUIRE(origins.size() == 4);
  CHECK(of_line(1) == std::vector{shared});
  CHECK(of_line(2) == std::vector{own, shared});
  CHECK(of_line(3) == std::vector{own});
}

}  // namespace
}  // namespace herdc::artifact
