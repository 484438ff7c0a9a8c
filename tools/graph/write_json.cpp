#include "compiler/support/base/json.h"
#include "tools/graph/labels.h"
#include "tools/graph/writers.h"

namespace herdc::diagram {
namespace {

using json::Value;

template <class T, class Make>
Value::Array array(const std::vector<T>& items, const Make& make) {
  Value::Array result;
  for (const auto& item : items) result.push_back(make(item));
  return result;
}

Value string_array(const std::vector<std::string>& names) {
  return array(names, [](const std::string& name) { return Value(name); });
}

std::string kind(schema::BlockType shape) {
  return std::string(schema::info(shape).name);
}

Value amount_json(const Resources& resources) {
  return Value::Object{{"cpus", resources.cpus}, {"memory", resources.memory.count}};
}

Value node(const Node& node) {
  Value::Object result{{"kind", std::string(diagram::kind(node))},
                       {"names", string_array(node.names)},
                       {"elsewhere", node.external}};
  if (node.instances > 0) result["copies"] = node.instances;
  if (node.requested != Resources{}) result["asked"] = amount_json(node.requested);
  return result;
}

Value edge(const Edge& edge) {
  return Value::Object{{"from", static_cast<std::int64_t>(edge.from)},
                       {"to", static_cast<std::int64_t>(edge.to)},
                       {"kind", std::string(to_text(edge.kind))}};
}

Value container(const Container& container) {
  return Value::Object{{"service", container.service}, {"asked", amount_json(container.requested)}};
}

Value machine_json(const Machine& machine) {
  return Value::Object{{"names", string_array(machine.names)},
                       {"containers", array(machine.containers, container)},
                       {"asked", amount_json(machine.requested)}};
}

Value group_json(const Group& group) {
  Value::Object result{{"name", group.name},
                       {"kind", kind(group.kind)},
                       {"size", group.size},
                       {"machines", array(group.machines, machine_json)}};
  if (group.cpus) result["cpus"] = *group.cpus;
  if (group.memory) result["memory"] = group.memory->count;
  return result;
}

Value cluster(const Picture& picture) {
  Value::Object result{{"name", picture.cluster},
                       {"nodes", array(picture.nodes, node)},
                       {"edges", array(picture.edges, edge)},
                       {"groups", array(picture.groups, group_json)},
                       {"apps_ask", amount_json(picture.apps)}};
  if (!picture.environment.empty()) result["environment"] = picture.environment;
  return result;
}

}  // namespace

/// Edges refer to nodes by index, and memory is in bytes.
std::string write_json(const Pictures& pictures) {
  return json::write(Value::Object{{"version", 1}, {"clusters", array(pictures, cluster)}});
}

}  // namespace herdc::diagram
