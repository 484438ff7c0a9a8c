#include "compiler/model/secret_strings.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "compiler/model/tables.h"
#include "compiler/support/base/hash.h"

namespace herdc::model {

std::string placeholder(const std::string& secret) {
  return fmt::format("{}{}}}", placeholder_start, secret);
}

std::string filter_template(std::string_view text, std::string_view filter,
                            std::string (*escape)(std::string_view)) {
  const auto parts = split(text, placeholder_start);
  auto result = escape(parts.front());
  for (std::size_t i = 1; i < parts.size(); ++i) {
    const auto end = parts[i].find('}');
    result +=
        placeholder(fmt::format("{}|{}", parts[i].substr(0, end), filter)) + escape(parts[i].substr(end + 1));
  }
  return result;
}

std::vector<SecretView> secrets_in(const Model& model, View value) {
  const AnyView any(value);
  if (const auto secret = as<SecretView>(model, any.as<DeclId>())) return {secret};
  if (!is_template(value)) return {};
  const auto parts = split(*any.as_string(), placeholder_start);
  std::set<std::string, NaturalLess> names;
  for (std::size_t i = 1; i < parts.size(); ++i) {
    if (const auto end = parts[i].find_first_of("}|"); end != std::string::npos) {
      names.insert(parts[i].substr(0, end));
    }
  }
  std::vector<SecretView> secrets;
  for (const auto& name : names) std::ranges::copy(secrets_named(model, name), std::back_inserter(secrets));
  return secrets;
}

std::vector<AnyView> possible_templates(const Declaration& workload) {
  const auto field = [&](std::string_view name) {
    const auto id = schema::find_field(workload.kind, name);
    return id ? workload.find(*id) : nullptr;
  };
  std::vector<AnyView> values;
  const auto add = [&](View value) {
    std::ranges::copy(AnyView(value).variants(), std::back_inserter(values));
  };
  for (const auto& [name, value] : MapView<AnyView>(field("env"))) add(value);
  for (const auto value : ListView<AnyView>(field("args"))) add(value);
  for (const auto& [path, value] : ConfigView(field("config")).content()) add(value);
  return values;
}

std::string assembled_name(std::string_view text) {
  return "assembled_" + sha256(text).substr(0, 16);
}

std::string argument_variable(AnyView argument) {
  return "HERD_" + to_upper(assembled_name(*argument.as_string()));
}

}  // namespace herdc::model
