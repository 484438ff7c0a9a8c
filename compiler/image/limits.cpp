#include "compiler/image/limits.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace herdc::image {
namespace {

namespace field = schema::field;

struct Unit {
  std::int64_t bytes;
  std::string_view suffix;
};
constexpr std::array units = {Unit{1 << 30, "g"}, Unit{1 << 20, "m"}, Unit{1 << 10, "k"}, Unit{1, "b"}};

/// Bytes, milliseconds, a count, or millionths of a number.
std::int64_t amount(const model::Value& value) {
  if (const auto* bytes = value.get<model::Bytes>()) return bytes->count;
  if (const auto* duration = value.get<model::Duration>()) return duration->milliseconds;
  if (const auto* number = value.get<Decimal>()) return number->millionths();
  return *value.get<std::int64_t>();
}

std::string shown(const model::Value& value) {
  if (const auto* bytes = value.get<model::Bytes>()) return docker_size(*bytes);
  if (const auto* duration = value.get<model::Duration>())
    return fmt::format("{} ms", duration->milliseconds);
  return model::scalar_text(value).value_or("");
}

/// Docker takes other values for an error, or for "no limit".
struct Range {
  schema::FieldId field;
  std::int64_t least;
  std::int64_t most;
  std::string_view words;
};
constexpr std::int64_t day = 86'400'000;
constexpr std::int64_t largest = std::int64_t{1} << 50;
constexpr std::array ranges = {
    Range{field::service::cpus, 10'000, 4096 * Decimal::scale, "from 0.01 to 4096"},
    Range{field::service::pids, 1, 1 << 22, "from 1 to 4194304"},
    Range{field::service::stop_timeout, 0, day, "up to a day"},
    Range{field::service::shm_size, 4096, largest, "from 4k to 1048576g"},
    Range{field::service::swap, 0, largest, "up to 1048576g"},
    Range{field::app::pids, 1, 1 << 22, "from 1 to 4194304"},
    Range{field::app::stop_timeout, 0, day, "up to a day"},
    Range{field::app::shm_size, 4096, largest, "from 4k to 1048576g"},
    Range{field::app::swap, 0, largest, "up to 1048576g"},
};
constexpr std::array health_ranges = {
    Range{field::health::interval, 1, day, "from 1 ms to a day"},
    Range{field::health::timeout, 1, day, "from 1 ms to a day"},
    Range{field::health::grace, 0, day, "up to a day"},
    Range{field::health::retries, 1, 1000, "from 1 to 1000"},
};
constexpr std::array log_ranges = {
    Range{field::log::max_size, 1 << 10, std::int64_t{1} << 40, "from 1k to 1024g"},
    Range{field::log::files, 1, 1000, "from 1 to 1000"},
};

void check(const Range& range, const model::Value* value, Span fallback, DiagnosticSink& sink) {
  if (value == nullptr || (amount(*value) >= range.least && amount(*value) <= range.most)) return;
  sink.report(catalog::engine_limit, value->span.known() ? value->span : fallback,
              schema::info(range.field).name, shown(*value), range.words)
      .with_fix(diagnostics::removal_fix(value->span));
}

template <class Ranges>
void check_record(const Ranges& ranges, const model::Declaration& declaration, schema::FieldId id,
                  DiagnosticSink& sink) {
  const auto* record = model::record(declaration, id);
  if (record == nullptr) return;
  for (const auto& range : ranges)
    check(range, record->find(range.field), model::place(declaration, id), sink);
}

}  // namespace

std::string docker_size(model::Bytes size) {
  if (size.count == 0) return "0b";
  const auto unit =
      std::find_if(units.begin(), units.end(), [&](const Unit& u) { return size.count % u.bytes == 0; });
  return fmt::format("{}{}", size.count / unit->bytes, unit->suffix);
}

void check_limits(const model::Declaration& declaration, DiagnosticSink& sink) {
  const bool app = declaration.kind == schema::BlockType::app;
  for (const auto& range : ranges) check(range, declaration.find(range.field), declaration.span, sink);
  check_record(log_ranges, declaration, app ? field::app::log : field::service::log, sink);
  if (!app) check_record(health_ranges, declaration, field::service::health, sink);
  const auto stop_field = app ? field::app::stop_timeout : field::service::stop_timeout;
  const auto* stop = declaration.find(stop_field);
  if (stop != nullptr && stop->get<model::Duration>()->milliseconds % 1000 != 0)
    sink.report(catalog::not_whole_seconds, model::place(declaration, stop_field), "stop_timeout",
                stop->get<model::Duration>()->milliseconds)
        .with_fix(diagnostics::replacement_fix(
            stop->span, fmt::format("{}s", stop->get<model::Duration>()->milliseconds / 1000 + 1)));
}

}  // namespace herdc::image
