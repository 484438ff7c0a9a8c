#include "tests/unit/catch.h"
#include "tools/plan/changed_lines.h"

namespace herdc::diff {
namespace {

/// Formats each line as `section| sign text`.
std::vector<std::string> changes(std::string_view before, std::string_view after) {
  std::vector<std::string> texts;
  for (const auto& line : without_comments(changed_lines(before, after))) {
    texts.push_back(line.section + "| " + line.sign + line.text);
  }
  return texts;
}
using Texts = std::vector<std::string>;

TEST_CASE("a line that moves to another section changes both") {
  CHECK(changes("backend a\n  acl x\n  log\n\nbackend b\n  log\n",
                "backend a\n  log\n\nbackend b\n  acl x\n  log\n") ==
        Texts{"backend a| -  acl x", "backend b| +  acl x"});
  CHECK(changes("[a]\nhost=1\nport=1\n[b]\nhost=2\n", "[a]\nhost=1\n[b]\nhost=2\nport=1\n") ==
        Texts{"[a]| -port=1", "[b]| +port=1"});
  CHECK(changes("[\n  {\n    \"a\": 1,\n    \"b\": 1\n  },\n  {\n    \"a\": 2,\n    \"b\": 2\n  }\n]\n",
                "[\n  {\n    \"a\": 1,\n    \"b\": 2\n  },\n  {\n    \"a\": 2,\n    \"b\": 1\n  }\n]\n") ==
        Texts{"| -    \"b\": 1", "| +    \"b\": 2", "| -    \"b\": 2", "| +    \"b\": 1"});
  CHECK(changes("a:\n  b:\n    c: 1\n", "a:\n  b:\n    c: 2\n") ==
        Texts{"a: > b:| -    c: 1", "a: > b:| +    c: 2"});
}

TEST_CASE("a section is added and moved as a whole") {
  const std::string a = "server a {\n  listen 1;\n}\n", b = "server b {\n  listen 1;\n}\n";
  CHECK(changes(a, a + b) == Texts{"| +server b {", "| +  listen 1;", "| +}"});
  CHECK(changes(a + "\n" + b, b + "\n" + a) == Texts{"| ~server a {"});
}

TEST_CASE("a renamed section shows only its heading") {
  const std::string log = "  log\n  server x\n", other = "  server y\n";
  const auto renamed =
      changed_lines("backend a\n" + log + "backend b\n" + other, "backend b\n" + other + "backend c\n" + log);
  REQUIRE(renamed.size() == 2);
  CHECK((renamed[0].text == "backend a" && renamed[0].sign == '-' && !renamed[0].renames));
  CHECK((renamed[1].text == "backend c" && renamed[1].sign == '+' && renamed[1].renames));
  // These are not renames: a different body, an ambiguous match and a different condition.
  CHECK(changes("backend a\n  log\n", "backend c\n" + other) ==
        Texts{"| -backend a", "| -  log", "| +backend c", "| +  server y"});
  CHECK(changes("a\n  x\nb\n  x\n", "c\n  x\n") ==
        Texts{"| -a", "| -  x", "| -b", "| -  x", "| +c", "| +  x"});
  CHECK_FALSE(changed_lines("a\n", "b\n").back().renames);
}

TEST_CASE("a reordering is shown together with other changes") {
  CHECK(changes("deny x\nallow x\nlog a\n", "allow x\ndeny x\nlog b\n") ==
        Texts{"| -log a", "| ~deny x", "| +log b"});
}

TEST_CASE("adding a repeated line does not move the others") {
  CHECK(changes("if a\nfi\nif b\nfi\n", "if a\nfi\nif c\nfi\nif b\nfi\n") == Texts{"| +if c", "| +fi"});
}

TEST_CASE("comments and blank lines are shown only if nothing else changed") {
  CHECK(changes("# a\nx\n", "# b\n\nx\n") == Texts{"| -# a", "| +# b", "| +"});
  CHECK(changes("# a\nx\n", "# b\n\ny\n") == Texts{"| -x", "| +y"});
  CHECK(changes("a\n", "a").empty());
  CHECK(changes("", "").empty());
}

}  // namespace
}  // namespace herdc::diff
