#include "compiler/frontend/eval/data_values.h"

#include <algorithm>
#include <map>
#include <utility>
#include <vector>

#include "compiler/model/validation/string_types.h"
#include "compiler/support/base/regex.h"
#include "compiler/support/base/text.h"

namespace herdc::sema {
namespace {

/// Reads a cell as a number. Spreadsheets in many languages write a decimal comma.
std::optional<Decimal> number_in_cell(const model::Value& cell, const std::string& text, bool is_integer) {
  const bool may_be_octal = text.size() > 1 && text[0] == '0' && is_digit(text[1]);
  const bool has_comma = text.find(',') != std::string::npos;
  if (may_be_octal || ((is_integer || has_comma) && may_group_thousands(cell))) return std::nullopt;
  return Decimal::parse_scientific(replace_all(text, ",", "."));
}

std::optional<model::Value::Data> data_as(const model::Value& value, schema::Scalar scalar) {
  const auto* cell = value.is_csv_cell ? value.get<std::string>() : nullptr;
  if (takes_integer(scalar)) {
    const auto* written = value.get<Decimal>();
    auto number = written != nullptr ? std::optional(*written) : std::nullopt;
    if (cell != nullptr) number = number_in_cell(value, *cell, true);
    if (number && number->is_integer()) return number->floor();
  } else if (cell != nullptr && scalar == schema::Scalar::number) {
    if (const auto number = number_in_cell(value, *cell, false)) return *number;
  } else if (cell != nullptr && scalar == schema::Scalar::boolean) {
    if (const auto word = to_lower(*cell); word == "true" || word == "false") return word == "true";
  } else if (const auto* digits = value.get<std::int64_t>(); digits != nullptr && value.is_csv_cell) {
    if (scalar == schema::Scalar::text || is_string_type(scalar)) return std::to_string(*digits);
  }
  return std::nullopt;
}

}  // namespace

bool takes_integer(schema::Scalar scalar) {
  return scalar == schema::Scalar::integer || scalar == schema::Scalar::port_number ||
         scalar == schema::Scalar::count_limit;
}

std::optional<model::Value> read_as(const model::Value& value, schema::Scalar scalar) {
  auto data = data_as(value, scalar);
  if (!data) return std::nullopt;
  auto result = value;
  result.data = std::move(*data);
  result.is_csv_cell = false;
  return result;
}

bool may_group_thousands(const model::Value& value) {
  static const Regex grouped("-?[1-9][0-9]{0,2}[.,][0-9]{3}");
  const auto* text = value.get<std::string>();
  return value.is_csv_cell && text != nullptr && grouped.matches(*text);
}

bool is_column(const model::Value& entry, const InputFiles& files) {
  return entry.is_csv_cell && files.is_data(entry.key);
}

std::optional<model::Map> match_columns(const model::Map& row, const InputFiles& files,
                                        const std::function<bool(const std::string&)>& is_field) {
  std::map<std::string, std::vector<std::string>> columns;
  for (const auto& [key, cell] : row) {
    if (!is_column(cell, files)) continue;
    if (const auto name = to_lower(key); !row.contains(name) && is_field(name)) columns[name].push_back(key);
  }
  if (columns.empty()) return std::nullopt;
  auto result = row;
  for (const auto& [name, keys] : columns) {
    if (keys.size() > 1) continue;
    result.emplace(name, row.at(keys.front()));
    result.erase(keys.front());
  }
  return result;
}

}  // namespace herdc::sema
