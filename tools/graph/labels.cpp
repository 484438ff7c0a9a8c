#include "tools/graph/labels.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <limits>

#include "compiler/support/base/assert.h"
#include "compiler/support/base/text.h"
#include "compiler/support/base/wrap.h"

namespace herdc::diagram {
namespace {

struct Unit {
  std::string_view name;
  std::int64_t bytes;
};
constexpr std::array units = {Unit{"TiB", std::int64_t{1} << 40}, Unit{"GiB", std::int64_t{1} << 30},
                              Unit{"MiB", std::int64_t{1} << 20}, Unit{"KiB", std::int64_t{1} << 10}};

}  // namespace

std::string to_text(model::Bytes memory) {
  for (const auto& unit : units) {
    if (memory.count < unit.bytes) continue;
    const auto hundredths = memory.count / unit.bytes * 100 + memory.count % unit.bytes * 100 / unit.bytes;
    return fmt::format("{} {}", Decimal::from_millionths(hundredths * 10'000).to_text(), unit.name);
  }
  return fmt::format("{} B", memory.count);
}

std::string to_text(Decimal cpus) {
  return fmt::format("{} {}", cpus.to_text(),
                     cpus == Decimal::from_millionths(Decimal::scale) ? "cpu" : "cpus");
}

std::int64_t percent(std::int64_t requested, std::int64_t capacity) {
  if (capacity <= 0) return 0;
  if (requested > std::numeric_limits<std::int64_t>::max() / 100 - capacity) {
    return percent(requested / 1024, capacity / 1024);
  }
  const auto nearest = (requested * 100 + capacity / 2) / capacity;
  return requested == capacity  ? 100
         : requested < capacity ? std::min<std::int64_t>(nearest, 99)
                                : std::max<std::int64_t>(nearest, 101);
}

namespace {

/// A name that is split into a prefix and a trailing number: "cow00007" is "cow" and "00007".
struct Numbered {
  std::string_view prefix, digits;
  std::int64_t number = 0;
};

Numbered numbered(std::string_view name) {
  constexpr std::size_t max_digits = 18;  // fits in 64 bits
  auto begin = name.size();
  while (begin > 0 && is_digit(name[begin - 1]) && name.size() - begin < max_digits) --begin;
  Numbered result{name.substr(0, begin), name.substr(begin)};
  std::from_chars(name.data() + begin, name.data() + name.size(), result.number);
  return result;
}

/// Returns whether `b` has the same prefix and zero padding as `a`, and a higher number.
bool follows(const Numbered& a, const Numbered& b) {
  const bool same_digits =
      a.digits.size() == b.digits.size() || (!a.digits.starts_with('0') && !b.digits.starts_with('0'));
  return !a.digits.empty() && !b.digits.empty() && a.prefix == b.prefix && same_digits && a.number < b.number;
}

/// Returns how many names from `begin` on have evenly spaced numbers.
std::size_t length_of_run(const std::vector<std::string>& names, std::size_t begin) {
  if (begin + 1 == names.size()) return 1;
  auto last = numbered(names[begin]);
  const auto step = numbered(names[begin + 1]).number - last.number;
  std::size_t length = 1;
  for (auto i = begin + 1; i < names.size(); ++i, ++length) {
    const auto next = numbered(names[i]);
    if (!follows(last, next) || next.number - last.number != step) break;
    last = next;
  }
  return length;
}

std::string range(const std::string& first, const std::string& second, const std::string& last) {
  const auto from = numbered(first);
  const auto step = numbered(second).number - from.number;
  return fmt::format("{}[{}..{}{}]", from.prefix, from.digits, numbered(last).digits,
                     step == 1 ? "" : fmt::format(" step {}", step));
}

}  // namespace

std::vector<std::string> ranges(const std::vector<std::string>& names) {
  constexpr std::size_t min_run = 3;  // A pattern for two names is no shorter than the names.
  std::vector<std::string> parts;
  for (std::size_t i = 0; i < names.size();) {
    const auto length = length_of_run(names, i);
    const bool is_range = length >= min_run;
    parts.push_back(is_range ? range(names[i], names[i + 1], names[i + length - 1]) : names[i]);
    i += is_range ? length : 1;
  }
  return parts;
}

namespace {

using schema::BlockType;

bool in_one_collection(const std::vector<std::string>& names) {
  const auto bracket = names.front().find('[');
  if (bracket == std::string::npos) return false;
  const auto start = names.front().substr(0, bracket + 1);
  return std::all_of(names.begin(), names.end(), [&](const auto& name) { return name.starts_with(start); });
}

std::string instance_suffix(const Node& node) {
  if (node.instances == 0) return "";
  if (node.kind == BlockType::app) return ", " + counted(node.instances, "task");
  if (node.kind == BlockType::slaves) return ", " + counted(node.instances, "host");
  const auto containers = ", " + counted(node.instances, "container");
  if (node.names.size() > 1) return containers;
  return (node.instances == node.hosts ? "" : containers) + " on " + counted(node.hosts, "host");
}

}  // namespace

std::string counted(std::int64_t count, std::string_view thing) {
  const auto plural = thing == "proxy" ? "proxies" : thing.ends_with('s') ? thing : "";
  return count_noun(static_cast<std::size_t>(count), thing, plural);
}

std::string title(const Node& node) {
  if (node.names.size() == 1) return node.names.front();
  if (in_one_collection(node.names)) {
    return node.names.front().substr(0, node.names.front().find('[')) + "[…]";
  }
  return abbreviated(node.names);
}

std::string abbreviated(const std::vector<std::string>& names) {
  constexpr std::size_t max_names = 3;
  if (names.size() <= max_names) return join(names, ", ");
  return join({names.begin(), names.begin() + max_names}, ", ") + ", …";
}

std::string title(const Picture& picture) {
  return picture.cluster + (picture.environment.empty() ? "" : " in " + picture.environment);
}

std::string_view kind(const Node& node) {
  return node.kind == BlockType::route ? "server" : schema::info(node.kind).name;
}

std::string subtitle(const Node& node) {
  const auto count = static_cast<std::int64_t>(node.names.size());
  const auto noun = node.kind == BlockType::slaves ? "agent pool" : kind(node);
  const auto what = count == 1 ? std::string(noun) : counted(count, noun);
  if (node.kind == BlockType::route) return what + " outside";
  return what + (node.external ? " in another cluster" : instance_suffix(node));
}

std::vector<std::string> lines_below_title(const Node& node) {
  constexpr std::size_t columns = 40;
  if (node.details.empty()) return {subtitle(node)};
  std::vector<std::string> lines;
  for (const auto& detail : node.details) {
    for (auto& line : split(wrapped(printable(detail), {.width = columns}), "\n")) {
      lines.push_back(std::move(line));
    }
  }
  return lines;
}

bool is_overloaded(const Box& box) {
  return std::any_of(box.usages.begin(), box.usages.end(), [](const Box::Usage& usage) {
    return usage.capacity > 0 && usage.requested > usage.capacity;
  });
}

std::string in_percent(const Box::Usage& usage) {
  if (usage.capacity == 0) return "";
  const auto whole = percent(usage.requested, usage.capacity);
  return whole == 0 && usage.requested > 0 ? "<1 %" : fmt::format("{} %", whole);
}

std::string to_text(const Box::Usage& usage) {
  const auto share = in_percent(usage);
  return share.empty() ? usage.text : fmt::format("{} ({})", usage.text, share);
}

std::string_view to_text(Dependency need) {
  switch (need) {
    case Dependency::builds:
      return "builds";
    case Dependency::starts:
      return "starts";
    case Dependency::relies:
      return "relies";
    case Dependency::mounts:
      return "mounts";
    case Dependency::routes:
      return "routes";
    case Dependency::reads:
      return "reads";
    case Dependency::extends:
      return "extends";
    case Dependency::needs:
      return "needs";
  }
  HERDC_UNREACHABLE("every kind of dependency must be handled");
}

std::string_view verb(Dependency kind) {
  switch (kind) {
    case Dependency::builds:
      return "uses, or is built on";
    case Dependency::starts:
      return "starts after";
    case Dependency::relies:
      return "relies on";
    case Dependency::mounts:
      return "mounts";
    case Dependency::routes:
      return "sends requests to";
    case Dependency::reads:
      return "reads values of";
    case Dependency::extends:
      return "is built on";
    case Dependency::needs:
      return "needs at build time";
  }
  HERDC_UNREACHABLE("every kind of dependency must be handled");
}

std::string verb(const Picture& picture, const Edge& edge) {
  const bool is_image = picture.nodes[edge.from].kind == BlockType::image;
  const auto words = edge.kind != Dependency::builds ? verb(edge.kind) : is_image ? "is built on" : "uses";
  return fmt::format("{}{}", edge.partial ? "partly " : "", words);
}

namespace {

std::string amount(const Resources& resources) {
  return fmt::format("{}, {}", to_text(resources.cpus), to_text(resources.memory));
}

Box::Usage cpus(Decimal requested, std::optional<Decimal> capacity) {
  if (!capacity) return {to_text(requested) + " in total"};
  return {fmt::format("{} of {}", requested.to_text(), to_text(*capacity)), requested.millionths(),
          capacity->millionths()};
}

Box::Usage memory(model::Bytes requested, std::optional<model::Bytes> capacity) {
  if (!capacity) return {to_text(requested) + " in total"};
  return {fmt::format("{} of {}", to_text(requested), to_text(*capacity)), requested.count, capacity->count};
}

Box box(const Group& group, const Machine& machine) {
  const auto& names = machine.names;
  const auto count = static_cast<std::int64_t>(names.size());
  Box result{abbreviated(ranges(names)), machine.address, {}, {}, names};
  if (count > 1) result.detail = counted(count, "host");
  for (const auto& container : machine.containers) {
    result.rows.push_back({container.service, amount(container.requested)});
  }
  if (machine.hidden > 0) result.rows.push_back({fmt::format("and {} more", machine.hidden), ""});
  result.usages = {cpus(machine.requested.cpus, group.cpus), memory(machine.requested.memory, group.memory)};
  return result;
}

std::string subtitle(const Group& group) {
  auto text = counted(group.size, "host");
  if (!group.cpus && !group.memory) return text;
  text += group.size == 1 ? ": " : ", each ";
  if (group.cpus) text += to_text(*group.cpus);
  if (group.cpus && group.memory) text += ", ";
  return text + (group.memory ? to_text(*group.memory) : "");
}

/// Returns the total capacity of the pools, or std::nullopt if one of them does not declare it.
std::optional<Resources> total_capacity(const std::vector<const Group*>& pools) {
  Resources capacity;
  for (const auto* pool : pools) {
    if (!pool->cpus || !pool->memory) return std::nullopt;
    capacity = capacity + pool->size * Resources{*pool->cpus, *pool->memory};
  }
  return capacity;
}

/// Returns one box for all pools, because Mesos may place a task on any suitable agent.
Box slaves(const Picture& picture, const std::vector<const Group*>& pools) {
  Box result;
  for (const auto* pool : pools) result.machines.push_back(pool->name);
  result.title = "all agents";
  std::int64_t tasks = 0;
  for (const auto& node : picture.nodes) {
    if (node.kind == BlockType::app && !node.external && !node.outside_pools) {
      result.rows.push_back({title(node), amount(node.requested)});
      tasks += node.instances;
    }
  }
  result.detail = counted(tasks, "task");
  const auto capacity = total_capacity(pools);
  result.usages = {cpus(picture.apps.cpus, capacity ? std::optional(capacity->cpus) : std::nullopt),
                   memory(picture.apps.memory, capacity ? std::optional(capacity->memory) : std::nullopt)};
  return result;
}

}  // namespace

std::vector<Section> sections(const Picture& picture) {
  std::vector<Section> all;
  std::vector<const Group*> pools;
  for (const auto& group : picture.groups) {
    if (group.kind == BlockType::slaves) pools.push_back(&group);
    if (group.machines.empty()) continue;
    all.push_back({group.name, subtitle(group), {}});
    for (const auto& machine : group.machines) all.back().boxes.push_back(box(group, machine));
  }
  if (!pools.empty()) {
    const auto agents = slaves(picture, pools);
    all.push_back(
        {.title = abbreviated(agents.machines),
         .subtitle = pools.size() == 1 ? subtitle(*pools.front()) : counted(std::ssize(pools), "pool"),
         .boxes = {agents}});
  }
  return all;
}

}  // namespace herdc::diagram
