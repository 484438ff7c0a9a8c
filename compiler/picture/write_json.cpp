#include "compiler/base/json.h"
#include "compiler/picture/words.h"
#include "compiler/picture/writers.h"

namespace herdc::picture {
namespace {

using json::Value;

template <class T, class Make>
Value::Array array(const std::vector<T>& items, const Make& make) {
  Value::Array result;
  for (const auto& item : items) result.push_back(make(item));
  return result;
}

Value texts(const std::vector<std::string>& names) {
  return array(names, [](const std::string& name) { return Value(name); });
}

std::string kind(schema::BlockType shape) {
  return std::string(schema::info(shape).name);
}

Value amount_json(const Resources& resources) {
  return Value::Object{{"cpus", resources.cpus}, {"memory", resources.memory.count}};
}

Value node(const Node& node) {
  Value::Object made{{"kind", std::string(picture::kind(node))},
                     {"names", texts(node.names)},
                     {"elsewhere", node.elsewhere}};
  if (node.copies > 0) made["copies"] = node.copies;
  if (node.asked != Resources{}) made["asked"] = amount_json(node.asked);
  return made;
}

Value edge(const Edge& edge) {
  return Value::Object{{"from", static_cast<std::int64_t>(edge.from)},
                       {"to", static_cast<std::int64_t>(edge.to)},
                       {"kind", std::string(to_text(edge.kind))}};
}

Value container(const Container& container) {
  return Value::Object{{"service", container.service}, {"asked", amount_json(container.asked)}};
}

Value machine_json(const Machine& machine) {
  return Value::Object{{"names", texts(machine.names)},
                       {"containers", array(machine.containers, container)},
                       {"asked", amount_json(machine.asked)}};
}

Value group_json(const Group& group) {
  Value::Object made{{"name", group.name},
                     {"kind", kind(group.kind)},
                     {"size", group.size},
                     {"machines", array(group.machines, machine_json)}};
  if (group.cpus) made["cpus"] = *group.cpus;
  if (group.memory) made["memory"] = group.memory->count;
  return made;
}

Value cluster(const Picture& picture) {
  Value::Object made{{"name", picture.cluster},
                     {"nodes", array(picture.nodes, node)},
                     {"edges", array(picture.edges, edge)},
                     {"groups", array(picture.groups, group_json)},
                     {"apps_ask", amount_json(picture.apps)}};
  if (!picture.environment.empty()) made["environment"] = picture.environment;
  return made;
}

}  // namespace

/// Edges name nodes by their number in the list; memory is in bytes.
std::string write_json(const Pictures& pictures) {
  return json::write(Value::Object{{"version", 1}, {"clusters", array(pictures, cluster)}});
}

}  // namespace herdc::picture
