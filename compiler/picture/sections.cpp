#include <fmt/format.h>

#include <algorithm>

#include "compiler/base/text.h"
#include "compiler/picture/resources.h"
#include "compiler/picture/words.h"

namespace herdc::picture {
namespace {

using schema::BlockType;

std::string amount(const Resources& resources) {
  return fmt::format("{}, {}", to_text(resources.cpus), to_text(resources.memory));
}

Box::Share cpus(Decimal asked, std::optional<Decimal> there) {
  if (!there) return {to_text(asked) + " in all"};
  return {fmt::format("{} of {}", asked.to_text(), to_text(*there)), asked.millionths(), there->millionths()};
}

Box::Share memory(model::Bytes asked, std::optional<model::Bytes> there) {
  if (!there) return {to_text(asked) + " in all"};
  return {fmt::format("{} of {}", to_text(asked), to_text(*there)), asked.count, there->count};
}

Box box(const Group& group, const Machine& machine) {
  const auto& names = machine.names;
  const auto count = static_cast<std::int64_t>(names.size());
  Box made{some_of(ranges(names)), machine.address, {}, {}, names};
  if (count > 1) made.aside = counted(count, "machine");
  for (const auto& container : machine.containers)
    made.rows.push_back({container.service, amount(container.asked)});
  if (machine.left_out > 0) made.rows.push_back({fmt::format("and {} more", machine.left_out), ""});
  made.shares = {cpus(machine.asked.cpus, group.cpus), memory(machine.asked.memory, group.memory)};
  return made;
}

std::string about(const Group& group) {
  auto text = counted(group.size, "machine");
  if (!group.cpus && !group.memory) return text;
  text += group.size == 1 ? ": " : ", each ";
  if (group.cpus) text += to_text(*group.cpus);
  if (group.cpus && group.memory) text += ", ";
  return text + (group.memory ? to_text(*group.memory) : "");
}

/// Everything that the slaves have; nothing when one pool does not say.
std::optional<Resources> all_of(const std::vector<const Group*>& pools) {
  Resources there;
  for (const auto* pool : pools) {
    if (!pool->cpus || !pool->memory) return std::nullopt;
    there = there + pool->size * Resources{*pool->cpus, *pool->memory};
  }
  return there;
}

/// Mesos places a task on any slave that suits it, so their shares are known for all of them only.
Box slaves(const Picture& picture, const std::vector<const Group*>& pools) {
  Box made;
  made.wide = true;
  for (const auto* pool : pools) made.machines.push_back(pool->name);
  made.title = join(made.machines, ", ");
  std::int64_t tasks = 0;
  for (const auto& node : picture.nodes)
    if (node.kind == BlockType::app && !node.elsewhere) {
      made.rows.push_back({title(node), amount(node.asked)});
      tasks += node.copies;
    }
  made.aside = counted(tasks, "task");
  const auto there = all_of(pools);
  made.shares = {cpus(picture.apps.cpus, there ? std::optional(there->cpus) : std::nullopt),
                 memory(picture.apps.memory, there ? std::optional(there->memory) : std::nullopt)};
  return made;
}

}  // namespace

std::vector<Section> sections(const Picture& picture) {
  std::vector<Section> all;
  std::vector<const Group*> pools;
  for (const auto& group : picture.groups) {
    if (group.kind == BlockType::slaves) pools.push_back(&group);
    if (group.machines.empty()) continue;
    all.push_back({group.name, about(group), {}});
    for (const auto& machine : group.machines) all.back().boxes.push_back(box(group, machine));
  }
  if (!pools.empty())
    all.push_back(
        {"slaves",
         pools.size() == 1 ? about(*pools.front()) : counted(static_cast<std::int64_t>(pools.size()), "pool"),
         {slaves(picture, pools)}});
  return all;
}

}  // namespace herdc::picture
