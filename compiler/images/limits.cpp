#include "compiler/images/limits.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "compiler/model/views.h"

namespace herdc::image {
namespace {

struct Unit {
  std::int64_t bytes;
  std::string_view suffix;
};
constexpr std::array units = {Unit{1 << 30, "g"}, Unit{1 << 20, "m"}, Unit{1 << 10, "k"}, Unit{1, "b"}};

/// Returns a value as an integer in its smallest unit, and as it is shown in diagnostics.
std::pair<std::int64_t, std::string> measure(model::Bytes size) {
  return {size.count, docker_size(size)};
}
std::pair<std::int64_t, std::string> measure(model::Duration duration) {
  return {duration.milliseconds, fmt::format("{} ms", duration.milliseconds)};
}
std::pair<std::int64_t, std::string> measure(Decimal number) {
  return {number.millionths(), number.to_text()};
}
std::pair<std::int64_t, std::string> measure(std::int64_t count) {
  return {count, std::to_string(count)};
}

constexpr std::int64_t day = 86'400'000;
constexpr std::int64_t largest_size = std::int64_t{1} << 50;

}  // namespace

std::string docker_size(model::Bytes size) {
  if (size.count == 0) return "0b";
  const auto unit =
      std::find_if(units.begin(), units.end(), [&](const Unit& u) { return size.count % u.bytes == 0; });
  return fmt::format("{}{}", size.count / unit->bytes, unit->suffix);
}

void check_limits(const model::Declaration& declaration, DiagnosticSink& sink) {
  // Docker rejects values outside these ranges, or treats them as unlimited.
  const auto check = [&](std::string_view name, auto field, std::int64_t min, std::int64_t max,
                         std::string_view range) {
    if (!field) return;
    const auto [amount, text] = measure(*field);
    if (amount >= min && amount <= max) return;
    sink.report(catalog::platform_limit, field.span(), name, text, "Docker", fmt::format("a value {}", range))
        .with_fix(diagnostics::removal_fix(field.span()));
  };
  const model::Workload workload(declaration);
  const auto service = model::as<model::ServiceView>(declaration);
  check("cpus", service.cpus(), 10'000, 4096 * Decimal::scale, "from 0.01 to 4096");
  check("pids", workload.pids(), 1, 1 << 22, "from 1 to 4194304");
  check("stop_timeout", workload.stop_timeout(), 0, day, "up to a day");
  check("shm_size", workload.shm_size(), 4096, largest_size, "from 4k to 1048576g");
  check("swap", workload.swap(), 0, largest_size, "up to 1048576g");
  check("max_size", workload.log().max_size(), 1 << 10, std::int64_t{1} << 40, "from 1k to 1024g");
  check("files", workload.log().files(), 1, 1000, "from 1 to 1000");
  check("interval", service.health().interval(), 1, day, "from 1 ms to a day");
  check("timeout", service.health().timeout(), 1, day, "from 1 ms to a day");
  check("start_period", service.health().start_period(), 0, day, "up to a day");
  check("retries", service.health().retries(), 1, 1000, "from 1 to 1000");
  if (const auto stop = workload.stop_timeout(); stop && stop->milliseconds % 1000 != 0) {
    sink.report(catalog::not_whole_seconds, stop.span(), "stop_timeout", stop->milliseconds)
        .with_fix(
            diagnostics::replacement_fix(stop.span(), fmt::format("{}s", stop->milliseconds / 1000 + 1)));
  }
}

}  // namespace herdc::image
