#include "compiler/checks/slaves.h"

#include <fmt/format.h>

#include <algorithm>

#include "compiler/base/regex.h"
#include "compiler/base/text.h"

namespace herdc::checks {
namespace {

using model::Value;
namespace field = schema::field;

std::string without_blanks(std::string_view text) {
  const auto first = text.find_first_not_of(" \t");
  return first == std::string_view::npos
             ? ""
             : std::string(text.substr(first, text.find_last_not_of(" \t") - first + 1));
}

/// A map, or the flag as it is written: "rack:r1;level:10".
void add_attributes(const Value& value, Slave& slave) {
  if (const auto* map = value.get<model::Map>()) {
    for (const auto& [name, attribute] : *map)
      slave.attributes[name] = model::scalar_text(model::for_host(attribute, slave.host)).value_or("");
  } else if (const auto* text = value.get<std::string>()) {
    for (const auto& pair : split(replace_all(*text, "\n", ";"), ";"))
      if (const auto colon = pair.find(':'); colon != std::string::npos)
        slave.attributes[without_blanks(pair.substr(0, colon))] = without_blanks(pair.substr(colon + 1));
  }
}

/// Compiles the pattern of a LIKE or UNLIKE constraint, which Marathon evaluates with `java.util.regex`.
///
/// Returns std::nullopt if the pattern is invalid, which the Marathon backend reports, or if it uses syntax
/// that RE2 might read differently: inline flags, nested or intersected classes, and uncommon escapes.
std::optional<Regex> compile_java_pattern(const std::string& pattern) {
  static const Regex portable(R"((\\[dDwW[:punct:]]|\[\^?(\\[dw[:punct:]]|[^][\\&])+\]|[^[\\])*)");
  if (!portable.matches(pattern) || pattern.find("(?") != std::string::npos) return std::nullopt;
  const Regex regex(pattern);
  return regex.valid() ? std::optional(regex) : std::nullopt;
}

/// One constraint, ready to be asked for many slaves.
class Condition {
 public:
  explicit Condition(const Constraint& constraint) : constraint_(constraint) {
    if (constraint.operation == "LIKE" || constraint.operation == "UNLIKE")
      expression_ = compile_java_pattern(constraint.value);
  }

  bool admits(const Slave& slave) const {
    const auto found = slave.attributes.find(constraint_.field);
    if (found == slave.attributes.end()) return true;  // an attribute that no slave has is reported by itself
    if (constraint_.value.empty()) return true;
    if (constraint_.operation == "IS" || constraint_.operation == "CLUSTER")
      return found->second == constraint_.value;
    return !expression_ || expression_->matches(found->second) == (constraint_.operation == "LIKE");
  }

 private:
  const Constraint& constraint_;
  std::optional<Regex> expression_;
};

}  // namespace

const Value* flag(const model::Declaration& pool, std::string_view name, model::HostId host) {
  const auto* flags = pool.find(field::slaves::flags);
  if (flags == nullptr) return nullptr;
  const auto& map = *model::for_host(*flags, host).get<model::Map>();
  const auto found = map.find(name);
  return found == map.end() ? nullptr : &model::for_host(found->second, host);
}

std::vector<Slave> slaves_of(const model::Model& model) {
  std::vector<Slave> slaves;
  for (const auto pool : model.of_kind(schema::BlockType::slaves))
    for (const auto host : model.hosts_of(pool)) {
      Slave slave{host, pool, {}};
      if (const auto* attributes = flag(model[pool], "attributes", host)) add_attributes(*attributes, slave);
      slave.attributes["hostname"] = model.hosts[host].name;
      slaves.push_back(std::move(slave));
    }
  return slaves;
}

std::vector<Constraint> constraints_of(const model::Declaration& app) {
  std::vector<Constraint> result;
  for (const auto& value : model::list(app, field::app::constraints)) {
    const auto& words = *value.get<model::List>();
    const auto word = [&](std::size_t i) {
      return i < words.size() ? model::scalar_text(words[i]).value_or("") : "";
    };
    result.push_back({word(0), to_upper(word(1)), word(2), value.span});  // Marathon takes both
  }
  return result;
}

const Admissions::Admitted& Admissions::of(const std::vector<Constraint>& constraints) {
  std::string key;
  for (const auto& c : constraints) key += fmt::format("{}\n{}\n{}\n", c.field, c.operation, c.value);
  const auto [found, fresh] = known_.try_emplace(key);
  auto& result = found->second;
  if (!fresh) return result;
  for (const auto& slave : slaves_) result.slaves.push_back(&slave);
  for (const auto& constraint : constraints) {
    if (result.slaves.empty()) break;
    const Condition condition(constraint);
    std::erase_if(result.slaves, [&](const Slave* slave) { return !condition.admits(*slave); });
    result.last = constraint;
  }
  for (const auto* slave : result.slaves) ++result.pools[slave->pool];
  return result;
}

}  // namespace herdc::checks
