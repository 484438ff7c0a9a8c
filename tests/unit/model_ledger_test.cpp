#include <fstream>

#include "compiler/model/ledger/conflicts.h"
#include "compiler/support/base/text.h"
#include "tests/unit/catch.h"

namespace herdc::ledger {
namespace {

/// An edit of tests/ledger/edits.txt, which describes the format.
struct Edit {
  std::string title;
  Ledger before = {}, after = {};
  std::set<std::string> conflicts = {}, changeable_volumes = {};
};

Entry entry_from(const std::string& words) {
  return parse_entry(replace_all(replace_all(words, " ", "\t"), "~", " ")).value();
}

std::vector<Edit> read_edits() {
  std::vector<Edit> edits;
  std::ifstream file("tests/ledger/edits.txt");
  for (std::string line; std::getline(file, line);) {
    if (line.empty() || line.starts_with('#')) continue;
    const auto mark = line.substr(0, line.find(' ')), rest = line.substr(mark.size() + 1);
    if (mark == "=") edits.push_back({rest});
    auto& edit = edits.back();
    if (mark == "allow") edit.changeable_volumes.insert(rest);
    if (mark == "." || mark == "-" || mark == "!") edit.before.insert(entry_from(rest));
    if (mark == "." || mark == "+") edit.after.insert(entry_from(rest));
    if (mark == "!") edit.conflicts.insert(to_text(entry_from(rest)));
  }
  return edits;
}

TEST_CASE("the rule finds the conflicts of each edit in the table") {
  const auto edits = read_edits();
  REQUIRE_FALSE(edits.empty());
  for (const auto& edit : edits) {
    std::set<std::string> found;
    for (const auto& conflict : conflicts(edit.before, edit.after, edit.changeable_volumes)) {
      found.insert(to_text(conflict.lost));
    }
    INFO(edit.title);
    CHECK(found == edit.conflicts);
  }
}

TEST_CASE("an entry survives being written, and a damaged one is refused") {
  const Entry entry{
      .workload = "db", .kind = Kind::fixed, .subject = "USER", .value = "\"a b\"", .name = "HERD7053"};
  CHECK(to_text(entry) == "db\tfixed\tUSER\t-\t\"a b\"\tHERD7053");
  CHECK((parse_entry(to_text(entry)) == entry));
  for (const auto* line : {"", "db", "db\tunknown", "db\tdata\t\x1b[2J", "db\tdata\t1\t2\t3\t4\t5\t6"}) {
    CHECK_FALSE(parse_entry(line).has_value());
  }
}

TEST_CASE("a port passes to another service if the ranges and the addresses overlap") {
  const Ledger before = {entry_from("old port 5000-5010/udp h1 10.0.0.1")};
  const auto count = [&](const char* taken) { return handovers(before, {entry_from(taken)}).size(); };
  CHECK(count("new port 5010/udp h1") == 1);
  CHECK(count("old port 5010/udp h1") == 0);
  CHECK(count("new port 5010/tcp h1") == 0);
  CHECK(count("new port 5010/udp h2") == 0);
  CHECK(count("new port 5010/udp h1 10.0.0.2") == 0);
}

}  // namespace
}  // namespace herdc::ledger
