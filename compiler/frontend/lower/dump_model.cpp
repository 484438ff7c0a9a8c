#include <fmt/format.h>

#include "compiler/frontend/lower/lower.h"
#include "compiler/model/validation/quantity.h"

namespace herdc::sema {
namespace {

using model::DeclId;
using model::HostId;
using model::Model;
using model::Value;

std::string quote(std::string_view text) {
  return fmt::format("\"{}\"", printable(replace_all(replace_all(text, "\\", "\\\\"), "\"", "\\\"")));
}

std::string dump_value(const Model& model, const Value& value);

template <class Range, class Show>
std::string dump_elements(char open, char close, const Range& range, Show dump_element) {
  std::vector<std::string> parts;
  for (const auto& item : range) parts.push_back(dump_element(item));
  return fmt::format("{}{}{}", open, join(parts, ", "), close);
}

struct ValuePrinter {
  const Model& model;

  std::string operator()(std::monostate) const { return "none"; }
  std::string operator()(bool v) const { return v ? "true" : "false"; }
  std::string operator()(std::int64_t v) const { return std::to_string(v); }
  std::string operator()(Decimal v) const { return v.to_text(); }
  std::string operator()(const std::string& v) const { return quote(v); }
  std::string operator()(model::Bytes v) const { return to_text(v); }
  std::string operator()(model::Duration v) const { return to_text(v); }
  std::string operator()(HostId v) const { return model.hosts[v].name; }
  std::string operator()(DeclId v) const { return model[v].path; }
  std::string operator()(const Value::Shared<model::List>& v) const {
    return dump_elements('[', ']', *v, [&](const Value& item) { return dump_value(model, item); });
  }
  std::string operator()(const Value::Shared<model::Map>& v) const {
    return dump_elements('{', '}', *v, [&](const auto& e) {
      return fmt::format("{} = {}", quote(e.first), dump_value(model, e.second));
    });
  }
  std::string operator()(const Value::Shared<model::Record>& v) const {
    return dump_elements('{', '}', v->fields, [&](const auto& e) {
      return fmt::format("{} = {}", schema::info(e.first).name, dump_value(model, e.second));
    });
  }
  std::string operator()(const Value::Shared<model::Files>& v) const {
    return fmt::format("files({}: {})", quote(v->path), v->files.size());
  }
  std::string operator()(const Value::Shared<model::SecretString>& v) const { return quote(v->text); }
  std::string operator()(const Value::Shared<model::PerHost>& v) const {
    return "per host " + dump_elements('{', '}', v->values, [&](const auto& e) {
             return fmt::format("{}: {}", model.hosts[e.first].name, dump_value(model, e.second));
           });
  }
};

std::string dump_value(const Model& model, const Value& value) {
  return std::visit(ValuePrinter{model}, value.data);
}

/// Formats a field's value. The ports of an app are listed in their written order, which is significant.
std::string dump_field(const Model& model, schema::BlockType kind, const model::FieldValue& field) {
  if (kind != schema::BlockType::app || field.field != schema::field::app::ports) {
    return dump_value(model, field.value);
  }
  return dump_elements('{', '}', model::in_written_order(*field.value.get<model::Map>()),
                       [&](const auto* port) {
                         return fmt::format("{} = {}", quote(port->first), dump_value(model, port->second));
                       });
}

std::string dump_declaration(const Model& model, const model::Declaration& declaration) {
  std::string text = fmt::format("{} {}", schema::info(declaration.kind).name, declaration.name);
  text += declaration.path == declaration.name ? "\n" : fmt::format(" # {}\n", declaration.path);
  for (const auto& entry : declaration.fields) {
    text += fmt::format("  {} = {}{}\n", schema::info(entry.field).name,
                        dump_field(model, declaration.kind, entry), entry.is_default ? " # default" : "");
  }
  for (const auto& [name, value] : declaration.outputs) {
    text += fmt::format("  output {} = {}\n", name, dump_value(model, value));
  }
  return text;
}

std::string dump_hosts(const Model& model) {
  std::map<std::string, const model::Host*, NaturalLess> sorted;
  for (const auto& host : model.hosts) sorted[host.name] = &host;
  std::string text;
  for (const auto& [name, host] : sorted) {
    text +=
        fmt::format("host {} {}{}{}\n", name, host->address, host->rack.empty() ? "" : " rack " + host->rack,
                    host->mac.empty() ? "" : " mac " + host->mac);
  }
  return text;
}

}  // namespace

std::string dump(const Model& model) {
  std::string text;
  for (const auto& shape : schema::all_block_types()) {
    for (const auto id : model.of_kind(shape.shape)) text += dump_declaration(model, model[id]);
  }
  text += dump_hosts(model);
  for (const auto& [service, numbers] : model.ordinals) {
    for (const auto& [host, number] : numbers) {
      text += fmt::format("ordinal {} {} {}\n", service, host, number);
    }
  }
  for (const auto& edge : model.edges) {
    text +=
        fmt::format("edge {} {} {}\n", model[edge.from].path, model::to_text(edge.kind), model[edge.to].path);
  }
  return text;
}

}  // namespace herdc::sema
