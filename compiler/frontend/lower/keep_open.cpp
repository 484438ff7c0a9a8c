#include "compiler/frontend/lower/keep_open.h"

#include <fmt/format.h>

#include <algorithm>
#include <ranges>

#include "compiler/frontend/eval/assignments.h"
#include "compiler/model/topology/ports.h"
#include "compiler/support/base/text.h"

namespace herdc::sema {
namespace {

using diagnostics::Edit;
using Edits = std::vector<Edit>;

constexpr std::string_view open_comment = " # open to everyone, as before herdc 1.1";

/// An item to add, inside new sub-blocks: `ports { sql { ITEM } }` has the `blocks` "ports" and "sql".
struct NestedItem {
  std::vector<std::string> blocks;
  std::string item;

  std::string on_one_line() const {
    auto text = item;
    for (const auto& block : blocks | std::views::reverse) text = fmt::format("{} {{ {} }}", block, text);
    return text;
  }

  /// Only the innermost block has a single line, so that the others have room for further ports.
  std::string on_lines(const std::string& indentation) const {
    if (blocks.size() <= 1) return fmt::format("{}{}{}\n", indentation, on_one_line(), open_comment);
    const NestedItem inner{{blocks.begin() + 1, blocks.end()}, item};
    return fmt::format("{0}{1} {{\n{2}{0}}}\n", indentation, blocks.front(),
                       inner.on_lines(indentation + "  "));
  }
};

/// Returns the places where `ports`, the assignment of one layer, gives the port `name` a value. `key` is the
/// span of its key in the model, which identifies a computed or a conditional one.
Assignments assignments_to_port(const Assignment& ports, const std::string& name, Span key) {
  const auto is_port = [&](const ast::Key& written) {
    const auto* constant = constant_key(written);
    return constant != nullptr ? *constant == name : is_inside(key, written.span);
  };
  const auto setting = [&](const ast::Expr& value) {
    return Assignment{.kind = Assignment::Kind::set, .frame = ports.frame, .expr = &value};
  };
  Assignments found;
  if (ports.kind == Assignment::Kind::merge) {
    if (ports.block->condition && !is_inside(key, ports.span())) return found;
    for (const auto& item : ports.block->body.items) {
      const auto* field = std::get_if<ast::Field>(&item.node);
      const auto* block = std::get_if<ast::Block>(&item.node);
      if ((field != nullptr && is_port(field->key)) || (block != nullptr && block->kind.text == name)) {
        found.push_back(to_assignment(item, ports.frame));
      }
    }
  } else if (const auto* literal = ports.map_literal()) {
    for (const auto& entry : literal->entries) {
      if (is_port(entry.key)) found.push_back(setting(entry.value));
    }
  } else if (ports.kind == Assignment::Kind::set) {
    const auto* loop = std::get_if<ast::Comprehension>(&ports.expr->node);
    if (loop != nullptr) found.push_back(setting(*loop->value));
  }
  return found;
}

class OpenFixWriter {
 public:
  OpenFixWriter(const Evaluator& ev, DeclId id, std::string_view field)
      : ev_(ev), id_(id), item_(fmt::format("{} = \"{}\"", field, topology::all_clients)) {}

  diagnostics::Fix fix(Edits edits) const {
    return {fmt::format("write `{}`", item_), true, std::move(edits)};
  }

  Edits for_port(const std::string& name, model::PortView port) const {
    Assignments places;
    for (const auto& ports : assignments_to(ev_, id_, "ports")) {
      const auto found = assignments_to_port(ports, name, port.key_span());
      std::ranges::copy(found, std::back_inserter(places));
      if (found.empty() && ports.kind == Assignment::Kind::set && !is_in_project(ports.span())) {
        places.push_back(ports);  // a library has computed them
      }
    }
    if (places.empty() || may_name_clients(places)) return {};
    const auto& highest = places.back();
    if (!is_in_project(highest.span())) return add_to_declaration({"ports", name});
    if (highest.block != nullptr || highest.map_literal() != nullptr) return append(highest.span(), {});
    return expand_port(*highest.expr, port);
  }

  Edits for_service_ports(Span selection) const {
    auto places = assignments_to(ev_, id_, "service_ports");
    std::erase_if(places, [&](const Assignment& place) {
      if (place.kind == Assignment::Kind::remove) return true;
      return place.block != nullptr && place.block->condition && !is_inside(selection, place.span());
    });
    if (places.empty() || may_name_clients(places)) return {};
    const auto& highest = places.back();
    if (!is_in_project(highest.span())) return add_to_declaration({"service_ports"});
    if (highest.block != nullptr || highest.map_literal() != nullptr) return append(highest.span(), {});
    if (!std::holds_alternative<ast::List>(highest.expr->node)) return {};
    const auto apps = ev_.sources().text(highest.span());
    return with_comment({highest.span(), fmt::format("{{ apps = {}, {} }}", apps, item_)});
  }

  Edits for_tasks() const {
    return assignments_to(ev_, id_, "tasks_allow_from").empty() ? add_to_declaration({}) : Edits{};
  }

 private:
  bool is_in_project(Span span) const {
    return std::ranges::count(ev_.symbols().program->files, span.file, &ast::File::id) > 0;
  }

  /// Returns whether the clients depend on a condition or a param, and are merely absent this time.
  bool may_name_clients(const Assignments& places) const {
    return std::ranges::any_of(places, [&](const Assignment& place) {
      return (place.expr != nullptr && std::holds_alternative<ast::If>(place.expr->node)) ||
             ev_.sources().text(place.span()).find("allow_from") != std::string_view::npos;
    });
  }

  /// Replaces a short form such as `8080`, or an expression, with a record.
  Edits expand_port(const ast::Expr& expr, model::PortView port) const {
    const auto written = ev_.sources().text(expr.span);
    const auto* string = std::get_if<ast::String>(&expr.node);
    if (string != nullptr && string->constant() != nullptr && port.listen()) {
      auto fields = fmt::format("listen = {}", *port.listen());
      if (port.last()) fields += fmt::format(", last = {}", *port.last());
      if (port.protocol() == "udp") fields += ", protocol = \"udp\"";
      return with_comment({expr.span, fmt::format("{{ {}, {} }}", fields, item_)});
    }
    if (port.listen().span() != port.span()) {  // a map that is defined elsewhere
      return with_comment({expr.span, fmt::format("merge({{ {} }}, {})", item_, written)});
    }
    if (string != nullptr || port.last() || port.protocol() == "udp") return {};
    return with_comment({expr.span, fmt::format("{{ listen = {}, {} }}", written, item_)});
  }

  /// Returns the highest layer of `id` that the project has written for all environments, or null.
  const ast::Body* own_body(DeclId id) const {
    for (const auto& layer : ev_.instance(id).layers | std::views::reverse) {
      const auto* body = layer.decl->body;
      if (!layer.environment && !layer.decl->is_for_every() && is_in_project(body->span)) return body;
    }
    return nullptr;
  }

  /// Adds the item inside `blocks` to the declaration. If a library has declared it inside a component, adds
  /// a `change` to the block that instantiates that.
  Edits add_to_declaration(std::vector<std::string> blocks) const {
    auto owner = id_;
    while (owner.valid() && own_body(owner) == nullptr) owner = ev_.instance(owner).owner;
    if (!owner.valid()) return {};
    const auto& body = *own_body(owner);
    if (owner != id_) {
      const auto path = ev_.instance(id_).path.substr(ev_.instance(owner).path.size() + 1);
      blocks.insert(blocks.begin(), "change " + path);
    }
    for (const auto& item : body.items) {
      const auto* block = std::get_if<ast::Block>(&item.node);
      if (block != nullptr && !block->condition && !blocks.empty() && block->kind.text == blocks.front()) {
        return append(block->body.span, {blocks.begin() + 1, blocks.end()});
      }
    }
    return append(body.span, std::move(blocks));
  }

  /// Adds the item inside `blocks` to the end of `braces`, which is a body or a map.
  Edits append(Span braces, std::vector<std::string> blocks) const {
    if (!ev_.sources().text(braces).ends_with('}')) return {};
    const NestedItem added{std::move(blocks), item_};
    const auto before = std::string_view(ev_.sources()[braces.file].text).substr(0, braces.end - 1);
    const auto end = static_cast<std::uint32_t>(before.find_last_not_of(" \t") + 1);
    const char last = before[end - 1];
    if (last == '\n' || last == '\r') {
      return {{{braces.file, end, end}, added.on_lines(std::string(before.substr(end)) + "  ")}};
    }
    const auto* separator = last == '{' || last == ',' ? "" : ",";
    return with_comment(
        {{braces.file, end, braces.end - 1}, fmt::format("{} {} ", separator, added.on_one_line())});
  }

  /// Returns `edit`, and one that adds the comment to its line. The line may have it for another port, or may
  /// end inside a string.
  Edits with_comment(const Edit& edit) const {
    const std::string_view text = ev_.sources()[edit.span.file].text;
    const auto end =
        static_cast<std::uint32_t>(std::min(text.find_first_of("\r\n", edit.span.end), text.size()));
    const auto rest = text.substr(edit.span.end, end - edit.span.end);
    if (rest.ends_with(open_comment) || rest.find(R"(""")") != std::string_view::npos) return {edit};
    return {edit, {{edit.span.file, end, end}, std::string(open_comment)}};
  }

  const Evaluator& ev_;
  const DeclId id_;
  const std::string item_;
};

}  // namespace

diagnostics::Fix keep_port_open(const Evaluator& ev, DeclId service, const std::string& name,
                                model::PortView port) {
  const OpenFixWriter writer(ev, service, "allow_from");
  return writer.fix(writer.for_port(name, port));
}

diagnostics::Fix keep_service_ports_open(const Evaluator& ev, DeclId proxy, Span selection) {
  const OpenFixWriter writer(ev, proxy, "allow_from");
  return writer.fix(writer.for_service_ports(selection));
}

diagnostics::Fix keep_tasks_open(const Evaluator& ev, DeclId pool) {
  const OpenFixWriter writer(ev, pool, "tasks_allow_from");
  return writer.fix(writer.for_tasks());
}

}  // namespace herdc::sema
