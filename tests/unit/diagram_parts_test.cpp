#include "tests/unit/catch.h"
#include "tools/graph/labels.h"

namespace herdc::diagram {
namespace {

TEST_CASE("amounts are abbreviated, and sums saturate") {
  CHECK(to_text(model::Bytes{(std::int64_t{17} << 30) / 4}) == "4.25 GiB");
  CHECK(to_text(model::Bytes{256 << 20}) == "256 MiB");
  CHECK(to_text(*Decimal::parse("1")) == "1 cpu");
  CHECK(to_text(*Decimal::parse("0.25")) == "0.25 cpus");
  constexpr auto most = std::numeric_limits<std::int64_t>::max();
  const Resources all{Decimal::from_millionths(most), {most}};
  CHECK(all + all == all);
  CHECK(3 * all == all);
}

TEST_CASE("usage is rounded to whole percent, and is 100 only when exact") {
  CHECK(percent(0, 1000) == 0);
  CHECK(percent(5, 16) == 31);
  CHECK(percent(999, 1000) == 99);
  CHECK(percent(1001, 1000) == 101);
  CHECK(percent(5, 0) == 0);
  constexpr auto most = std::numeric_limits<std::int64_t>::max();
  CHECK(percent(most, most) == 100);
}

TEST_CASE("small usage is shown as less than one percent") {
  CHECK(in_percent({"", 0, 1000}) == "0 %");
  CHECK(in_percent({"", 1, 1000}) == "<1 %");
  CHECK(in_percent({"", 1000, 1000}) == "100 %");
  CHECK(in_percent({"", 1, 0}).empty());
}

TEST_CASE("a host can have a container without a node of its own") {
  const Machine host{{"h1"}, "", {{"boot", {}}, {"boot-host", {}}}, 0, {}};
  Picture picture;
  picture.nodes = {{schema::BlockType::service, {"elsewhere"}, 1, {}},
                   {schema::BlockType::pxe, {"boot"}, 2, {}}};
  picture.groups = {{"ops", schema::BlockType::machines, 1, {}, {}, {host}, {}}};
  REQUIRE(keep_around(picture, "h1"));
  CHECK(names(picture) == std::vector<std::string>{"boot", "ops", "h1"});
  CHECK(picture.groups.front().machines.front().containers.size() == 2);
}

}  // namespace
}  // namespace herdc::diagram
