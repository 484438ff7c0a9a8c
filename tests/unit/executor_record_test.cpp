#include "tools/deploy/planner/record.h"

#include "compiler/support/base/hash.h"
#include "tests/unit/catch.h"
#include "tests/unit/shop.h"

namespace herdc::deploy {
namespace {

using ledger::Kind;

/// Returns a record in which `db` has its data on `host`.
Record record_with_db_on(const std::string& host, std::uint32_t serial) {
  return {.serial = serial, .ledger = Shop::entries_of_db(host)};
}

/// Returns the locations of the data in a record. One that is unconfirmed ends with `?`.
Names data_in(const Record& record) {
  Names locations;
  for (const auto& entry : record.ledger) {
    if (entry.is_data()) locations.insert(entry.location().text() + (entry.kind == Kind::data ? "" : "?"));
  }
  return locations;
}

TEST_CASE("a record survives being written, and damage is noticed") {
  auto record = record_with_db_on("h1", 7);
  record.secrets = {{"h1", {"key", "token"}}, {"h2", {}}};
  CHECK((parse_record(write_record(record)).value() == record));
  CHECK_FALSE(parse_record(write_record(record) + " ").ok());
  const std::string body = "db\tdata\t/data\th1\t/srv\t$(reboot)\n";
  CHECK_FALSE(parse_record("1 " + sha256(body) + "\n" + body).ok());
}

TEST_CASE("a record without a version is read, and one with a later version is not") {
  const auto record = record_with_db_on("h1", 7);
  const auto text = write_record(record), rest = text.substr(std::string("7 v1").size());
  REQUIRE(text == "7 v1" + rest);
  CHECK((parse_record("7" + rest).value() == record));
  CHECK_FALSE(is_from_later_herdc(text));
  for (const auto& later : {"7 v2" + rest, std::string("7 v10\n{}")}) {
    CHECK(is_from_later_herdc(later));
    CHECK_FALSE(parse_record(later).ok());
  }
}

TEST_CASE("no host can hide where another one keeps data") {
  const auto honest = record_with_db_on("h1", 1);
  const auto next = Shop::entries_of_db("h2");
  CHECK(data_in(merge_records({{"h2", honest}, {"h3", Record{.serial = 9}}}, next)) == Names{"h1:/srv"});
  // It may claim to have the data itself, which is no source of a move.
  CHECK(data_in(merge_records({{"h2", honest}, {"h3", record_with_db_on("h3", 9)}}, next)) ==
        Names{"h1:/srv", "h3:/srv?"});
  // Nor can the host to which the service is about to move.
  CHECK(data_in(merge_records({{"h1", honest}, {"h2", record_with_db_on("h2", 9)}, {"h3", honest}}, next)) ==
        Names{"h1:/srv", "h2:/srv?"});
}

TEST_CASE("a host that has missed a move does not bring the old location back") {
  const auto stale = record_with_db_on("h1", 1), moved = record_with_db_on("h2", 2);
  const auto next = Shop::entries_of_db("h2");
  CHECK(data_in(merge_records({{"h1", moved}, {"h3", stale}}, next)) == Names{"h2:/srv"});
  CHECK(data_in(merge_records({{"h1", stale}, {"h2", moved}, {"h3", moved}}, next)) == Names{"h2:/srv"});
}

TEST_CASE("the record gains data before a step, and loses it only after the last one") {
  Shop shop;
  shop.service("db").hosts = {"h2", "h3"};
  for (const auto* host : {"h2", "h3"}) shop.report(host, "db", Report::Action::add);
  shop.scope.overrides.changeable_volumes = {"rows"};
  auto record = record_with_db_on("h1", 1);
  auto plan = shop.plan(record);
  record = prepare_record(record, shop.scope, plan);
  CHECK(data_in(record) == Names{"h1:/srv", "h2:/srv?", "h3:/srv?"});

  plan.stages.front().front().is_done = true;
  record = update_record(record, shop.scope, plan);
  CHECK(data_in(record) == Names{"h1:/srv", "h2:/srv", "h3:/srv?"});
  CHECK(data_in(update_record(record, shop.scope, {})) == Names{"h2:/srv", "h3:/srv"});
}

TEST_CASE("the record keeps the data of a removed service until another one has it") {
  Shop shop;
  shop.service("db").name = "store";
  shop.service("store").volumes = {};
  shop.derive_ledger();
  const auto record = update_record(record_with_db_on("h1", 1), shop.scope, {});
  CHECK_FALSE(ledger::entries_of(record.ledger, "db", Kind::data).empty());

  shop.service("store").volumes = {"rows"};
  shop.derive_ledger();
  const auto next = update_record(record, shop.scope, {});
  CHECK(ledger::entries_of(next.ledger, "db", Kind::data).empty());
  CHECK(data_in(next) == Names{"h1:/srv"});
}

}  // namespace
}  // namespace herdc::deploy
