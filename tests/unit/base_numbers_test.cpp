#include "compiler/support/base/decimal.h"
#include "tests/unit/catch.h"

namespace herdc {
namespace {

Decimal decimal(std::string_view text) {
  const auto value = Decimal::parse(text);
  REQUIRE(value);
  return *value;
}

TEST_CASE("a decimal is read and written exactly") {
  for (const std::string text : {"0", "1", "0.5", "0.1", "0.000001", "-3.25", "-0.000001", "123456.789012",
                                 "9223372036854.775807", "-9223372036854.775808"}) {
    CHECK(decimal(text).to_text() == text);
  }
  CHECK(decimal("2.50").to_text() == "2.50");
  CHECK(decimal("2.50").without_trailing_zeros().to_text() == "2.5");
  CHECK(decimal("2.50") == decimal("2.5"));
  CHECK(decimal("-0").to_text() == "0");
}

TEST_CASE("malformed decimals are rejected") {
  for (const auto* text : {"", "-", ".", ".5", "1.", "1.2.3", "1e3", "+1", " 1", "1 ", "0x10", "--1", "1,5",
                           "0.0000001", "9223372036854.775808", "99999999999999999999", "1.-5"}) {
    CHECK_FALSE(Decimal::parse(text));
  }
}

TEST_CASE("arithmetic is exact or fails") {
  CHECK(add(decimal("0.1"), decimal("0.2")) == decimal("0.3"));
  CHECK(subtract(decimal("0.3"), decimal("0.1")) == decimal("0.2"));
  CHECK(multiply(decimal("0.001"), decimal("0.001")) == decimal("0.000001"));
  CHECK_FALSE(multiply(decimal("0.0001"), decimal("0.001")));
  CHECK(divide(decimal("1"), decimal("8")) == decimal("0.125"));
  CHECK_FALSE(divide(decimal("1"), decimal("3")));
  CHECK_FALSE(divide(decimal("1"), decimal("0")));
  CHECK(divide(decimal("-1"), decimal("4")) == decimal("-0.25"));
}

TEST_CASE("limits of the decimal range") {
  const auto most = Decimal::from_millionths(INT64_MAX);
  const auto least = Decimal::from_millionths(INT64_MIN);
  const auto step = Decimal::from_millionths(1);
  CHECK_FALSE(add(most, step));
  CHECK_FALSE(subtract(least, step));
  CHECK_FALSE(multiply(least, decimal("-1")));
  CHECK_FALSE(divide(least, decimal("-1")));
  CHECK_FALSE(Decimal::from_integer(INT64_MAX));
  CHECK(most.floor() == 9223372036854);
  CHECK(least.floor() == -9223372036855);
  CHECK_FALSE(add(std::int64_t{INT64_MAX}, std::int64_t{1}));
  CHECK_FALSE(subtract(std::int64_t{INT64_MIN}, std::int64_t{1}));
  CHECK_FALSE(multiply(std::int64_t{INT64_MIN}, std::int64_t{-1}));
  CHECK(multiply(std::int64_t{1} << 31, std::int64_t{1} << 31) == std::int64_t{1} << 62);
}

TEST_CASE("floor rounds negative numbers down") {
  CHECK(decimal("2.5").floor() == 2);
  CHECK(decimal("-2.5").floor() == -3);
  CHECK(decimal("-2").floor() == -2);
  CHECK(decimal("-2").is_integer());
}

TEST_CASE("a number with an exponent is exact and keeps its spelling") {
  for (const auto& [text, plain] : {std::pair{"5e-1", "0.5"},
                                    {"-1.25E+02", "-125"},
                                    {"1000e-9", "0.000001"},
                                    {"0e99", "0"},
                                    {"1.50", "1.50"},
                                    {"0.250000000", "0.25"}}) {
    const auto number = Decimal::parse_scientific(text);
    REQUIRE(number);
    CHECK(number->to_text() == plain);
    CHECK(number->as_written() == text);
    CHECK(add(*number, Decimal{})->as_written() == number->without_trailing_zeros().to_text());
  }
  for (const auto* text : {"", "-", "e1", "1e", "1e+", "1e+-1", "1.e1", ".5e1", "1.2.3e1", "1e-7", "1e13",
                           "1e99", "1e9223372036854775807", "0.1234567"}) {
    CHECK_FALSE(Decimal::parse_scientific(text));
  }
}

}  // namespace
}  // namespace herdc
