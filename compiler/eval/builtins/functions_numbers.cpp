#include <array>

#include "compiler/base/text.h"
#include "compiler/eval/builtins/given.h"
#include "compiler/types/text_types.h"

namespace herdc::sema {
namespace {

using model::Bytes;
using model::Duration;
using model::List;

std::optional<std::pair<std::int64_t, std::int64_t>> division(const CallContext& given) {
  const auto* dividend = given.integer(0);
  const auto* divisor = dividend == nullptr ? nullptr : given.integer(1);
  if (dividend == nullptr || divisor == nullptr) return std::nullopt;
  if (*divisor != 0 && *divisor != -1) return std::pair{*dividend, *divisor};
  if (*divisor == 0)
    given.evaluator.report(given.frame, catalog::division_by_zero, given.span);
  else
    given.wrong(1, "a divisor other than -1");
  return std::nullopt;
}

/// Rounds towards minus infinity, so that mod is never negative for a positive divisor.
EvalResult div_integers(const CallContext& given) {
  const auto numbers = division(given);
  if (!numbers) return std::nullopt;
  const auto [a, b] = *numbers;
  return given.give(a / b - ((a % b != 0) && ((a < 0) != (b < 0)) ? 1 : 0));
}

EvalResult mod_integers(const CallContext& given) {
  const auto numbers = division(given);
  if (!numbers) return std::nullopt;
  const auto [a, b] = *numbers;
  return given.give(a % b + ((a % b != 0) && ((a < 0) != (b < 0)) ? b : 0));
}

EvalResult floor_number(const CallContext& given) {
  if (given[0].get<std::int64_t>() != nullptr) return given.give(given[0].data);
  const auto* number = given.take<Decimal>(0, "a number");
  return number == nullptr ? std::nullopt : given.give(number->floor());
}

EvalResult ceil_number(const CallContext& given) {
  if (given[0].get<std::int64_t>() != nullptr) return given.give(given[0].data);
  const auto* number = given.take<Decimal>(0, "a number");
  return number == nullptr ? std::nullopt : given.give(number->floor() + (number->is_integer() ? 0 : 1));
}

/// Smallest majority: of a list, or of a number of members.
EvalResult quorum_of(const CallContext& given) {
  if (const auto* list = given[0].get<List>())
    return given.give(static_cast<std::int64_t>(list->size() / 2 + 1));
  const auto* number = given[0].get<std::int64_t>();
  if (number == nullptr || *number < 1) return given.wrong(0, "a list, or a number of members");
  return given.give(*number / 2 + 1);
}

EvalResult whole_units(const CallContext& given, std::int64_t count, std::int64_t unit) {
  if (count % unit != 0) return given.inexact();
  return given.give(count / unit);
}

EvalResult mib_of(const CallContext& given) {
  const auto* bytes = given.take<Bytes>(0, "bytes");
  return bytes == nullptr ? std::nullopt : whole_units(given, bytes->count, 1 << 20);
}

EvalResult seconds_of(const CallContext& given) {
  const auto* time = given.take<Duration>(0, "a duration");
  return time == nullptr ? std::nullopt : whole_units(given, time->milliseconds, 1000);
}

/// cidr_host("10.0.0.0/24", 5) is "10.0.0.5"
EvalResult cidr_host_of(const CallContext& given) {
  const auto* network = given.text(0);
  const auto* number = network == nullptr ? nullptr : given.integer(1);
  if (network == nullptr || number == nullptr) return std::nullopt;
  if (!text_type_problem(schema::Scalar::cidr, *network).empty())
    return given.wrong(0, "a network such as \"10.0.0.0/24\"");
  std::uint64_t address = 0;
  const auto slash = network->find('/');
  for (const auto& part : split(network->substr(0, slash), "."))
    address = address * 256 + static_cast<std::uint64_t>(Decimal::parse(part)->floor());
  const auto free_bits = 32 - Decimal::parse(network->substr(slash + 1))->floor();
  const std::uint64_t hosts = std::uint64_t{1} << free_bits;
  if (*number < 0 || static_cast<std::uint64_t>(*number) >= hosts)
    return given.wrong(1, fmt::format("a number from 0 to {}", hosts - 1));
  const std::uint64_t result = address / hosts * hosts + static_cast<std::uint64_t>(*number);
  return given.give_text(
      fmt::format("{}.{}.{}.{}", result >> 24, (result >> 16) & 255, (result >> 8) & 255, result & 255));
}

constexpr std::array number_table = {
    Builtin{"div", div_integers, nullptr},   Builtin{"mod", mod_integers, nullptr},
    Builtin{"floor", floor_number, nullptr}, Builtin{"ceil", ceil_number, nullptr},
    Builtin{"quorum", quorum_of, nullptr},   Builtin{"mib", mib_of, nullptr},
    Builtin{"seconds", seconds_of, nullptr}, Builtin{"cidr_host", cidr_host_of, nullptr},
};

}  // namespace

std::span<const Builtin> number_functions() {
  return number_table;
}

}  // namespace herdc::sema
