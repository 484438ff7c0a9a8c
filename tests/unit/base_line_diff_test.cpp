#include "compiler/support/base/line_diff.h"
#include "tests/unit/catch.h"

namespace herdc {
namespace {

std::string hunks(std::string_view before, std::string_view after) {
  const auto diff = unified_diff("x", before, after);
  const std::string head = "--- x\n+++ x\n";
  REQUIRE(diff.starts_with(head));
  return diff.substr(head.size());
}

TEST_CASE("equal inputs produce an empty diff") {
  CHECK(unified_diff("x", "", "").empty());
  CHECK(unified_diff("x", "a\nb", "a\nb").empty());
}

TEST_CASE("hunks have three lines of context, and nearby changes share one") {
  CHECK(hunks("1\n2\n3\n4\n5\n6\n7\n8\n9\n", "1\n2\n3\n4\nfive\n6\n7\n8\n9\n") ==
        "@@ -2,7 +2,7 @@\n 2\n 3\n 4\n-5\n+five\n 6\n 7\n 8\n");
  CHECK(hunks("a\n1\n2\n3\n4\n5\n6\nb\n", "1\n2\n3\n4\n5\n6\n") ==
        "@@ -1,8 +1,6 @@\n-a\n 1\n 2\n 3\n 4\n 5\n 6\n-b\n");
  CHECK(hunks("a\n1\n2\n3\n4\n5\n6\n7\nb\n", "1\n2\n3\n4\n5\n6\n7\n") ==
        "@@ -1,4 +1,3 @@\n-a\n 1\n 2\n 3\n@@ -6,4 +5,3 @@\n 5\n 6\n 7\n-b\n");
}

TEST_CASE("empty inputs and a missing final newline") {
  CHECK(hunks("", "a\n") == "@@ -0,0 +1,1 @@\n+a\n");
  CHECK(hunks("a\n", "") == "@@ -1,1 +0,0 @@\n-a\n");
  CHECK(hunks("a", "a\n") == "@@ -1,1 +1,1 @@\n-a\n\\ No newline at end of file\n+a\n");
}

TEST_CASE("unique lines anchor the diff") {
  CHECK(hunks("}\na\n}\nb\n}\n", "}\nb\n}\na\n}\n") == "@@ -1,5 +1,5 @@\n }\n-a\n-}\n b\n+}\n+a\n }\n");
}

}  // namespace
}  // namespace herdc
