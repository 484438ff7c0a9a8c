#include <array>

#include "compiler/eval/builtins/given.h"

/// `yaml("apps.yml")` and `json("apps.json")`.
namespace herdc::sema {
namespace {

EvalResult read(const CallContext& given, DataFormat format) {
  const auto* path = given.text(0);
  if (path == nullptr) return std::nullopt;
  const auto written = given[0].span;
  const auto place = written.known() ? written : given.span;
  auto data = given.evaluator.files().data(*path, format, place, given.frame.home);
  if (data) return std::move(*data);
  given.evaluator.report(given.frame, catalog::missing_input, place, *path, data.failure().message);
  return std::nullopt;
}
EvalResult yaml_file(const CallContext& given) {
  return read(given, DataFormat::yaml);
}
EvalResult json_file(const CallContext& given) {
  return read(given, DataFormat::json);
}

constexpr std::array data_table = {
    Builtin{"yaml", yaml_file, nullptr},
    Builtin{"json", json_file, nullptr},
};

}  // namespace

std::span<const Builtin> data_functions() {
  return data_table;
}

}  // namespace herdc::sema
