#include <array>

#include "compiler/analysis/given.h"

/// `yaml("apps.yml")` and `json("apps.json")`.
namespace herdc::analysis {
namespace {

Maybe read(const Given& given, DataFormat format) {
  const auto* path = given.text(0);
  if (path == nullptr) return std::nullopt;
  const auto written = given[0].span;
  const auto place = written.known() ? written : given.span;
  auto data = given.evaluator.files().data(*path, format, place, given.frame.home);
  if (data) return std::move(*data);
  given.evaluator.report(given.frame, catalog::missing_input, place, *path, data.failure().message);
  return std::nullopt;
}
Maybe yaml_file(const Given& given) {
  return read(given, DataFormat::yaml);
}
Maybe json_file(const Given& given) {
  return read(given, DataFormat::json);
}

constexpr std::array data_table = {
    Function{"yaml", 1, 1, yaml_file, nullptr, "yaml(\"apps.yml\")"},
    Function{"json", 1, 1, json_file, nullptr, "json(\"apps.json\")"},
};

}  // namespace

std::span<const Function> data_functions() {
  return data_table;
}

}  // namespace herdc::analysis
