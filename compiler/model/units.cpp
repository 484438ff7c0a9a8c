#include "compiler/model/units.h"

#include <fmt/format.h>

namespace herdc::model {
namespace {

template <class Units>
std::string in_units(std::int64_t value, const Units& units) {
  for (const auto& unit : units) {
    if (value != 0 && value % unit.factor == 0) return fmt::format("{}{}", value / unit.factor, unit.name);
  }
  return fmt::format("0{}", units.back().name);
}

}  // namespace

std::string to_text(Bytes value) {
  return in_units(value.count, byte_units);
}
std::string to_text(Duration value) {
  return in_units(value.milliseconds, time_units);
}

}  // namespace herdc::model
