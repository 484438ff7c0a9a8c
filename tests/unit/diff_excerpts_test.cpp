#include "tests/unit/catch.h"
#include "tools/plan/excerpts.h"

namespace herdc::diff {
namespace {

std::string shown(std::string_view before, std::string_view after) {
  const auto both = excerpts(before, after);
  return both.before + " -> " + both.after;
}

TEST_CASE("short values are shown whole") {
  CHECK(shown("", "1g") == "none -> 1g");
  CHECK(shown("echo a\n", "echo b\n\x1b") == "echo a\\n -> echo b\\n\\u{1b}");
}

TEST_CASE("two long values are cut at the same point") {
  const std::string digest = "zookeeper:e6b0ee0183977ac50317cdc42a874832";
  CHECK(shown("registry.prod.example.com:5000/a/" + digest, "other.prod.example.com:5000/a/" + digest) ==
        "registry.prod.example.co… -> other.prod.example.co…");
  const std::string server = "ops100.prod.example.com:2181,";
  CHECK(shown("zookeeper-roll '" + server + server + "ops120:2181'",
              "zookeeper-roll '" + server + server + "ops120:2181,ops130:2181'") ==
        "zookeeper-roll …ops120:2181' -> zookeeper-roll …ops120:2181,ops130:2181'");
}

TEST_CASE("a long difference is cut at a word") {
  const std::string first(40, 'a'), second(40, 'b');
  CHECK(shown("none of them", first + " " + second + " " + second) == "none of them -> " + first + "…");
}

TEST_CASE("a multi-byte character is never split") {
  std::string eight;
  for (int i = 0; i < 8; ++i) eight += "é";
  const auto same = eight + eight + eight;
  CHECK(shown(same + "è" + same, same + "é" + same) ==
        "…" + eight + "è" + eight + "… -> …" + eight + "é" + eight + "…");
}

}  // namespace
}  // namespace herdc::diff
