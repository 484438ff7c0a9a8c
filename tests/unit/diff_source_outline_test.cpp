#include "tests/unit/catch.h"
#include "tools/plan/source_outline.h"

using herdc::diff::SourceOutline;

TEST_CASE("a line is looked up in its own block") {
  herdc::SourceMap sources;
  sources.add("a.herd",
              "app a from x {\n# remark\n  cpus = 1\n}\napp b {\n  cpus = 2\n}\napp b {\n  cpus = 3\n}\n");
  SourceOutline file(sources, "a.herd");
  CHECK(file.heads_of(2) == SourceOutline::Heads{"app a", "cpus"});
  CHECK(file.has_line({"app a"}, "cpus=1"));
  CHECK(file.has_line({"app b"}, "cpus=3"));
  CHECK_FALSE(file.has_line({"app b"}, "cpus=1"));
  CHECK(file.unique_line({"app a", "cpus"}) == 2u);
  CHECK_FALSE(file.unique_line({"app b", "cpus"}));
  CHECK(file.text_of({"app b"}) == "app b{\ncpus=2\napp b{\ncpus=3\n");
  CHECK(file.text_of({"app c"}).starts_with("app a from x{\n"));
  CHECK(SourceOutline(sources, "missing.herd").text_of({"app a"}).empty());
}
