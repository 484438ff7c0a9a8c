#include "compiler/domain/agents.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>

#include "compiler/base/text.h"

namespace herdc::domain {
namespace {

using model::Value;

std::optional<std::uint64_t> parse_range_end(std::string_view text) {
  std::uint64_t value = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
  return error == std::errc() && end == text.data() + text.size() ? std::optional(value) : std::nullopt;
}

std::vector<FlagEntry> split_entries(std::string_view text) {
  std::vector<FlagEntry> entries;
  for (const auto& entry : split(text, ";")) {
    const auto colon = entry.find(':');
    entries.push_back({entry, entry.substr(0, colon), std::nullopt});
    if (colon != std::string::npos) entries.back().value = entry.substr(colon + 1);
  }
  return entries;
}

/// Reads the `attributes` flag, which is a map or a string in Mesos syntax.
void read_attributes(const Value& flag, Agent& agent) {
  if (const auto* map = flag.get<model::Map>()) {
    for (const auto& [name, value] : *map)
      agent.attributes[name] = model::scalar_text(model::for_host(value, agent.host)).value_or("");
  } else if (const auto* text = flag.get<std::string>()) {
    for (const auto& entry : split_attributes(*text))
      if (entry.value) agent.attributes[std::string(trim(entry.name))] = trim(*entry.value);
  }
}

/// Returns the amounts that a `resources` flag gives to the resource `name`, one per role. An amount that is
/// not a scalar is "". Returns std::nullopt if the flag is a file name or JSON, which are not interpreted.
std::optional<std::vector<std::string>> resource_amounts(const Value& flag, std::string_view name) {
  std::vector<std::string> amounts;
  if (const auto* map = flag.get<model::Map>()) {
    for (const auto& [key, value] : *map)
      if (resource_name(key) == name) amounts.push_back(model::scalar_text(value).value_or(""));
    return amounts;
  }
  const auto* text = flag.get<std::string>();
  if (text == nullptr || text->starts_with('/') || text->starts_with("file:")) return std::nullopt;
  if (trim(*text).starts_with('[') && text->find(name) != std::string::npos) return std::nullopt;
  for (const auto& entry : split_resources(*text))
    if (entry.value && trim(resource_name(entry.name)) == name) amounts.push_back(*entry.value);
  return amounts;
}

std::optional<Ranges> offered_ports(const Value* resources) {
  const auto amounts =
      resources == nullptr ? std::vector<std::string>() : resource_amounts(*resources, "ports");
  if (!amounts) return std::nullopt;
  if (amounts->empty()) return Ranges{{{31000, 32000}}, ""};  // DEFAULT_PORTS in src/slave/constants.hpp
  Ranges ports;
  for (const auto& amount : *amounts) {
    const auto ranges = parse_ranges(amount).list;
    if (ranges.empty()) return std::nullopt;
    ports.list.insert(ports.list.end(), ranges.begin(), ranges.end());
  }
  return ports;
}

/// Returns whether the `resources` in `flags` may set `mem` on any host.
bool may_set_memory(const Value& flags) {
  const auto on_any_host = [](const Value& value, const auto& test) {
    const auto* table = value.get<model::PerHost>();
    if (table == nullptr) return test(value);
    return std::ranges::any_of(table->values, [&](const auto& row) { return test(row.second); });
  };
  return on_any_host(flags, [&](const Value& own) {
    const auto& map = *own.get<model::Map>();
    return map.contains("resources") && on_any_host(map.at("resources"), [](const Value& resources) {
             const auto amounts = resource_amounts(resources, "mem");
             return !amounts || !amounts->empty();
           });
  });
}

}  // namespace

Ranges parse_ranges(std::string_view text) {
  Ranges ranges;
  const auto plain = replace_all(text, " ", "");
  if (plain.size() < 2 || plain.front() != '[' || plain.back() != ']')
    return {{}, "ranges are written [31000-32000,33000-34000]"};
  for (const auto& part : split(plain.substr(1, plain.size() - 2), ",")) {
    const auto ends = split(part, "-");
    const auto begin = ends.size() == 2 ? parse_range_end(ends[0]) : std::nullopt;
    const auto end = ends.size() == 2 ? parse_range_end(ends[1]) : std::nullopt;
    if (!begin || !end) return {{}, fmt::format("`{}` is not a range such as 31000-32000", part)};
    ranges.list.emplace_back(*begin, *end);
  }
  ranges.problem = ranges_problem(ranges);
  return ranges;
}

std::string ranges_problem(Ranges ranges) {
  auto& list = ranges.list;
  if (list.empty()) return "it has no range";
  std::sort(list.begin(), list.end());
  for (std::size_t i = 0; i < list.size(); ++i) {
    const auto& [begin, end] = list[i];
    if (begin > end) return fmt::format("{}-{} ends before it begins", begin, end);
    if (i > 0 && begin <= list[i - 1].second) return fmt::format("{} is in two of its ranges", begin);
  }
  return "";
}

std::string to_text(const Ranges& ranges) {
  std::vector<std::string> parts;
  for (const auto& [begin, end] : ranges.list) parts.push_back(fmt::format("{}-{}", begin, end));
  return "[" + join(parts, ",") + "]";
}

std::vector<FlagEntry> split_attributes(std::string_view text) {
  return split_entries(replace_all(text, "\n", ";"));
}

std::vector<FlagEntry> split_resources(std::string_view text) {
  return split_entries(text);
}

std::string_view resource_name(std::string_view key) {
  return key.substr(0, key.find('('));
}

std::vector<Agent> agents_of(const model::Model& model) {
  std::vector<Agent> agents;
  for (const auto pool : model.of_kind(schema::BlockType::slaves))
    for (const auto host : model.hosts_of(pool)) {
      Agent agent{host, pool, {}, offered_ports(agent_flag(model[pool], "resources", host))};
      if (const auto* attributes = agent_flag(model[pool], "attributes", host))
        read_attributes(*attributes, agent);
      agents.push_back(std::move(agent));
    }
  return agents;
}

const Value* agent_flag(const model::Declaration& pool, std::string_view name, model::HostId host) {
  const auto* flags = pool.find(schema::field::slaves::flags);
  if (flags == nullptr) return nullptr;
  const auto& map = *model::for_host(*flags, host).get<model::Map>();
  const auto found = map.find(name);
  return found == map.end() ? nullptr : &model::for_host(found->second, host);
}

std::optional<model::Bytes> offered_memory(const model::Declaration& pool) {
  constexpr std::int64_t gibibyte = std::int64_t{1} << 30;
  const auto* memory = pool.find(schema::field::slaves::memory);
  if (memory == nullptr) return std::nullopt;
  const auto total = *memory->get<model::Bytes>();
  const auto* flags = pool.find(schema::field::slaves::flags);
  if (flags != nullptr && may_set_memory(*flags)) return total;
  return model::Bytes{total.count >= 2 * gibibyte ? total.count - gibibyte : total.count / 2};
}

bool is_mesos_master(const model::Declaration& service) {
  const auto* provides = model::find_text(service, schema::field::service::provides);
  return provides != nullptr && *provides == "mesos-master";
}

}  // namespace herdc::domain
