#include "compiler/picture/resources.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <limits>

namespace herdc::picture {
namespace {

constexpr auto max_amount = std::numeric_limits<std::int64_t>::max();

struct Unit {
  std::string_view name;
  std::int64_t bytes;
};
constexpr std::array units = {Unit{"TiB", std::int64_t{1} << 40}, Unit{"GiB", std::int64_t{1} << 30},
                              Unit{"MiB", std::int64_t{1} << 20}, Unit{"KiB", std::int64_t{1} << 10}};

}  // namespace

Resources operator+(const Resources& left, const Resources& right) {
  return {add(left.cpus, right.cpus).value_or(Decimal::from_millionths(max_amount)),
          {add(left.memory.count, right.memory.count).value_or(max_amount)}};
}

Resources operator*(std::int64_t times, const Resources& each) {
  const auto cpus = multiply(each.cpus.millionths(), times).value_or(max_amount);
  return {Decimal::from_millionths(cpus), {multiply(each.memory.count, times).value_or(max_amount)}};
}

std::string to_text(model::Bytes memory) {
  for (const auto& unit : units) {
    if (memory.count < unit.bytes) continue;
    const auto hundredths = memory.count / unit.bytes * 100 + memory.count % unit.bytes * 100 / unit.bytes;
    return fmt::format("{} {}", Decimal::from_millionths(hundredths * 10'000).to_text(), unit.name);
  }
  return fmt::format("{} B", memory.count);
}

std::string to_text(Decimal cpus) {
  return fmt::format("{} {}", cpus.to_text(),
                     cpus == Decimal::from_millionths(Decimal::scale) ? "cpu" : "cpus");
}

std::int64_t percent(std::int64_t asked, std::int64_t there) {
  if (there <= 0) return 0;
  if (asked > max_amount / 100 - there) return percent(asked / 1024, there / 1024);
  const auto nearest = (asked * 100 + there / 2) / there;
  return asked == there  ? 100
         : asked < there ? std::min<std::int64_t>(nearest, 99)
                         : std::max<std::int64_t>(nearest, 101);
}

}  // namespace herdc::picture
