#include "compiler/model/topology/engines/agents.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>

#include "compiler/model/schedulers.h"
#include "compiler/model/views.h"
#include "compiler/support/base/json.h"
#include "compiler/support/base/text.h"

namespace herdc::topology {
namespace {

using model::AnyView;
using model::SlavesView;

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
void read_attributes(AnyView flag, Agent& agent) {
  for (const auto& [name, value] : flag.as_map()) {
    agent.attributes[name] = value.at(agent.host).text().value_or("");
  }
  for (const auto& entry : split_attributes(flag.as_string().value_or(""))) {
    if (entry.value) agent.attributes[std::string(trim(entry.name))] = trim(*entry.value);
  }
}

/// Returns the entries of a `resources` flag that give amounts to the resource `name`, one per role. Returns
/// std::nullopt if the flag is a file name, a list or JSON.
std::optional<std::vector<model::Value>> resource_amounts(AnyView flag, std::string_view name) {
  std::vector<model::Value> amounts;
  for (const auto& [key, value] : flag.as_map()) {
    if (resource_name(key) == name && value) amounts.push_back(*value);
  }
  if (!flag || flag.as_map()) return amounts;
  const auto text = flag.as_string();
  if (!text || text->starts_with('/') || text->starts_with("file:")) return std::nullopt;
  if (trim(*text).starts_with('[') && text->find(name) != std::string::npos) return std::nullopt;
  for (const auto& entry : split_resources(*text)) {
    if (entry.value && trim(resource_name(entry.name)) == name) {
      amounts.emplace_back(*entry.value, flag.span());
    }
  }
  return amounts;
}

/// The ports of each role, in Mesos syntax such as "[1-5,7-9]".
using PortAmounts = std::vector<std::string>;

std::string text_on(AnyView value, model::HostId host) {
  return value.at(host).text().value_or("");
}

/// Formats an amount that is a string, a pair such as `[1, 5]`, or a list of pairs or of strings such as
/// "1-5".
std::string port_amount(AnyView amount, model::HostId host) {
  const auto range = [&](AnyView item) {
    const auto pair = item.at(host).as_list();
    return pair ? text_on(pair[0], host) + "-" + text_on(pair[1], host) : text_on(item, host);
  };
  const auto list = amount.at(host).as_list();
  if (!list) return text_on(amount, host);
  if (list[0].at(host).as<std::int64_t>()) return "[" + range(amount) + "]";
  std::vector<std::string> ranges;
  for (const auto item : list) ranges.push_back(range(item));
  return "[" + join(ranges, ",") + "]";
}

/// Reads a list of `Resource` messages. Source: Mesos 1.11, `include/mesos/mesos.proto`.
PortAmounts ports_in_list(model::ListView<AnyView> resources, model::HostId host) {
  const auto member = [&](AnyView map, std::string_view key) { return map.at(host).as_map()[key].at(host); };
  PortAmounts amounts;
  for (const auto resource : resources) {
    if (member(resource, "name").text() != "ports") continue;
    std::vector<std::string> ranges;
    for (const auto range : member(member(resource, "ranges"), "range").as_list()) {
      ranges.push_back(text_on(member(range, "begin"), host) + "-" + text_on(member(range, "end"), host));
    }
    amounts.push_back("[" + join(ranges, ",") + "]");
  }
  return amounts;
}

/// Does the same for a string of JSON. Returns std::nullopt for any other string.
std::optional<PortAmounts> ports_in_json(std::string_view text) {
  const auto resources = json::parse(text);
  if (!resources || resources->array() == nullptr) return std::nullopt;
  const auto number = [](const json::Value& range, const std::string& key) {
    const auto* end = range.member(key);
    return end != nullptr && end->integer() != nullptr ? std::to_string(*end->integer()) : range.text_at(key);
  };
  PortAmounts amounts;
  for (const auto& resource : *resources->array()) {
    const auto* value = resource.member("ranges");
    if (resource.text_at("name") != "ports" || value == nullptr) continue;
    std::vector<std::string> ranges;
    for (const auto& range : value->items_at("range")) {
      ranges.push_back(number(range, "begin") + "-" + number(range, "end"));
    }
    amounts.push_back("[" + join(ranges, ",") + "]");
  }
  return amounts;
}

/// Returns std::nullopt if `resources` is a file name.
std::optional<PortAmounts> port_amounts(AnyView resources, model::HostId host) {
  if (const auto list = resources.as_list()) return ports_in_list(list, host);
  const auto values = resource_amounts(resources, "ports");
  if (!values) return ports_in_json(resources.text().value_or(""));
  PortAmounts amounts;
  for (const auto& value : *values) {
    if (const auto amount = AnyView(&value).at(host)) amounts.push_back(port_amount(amount, host));
  }
  return amounts;
}

std::optional<Ranges> offered_ports(AnyView resources, model::HostId host) {
  const auto amounts = port_amounts(resources, host);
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

/// Returns whether the `resources` flag may set `mem` on any host of `pool`.
bool may_set_memory(SlavesView pool) {
  for (const auto flags : pool.flags().variants()) {
    for (const auto resources : flags["resources"].variants()) {
      if (const auto amounts = resource_amounts(resources, "mem"); !amounts || !amounts->empty()) return true;
    }
  }
  return false;
}

}  // namespace

Ranges parse_ranges(std::string_view text) {
  Ranges ranges;
  const auto plain = replace_all(text, " ", "");
  if (plain.size() < 2 || plain.front() != '[' || plain.back() != ']') {
    return {{}, "expected ranges such as [31000-32000,33000-34000]"};
  }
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
  if (list.empty()) return "the list of ranges is empty";
  std::sort(list.begin(), list.end());
  for (std::size_t i = 0; i < list.size(); ++i) {
    const auto& [begin, end] = list[i];
    if (begin > end) return fmt::format("the range {}-{} ends before it starts", begin, end);
    if (i > 0 && begin <= list[i - 1].second) return fmt::format("the ranges overlap at {}", begin);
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

std::vector<Agent> nomad_clients_of(const model::Model& model, const std::vector<model::SlavesView>& pools) {
  std::vector<Agent> clients;
  for (const auto pool : pools) {
    for (const auto host : pool.hosts()) {
      auto& client = clients.emplace_back(Agent{*host, model.id_of(*pool), {}, {}});
      for (const auto& [name, value] : model::host_attributes(model, pool, *host)) {
        client.attributes.emplace(name, model::word(model, value));
      }
    }
  }
  return clients;
}

std::vector<Agent> agents_of(const model::Model& model) {
  std::vector<Agent> agents;
  for (const auto pool : model::of_kind_on(model, schema::BlockType::slaves, "marathon")) {
    for (const auto host : model.hosts_of(pool)) {
      Agent agent{host, pool, {}, offered_ports(AnyView(agent_flag(model[pool], "resources", host)), host)};
      read_attributes(AnyView(agent_flag(model[pool], "attributes", host)), agent);
      agents.push_back(std::move(agent));
    }
  }
  return agents;
}

const model::Value* agent_flag(const model::Declaration& pool, std::string_view name, model::HostId host) {
  return SlavesView(pool).flags().at(host)[name].at(host).raw();
}

std::optional<std::string> agent_flag_text(const model::Declaration& pool, std::string_view name,
                                           model::HostId host) {
  const auto* flag = agent_flag(pool, name, host);
  return flag == nullptr ? std::nullopt : model::scalar_text(model::for_host(*flag, host));
}

std::optional<model::Bytes> offered_memory(const model::Declaration& pool) {
  constexpr std::int64_t gibibyte = std::int64_t{1} << 30;
  const auto total = SlavesView(pool).memory();
  if (!total || may_set_memory(SlavesView(pool))) return total.optional();
  return model::Bytes{total->count >= 2 * gibibyte ? total->count - gibibyte : total->count / 2};
}

bool is_mesos_master(const model::Declaration& service) {
  return model::as<model::ServiceView>(service).provides() == "mesos-master";
}

}  // namespace herdc::topology
