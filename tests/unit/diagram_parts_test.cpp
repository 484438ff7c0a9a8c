#include "compiler/tools/diagram/labels.h"
#include "tests/unit/catch.h"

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

}  // namespace
}  // namespace herdc::diagram
