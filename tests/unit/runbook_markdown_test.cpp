#include "compiler/backend/runbook/markdown.h"
#include "tests/unit/catch.h"

namespace herdc::runbook {
namespace {

TEST_CASE("code spans escape backticks and bars") {
  CHECK(code("/srv/data") == "`/srv/data`");
  CHECK(code("/srv/*a*_b_") == "`/srv/*a*_b_`");
  CHECK(code("/srv/a`b") == "`` /srv/a`b ``");
  CHECK(code("/srv/a``") == "``` /srv/a`` ```");
  CHECK(code("/srv/a|b") == "`/srv/a\\|b`");
}

TEST_CASE("prose keeps code spans and escapes all other markup") {
  CHECK(prose("`sh` runs *a* <b> [c](d)") == "`sh` runs \\*a\\* \\<b\\> \\[c\\](d)");
  CHECK(prose("one ` only") == "one \\` only");
  CHECK(prose("```") == "\\`\\`\\`");
  CHECK(prose("a\n# b").find('\n') == std::string::npos);
}

TEST_CASE("rows have a cell for each column") {
  CHECK(row({"a", "", "c"}) == "| a |  | c |");
  CHECK(rule(2) == "| --- | --- |");
}

}  // namespace
}  // namespace herdc::runbook
